#include "agent/cluster/controller/loss_inquiry.hpp"

#include "agent/system/process/background_call.hpp"

#include <atomic>
#include <memory>

namespace xvm::agent {

using namespace std::chrono_literals;

std::optional<LossInquiry::Losses> LossInquiry::find(const Schedule& now, const Schedule& goal) {
  // A healthy libvirtd answers at once, which saves a look. A guest may have been started since an
  // old answer.
  constexpr auto first_wait = 500ms;
  constexpr auto oldest_question = 30s;
  const auto time = std::chrono::steady_clock::now();
  std::erase_if(open_, [&](const auto& one) { return time - one.second.asked > oldest_question; });
  Stops stops;
  for (const ScheduledAction& a : goal.actions) stops.emplace(a.subject, a.from);
  const auto [question, is_new] = open_.try_emplace(std::move(stops));
  std::future<Losses>& answer = question->second.answer;
  if (is_new) {
    question->second.asked = time;
    const auto is_late = std::make_shared<std::atomic<bool>>(false);
    answer = in_worker([ask = find_losses_, now, goal] { return ask(now, goal); },
                       [is_late, wake = wake_] {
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
