#include "agent/guest/inspection/competing_services.hpp"

#include "agent/guest/inspection/inspection.hpp"

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <string_view>

namespace xvm::agent {

namespace {

constexpr std::string_view blanks = " \t\r";

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::string value_of(std::string_view raw) {
  const std::string_view value = trimmed(raw);
  if (!value.empty() && (value.front() == '"' || value.front() == '\'')) {
    const std::size_t end = value.find(value.front(), 1);
    return std::string(end == std::string_view::npos ? value : value.substr(1, end - 1));
  }
  return std::string(trimmed(value.substr(0, value.find('#'))));
}

}  // namespace

std::optional<std::string> setting_in(std::string_view text, std::string_view key) {
  std::optional<std::string> found;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    std::string_view line = trimmed(text.substr(0, end));
    if (line.starts_with("export ") || line.starts_with("export\t")) line.remove_prefix(7);
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos || trimmed(line.substr(0, equals)) != key) continue;
    found = value_of(line.substr(equals + 1));
  }
  return found;
}

namespace {

namespace fs = std::filesystem;

// A link counts even when what it names is not there (yet).
bool is_linked(const fs::path& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error));
}

bool is_masked(const std::string& root, const std::string& unit) {
  std::error_code error;
  return fs::read_symlink(root + "/etc/systemd/system/" + unit, error) == "/dev/null";
}

// "multi-user.target.wants" and its like.
std::string systemd_link(const std::string& root, const std::string& unit) {
  for (const std::string folder :
       {"/etc/systemd/system", "/lib/systemd/system", "/usr/lib/systemd/system"}) {
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(root + folder, error)) {
      const std::string name = entry.path().filename().string();
      const std::string kind = entry.path().extension().string();
      if (kind != ".wants" && kind != ".requires") continue;
      if (is_linked(entry.path() / unit)) return fmt::format("{}/{}/{}", folder, name, unit);
    }
  }
  return {};
}

// S, two digits, the service.
bool is_start_link(std::string_view name, std::string_view service) {
  return name.size() == 3 + service.size() && name.front() == 'S' &&
         std::all_of(name.begin() + 1, name.begin() + 3,
                     [](unsigned char c) { return std::isdigit(c) != 0; }) &&
         name.substr(3) == service;
}

std::string init_link(const std::string& root, const std::string& service) {
  for (const char level : {'2', '3', '4', '5'}) {
    for (const std::string& folder :
         {fmt::format("/etc/rc{}.d", level), fmt::format("/etc/rc.d/rc{}.d", level)}) {
      std::error_code error;
      for (const fs::directory_entry& entry : fs::directory_iterator(root + folder, error)) {
        const std::string name = entry.path().filename().string();
        if (is_start_link(name, service)) return folder + "/" + name;
      }
    }
  }
  return {};
}

}  // namespace

std::string boot_service_link(const std::string& root, const std::string& service) {
  const std::string unit = service + ".service";
  if (is_masked(root, unit)) return {};
  const std::string link = systemd_link(root, unit);
  return link.empty() ? init_link(root, service) : link;
}

DiskLock disk_lock(const std::string& uri, const std::string& root) {
  if (is_toolstack(uri)) return {};  // Xen's own locks are the disks' scripts
  if (!is_qemu(uri) && !is_xen(uri)) return {};
  const std::string name = is_xen(uri) ? "/etc/libvirt/libxl.conf" : "/etc/libvirt/qemu.conf";
  const TextFile file = read_text_file(root + name);
  if (file.error && !file.missing) return {.trouble = why_not_read(file)};
  // libvirt's default is no lock manager.
  const std::string manager = setting_in(file.text, "lock_manager").value_or("nop");
  if (manager == "sanlock") return {};
  if (manager == "lockd") {
    const TextFile own = read_text_file(root + name.substr(0, name.rfind('.')) + "-lockd.conf");
    const auto is_set = [&](const char* key) { return setting_in(own.text, key).has_value(); };
    return {.lacks_lockspace = (!own.error || own.missing) && !is_set("file_lockspace_dir") &&
                               !is_set("lvm_lockspace_dir") && !is_set("scsi_lockspace_dir")};
  }
  return {.missing = fmt::format("libvirt locks no disks (lock_manager in {} is '{}'): set it to "
                                 "\"lockd\" or \"sanlock\" on every node",
                                 name, manager)};
}

