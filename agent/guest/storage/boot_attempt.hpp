// One try to boot a guest whose storage may not be ready (R20). A try that is hindered watches the
// hindrance for a while and returns as soon as it ends, without booting: the start table looks at
// all nodes again first. One object for each start, used by one thread at a time.
//
//   const BootEnd end = attempts.boot(own, peers, [&] { return own->act(Verb::create, key); });
#pragma once

#include "agent/guest/storage/boot_hindrance.hpp"

#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace xvm::agent {

struct BootEnd {
  Called called{};
  Reason hindrance = Reason::none;
  bool spares_another = false;
};

struct BootOrder {
  std::shared_ptr<Hypervisor> own{};
  std::vector<std::shared_ptr<Hypervisor>> peers{};  // the other members
  DomainKey key{};
  std::chrono::milliseconds patience{5'000};
  std::function<Called()> create{};
  std::function<void(const Hindrance&)> tell{};  // at each change; Reason::none: the wait is over
  Drbd drbd{};
};

class BootAttempts {
 public:
  BootEnd boot(const BootOrder& order);
  // Since the first try that was hindered began.
  std::chrono::milliseconds hindered_for() const;

 private:
  Hindrance look(const BootOrder& order, const std::string& definition);
  bool is_read_elsewhere(const BootOrder& order, const std::string& path);
  void tell(const BootOrder& order, const Hindrance& now);

  // Calls that hang are waited for again, and never made twice.
  std::future<Hindrance> looking_;
  std::map<std::size_t, std::future<bool>> reading_;  // by peer
  std::string told_;
  std::optional<std::chrono::steady_clock::time_point> hindered_since_;
};

}  // namespace xvm::agent
