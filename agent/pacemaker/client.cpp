#include "agent/pacemaker/client.hpp"

#include "agent/pacemaker/live_cib.hpp"
#include "agent/pacemaker/schedule_cache.hpp"
#include "agent/pacemaker/transition_graph.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <ctime>
#include <fstream>
#include <future>
#include <map>
#include <sstream>
#include <thread>
#include <utility>

namespace xvm::agent {
namespace {

constexpr std::size_t most_answer_bytes = std::size_t{64} * 1024 * 1024;

CommandRun run_crm_tool(const CrmClient& crm, const char* name, std::vector<std::string> words,
                        int input = -1) {
  return run_command({.program = crm.directory + "/" + name,
                      .words = std::move(words),
                      .timeout_ms = crm.bound_ms,
                      .environment = own_environment(),
                      .kept_bytes = most_answer_bytes,
                      .input = input});
}

CommandRun run_on_attribute(const CrmClient& crm, const std::string& resource, AttributeKind kind,
                            std::vector<std::string> words) {
  if (kind == AttributeKind::utilization) words.insert(words.begin(), "--utilization");
  words.insert(words.begin(), {"--resource", resource});
  return run_crm_tool(crm, "crm_resource", std::move(words));
}

// No refresh reaches a source that has left. With its half of the migration alone, Pacemaker 2.1.5
// would restart the guest. If this fails, the guest refuses that stop.
void forget_finished_migrations(const CrmClient& crm, const std::string& resource) {
  const std::string path = fmt::format(
      "/cib/status/node_state[not(@join='member')]//lrm_resource[@id='{}']/"
      "lrm_rsc_op[starts-with(@operation, 'migrate_')]"
      "[@call-id < ../*[@operation='stop'][@op-status='0'][@rc-code='0']/@call-id]",
      resource);
  (void)crm.cib().run({"--delete-all", "--force", "--xpath", path});
}

CommandRun order_refresh(const CrmClient& crm, const std::string& resource) {
  const std::vector<std::string> words{"--refresh", "--resource", resource, "--force"};
  const std::vector<CrmNode> nodes = crm.status().value_or(CrmStatus{}).nodes;
  if (!std::ranges::all_of(nodes, &CrmNode::is_member)) forget_finished_migrations(crm, resource);
  if (std::ranges::none_of(nodes, [](const CrmNode& n) { return n.pending == true; }) ||
      std::ranges::none_of(nodes, &CrmNode::is_member))
    return run_crm_tool(crm, "crm_resource", words);
  // The tool would wait for the reply of a node where only Corosync runs.
  std::vector<std::future<CommandRun>> runs;
  for (const CrmNode& node : nodes) {
    if (!node.is_member()) continue;
    std::vector<std::string> there = words;
    there.insert(there.end(), {"--node", node.name});
    runs.push_back(std::async(std::launch::async, run_crm_tool, crm, "crm_resource", there, -1));
  }
  CommandRun last;
  for (auto& run : runs) {
    last = run.get();
    if (!last.succeeded()) break;
  }
  return last;
}

// An XPath that finds what the members now record of that resource's last actions. Empty: nothing.
std::string path_of_present_records(const CrmClient& crm, const std::string& resource) {
  const std::string all = fmt::format(
      "/cib/status/node_state[@join='member']/lrm/*/lrm_resource[@id='{}']/"
      "lrm_rsc_op[@interval=0][@op-status!=-1]",
      resource);
  pugi::xml_document cib;
  (void)cib.load_string(crm.cib().query().output.c_str());
  std::vector<std::string> keys;
  for (const pugi::xpath_node& found : cib.select_nodes(all.c_str()))
    keys.push_back(
        fmt::format("@transition-key='{}'", found.node().attribute("transition-key").value()));
  return keys.empty() ? "" : fmt::format("{}[{}]", all, fmt::join(keys, " or "));
}

std::string ask_fence_history(const CrmClient& crm) {
  return run_command({.program = crm.directory + "/stonith_admin",
                      .words = {"--history", "*", "--verbose", "--output-as=xml"},
                      .timeout_ms = crm.bound_ms,
                      .environment = {"LC_ALL=C", "TZ=UTC"},
                      .kept_bytes = most_answer_bytes})
      .output;
}

// Another process opens it by that name; nothing of it lies on a disk.
std::string path_in_proc(const Descriptor& file) {
  return fmt::format("/proc/{}/fd/{}", ::getpid(), file.get());
}

// Each node applies a patch to its own copy, if the <source> version is that copy's. But after a
// join the nodes can differ in num_updates, and some would apply it while others refuse. With only
// a <target>, it applies wherever the epoch is still below that. Pacemaker counts the epoch itself.
std::string conditional_on_epoch(const std::string& patch) {
  pugi::xml_document document;
  (void)document.load_string(patch.c_str(), pugi::parse_default | pugi::parse_comments);
  pugi::xml_node diff = document.child("diff");
  diff.child("version").remove_child("source");
  diff.remove_child(diff.find_child_by_attribute("change", "path", "/cib"));
  std::ostringstream text;
  diff.print(text, "", pugi::format_raw);
  return text.str();
}

std::optional<std::int64_t> completion_of(pugi::xml_node fence_event) {
  std::tm time{};
  if (::strptime(fence_event.attribute("completed").value(), "%F %T", &time) == nullptr)
    return std::nullopt;
  return ::timegm(&time);
}

std::string schema_of(const std::string& cib) {
  constexpr std::string_view name = R"(validate-with=")";
  const std::size_t found = cib.find(name);
  if (found > cib.find("<configuration")) return {};
  const std::size_t value = found + name.size();
  return cib.substr(value, cib.find('"', value) - value);
}

// No patch can do that, since it would overwrite the other attributes of the root. A remote node
// may not know the newest schema, so only a CIB that needs converting is upgraded to that.
std::string raise_schema(const CrmClient& crm, const std::string& old, const std::string& schema) {
  CommandRun run = crm.cib().run(
      {"--modify", "--xml-text", fmt::format(R"(<cib validate-with="{}"/>)", schema)});
  if (!run.succeeded() && !old.starts_with("pacemaker-3."))
    run = crm.cib().run({"--upgrade", "--force"});
  return run.succeeded() ? "the schema of the CIB had to be raised first; try again"
                         : fmt::format("Pacemaker rejected the schema {}: {}", schema, run.note);
}

// To compile the schema takes crm_simulate as long as all the rest, and pacemaker-based validates
// whatever is committed. A CIB of an older generation still needs its schema, to be upgraded.
std::string without_validation(std::string cib) {
  const std::string_view root = std::string_view(cib).substr(0, cib.find("<configuration"));
  const auto has = [&](std::string_view text) { return root.find(text) != std::string::npos; };
  const std::string_view schema = has(R"(crm_feature_set="3.1)") ? R"(validate-with="pacemaker-3.)"
                                  : has(R"(crm_feature_set="3.20.)")
                                      ? R"(validate-with="pacemaker-4.)"
                                      : "";
  if (schema.empty() || !has(schema)) return cib;
  const std::size_t value = root.find(schema) + schema.find('"') + 1;
  return cib.replace(value, cib.find('"', value) - value, "none");
}

Schedule run_scheduler(const CrmClient& crm, const std::string& cib, ScheduleDetail detail) {
  const Descriptor input = text_as_input(without_validation(cib));
  const Descriptor graph = text_as_input("");
  if (!input.valid() || !graph.valid())
    return {.trouble = "out of memory for a copy of the configuration"};
  std::vector<std::string> words{"--xml-pipe", "--output-as=xml", "--run", "--save-graph",
                                 path_in_proc(graph)};
  if (detail == ScheduleDetail::scores) words.emplace_back("--show-scores");
  const CommandRun run = run_crm_tool(crm, "crm_simulate", std::move(words), input.get());
  if (!run.succeeded()) return {.trouble = "crm_simulate: " + run.note};
  Schedule schedule = read_schedule(run.output, detail);
  if (!schedule.trouble.empty()) return schedule;
  std::ostringstream saved;
  saved << std::ifstream(path_in_proc(graph)).rdbuf();
  std::optional<Transition> transition = read_transition_graph(saved.view());
  if (!transition) return {.trouble = "crm_simulate has saved no transition graph"};
  schedule.probed = std::move(transition->probed);
  schedule.is_futile = transition->is_futile;
  return schedule;
}

}  // namespace

