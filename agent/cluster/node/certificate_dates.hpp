// When the certificates expire with which libvirt on each node reaches the others.
#pragma once

#include "agent/pacemaker/private_attribute.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// Where libvirt looks for root's certificates and keys.
std::vector<std::string> tls_files();

// Whether that URI of another node means TLS with those files.
bool uses_tls_files(const std::string& uri);

// Of this node: "PATH UNIX_TIME ...". `root` stands before the paths.
std::string certificate_dates(const std::string& root = "");

// libvirt does not tell those dates, so under Pacemaker each node's service publishes them here.
PrivateAttribute certificate_attribute();

}  // namespace xvm::agent
