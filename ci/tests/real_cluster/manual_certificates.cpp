#include "ci/tests/real_cluster/manual_certificates.hpp"

#include "ci/tests/real_cluster/real_cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

namespace xvm::real_cluster {
namespace {

namespace fs = std::filesystem;

void must_on(const std::string& node, const std::string& command) {
  const Ran ran = run(fmt::format("{} exec {} {}", std::getenv("XVM_CI_NODE"), node, command));
  if (ran.code != 0) throw std::runtime_error(command + ": " + ran.out);
}

std::string xvm_certificates(const std::string& options) {
  return fmt::format("{}/xvm certificates {}", std::getenv("XVM_PROGRAMS"), options);
}

}  // namespace

ManualCertificates::ManualCertificates(const std::vector<std::string>& nodes) {
  std::string pattern = (fs::temp_directory_path() / "xvm-certificates-XXXXXX").string();
  if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("no temporary folder");
  folder_ = pattern;
  must_on(nodes.front(), xvm_certificates(fmt::format("--new-ca --nodes {} --bundles {}",
                                                      fmt::join(nodes, ","), folder_)));
}

ManualCertificates::~ManualCertificates() {
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

void ManualCertificates::install(const std::string& node) const {
  remove(node);
  must_on(node, xvm_certificates(fmt::format("--install {}/{}.bundle", folder_, node)));
}

// The folder itself is a mount point; what is below goes.
void ManualCertificates::remove(const std::string& node) {
  must_on(node, "find /etc/pki -mindepth 1 -delete");
}

}  // namespace xvm::real_cluster
