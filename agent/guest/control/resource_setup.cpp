#include "agent/guest/control/resource_setup.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/job_lease.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/claim_record.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace xvm::agent {

namespace {

// None if it was of another guest than the claim `beside` is: their epochs do not compare.
records::NamedClaim last_read(const LocalFolder& local, const std::string& beside = {}) {
  const FileContent content = local.read_state();
  if (!content.status) return {};
  const auto state = records::parse_record<records::LocalState>(content.text);
  const bool counts = state && (beside.empty() || beside.find(state->uuid) != std::string::npos);
  return counts ? state->last_seen : records::NamedClaim{};
}

bool asks_admin(Method method) { return method != Method::stop && method != Method::probe; }

}  // namespace

ClaimedNodes nodes_in(const records::NamedClaim& claim) {
  ClaimedNodes nodes;
  const bool other_counts = is_migration(claim.state) || claim.resume_owed;
  if (claim.owner) nodes.names.push_back(*claim.owner);
  if (claim.owner && claim.state != ClaimState::released) nodes.to_prove.push_back(*claim.owner);
  if (claim.other) nodes.names.push_back(*claim.other);
  if (claim.other && other_counts) nodes.to_prove.push_back(*claim.other);
  return nodes;
}

ClaimedNodes claimed_nodes(const AdminFolder& admin, const LocalFolder& local, Method method,
                           const CallTime& time) {
  if (asks_admin(method)) {
    const auto newest =
        bounded(time.bound_ms(5'000), [admin] { return admin.read_newest_claim(); });
    if (newest && newest->status) {
      const auto claim = records::parse_named_claim(newest->text);
      ClaimedNodes claimed = claim ? nodes_in(*claim) : ClaimedNodes{};
      claimed.is_behind =
          newest->is_recalled || newest->epoch < last_read(local, newest->text).epoch;
      return claimed;
    }
  }
  return nodes_in(last_read(local));
}

void add_joined(std::vector<std::string>& nodes, const std::vector<std::string>& joined) {
  for (const std::string& name : joined) {
    const bool has_place = !nodes.empty() && nodes.size() < max_nodes;
    if (has_place && node_called(name, nodes) == NodeId::none) nodes.push_back(name);
  }
}

NodeSet add_claimed(std::vector<std::string>& nodes, const ClaimedNodes& claimed, NodeId self) {
  NodeSet added;
  for (const std::string& name : claimed.names) {
    if (node_called(name, nodes) != NodeId::none) continue;
    std::size_t place = nodes.size();
    if (place < max_nodes) {
      nodes.push_back(name);
    } else {
      do {
        --place;
      } while (place > 0 && (place == index(self) || added.contains(static_cast<NodeId>(place))));
      nodes[place] = name;
    }
    added = added.with(static_cast<NodeId>(place));
  }
  return added;
}

std::vector<std::string> names_in_records(const std::vector<std::string>& nodes,
                                          const ClaimedNodes& claimed) {
  std::vector<std::string> names = nodes;
  for (const std::string& name : claimed.names) {
    const NodeId id = node_called(name, nodes);
    if (id != NodeId::none) names[index(id)] = name;
  }
  return names;
}

namespace {

std::optional<records::LocalState> notes_of(const LocalFolder& folder) {
  const FileContent content = folder.read_state();
  if (!content.status) return std::nullopt;
  const auto state = records::parse_record<records::LocalState>(content.text);
  return state ? std::optional(*state) : std::nullopt;
}

// "user@host:port", as between "//" and the path of a URI.
bool is_own_host(std::string authority) {
  authority.erase(0, authority.find('@') + 1);
  const std::string host = authority.substr(0, authority.find(':'));
  if (host.empty() || host == "localhost" || host.starts_with("127.")) return true;
  return same_node(host, host_name());
}

}  // namespace

Config settings_to_look(ParseResult parsed, const LocalFolder& folder,
                        std::vector<std::string>& notes) {
  Config& config = parsed.config;
  for (const ConfigError& error : parsed.errors) notes.push_back(to_line(error));
  if (config.domain.text.empty()) {
    const auto known = notes_of(folder);
    if (known && !known->uuid.empty()) config.domain = {DomainNaming::uuid, known->uuid};
  }
  if (config.admin.empty()) {
    const ParseResult before = load(folder.path() + "/" + kept_configuration);
    config.admin = before.ok() ? before.config.admin : no_admin;
  }
  if (!config.uri.empty() && !suits_this_host(config.uri)) {
    notes.push_back(
        fmt::format("URI '{}' is not a local hypervisor; using {}", config.uri, default_uri()));
    config.uri.clear();
  }
  return config;
}

bool suits_this_host(const std::string& uri) {
  constexpr std::array others{"test"sv, "xl"sv,   "xm"sv,     "lxc"sv,    "ch"sv,
                              "vz"sv,   "vbox"sv, "vmware"sv, "openvz"sv, "bhyve"sv};
  const auto colon = uri.find("://");
  if (colon == std::string::npos) return false;
  const std::string_view driver = std::string_view(uri).substr(0, uri.find_first_of("+:"));
  const auto slash = std::min(uri.find('/', colon + 3), uri.size());
  if (driver == "xen") return is_domain0() && is_own_host(uri.substr(colon + 3, slash - colon - 3));
  if (driver == "qemu") {
    const std::string_view path = std::string_view(uri).substr(slash);
    return (path.starts_with("/system") || path.starts_with("/session") ||
            path.starts_with("/embed")) &&
           is_own_host(uri.substr(colon + 3, slash - colon - 3));
  }
  return std::find(others.begin(), others.end(), driver) != others.end();
}

std::string fault_of_state_folder(const std::string& base, const std::string& resource) {
  const std::string parent = base.substr(0, std::max<std::size_t>(base.rfind('/'), 1));
  for (const std::string& place : {base + "/" + resource, base, parent}) {
    struct stat st {};
    if (::stat(place.c_str(), &st) != 0) {
      if (errno == ENOENT || errno == ENOTDIR) continue;
      return failed_status("use", place, errno).text;
    }
    if (!S_ISDIR(st.st_mode)) return fmt::format("{} is not a directory", place);
    return ::access(place.c_str(), W_OK | X_OK) == 0 ? std::string()
                                                     : failed_status("write to", place, errno).text;
  }
  return fmt::format("cannot find directory {}", parent);
}

bool never_began_here(const LocalFolder& folder) {
  const FileContent content = folder.read_state();
  if (content.status.fault == FileFault::missing) return true;
  const auto known = notes_of(folder);
  return known && known->uuid.empty();
}

namespace {

// What is wrong with a URI of the toolstack; libvirt judges its own. Empty: nothing.
std::string fault_of_toolstack(const Config& config) {
  const std::string peer =
      config.peer_uri.empty() ? std::string() : uri_for_node(config.peer_uri, "node");
  for (const auto& [key, uri] : {std::pair("URI", config.uri), std::pair("PEER_URI", peer)}) {
    if (!is_toolstack_uri(uri)) continue;
    const AddressReading reading = read_toolstack_uri(uri);
    if (!reading) return fmt::format("{}: {}", key, reading.error());
    const bool is_peer = std::string_view(key) == "PEER_URI";
    if (is_peer == reading->is_remote()) continue;
    return fmt::format("{}: '{}' refers to {}", key, uri,
                       is_peer ? "this node: use xl+ssh://root@%n/" : "another node: use xl:///");
  }
  return {};
}

// The base of the resource's directory. Empty: there is none. Only a start needs the configured one
// on a disk that works, and a stop or a probe does with any.
std::string state_folder(const Options& o, bool goes_on, std::vector<std::string>& notes) {
  LocalFolder local(o.state_folder, o.resource);
  const std::string fault = fault_of_state_folder(o.state_folder, o.resource);
  if (fault.empty()) {
    if (local.is_in_memory() && JobLease(local).record().kind == jobs::Lease::none) {
      if (const NodeLock idle = local.take_method_lock(0); idle.held()) local.move_to_disk();
    }
    return o.state_folder;
  }
  if ((o.method == Method::start && !o.adopts) || o.method == Method::validate) return {};
  notes.push_back("--state-dir: " + fault);
  if (local.is_there() && local.move_to_memory()) return o.state_folder;
  if (!goes_on) return {};
  if (fault_of_state_folder(default_state_folder, o.resource).empty()) return default_state_folder;
  return local.move_to_memory() ? o.state_folder : "";
}

// The node list as configured, or as the cluster tells it, and this node's place in it; what is
// wrong with them, or nothing.
std::string find_nodes(const Options& o, const CallTime& time, bool goes_on, Resource& r) {
  const auto cluster = cluster_of(o);
  std::string own = o.node;
  if (own.empty()) own = o.method == Method::probe ? host_name() : cluster->own_name(time);
  r.nodes = r.config.nodelist;
  add_joined(r.nodes, o.joined);
  if (r.nodes.empty()) {
    Checked<std::vector<std::string>, std::string> found = cluster->node_list(time);
    if (found) {
      r.nodes = std::move(*found);
    } else if (!goes_on) {
      return found.error();
    }
  }
  if (r.nodes.empty()) r.nodes = {own};
  r.self = node_called(own, r.nodes);
  // A healthy probe makes no process, so it asks only where the host's name does not fit.
  if (r.self == NodeId::none && o.node.empty() && o.method == Method::probe) {
    own = cluster->own_name(time);
    r.self = node_called(own, r.nodes);
  }
  if (r.self != NodeId::none) return {};
  if (!goes_on)
    return fmt::format("this node ('{}') is not listed; add it or use --node NAME", own);
  if (r.nodes.size() >= max_nodes) r.nodes.resize(max_nodes - 1);
  r.self = static_cast<NodeId>(r.nodes.size());
  r.nodes.push_back(own);
  return {};
}

// A retired node that has to be proven inactive, and that the cluster may have forgotten, may have
// been this resource's under another name: then every node is asked.
ClaimedNodes find_claimed_nodes(const Options& o, const LocalFolder& folder, const CallTime& time,
                                Resource& r) {
  ClaimedNodes claimed = claimed_nodes(AdminFolder(r.config.admin, r.name), folder, o.method, time);
  r.retired = add_claimed(r.nodes, claimed, r.self);
  if (claimed.is_behind) r.config.strict_peers = true;
  const std::vector<std::string> others = cluster_of(o)->other_nodes();
  for (const NodeId n : r.retired) {
    const std::string& name = r.nodes[index(n)];
    const auto has = [&](const std::vector<std::string>& names) {
      return std::find(names.begin(), names.end(), name) != names.end();
    };
    if (has(claimed.to_prove) && !has(others)) r.config.strict_peers = true;
  }
  return claimed;
}

Prepared prepare(const Options& options, const CallTime& time, bool goes_on, bool is_read_only) {
  Prepared p;
  if (FileStatus named = check_plain_name(options.resource); !named) {
    p.errors.push_back(fmt::format("--resource: {}; use the resource's exact name", named.text));
    return p;
  }
  const std::string base =
      is_read_only ? options.state_folder : state_folder(options, goes_on, p.notes);
  const LocalFolder folder(base.empty() ? options.state_folder : base, options.resource);
  ParseResult parsed = options.settings ? ParseResult{*options.settings, {}} : load(options.config);
  if (goes_on) {
    Config config = settings_to_look(parsed, folder, p.notes);
    if (!config.domain.text.empty()) parsed = {std::move(config), {}};
  }
  if (parsed.errors.empty() && parsed.config.domain.text.empty()) {
    p.errors.emplace_back("DOMAIN: required, but missing");
  }
  for (const ConfigError& error : parsed.errors) p.errors.push_back(to_line(error));
  if (!p.errors.empty()) return p;
  std::string fault = fault_of_toolstack(parsed.config);
  if (!fault.empty() && goes_on) {
    p.notes.push_back(std::move(fault));
    parsed.config.uri.clear();
    parsed.config.peer_uri.clear();
  } else if (!fault.empty()) {
    p.errors.push_back(fmt::format("{}: {}", options.config, fault));
    return p;
  }
  if (base.empty()) {
    p.errors.push_back(fmt::format("--state-dir: {}; it must be a writable local directory",
                                   fault_of_state_folder(options.state_folder, options.resource)));
    return p;
  }
  auto resource = std::make_shared<Resource>();
  resource->name = options.resource;
  resource->group = options.group;
  resource->config = std::move(parsed.config);
  resource->config.domain = without_libvirts_file(resource->config.domain);
  fault = find_nodes(options, time, goes_on, *resource);
  if (!fault.empty()) {
    p.errors.push_back(fmt::format("{}: NODELIST: {}", options.config, fault));
    return p;
  }
  const ClaimedNodes claimed = find_claimed_nodes(options, folder, time, *resource);
  resource->uri = resource->config.uri.empty() ? default_uri() : resource->config.uri;
  auto names = records::NodeNames::of(names_in_records(resource->nodes, claimed));
  if (!names && goes_on) {
    p.notes.push_back(names.error().text);
    resource->nodes = {resource->node_name(resource->self)};
    resource->self = NodeId{0};
    names = records::NodeNames::of(resource->nodes);
  }
  if (!names) {
    p.errors.push_back(fmt::format("{}: NODELIST: {}", options.config, names.error().text));
    return p;
  }
  p.names = *names;
  p.state = std::make_shared<NodeState>(folder, options.resource, *names);
  p.resource = std::move(resource);
  return p;
}

}  // namespace

Prepared prepare_resource(const Options& options, const CallTime& time, bool goes_on) {
  return prepare(options, time, goes_on, false);
}

Prepared prepare_for_reading(const Options& options, const CallTime& time) {
  const bool is_read_only = ::access(options.state_folder.c_str(), W_OK) != 0 && errno == EROFS;
  return prepare(options, time, false, is_read_only);
}

}  // namespace xvm::agent
