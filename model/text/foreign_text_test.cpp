#include "model/text/foreign_text.hpp"
#include "model/text/testing/utf8.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdio>

namespace xvm::text {

// --- foreign text --------------------------------------------------------------------------------

namespace {

const std::string latin1 = "/srv/B\xfcro.img";

TEST(ForeignText, KnowsLettersFromOtherBytes) {
  for (const char* good : {"", "web", "Büro", "Бухгалтерия", "機", "😀", "\xf4\x8f\xbf\xbf"}) {
    EXPECT_TRUE(is_utf8(good)) << good;
  }
  for (const char* bad : {"B\xfcro", "\xc0\x80", "\xe0\x80\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80",
                          "\xc3", "\x80", "\xf0\x9f\x98"}) {
    EXPECT_FALSE(is_utf8(bad)) << one_line(bad);
  }
}

TEST(ForeignText, IsNamedWhenAFileHoldsSomethingElse) {
  EXPECT_EQ(foreign_form("\xff\xfeN"), "is encoded in UTF-16; save it as UTF-8");
  EXPECT_EQ(foreign_form("\xfd\x37zXZ"), "is compressed; decompress it first");
  EXPECT_EQ(foreign_form("\xef\xbb\xbfname: a"), "");
  EXPECT_EQ(line_end_of("a\rb\r"), '\r');
  EXPECT_EQ(line_end_of("a\r\nb"), '\n');
}

TEST(ForeignText, IsOneLineThatMovesNoCursor) {
  EXPECT_EQ(one_line("\x1b[31mred\x1b[0m\nnext\r\t\x7f"), R"(\x1b[31mred\x1b[0m\nnext\x0d\t\x7f)");
  EXPECT_EQ(one_line(latin1), R"(/srv/B\xfcro.img)");
  EXPECT_EQ(one_line("\xc2\x9b"
                     "2J"),
            R"(\u009b2J)");
  EXPECT_EQ(one_line("a\xe2\x80\xaegpj.exe"), R"(a\u202egpj.exe)");
  EXPECT_EQ(many_lines("a\x07\n\nb\n"), "a\\x07\n\nb\n");
  EXPECT_EQ(one_line("Büro, 機, 😀 \\ 'x'"), "Büro, 機, 😀 \\ 'x'");
}

TEST(ForeignText, IsShortenedInTheMiddleAndNeverInsideALetter) {
  EXPECT_EQ(shortened("short", 5), "short");
  EXPECT_EQ(shortened("begin of a long line", 14), "beg ... g line");
  const std::string text = "ж機😀Büro: Виртуальные машины/Бухгалтерия/шаблон.qcow2";
  for (std::size_t most = 0; most <= text.size(); ++most) {
    const std::string cut = shortened(text, most);
    EXPECT_LE(cut.size(), most);
    EXPECT_TRUE(is_utf8(cut)) << most << one_line(cut);
    EXPECT_TRUE(most <= 20 || cut.ends_with("qcow2")) << most;
  }
}

std::string said_by_a_shell(const std::string& word) {
  const std::string command = "bash -c " + shell_word("printf %s " + shell_word(word));
  std::FILE* shell = ::popen(command.c_str(), "r");
  std::array<char, 256> said{};
  const std::size_t size = std::fread(said.data(), 1, said.size(), shell);
  ::pclose(shell);
  return {said.data(), size};
}

TEST(ForeignText, IsOneWordForAShell) {
  EXPECT_EQ(shell_word("failures/seed-17.scn"), "failures/seed-17.scn");
  EXPECT_EQ(shell_word(""), "''");
  EXPECT_EQ(shell_word("it's"), R"('it'\''s')");
  EXPECT_EQ(shell_word("a\x1b"), R"($'a\033')");
  for (const std::string& word :
       std::initializer_list<std::string>{"VM #2 & $(id) `id` \"x\" \\n", "it's", "line\nend",
                                          "Büro", latin1, "\x1b[2J'\\'", "*"}) {
    EXPECT_EQ(said_by_a_shell(word), word) << shell_word(word);
  }
}

TEST(ForeignText, OfAnyBytesIsUtf8AndComesBackTheSame) {
  std::string every;
  for (int byte = 0; byte < 256; ++byte) every += static_cast<char>(byte);
  const std::string twice = utf8_of_bytes(every);  // holds the letters that stand for bytes
  for (const std::string& bytes : {every, twice, latin1, std::string("Büro 機"), std::string()}) {
    EXPECT_TRUE(is_utf8(utf8_of_bytes(bytes)));
    EXPECT_EQ(bytes_of_utf8(utf8_of_bytes(bytes)), bytes);
  }
  EXPECT_EQ(utf8_of_bytes("Büro 機"), "Büro 機");
}

}  // namespace

// --- nearest -------------------------------------------------------------------------------------

namespace {

constexpr std::array<std::string_view, 3> keys{"DOMAIN", "FAILOVER", "ALLOW_201"};

TEST(Nearest, FindsSlipsOfTheFinger) {
  EXPECT_EQ(nearest("FALOVER", keys), "FAILOVER");
  EXPECT_EQ(nearest("DOMIAN", keys), "DOMAIN");
}

TEST(Nearest, IgnoresCaseAndDashes) { EXPECT_EQ(nearest("allow-201", keys), "ALLOW_201"); }

TEST(Nearest, IsNothingForOtherWords) {
  EXPECT_EQ(nearest("COLOUR", keys), "");
  EXPECT_EQ(nearest("", keys), "");
  EXPECT_EQ(nearest(std::string(100'000, 'D'), keys), "");
}

TEST(KnownWords, StandThereOnceWithTheNearestBehind) {
  EXPECT_EQ(known_words({"move", "switch", "move"}, "swich"),
            "move, switch; did you mean 'switch'?");
  EXPECT_EQ(known_words({"move"}, ""), "move");
}

}  // namespace

}  // namespace xvm::text
