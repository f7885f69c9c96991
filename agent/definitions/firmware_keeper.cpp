#include "agent/definitions/firmware_keeper.hpp"

#include "agent/definitions/firmware_store.hpp"
#include "agent/definitions/libvirt_files.hpp"
#include "agent/process/background_call.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/wall_time.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using definitions::FirmwareBoot;
using definitions::FirmwareView;

std::vector<FirmwareFile> copied_files(const DefinitionPlaces& p, const std::string& definition) {
  std::vector<FirmwareFile> files;
  if (p.copies_firmware) files = firmware_files(definition);
  for (FirmwareFile& file : files) file.path.insert(0, p.root);
  return files;
}

NodeSet answering_nodes(const TakenCensus& t) {
  NodeSet nodes;
  for (const NodeId n : t.census.nodes) {
    if (t.looks[index(n)].seen != Seen::unknown) nodes = nodes.with(n);
  }
  return nodes;
}

// Empty: there is none.
std::string obstacle_to_copy(const DefinitionPlaces& p) {
  if (p.is_unconnected) return "peer_uri is none";
  if (p.may_send_secrets) return {};
  return "peer_uri is not encrypted: use TLS (xvm certificates), or set copy_firmware_state=always";
}

// What the nodes have of one file.
class FirmwareCensus {
 public:
  FirmwareCensus(const DefinitionPlaces& p, FirmwareFile file, NodeSet nodes)
      : p_(p), file_(std::move(file)), store_(p, file_.part) {
    const auto began = std::chrono::steady_clock::now();
    auto notice = in_background([store = store_] { return store.notice(); });
    std::map<NodeId, std::future<std::optional<FirmwareRecord>>> asked;
    for (const NodeId n : nodes)
      asked[n] = in_background([store = store_, n] { return store.record_on(n); });
    for (auto& [n, question] : asked) {
      const auto timeout = n == p.self ? p.patience.needed : p.patience.peers;
      if (auto record = answer_by(question, began + timeout).value_or(std::nullopt))
        records_.emplace_back(n, std::move(*record));
    }
    std::ranges::sort(records_, std::greater(), [&](const auto& one) {
      return std::pair(one.second.version.stamp, one.first == p.self);
    });
    newest_ = answer_by(notice, began + p.patience.delivery).value_or(FirmwareRecord{});
    if (!records_.empty() && records_.front().second.version.stamp >= newest_.version.stamp)
      newest_ = records_.front().second;
  }

  std::string save(bool is_home, bool executes) const {
    // Without what this node has saved before, any file would pass for the first.
    if (!has_answered(p_.self)) return "libvirt does not answer";
    const std::uint64_t now_ms = unix_time_ms();
    const FirmwareContent here = read_firmware_file(file_);
    if (!here.error.empty()) return here.error;
    const definitions::FirmwareVersion next = definitions::judge_firmware_save(
        {file_.part, newest_.version, here.version, is_home, executes}, now_ms);
    if (next.stamp == 0) return {};
    return deliver({next, next == newest_.version ? newest_.node : p_.name_of(p_.self)},
                   here.bytes);
  }

  void prepare_boot(const TakenCensus& t, bool writes, FirmwareLack& lack) const {
    std::string& failure = file_.is_tpm() ? lack.refusal : lack.warning;
    const FirmwareContent here = answer_within(p_.patience.peers, [file = file_] {
                                   return read_firmware_file(file);
                                 }).value_or(FirmwareContent{.error = file_.path + " hangs"});
    if (!here.error.empty()) return add_clause(failure, here.error);
    FirmwareView view{file_.part, newest_.version, here.version, t.newest.version.home == p_.self};
    const bool is_unknown = newest_.version.stamp == 0 && here.bytes.empty();
    const NodeId other = is_unknown ? node_with_file(t.newest.version) : NodeId::none;
    view.may_be_elsewhere = other != NodeId::none;
    if (judge_firmware_boot(view) == FirmwareBoot::as_it_is) return;
    const auto [record, bytes] = fetch();
    view.can_fetch_older = !bytes.empty();
    view.can_fetch = !bytes.empty() && record.version.content == newest_.version.content;
    if (writes && judge_firmware_boot(view) == FirmwareBoot::restore)
      add_clause(failure, replace(here.bytes, bytes).text);
    if (!view.can_fetch)
      add_clause(failure, describe_lack(is_unknown ? p_.name_of(other) : newest_.node));
  }

