// For tests: certificates for real nodes, installed from bundles as docs/manual/certificates.md
// says. Two of these are two CAs that do not know each other.
//
//   ManualCertificates ours({"A", "B"});
//   ours.install("A");   ours.install("B");
#pragma once

#include <string>
#include <vector>

namespace xvm::real_cluster {

class ManualCertificates {
 public:
  // Throws std::runtime_error when a command fails.
  explicit ManualCertificates(const std::vector<std::string>& nodes);
  ~ManualCertificates();
  ManualCertificates(const ManualCertificates&) = delete;
  ManualCertificates& operator=(const ManualCertificates&) = delete;

  // On `node`, in place of what was there. Its libvirtd listens and uses them afterwards.
  void install(const std::string& node) const;
  static void remove(const std::string& node);

 private:
  std::string folder_;
};

}  // namespace xvm::real_cluster
