#include "agent/guest/definitions/firmware_keeper.hpp"

#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/guest/definitions/tpm_format.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace xvm::agent {
namespace {

using definitions::FirmwareBoot;
using definitions::FirmwareVersion;
using definitions::FirmwareView;

std::vector<FirmwareFile> copied_files(const DefinitionPlaces& p, const std::string& definition) {
  return p.copies_firmware ? firmware_files(definition) : std::vector<FirmwareFile>();
}

// Without the daemon: its last word was that the guest runs, and the emulator is still there.
bool executes_unattended(const DefinitionPlaces& p, const std::string& definition) {
  const DomainKey key{p.key.uuid, read_any_definition(definition).value_or({}).name};
  const std::string directory = p.root + "/run/libvirt/qemu";
  std::ifstream status(fmt::format("{}/{}.xml", directory, key.name));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("<domstatus"))
      return line.starts_with("<domstatus state='running'") && find_emulator(key, directory);
  }
  return false;
}

// The firmware files of a guest that is off, for a boot on this node.
class BootFiles {
 public:
  struct Part {
    FirmwareCensus census;
    FirmwareContent here{};
    FirmwareView view{};
    std::string holder{};  // the node that has the newest content
    FirmwareRecord fetched{};
    std::string bytes{};  // of `fetched`
  };

  BootFiles(const DefinitionPlaces& p, const TakenCensus& t, const std::string& definition)
      : p_(p), t_(t), request_{p.key.uuid, copied_files(p, definition)} {
    for (const FirmwareFile& file : request_.files) parts.push_back(examine(file));
  }

  FirmwareLack prepare(bool writes) const {
    FirmwareLack lack;
    for (const Part& part : parts) add_lack(part, lack);
    if (lack.refusal.empty()) pass_over_foreign_files(writes, lack);
    for (const Part& part : parts) {
      if (!lack.refusal.empty() || !part.here.error.empty() ||
          judge_firmware_boot(part.view) != FirmwareBoot::restore || part.here.bytes == part.bytes)
        continue;
      lack.needs_change = !writes;
      if (writes) replace(part, lack);
    }
    if (writes && lack.refusal.empty() && !parts.empty()) unlist_used_files();
    return lack;
  }

  std::vector<Part> parts;

 private:
  Part examine(const FirmwareFile& file) {
    Part part{FirmwareCensus(p_, file, answering_nodes(t_))};
    const FirmwareVersion& newest = part.census.newest().version;
    part.here = answer_within(p_.patience.peers, [own = file.below(p_.root)] {
                  return read_firmware_file(own);
                }).value_or(FirmwareContent{.error = file.path + " hangs"});
    // A failover waits for no service: the guest has run until now.
    if (newest.off_since != 0 && replies_.empty())
      replies_ = ask_about_firmware(p_, answering_nodes(t_), request_, p_.patience.peers);
    part.view =
        part.census.view(p_.self, t_.newest.version.home,
                         newest.off_since != 0 ? replies_ : FirmwareReplies(), parts.size());
    if (part.view.file().content != part.here.version.content)
      part.view.files[index(p_.self)] = part.here.version;
    const bool is_unknown = newest.stamp == 0 && part.here.bytes.empty();
    const NodeId other =
        is_unknown ? part.census.other_node_with_file(p_.self, t_.newest.version) : NodeId::none;
    part.view.may_be_elsewhere = other != NodeId::none;
    part.holder = is_unknown ? p_.name_of(other) : part.census.newest().node;
    if (judge_firmware_boot(part.view) == FirmwareBoot::as_it_is) return part;
    std::tie(part.fetched, part.bytes) = part.census.fetch();
    part.view.can_fetch_older = !part.bytes.empty();
    part.view.can_fetch = !part.bytes.empty() && part.fetched.version.content == newest.content;
    return part;
  }

  void add_lack(const Part& part, FirmwareLack& lack) const {
    std::string& failure = part.census.file().is_tpm() ? lack.refusal : lack.warning;
    if (!part.here.error.empty()) return add_clause(failure, part.here.error);
    const FirmwareBoot verdict = judge_firmware_boot(part.view);
    if (verdict == FirmwareBoot::undecided)
      return add_clause(lack.refusal, part.census.describe_rival(part.view));
    if (verdict != FirmwareBoot::as_it_is && !part.view.can_fetch)
      add_clause(failure, describe_lack(part));
  }