std::vector<Fencing> read_fence_history(const std::string& xml) {
  pugi::xml_document answer;
  (void)answer.load_string(xml.c_str());
  std::vector<Fencing> all;
  for (const pugi::xpath_node& found : answer.select_nodes("//fence_event[@status='success']")) {
    const pugi::xml_node event = found.node();
    const auto completed_s = completion_of(event);
    if (std::string_view(event.attribute("action").value()) == "on" || !completed_s) continue;
    const std::string by = event.attribute("delegate").value();
    all.push_back({event.attribute("target").value(), by == "a human" ? "" : by, *completed_s});
  }
  return all;
}

std::optional<std::vector<storage::FencingAttempt>> read_fencing_attempts(const std::string& xml) {
  using enum storage::FencingEnd;
  pugi::xml_document answer;
  if (!answer.load_string(xml.c_str()) || !answer.select_node("/*/status[@code=0]"))
    return std::nullopt;
  std::vector<storage::FencingAttempt> all;
  for (const pugi::xpath_node& found : answer.select_nodes("//fence_event[@action!='on']")) {
    const pugi::xml_node event = found.node();
    const std::string_view status = event.attribute("status").value();
    const std::string target = event.attribute("target").value();
    const std::string by = event.attribute("delegate").value();
    // Of a node that fences itself, the others only see that it has left.
    const bool is_witnessed = !by.empty() && by != "a human" && by != target;
    all.push_back({target,
                   status == "success"  ? (is_witnessed ? by_device : by_person)
                   : status == "failed" ? failed
                                        : pending,
                   completion_of(event).value_or(0)});
  }
  return all;
}

