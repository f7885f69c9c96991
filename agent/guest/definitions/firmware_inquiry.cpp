#include "agent/guest/definitions/firmware_inquiry.hpp"

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/firmware_store.hpp"
#include "agent/guest/definitions/foreign_firmware.hpp"
#include "agent/guest/definitions/tpm_format.hpp"
#include "agent/hypervisor/service_call.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/text/json_parse.hpp"

#include <fmt/format.h>

#include <filesystem>

template <>
struct xvm::json::Shape<xvm::agent::FirmwareRequest> {
  using T = agent::FirmwareRequest;
  static constexpr std::tuple fields{
      Field{"uuid"sv, &T::uuid},       Field{"files"sv, &T::files},
      Field{"install"sv, &T::install}, Field{"asks_format"sv, &T::asks_format},
      Field{"current"sv, &T::current}, Field{"state_base"sv, &T::state_base}};
};
template <>
struct xvm::json::Shape<xvm::agent::FirmwareReply> {
  using T = agent::FirmwareReply;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{
      Field{"files"sv, &T::files},           Field{"now_ms"sv, &T::now_ms},
      Field{"tpm_format"sv, &T::tpm_format}, Field{"readable_format"sv, &T::readable_format},
      Field{"leftovers"sv, &T::leftovers},   Field{"superseded"sv, &T::superseded}};
};

namespace xvm::agent {
namespace {

// Returns why it failed.
std::string install_own_copy(const DefinitionPlaces& p, const FirmwareFile& file,
                             std::uint64_t content) {
  const FirmwareStore store(p, file);
  const FirmwareRecord record = store.record_on(p.self).value_or(FirmwareRecord{});
  const std::string bytes = store.content_on(p.self, record);
  if (bytes.empty() || record.version.content != content) return "it has no intact copy";
  if (!proves_inactive(classify(p.at(p.self)->observe(p.key).seen)))
    return "the guest may be active there";
  return write_firmware_file(file.below(p.root), bytes).text;
}

Checked<FirmwareReply> obey_firmware_request(const DefinitionPlaces& p,
                                             const FirmwareRequest& request) {
  if (request.install != 0 && !request.files.empty()) {
    std::string error = install_own_copy(p, request.files.front(), request.install);
    if (!error.empty()) return Problem{.text = std::move(error)};
  }
  FirmwareReply reply{.readable_format = request.asks_format ? readable_tpm_format() : 0};
  for (const FirmwareFile& file : request.files) {
    FirmwareContent found = read_firmware_file(file.below(p.root));
    if (!found.error.empty()) return Problem{.text = std::move(found.error)};
    if (found.mark != 0 && FirmwareStore(p, file).use_of(found) == definitions::FileUse::left)
      reply.leftovers.push_back(file.part);
    if (const std::size_t i = reply.files.size(); i < request.current.size()) {
      const auto kept = keep_foreign_file(p, file, found, request.current[i]);
      if (!kept) return kept.error();
      if (*kept) reply.superseded.push_back(**kept);
    }
    reply.files.push_back(found.version);
    if (file.is_tpm()) reply.tpm_format = tpm_format_of(found.bytes);
  }
  reply.now_ms = unix_time_ms();
  return reply;
}

Checked<FirmwareReply> send_firmware_request(const DefinitionPlaces& p, NodeId node,
                                             const FirmwareRequest& request,
                                             std::chrono::milliseconds timeout) {
  if (node == p.self) return obey_firmware_request(p, request);
  if (!p.at(node)) return Problem{.text = "no PEER_URI"};
  const std::uint64_t sent_ms = unix_time_ms();
  const Checked<std::string> text = p.at(node)->ask_service(
      firmware_topic, json::dump(request), static_cast<std::uint32_t>(timeout.count()));
  if (!text) return text.error();
  auto reply = json::parse<FirmwareReply>(*text);
  if (!reply || reply->files.size() != request.files.size())
    return Problem{.text = "cannot read the answer of the service ha-xvm; upgrade this node"};
  const std::uint64_t ours = std::min(std::max(reply->now_ms, sent_ms), unix_time_ms());
  reply->lead_ms = static_cast<std::int64_t>(reply->now_ms - ours);
  return std::move(*reply);
}

}  // namespace

FirmwareReplies ask_about_firmware(const DefinitionPlaces& p, NodeSet nodes,
                                   const FirmwareRequest& request,
                                   std::chrono::milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  std::map<NodeId, std::future<Checked<FirmwareReply>>> asked;
  for (const NodeId n : nodes)
    asked[n] = in_background([=] { return send_firmware_request(p, n, request, timeout); });
  FirmwareReplies replies;
  for (auto& [n, question] : asked)
    replies.emplace(n, answer_by(question, until).value_or(Problem{.text = "no response"}));
  return replies;
}

ForeignFiles keep_foreign_files(const DefinitionPlaces& p, NodeSet nodes, FirmwareRequest request,
                                std::chrono::milliseconds timeout) {
  request.state_base = std::filesystem::absolute(p.state_base).string().substr(p.root.size());
  ForeignFiles end;
  for (const auto& [n, reply] : ask_about_firmware(p, nodes, request, timeout)) {
    if (reply) {
      for (const SupersededFile& file : reply->superseded)
        add_clause(end.warning, describe_superseded(p, n, file));
      continue;
    }
    // Such a node has only its watcher.
    if (!p.at(n) || is_unserved(reply.error())) continue;
    for (const FirmwareFile& file : request.files) {
      const auto reads = [there = p.at(n), path = file.path] { return there->can_read(path); };
      if (!answer_within(p.patience.peers, reads).value_or(true)) continue;
      add_clause(end.refusal,
                 fmt::format("{0} on {1} may have been restored from a backup, and {1} cannot keep "
                             "a copy: {2}. Correct that, or move the file away",
                             file.path, p.name_of(n), reply.error().text));
    }
  }
  return end;
}

Checked<std::string> answer_about_firmware(std::shared_ptr<Hypervisor> own, const std::string& text,
                                           const std::string& root) {
  const auto request = json::parse<FirmwareRequest>(text);
  if (!request)
    return Problem{.text = "the service ha-xvm there cannot read the request; upgrade it"};
  const Checked<FirmwareReply> reply = obey_firmware_request(
      own_places(std::move(own), request->uuid, root + request->state_base, root), *request);
  if (!reply) return reply.error();
  return json::dump(*reply);
}

}  // namespace xvm::agent
