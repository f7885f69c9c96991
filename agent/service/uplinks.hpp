// Whether the networks that guests can be attached to lead out of this node, as the kernel and
// libvirt's files tell. Asks no daemon.
#pragma once

#include "agent/system/process/descriptor.hpp"
#include "model/node/health.hpp"

#include <pugixml.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>

namespace xvm::agent {

// By the names of ReportedNetwork. Those that never had an uplink are left out.
using Uplinks = std::map<std::string, node::Uplink>;

// Such as "veth"; empty: unknown.
std::string driver_of_link(const std::string& name);
using LinkDriver = std::function<std::string(const std::string& name)>;

// A bridge that has lost its last port since `before` is down. `root` comes before all paths.
Uplinks read_uplinks(const Uplinks& before, const std::string& root = {},
                     const LinkDriver& driver_of = driver_of_link);

// With the <domain> of each of libvirt's status files.
void for_each_active_domain(const std::string& root,
                            const std::function<void(pugi::xml_node)>& visit);

// By UUID: the networks of each running domain.
std::map<std::string, std::set<std::string>> networks_in_use(const std::string& root = {});

// Spares reading the uplinks while nothing changes.
class LinkChanges {
 public:
  LinkChanges();
  // Since the last call, of links or of libvirt's networks and domains. In doubt, true.
  bool happened();

 private:
  Descriptor socket_;
  std::string files_ = "unread";
};

}  // namespace xvm::agent
