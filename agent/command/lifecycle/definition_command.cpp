#include "agent/command/lifecycle/definition_command.hpp"

#include "agent/guest/definitions/backing_chain.hpp"
#include "agent/guest/definitions/boot_veto.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/firmware_census.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"
#include "agent/guest/storage/disk_writers.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/machine/step.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using definitions::Occasion;

bool is_same_path(const std::string& one, const std::string& other) {
  std::error_code missing;
  return one == other || std::filesystem::equivalent(one, other, missing);
}

// Those that `before` writes to, and `after` does not.
std::vector<WritableDisk> disks_left(const std::string& before, const std::string& after) {
  std::vector<WritableDisk> disks = disks_written_by(before);
  for (const WritableDisk& kept : disks_written_by(after)) {
    std::erase_if(disks, [&](const WritableDisk& disk) { return disk.source == kept.source; });
  }
  return disks;
}

// The images themselves tell, also of snapshots that are older than the resource.
std::string base_among(const std::string& used, const std::string& definition) {
  for (const WritableDisk& overlay : disks_written_by(used)) {
    for (const DiskImage& base : backing_chain_of(overlay.image)) {
      for (const WritableDisk& added : disks_left(definition, used)) {
        if (!is_same_path(added.image.path, base.path)) continue;
        return fmt::format(
            "writes to {}, the backing file of {}, and would give up what the guest "
            "wrote since that snapshot",
            base.path, overlay.image.path);
      }
    }
  }
  return {};
}

class DefinitionCommand {
 public:
  DefinitionCommand(const DefinitionPlaces& places, const DefinitionOrder& order)
      : p_(places), order_(order), t_(take_census(p_, Occasion::boot, p_.self, Scope::every_node)) {
    for (const NodeId n : t_.census.nodes) {
      const bool is_better = host_ == NodeId::none || p_.claim.held_by(n);
      if (is_active(t_.looks[index(n)].seen) && is_better) host_ = n;
    }
    if (host_ == NodeId::none) {
      prepare_for_boot(t_, p_);
    } else {
      t_.census.occasion = Occasion::watch;
      t_.census.node = host_;
    }
    ruling_ = rule(t_.census);
    current_ = definition_of(t_, ruling_);
  }

  DefinitionEnd run() {
    if (order_.shows_edit || order_.uses_edit || order_.discards_edit) return handle_edit();
    if (!order_.file.empty()) return use_file();
    if (order_.discards_firmware) return discard_firmware();
    if (current_.empty()) {
      return refuse(t_.trouble.empty() ? "no definition is stored" : t_.trouble);
    }
    if (order_.accepts_tpm_loss || order_.uses_firmware) return choose_firmware();
    if (!order_.uses_stored && order_.images.empty()) {
      const bool is_known = ruling_.veto == Reason::none;
      return {true, is_known ? "" : "a later definition may exist: see xvm status", current_};
    }
    if (host_ != NodeId::none) {
      return refuse(
          fmt::format("the guest is active on {}, so there is nothing to choose: change its disks "
                      "with xvm edit",
                      p_.name_of(host_)));
    }
    return order_.uses_stored ? choose(current_, "") : use_images();
  }

 private:
  DefinitionEnd refuse(const std::string& why) const {
    return {false, fmt::format("{}: {}", p_.resource, why)};
  }

  DefinitionEnd would(std::string_view action) const {
    return {true, fmt::format("{}: would {}. Dry run: nothing was changed.", p_.resource, action)};
  }

  static DefinitionEnd with_changed_files(std::string message) {
    return {.is_done = true, .message = std::move(message), .has_changed_files = true};
  }

  DefinitionEnd choose_firmware() const {
    if (host_ != NodeId::none)
      return refuse(fmt::format("it is active on {}; nothing was changed", p_.name_of(host_)));
    if (order_.only_checks)
      return would(order_.uses_firmware ? "use this node's firmware files"
                                        : "accept an old or blank TPM");
    const Checked<std::string> chosen =
        (order_.uses_firmware ? use_own_firmware : accept_tpm_loss)(p_, t_, current_);
    if (!chosen) return refuse(chosen.error().text);
    return with_changed_files(
        fmt::format("{}: it will boot with {}. If the cluster has given up on it, start "
                    "it (xvm start, clrg online)",
                    p_.resource, *chosen));
  }

  DefinitionEnd discard_firmware() const {
    if (order_.only_checks) return would("stop reporting the firmware files that were kept");
    const Checked<std::string> paths = discard_superseded(p_, answering_nodes(t_));
    if (!paths) return refuse(paths.error().text);
    return with_changed_files(
        fmt::format("{}: it keeps its present state; you can delete {}", p_.resource, *paths));
  }

