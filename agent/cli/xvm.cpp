// xvm: what an administrator sees and does beside the cluster's own commands.
//   xvm status
//   xvm explain web-rs
#include "agent/cli/attendance.hpp"
#include "agent/cli/by_hand.hpp"
#include "agent/cli/call_off.hpp"
#include "agent/cli/change_command.hpp"
#include "agent/cli/certificates/certificates_command.hpp"
#include "agent/cli/lifecycle/lifecycle_commands.hpp"
#include "agent/cli/check/check_command.hpp"
#include "agent/cli/cluster_sight.hpp"
#include "agent/cli/forget_command.hpp"
#include "agent/cli/guest_places.hpp"
#include "agent/cli/host_service.hpp"
#include "agent/cli/leave_plan.hpp"
#include "agent/cli/live_pacemaker.hpp"
#include "agent/cli/metrics.hpp"
#include "agent/cli/migration_outlook.hpp"
#include "agent/cli/orders.hpp"
#include "agent/cli/record_place.hpp"
#include "agent/cli/situation.hpp"
#include "agent/cli/situation_text.hpp"
#include "agent/cli/status_watch.hpp"
#include "agent/cli/survey.hpp"
#include "agent/cli/switch_over.hpp"
#include "agent/cli/take_over.hpp"
#include "agent/config/config.hpp"
#include "agent/config/config_file.hpp"
#include "agent/config/value_checks.hpp"
#include "agent/control/cluster.hpp"
#include "agent/control/definition_watcher.hpp"
#include "agent/control/program.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/hypervisor/libvirt_observe.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/cluster_plan.hpp"
#include "agent/pacemaker/parameters.hpp"
#include "agent/process/command_run.hpp"
#include "model/text/command_line.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <optional>

