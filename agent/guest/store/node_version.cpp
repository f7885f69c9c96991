#include "agent/guest/store/node_version.hpp"

namespace xvm::agent {
namespace {

PrivateAttribute node_version(const std::string& program) {
  return PrivateAttribute("ha-xvm-version", program);
}

}  // namespace

bool publish_own_version(const std::string& program) {
  return node_version(program).write(XVM_VERSION).ok();
}

NodeValues published_versions(const std::string& program) { return node_version(program).read(); }

}  // namespace xvm::agent