std::optional<CrmStatus> read_full_membership(const std::string& xml) {
  pugi::xml_document answer;
  (void)answer.load_string(xml.c_str());
  const pugi::xpath_node_set states = answer.select_nodes("//node_state");
  // From Pacemaker 2.1.7 on, the last two are times.
  const pugi::xpath_node_set members = answer.select_nodes(
      "//node_state[@join='member' and @expected='member' and (@in_ccm='true' or @in_ccm>0) and "
      "(@crmd='online' or @crmd>0)]");
  if (states.empty() || members.size() != states.size()) return std::nullopt;
  CrmStatus status;
  for (const pugi::xpath_node& one : members)
    status.nodes.push_back({one.node().attribute("uname").value(), true, false, false});
  return status;
}

std::vector<std::string> read_failed_fencings(const std::string& xml) {
  pugi::xml_document answer;
  (void)answer.load_string(xml.c_str());
  std::map<std::string, std::pair<std::string, bool>> newest;  // when, and whether it succeeded
  for (const pugi::xpath_node& found :
       answer.select_nodes("//fence_event[@action!='on'][@status='failed' or @status='success']"
                           "[not(@delegate='a human')]")) {
    const pugi::xml_node event = found.node();
    auto& known = newest[event.attribute("target").value()];
    known = std::max(known, {event.attribute("completed").value(),
                             std::string_view(event.attribute("status").value()) == "success"});
  }
  std::vector<std::string> nodes;
  for (const auto& [node, attempt] : newest) {
    if (!attempt.second) nodes.push_back(node);
  }
  return nodes;
}

CrmClient CrmClient::with_live_cib() const {
  if (live) return *this;
  return {directory, bound_ms, std::make_shared<LiveCib>(), std::make_shared<ScheduleCache>()};
}

bool CrmClient::is_installed() const {
  return ::access((directory + "/crm_resource").c_str(), X_OK) == 0;
}

std::string CrmClient::try_tools() const {
  for (const char* tool : {"attrd_updater", "cibadmin", "crm_attribute", "crm_mon", "crm_node",
                           "crm_resource", "crm_simulate"}) {
    const CommandRun run = run_crm_tool(*this, tool, {"--version"});
    if (!run.succeeded()) return run.note;
  }
  return {};
}

Cibadmin CrmClient::cib() const { return {directory + "/cibadmin", bound_ms, live}; }

CrmMonAnswer CrmClient::ask_status() const {
  return ask_crm_mon(std::min(bound_ms, crm_mon_bound_ms), directory + "/crm_mon");
}

CrmMonAnswer CrmClient::ask_members() const {
  const CommandRun read =
      cib().run({"--query", "--no-children", "--xpath", "/cib/status/node_state"});
  std::optional<CrmStatus> all =
      read.succeeded() ? read_full_membership(read.output) : std::nullopt;
  return all ? CrmMonAnswer{.status = std::move(all)} : ask_status();
}