  // The nodes that were asked, and this one, may have files from the time when the guest ran.
  void pass_over_foreign_files(bool writes, FirmwareLack& lack) const {
    FirmwareRequest request = request_;
    NodeSet nodes;
    for (const Part& part : parts) {
      const FirmwareView& v = part.view;
      const bool is_replaced = judge_firmware_boot(v) == FirmwareBoot::restore;
      request.current.push_back(is_replaced ? part.fetched.version : part.here.version);
      for (const NodeId n : p_.nodes.with(p_.self)) {
        using enum definitions::FileUse;
        if (n != v.home && is_foreign_file(v.file_on(n), v.leftovers.contains(n) ? left : none,
                                           request.current.back()))
          nodes = nodes.with(n);
      }
    }
    if (nodes.empty()) return;
    lack.needs_change = !writes;
    // The other nodes' files stay as they are, and replace() keeps this one's in any case.
    if (writes)
      add_clause(lack.warning,
                 keep_foreign_files(p_, nodes, std::move(request), p_.patience.peers).warning);
  }

  // Nobody has to decide about a kept file with which the guest boots after all.
  void unlist_used_files() const {
    std::vector<SupersededFile> kept = list_superseded(p_, NodeSet::of(p_.self))[p_.self];
    const auto is_used = [&](const SupersededFile& file) {
      return std::ranges::any_of(parts, [&](const Part& part) {
        return judge_firmware_boot(part.view) == FirmwareBoot::as_it_is &&
               file.path.ends_with(superseded_name(part.view.part, part.here.bytes));
      });
    };
    if (std::erase_if(kept, is_used) > 0)
      (void)relist_superseded(*p_.at(p_.self), p_.key.uuid, kept);
  }

  // What was here may have the last second of a run.
  void replace(const Part& part, FirmwareLack& lack) const {
    const FirmwareFile& file = part.census.file();
    const std::string name = fmt::format("replaced.{}", to_text(file.part));
    const OpenedFolder own = p_.own().create();
    const bool is_kept =
        !part.here.bytes.empty() && own.status && own.folder.replace(name, part.here.bytes);
    part.census.store().note_in_use();
    if (const FileStatus written = write_firmware_file(file.below(p_.root), part.bytes); !written)
      return add_clause(file.is_tpm() ? lack.refusal : lack.warning, written.text);
    if (part.here.bytes.empty()) return;
    add_clause(
        lack.warning,
        fmt::format("replaced {} by the {} from {}{}", file.path, file.name(), part.fetched.node,
                    is_kept ? fmt::format(", and kept it as {}/{}", own.folder.path(), name) : ""));
  }

  std::string describe_lack(const Part& part) const {
    const std::string obstacle = obstacle_to_copy(p_);
    const FirmwareFile& file = part.census.file();
    const std::string lack =
        fmt::format("{} cannot fetch its current {} from {}{}", p_.name_of(p_.self), file.name(),
                    part.holder, obstacle.empty() ? "" : ", because " + obstacle);
    if (!file.is_tpm()) return lack + ". It boots with older or default ones";
    return fmt::format(
        "{}. Start it on {}; to boot with an older or blank TPM instead: xvm definition {} "
        "--accept-tpm-loss{}",
        lack, part.holder, shell_quoted(p_.resource),
        part.here.bytes.empty() ? "" : "; with a file that you have restored: --use-firmware");
  }

  const DefinitionPlaces& p_;
  const TakenCensus& t_;
  FirmwareRequest request_;
  FirmwareReplies replies_;
};

// Returns why this node's libvirt does not have it afterwards.
std::string store_decision(const DefinitionPlaces& p, const FirmwareCensus& census,
                           const FirmwareVersion& version, const std::string& bytes) {
  const std::string errors = census.deliver({version, p.name_of(p.self)}, bytes);
  if (census.store().record_on(p.self).value_or(FirmwareRecord{}).version == version) return {};
  return errors.empty() ? "a newer version was saved meanwhile" : errors;
}

