#include "agent/control/cluster.hpp"

#include "agent/gds/gds_facts.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/atomic_file.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

namespace xvm::agent {

std::string host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? std::string(name.data()) : "localhost";
}

// systemctl asks PID 1 itself: it answers also while D-Bus ends.
bool host_goes_down(const std::string& systemctl) {
  const CommandRun run = run_command({.program = systemctl, .words = {"is-system-running"}});
  return run.output.rfind("stopping", 0) == 0;
}

std::string Cluster::log_tag(const Options& o) const {
  return fmt::format("SC[xvm,{},{},{}]", o.group, o.resource, to_text(o.method));
}

// xvm_config.RESOURCE beside our own.
std::string Cluster::domain_of(const std::string& resource, const Options& o) const {
  if (!o.config.ends_with("." + o.resource)) return {};
  return load(o.config.substr(0, o.config.size() - o.resource.size()) + resource)
      .config.domain.text;
}

MethodBudget Cluster::budget(const Options& o) const { return judge_budget(o, false, {}, {}); }

std::shared_ptr<ClusterFacts> Cluster::facts(const Prepared& prepared, const Say&,
                                             std::int64_t) const {
  return std::make_shared<StandaloneFacts>(*prepared.resource);
}

namespace {

// In the state folder, from the first trouble that was shown until the cluster took it back.
constexpr const char* trouble_shown = "trouble";

// The Resource Group Manager, by its commands.
class ResourceGroupManager final : public Cluster {
 public:
  ResourceGroupManager(std::string group, std::string commands)
      : group_(std::move(group)), commands_(std::move(commands)) {}

  MethodBudget budget(const Options& o) const override { return ask_budget(o); }

  Checked<std::vector<std::string>, std::string> node_list(const CallTime& time) const override {
    ClusterAnswer answer =
        ask(time.bound_ms(8'000), {"scha_resourcegroup_get", {"-O", "NODELIST", "-G", group_}});
    if (answer.end != AnswerEnd::given) {
      return fmt::format("the cluster does not tell the nodes of {}: {}; list them in NODELIST",
                         group_, answer.note);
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

std::shared_ptr<const Cluster> cluster_of(const Options& o) {
  if (o.cluster) return o.cluster;
  if (!cluster_commands_present(o.cluster_commands)) return std::make_shared<Cluster>();
  return std::make_shared<ResourceGroupManager>(o.group, o.cluster_commands);
}

}  // namespace xvm::agent
