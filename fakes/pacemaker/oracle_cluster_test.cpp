#include "fakes/pacemaker/oracle_cluster_test.hpp"

#include "fakes/pacemaker/oracle_tools_test.hpp"
#include "model/settings/recommended_settings.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

namespace xvm::fakes::pacemaker {

Twins::Twins(std::uint64_t seed, std::string folder, Settings settings)
    : dice_(seed), settings_(settings), folder_(std::move(folder)), file_(folder_ + "/cib.xml") {
  settings == Settings::protect ? draw_protected_cluster() : draw_cluster();
  write_cib();
  for (unsigned i = 0; i < nodes_; ++i) tell(NodeJoined{node_at(i)});
}

Score Twins::some_score() {
  constexpr std::array scores{-infinity, -200, -50, -3, 3, 50, 200, infinity};
  return scores[roll(scores.size())];
}

void Twins::draw_cluster() {
  nodes_ = 2 + roll(most_nodes - 1);
  resources_ = 1 + roll(most_resources);
  ClusterConfig& c = s_.cluster;
  c.node_count = static_cast<std::uint8_t>(nodes_);
  c.no_quorum_policy = NoQuorumPolicy::ignore;  // crm_simulate counts no votes
  if (chance(40)) c.placement = static_cast<PlacementStrategy>(1 + roll(3));
  for (unsigned i = 0; i < nodes_; ++i) {
    s_.nodes[i].memory = static_cast<std::uint16_t>(1000 + 500 * roll(7));
  }
  for (unsigned i = 0; i < resources_; ++i) draw_resource(i);
  // The product has the second pool only with this strategy. It takes no draw of its own.
  const bool has_pool = c.placement == PlacementStrategy::utilization && resources_ % 2 == 0;
  for (unsigned i = 0; has_pool && i < nodes_; ++i) {
    s_.nodes[i].has_movable_memory = true;
    s_.nodes[i].movable_memory = static_cast<std::uint16_t>(s_.nodes[i].memory / (1 + i % 3));
  }
  for (unsigned i = 0; has_pool && i < resources_; ++i) s_.resources[i].config.is_movable = i != 1;
  draw_colocations();
}

void Twins::draw_resource(unsigned i) {
  constexpr std::array<Score, 4> stickiness{0, 1, 100, infinity};
  ResourceConfig& c = s_.resources[i].config;
  c.exists = true;
  c.kind = i == 0 ? ResourceClass::stonith : ResourceClass::ocf;
  c.monitor_interval_s = i == 0 ? 0 : 5;
  c.stickiness = stickiness[roll(4)];
  if (i == 0) return;
  c.allow_migrate = chance(60);
  if (chance(25)) c.priority = static_cast<Score>(roll(5)) * 10;
  if (s_.cluster.placement != PlacementStrategy::by_count) {
    c.memory = static_cast<std::uint16_t>(100 * roll(15));
  }
  if (chance(20)) c.migration_threshold = static_cast<std::uint16_t>(1 + roll(2));
  for (unsigned n = 0; n < nodes_; ++n) {
    if (chance(20)) c.location[n] = some_score();
  }
}

void Twins::draw_protected_cluster() {
  const auto advised = [](std::string_view name) {
    return std::ranges::find(settings::guest_defaults, name, &settings::Advice::name)->value;
  };
  const auto number = [&](std::string_view name) {
    return static_cast<std::uint16_t>(std::stoi(std::string(advised(name))));
  };
  nodes_ = 2 + roll(3);
  resources_ = 2 + roll(2);
  s_.cluster.node_count = static_cast<std::uint8_t>(nodes_);
  s_.cluster.no_quorum_policy = NoQuorumPolicy::ignore;
  for (unsigned i = 0; i < resources_; ++i) {
    ResourceConfig& c = s_.resources[i].config;
    c.exists = true;
    c.kind = i == 0 ? ResourceClass::stonith : ResourceClass::ocf;
    c.monitor_interval_s = i == 0 ? 0 : 5;
    c.stickiness = number("resource-stickiness");
    if (i == 0) continue;
    c.allow_migrate = true;
    c.migration_threshold = number("migration-threshold");
    c.failure_timeout_s = number("failure-timeout");
    c.multiple_active = from_text<MultipleActive>(advised("multiple-active")).value();
  }
}

// Without circles: a resource is placed with those before it.
void Twins::draw_colocations() {
  const unsigned count = chance(60) ? roll(4) : 0;
  for (unsigned k = 0; k < count && resources_ > 2; ++k) {
    const unsigned dependent = 2 + roll(resources_ - 2);
    const unsigned with = 1 + roll(dependent - 1);
    ResourceConfig& c = s_.resources[dependent].config;
    bool known = c.colocation_count == max_colocations;
    for (unsigned j = 0; j < c.colocation_count; ++j) {
      known = known || c.colocations[j].with == resource_at(with);
    }
    if (!known) c.colocations[c.colocation_count++] = {some_score(), resource_at(with)};
  }
  if (resources_ > 2 && chance(25)) {
    const unsigned then = 2 + roll(resources_ - 2);
    s_.resources[then].config.after[0] = resource_at(1 + roll(then - 1));
    s_.resources[then].config.order_count = 1;
  }
}

void Twins::write_cib() {
  cib_ = cib_of(s_);
  for (unsigned i = 1; i < resources_ && settings_ == Settings::protect; ++i) {
    for (const settings::Advice& advice : settings::guest_defaults) {
      set_meta(resource_at(i), std::string(advice.name).c_str(), std::string(advice.value).c_str());
    }
  }
  cib_.save_file(file_.c_str());
}

pugi::xml_node Twins::primitive(ResourceId r) {
  return configuration()
      .child("resources")
      .find_child_by_attribute("primitive", "id", name_of(r).c_str());
}
pugi::xml_node Twins::node_entry(NodeId n) {
  return configuration().child("nodes").find_child_by_attribute("node", "uname",
                                                                name_of(n).c_str());
}
void Twins::set_meta(ResourceId r, const char* name, const char* value) {
  if (value != nullptr) {
    return set_pair(primitive(r), "meta_attributes", name_of(r), name, value);
  }
  pugi::xml_node meta = primitive(r).child("meta_attributes");
  meta.remove_child(meta.find_child_by_attribute("nvpair", "name", name));
}
void Twins::set_cli_location(ResourceId r, const char* kind, NodeId n, const char* score) {
  const std::string id = std::string(kind) + name_of(r) + (*score == '-' ? name_of(n) : "");
  pugi::xml_node constraints = configuration().child("constraints");
  constraints.remove_child(constraints.find_child_by_attribute("rsc_location", "id", id.c_str()));
  pugi::xml_node x = add(constraints, "rsc_location", id);
  x.append_attribute("rsc").set_value(name_of(r).c_str());
  x.append_attribute("node").set_value(name_of(n).c_str());
  x.append_attribute("score").set_value(score);
}

void Twins::mutate_cib(Verb verb, ResourceId r, NodeId n) {
  pugi::xml_node constraints = configuration().child("constraints");
  const auto drop = [&](const std::string& prefix) {
    for (pugi::xml_node x = constraints.first_child(); x;) {
      const pugi::xml_node next = x.next_sibling();
      if (std::string(x.attribute("id").value()).starts_with(prefix)) constraints.remove_child(x);
      x = next;
    }
  };
  switch (verb) {
    case Verb::move:
      drop("cli-ban-" + name_of(r) + name_of(n));
      return set_cli_location(r, "cli-prefer-", n, "INFINITY");
    case Verb::ban: return set_cli_location(r, "cli-ban-", n, "-INFINITY");
    case Verb::clear: drop("cli-ban-" + name_of(r)); return drop("cli-prefer-" + name_of(r));
    case Verb::disable: return set_meta(r, "target-role", "Stopped");
    case Verb::enable: return set_meta(r, "target-role", nullptr);
    case Verb::unmanage: return set_meta(r, "is-managed", "false");
    case Verb::manage: return set_meta(r, "is-managed", nullptr);
    case Verb::standby:
      return set_pair(node_entry(n), "instance_attributes", name_of(n), "standby", "on");
    case Verb::unstandby: node_entry(n).remove_child("instance_attributes"); return;
    case Verb::cleanup:
    case Verb::confirm:
    case Verb::restart:
    case Verb::score: return;  // not drawn
  }
}

void Twins::command(Verb verb, ResourceId r, NodeId n) {
  tell(Command{static_cast<std::uint16_t>(++last_id_), verb, r, n});
  const auto answer = std::find_if(pending_.begin(), pending_.end(), [](const Action& a) {
    return std::holds_alternative<Answer>(a);
  });
  if (std::get<Answer>(*answer).why != Why::done) return;
  changed_ = true;
  mutate_cib(verb, r, n);
  changes_ += " " + std::string(to_text(verb)) + (r == ResourceId::none ? "" : " " + name_of(r)) +
              (n == NodeId::none ? "" : " " + name_of(n)) + ";";
}

bool Twins::fail_monitor(ResourceId r) {
  for (unsigned i = 0; i < nodes_; ++i) {
    if (s_.cells[index(r)][i].role != Role::started || !s_.cells[index(r)][i].monitored) continue;
    const NodeId n = node_at(i);
    options_ = " --op-inject=" + name_of(r) + "_monitor_5000@" + name_of(n) + "=7";
    changes_ += " monitor of " + name_of(r) + " fails on " + name_of(n) + ";";
    tell(TimerExpired{{TimerName::monitor_due, r, n}});
    std::erase_if(pending_, [](const Action& a) { return std::holds_alternative<Launch>(a); });
    tell(OpEnded{.resource = r, .node = n, .op = Op::monitor, .exit_code = 7});
    return true;
  }
  return false;
}

void Twins::erase(const std::string& xpath) {
  for (const pugi::xpath_node& found : cib_.select_nodes(xpath.c_str())) {
    found.parent().remove_child(found.node());
  }
}

// Both sides go as far as the failure; what they make of it is compared.
bool Twins::fail_migration(ResourceId r, Then then) {
  command(Verb::move, r, some_node());
  const auto found = std::ranges::find_if(pending_, [](const Action& a) {
    return std::holds_alternative<Launch>(a) && std::get<Launch>(a).op == Op::migrate_to;
  });
  if (found == pending_.end()) return changed_;
  const Launch launch = std::get<Launch>(*found);
  pending_.erase(found);
  const std::string failed = folder_ + "/failed-" + std::to_string(++files_) + ".xml";
  cib_.save_file(file_.c_str());
  int status = 0;
  simulate(failed,
           " --simulate --op-fail=" + name_of(launch.resource) + "_migrate_to_0@" +
               name_of(launch.node) + "=1",
           status);
  cib_.load_file(failed.c_str());
  erase(
      "//nvpair[contains(@name, '#migrate_to_0')]");  // the real controller counts no such failure
  changes_ += " migrate_to of " + name_of(launch.resource) + " fails;";
  unmigrated_ = launch.resource;
  if (then == Then::hold) command(Verb::unmanage, launch.resource);
  if (then == Then::ban) command(Verb::ban, launch.resource, launch.target);
  tell(OpEnded{.resource = launch.resource, .node = launch.node, .op = launch.op, .exit_code = 1});
  return true;
}

bool Twins::refresh(ResourceId r) {
  const std::string members = "//node_state[@crmd='online']";
  erase(members + "//lrm_resource[@id='" + name_of(r) + "']");
  erase(members + "//nvpair[contains(@name, '-" + name_of(r) + "#')]");
  changes_ += " refresh " + name_of(r) + ";";
  tell(Erase{Erasure::refresh, r, *s_.parts[0].members.begin()});
  return true;
}

// The failure-timeout passes.
bool Twins::expire_failures() {
  const auto is_open = [](const Cell& cell) { return cell.failure != Failure::none; };
  const auto has_open = [&](const auto& cells) { return std::ranges::any_of(cells, is_open); };
  if (std::ranges::any_of(s_.cells, has_open)) return false;  // not modelled (step.hpp)
  const char* times = "//@last-rc-change | //nvpair[starts-with(@name, 'last-failure-')]/@value";
  for (const pugi::xpath_node& time : cib_.select_nodes(times)) {
    time.attribute().set_value(time.attribute().as_llong() -
                               2LL * s_.resources[1].config.failure_timeout_s);
  }
  changes_ += " failures expire;";
  have_expired_ = true;
  for (unsigned i = 0; i < resources_; ++i) {
    for (const NodeId n : NodeSet::first(nodes_)) {
      tell(TimerExpired{{TimerName::failure_expiry, resource_at(i), n}});
    }
  }
  return false;  // so that a transition follows, whether or not any has expired
}

bool Twins::lose_node() {
  const unsigned i = roll(nodes_);
  if (gone_.size() + 2 >= nodes_ || gone_.contains(i)) return false;
  gone_.insert(i);
  options_ = " --node-fail=" + name_of(node_at(i));
  changes_ += " " + name_of(node_at(i)) + " dies;";
  s_.parts[0].dc = node_at(i == 0 ? 1 : 0);
  tell(NodeLost{node_at(i)});
  tell(TimerExpired{{TimerName::token, ResourceId::none, node_at(i)}});
  return true;
}

void Twins::change_any() {
  const unsigned what = roll(11);
  if (what == 0) command(Verb::move, some_resource(), some_node());
  if (what == 1) command(Verb::ban, some_resource(), some_node());
  if (what == 2) command(Verb::clear, some_resource());
  if (what == 3) command(Verb::disable, some_resource());
  if (what == 4) command(Verb::enable, some_resource());
  if (what == 5) command(Verb::standby, ResourceId::none, some_node());
  if (what == 6) command(Verb::unstandby, ResourceId::none, some_node());
  if (what == 7) command(Verb::unmanage, some_resource());
  if (what == 8) command(Verb::manage, some_resource());
  if (what == 9) changed_ = fail_monitor(some_resource());
  if (what == 10) changed_ = lose_node();
}

void Twins::change_protected() {
  if (std::exchange(have_expired_, false)) {
    erase("//nvpair[contains(@name, '#')] | //lrm_rsc_op[contains(@id, '_last_failure_')]");
  }
  if (unmigrated_ != ResourceId::none) {
    changed_ = refresh(std::exchange(unmigrated_, ResourceId::none));
    return;
  }
  const ResourceId r = resource_at(1 + roll(resources_ - 1));
  const unsigned what = roll(14);
  if (what < 3) changed_ = fail_migration(r, static_cast<Then>(what));
  if (what >= 3 && what < 8) changed_ = fail_monitor(r);
  if (what == 8) command(Verb::move, r, some_node());
  if (what == 9) command(Verb::manage, r);
  if (what == 10) changed_ = refresh(r);
  if (what == 11) changed_ = lose_node();
  if (what > 11) changed_ = expire_failures();
}

void Twins::change() {
  actions_.clear();
  options_.clear();
  changed_ = false;
  settings_ == Settings::protect ? change_protected() : change_any();
  // crm_simulate plans anew whether something changed or not.
  if (changed_) return;
  tell(Command{static_cast<std::uint16_t>(++last_id_), Verb::unstandby, ResourceId::none,
               unchanged_node()});
}

// A node that is not on standby: unstandby changes nothing, but a new transition follows.
NodeId Twins::unchanged_node() const {
  for (unsigned i = 0; i < nodes_; ++i) {
    if (!s_.nodes[i].standby) return node_at(i);
  }
  return node_at(0);
}

void Twins::tell(const Event& event) {
  Outbox out;
  step(s_, event, out);
  pending_.insert(pending_.end(), out.begin(), out.end());
}

// Everything ends well, in the order in which it was asked for.
void Twins::perform() {
  for (std::size_t i = 0; i < pending_.size(); ++i) {
    if (const auto* l = std::get_if<Launch>(&pending_[i])) {
      const Launch launch = *l;
      if (launch.op != Op::monitor) {
        actions_.insert(std::string(to_text(launch.op)) + " " + name_of(launch.resource) + " " +
                        name_of(launch.node));
      }
      const auto code = launch.op == Op::probe ? ocf_not_running : ocf_success;
      tell(OpEnded{
          .resource = launch.resource, .node = launch.node, .op = launch.op, .exit_code = code});
    } else if (const auto* fence = std::get_if<Fence>(&pending_[i])) {
      tell(FenceEnded{fence->node, true});
    } else if (const auto* timer = std::get_if<Arm>(&pending_[i])) {
      if (timer->timer.name == TimerName::join) tell(TimerExpired{timer->timer});
    }
  }
  pending_.clear();
}

Outcome Twins::model() {
  perform();
  Outcome outcome{.actions = actions_, .placed = {}, .trouble = ""};
  for (unsigned i = 0; i < resources_ && unmigrated_ == ResourceId::none; ++i) {
    for (const NodeId n : status_of(s_, 0, resource_at(i)).active) {
      outcome.placed.insert(name_of(resource_at(i)) + "@" + name_of(n));
    }
  }
  return outcome;
}

std::string Twins::simulate(const std::string& to, const std::string& options, int& status) const {
  return output_of("PATH=$PATH:/usr/sbin crm_simulate --xml-file=" + file_ + " --save-output=" +
                       to + options + " --output-as=xml 2>" + folder_ + "/errors",
                   status);
}

// Pacemaker 3 either changes a CIB or goes on from it: two calls, with any version.
Outcome Twins::crm_simulate() {
  Outcome outcome;
  const std::string number = std::to_string(++files_) + ".xml";
  file_ = folder_ + "/cib-" + number;
  const std::string after = folder_ + "/after-" + number;
  cib_.save_file(file_.c_str());
  int status = 0;
  if (!options_.empty()) {
    const std::string changed = folder_ + "/changed-" + number;
    simulate(changed, options_, status);
    file_ = changed;
  }
  const std::string text = status == 0 ? simulate(after, " --simulate", status) : std::string();
  pugi::xml_document answer;
  if (status != 0 || !answer.load_string(text.c_str())) {
    outcome.trouble = "crm_simulate ended with " + std::to_string(WEXITSTATUS(status)) + " on " +
                      file_ + "; its words are in " + folder_ + "/errors";
    return outcome;
  }
  const pugi::xml_node result = answer.child("pacemaker-result");
  for (const pugi::xml_node a : result.child("transition").children("rsc_action")) {
    if (a.attribute("interval")) continue;
    const std::string op = a.attribute("op").value();
    outcome.actions.insert((op == "monitor" ? "probe" : op) + " " +
                           a.attribute("resource").value() + " " + a.attribute("node").value());
  }
  for (const pugi::xml_node r :
       result.child("revised_cluster_status").child("resources").children("resource")) {
    for (const pugi::xml_node n : r.children("node")) {
      outcome.placed.insert(std::string(r.attribute("id").value()) + "@" +
                            n.attribute("name").value());
    }
  }
  if (unmigrated_ != ResourceId::none) outcome.placed.clear();
  cib_.load_file(after.c_str());
  return outcome;
}

}  // namespace xvm::fakes::pacemaker
