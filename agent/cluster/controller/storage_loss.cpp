#include "agent/cluster/controller/storage_loss.hpp"

#include <fmt/format.h>

#include <span>

namespace xvm::agent {
namespace {

std::string cure_for(const StorageLoss& loss) {
  switch (loss.cause) {
    case LossCause::lacks_rules:
      return fmt::format(
          R"(add the rules "after {0} {1} --must" and "together {0} {1} --must" (xvm rule add), )"
          "and end any maintenance of {0}",
          loss.resource, loss.storage);
    case LossCause::started_by_hand:
      return fmt::format(
          "Pacemaker does not know that {0} runs there; shut that guest down, or see xvm status "
          "{0}",
          loss.resource);
    case LossCause::unidentified:
      return fmt::format(
          "a resource there has a guest that cannot be identified from here; run the command on "
          "{}, or shut down its unprotected guests",
          loss.node);
    default: return "shut that guest down, or protect it";
  }
}

std::string words_of_loss(const StorageLoss& loss, bool takes_consent) {
  if (loss.cause == LossCause::not_listed) {
    return fmt::format(
        "Pacemaker would stop {0} on {1}, where the hypervisor cannot be asked whether a guest "
        "needs it: repair the hypervisor or run the command there{2}",
        loss.storage, loss.node, takes_consent ? ", or risk such a guest with --allow-stop" : "");
  }
  if (loss.cause == LossCause::unknown_disks) {
    return fmt::format(
        "Pacemaker would stop {0} on {1}, and it is unknown whether {2} has files there, because "
        "of a symbolic link on {1} or because Xen does not tell: run the command on {1}, or shut "
        "that guest down{3}",
        loss.storage, loss.node, loss.guest, takes_consent ? ", or risk it with --allow-stop" : "");
  }
  return fmt::format("Pacemaker would stop {} under {} on {}: {}", loss.storage, loss.guest,
                     loss.node, cure_for(loss));
}

}  // namespace

std::string objection_to(const std::vector<StorageLoss>& losses,
                         std::optional<node::Consent> consent) {
  std::vector<const StorageLoss*> refused;
  for (const StorageLoss& loss : losses) {
    if (!node::may_stop_storage(loss.is_certain(), consent.value_or(node::Consent{})))
      refused.push_back(&loss);
  }
  if (refused.empty()) return {};
  std::vector<std::string> others;
  for (const StorageLoss* loss : std::span(refused).subspan(1))
    others.push_back(loss->guest.empty() ? "any guest on " + loss->node : loss->guest);
  return words_of_loss(*refused.front(), consent.has_value()) +
         (others.empty() ? "" : fmt::format(". Also at risk: {}", fmt::join(others, ", ")));
}

}  // namespace xvm::agent
