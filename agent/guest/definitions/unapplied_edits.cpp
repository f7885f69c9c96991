#include "agent/guest/definitions/unapplied_edits.hpp"

#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/record_text.hpp"

#include <algorithm>

template <>
struct xvm::json::Shape<xvm::agent::UnappliedEdit> {
  using T = agent::UnappliedEdit;
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"found"sv, &T::found},
                                     Field{"definition"sv, &T::definition},
                                     Field{"was_adopted"sv, &T::was_adopted}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::UnappliedEdit> {
  static constexpr Schema schema{"unapplied-edit", 1, {}};
  static std::string fault_of(const agent::UnappliedEdit& edit) {
    return word_fault("node", edit.node);
  }
};

namespace xvm::agent {
namespace {

using Texts = std::vector<std::string>;
using std::chrono::steady_clock;

constexpr std::string_view edit_prefix = "edit.";

std::string file_of_edit(const std::string& node) { return std::string(edit_prefix) + node; }
std::string uuid_of_edit(const DefinitionPlaces& p) {
  return made_uuid("edit of guest " + p.key.uuid);
}

FileStatus write_edit(const VersionDirectory& directory, const std::string& node,
                      const std::string& text) {
  const OpenedFolder opened = directory.create();
  return opened.status ? opened.folder.replace(file_of_edit(node), text) : opened.status;
}

Texts edits_in(const VersionDirectory& directory) {
  Texts texts;
  const OpenedFolder opened = open_folder(directory.path());
  for (const std::string& name : opened.status ? opened.folder.list().names : Texts()) {
    if (name.starts_with(edit_prefix)) texts.push_back(opened.folder.read(name).text);
  }
  return texts;
}

std::string remove_edit(const VersionDirectory& directory, const std::string& node) {
  const OpenedFolder opened = open_folder(directory.path());
  const FileStatus status =
      opened.status ? opened.folder.remove(file_of_edit(node)) : opened.status;
  return status.fault == FileFault::missing ? "" : status.text;
}

}  // namespace

FileStatus keep_edit(const DefinitionPlaces& p, NodeId node, const std::string& definition,
                     bool was_adopted) {
  const std::string name = p.name_of(node);
  const auto text =
      records::print_record(UnappliedEdit{name, wall_time_text(), definition, was_adopted});
  if (!text) return {FileFault::other, text.error().text};
  auto shared = in_background([p, node, name, text = *text] {
    if (p.has_directory()) return write_edit(p.shared(), name, text).ok();
    const std::string about = "ha-xvm: unapplied edit of guest " + p.key.uuid;
    return p.at(node)->keep_text(uuid_of_edit(p), about, text).outcome == CallOutcome::ok;
  });
  if (answer_by(shared, steady_clock::now() + p.patience.delivery) == true) return {};
  return write_edit(p.own(), name, *text);
}

std::vector<UnappliedEdit> read_edits(const DefinitionPlaces& p) {
  const auto until = steady_clock::now() + p.patience.peers;
  std::vector<std::future<Texts>> asked;
  if (p.has_directory()) asked.push_back(in_background([p] { return edits_in(p.shared()); }));
  for (const NodeId n : p.has_directory() ? NodeSet() : p.nodes) {
    if (!p.at(n)) continue;
    asked.push_back(
        in_background([p, n] { return Texts{p.at(n)->kept_text(uuid_of_edit(p)).text}; }));
  }
  std::vector<UnappliedEdit> edits;
  const auto add = [&](const Texts& texts) {
    for (const std::string& text : texts) {
      if (auto edit = records::parse_record<UnappliedEdit>(text)) edits.push_back(std::move(*edit));
    }
  };
  add(edits_in(p.own()));
  for (auto& question : asked) add(answer_by(question, until).value_or(Texts()));
  std::ranges::stable_sort(edits, std::greater(), &UnappliedEdit::found);
  return edits;
}

std::vector<UnappliedEdit> open_edits(const DefinitionPlaces& p, const TakenCensus& t,
                                      const std::vector<UnappliedEdit>& kept) {
  std::vector<UnappliedEdit> edits;
  definitions::Census c = t.census;
  c.occasion = definitions::Occasion::save;
  for (const NodeId n : c.nodes) {
    if (c.found[index(n)].seen != Seen::defined) continue;
    c.node = n;
    const definitions::Ruling r = rule(c);
    if (r.standing != definitions::Standing::edit || r.current.mark == c.found[index(n)].mark)
      continue;
    edits.push_back({p.name_of(n), "", t.looks[index(n)].definition});
  }
  const definitions::Version& v = t.newest.version;
  for (const UnappliedEdit& edit : kept) {
    const definitions::Mark mark = mark_of_definition(edit.definition);
    const bool has_applied = mark == v.mark || (edit.was_adopted && v.supersedes_text(mark));
    if (!has_applied && std::ranges::count(edits, edit.node, &UnappliedEdit::node) == 0)
      edits.push_back(edit);
  }
  return edits;
}

std::string forget_edit(const DefinitionPlaces& p, const UnappliedEdit& edit) {
  auto shared = in_background([p, name = edit.node]() -> std::string {
    if (p.has_directory()) return remove_edit(p.shared(), name);
    const auto node = p.names.id_of(name);
    if (!node || !p.at(*node)) return {};
    const Called end = p.at(*node)->forget_text(uuid_of_edit(p));
    return end.outcome == CallOutcome::ok ? "" : end.detail;
  });
  return remove_edit(p.own(), edit.node) +
         answer_by(shared, steady_clock::now() + p.patience.needed).value_or("no response");
}

}  // namespace xvm::agent
