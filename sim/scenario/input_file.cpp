#include "sim/scenario/parse.hpp"

#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <streambuf>
#include <string_view>
#include <vector>

namespace xvm::sim {

// --- whole file ----------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

std::error_code write(const std::string& path, const std::string& text) {
  errno = 0;
  std::ofstream out(path, std::ios::binary);
  out << text << std::flush;
  if (out) return {};
  return {errno == 0 ? EIO : errno, std::generic_category()};
}

bool is_special(const std::string& path) {
  std::error_code unknown;
  const files::file_status status = files::status(path, unknown);
  return files::exists(status) && !files::is_regular_file(status);
}

}  // namespace

std::error_code replace_file(const std::string& path, const std::string& text) {
  if (is_special(path)) return write(path, text);
  const std::string temporary = path + ".new";
  std::error_code error = write(temporary, text);
  if (!error) files::rename(temporary, path, error);
  std::error_code ignored;
  if (error) files::remove(temporary, ignored);
  return error;
}

// --- input file ----------------------------------------------------------------------------------

namespace {

bool has_line_of_json(std::string_view head) {
  while (!head.empty()) {
    const std::size_t first = head.find_first_not_of(" \t\r\xef\xbb\xbf");
    if (first != head.npos && head[first] == '{') return true;
    const std::size_t end = head.find('\n');
    head.remove_prefix(end == head.npos ? head.size() : end + 1);
  }
  return false;
}

}  // namespace

class InputFile::Bytes : public std::streambuf {
 public:
  Bytes(const std::string& path, std::uint64_t most) : most_(most), buffer_(std::size_t{64} << 10) {
    open(path);
  }
  ~Bytes() override {
    if (fd_ >= 0) ::close(fd_);
  }
  Bytes(const Bytes&) = delete;
  Bytes& operator=(const Bytes&) = delete;

  const std::string& trouble() const { return trouble_; }
  std::string_view head() const { return head_; }
  bool is_too_large() const { return too_large_; }
  void limit(std::uint64_t most) {
    most_ = std::min(most, most_);
    if (read_ > most_ && trouble_.empty()) refuse_size(read_);
  }

 private:
  void open(const std::string& path) {
    fd_ = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY);
    struct stat st {};
    if (fd_ < 0 || ::fstat(fd_, &st) != 0) return fail(std::strerror(errno));
    if (S_ISDIR(st.st_mode)) return fail("it is a folder");
    if (S_ISREG(st.st_mode) && static_cast<std::uint64_t>(st.st_size) > most_) {
      return refuse_size(static_cast<std::uint64_t>(st.st_size));
    }
    fill();
    if (trouble_.empty()) trouble_ = text::foreign_form(head());
  }
  void fail(std::string_view why) { trouble_ = fmt::format("cannot be read: {}", why); }
  void refuse_size(std::uint64_t size) {
    too_large_ = true;
    trouble_ = fmt::format("has {} MiB or more, and {} MiB are the limit", size >> 20, most_ >> 20);
  }
  // A pipe gives as little as it likes: the buffer is filled, so that the beginning can be judged.
  void fill() {
    std::size_t size = 0;
    while (size < buffer_.size()) {
      const ssize_t got = ::read(fd_, buffer_.data() + size, buffer_.size() - size);
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) fail(std::strerror(errno));
      if (got <= 0) break;
      size += static_cast<std::size_t>(got);
    }
    if (read_ == 0) head_.assign(buffer_.data(), std::min(size, longest_head));
    read_ += size;
    if (read_ > most_) refuse_size(read_);
    if (!trouble_.empty()) size = 0;
    setg(buffer_.data(), buffer_.data(), buffer_.data() + size);
  }
  int_type underflow() override {
    if (gptr() == egptr() && trouble_.empty()) fill();
    return gptr() == egptr() ? traits_type::eof() : traits_type::to_int_type(*gptr());
  }

  static constexpr std::size_t longest_head = 16'384;
  std::uint64_t most_;
  std::vector<char> buffer_;
  int fd_ = -1;
  std::string head_;
  std::uint64_t read_ = 0;
  bool too_large_ = false;
  std::string trouble_;
};

InputFile::InputFile(std::string path, std::uint64_t most_bytes)
    : name_(std::move(path)),
      bytes_(std::make_unique<Bytes>(name_, most_bytes)),
      stream_(bytes_.get()) {}
InputFile::~InputFile() = default;

const std::string& InputFile::trouble() const { return bytes_->trouble(); }
bool InputFile::is_too_large() const { return bytes_->is_too_large(); }

bool InputFile::holds_trace() const { return has_line_of_json(bytes_->head()); }

std::istream& InputFile::stream() { return stream_; }

std::string InputFile::text(std::uint64_t most_bytes) {
  bytes_->limit(most_bytes);
  if (has_trouble()) return {};
  std::string all{std::istreambuf_iterator<char>(stream_), {}};
  return has_trouble() ? std::string() : all;
}

}  // namespace xvm::sim