void review_copies(const DefinitionPlaces& p, const FirmwareCensus& census, NodeId home,
                   std::map<NodeId, FirmwareLack>& lacks) {
  constexpr std::uint64_t delivery_ms = 5'000;
  const FirmwareVersion& newest = census.newest().version;
  const FirmwareFile& file = census.file();
  const bool is_on_its_way = unix_time_ms() - newest.stamp < delivery_ms;
  const std::string obstacle = obstacle_to_copy(p);
  const auto has_copy = [&](const auto& one) {
    return one.first != home && !one.second.chunks.empty() &&
           (one.second.version.content == newest.content || is_on_its_way);
  };
  if ((newest.stamp != 0 && newest.content == 0) || std::ranges::any_of(census.records(), has_copy))
    return;
  if (may_be_shared(file.below(p.root))) return;
  for (const auto& [n, record] : census.records()) {
    if (n == home) continue;
    add_clause(file.is_tpm() ? lacks[n].refusal : lacks[n].warning,
               fmt::format("that node has no copy of its current {}{}", file.name(),
                           obstacle.empty() ? " yet" : ", because " + obstacle));
  }
}

}  // namespace

// A daemon that hangs keeps the thread and the connection of each question, so it gets only one.
Seen FirmwareSaver::observe(const DefinitionPlaces& p) {
  using namespace std::chrono_literals;
  if (question_.valid() && question_.wait_for(0s) != std::future_status::ready)
    return Seen::unknown;
  question_ = in_background([own = p.at(p.self), key = p.key] { return own->observe(key); });
  const auto until = std::chrono::steady_clock::now() + p.patience.delivery;
  return classify(answer_by(question_, until).value_or(Looked{}).seen);
}

std::string FirmwareSaver::save_file(const DefinitionPlaces& p, const FirmwareCensus& census,
                                     FirmwareView view, bool has_left) {
  const std::uint64_t now_ms = unix_time_ms();
  const FirmwareFile& file = census.file();
  const FirmwareContent here = read_firmware_file(file.below(p.root));
  if (!here.error.empty()) return here.error;
  // Without what this node has saved before, any file would pass for the first.
  const bool is_first = view.newest.stamp == 0 && (here.bytes.empty() || !view.executes);
  if (is_first && !census.has_answered(p.self)) return "libvirt does not answer";
  view.files[index(p.self)] = here.version;
  if (view.executes) census.store().note_in_use();
  if (has_left && is_left_by_guest(view, census.store().use_of(here)))
    census.store().note_left(here);
  // The guest's next write or migration would overwrite a file that people have put here.
  definitions::FileTraces& before = read_under_guest_[file.part];
  std::string errors;
  if (view.executes && view.newest.off_since == 0 &&
      is_put_under_guest(before, here.traces, file.is_replaced_by_guest())) {
    if (const auto kept = keep_superseded(p, file.part, here.bytes, false); !kept)
      errors = kept.error().text;
  }
  if (errors.empty() && !here.bytes.empty())
    before = view.executes ? here.traces : definitions::FileTraces{};
  const FirmwareVersion next = judge_firmware_save(view, now_ms);
  if (next.stamp == 0) return census.has_answered(p.self) ? errors : "libvirt does not answer";
  const std::string& reader = next == view.newest ? census.newest().node : p.name_of(p.self);
  add_clause(errors, census.deliver({next, reader}, here.bytes));
  return errors;
}

std::string FirmwareSaver::save(DefinitionPlaces p, bool follows_method) {
  if (!p.copies_firmware) return {};
  StoredVersion stored = p.own().read().stored;
  if (stored.version.exists() && copied_files(p, stored.content.definition).empty()) return {};
  const Seen seen = observe(p);
  // A migration may be writing the files, and more questions would prolong its downtime.
  if (seen == Seen::incomplete || proves_inactive(seen)) read_under_guest_.clear();
  if (seen == Seen::incomplete) return {};
  if (seen == Seen::unknown) p.hypervisors[index(p.self)] = nullptr;
  // `xvm protect` may have been typed on another node.
  if (!stored.version.exists() && seen == Seen::defined)
    stored = take_census(p, definitions::Occasion::watch, p.self).newest;
  const bool executes =
      seen == Seen::executing ||
      (seen == Seen::unknown && executes_unattended(p, stored.content.definition));
  const bool has_left = follows_method && proves_inactive(seen);
  std::string errors;
  for (const FirmwareFile& file : copied_files(p, stored.content.definition)) {
    if (!executes && change_mark_of(file.below(p.root).path).empty()) {
      // libvirt removes the TPM's state from the source of a migration.
      if (has_left) FirmwareStore(p, file).note_left({});
      continue;
    }
    const FirmwareCensus census(p, file, p.nodes.with(p.self));
    FirmwareView view = census.view(p.self, stored.version.home);
    view.executes = executes;
    // What this node remembers of a guest that is not here may be from before it was fenced.
    if (seen != Seen::executing) {
      const TakenCensus t = take_census(p, definitions::Occasion::watch, p.self, Scope::every_node);
      view.home = t.newest.version.home;
      view.is_off = has_left &&
                    std::ranges::none_of(t.looks, [](const auto& l) { return is_active(l.seen); });
    }
    add_clause(errors, save_file(p, census, view, has_left));
  }
  return errors;
}

