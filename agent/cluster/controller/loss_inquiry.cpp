#include "agent/cluster/controller/loss_inquiry.hpp"

#include "agent/system/process/background_call.hpp"

namespace xvm::agent {

using namespace std::chrono_literals;

std::optional<LossInquiry::Losses> LossInquiry::find(const Schedule& now, const Schedule& goal) {
  // A healthy libvirtd answers at once, which saves a look.
  constexpr auto first_wait = 500ms;
  const Clock::time_point time = Clock::now();
  std::erase_if(open_, [&](const auto& one) { return one.second.expires->load() < time; });
  Stops stops;
  for (const ScheduledAction& a : goal.actions) stops.emplace(a.subject, a.from);
  const auto [question, is_new] = open_.try_emplace(std::move(stops));
  std::future<Losses>& answer = question->second.answer;
  if (is_new) {
    const auto is_late = std::make_shared<std::atomic<bool>>(false);
    answer =
        in_worker([ask = find_losses_, now, goal] { return ask(now, goal); },
                  [is_late, wake = wake_, expires = question->second.expires, life = lifetime_] {
                    *expires = Clock::now() + life;
                    if (*is_late) wake();
                  });
    *is_late = answer.wait_for(first_wait) != std::future_status::ready;
  }
  if (answer.wait_for(0ms) != std::future_status::ready) return std::nullopt;
  std::optional<Losses> losses = answer_by(answer, {});
  open_.erase(question);
  return losses;
}

}  // namespace xvm::agent
