#include "agent/guest/definitions/firmware_census.hpp"

#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

std::int64_t lead_of_clock(const FirmwareReplies& replies, NodeId node) {
  const auto reply = replies.find(node);
  return reply != replies.end() && reply->second ? reply->second->lead_ms : 0;
}

}  // namespace

NodeSet answering_nodes(const TakenCensus& t) {
  NodeSet nodes;
  for (const NodeId n : t.census.nodes) {
    if (t.looks[index(n)].seen != Seen::unknown) nodes = nodes.with(n);
  }
  return nodes;
}

std::string obstacle_to_copy(const DefinitionPlaces& p) {
  if (!p.copies_firmware) return "copy_firmware_state is never";
  if (p.is_unconnected) return "peer_uri is none";
  if (p.may_send_secrets) return {};
  return "peer_uri is not encrypted: change it to TLS (see xvm certificates), or set "
         "copy_firmware_state=always";
}

FirmwareCensus::FirmwareCensus(const DefinitionPlaces& p, FirmwareFile file, NodeSet nodes)
    : p_(p), file_(std::move(file)), store_(p, file_) {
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

bool FirmwareCensus::has_answered(NodeId node) const {
  return std::ranges::any_of(records_, [&](const auto& one) { return one.first == node; });
}

definitions::FirmwareView FirmwareCensus::view(NodeId node, NodeId home,
                                               const FirmwareReplies& replies,
                                               std::size_t position) const {
  definitions::FirmwareView view{file_.part, newest_.version, node, home};
  // The times of files are compared with one that the version's writer has taken.
  const std::int64_t writer =
      lead_of_clock(replies, p_.names.id_of(newest_.node).value_or(NodeId::none));
  for (const auto& [n, reply] : replies) {
    if (!reply || reply->files[position].content == 0) continue;
    view.files[index(n)] = reply->files[position];
    view.files[index(n)].stamp += static_cast<std::uint64_t>(writer - lead_of_clock(replies, n));
    if (std::ranges::count(reply->leftovers, file_.part) > 0)
      view.leftovers = view.leftovers.with(n);
  }
  return view;
}

NodeId FirmwareCensus::other_node_with_file(NodeId node,
                                            const definitions::Version& version) const {
  const NodeId home = version.home;
  if (home != NodeId::none && version.has_run() && !has_answered(home)) return home;
  for (const auto& [n, record] : records_) {
    const auto reads = [there = p_.at(n), path = file_.path] { return there->can_read(path); };
    if (n != node && answer_within(p_.patience.peers, reads).value_or(true)) return n;
  }
  return NodeId::none;
}

std::pair<FirmwareRecord, std::string> FirmwareCensus::fetch() const {
  for (const auto& one : records_) {
    if (one.second.chunks.empty()) continue;
    std::string bytes = answer_within(p_.patience.delivery, [store = store_, one] {
                          return store.content_on(one.first, one.second);
                        }).value_or("");
    if (!bytes.empty()) return {one.second, std::move(bytes)};
  }
  return {};
}

std::string FirmwareCensus::deliver(const FirmwareRecord& record, const std::string& bytes) const {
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

std::string FirmwareCensus::describe_rival(const definitions::FirmwareView& view) const {
  return fmt::format(
      "the file of its {0} on {1} has changed since the guest ran. To use that file, run on {1}: "
      "xvm definition {2} --use-firmware; otherwise delete {3} there",
      file_.name(), p_.name_of(node_with_rival_file(view)), shell_quoted(p_.resource), file_.path);
}

}  // namespace xvm::agent
