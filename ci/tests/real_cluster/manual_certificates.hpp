// For tests: certificates for real nodes, made and installed by the very commands of the manual
// (docs/manual/nodes.md). Two of these are two CAs that do not know each other.
//
//   ManualCertificates ours({"A", "B"});
//   ours.install("A");   ours.install("B");   ours.listen("B");
#pragma once

#include <string>
#include <vector>

namespace xvm::real_cluster {

class ManualCertificates {
 public:
  // Throws std::runtime_error when the manual has no such commands or they fail.
  explicit ManualCertificates(const std::vector<std::string>& nodes);
  ~ManualCertificates();
  ManualCertificates(const ManualCertificates&) = delete;
  ManualCertificates& operator=(const ManualCertificates&) = delete;

  // On `node`, in place of what was there.
  void install(const std::string& node) const;
  static void remove(const std::string& node);
  // Opens libvirt's port for TLS. libvirtd reads the certificates that are installed by now.
  void listen(const std::string& node) const;

 private:
  void type(const std::string& node, const std::string& commands) const;

  std::string folder_;
  std::string on_each_node_;  // commands, for the first node of the manual
  std::string open_the_port_;
};

}  // namespace xvm::real_cluster
