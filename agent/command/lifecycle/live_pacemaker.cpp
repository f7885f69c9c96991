#include "agent/command/lifecycle/live_pacemaker.hpp"

#include "agent/cluster/ocf/own_name.hpp"
#include "agent/command/lifecycle/take_over.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/terminal/terminal.hpp"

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

constexpr std::array asking_to_end{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

sigset_t ends() {
  sigset_t signals{};
  ::sigemptyset(&signals);
  for (const int one : asking_to_end) ::sigaddset(&signals, one);
  return signals;
}

}  // namespace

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
  const CommandRun run = places_.crm.within(20'000).cib().query();
  return run.succeeded() ? run.output : std::string();
}

Schedule LivePacemaker::forecast(const std::string& configuration) {
  return places_.crm.schedule(configuration);
}

std::string LivePacemaker::change(const CibPlanner& plan, const Retry& retry) {
  bool writes = false;
  const auto noting = [&] {
    NextCib next = plan();
    writes |= !next.configuration.empty();
    return next;
  };
  std::string trouble = change_cib(places_.crm.within(30'000), noting, retry);
  if (writes && trouble.empty()) note_change();
  return trouble;
}

std::string LivePacemaker::look_again(const std::vector<std::string>& resources) {
  constexpr std::size_t at_once = 8;
  const auto forget = [&](std::size_t first) {
    std::string trouble;
    for (std::size_t i = first; i < resources.size(); i += at_once) {
      const CommandRun run = places_.crm.refresh(resources[i]);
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

bool LivePacemaker::rest() { return places_.crm.within(5'000).await_idle(); }

void LivePacemaker::allow_reloads() {
  pacemaker::allow_reloads(places_.crm.within(10'000), std::chrono::seconds(20));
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
      const RecordCache records;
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