std::string save_firmware(const DefinitionPlaces& p) { return FirmwareSaver().save(p, true); }

FirmwareLack restore_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                              const std::string& definition) {
  return BootFiles(p, t, definition).prepare(true);
}

FirmwareLack review_firmware_boot(const DefinitionPlaces& p, const TakenCensus& t,
                                  const std::string& definition) {
  return BootFiles(p, t, definition).prepare(false);
}

std::string keep_superseded_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                                     const std::string& definition, NodeId node) {
  std::string warning;
  for (const FirmwareFile& file : copied_files(p, definition)) {
    const auto [record, bytes] = FirmwareCensus(p, file, answering_nodes(t).with(p.self)).fetch();
    if (bytes.empty() || record.node == p.name_of(node)) continue;
    // It has booted with that very state if the file is shared, or people have copied it.
    const Checked<FirmwareReply> there =
        ask_about_firmware(p, NodeSet::of(node), {p.key.uuid, {file}}, p.patience.peers).at(node);
    if (there && there->files.front().content == record.version.content) continue;
    const Checked<SupersededFile> kept = keep_superseded(p, file.part, bytes, true);
    add_clause(warning,
               kept ? describe_superseded(p, p.self, *kept)
                    : fmt::format("it was started by hand without its {}. Copy {} on {} now: {}",
                                  file.name(), file.path, record.node, kept.error().text));
  }
  return warning;
}

ForeignFiles prepare_firmware_on(const DefinitionPlaces& p, NodeId source, NodeId target) {
  FirmwareRequest request{.uuid = p.key.uuid};
  request.files = copied_files(p, p.own().read().stored.content.definition);
  for (const FirmwareFile& file : request.files) {
    // A guest may be leaving because its storage hangs. Its last saved state does as well.
    const auto read = [own = file.below(p.root)] { return read_firmware_file(own).version; };
    const auto current = source == p.self ? answer_within(p.patience.peers, read) : std::nullopt;
    request.current.push_back(
        current ? *current : FirmwareCensus(p, file, NodeSet::of(source)).newest().version);
  }
  if (request.files.empty()) return {};
  return keep_foreign_files(p, NodeSet::of(target), std::move(request), p.patience.needed);
}

std::map<NodeId, FirmwareLack> review_firmware_copies(const DefinitionPlaces& p,
                                                      const TakenCensus& t, NodeId home) {
  std::map<NodeId, FirmwareLack> lacks;
  for (const FirmwareFile& file : copied_files(p, t.looks[index(home)].definition))
    review_copies(p, FirmwareCensus(p, file, answering_nodes(t)), home, lacks);
  return lacks;
}

