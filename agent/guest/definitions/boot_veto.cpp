#include "agent/guest/definitions/boot_veto.hpp"

#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <set>

namespace xvm::agent {
namespace {

using definitions::Kinship;

std::string with_time(const std::string& path, std::int64_t modified_ns) {
  if (modified_ns == 0) return path;
  return fmt::format("{} (last written {})", path, wall_time_text(modified_ns / 1'000'000'000));
}

std::string describe_doubt(const ImageInDoubt& doubt) {
  const std::string image =
      with_time(doubt.image.path.empty() ? "a network disk" : doubt.image.path, doubt.modified_ns);
  const std::string disk = with_time(doubt.instead_of.empty() ? doubt.image.disk : doubt.instead_of,
                                     doubt.disk_modified_ns);
  switch (doubt.kinship) {
    case Kinship::overlay: return fmt::format("{} is an unknown, newer overlay on {}", image, disk);
    case Kinship::backing:
      return fmt::format("{} is newer than its overlay {}, as during or after a block commit",
                         image, disk);
    case Kinship::copy: break;
  }
  return fmt::format("a block copy of {} to {} was in progress", disk, image);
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
  const std::string found = fmt::format("{}", fmt::join(findings, "; "));
  const std::string use_image = command + options_for(doubts, definition);
  if (doubts.front().kinship == Kinship::overlay) {
    return fmt::format("{}. To boot from the overlay: {}; to ignore it: {} --use-stored", found,
                       use_image, command);
  }
  const bool is_clear = std::ranges::all_of(doubts, &ImageInDoubt::is_outdated);
  return fmt::format("{}. {}: {} --use-stored; only if it had pivoted: {}{}", found,
                     is_clear ? "The source was written later, so the job had not pivoted"
                              : "If the job had not pivoted yet",
                     command, use_image, is_clear ? " --force" : "");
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
  return answer_within(p.patience.needed, [question, definition, own = p.at(p.self)]() mutable {
    for (WritableDisk& disk : disks_written_by(definition)) {
      if (own && !disk.pool.empty()) disk.image.path = own->path_of({disk.pool, disk.volume});
      question.disks.push_back(std::move(disk.image));
    }
    return images_in_doubt(question);
  });
}

BootVeto veto_of_boot(const DefinitionPlaces& p, const TakenCensus& t,
                      const definitions::Ruling& r) {
  const std::string command = "xvm definition " + shell_quoted(p.resource);
  if (r.veto == Reason::admin_unreadable) return {r.veto, t.trouble};
  if (r.veto == Reason::definition_outdated && r.holder != NodeId::none &&
      proves_inactive(t.census.found[index(r.holder)].seen) && !r.current.has_run() &&
      t.census.notice == definitions::Notice{}) {
    return {r.veto, fmt::format("{} has a definition with other disks, and no record tells "
                                "which the guest used last. Choose with: {} --use FILE",
                                p.name_of(r.holder), command)};
  }
  if (r.veto == Reason::definition_outdated) {
    const std::string where =
        r.holder == NodeId::none
            ? fmt::format(
                  "cannot read the current definition{}{}. Bring back the node where the guest "
                  "last ran",
                  t.trouble.empty() ? "" : ": ", t.trouble)
            : fmt::format(
                  "the current definition is on {0}, and this node cannot fetch it. Bring "
                  "{0} back",
                  p.name_of(r.holder));
    return {r.veto, fmt::format("{0}, or supply it with: {1} --use FILE; to discard the later "
                                "changes: {1} --use-stored",
                                where, command)};
  }
  const bool is_unconfirmed = r.veto == Reason::change_unconfirmed;
  if (!is_unconfirmed && !r.inspects_storage) return {r.veto};
  const std::string& definition = definition_of(t, r);
  if (is_unconfirmed && r.holder == NodeId::none) {
    return {r.veto, fmt::format("no record tells which disks the guest used last. If those are "
                                "{0}: {1} --use-stored; otherwise: {1} --use FILE",
                                list_of_disks(disks_written_by(definition)), command)};
  }
  const auto doubts = inspect_storage(p, t.newest, definition);
  const std::string advice =
      doubts && !doubts->empty() ? advice_on(*doubts, definition, command) : "";
  if (is_unconfirmed) {
    const std::string by_hand =
        fmt::format("if the command left it on {0}: {1} --use-stored; otherwise: {1} --use FILE",
                    list_of_disks(disks_written_by(definition)), command);
    return {r.veto, fmt::format("{0} failed during xvm change or lost its records, so the guest's "
                                "disks are not known. Bring {0} back, or decide: {1}",
                                p.name_of(r.holder), advice.empty() ? by_hand : advice)};
  }
  if (!doubts) {
    return {Reason::disk_in_doubt,
            "cannot check for newer images: the guest's storage is not responding"};
  }
  return {advice.empty() ? Reason::none : Reason::disk_in_doubt, advice};
}

}  // namespace xvm::agent
