#include "agent/cluster/gds/resource_group_manager.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/cluster/gds/resource_status.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

namespace {

// In the state folder, from the first trouble that was shown until the cluster took it back.
constexpr const char* trouble_shown = "trouble";

constexpr std::uint32_t question_ms = 1'500;     // and half a second to end a command that hangs
constexpr std::int64_t question_end_ms = 2'000;  // even one that cannot be killed

TimeoutQuestion question_for(const Options& o) {
  TimeoutQuestion question{.resource = o.resource, .group = o.group};
  if (!given_timeout(o)) question.tag = is_stop(o.method) ? "STOP_TIMEOUT" : "START_TIMEOUT";
  question.type = is_stop(o.method) && o.type.empty() && !o.through_sunw_gds;
  return question;
}

TimeoutAnswer ask_for_timeout(const Options& o) {
  const TimeoutQuestion question = question_for(o);
  if (question.tag.empty() && !question.type) return {};
  const auto answer = bounded(question_end_ms, [question, folder = o.cluster_commands] {
    return ask_timeout(ClusterCommands({.folder = folder}, question_ms), question);
  });
  return answer.value_or(
      TimeoutAnswer{std::nullopt, {}, "the cluster commands are not responding"});
}

MethodBudget ask_budget(const Options& o) {
  const bool asks = is_start(o.method) || is_stop(o.method);
  // A name that is no name is refused a moment later; nobody is asked about it.
  if (!asks || !check_plain_name(o.resource)) return judge_budget(o, false, {}, {});
  const LocalFolder folder(o.state_folder, o.resource);
  return judge_budget(o, true, ask_for_timeout(o), read_timeouts(folder));
}

class ResourceGroupManager final : public Cluster {
 public:
  ResourceGroupManager(std::string group, std::string commands)
      : group_(std::move(group)), commands_(std::move(commands)) {}

  MethodBudget budget(const Options& o) const override { return ask_budget(o); }

  Checked<std::vector<std::string>, std::string> node_list(const CallTime& time) const override {
    ClusterAnswer answer =
        ask(time.bound_ms(8'000), {"scha_resourcegroup_get", {"-O", "NODELIST", "-G", group_}});
    if (answer.end != AnswerEnd::given) {
      return fmt::format("cannot query the nodes of {}: {}; list them in NODELIST", group_,
                         answer.note);
    }
    return std::move(answer.lines);
  }

  std::string own_name(const CallTime& time) const override {
    const ClusterAnswer answer =
        ask(time.bound_ms(4'000), {"scha_cluster_get", {"-O", "NODENAME_LOCAL"}});
    const bool is_told = answer.end == AnswerEnd::given && answer.lines.size() == 1;
    return is_told ? answer.lines.front() : host_name();
  }

  bool is_no_resource(const std::string& name) const override {
    return ask(2'000, {"scha_resource_get", {"-O", "GROUP", "-R", name}}).end == AnswerEnd::refused;
  }

  std::shared_ptr<ClusterFacts> facts(const Prepared& prepared, const Say& say,
                                      std::int64_t call_bound_ms) const override {
    // What is left after the questions is for the hint, and to end a command that hangs.
    const auto questions_ms = static_cast<std::uint32_t>(
        call_bound_ms - std::min<std::int64_t>(2'000, call_bound_ms / 2));
    GdsSources sources;
    sources.note = say;
    sources.last_plugin_ok = [state = prepared.state] {
      return state->read().last_plugin_ok.value_or(true);
    };
    sources.hinted_target = [patience_ms = std::min<std::int64_t>(1'000, call_bound_ms / 10),
                             resource = prepared.resource, names = *prepared.names,
                             say]() -> std::optional<NodeId> {
      const auto hint = bounded(patience_ms, [resource, names] {
        return hinted_target(AdminFolder(resource->config.admin, resource->name), names,
                             resource->name);
      });
      if (hint && !hint->note.empty()) say(hint->note);
      return hint ? hint->target : std::nullopt;
    };
    sources.host_goes_down = [] { return host_goes_down("/usr/bin/systemctl"); };
    sources.called_off = [patience_ms = std::min<std::int64_t>(1'000, call_bound_ms / 10),
                          resource = prepared.resource, names = *prepared.names] {
      const auto answer = bounded(patience_ms, [resource, names] {
        return is_called_off(AdminFolder(resource->config.admin, resource->name), names,
                             resource->name, resource->self);
      });
      return answer.value_or(false);
    };
    return std::make_shared<GdsFacts>(gds_subject(*prepared.resource), std::move(sources),
                                      ClusterCommandSettings{.folder = commands_}, questions_ms);
  }

  // The cluster is told of a healthy probe only after trouble: a healthy probe makes no process.
  void show_end(const Prepared& prepared, const StatusReport& report, const Say& say,
                const CallTime& time) const override {
    const bool is_well = report.status == ResourceStatus::ok;
    const Folder folder = open_folder(prepared.state->folder().path()).folder;
    if (is_well && !folder.read(trouble_shown).status) return;
    if (!is_well) (void)folder.replace(trouble_shown, report.message);
    const ClusterCommands cluster({.folder = commands_},
                                  static_cast<std::uint32_t>(time.bound_ms(2'000)));
    const std::string trouble = show_status(cluster, gds_subject(*prepared.resource), report);
    if (!trouble.empty()) return say(trouble);
    if (is_well) (void)folder.remove(trouble_shown);
  }

 private:
  ClusterAnswer ask(std::int64_t bound_ms, const ClusterQuestion& question) const {
    return ClusterCommands({.folder = commands_}, static_cast<std::uint32_t>(bound_ms))
        .ask(question);
  }

  std::string group_;
  std::string commands_;
};

}  // namespace

std::shared_ptr<const Cluster> find_resource_group_manager(const Options& o) {
  if (!cluster_commands_present(o.cluster_commands)) return nullptr;
  return std::make_shared<ResourceGroupManager>(o.group, o.cluster_commands);
}

}  // namespace xvm::agent
