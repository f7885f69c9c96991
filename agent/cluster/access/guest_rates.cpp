#include "agent/cluster/access/guest_rates.hpp"

#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "model/records/record_text.hpp"
#include "model/records/resource_records.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {

GuestRates measure_guest_rates(const std::vector<RateQuestion>& questions) {
  using namespace std::chrono_literals;
  struct Sampled {
    std::string resource;
    std::shared_ptr<Hypervisor> hypervisor;
    DomainKey key;
  };
  GuestRates rates;
  std::vector<Sampled> sampled;
  std::map<std::string, std::shared_ptr<Hypervisor>> by_uri;
  for (const RateQuestion& one : questions) {
    if (!one.is_copying) rates.dirty_mib_s[one.resource] = 0;
    const auto state = records::parse_record<records::LocalState>(
        LocalFolder(one.state_folder, one.resource).read_state().text);
    if (!state) continue;
    std::shared_ptr<Hypervisor>& hypervisor = by_uri[one.uri];
    if (!hypervisor) hypervisor = make_hypervisor(one.uri.empty() ? default_uri() : one.uri, false);
    const DomainKey key{state->uuid, ""};
    if (one.is_copying) {
      const auto mib_s = static_cast<std::uint32_t>(hypervisor->progress(key).bytes_per_s >> 20U);
      rates.sent_mib_s = std::max(rates.sent_mib_s, mib_s);
    } else if (hypervisor->begin_dirty_rate(key)) {
      sampled.push_back({one.resource, hypervisor, key});
    }
  }
  if (!sampled.empty()) std::this_thread::sleep_for(1s);
  for (const Deadline end = in_seconds(2); !sampled.empty() && !has_passed(end);) {
    std::this_thread::sleep_for(50ms);
    std::erase_if(sampled, [&](const Sampled& one) {
      const std::optional<std::uint32_t> mib_s = one.hypervisor->dirty_rate(one.key);
      rates.dirty_mib_s[one.resource] = mib_s.value_or(0);
      return mib_s.has_value();
    });
  }
  return rates;
}

}  // namespace xvm::agent
