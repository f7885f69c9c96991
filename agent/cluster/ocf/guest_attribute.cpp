#include "agent/cluster/ocf/guest_attribute.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/status_report.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <pugixml.hpp>

#include <array>
#include <cstdlib>
#include <ctime>

namespace xvm::agent::pacemaker {

namespace {

// libvirt writes KiB where it says no unit.
std::uint64_t mib_of(const pugi::xml_node& memory) {
  const std::string_view unit = memory.attribute("unit").as_string("KiB");
  const std::uint64_t amount = memory.text().as_ullong();
  if (unit == "b" || unit == "bytes") return amount >> 20;
  if (unit == "MiB" || unit == "M") return amount;
  if (unit == "GiB" || unit == "G") return amount << 10;
  return unit == "KiB" || unit == "k" || unit == "K" ? amount >> 10 : 0;
}

}  // namespace

Utilization utilization_of(std::string_view definition_xml) {
  pugi::xml_document document;
  if (!document.load_buffer(definition_xml.data(), definition_xml.size())) return {};
  const pugi::xml_node domain = document.child("domain");
  return {domain.child("vcpu").text().as_ullong(), mib_of(domain.child("memory"))};
}

std::string write_utilization(const std::string& resource, const Utilization& u,
                              const CrmClient& crm) {
  const std::array wanted{std::pair("cpu", u.cpus), std::pair("hv_memory", u.memory_mib)};
  for (const auto& [name, amount] : wanted) {
    if (amount == 0) return "cannot determine the utilization from the guest's definition";
    const std::string value = std::to_string(amount);
    if (crm.get(resource, AttributeKind::utilization, name) == value) continue;
    const CommandRun written = crm.set(resource, AttributeKind::utilization, name, value);
    if (!written.succeeded()) return "cannot set the utilization: " + written.note;
  }
  return {};
}

namespace {

constexpr const char* told_file = "attribute";
constexpr std::string_view untold = "! ";  // before what the cluster did not take
constexpr std::time_t patience_s = 60;

std::string paused(PauseReason reason) {
  switch (reason) {
    case PauseReason::io_error: return "paused by an I/O error";
    case PauseReason::user: return "paused by a user or a program";
    case PauseReason::watchdog: return "paused by its watchdog";
    case PauseReason::migration:
    case PauseReason::postcopy: return "paused by a migration";
    case PauseReason::saving: return "paused while being saved";
    case PauseReason::crashed: return "paused after a crash";
    case PauseReason::none:
    case PauseReason::other: break;
  }
  return "paused";
}

std::string name_of(NodeId node, const std::vector<std::string>& nodes) {
  return index(node) < nodes.size() ? nodes[index(node)] : "another node";
}

// A start, a monitor or a take-over that Pacemaker takes for good.
std::string seen_trouble(const CallResult& r, Method method) {
  const Seen seen = classify(r.here);
  if (seen == Seen::paused) return paused(r.here.pause);
  if (seen == Seen::incomplete) return paused(PauseReason::migration);
  if (r.finish.reason == Reason::storage_unavailable ||
      r.finish.reason == Reason::mirror_degraded) {
    return report_status(r.finish, r.because).message;
  }
  if (r.finish.result == Result::degraded) return report_status(r.finish).message;
  // That claim is from before the method, and a start or migrate_from has settled it since.
  if (method == Method::probe && seen == Seen::executing && r.claim.unsettled()) {
    return fmt::format("a migration between {} and {} is unresolved",
                       name_of(r.claim.owner, r.nodes), name_of(r.claim.other, r.nodes));
  }
  return {};
}

bool was_tried_lately(const std::string& path) {
  struct stat st {};
  const std::time_t now = std::time(nullptr);
  // time() lags by up to a tick, so a file that was just written may seem to be from the future.
  return ::stat(path.c_str(), &st) == 0 && std::abs(now - st.st_mtime) < patience_s;
}

}  // namespace

std::optional<std::string> guest_trouble(const CallResult& r, Method method) {
  const bool leaves = method == Method::stop || method == Method::hand_over;
  if (!r.errors.empty()) return r.nothing_is_here ? std::optional<std::string>("") : std::nullopt;
  switch (r.finish.result) {
    case Result::not_running: return "";
    case Result::success:
    case Result::degraded: return leaves ? std::string() : seen_trouble(r, method);
    case Result::plugin:
      return r.finish.plugin == 0 ? std::optional(seen_trouble(r, method)) : std::nullopt;
    case Result::failed:
    case Result::unhealthy: break;
  }
  return std::nullopt;
}

std::string show_attribute(const LocalFolder& local, const std::string& resource,
                           const std::string& trouble, const AttributeOrder& order) {
  const OpenedFolder opened = open_folder(local.path());
  if (!opened.status) return {};  // no method was here yet
  const Folder& folder = opened.folder;
  const FileContent told = folder.read(told_file);
  const bool is_told = told.status.ok();
  if (!is_told && trouble.empty()) return {};
  if (is_told && told.text == trouble && !order.anew) return {};
  if (told.text == fmt::format("{}{}", untold, trouble) &&
      was_tried_lately(local.path() + "/" + told_file)) {
    return {};
  }
  std::vector<std::string> words{"--name", "xvm-" + resource};
  if (trouble.empty()) {
    words.emplace_back("--delete");
  } else {
    words.insert(words.end(), {"--update", trouble});
  }
  const CommandRun run =
      run_attrd_updater(order.program, std::move(words), order.bound_ms, own_environment());
  if (!run.succeeded()) {
    (void)folder.replace(told_file, fmt::format("{}{}", untold, trouble));
    return fmt::format("cannot set node attribute xvm-{}: {}", resource, run.note);
  }
  (void)(trouble.empty() ? folder.remove(told_file) : folder.replace(told_file, trouble));
  return {};
}

}  // namespace xvm::agent::pacemaker
