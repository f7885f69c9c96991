#include "agent/administration/orders.hpp"

#include "agent/config/config.hpp"
#include "agent/control/method_limits.hpp"
#include "agent/pacemaker/guest_program.hpp"
#include "agent/pacemaker/pacemaker.hpp"
#include "agent/pacemaker/parameters.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/atomic_file.hpp"
#include "agent/toolstack/toolstack_hypervisor.hpp"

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
  if (!is_read || !status) return {.trouble = "the answer of crm_simulate cannot be understood"};
  Forecast seen;
  for (const pugi::xml_node node : status.child("nodes").children("node")) {
    const bool is_there = node.attribute("online").as_bool() && may_run_guests(node);
    if (is_there) seen.online.emplace(node.attribute("name").value());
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
  const CommandRun run = run_command(ask(places_.commands + "/cibadmin", {"--query"}, 20'000));
  return run.succeeded() ? run.output : std::string();
}

Forecast LivePacemaker::forecast(const std::string& configuration) {
  const Descriptor input = text_as_input(configuration);
  if (!input.valid()) return {.trouble = "no memory for a copy of the configuration"};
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
  if (!before.valid() || !after.valid()) return "no memory for a copy of the configuration";
  const CommandRun compared =
      run_command(ask(places_.commands + "/crm_diff",
                      {"--original", name_of(before), "--new", name_of(after)}, 30'000));
  if (compared.end != CommandEnd::exited || compared.number != they_differ) {
    return "crm_diff: " + (compared.note.empty() ? "found no difference" : compared.note);
  }
  const Descriptor patch = text_as_input(compared.output);
  if (!patch.valid()) return "no memory for the change";
  const CommandRun run = run_command(
      ask(places_.commands + "/cibadmin", {"--patch", "--xml-pipe"}, 30'000, patch.get()));
  return run.succeeded() ? std::string() : "the change was not taken: " + run.note;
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

std::string LivePacemaker::prepare(const pacemaker::PlannedGuest& guest, const Forecast& now) {
  const auto parameter = [&](const char* name) {
    const auto found = guest.after.find(name);
    return found == guest.after.end() ? std::string() : found->second;
  };
  if (const std::string admin = parameter("admin"); !admin.empty()) {
    const auto made =
        bounded(10'000, [folder = admin + "/" + guest.resource] { return make_folder(folder); });
    if (!made) return admin + " does not answer";
    if (!*made) return made->text;
  }
  std::string address = parameter("peer_uri");
  if (address.empty()) address = pacemaker::peer_address(guest.uri);
  if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
  for (const std::string& node : now.online) {
    if (node == self_ || guest.barred.contains(node)) continue;
    const std::string uri = uri_for_node(address, node);
    if (!answers_.contains(uri)) {
      const auto answer = bounded(10'000, [uri, name = guest.resource] {
        return make_hypervisor(uri, true)->resolve(name);
      });
      std::string& trouble = answers_[uri];
      if (!answer) trouble = "no answer";
      if (answer && answer->outcome == CallOutcome::unknown) trouble = answer->detail;
    }
    if (const std::string& trouble = answers_[uri]; !trouble.empty()) {
      return fmt::format(
          "{} does not let this node see its guests, which no start does without: {}. Try virsh -c "
          "{} list",
          node, trouble, uri);
    }
  }
  return {};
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
