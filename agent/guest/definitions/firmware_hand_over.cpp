#include "agent/guest/definitions/firmware_hand_over.hpp"

#include "agent/guest/definitions/firmware_census.hpp"
#include "agent/guest/definitions/firmware_removal.hpp"
#include "agent/guest/definitions/tpm_format.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

class HandingOver {
 public:
  HandingOver(const DefinitionPlaces& p, const TakenCensus& t, NodeId keeper, bool writes)
      : p_(p), t_(t), keeper_(keeper), home_(t.newest.version.home), writes_(writes) {}

  FirmwareHandOver run(const std::vector<FirmwareFile>& files) {
    const bool runs = is_active(t_.looks[index(keeper_)].seen);
    replies_ = ask_about_firmware(p_, (runs ? NodeSet() : answering_nodes(t_)).with(keeper_),
                                  {p_.key.uuid, files, 0, !runs}, p_.patience.needed);
    for (std::size_t i = 0; i < files.size() && end_.refusal.empty(); ++i) {
      if (runs || (!p_.copies_firmware && (keeper_ == home_ || home_ == NodeId::none))) {
        leave_in_place(files[i], i);
      } else if (p_.copies_firmware) {
        bring(FirmwareCensus(p_, files[i], answering_nodes(t_)), i);
      } else if (!may_be_shared(files[i].below(p_.root))) {
        note(files[i], fmt::format("not copied, because {}: fetch {} from {}", obstacle_to_copy(p_),
                                   files[i].path, p_.name_of(home_)));
      }
    }
    return std::move(end_);
  }

  // After run(): the other nodes' files are about to be replaced or removed. Returns the refusal.
  std::string keep_foreign(const std::vector<FirmwareFile>& files) const {
    const NodeId own = is_active(t_.looks[index(keeper_)].seen) ? keeper_ : home_;
    FirmwareRequest request{p_.key.uuid, files};
    for (std::size_t i = 0; i < files.size(); ++i) {
      const bool has_file =
          replies_.contains(own) && replies_.at(own) && replies_.at(own)->files[i].content != 0;
      request.current.push_back(
          has_file ? replies_.at(own)->files[i]
                   : FirmwareCensus(p_, files[i], answering_nodes(t_)).newest().version);
    }
    return keep_foreign_files(p_, answering_nodes(t_).without(own), std::move(request),
                              p_.patience.needed)
        .refusal;
  }

 private:
  const Checked<FirmwareReply>& keepers_reply() const { return replies_.at(keeper_); }

  void note(const FirmwareFile& file, const std::string& text) {
    end_.notes.push_back(fmt::format("{}: {}", file.name(), text));
  }

  void refuse(const FirmwareFile& file, const std::string& why) {
    end_.refusal =
        fmt::format("cannot hand its {} to {}: {}", file.name(), p_.name_of(keeper_), why);
  }

  void note_copies(const FirmwareFile& file, const std::string& why) {
    if (p_.nodes.without(keeper_).empty()) return;
    note(file, fmt::format("{} is not removed from other nodes, because {}", file.path, why));
  }

  void make_spare(const FirmwareFile& file) {
    if (!is_in_libvirts_place(file, p_.key.uuid) || may_be_shared(file.below(p_.root)))
      return note_copies(file, "it may be shared");
    end_.spare.push_back(file);
  }

  void leave_in_place(const FirmwareFile& file, std::size_t position) {
    if (!keepers_reply()) {
      return note_copies(file, fmt::format("{} cannot be asked: {}", p_.name_of(keeper_),
                                           keepers_reply().error().text));
    }
    if (keepers_reply()->files[position].content != 0) make_spare(file);
  }

  // Without its service, only the guest's last node is known to have the current file.
  void bring_unasked(const FirmwareCensus& census, std::size_t position) {
    const FirmwareFile& file = census.file();
    const auto reads = [there = p_.at(keeper_), path = file.path] { return there->can_read(path); };
    if (keeper_ == home_ && answer_within(p_.patience.needed, reads).value_or(false))
      return leave_in_place(file, position);
    if (census.newest().version.content == 0 &&
        census.other_node_with_file(keeper_, t_.newest.version) == NodeId::none)
      return;
    refuse(file, fmt::format("{}. Run the command on {}", keepers_reply().error().text,
                             p_.name_of(keeper_)));
  }

