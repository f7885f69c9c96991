#include "agent/cli/live_pacemaker.hpp"

#include "agent/cli/take_over.hpp"
#include "agent/config/config.hpp"
#include "agent/crm/cibadmin.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "agent/process/background_call.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/atomic_file.hpp"

#include <fmt/format.h>
#include <pthread.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <csignal>
#include <ctime>
#include <future>
#include <sstream>
#include <thread>
#include <utility>

namespace xvm::agent {
namespace {

constexpr std::size_t most_bytes = std::size_t{64} * 1024 * 1024;

CommandOrder ask(const std::string& program, std::vector<std::string> words,
                 std::uint32_t timeout_ms, int input = -1) {
  return {.program = program,
          .words = std::move(words),
          .timeout_ms = timeout_ms,
          .environment = own_environment(),
          .kept_bytes = most_bytes,
          .input = input};
}

// Another process opens it by that name; nothing of it lies on a disk.
std::string name_of(const Descriptor& file) {
  return fmt::format("/proc/{}/fd/{}", ::getpid(), file.get());
}

constexpr std::array asking_to_end{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

sigset_t ends() {
  sigset_t signals{};
  ::sigemptyset(&signals);
  for (const int one : asking_to_end) ::sigaddset(&signals, one);
  return signals;
}

// Systems inside guests and bundles run none; nor do nodes that only vote.
bool may_run_guests(const pugi::xml_node& node) {
  return !node.attribute("id_as_resource") && !node.attribute("container_id") &&
         std::string_view(node.attribute("type").value()) != "ping";
}

}  // namespace

Forecast read_forecast(std::string_view simulated) {
  pugi::xml_document answer;
  const bool is_read = static_cast<bool>(answer.load_buffer(simulated.data(), simulated.size()));
  const pugi::xml_node root = answer.document_element();
  const pugi::xml_node status = root.child("cluster_status");
  if (!is_read || !status) return {.trouble = "cannot parse the output of crm_simulate"};
  Forecast seen;
  for (const pugi::xml_node node : status.child("nodes").children("node")) {
    if (!may_run_guests(node)) continue;
    const char* name = node.attribute("name").value();
    (node.attribute("online").as_bool() ? seen.online : seen.offline).emplace(name);
    if (node.attribute("standby").as_bool()) seen.standby.emplace(name);
  }
  for (const pugi::xpath_node& found : status.select_nodes("resources//resource/node")) {
    seen.places[found.parent().attribute("id").value()].emplace(
        found.node().attribute("name").value());
  }
  for (const pugi::xml_node action : root.child("actions").children()) {
    // It cannot be done: what it needs is switched off, for as long as somebody likes.
    if (action.attribute("blocked").as_bool()) continue;
    const char* subject = action.attribute("resource") ? "resource" : "node";
    const char* deed = action.attribute("action") ? "action" : "task";
    seen.deeds[action.attribute(subject).value()] = action.attribute(deed).value();
  }
  return seen;
}

LivePacemaker::LivePacemaker(Places places) : places_(std::move(places)) {
  const sigset_t signals = ends();
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);  // whoever reads what is told may go
}

bool LivePacemaker::is_told_to_end() const {
  sigset_t waiting{};
  ::sigpending(&waiting);
  return std::any_of(asking_to_end.begin(), asking_to_end.end(),
                     [&](int one) { return ::sigismember(&waiting, one) == 1; });
}

std::string LivePacemaker::configuration() {
  const CommandRun run = Cibadmin{places_.commands + "/cibadmin", 20'000}.query();
  return run.succeeded() ? run.output : std::string();
}

Forecast LivePacemaker::forecast(const std::string& configuration) {
  const Descriptor input = text_as_input(configuration);
  if (!input.valid()) return {.trouble = "out of memory for a copy of the configuration"};
  const CommandRun run =
      run_command(ask(places_.commands + "/crm_simulate",
                      {"--xml-pipe", "--run", "--output-as=xml"}, 60'000, input.get()));
  return run.succeeded() ? read_forecast(run.output)
                         : Forecast{.trouble = "crm_simulate: " + run.note};
}

// A patch has the number of the configuration that it was made for; Pacemaker refuses it for any
// other.
std::string LivePacemaker::commit(const std::string& present, const std::string& next) {
  constexpr int they_differ = 1;
  const Descriptor before = text_as_input(present);
  const Descriptor after = text_as_input(next);
  if (!before.valid() || !after.valid()) return "out of memory for a copy of the configuration";
  const CommandRun compared =
      run_command(ask(places_.commands + "/crm_diff",
                      {"--original", name_of(before), "--new", name_of(after)}, 30'000));
  if (compared.end != CommandEnd::exited || compared.number != they_differ) {
    return "crm_diff: " + (compared.note.empty() ? "found no difference" : compared.note);
  }
  const Descriptor patch = text_as_input(compared.output);
  if (!patch.valid()) return "out of memory for the change";
  const CommandRun run =
      Cibadmin{places_.commands + "/cibadmin", 30'000}.run({"--patch", "--xml-pipe"}, patch.get());
  return run.succeeded() ? std::string() : "Pacemaker rejected the change: " + run.note;
}

std::string LivePacemaker::look_again(const std::vector<std::string>& resources) {
  constexpr std::size_t at_once = 8;
  const auto forget = [&](std::size_t first) {
    std::string trouble;
    for (std::size_t i = first; i < resources.size(); i += at_once) {
      const CommandRun run =
          run_command(ask(places_.commands + "/crm_resource",
                          {"--refresh", "--resource", resources[i], "--force"}, 60'000));
      if (!run.succeeded()) trouble = run.note;
    }
    return trouble;
  };
  std::vector<std::future<std::string>> all;
  for (std::size_t i = 0; i < std::min(at_once, resources.size()); ++i) {
    all.push_back(std::async(std::launch::async, forget, i));
  }
  std::string trouble;
  for (std::future<std::string>& one : all) {
    if (std::string said = one.get(); !said.empty()) trouble = std::move(said);
  }
  return trouble;
}

bool LivePacemaker::rest() {
  return run_command(ask(places_.commands + "/crm_resource", {"--wait", "--timeout=5s"}, 10'000))
      .succeeded();
}

void LivePacemaker::allow_reloads() {
  if (rest()) (void)pacemaker::remove_duplicate_probes({places_.commands + "/cibadmin"});
}

std::string LivePacemaker::fault_of_this_node(const std::string& admin) {
  if (!has_hypervisor())
    return "this node has no hypervisor; run xvm take-over on a node that has one";
  if (admin.empty()) return {};
  const auto found = bounded(10'000, [admin] { return inspect_admin(admin, ""); });
  if (!found) return admin + " does not answer";
  return errors_of(found->findings).empty() ? "" : fmt::format("{}", fmt::join(found->notes, "; "));
}

GuestFindings LivePacemaker::look_for(const pacemaker::PlannedGuest& guest,
                                      const std::set<std::string>& nodes) {
  if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
  return look_for_guest(guest, self_, nodes, silent_);
}

std::string LivePacemaker::prepare(const pacemaker::PlannedGuest& guest) {
  const auto admin = guest.after.find("admin");
  if (admin == guest.after.end()) return {};
  const auto made = bounded(
      10'000, [folder = admin->second + "/" + guest.resource] { return make_folder(folder); });
  return made ? made->text : admin->second + " does not answer";
}

pacemaker::Places LivePacemaker::await_claims(const pacemaker::Places& guests) {
  using namespace std::chrono_literals;
  constexpr int most_idle_looks = 45;
  pugi::xml_document cib;
  (void)cib.load_string(configuration().c_str());
  const pugi::xml_node all = cib.child("cib").child("configuration");
  const auto is_over = [&](const auto& guest) {
    const pacemaker::CibValues values(all, pacemaker::with_id(all.child("resources"), guest.first));
    const std::string managed = values.meta("is-managed");
    // Nobody claims a guest that is off, or that the cluster is to leave alone.
    if (guest.second.empty() || (!managed.empty() && !pacemaker::is_true(managed)) ||
        pacemaker::is_true(values.meta("maintenance")) ||
        pacemaker::is_true(pacemaker::cluster_option(all, "maintenance-mode"))) {
      return true;
    }
    std::string admin = values.parameter("admin");
    if (admin.empty()) admin = admin_in_cluster(places_.state_folder);
    const auto text = bounded(10'000, [folder = AdminFolder(admin, guest.first)] {
      return folder.read_newest_claim().text;
    });
    const auto claim = records::parse_named_claim(text.value_or(""));
    return claim && claim->state == ClaimState::held &&
           guest.second.contains(claim->owner.value_or(""));
  };
  pacemaker::Places left = guests;
  for (int idle = 0; idle < most_idle_looks && !is_told_to_end(); ++idle) {
    {
      const ClusterPicture one_picture;
      if (std::erase_if(left, is_over) > 0) idle = 0;
    }
    if (left.empty()) break;
    std::this_thread::sleep_for(2s);
  }
  return left;
}

std::string LivePacemaker::save(const std::string& configuration) {
  pugi::xml_document document;
  if (!document.load_string(configuration.c_str())) return {};
  std::ostringstream text;
  document.child("cib").child("configuration").child("resources").print(text, "  ");
  (void)make_folder(places_.state_folder);
  const OpenedFolder opened = open_folder(places_.state_folder);
  const std::string name = fmt::format("before-take-over-{}.xml", std::time(nullptr));
  if (!opened.status || !opened.folder.replace(name, text.str())) return {};
  return places_.state_folder + "/" + name;
}

}  // namespace xvm::agent
