#include "agent/cluster/ocf/guest_nodes.hpp"

#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/node_version.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/node/membership.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <sstream>

namespace xvm::agent::pacemaker {

std::string peer_address(std::string_view uri) {
  const auto colon = uri.find("://");
  if (colon == std::string_view::npos) return "";
  const std::string_view scheme = uri.substr(0, colon);
  const std::string_view driver = scheme.substr(0, scheme.find('+'));
  const auto path = uri.find('/', colon + 3);
  if (driver == "xl" || driver == "xm") return std::string(driver.substr(0, 2)) + "+ssh://root@%n/";
  if (driver == "test" || path == std::string_view::npos) return "";
  return std::string(driver) + "://%n" + std::string(uri.substr(path));
}

namespace {

constexpr const char* file_name = "nodes";

}  // namespace

std::vector<std::string> recall_nodes(const LocalFolder& folder) {
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return {};
  const FileContent content = opened.folder.read(file_name);
  if (!content.status) return {};
  const auto known = records::parse_record<KnownNodes>(content.text);
  if (!known) return {};
  std::istringstream words(known->names);
  return {std::istream_iterator<std::string>(words), {}};
}

void remember_nodes(const LocalFolder& folder, const std::vector<std::string>& nodes) {
  if (nodes.empty() || recall_nodes(folder) == nodes) return;
  const OpenedFolder opened = open_folder(folder.path());
  const auto text = records::print_record(KnownNodes{fmt::format("{}", fmt::join(nodes, " "))});
  if (opened.status && text) opened.folder.replace(file_name, *text);
}

namespace {

using Names = std::vector<std::string>;

bool holds(const Names& names, const std::string& name) {
  return !name_in_cluster(name, names).empty();
}

// Who is proven dead has the last places: he is asked nothing before he joins.
Names by_importance(const NodeWishes& wishes, const CrmStatus& status, const Names& all) {
  Names order;
  const auto add = [&](const std::string& name) {
    const std::string listed = name_in_cluster(name, all);
    const bool is_there = std::find(order.begin(), order.end(), listed) != order.end();
    if (!listed.empty() && !is_there) order.push_back(listed);
  };
  add(wishes.self);
  for (const std::string& name : wishes.needed) add(name);
  for (const std::string& name : status.active_on(wishes.resource)) add(name);
  for (const CrmNode& node : status.nodes) {
    if (!node.is_proven_dead()) add(node.name);
  }
  for (const std::string& name : all) add(name);
  return order;
}

// Without the status, a method would wait for a node that is gone. A node's attributes go with it.
bool does_without_status(const AgentCall& call, const Settings& s, Method method, const Names& all,
                         const CallTime& time) {
  const auto names = records::NodeNames::of(all);
  if (!call.by_cluster || !names) return false;
  const auto confirms = [=, self = node_called(call.node, all)] {
    const NodeState state({s.state_folder, call.resource}, call.resource, *names);
    Claim claim = state.last_seen();
    if (method == Method::take_over) {
      const NewestClaimFile newest = AdminFolder(s.config.admin, call.resource).read_newest_claim();
      claim = records::parse_claim(newest.text, newest.epoch, *names).value_or({}).claim;
    }
    const std::string pids = qemu_pid_folder(s.config.uri.empty() ? default_uri() : s.config.uri);
    const bool is_gone =
        method != Method::take_over && !pids.empty() && proves_no_emulator(state.read().uuid, pids);
    if (!node::confirms_migration(method, claim, self, is_gone)) return false;
    Names members;
    for (const NodeValue& one : published_versions().all) members.push_back(one.node);
    return std::ranges::all_of(all, [&](const std::string& name) { return holds(members, name); });
  };
  return bounded(time.bound_ms(1'000), confirms).value_or(false);
}

}  // namespace

Names nodes_for(const CrmStatus& status, const std::string& resource,
                std::string_view constraints) {
  const Names barred = barred_nodes(constraints, status.with_groups(resource), status.node_names());
  Names names;
  for (const CrmNode& node : status.nodes) {
    if (status.can_run(resource, node) && std::ranges::count(barred, node.name) == 0) {
      names.push_back(node.name);
    }
  }
  return names;
}

GuestNodes choose_nodes(const NodeWishes& wishes, const CrmStatus& status, const Names& known) {
  Names all = wishes.configured;
  if (all.empty()) all = nodes_for(status, wishes.resource, wishes.constraints);
  if (all.empty()) all = known;
  // Pacemaker looks for the guest on every node, also where it never runs.
  if (!holds(all, wishes.self)) all.push_back(wishes.self);
  GuestNodes chosen;
  chosen.self = name_in_cluster(wishes.self, all);
  chosen.names = all;
  if (all.size() <= max_nodes) return chosen;
  Names order = by_importance(wishes, status, all);
  for (auto name = order.begin() + max_nodes; name != order.end(); ++name) {
    const CrmNode* node = status.node(*name);
    if (node == nullptr || !node->is_proven_dead()) chosen.without_place.push_back(*name);
  }
  order.resize(max_nodes);
  chosen.names = std::move(order);
  return chosen;
}

GuestNodes find_nodes(const AgentCall& call, const Settings& s, Method method,
                      const CallTime& time) {
  const Names known = recall_nodes(LocalFolder(s.state_folder, call.resource));
  // A monitor asks nobody, again and again. The very first look does, once: it may find a guest
  // that was never started by this agent, and an administrator who adopts it needs to know the
  // nodes.
  const bool knows_nobody = s.config.nodelist.empty() && known.empty();
  std::optional<CrmMonAnswer> answer;
  std::future<std::string> constraints;
  const bool is_very_first_look = method == Method::probe && call.is_first_look() && knows_nobody;
  if ((method == Method::start || is_very_first_look) && s.config.nodelist.empty()) {
    constraints = std::async(std::launch::async, ask_constraints,
                             static_cast<std::uint32_t>(time.bound_ms(4'000)));
  }
  const Names& listed = s.config.nodelist.empty() ? known : s.config.nodelist;
  const auto is_listed = [&](const std::string& n) { return n.empty() || holds(listed, n); };
  const bool knows_ends =
      holds(listed, call.node) && is_listed(call.migrate_source) && is_listed(call.migrate_target);
  // A migration asks for the members by itself, and needs no other nodes than its two.
  const bool needs_nodes = method != Method::probe && !(method == Method::hand_over && knows_ends);
  if (method != Method::probe && knows_ends && does_without_status(call, s, method, listed, time)) {
    answer = CrmMonAnswer{.note = "it was not asked"};
  } else if (needs_nodes || is_very_first_look) {
    // Without an answer such a start fails, and Pacemaker bans the node.
    const std::int64_t patience_ms = method == Method::start && knows_nobody ? 30'000 : 8'000;
    answer = ask_crm_mon(static_cast<std::uint32_t>(time.bound_ms(patience_ms)));
  }
  const CrmStatus status = answer ? answer->status.value_or(CrmStatus{}) : CrmStatus{};
  const std::string told = constraints.valid() && !status.nodes.empty() ? constraints.get() : "";
  std::string self = own_name(call, static_cast<std::uint32_t>(time.bound_ms(4'000)));
  if (self.empty()) self = host_among(s.config.nodelist.empty() ? known : s.config.nodelist);
  const bool is_told = !self.empty();
  if (!is_told) self = host_name();
  GuestNodes found = choose_nodes(
      {self, s.config.nodelist, {call.migrate_source, call.migrate_target}, call.resource, told},
      status, known);
  if (!is_told) {
    // Its place is the last one.
    std::erase(found.names, found.self);
    found.names.push_back(found.self);
    found.self.clear();
  }
  if (knows_nobody && status.nodes.empty() && answer && call.by_cluster)
    found.trouble = answer->note;
  found.answer = std::move(answer);
  // Only before its own start has Pacemaker surely probed every node.
  if (call.by_cluster && method == Method::start) {
    found.excluded = excluded_nodes(told, status.with_groups(call.resource));
  }
  // A job may have taken the guest to one of them since.
  if (!found.excluded.empty()) {
    const std::optional<JobMark> mark = ask_job(call.resource, time.bound_ms(4'000));
    std::erase_if(found.excluded, [&](const std::string& n) { return !mark || n == mark->target; });
  }
  return found;
}

}  // namespace xvm::agent::pacemaker
