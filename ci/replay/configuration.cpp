// A domain's line in the scenario as its configuration file on the real cluster.
#include "ci/replay/lab_cluster.hpp"
#include "sim/replay/perform.hpp"

#include <fmt/format.h>

namespace xvm::lab {
namespace {

std::string line_for(const sim::Option& o) {
  using enum sim::OptionWord;
  switch (o.word) {
    case failover: return fmt::format("FAILOVER=\"{}\"\n", to_text(sim::failover_types[o.number]));
    case on_migrate_fail:
      return fmt::format("ON_MIGRATE_FAIL={}\n", to_text(static_cast<OnMigrateFail>(o.number)));
    case on_poweroff:
      return fmt::format("ON_POWEROFF={}\n", to_text(static_cast<OnPoweroff>(o.number)));
    case strict_peers: return o.number == 1 ? "STRICT_PEERS=yes\n" : "";
    default: return {};
  }
}

}  // namespace

bool resumes_first(const sim::DomainLine& d) {
  return std::any_of(d.options.begin(), d.options.end(), [](const sim::Option& o) {
    return o.word == sim::OptionWord::resume_first && o.number == 1;
  });
}

std::string configuration_of(const LabPlace& place, const sim::Scenario& s, unsigned domain) {
  const sim::DomainLine& d = s.domains[domain];
  std::string text = fmt::format(
      "DOMAIN={}/guests/{}.xml\nADMIN={}\nURI={}\nPEER_URI={}\nNODELIST={}\n", place.cluster(),
      d.name, place.admin(), place.uri(), place.peer_uri("%n"), fmt::join(s.nodes, ","));
  std::string failover_line = "FAILOVER=\"migrate -live\"\n";
  for (const sim::Option& o : d.options) {
    if (o.word == sim::OptionWord::failover) {
      failover_line = line_for(o);
    } else {
      text += line_for(o);
    }
  }
  text += fmt::format("MIGRATE_RESUME_FIRST={}\n", resumes_first(d) ? "yes" : "no");
  // Under Xen a copy is slow by itself, and cannot be limited.
  if (const unsigned mib_s = copy_mib_s(s); mib_s != 0 && !place.is_xen()) {
    text += fmt::format("MIGRATE_BANDWIDTH={}\n", mib_s);
  }
  return text + failover_line;
}

}  // namespace xvm::lab