std::map<NodeId, FirmwareLack> review_tpm_format(const DefinitionPlaces& p, const TakenCensus& t,
                                                 const std::string& definition) {
  const std::vector<FirmwareFile> files = firmware_files(definition);
  const NodeId home = t.newest.version.home;
  if (files.empty() || !files.front().is_tpm() || home == NodeId::none) return {};
  const FirmwareReplies replies = ask_about_firmware(
      p, answering_nodes(t), {p.key.uuid, {files.front()}, 0, true}, p.patience.peers);
  FirmwareReply source;
  if (replies.contains(home) && replies.at(home)) {
    source = *replies.at(home);
  } else {
    const FirmwareCensus census(p, files.front(), answering_nodes(t));
    source.tpm_format = tpm_format_of(census.fetch().second);
  }
  std::map<NodeId, FirmwareLack> lacks;
  for (const auto& [n, reply] : replies) {
    const std::uint32_t readable = reply ? reply->readable_format : 0;
    if (n == home) continue;
    if (readable != 0 && readable < source.tpm_format) {
      lacks[n].refusal = describe_unreadable_tpm(source.tpm_format, readable);
    } else if (!reply && source.tpm_format > 1) {
      lacks[n].warning =
          "its TPM has a profile, which needs swtpm and libtpms 0.10; cannot check them there: " +
          reply.error().text;
    } else if (readable != 0 && readable < source.readable_format && source.tpm_format == 0 &&
               source.files.front().content != 0 && files.front().path.ends_with("2-00.permall")) {
      lacks[n].warning = fmt::format(
          "its TPM state is encrypted, and may have a profile that swtpm there cannot read: "
          "upgrade swtpm and libtpms there to the versions of {}",
          p.name_of(home));
    }
  }
  return lacks;
}

Checked<std::string> accept_tpm_loss(const DefinitionPlaces& p, const TakenCensus& t,
                                     const std::string& definition) {
  const BootFiles files(p, t, definition);
  for (const BootFiles::Part& part : files.parts) {
    const FirmwareBoot verdict = judge_firmware_boot(part.view);
    if (verdict == FirmwareBoot::undecided)
      return Problem{.text = part.census.describe_rival(part.view)};
    if (verdict != FirmwareBoot::refuse) continue;
    const FirmwareVersion& older = part.fetched.version;
    const FirmwareVersion next{std::max(unix_time_ms(), part.view.newest.stamp + 1), older.content};
    if (std::string error = store_decision(p, part.census, next, part.bytes); !error.empty())
      return Problem{.text = std::move(error)};
    if (part.bytes.empty())
      return std::string("a blank TPM, or with an old one that its node still has");
    const std::uint64_t saved_ms = std::max(older.stamp, older.off_since);
    return "its TPM as it was at " + wall_time_text(static_cast<std::time_t>(saved_ms / 1'000));
  }
  return Problem{.text = "this node lacks no TPM state of it; nothing was changed"};
}

Checked<std::string> use_own_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                                      const std::string& definition) {
  const BootFiles files(p, t, definition);
  std::vector<SupersededFile> kept = list_superseded(p, NodeSet::of(p.self))[p.self];
  std::string paths;
  for (const BootFiles::Part& part : files.parts) {
    if (!part.here.error.empty()) return Problem{.text = part.here.error};
    FirmwareFile file = part.census.file();
    const FirmwareView& view = part.view;
    FirmwareContent chosen = part.here;
    const auto superseded = choose_superseded(kept, file.part);
    const bool takes_kept = superseded != kept.end() && !has_unsaved_file(view, p.self);
    if (takes_kept) {
      file.path = superseded->path;
      chosen = read_firmware_file(file);
      if (chosen.bytes.empty()) return Problem{.text = "cannot read " + file.path};
      kept.erase(superseded);
    }
    const FirmwareVersion next = takes_kept
                                     ? chosen_version(view, chosen.version.content, unix_time_ms())
                                     : judge_firmware_choice(view, unix_time_ms());
    if (next.stamp == 0) continue;
    if (std::string error = store_decision(p, part.census, next, chosen.bytes); !error.empty())
      return Problem{.text = std::move(error)};
    if (takes_kept) (void)relist_superseded(*p.at(p.self), p.key.uuid, kept);
    paths += (paths.empty() ? "" : " and ") + file.path;
  }
  if (!paths.empty()) return paths;
  if (const auto elsewhere = review_superseded(p, answering_nodes(t)); !elsewhere.empty())
    return Problem{.text = "nothing was changed on this node: " + elsewhere.front()};
  return Problem{.text =
                     "no TPM state or UEFI variables were put on this node since the guest was "
                     "stopped; nothing was changed"};
}

Called forget_firmware(Hypervisor& node, const DefinitionPlaces& p) {
  using enum definitions::FirmwarePart;
  for (const auto part : {tpm, nvram, varstore}) {
    if (Called end = FirmwareStore(p, {part}).forget_on(node); end.outcome != CallOutcome::ok)
      return end;
  }
  return relist_superseded(node, p.key.uuid, {});
}

}  // namespace xvm::agent
