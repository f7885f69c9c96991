#include "sim/scenario/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace xvm::sim {

// --- whole file ----------------------------------------------------------------------------------

namespace {

class WholeFile : public testing::Test {
 protected:
  WholeFile() {
    std::string pattern = testing::TempDir() + "xvm_whole_XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  ~WholeFile() override { std::filesystem::remove_all(folder_); }
  std::string path(const std::string& name) const { return folder_ + "/" + name; }
  std::string text(const std::string& name) const {
    std::ifstream in(path(name));
    return {std::istreambuf_iterator<char>(in), {}};
  }
  bool is_alone(const std::string& name) const {
    return std::filesystem::exists(path(name)) &&
           std::next(std::filesystem::directory_iterator(folder_)) ==
               std::filesystem::directory_iterator();
  }

  std::string folder_;
};

TEST_F(WholeFile, TakesThePlaceOfTheOldOne) {
  std::ofstream(path("a")) << "old and long";
  EXPECT_FALSE(replace_file(path("a"), "new"));
  EXPECT_EQ(text("a"), "new");
  EXPECT_TRUE(is_alone("a"));
}

TEST_F(WholeFile, SaysWhyItCannotBeWritten) {
  EXPECT_EQ(replace_file(path("nowhere/a"), "x"), std::errc::no_such_file_or_directory);
  EXPECT_EQ(replace_file(folder_, "x"), std::errc::is_a_directory);
}

TEST_F(WholeFile, OfAFullDeviceIsAnError) {
  std::filesystem::create_symlink("/dev/full", path("full"));
  EXPECT_EQ(replace_file(path("full"), "x"), std::errc::no_space_on_device);
  EXPECT_TRUE(std::filesystem::is_character_file(path("full")));
}

}  // namespace

// --- file ----------------------------------------------------------------------------------------

// What a file is, is known by what is in it; what cannot be read says why in one line.

namespace {

using testing::HasSubstr;

constexpr std::uint64_t mib = std::uint64_t{1} << 20;

class InputFiles : public testing::Test {
 protected:
  InputFiles() {
    std::string pattern = testing::TempDir() + "xvm_input_XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  ~InputFiles() override { std::filesystem::remove_all(folder_); }
  std::string file(const std::string& text) {
    std::string path = folder_ + "/" + std::to_string(++count_);
    std::ofstream(path, std::ios::binary) << text;
    return path;
  }
  bool holds_trace(const std::string& text) { return InputFile(file(text), mib).holds_trace(); }
  std::string trouble(const std::string& text) { return InputFile(file(text), mib).trouble(); }

  std::string folder_;
  int count_ = 0;
};

TEST_F(InputFiles, AreTracesWhenTheirLinesAreJson) {
  EXPECT_TRUE(holds_trace("{\"at_us\":0}\n"));
  EXPECT_TRUE(holds_trace("\xef\xbb\xbf{\"at_us\":0}\r\n"));
  EXPECT_TRUE(holds_trace("\n\n  {\"at_us\":0}\n"));
  EXPECT_TRUE(holds_trace("he end of a line\"}\n{\"at_us\":0}\n"));
  EXPECT_FALSE(holds_trace("name: {a}\ndescription: b\n"));
  EXPECT_FALSE(holds_trace(""));
}

TEST_F(InputFiles, AreReadWholeAfterTheyWereJudged) {
  const std::string text = "name: a\n" + std::string(300'000, 'x');
  InputFile input(file(text), mib);
  EXPECT_FALSE(input.holds_trace());
  EXPECT_EQ(input.text(mib), text);
  EXPECT_FALSE(input.has_trouble());
}

TEST_F(InputFiles, AreNotReadBeyondTheLimit) {
  const std::string path = file("");
  std::filesystem::resize_file(path, 3000 * mib);  // with no room on the disk
  const InputFile large(path, 64 * mib);
  EXPECT_TRUE(large.is_too_large());
  EXPECT_THAT(large.trouble(), HasSubstr("has 3000 MiB or more, and 64 MiB are the limit"));
  InputFile endless("/dev/zero", 64 * mib);
  EXPECT_EQ(endless.text(mib).size(), 0u);
  EXPECT_TRUE(endless.is_too_large());
}

TEST_F(InputFiles, ThatAreNoTextSayWhatTheyAre) {
  EXPECT_THAT(trouble(std::string("\xff\xfen\0a\0", 6)), HasSubstr("UTF-16; save it as UTF-8"));
  EXPECT_THAT(trouble("\x1f\x8b\x08"), HasSubstr("compressed"));
  EXPECT_THAT(InputFile(folder_, mib).trouble(), HasSubstr("it is a folder"));
  EXPECT_THAT(InputFile(folder_ + "/no", mib).trouble(), HasSubstr("No such file"));
}

}  // namespace

}  // namespace xvm::sim