std::optional<CrmStatus> CrmClient::status() const { return ask_status().status; }

std::optional<CrmStatus> CrmClient::status_with_all_fail_counts() const {
  return ask_with_all_fail_counts(std::min(bound_ms, crm_mon_bound_ms), directory + "/crm_mon")
      .status;
}

std::string CrmClient::circumstances() const {
  const CommandRun read = cib().run(
      {"--query", "--no-children", "--xpath",
       "/cib | /cib/status/node_state | /cib/status/node_state/transient_attributes//nvpair | "
       "/cib/configuration/resources//nvpair[@name='is-managed'] | "
       "/cib/status/node_state/lrm/*/lrm_resource/lrm_rsc_op[contains(@id, '_last_failure_')]"});
  pugi::xml_document found;
  if (!read.succeeded() || !found.load_string(read.output.c_str())) return {};
  std::string all;
  for (const pugi::xml_node element : found.document_element().children()) {
    for (const char* name : {"admin_epoch", "epoch", "have-quorum", "dc-uuid", "id", "in_ccm",
                             "crmd", "join", "value", "call-id"}) {
      all += element.attribute(name).value();
      all += '\n';
    }
  }
  return all;
}

CommandRun CrmClient::ask_node_name() const { return run_crm_tool(*this, "crm_node", {"--name"}); }

