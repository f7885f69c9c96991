// When the certificates expire with which libvirt on this node reaches the others.
#pragma once

#include "agent/cli/check/check_report.hpp"

#include <ctime>
#include <string>
#include <vector>

namespace xvm::agent {

// Where libvirt looks for root's certificates and keys.
std::vector<std::string> tls_files();

// Whether that URI of another node means TLS with those files.
bool uses_tls_files(const std::string& uri);

// `root` stands before the paths.
std::vector<CheckFinding> review_certificates(const std::string& node, std::time_t now,
                                              const std::string& root = "");

}  // namespace xvm::agent