  void review_copies(NodeId home, std::map<NodeId, FirmwareLack>& lacks) const {
    constexpr std::uint64_t delivery_ms = 5'000;
    const definitions::FirmwareVersion& newest = newest_.version;
    const bool is_on_its_way = unix_time_ms() - newest.stamp < delivery_ms;
    const std::string obstacle = obstacle_to_copy(p_);
    const auto has_copy = [&](const auto& one) {
      return one.first != home && !one.second.chunks.empty() &&
             (one.second.version.content == newest.content || is_on_its_way);
    };
    if ((newest.stamp != 0 && newest.content == 0) || std::ranges::any_of(records_, has_copy))
      return;
    if (may_be_shared(file_)) return;
    for (const auto& [n, record] : records_) {
      if (n == home) continue;
      add_clause(file_.is_tpm() ? lacks[n].refusal : lacks[n].warning,
                 fmt::format("that node has no copy of its current {}{}", file_.name(),
                             obstacle.empty() ? " yet" : ", because " + obstacle));
    }
  }

  Checked<std::string> accept_loss() const {
    auto [record, bytes] = fetch();
    const auto saved_s = static_cast<std::time_t>(record.version.stamp / 1'000);
    record = {{std::max(unix_time_ms(), newest_.version.stamp + 1), record.version.content},
              p_.name_of(p_.self)};
    if (std::string error = deliver(record, bytes);
        store_.record_on(p_.self).value_or(FirmwareRecord{}).version != record.version) {
      return Problem{.text = std::move(error)};
    }
    return bytes.empty() ? "a blank TPM, or with an old one that its node still has"
                         : "its TPM as it was at " + wall_time_text(saved_s);
  }

 private:
  bool has_answered(NodeId node) const {
    return std::ranges::any_of(records_, [&](const auto& one) { return one.first == node; });
  }

  // Where the guest may have run before it was protected, or under a release that copies nothing.
  NodeId node_with_file(const definitions::Version& version) const {
    const NodeId home = version.home;
    if (home != NodeId::none && version.has_run() && !has_answered(home)) return home;
    for (const auto& [n, record] : records_) {
      const auto reads = [there = p_.at(n), path = file_.path] { return there->can_read(path); };
      if (n != p_.self && answer_within(p_.patience.peers, reads).value_or(true)) return n;
    }
    return NodeId::none;
  }

  // The newest that is whole.
  std::pair<FirmwareRecord, std::string> fetch() const {
    for (const auto& one : records_) {
      if (one.second.chunks.empty()) continue;
      std::string bytes = answer_within(p_.patience.delivery, [store = store_, one] {
                            return store.content_on(one.first, one.second);
                          }).value_or("");
      if (!bytes.empty()) return {one.second, std::move(bytes)};
    }
    return {};
  }

  // What was here may have the last second of a run, and is kept for people.
  FileStatus replace(const std::string& before, const std::string& bytes) const {
    if (before == bytes) return {};
    if (const OpenedFolder own = p_.own().create(); own.status && !before.empty())
      (void)own.folder.replace(fmt::format("replaced.{}", to_text(file_.part)), before);
    return write_firmware_file(file_, bytes);
  }

  std::string describe_lack(const std::string& holder) const {
    const std::string obstacle = obstacle_to_copy(p_);
    const std::string lack =
        fmt::format("{} cannot fetch its current {} from {}{}", p_.name_of(p_.self), file_.name(),
                    holder, obstacle.empty() ? "" : ", because " + obstacle);
    if (!file_.is_tpm()) return lack + ". It boots with older or default ones";
    return fmt::format(
        "{}. Start it on {}; to boot with an older or blank TPM instead: xvm definition {} "
        "--accept-tpm-loss",
        lack, holder, shell_quoted(p_.resource));
  }

  // Whoever answers later is sent it all the same.
  std::string deliver(const FirmwareRecord& record, const std::string& bytes) const {
    const auto until = std::chrono::steady_clock::now() + p_.patience.delivery;
    std::map<NodeId, std::future<std::string>> calls;
    for (const NodeId n : p_.nodes.with(p_.self)) {
      calls[n] = in_background(
          [store = store_, n, record, bytes] { return store.keep_on(n, record, bytes); });
    }
    std::string errors;
    for (auto& [n, call] : calls) {
      const std::string error = answer_by(call, until).value_or("no response");
      if (error.empty()) continue;
      add_clause(errors,
                 fmt::format("cannot copy its {} to {}: {}", file_.name(), p_.name_of(n), error));
    }
    if (errors.empty() && !p_.is_unconnected) return {};
    (void)answer_within(p_.patience.delivery, [store = store_, record] {
      store.keep_notice(record);
      return true;
    });
    return errors;
  }

  const DefinitionPlaces& p_;
  FirmwareFile file_;
  FirmwareStore store_;
  std::vector<std::pair<NodeId, FirmwareRecord>> records_;  // the newest first
  FirmwareRecord newest_;
};

FirmwareLack prepare_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                              const std::string& definition, bool writes) {
  FirmwareLack lack;
  for (const FirmwareFile& file : copied_files(p, definition))
    FirmwareCensus(p, file, answering_nodes(t)).prepare_boot(t, writes, lack);
  return lack;
}

}  // namespace