  DefinitionEnd use_file() {
    if (!order_.replaces.empty() && order_.replaces != current_) {
      DefinitionEnd end = refuse(
          "its definition changed while you were editing it (by a snapshot, for example), so your "
          "edit was not applied; repeat it on the new definition");
      end.is_conflict = true;
      return end;
    }
    const TextFile file = read_text_file(order_.file);
    if (file.error) return {false, to_line(*file.error)};
    const bool is_domains = !p_.file.empty() && is_same_path(p_.file, order_.file);
    DefinitionEnd end = use(file.text, order_.origin.empty() ? order_.file : order_.origin,
                            is_domains ? content_hash(file.text) : "");
    if (end.is_done && is_domains && !order_.only_checks) take_as_applied(p_.file, p_.exports());
    return end;
  }

  DefinitionEnd use_images() {
    const auto doubts = inspect_storage(p_, t_.newest, current_);
    if (!doubts) return refuse("the guest's storage is unresponsive");
    std::string definition = current_;
    for (const std::string& path : order_.images) {
      const auto doubt = std::ranges::find_if(
          *doubts, [&](const ImageInDoubt& d) { return is_same_path(d.image.path, path); });
      if (doubt == doubts->end()) {
        return refuse(
            fmt::format("{} is not one of the images that xvm status names; to use any "
                        "other, edit the definition and pass it with --use",
                        path));
      }
      if (doubt->is_outdated() && !order_.forces) {
        return refuse(
            fmt::format("{} was written later than its copy {}, which may be incomplete; "
                        "add --force to boot from the copy anyway",
                        doubt->instead_of, path));
      }
      const auto changed = with_image(definition, doubt->image);
      if (!changed) return refuse(changed.error().text + "; use --use FILE");
      definition = *changed;
    }
    return choose(definition, "");
  }

  DefinitionEnd handle_edit() {
    const std::vector<UnappliedEdit> edits = open_edits(p_, t_, read_edits(p_));
    if (edits.empty() && order_.discards_edit)
      return {true, p_.resource + ": no node has an unapplied edit"};
    if (edits.empty()) {
      return refuse("no node has an unapplied edit; an edited file is applied with --use FILE");
    }
    const UnappliedEdit& edit = edits.front();
    if (order_.discards_edit && edit.found.empty()) {
      return refuse(
          fmt::format("the edit is still defined on {0}; run xvm reconcile {1} there first",
                      edit.node, p_.resource));
    }
    if (order_.shows_edit) return {true, "", edit.definition};
    if (order_.only_checks && order_.discards_edit)
      return would("discard the edit from " + edit.node);
    DefinitionEnd end{true,
                      fmt::format("{}: the edit from {} is discarded", p_.resource, edit.node)};
    if (order_.uses_edit) end = use(edit.definition, "the edit from " + edit.node, "");
    end.has_changed_files = end.is_done && !order_.only_checks;
    const std::string trouble = end.has_changed_files ? forget_edit(p_, edit) : "";
    return trouble.empty() ? end : refuse("cannot remove the record of the edit: " + trouble);
  }

