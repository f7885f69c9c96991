// Where the definitions of one guest are, and how long each place may take to answer. Copied into
// the threads that ask them.
#pragma once

#include "agent/guest/definitions/version_directory.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/pacemaker/cibadmin.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/config/config.hpp"

#include <array>
#include <chrono>
#include <memory>
#include <string>

namespace xvm::agent {

struct Patience {
  std::chrono::milliseconds needed{7'500};    // ADMIN, storage, the node that a call is about
  std::chrono::milliseconds peers{2'500};     // for what the others have
  std::chrono::milliseconds delivery{3'000};  // until they confirm a version
};

struct DefinitionPlaces {
  DomainKey key;
  std::string resource;
  records::NodeNames names;
  NodeId self = NodeId::none;
  NodeSet nodes{};
  std::string admin{};       // Config::admin
  std::string state_base{};  // holds the resource's state directory
  std::string file{};        // that DOMAIN names, if any
  Claim claim{};
  std::array<std::shared_ptr<Hypervisor>, max_nodes> hypervisors{};  // null: it is not asked
  Patience patience{};
  std::string cibadmin_program = cibadmin_path;
  bool is_unconnected = false;  // see Census
  bool copies_firmware = false;
  bool may_send_secrets = false;  // over the connections to the other nodes
  std::string root{};             // before libvirt's paths
  std::string attrd_program = attrd_updater;

  bool has_directory() const { return !is_in_cluster(admin); }
  const std::shared_ptr<Hypervisor>& at(NodeId n) const { return hypervisors[index(n)]; }
  std::string name_of(NodeId n) const { return names.name_of(n).value_or("a former node"); }
  VersionOwner owner() const { return {key.uuid, names}; }
  ExportAuthor author() const { return {key, name_of(self), claim.epoch}; }
  VersionDirectory own() const { return {state_base, resource, owner()}; }
  VersionDirectory shared() const { return {admin, resource, owner()}; }
  AdminFolder exports() const { return {admin, resource}; }
};

}  // namespace xvm::agent