std::string save_firmware(const DefinitionPlaces& p) {
  if (!p.copies_firmware) return {};
  StoredVersion stored = p.own().read().stored;
  if (stored.version.exists() && copied_files(p, stored.content.definition).empty()) return {};
  const Seen seen = classify(p.at(p.self)->observe(p.key).seen);
  // A migration may be writing the files, and more questions would prolong its downtime.
  if (seen == Seen::incomplete) return {};
  // `xvm protect` may have been typed on another node.
  if (!stored.version.exists() && seen == Seen::defined)
    stored = take_census(p, definitions::Occasion::watch, p.self).newest;
  std::string errors;
  for (const FirmwareFile& file : copied_files(p, stored.content.definition)) {
    if (seen == Seen::unknown) return "libvirt does not answer";
    if (seen != Seen::executing && change_mark_of(file.path).empty()) continue;
    const FirmwareCensus census(p, file, p.nodes.with(p.self));
    // What this node remembers of a guest that is not here may be from before it was fenced.
    const NodeId home =
        seen == Seen::executing
            ? stored.version.home
            : take_census(p, definitions::Occasion::watch, p.self).newest.version.home;
    add_clause(errors, census.save(home == p.self, seen == Seen::executing));
  }
  return errors;
}

FirmwareLack restore_firmware(const DefinitionPlaces& p, const TakenCensus& t,
                              const std::string& definition) {
  return prepare_firmware(p, t, definition, true);
}

FirmwareLack review_firmware_boot(const DefinitionPlaces& p, const TakenCensus& t,
                                  const std::string& definition) {
  return prepare_firmware(p, t, definition, false);
}

std::map<NodeId, FirmwareLack> review_firmware_copies(const DefinitionPlaces& p,
                                                      const TakenCensus& t, NodeId home) {
  std::map<NodeId, FirmwareLack> lacks;
  for (const FirmwareFile& file : copied_files(p, t.looks[index(home)].definition))
    FirmwareCensus(p, file, answering_nodes(t)).review_copies(home, lacks);
  return lacks;
}

Checked<std::string> accept_tpm_loss(const DefinitionPlaces& p, const TakenCensus& t,
                                     const std::string& definition) {
  if (review_firmware_boot(p, t, definition).refusal.empty())
    return Problem{.text = "this node lacks no TPM state of it; nothing was changed"};
  return FirmwareCensus(p, copied_files(p, definition).front(), answering_nodes(t)).accept_loss();
}

Called forget_firmware(Hypervisor& node, const DefinitionPlaces& p) {
  const Called tpm = FirmwareStore(p, definitions::FirmwarePart::tpm).forget_on(node);
  return tpm.outcome == CallOutcome::ok
             ? FirmwareStore(p, definitions::FirmwarePart::nvram).forget_on(node)
             : tpm;
}

}  // namespace xvm::agent
