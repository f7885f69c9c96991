#include "sim/program/simulator.hpp"

namespace xvm::sim {

namespace {

template <class OfRgm, class OfPacemaker>
std::string word(Engine engine, std::uint8_t detail) {
  return std::string(engine == Engine::gds ? to_text(static_cast<OfRgm>(detail))
                                           : to_text(static_cast<OfPacemaker>(detail)));
}

// Empty: there is none.
std::string reason_of(const RunResult& r) {
  if (r.lapse != Lapse::none) return std::string(to_text(r.lapse));
  return r.unfit_reason == NoRecovery::none ? "" : std::string(to_text(r.unfit_reason));
}

}  // namespace

std::string line_of(const Happened& h, Engine engine) {
  const Choice& c = h.choice;
  std::string text =
      fmt::format("{:>13.6f}  {:<4} {:<4} {:<18}", static_cast<double>(h.at_us) / 1e6,
                  domain_name(c.domain), node_text(c.node), to_text(c.kind));
  if (c.kind == Kind::life || c.kind == Kind::by_hand)
    return text + std::string(to_text(static_cast<fakes::Ask>(c.detail)));
  if (c.kind == Kind::change || c.kind == Kind::announced_change) {
    return text + std::string(to_text(static_cast<Alteration>(c.detail)));
  }
  if (c.kind == Kind::call_step || c.kind == Kind::call_timeout) {
    return text + fmt::format("{}: {}", to_text(static_cast<Process>(c.slot)),
                              to_text(static_cast<jobs::Call>(c.detail)));
  }
  if (c.kind == Kind::service_look) return text + std::string(to_text(static_cast<News>(c.detail)));
  if (c.kind == Kind::expire) return text + std::string(to_text(static_cast<Timer>(c.detail)));
  if (c.kind == Kind::turn) return text + std::string(to_text(static_cast<fakes::Turn>(c.detail)));
  if (c.kind == Kind::rgm_timer || c.kind == Kind::stack_timer) {
    return text + word<rgm::TimerName, pacemaker::TimerName>(engine, c.detail);
  }
  if (c.kind == Kind::command) return text + word<rgm::Verb, pacemaker::Verb>(engine, c.detail);
  if (c.kind == Kind::begin || c.kind == Kind::tell_end) {
    return text + word<rgm::Method, pacemaker::Op>(engine, c.more);
  }
  return text + fmt::format("slot {} detail {} more {}", c.slot, c.detail, c.more);
}

std::string what_failed(const RunResult& r) {
  if (r.verdict) {
    const NodeId n = r.verdict.broken.node;
    return fmt::format("{} of {}{}", name_of(r.verdict), domain_name(r.verdict.domain),
                       n == NodeId::none ? std::string() : " on " + node_text(n));
  }
  const std::string reason = reason_of(r);
  return fmt::format("{} ({}{})", to_text(r.unfit), domain_name(r.unfit_domain),
                     reason.empty() ? "" : ": " + reason);
}

std::string what_kind(const RunResult& r) {
  if (r.verdict) return std::string(name_of(r.verdict));
  const std::string reason = reason_of(r);
  return fmt::format("{}{}", to_text(r.unfit), reason.empty() ? "" : " (" + reason + ")");
}

}  // namespace xvm::sim
