#include "agent/guest/control/method_budget.hpp"

#include "agent/guest/control/cluster.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <limits>
#include <optional>

namespace xvm::agent {

namespace {

constexpr const char* timeouts_file = "timeouts";

}  // namespace

KnownTimeouts read_timeouts(const LocalFolder& folder) {
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return {};
  const FileContent content = opened.folder.read(timeouts_file);
  if (!content.status) return {};
  const auto known = records::parse_record<KnownTimeouts>(content.text);
  return known ? *known : KnownTimeouts{};
}

std::string write_timeouts(const LocalFolder& folder, const KnownTimeouts& known) {
  const auto text = records::print_record(known);
  if (!text) return text.error().text;
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return opened.status.text;
  const FileStatus status = opened.folder.replace(timeouts_file, *text);
  return status ? std::string() : status.text;
}

namespace {

constexpr std::int64_t gds_timeout_s = 300;  // GDS's own default of both
constexpr std::int64_t design_stop_s = 600;  // 2008 design, section 5

struct Timeout {
  std::int64_t s;
  std::string from;  // how it came to be known; empty: the cluster told
};
Timeout timeout_of(const Options& o, bool has_cluster, const TimeoutAnswer& told,
                   std::uint32_t known_s) {
  const bool stop = is_stop(o.method);
  if (const auto& given = given_timeout(o)) {
    return {*given, stop ? " from --stop-timeout" : " from --start-timeout"};
  }
  if (told.timeout_s) return {*told.timeout_s, ""};
  if (!has_cluster) return {stop ? design_stop_s : gds_timeout_s, " assumed, no cluster found"};
  if (known_s != 0) return {known_s, " as last reported"};
  return {gds_timeout_s, " assumed"};
}

struct Share {
  bool all;
  std::string why;
};
Share share_of(const Options& o, bool has_cluster, const TimeoutAnswer& told,
               const std::string& known_type) {
  if (is_start(o.method)) return {true, ""};
  if (o.through_sunw_gds) return {false, ", 80% under SUNW.gds"};
  const bool last = o.type.empty() && told.type.empty();
  const std::string& type = !o.type.empty() ? o.type : last ? known_type : told.type;
  if (type.empty() && !has_cluster) return {true, ""};
  if (type.empty()) return {false, ", 80% as under SUNW.gds, resource type unknown"};
  if (stop_has_all(type))
    return {true, last ? fmt::format(", under {} as last reported", type) : ""};
  const bool plain = type == "SUNW.gds" || type.rfind("SUNW.gds:", 0) == 0;
  return {false, plain ? ", 80% under SUNW.gds"
                       : fmt::format(", 80% as under SUNW.gds, resource type {}", type)};
}

void learn(MethodBudget& budget, const Options& o, const TimeoutAnswer& told) {
  const KnownTimeouts before = budget.known;
  if (told.timeout_s && *told.timeout_s <= std::numeric_limits<std::uint32_t>::max()) {
    auto& place = is_stop(o.method) ? budget.known.stop_timeout_s : budget.known.start_timeout_s;
    place = static_cast<std::uint32_t>(*told.timeout_s);
  }
  if (!told.type.empty()) budget.known.type = told.type;
  budget.is_news = budget.known != before;
}

}  // namespace

MethodBudget judge_budget(const Options& o, bool has_cluster, const TimeoutAnswer& told,
                          const KnownTimeouts& known) {
  MethodBudget budget;
  budget.known = known;
  if (o.method == Method::probe) {
    budget.ms = o.probe_timeout_s * 1000;
    return budget;
  }
  if (!is_start(o.method) && !is_stop(o.method)) {
    budget.ms = o.start_timeout_s.value_or(gds_timeout_s) * 1000;
    return budget;
  }
  const bool stop = is_stop(o.method);
  const Timeout timeout =
      timeout_of(o, has_cluster, told, stop ? known.stop_timeout_s : known.start_timeout_s);
  const Share share = share_of(o, has_cluster, told, known.type);
  budget.ms = stop_budget_ms(timeout.s * 1000, !share.all);
  budget.assumed = has_cluster && !told.note.empty();
  budget.line =
      fmt::format("time limit {} s ({} {} s{}{}{}{})", static_cast<double>(budget.ms) / 1000,
                  stop ? "Stop_timeout" : "Start_timeout", timeout.s, timeout.from, share.why,
                  told.note.empty() ? "" : "; ", told.note);
  learn(budget, o, told);
  return budget;
}

MethodBudget method_budget(const Options& o) {
  if (!o.budget_ms) return cluster_of(o)->budget(o);
  MethodBudget told;
  told.ms = *o.budget_ms;
  return told;
}

bool stop_has_all(std::string_view type) { return type.rfind("ORCL.", 0) == 0; }

}  // namespace xvm::agent
