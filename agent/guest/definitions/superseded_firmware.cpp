#include "agent/guest/definitions/superseded_firmware.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
struct SupersededList {
  std::vector<SupersededFile> files{};
};
}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::SupersededList> {
  static constexpr std::tuple fields{Field{"files"sv, &agent::SupersededList::files}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::SupersededList> {
  static constexpr Schema schema{"superseded-firmware", 1, {}};
  static std::string fault_of(const agent::SupersededList&) { return {}; }
};

namespace xvm::agent {
namespace {

std::string name_of_list(const std::string& uuid) { return "ha-xvm-superseded." + uuid; }

Checked<std::vector<SupersededFile>> listed_on(Hypervisor& node, const std::string& uuid) {
  const KeptText kept = node.kept_text(made_uuid(name_of_list(uuid)));
  if (kept.outcome == CallOutcome::unknown) return Problem{.text = kept.detail};
  return records::parse_record<SupersededList>(kept.text).value_or({}).files;
}

}  // namespace

std::string superseded_name(definitions::FirmwarePart part, const std::string& bytes) {
  return fmt::format("superseded.{}.{:016x}", to_text(part), digest_of(bytes));
}

std::vector<SupersededFile>::const_iterator choose_superseded(
    const std::vector<SupersededFile>& files, definitions::FirmwarePart part) {
  auto chosen = files.end();
  for (auto one = files.begin(); one != files.end(); ++one) {
    if (one->part == part && (chosen == files.end() || !chosen->is_guests_own)) chosen = one;
  }
  return chosen;
}

Checked<SupersededFile> keep_superseded(const DefinitionPlaces& p, definitions::FirmwarePart part,
                                        const std::string& bytes, bool is_guests_own) {
  const std::string name = superseded_name(part, bytes);
  const OpenedFolder own = p.own().create();
  if (const FileStatus kept = own.status ? own.folder.replace(name, bytes) : own.status; !kept)
    return Problem{.text = kept.text};
  const SupersededFile file{part, own.folder.path() + "/" + name, is_guests_own};
  if (!p.at(p.self))
    return Problem{.text = "cannot list " + file.path + ": libvirt does not answer"};
  const auto listed = listed_on(*p.at(p.self), p.key.uuid);
  std::vector<SupersededFile> files = listed.value_or({});
  if (std::ranges::count(files, file) == 0) files.push_back(file);
  const Called end = listed ? relist_superseded(*p.at(p.self), p.key.uuid, files)
                            : Called{CallOutcome::unknown, listed.error().text};
  if (end.outcome == CallOutcome::ok) return file;
  return Problem{.text = fmt::format("cannot list {}: {}", file.path, end.detail)};
}

std::map<NodeId, std::vector<SupersededFile>> list_superseded(const DefinitionPlaces& p,
                                                              NodeSet nodes) {
  const auto until = std::chrono::steady_clock::now() + p.patience.peers;
  std::map<NodeId, std::future<std::vector<SupersededFile>>> asked;
  for (const NodeId n : nodes) {
    if (!p.at(n)) continue;
    asked[n] = in_background(
        [node = p.at(n), uuid = p.key.uuid] { return listed_on(*node, uuid).value_or({}); });
  }
  std::map<NodeId, std::vector<SupersededFile>> lists;
  for (auto& [n, question] : asked) {
    if (auto files = answer_by(question, until); files && !files->empty()) lists[n] = *files;
  }
  return lists;
}

Called relist_superseded(Hypervisor& node, const std::string& uuid,
                         const std::vector<SupersededFile>& files) {
  const std::string name = name_of_list(uuid);
  if (files.empty()) return node.forget_text(made_uuid(name));
  const auto text = records::print_record(SupersededList{files});
  if (!text) return {CallOutcome::refused, text.error().text};
  return node.keep_text(made_uuid(name), name, *text);
}

std::string describe_superseded(const DefinitionPlaces& p, NodeId node,
                                const SupersededFile& file) {
  const std::string_view what = FirmwareFile{file.part}.name();
  return fmt::format(
      "{0}. The file is kept as {1} on {2}. To use it, stop the guest and run on {2}: xvm "
      "definition {3} --use-firmware; otherwise, on any node: xvm definition {3} "
      "--discard-firmware",
      file.is_guests_own
          ? fmt::format("it was started by hand without its {}", what)
          : fmt::format("it has run without the {} that somebody put on {}", what, p.name_of(node)),
      file.path, p.name_of(node), shell_quoted(p.resource));
}

std::vector<std::string> review_superseded(const DefinitionPlaces& p, NodeSet nodes) {
  std::vector<std::string> warnings;
  for (const auto& [n, files] : list_superseded(p, nodes)) {
    for (const SupersededFile& file : files) warnings.push_back(describe_superseded(p, n, file));
  }
  return warnings;
}

Checked<std::string> discard_superseded(const DefinitionPlaces& p, NodeSet nodes) {
  std::vector<std::string> paths;
  for (const auto& [n, files] : list_superseded(p, nodes)) {
    const Called end = answer_within(p.patience.needed, [node = p.at(n), uuid = p.key.uuid] {
                         return relist_superseded(*node, uuid, {});
                       }).value_or(Called{CallOutcome::unknown, "no response"});
    if (end.outcome != CallOutcome::ok)
      return Problem{.text = fmt::format("libvirt on {}: {}", p.name_of(n), end.detail)};
    for (const SupersededFile& file : files) paths.push_back(file.path + " on " + p.name_of(n));
  }
  if (!paths.empty()) return fmt::format("{}", fmt::join(paths, " and "));
  return Problem{.text = "no node that answers keeps unused TPM state or UEFI variables of it"};
}

}  // namespace xvm::agent
