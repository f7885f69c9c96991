#include "agent/definitions/boot_veto.hpp"

#include "agent/process/background_call.hpp"
#include "agent/process/command_run.hpp"

#include <fmt/format.h>

#include <set>

namespace xvm::agent {
namespace {

using definitions::Kinship;

std::string describe_doubt(const ImageInDoubt& doubt) {
  const std::string& path = doubt.image.path;
  switch (doubt.kinship) {
    case Kinship::overlay:
      return fmt::format("{} is an unknown overlay on {}, and was written later", path,
                         doubt.instead_of);
    case Kinship::backing:
      return fmt::format("{} was written later than its overlay {}, as by a block commit", path,
                         doubt.instead_of);
    case Kinship::copy: break;
  }
  return fmt::format("a block copy of {} to {} was in progress",
                     doubt.instead_of.empty() ? doubt.image.disk : doubt.instead_of,
                     path.empty() ? "a network disk" : path);
}

// For each disk the image that was written last.
std::string options_for(const std::vector<ImageInDoubt>& doubts, const std::string& definition) {
  std::string options;
  std::set<std::string> disks;
  for (const ImageInDoubt& doubt : doubts) {
    if (!is_xml(definition) || doubt.image.path.empty()) return " --use FILE";
    if (disks.insert(doubt.image.disk).second) {
      options += " --use-image " + shell_quoted(doubt.image.path);
    }
  }
  return options;
}

std::string advice_on(const std::vector<ImageInDoubt>& doubts, const std::string& definition,
                      const std::string& command) {
  std::vector<std::string> findings;
  for (const ImageInDoubt& doubt : doubts) findings.push_back(describe_doubt(doubt));
  const bool is_overlay = doubts.front().kinship == Kinship::overlay;
  return fmt::format("{0}. If the guest {1}: {2}{3}; otherwise: {2} --use-stored",
                     fmt::join(findings, "; "),
                     is_overlay ? "wrote to the overlay" : "had pivoted to that image", command,
                     options_for(doubts, definition));
}

}  // namespace

const std::string& definition_of(const TakenCensus& t, const definitions::Ruling& r) {
  if (r.source == definitions::Source::hypervisor) return t.looks[index(r.from)].definition;
  return r.source == definitions::Source::file ? t.file : t.newest.content.definition;
}

std::optional<std::vector<ImageInDoubt>> inspect_storage(const DefinitionPlaces& p,
                                                         const StoredVersion& stored,
                                                         const std::string& definition) {
  constexpr std::uint64_t latest_ms = 9'000'000'000'000;  // what nanoseconds can hold
  const VersionContent& content = stored.content;
  StorageQuestion question{
      .copies = definition == content.definition ? content.copies : std::vector<DiskImage>(),
      .directories = content.directories,
      .backup_files = content.backup_files,
      .confirmed_ns =
          static_cast<std::int64_t>(std::min(stored.version.number.stamp, latest_ms)) * 1'000'000};
  auto asked = in_background([question, definition, own = p.at(p.self)]() mutable {
    for (WritableDisk& disk : disks_written_by(definition)) {
      if (own && !disk.pool.empty()) disk.image.path = own->path_of({disk.pool, disk.volume});
      question.disks.push_back(std::move(disk.image));
    }
    return images_in_doubt(question);
  });
  return answer_by(asked, std::chrono::steady_clock::now() + p.patience.needed);
}

BootVeto veto_of_boot(const DefinitionPlaces& p, const TakenCensus& t,
                      const definitions::Ruling& r) {
  const std::string command = "xvm definition " + shell_quoted(p.resource);
  if (r.veto == Reason::admin_unreadable) return {r.veto, t.trouble};
  if (r.veto == Reason::definition_outdated) {
    const std::string where =
        r.holder == NodeId::none
            ? fmt::format(
                  "the current definition cannot be read{}{}. Bring back the node where "
                  "the guest ran last",
                  t.trouble.empty() ? "" : ": ", t.trouble)
            : fmt::format(
                  "the current definition is on {0}, and this node cannot fetch it. Bring "
                  "{0} back",
                  p.name_of(r.holder));
    return {r.veto, fmt::format("{0}, or supply it with: {1} --use FILE; to give up the later "
                                "changes: {1} --use-stored",
                                where, command)};
  }
  const bool is_unconfirmed = r.veto == Reason::change_unconfirmed;
  if (!is_unconfirmed && !r.inspects_storage) return {r.veto};
  const std::string& definition = definition_of(t, r);
  const auto doubts = inspect_storage(p, t.newest, definition);
  const std::string advice =
      doubts && !doubts->empty() ? advice_on(*doubts, definition, command) : "";
  if (is_unconfirmed) {
    return {r.veto,
            fmt::format("{0} failed during xvm change, so the guest's disks are not known. Bring "
                        "{0} back, or decide: {1}",
                        p.name_of(r.holder),
                        advice.empty() ? fmt::format("check the disks that '{0}' prints; if they "
                                                     "are right: {0} --use-stored; otherwise: {0} "
                                                     "--use FILE",
                                                     command)
                                       : advice)};
  }
  if (!doubts) {
    return {Reason::disk_in_doubt,
            "the guest's storage does not answer, so it was not searched for newer images"};
  }
  return {advice.empty() ? Reason::none : Reason::disk_in_doubt, advice};
}

}  // namespace xvm::agent
