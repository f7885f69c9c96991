#include "agent/guest/definitions/review.hpp"

#include "agent/guest/definitions/boot_veto.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/firmware_census.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"
#include "agent/hypervisor/pending_changes.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <unistd.h>

namespace xvm::agent {
namespace {

using definitions::Census;
using definitions::Occasion;

void review_running(const DefinitionPlaces& p, const TakenCensus& t, NodeId node,
                    DefinitionReview& review) {
  const Census& c = t.census;
  const definitions::Mark& mark = c.found[index(node)].mark;
  const definitions::Version& shared = c.directory.version;
  review.pending = pending_changes(t.looks[index(node)].live, t.looks[index(node)].definition);
  if (shared.exists() && shared.mark != mark) {
    review.remarks.push_back(
        fmt::format("its definition changed on {0} and is not yet saved in ADMIN; if this "
                    "persists, run xvm reconcile {1} on {0}",
                    p.name_of(node), shell_quoted(p.resource)));
  }
  for (const NodeId n : c.has_directory ? NodeSet() : c.nodes.without(node)) {
    const definitions::Kept& kept = c.kept[index(n)];
    if (!kept.answered || kept.version.mark == mark || t.looks[index(n)].seen == Seen::unknown) {
      continue;
    }
    review.lacks[p.name_of(n)] =
        fmt::format("the guest's definition has not reached that node yet: it has {}",
                    kept.version.exists() ? "an older one" : "none");
  }
  for (const auto& [n, lack] : review_firmware_copies(p, t, node)) {
    if (!lack.refusal.empty()) review.lacks.try_emplace(p.name_of(n), lack.refusal);
  }
  for (const std::string& path :
       node == p.self ? missing_images(t.subject().definition) : std::vector<std::string>()) {
    // Without its directory it is storage that only the hypervisor sees.
    if (::access(path.substr(0, path.rfind('/')).c_str(), F_OK) != 0) continue;
    review.remarks.push_back(fmt::format(
        "its definition refers to {}, which does not exist, so it cannot boot again. If the guest "
        "is writing to that image, do not stop it: save the disk with virsh blockcopy --pivot",
        path));
  }
  if (const auto& names = t.newest.content.unrestored; !names.empty()) {
    review.remarks.push_back(
        fmt::format("libvirt on {} rejected the metadata of {}; it remains stored. See that node's "
                    "log for the reason",
                    p.name_of(node), fmt::join(names, ", ")));
  }
}

void review_boot(const DefinitionPlaces& p, const TakenCensus& t, DefinitionReview& review) {
  const BootVeto veto = veto_of_boot(p, t, rule(t.census));
  if (veto.reason == Reason::none) {
    std::string lack = review_firmware_boot(p, t, t.newest.content.definition).refusal;
    if (!lack.empty()) review.remarks.push_back(std::move(lack));
  }
  if (veto.reason == Reason::none || veto.reason == Reason::admin_unreadable) return;
  review.remarks.push_back("it will not be started: " + veto.text);
}

bool is_file_edited(const DefinitionPlaces& p, const TakenCensus& t) {
  if (guest_of_libvirts_file(p.file).empty()) {
    return !p.file.empty() && was_edited(p.file, p.exports(), t.newest.content.applied_file);
  }
  return is_active(t.subject().seen) &&
         !edit_of_libvirts_file(read_text_file(p.file).text, t.subject().definition,
                                t.newest.version)
              .empty();
}

std::string advice_on_edit(const DefinitionPlaces& p, const std::string& node) {
  return fmt::format(
      "a definition created on {} has not been applied. Review it with: xvm definition {} "
      "--show-edit; then use --use-edit or --discard-edit",
      node, shell_quoted(p.resource));
}

}  // namespace

DefinitionReview review_definitions(const DefinitionPlaces& p) {
  const auto until = std::chrono::steady_clock::now() + p.patience.needed;
  auto edits = in_background([p] { return read_edits(p); });
  const TakenCensus t = take_census(p, Occasion::boot, p.self, Scope::every_node);
  DefinitionReview review{t.newest.version, t.newest.content.definition};
  if (!review.version.exists()) return review;
  bool is_off = proves_inactive(t.subject().seen);
  for (const NodeId n : t.census.nodes) {
    const Seen seen = t.looks[index(n)].seen;
    is_off = is_off && !is_active(seen);
    if (is_active(seen) && p.claim.held_by(n)) review_running(p, t, n, review);
  }
  // A node that holds the claim and does not answer may well run the guest.
  const bool may_run = p.claim.state == ClaimState::held && p.claim.owner != NodeId::none &&
                       t.looks[index(p.claim.owner)].seen == Seen::unknown;
  if (is_off && !may_run) review_boot(p, t, review);
  for (const UnappliedEdit& edit :
       open_edits(p, t, answer_by(edits, until).value_or(std::vector<UnappliedEdit>()))) {
    review.remarks.push_back(advice_on_edit(p, edit.node));
  }
  if (p.copies_firmware && !firmware_files(review.definition).empty()) {
    for (std::string& warning : review_superseded(p, answering_nodes(t)))
      review.remarks.push_back(std::move(warning));
  }
  if (is_file_edited(p, t)) {
    review.remarks.push_back(advice_on_edited_file(p.file, p.resource));
  }
  return review;
}

}  // namespace xvm::agent