  std::string doubt_about(const std::string& definition) const {
    const std::string& live = host_ == NodeId::none ? current_ : t_.looks[index(host_)].live;
    const std::string& used = live.empty() ? current_ : live;
    const std::vector<WritableDisk> left = disks_left(used, definition);
    if (!left.empty() && ruling_.current.supersedes_disks(mark_of_definition(definition))) {
      return fmt::format(
          "has the disks of an earlier definition, and would give up what the guest "
          "wrote to {}",
          list_of_disks(left));
    }
    const auto missing = bounded(5'000, [definition] { return missing_images(definition); });
    for (const WritableDisk& added : disks_left(definition, used)) {
      const std::string& path = added.image.path;
      if (missing && std::ranges::count(*missing, path) > 0) {
        return fmt::format("names {}, which does not exist on this node", path);
      }
    }
    const auto below = bounded(5'000, [used, definition] { return base_among(used, definition); });
    if (!below.value_or("").empty()) return *below;
    return doubt_about_writers(used, definition);
  }

  std::string doubt_about_writers(const std::string& used, const std::string& definition) const {
    std::vector<std::string> added = exclusive_disks(definition);
    for (const std::string& disk : exclusive_disks(used)) std::erase(added, disk);
    if (added.empty()) return {};
    std::vector<std::future<std::vector<RunningGuest>>> asked;
    asked.reserve(order_.uris.size());
    for (const std::string& uri : order_.uris) {
      asked.push_back(in_background([uri] { return running_guests(uri).guests; }));
    }
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(5);
    for (auto& question : asked) {
      for (const RunningGuest& other :
           answer_by(question, until).value_or(std::vector<RunningGuest>())) {
        const std::vector<std::string> theirs = exclusive_disks(other.live_xml);
        const auto both = std::ranges::find_first_of(added, theirs);
        if (other.uuid == p_.key.uuid || both == added.end()) continue;
        return fmt::format("writes to {}, which guest {} is using", *both, other.name);
      }
    }
    return {};
  }

  // A migration takes along the definition that the guest had when it began, and replaces whatever
  // either node has defined since.
  bool is_migrating() const {
    if (host_ == NodeId::none) return false;
    return p_.claim.is_moving() ||
           std::ranges::count(t_.looks, Seen::incomplete, &DomainLook::seen) > 0;
  }

  bool has_job_now() const {
    return bounded(5'000, [node = p_.at(host_), key = p_.key] { return node->progress(key).known; })
        .value_or(false);
  }

  Called check(const std::string& xml) const {
    const auto node = p_.at(host_ == NodeId::none ? p_.self : host_);
    return bounded(30'000, [node, xml] { return node->check_definition(xml); })
        .value_or(Called{CallOutcome::unknown, "timed out"});
  }

  Called define(const std::string& xml) const {
    return bounded(30'000,
                   [node = p_.at(host_), key = p_.key, xml] { return node->define(key, xml); })
        .value_or(Called{CallOutcome::unknown, "timed out"});
  }

  DefinitionEnd use(const std::string& text, const std::string& origin, const std::string& hash) {
    const auto definition = definition_for(p_.key.uuid, text);
    if (!definition) {
      const Called verdict = is_xml(text) ? check(text) : Called{};
      const bool is_told = verdict.outcome == CallOutcome::refused;
      return {false, origin + ": " + (is_told ? verdict.detail : definition.error().text)};
    }
    const std::string name = read_any_definition(current_).value_or({}).name;
    if (order_.keeps_name && !name.empty() && read_any_definition(*definition)->name != name) {
      return {false, fmt::format("{}: the guest's name must remain '{}'", origin, name)};
    }
    if (const std::string doubt = order_.forces ? "" : doubt_about(*definition); !doubt.empty()) {
      return refuse(fmt::format("{} {}; add --force if you intend that", origin, doubt));
    }
    if (!order_.only_checks && is_migrating()) {
      return refuse("the guest is migrating, which would undo the change; repeat it afterwards");
    }
    const Called end =
        host_ == NodeId::none || order_.only_checks ? check(*definition) : define(*definition);
    if (end.outcome == CallOutcome::refused) return {false, origin + ": " + end.detail};
    if (end.outcome != CallOutcome::ok && (order_.only_checks || order_.keeps_name)) {
      return refuse("libvirt did not confirm the definition: " + end.detail);
    }
    if (order_.only_checks) {
      return {true, p_.resource + ": the definition is valid. Dry run: nothing was changed."};
    }
    if (host_ == NodeId::none) return choose(*definition, hash);
    if (end.outcome != CallOutcome::ok) return refuse(p_.name_of(host_) + ": " + end.detail);
    if (has_job_now()) {
      return refuse(
          fmt::format("defined on {}, but a job runs there, and a migration would undo the change; "
                      "repeat it afterwards",
                      p_.name_of(host_)));
    }
    const Saved saved = save_as_applied(p_, host_, hash);
    if (!saved.is_safe) {
      return refuse(fmt::format("defined on {}, but not saved for the other nodes yet: {}",
                                p_.name_of(host_), saved.trouble));
    }
    return {true, fmt::format("{}: defined on {}; it takes effect when the guest is next started",
                              p_.resource, p_.name_of(host_))};
  }

  DefinitionEnd choose(const std::string& definition, const std::string& hash) {
    if (order_.only_checks)
      return would("boot with " + list_of_disks(disks_written_by(definition)));
    // For its snapshots.
    if (ruling_.source == definitions::Source::hypervisor) {
      (void)save_definition(p_, Occasion::save, ruling_.from);
    }
    const Delivered d = store_choice(p_, definition, hash);
    if (!d.is_safe) return refuse("the definition is not saved for the other nodes: " + d.trouble);
    if (order_.keeps_name) {
      return {true, p_.resource + ": saved; it takes effect when the guest is next started"};
    }
    return {true,
            fmt::format("{}: its next start uses this definition, with {}. If the cluster has "
                        "given up on it, start it (xvm start, clrg online)",
                        p_.resource, list_of_disks(disks_written_by(definition)))};
  }

  const DefinitionPlaces& p_;
  const DefinitionOrder& order_;
  TakenCensus t_;
  NodeId host_ = NodeId::none;  // where the guest is active
  definitions::Ruling ruling_;
  std::string current_;
};

}  // namespace

DefinitionEnd obey_definition_order(const DefinitionPlaces& places, const DefinitionOrder& order) {
  return DefinitionCommand(places, order).run();
}

}  // namespace xvm::agent