Schedule CrmClient::read(ScheduleDetail detail) const {
  const CommandRun run = within(std::min(bound_ms, 10'000U)).cib().query();
  if (!run.succeeded()) return {.trouble = "Pacemaker does not answer: " + run.note};
  return schedule(run.output, detail);
}

Schedule CrmClient::schedule(const std::string& cib, ScheduleDetail detail) const {
  const auto run = [&] { return run_scheduler(*this, cib, detail); };
  Schedule schedule = schedules ? schedules->answer(cib, detail, run) : run();
  if (schedule.trouble.empty()) schedule.cib = cib;
  return schedule;
}

Schedule CrmClient::schedule_after(const std::string& cib) const {
  const Descriptor input = text_as_input(cib);
  const Descriptor output = text_as_input("");
  const CommandRun run = run_crm_tool(
      *this, "crm_simulate",
      {"--quiet", "--xml-pipe", "--simulate", "--save-output", path_in_proc(output)}, input.get());
  if (!run.succeeded()) return {.trouble = "crm_simulate: " + run.note};
  std::ostringstream saved;
  saved << std::ifstream(path_in_proc(output)).rdbuf();
  return schedule(saved.str());
}

std::string CrmClient::commit(const std::string& present, const std::string& next) const {
  constexpr int they_differ = 1;
  if (const std::string schema = schema_of(next); !schema.empty() && schema != schema_of(present))
    return raise_schema(*this, schema_of(present), schema);
  const Descriptor before = text_as_input(present);
  const Descriptor after = text_as_input(next);
  if (!before.valid() || !after.valid()) return "out of memory for a copy of the configuration";
  const CommandRun compared = run_crm_tool(
      *this, "crm_diff", {"--original", path_in_proc(before), "--new", path_in_proc(after)});
  if (compared.end != CommandEnd::exited || compared.number != they_differ) {
    return "crm_diff: " + (compared.note.empty() ? "found no difference" : compared.note);
  }
  const Descriptor patch = text_as_input(conditional_on_epoch(compared.output));
  if (!patch.valid()) return "out of memory for the change";
  const CommandRun run = cib().run({"--patch", "--xml-pipe"}, patch.get());
  return run.succeeded() ? std::string() : "Pacemaker rejected the change: " + run.note;
}

bool CrmClient::await_idle() const {
  constexpr std::uint32_t to_exit_ms = 5'000;
  const std::string timeout = fmt::format("--timeout={}s", std::max(bound_ms / 1'000, 1U));
  return run_crm_tool(within(bound_ms + to_exit_ms), "crm_resource", {"--wait", timeout})
      .succeeded();
}

CommandRun CrmClient::refresh(const std::string& resource) const {
  using namespace std::chrono;
  const std::string old_records = live ? path_of_present_records(*this, resource) : "";
  CommandRun run = order_refresh(*this, resource);
  // Each node answers before its records are gone. Whoever looked now could see one node's new
  // probe beside another's old history, and take the guest for found.
  const auto until = steady_clock::now() + milliseconds(std::min(bound_ms, 10'000U));
  while (run.succeeded() && !old_records.empty() && cib().has(old_records) &&
         steady_clock::now() < until)
    std::this_thread::sleep_for(50ms);
  return run;
}

CommandRun CrmClient::refresh_on(const std::string& resource, const std::string& node) const {
  return run_crm_tool(*this, "crm_resource", {"--refresh", "--resource", resource, "--node", node});
}

CommandRun CrmClient::clean_up(const std::string& resource, const std::string& node) const {
  return run_crm_tool(*this, "crm_resource", {"--cleanup", "--resource", resource, "--node", node});
}

CommandRun CrmClient::clear_fail_count(const std::string& resource, const std::string& node) const {
  std::string name;
  for (const char c : resource) name += c == '.' ? std::string("[.]") : std::string(1, c);
  return run_crm_tool(*this, "crm_attribute",
                      {"--node", node, "--lifetime", "reboot", "--pattern",
                       fmt::format("^(fail-count|last-failure)-{}#", name), "--delete", "--quiet"});
}

CommandRun CrmClient::clear_transient_standby(const std::string& node) const {
  return run_crm_tool(
      *this, "crm_attribute",
      {"--node", node, "--lifetime", "reboot", "--name", "standby", "--delete", "--quiet"});
}

std::optional<std::vector<storage::FencingAttempt>> CrmClient::fencing_attempts() const {
  return read_fencing_attempts(ask_fence_history(*this));
}

std::vector<Fencing> CrmClient::fence_history() const {
  return read_fence_history(ask_fence_history(*this));
}

std::vector<std::string> CrmClient::failed_fencings() const {
  return read_failed_fencings(ask_fence_history(*this));
}

std::vector<std::string> CrmClient::fence_devices(const std::string& node) const {
  pugi::xml_document answer;
  const std::string which = node.empty() ? "--list-registered" : "--list=" + node;
  (void)answer.load_string(
      run_crm_tool(*this, "stonith_admin", {which, "--output-as=xml"}).output.c_str());
  std::vector<std::string> devices;
  for (const pugi::xpath_node& item : answer.select_nodes("//item"))
    devices.emplace_back(item.node().text().get());
  return devices;
}

CommandRun CrmClient::monitor_fence_device(const std::string& device) const {
  return run_crm_tool(*this, "stonith_admin", {"--query", device});
}

std::string CrmClient::validate(const std::string& resource) const {
  constexpr int unimplemented = 3;
  const CommandRun run = run_crm_tool(*this, "crm_resource",
                                      {"--validate=10", "--resource", resource, "--output-as=xml"});
  if (run.succeeded() || (run.end == CommandEnd::exited && run.number == unimplemented)) return {};
  pugi::xml_document answer;
  (void)answer.load_string(run.output.c_str());
  // An agent's first error is often more exact than its exit reason.
  for (const char* query : {"substring-before(substring-after(//output, 'ERROR: '), '\n')",
                            "string(//agent-status/@reason)", "string(//errors/error)"}) {
    if (std::string said = pugi::xpath_query(query).evaluate_string(answer); !said.empty())
      return said;
  }
  return run.note;
}

std::optional<std::string> CrmClient::get(const std::string& resource, AttributeKind kind,
                                          const std::string& name) const {
  const CommandRun run = run_on_attribute(*this, resource, kind, {"--get-parameter", name});
  if (!run.succeeded()) return std::nullopt;
  return run.output.substr(0, run.output.find('\n'));
}

CommandRun CrmClient::set(const std::string& resource, AttributeKind kind, const std::string& name,
                          const std::string& value) const {
  if (value.empty()) return run_on_attribute(*this, resource, kind, {"--delete-parameter", name});
  return run_on_attribute(*this, resource, kind,
                          {"--set-parameter", name, "--parameter-value", value});
}

CommandRun run_attrd_updater(const std::string& program, std::vector<std::string> words,
                             std::uint32_t bound_ms, std::vector<std::string> environment) {
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = bound_ms,
                      .environment = std::move(environment),
                      .kept_bytes = most_answer_bytes});
}

}  // namespace xvm::agent