  void bring(const FirmwareCensus& census, std::size_t position) {
    using definitions::FirmwareBoot;
    for (const auto& [n, record] : census.records()) end_.has_copies |= !record.chunks.empty();
    if (!keepers_reply()) return bring_unasked(census, position);
    const FirmwareFile& file = census.file();
    definitions::FirmwareView view = census.view(keeper_, home_, replies_, position);
    const bool is_unknown = view.newest.stamp == 0 && view.file().content == 0;
    const NodeId holder = is_unknown ? census.other_node_with_file(keeper_, t_.newest.version)
                                     : p_.names.id_of(census.newest().node).value_or(NodeId::none);
    view.may_be_elsewhere = holder != NodeId::none;
    const FirmwareBoot verdict = judge_firmware_boot(view);
    if (verdict == FirmwareBoot::undecided) return refuse(file, census.describe_rival(view));
    if (verdict == FirmwareBoot::as_it_is && view.file().content == 0) return;
    if (verdict != FirmwareBoot::as_it_is && !install(census, view, holder)) return;
    // The guest may have written more than was saved.
    const bool is_home_known = replies_.contains(home_) && replies_.at(home_);
    if (view.newest.off_since != 0 || is_home_known) return make_spare(file);
    note_copies(file, p_.name_of(home_) + " may have a newer one");
  }

  bool install(const FirmwareCensus& census, const definitions::FirmwareView& view, NodeId holder) {
    const FirmwareFile& file = census.file();
    const auto [record, bytes] = census.fetch();
    const bool has_own_copy = std::ranges::any_of(census.records(), [&](const auto& one) {
      return one.first == keeper_ && one.second.version == view.newest &&
             !one.second.chunks.empty();
    });
    const bool can_send = !bytes.empty() && record.version.content == view.newest.content &&
                          (keeper_ == p_.self || p_.may_send_secrets);
    if (!can_send && !has_own_copy) return tell_lack(file, holder, census.has_answered(holder));
    const std::uint32_t format = file.is_tpm() ? tpm_format_of(bytes) : 0;
    const std::uint32_t readable = keepers_reply()->readable_format;
    std::string error =
        readable != 0 && readable < format ? describe_unreadable_tpm(format, readable) : "";
    if (error.empty() && writes_) error = write(census, can_send ? bytes : "");
    if (!error.empty()) {
      refuse(file, error);
      return false;
    }
    note(file,
         fmt::format("{} to {}{}", writes_ ? "copied" : "would be copied", p_.name_of(keeper_),
                     view.file().content == 0 ? "" : ", over an older file"));
    return true;
  }

  std::string write(const FirmwareCensus& census, const std::string& bytes) const {
    const auto send = [store = census.store(), node = keeper_, record = census.newest(), bytes] {
      return bytes.empty() ? "" : store.keep_on(node, record, bytes);
    };
    std::string error = answer_within(p_.patience.needed, send).value_or("no response");
    if (!error.empty()) return error;
    const FirmwareRequest request{p_.key.uuid, {census.file()}, census.newest().version.content};
    const Checked<FirmwareReply> reply =
        ask_about_firmware(p_, NodeSet::of(keeper_), request, p_.patience.needed).at(keeper_);
    if (!reply) return reply.error().text;
    return reply->files.front().content == request.install ? "" : "the file differs afterwards";
  }

  // As at a boot, a node that is gone for good keeps no guest for its UEFI variables.
  bool tell_lack(const FirmwareFile& file, NodeId holder, bool answers) {
    const std::string name = p_.name_of(holder);
    const std::string obstacle = obstacle_to_copy(p_);
    if (answers) {
      refuse(file, fmt::format("only {0} has the current file{1}. Release it with --node {0}", name,
                               obstacle.empty() ? "" : ", because " + obstacle));
    } else if (file.is_tpm()) {
      refuse(file,
             fmt::format("only {0} has the current file. Bring {0} back, or give that up: xvm "
                         "definition {1} --accept-tpm-loss",
                         name, shell_quoted(p_.resource)));
    } else {
      note(file, fmt::format("not copied: fetch {} from {} when it returns", file.path, name));
    }
    return false;
  }

  const DefinitionPlaces& p_;
  const TakenCensus& t_;
  NodeId keeper_;
  NodeId home_;
  bool writes_;
  FirmwareReplies replies_;
  FirmwareHandOver end_;
};

}  // namespace

FirmwareHandOver hand_over_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                                    const std::string& definition, NodeId keeper, bool writes) {
  const std::vector<FirmwareFile> files = firmware_files(definition);
  if (files.empty()) return {};
  HandingOver trial(p, t, keeper, false);
  FirmwareHandOver end = trial.run(files);
  if (!end.refusal.empty()) return end;
  if (std::string refusal = writes && p.copies_firmware ? trial.keep_foreign(files) : "";
      !refusal.empty())
    return {.refusal = std::move(refusal), .has_copies = true};
  // Those files would go with the cluster's records.
  if (const auto undecided = review_superseded(p, answering_nodes(t)); !undecided.empty())
    return {.refusal = undecided.front(), .has_copies = true};
  return writes ? HandingOver(p, t, keeper, true).run(files) : end;
}

}  // namespace xvm::agent