namespace {

namespace fs = std::filesystem;

// Debian has /etc/default, Red Hat and SUSE have /etc/sysconfig. Empty: neither is there.
std::string settings_of(const std::string& root, const std::string& service, Report& report) {
  for (const char* folder : {"/etc/default/", "/etc/sysconfig/"}) {
    TextFile file = read_text_file(root + folder + service);
    if (!file.error) return std::move(file.text);
    if (!file.missing) report.remark(why_not_read(file));
  }
  return {};
}

bool is_there(const std::string& path) {
  std::error_code error;
  return fs::exists(path, error);
}

// Whether guests of the cluster have left before other services end those that still run: systemd
// takes this host down, and the package's order for Pacemaker is in force (50-ha-xvm.conf).
bool cluster_goes_first(const std::string& root) {
  const bool has_pacemaker = is_there(root + "/usr/lib/systemd/system/pacemaker.service") ||
                             is_there(root + "/lib/systemd/system/pacemaker.service");
  return has_pacemaker && is_there(root + "/run/systemd/system") &&
         is_there(root + "/usr/lib/systemd/system/pacemaker.service.d/50-ha-xvm.conf");
}

// What libvirt-guests does when its settings are silent: distributions differ, and write it at the
// head of the script, before the first function.
std::string defaults_of_libvirt_guests(const std::string& root) {
  for (const char* script : {"/usr/libexec/libvirt-guests.sh", "/usr/lib/libvirt/libvirt-guests.sh",
                             "/usr/lib64/libvirt/libvirt-guests.sh"}) {
    const TextFile file = read_text_file(root + script);
    if (!file.error) return file.text.substr(0, file.text.find("()"));
  }
  return "ON_BOOT=start\nON_SHUTDOWN=suspend\n";
}

// Empty: this entry of the auto folder is not our domain. Else why it may be.
std::string claim_of(const fs::path& entry, const DefinitionFacts* facts) {
  const std::string name = entry.filename().string();
  const TextFile file = read_text_file(entry.string());
  if (file.error) return fmt::format("{} (not readable)", name);
  const DefinitionReading reading = read_any_definition(file.text);
  if (!reading) return fmt::format("{} ({})", name, reading.error());
  const bool same_uuid = facts != nullptr && !facts->uuid.empty() && facts->uuid == reading->uuid;
  const bool same_name = facts != nullptr && facts->name == reading->name;
  return facts == nullptr || same_uuid || same_name ? name : std::string{};
}

void check_auto_folder(const InspectionInput& input, const std::string& folder,
                       const DefinitionFacts* facts, Report& report) {
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(input.root + folder, error)) {
    const std::string name = entry.path().filename().string();
    if (name.front() == '.') continue;  // the service's "*" passes over them
    const std::string claim = claim_of(entry.path(), facts);
    if (claim.empty()) continue;
    report.add(
        Finding::xendomains,
        fmt::format("xendomains starts {}/{} at boot outside the cluster's control: remove it "
                    "from there",
                    folder, claim));
  }
}

}  // namespace

void check_libvirt_guests(const InspectionInput& input, Report& report) {
  const std::string link = boot_service_link(input.root, "libvirt-guests");
  if (link.empty()) return;
  const std::string settings = defaults_of_libvirt_guests(input.root) + "\n" +
                               settings_of(input.root, "libvirt-guests", report);
  const bool starts = setting_in(settings, "ON_BOOT").value_or("") != "ignore";
  const bool ends = !cluster_goes_first(input.root);
  if (!starts && !ends) return;
  const bool only_asks = setting_in(settings, "ON_SHUTDOWN").value_or("") == "shutdown";
  const char* end = only_asks ? "shut down" : "save";
  report.add(Finding::libvirt_guests,
             fmt::format("libvirt-guests is enabled ({}) and may {} guests behind the cluster's "
                         "back: systemctl disable libvirt-guests (without --now, which would {} "
                         "them){}",
                         link,
                         starts && ends ? fmt::format("start and {}", end)
                         : starts       ? "start"
                                        : end,
                         end, ends ? "" : ", or set ON_BOOT=ignore"));
}

void check_auto_shutdown(const InspectionInput& input, Report& report) {
  if (is_toolstack(input.uri)) return;
  const std::string name = is_xen(input.uri) ? "/etc/libvirt/libxl.conf" : "/etc/libvirt/qemu.conf";
  const TextFile file = read_text_file(input.root + name);  // who cannot read it says so elsewhere
  std::string found;
  for (const char* key :
       {"auto_shutdown_try_save", "auto_shutdown_try_shutdown", "auto_shutdown_poweroff"}) {
    const std::string whose = setting_in(file.text, key).value_or("none");
    if (whose != "none") found += fmt::format("{}{}", found.empty() ? "" : ", ", key);
  }
  if (found.empty()) return;
  const bool restores = setting_in(file.text, "auto_shutdown_restore").value_or("1") != "0";
  report.add(
      restores ? Finding::autostart : Finding::libvirt_guests,
      fmt::format("libvirt itself stops guests as soon as the host begins to shut down, while "
                  "the cluster is migrating them{}: set {} to \"none\" in {}",
                  restores ? ", and starts them again at boot outside the cluster's control" : "",
                  found, name));
}

void check_xendomains(const InspectionInput& input, const DefinitionFacts* facts, Report& report) {
  const std::string link = boot_service_link(input.root, "xendomains");
  if (link.empty()) return;
  const std::string settings = settings_of(input.root, "xendomains", report);
  check_auto_folder(input, setting_in(settings, "XENDOMAINS_AUTO").value_or("/etc/xen/auto"), facts,
                    report);
  if (cluster_goes_first(input.root)) return;
  const bool restores = setting_in(settings, "XENDOMAINS_RESTORE").value_or("") == "true";
  const std::string saved = setting_in(settings, "XENDOMAINS_SAVE").value_or("");
  if (!restores || saved.empty()) return;
  report.add(
      Finding::xendomains,
      fmt::format("xendomains is enabled ({}), saves all guests to {} at shutdown and restores "
                  "them at boot: set XENDOMAINS_SAVE= and XENDOMAINS_RESTORE=false",
                  link, saved));
}

}  // namespace xvm::agent
