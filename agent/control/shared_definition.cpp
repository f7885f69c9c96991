#include "agent/control/shared_definition.hpp"

#include <fcntl.h>
#include <sys/stat.h>

namespace xvm::agent {
namespace {

constexpr const char* last_try = "/sent";  // its time of change
constexpr std::time_t pause_s = 60;

bool is_due(const std::string& path) {
  struct stat st {};
  return ::stat(path.c_str(), &st) != 0 || std::time(nullptr) - st.st_mtime >= pause_s;
}

void note_try(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.valid()) (void)::futimens(file.get(), nullptr);
}

std::vector<CopyKeeper> other_nodes(const Resource& r, const Hypervisors::Make& make) {
  Hypervisors hypervisors(r, make);
  std::vector<CopyKeeper> others;
  for (const NodeId n : r.node_set().without(r.self)) {
    if (!r.retired.contains(n)) others.push_back({r.node_name(n), hypervisors.at(n)});
  }
  return others;
}

}  // namespace

Answer export_own_definition(const Prepared& p, const Hypervisors::Make& make) {
  const Resource& r = *p.resource;
  const Tools tools{.resource = p.resource,
                    .make_hypervisor = make,
                    .facts = nullptr,
                    .admin = std::make_shared<AdminFolder>(r.config.admin, r.name),
                    .state = p.state,
                    .names = *p.names,
                    .sends_copies = is_in_cluster(r.config.admin)};
  return export_definition(make(r.uri, false).get(), tools, r.self, other_nodes(r, make));
}

void take_definition(Method method, const Prepared& p, const Hypervisors::Make& make,
                     const CallTime& time, Log& log) {
  const Resource& r = *p.resource;
  // Only a start makes a folder for the guest: without one, it never began here.
  const bool takes = method == Method::start || p.state->folder().is_there();
  if (!is_in_cluster(r.config.admin) || finds_out(method) || !takes) return;
  const auto trouble =
      bounded(time.bound_ms(5'000), [own = make(r.uri, false), folder = p.state->folder(),
                                     name = r.name] { return take_copy(*own, folder, name); });
  if (trouble && !trouble->empty()) log.warning(*trouble);
}

bool send_changes(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                  Log& log) {
  const Resource& r = *p.resource;
  if (!is_in_cluster(r.config.admin) || r.nodes.size() < 2) return true;
  const Claim claim = p.state->last_seen();
  if (!claim.held_by(r.self) || claim.unsettled()) return true;
  // A worker that hangs outlives this call.
  const auto answer = bounded(time.bound_ms(6'000), [p, make]() -> Answer {
    const Resource& r = *p.resource;
    const LocalFolder& folder = p.state->folder();
    const std::string tried = folder.path() + last_try;
    const auto own = make(r.uri, false);
    const Dumped dump = own->dump_definition(r.key);
    if (dump.outcome != CallOutcome::ok) return {};
    const std::vector<CopyKeeper> others = other_nodes(r, make);
    const bool is_known = folder.read_copy(DefinitionKind::persistent_xml).text == dump.definition;
    const bool is_everywhere = is_known && nobody_lacks(folder, others, dump.definition);
    if (is_everywhere || (is_known && !is_due(tried))) return {};
    note_try(tried);
    Answer answer = export_own_definition(p, make);
    // `xvm status` goes on telling who lacks it.
    return is_known ? Answer{} : std::move(answer);
  });
  if (answer && !answer->detail.empty()) log.warning(answer->detail);
  return answer && answer->detail.empty();
}

}  // namespace xvm::agent
