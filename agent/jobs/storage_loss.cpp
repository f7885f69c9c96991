#include "agent/jobs/storage_loss.hpp"

#include <fmt/format.h>

#include <span>

namespace xvm::agent {
namespace {

std::string words_of_loss(const StorageLoss& loss) {
  if (loss.guest.empty()) {
    return fmt::format(
        "Pacemaker would stop {0} on {1}, where libvirt cannot be asked whether a guest needs it: "
        "repair libvirt or run the command there, or risk such a guest with --allow-stop",
        loss.storage, loss.node);
  }
  return fmt::format(
      "Pacemaker would stop {} under {} on {}: {}", loss.storage, loss.guest, loss.node,
      loss.resource.empty()
          ? "shut that guest down, or protect it"
          : fmt::format("add the rules \"after {0} {1} --must\" and \"together {0} {1} "
                        "--must\" (xvm rule add), and end any maintenance of {0}",
                        loss.resource, loss.storage));
}

}  // namespace

std::string objection_to(const std::vector<StorageLoss>& losses, node::Consent consent) {
  std::vector<const StorageLoss*> refused;
  for (const StorageLoss& loss : losses) {
    if (!node::may_stop_storage(!loss.guest.empty(), consent)) refused.push_back(&loss);
  }
  if (refused.empty()) return {};
  std::vector<std::string> others;
  for (const StorageLoss* loss : std::span(refused).subspan(1))
    others.push_back(loss->guest.empty() ? "any guest on " + loss->node : loss->guest);
  return words_of_loss(*refused.front()) +
         (others.empty() ? "" : fmt::format(". Also at risk: {}", fmt::join(others, ", ")));
}

}  // namespace xvm::agent