namespace {

using namespace xvm::agent;
namespace CLI = xvm::CLI;

std::int64_t patience_ms(const Orders& orders) {
  return static_cast<std::int64_t>(orders.patience_s * 1000);
}

bool is_deleted_and_off(const Situation& s) {
  return s.order == Order::deleted &&
         std::none_of(s.nodes.begin(), s.nodes.end(),
                      [](const NodeSituation& n) { return xvm::is_active(xvm::classify(n.seen)); });
}

// Zero also when somebody should look: who reads the numbers decides that.
int tell_metrics(const Orders& orders, std::vector<Situation> all) {
  std::vector<Measured> measured;
  for (Situation& s : all) {
    Tally tally = read_tally(orders.one.common.state_folder + "/" + s.resource);
    measured.push_back({std::move(s), std::move(tally)});
  }
  const std::string text = to_metrics(measured, std::time(nullptr));
  if (orders.output.empty()) {
    print_exactly(text);
    return all_is_well;
  }
  const std::string trouble = write_metrics(orders.output, text);
  return trouble.empty() ? all_is_well : complain(trouble);
}

int watch(const Orders& orders) {
  const Options& o = orders.one.common;
  std::vector<std::string> words{"status", "--patience", fmt::format("{}", orders.patience_s)};
  const auto add_path = [&](const char* option, const std::string& path) {
    if (path.empty()) return;
    words.insert(words.end(), {option, std::filesystem::absolute(path).string()});
  };
  add_path("--config", o.config);
  add_path("--state-folder", o.state_folder);
  add_path("--cluster-commands", o.cluster_commands);
  if (!o.node.empty()) words.insert(words.end(), {"--node", o.node});
  for (const std::string& name : orders.resources) words.insert(words.end(), {"-R", name});
  const CommandOrder look{.program = HostPrograms().xvm,
                          .words = std::move(words),
                          .timeout_ms = static_cast<std::uint32_t>(patience_ms(orders) + 30'000),
                          .environment = own_environment(),
                          .kept_bytes = std::size_t{16} * 1024 * 1024};
  const auto text = [&look] {
    const CommandRun run = run_command(look);
    const bool is_told = !run.output.empty() || !run.errors.empty();
    return is_told ? run.output + run.errors : "xvm: " + run.note + "\n";
  };
  watch_status(text, orders.interval_s);
  return all_is_well;
}

// Those that are named, or all that this node knows; nothing: it was told why not.
std::optional<std::vector<Options>> wanted_resources(const Orders& orders) {
  const Options& common = orders.one.common;
  std::vector<std::string> names = orders.resources;
  if (names.empty()) names = known_resources(common.state_folder);
  std::vector<Options> wanted;
  for (const std::string& name : names) {
    Options o = common;
    o.resource = name;
    if (const std::string wrong = complete(o); !wrong.empty()) {
      complain(wrong);
      return std::nullopt;
    }
    wanted.push_back(std::move(o));
  }
  return wanted;
}

int complain_of_no_resource() {
  return complain("no resource is known on this node: none is configured in " +
                  std::string(config_base) + ".*, and no method ever ran here");
}

int status(const Orders& orders) {
  if (orders.watches) return watch(orders);
  const auto wanted = wanted_resources(orders);
  if (!wanted) return refused_or_failed;
  // A node whose first guest is still to come has metrics as well.
  if (wanted->empty() && !orders.as_metrics) return complain_of_no_resource();
  const bool is_named = !orders.resources.empty();
  std::vector<Situation> all = survey(*wanted, patience_ms(orders));
  // What is left of a resource that somebody deleted is shown to who asks for it, or while it runs.
  if (!is_named) std::erase_if(all, is_deleted_and_off);
  if (orders.as_metrics) return tell_metrics(orders, std::move(all));
  int code = all_is_well;
  for (const Situation& s : all) {
    if (!s.remarks.empty() && code == all_is_well) code = somebody_should_look;
    if (!s.errors.empty()) code = refused_or_failed;
    if (!orders.as_json) print(to_text(s, wall_time_text()));
  }
  if (orders.as_json) {
    print_json(all);
  } else {
    print(disk_warnings(all));
  }
  return code;
}

int plan(const Orders& orders) {
  const auto wanted = wanted_resources(orders);
  if (!wanted) return refused_or_failed;
  if (wanted->empty()) return complain_of_no_resource();
  Foresight foresight;
  const bool is_pacemaker = !cluster_commands_present(orders.one.common.cluster_commands);
  if (is_pacemaker) foresight = foresee_leaving(orders.left_node, {});
  if (!foresight.trouble.empty()) return complain(foresight.trouble);
  const std::vector<Situation> all = survey(*wanted, patience_ms(orders));
  const auto names_it = [&](const Situation& s) {
    return std::any_of(s.nodes.begin(), s.nodes.end(),
                       [&](const NodeSituation& n) { return n.node == orders.left_node; });
  };
  if (!is_pacemaker && std::none_of(all.begin(), all.end(), names_it)) {
    return complain(orders.left_node + " is in no node list");
  }
  LeavePlan found = plan_leaving(orders.left_node, all, is_pacemaker ? &foresight : nullptr);
  foresee_migrations(found, *wanted, patience_ms(orders));
  if (orders.as_json) {
    print_json(found);
  } else {
    print(to_text(found));
  }
  return found.is_well() ? all_is_well : somebody_should_look;
}

int explain_last(const Orders& orders, const Options& o) {
  const Situation s = survey({o}, patience_ms(orders)).front();
  if (!s.errors.empty()) return complain(s.errors.front());
  if (orders.as_json) {
    std::vector<KeptDecision> all;
    for (const NodeSituation& n : s.nodes) {
      all.insert(all.end(), n.decisions.begin(), n.decisions.end());
    }
    print_json(all);
    return all_is_well;
  }
  print(explain(s, xvm::from_text<xvm::Method>(orders.method), wall_time_text()));
  return all_is_well;
}

int end_by_hand(const HandEnd& end) {
  if (end.code != refused_or_failed) {
    print(end.text);
    return end.code;
  }
  std::fprintf(stderr, "xvm: %s", xvm::text::many_lines(end.text).c_str());
  return end.code;
}

int trace(const Orders& orders, const Options& o) {
  const std::string path = o.state_folder + "/" + o.resource + "/trace.ndjson";
  std::ifstream file(path);
  if (!file) {
    return complain("no trace: " + path + " cannot be read; DEBUG=" + o.resource + " in " + o.etc +
                    "/debug records from the next method on");
  }
  if (orders.as_json) {
    print_exactly({std::istreambuf_iterator<char>(file), {}});
    return all_is_well;
  }
  const std::string text = last_calls(file, settings_of(o).nodelist, orders.calls);
  if (text.empty()) return complain(path + " holds no method call");
  print(text);
  return all_is_well;
}

// A terminal gets one line that changes, a file or a pipe one every ten seconds.
void tell_progress(const std::string& copy) {
  const std::string line = xvm::text::one_line(copy);
  constexpr int looks_between = 10;
  static int looks = 0;
  if (::isatty(STDERR_FILENO) != 0) {
    // Without wrapping: a narrow terminal cuts it.
    std::fprintf(stderr, "\r\x1b[?7l%s\x1b[K\x1b[?7h", line.c_str());
  } else if (looks++ % looks_between == 0) {
    std::fprintf(stderr, "%s\n", line.c_str());
  }
  std::fflush(stderr);
}

int switch_it(const Orders& orders, const Options& o) {
  SwitchOrder order = orders.one;
  order.common = o;
  if (!orders.cancels && order.target.empty()) {
    std::fputs("xvm: switch needs --to NODE, or --cancel (see xvm --help)\n", stderr);
    return 2;
  }
  order.tell = tell_progress;
  const SwitchEnd end = orders.cancels ? call_off(order) : switch_over(order);
  if (::isatty(STDERR_FILENO) != 0) std::fputs("\r\x1b[K", stderr);
  std::fputs(xvm::text::many_lines(end.output).c_str(), stderr);
  return end.error.empty() ? end.exit_code : complain(end.error);
}

// What the agent or the cluster would refuse later; empty: nothing.
std::string fault_of_template(const pacemaker::PlanWishes& w,
                              const pacemaker::PresentCluster& present) {
  const pacemaker::Taken taken = pacemaker::take_parameters(
      {{"domain", w.domain}, {"admin", w.admin}, {"peer_uri", w.peer_uri}});
  if (!taken.errors.empty()) return to_line(taken.errors.front());
  for (const xvm::agent::Affinity& a : w.affinities) {
    if (present.resources.empty() || present.has(present.resources, a.group)) continue;
    return fmt::format("--affinities: the cluster has no resource {}", a.group);
  }
  return {};
}

int print_template(Orders& orders, bool has_domain) {
  pacemaker::PlanWishes& w = orders.wishes;
  if (!has_domain) w.domain = w.resource;
  const pacemaker::PresentCluster present = pacemaker::ask_present(5'000);
  w.replaces = present.has(present.resources, w.resource);
  if (w.replaces && orders.syntax != "xml") {
    return complain(fmt::format(
        "the cluster has a resource {0} already; with --syntax xml you get what takes its place",
        w.resource));
  }
  if (!present.nodes.empty()) w.nodes = present.nodes;
  std::string wrong;
  if (!orders.nodes.empty()) wrong = check_nodelist(orders.nodes, w.nodes);
  if (!wrong.empty()) return complain("--nodes: " + wrong);
  if (!orders.affinities.empty()) wrong = check_affinities(orders.affinities, w.affinities);
  if (!wrong.empty()) return complain("--affinities: " + wrong);
  wrong = check_resource_name(w.resource, w.resource);
  if (!wrong.empty()) return complain("--resource: " + wrong);
  wrong = fault_of_template(w, present);
  if (!wrong.empty()) return complain(wrong);
  print_exactly(
      to_text(make_plan(w, present), *xvm::from_text<pacemaker::PlanSyntax>(orders.syntax)));
  return all_is_well;
}

int take_over_guests(const Orders& orders) {
  LivePacemaker cluster({.state_folder = orders.one.common.state_folder});
  TakeOverOrder order{.only_tells = orders.only_tells,
                      .is_interrupted = [&cluster] { return cluster.is_told_to_end(); }};
  order.wishes = {.resources = orders.resources,
                  .admin = orders.admin,
                  .uri = default_uri(),
                  .given_up = {orders.without.begin(), orders.without.end()}};
  return take_over(order, cluster, [](const std::string& text) {
    print(text);
    std::fflush(stdout);
  });
}

// The journal has a line at once.
void tell(const std::string& line) {
  std::printf("%s\n", xvm::text::one_line(line).c_str());
  std::fflush(stdout);
}

int shutdown(const Orders& orders) {
  const HostPrograms programs;
  const Options& common = orders.one.common;
  if (orders.with_host && !host_goes_down(programs)) return all_is_well;
  if (orders.resources.size() == 1) {
    Options o = common;
    o.resource = orders.resources.front();
    if (const std::string wrong = complete(o); !wrong.empty()) return complain(wrong);
    return end_by_hand(shut_down_here(o, orders.shutdown_s * 1000, programs));
  }
  std::vector<std::string> names = orders.resources;
  if (names.empty()) names = known_resources(common.state_folder);
  return shut_down(names, common, programs, orders.shutdown_s, tell) ? all_is_well
                                                                     : refused_or_failed;
}

int definition(const Orders& orders, const Options& o) {
  const auto places = find_places(o);
  if (!places) return complain(places.error());
  const DefinitionEnd end = obey_definition_order(*places, orders.definition);
  if (!end.is_done) return complain(end.message);
  if (end.definition.empty()) return end_by_hand({all_is_well, end.message + "\n"});
  (::isatty(STDOUT_FILENO) != 0 ? print : print_exactly)(end.definition);
  if (!end.message.empty()) complain(end.message);
  return all_is_well;
}

int change(const Orders& orders, const Options& o) {
  const auto places = find_places(o);
  if (places) return run_announced(*places, orders.command, complain);
  complain(places.error());
  return change_not_announced;
}

int obey(CLI::App& command, Orders& orders) {
  const std::string& name = command.get_name();
  if (name == "attend") attend(orders.one.common, {}, orders.rounds, tell);
  const auto leaves = orders.only_holds ? release_holds : leave;
  if (name == "leave") leaves(orders.one.common, {}, orders.leave_s, tell);
  if (name == "attend" || name == "leave") return all_is_well;
  if (name == "shutdown") return shutdown(orders);
  if (name == "take-over") return take_over_guests(orders);
  if (name == "template") return print_template(orders, command.count("--domain") > 0);
  if (name == "status") return status(orders);
  if (name == "plan") return plan(orders);
  Options& o = orders.one.common;
  if (name == "watch") return watch_definitions(o.state_folder) ? all_is_well : refused_or_failed;
  if (const std::string wrong = complete(o); !wrong.empty()) {
    complain(wrong);
    return name == "change" ? change_not_announced : refused_or_failed;
  }
  if (name == "explain") return explain_last(orders, o);
  if (name == "trace") return trace(orders, o);
  if (!cluster_commands_present(o.cluster_commands))
    o.joined = JoinedNodes(CrmMon(5'000).text()).of(o);
  if (name == "definition") return definition(orders, o);
  if (name == "change") return change(orders, o);
  if (name == "forget") return end_by_hand(forget_resource(o, patience_ms(orders)));
  if (name == "switch") return switch_it(orders, o);
  if (name == "records" && orders.resets != orders.place.empty()) {
    return complain("records: specify either --in or --reset");
  }
  if (name == "records" && orders.resets) return end_by_hand(reset_records(o));
  if (name == "records") return end_by_hand(move_records(o, orders.place, {}));
  return end_by_hand(name == "adopt" ? adopt(o, patience_ms(orders)) : reconcile(o));
}

int run(int argc, char** argv) {
  // For shells (agent/package/completion/xvm); its words are no order.
  if (argc > 1 && std::string_view(argv[1]) == "complete") {
    for (const std::string& word : completions({argv + 2, argv + argc})) print_exactly(word + "\n");
    return all_is_well;
  }
  CLI::App app("Looks after the guest domains of this cluster", "xvm");
  Orders orders;
  describe(app, orders);
  std::vector<Subcommand> more;
  for (const auto add : {add_check_command, add_lifecycle_commands, add_certificates_command}) {
    for (Subcommand& command : add(app)) more.push_back(std::move(command));
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    print(app.help_on_all());
    return all_is_well;
  } catch (const CLI::ParseError& e) {
    const bool is_change = argc > 1 && std::string_view(argv[1]) == "change";
    std::fprintf(stderr, "xvm: %s (%s)\n", e.what(),
                 is_change ? "usage: xvm change RESOURCE -- COMMAND..." : "see xvm --help");
    return 2;
  }
  for (const Subcommand& command : more) {
    if (command.words == app.get_subcommands().front()) return command.run();
  }
  return obey(*app.get_subcommands().front(), orders);
}

}  // namespace

int main(int argc, char** argv) {
  end_program("xvm", [&] { return run(argc, argv); });
}
