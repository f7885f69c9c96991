#include "agent/guest/storage/storage_report.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <algorithm>
#include <iterator>

namespace xvm::agent {
namespace {

constexpr const char* report_file = ".storage";

std::string about_storage(const std::string& resource) {
  return resource.empty() ? "storage of this node" : "storage that " + resource + " waits for";
}

StorageReport report_in(const std::string& text) {
  const auto report = records::parse_record<StorageReport>(text);
  return report ? *report : StorageReport{};
}

}  // namespace

std::vector<StorageTrouble> StorageReport::of(const std::string& resource) const {
  std::vector<StorageTrouble> found;
  std::ranges::copy_if(troubles, std::back_inserter(found),
                       [&](const StorageTrouble& t) { return t.resource == resource; });
  return found;
}

StorageReport read_storage_report(const std::string& state_base) {
  const OpenedFolder opened = open_folder(state_base);
  return opened.status ? report_in(opened.folder.read(report_file).text) : StorageReport{};
}

bool write_storage_report(const std::string& state_base, const StorageReport& report) {
  const OpenedFolder opened = open_folder(state_base);
  const auto text = records::print_record(report);
  if (!opened.status || !text) return false;
  if (!report.troubles.empty()) return opened.folder.replace(report_file, *text).ok();
  const FileStatus removed = opened.folder.remove(report_file);
  return removed.ok() || removed.fault == FileFault::missing;
}

bool publish_storage_report(Hypervisor& own, const StorageReport& report,
                            const std::string& resource) {
  constexpr std::size_t most_troubles = 150;  // libvirt keeps 64 KiB
  const std::string about = about_storage(resource);
  StorageReport gravest = report;
  gravest.troubles.resize(std::min(report.troubles.size(), most_troubles));
  const auto text = records::print_record(gravest);
  const Called end = report.troubles.empty() || !text
                         ? own.forget_text(made_uuid(about))
                         : own.keep_text(made_uuid(about), about, *text);
  return end.outcome == CallOutcome::ok;
}

StorageReport ask_storage_report(Hypervisor& there, const std::string& resource) {
  return report_in(there.kept_text(made_uuid(about_storage(resource))).text);
}

}  // namespace xvm::agent
