#include "agent/system/config/text_file.hpp"

#include "agent/system/process/descriptor.hpp"
#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace xvm::agent {

namespace {

TextFile failed(const std::string& path, std::string problem, std::string remedy) {
  return {"", ConfigError{path, 0, "", std::move(problem), std::move(remedy)}, false};
}

TextFile failed_by_errno(const std::string& path, int error) {
  TextFile f = failed(path, std::string("cannot be read: ") + std::strerror(error),
                      "check the path and permissions");
  f.missing = error == ENOENT || error == ENOTDIR;
  return f;
}

}  // namespace

TextFile read_text_file(const std::string& path) {
  // O_NONBLOCK: opening a FIFO must not wait for a writer.
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  if (file.get() < 0) return failed_by_errno(path, errno);
  struct stat st {};
  if (::fstat(file.get(), &st) != 0) return failed_by_errno(path, errno);
  if (S_ISDIR(st.st_mode)) return failed(path, "is a directory", "specify a file");
  if (!S_ISREG(st.st_mode))
    return failed(path, "is not a regular file", "specify a plain text file");
  std::string text;
  for (std::array<char, 4'096> block{}; text.size() <= max_config_bytes;) {
    const ssize_t got = ::read(file.get(), block.data(), block.size());
    if (got < 0) return failed_by_errno(path, errno);
    if (got == 0) break;
    text.append(block.data(), static_cast<std::size_t>(got));
  }
  if (text.size() > max_config_bytes) {
    return failed(path, "is larger than 1 MiB", "check that this is the right file");
  }
  if (const std::string form = text::foreign_form(text); !form.empty()) {
    const std::size_t cut = form.find("; ");
    return failed(path, form.substr(0, cut), form.substr(cut + 2));
  }
  if (text.find('\0') != std::string::npos) {
    return failed(path, "contains NUL bytes", "the file must be plain text");
  }
  return {std::move(text), std::nullopt, false};
}

}  // namespace xvm::agent
