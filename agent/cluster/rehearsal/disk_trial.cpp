#include "agent/cluster/rehearsal/disk_trial.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/emulator_access.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_probe.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>

#include <filesystem>

namespace xvm::agent {
namespace {

// Returns why it failed.
std::string open_as(const EmulatorUser& user, const std::string& emulator,
                    const ReadOnlyDisk& disk) {
  const Descriptor commands =
      text_as_input(fmt::format("qemu-io {} \"read 0 512\"\nquit\n", disk.top_node));
  CommandOrder order{
      .program = "/usr/bin/setpriv",
      .words = {fmt::format("--reuid={}", user.uid), fmt::format("--regid={}", user.gid),
                "--init-groups", emulator, "-machine", "none", "-no-user-config", "-nodefaults",
                "-display", "none", "-monitor", "stdio"},
      .timeout_ms = 30'000,
      .input = commands.get()};
  order.words.insert(order.words.end(), disk.arguments.begin(), disk.arguments.end());
  const CommandRun run = run_command(order);
  const auto line_at = [](const std::string& text, std::size_t at) {
    return text.substr(at, text.find_first_of("\r\n", at) - at);
  };
  if (const std::size_t at = run.output.find("read failed: "); at != std::string::npos)
    return line_at(run.output, at);
  // QEMU repeats the whole option first.
  const std::size_t at = run.errors.rfind("}: ");
  return run.succeeded() || at == std::string::npos ? run.note : line_at(run.errors, at + 3);
}

}  // namespace

std::vector<TriedDisk> disks_to_try(const std::string& definition) {
  pugi::xml_document original;
  (void)original.load_buffer(definition.data(), definition.size());
  const pugi::xml_node guest = original.select_node("domain[@type='kvm' or @type='qemu']").node();
  std::vector<TriedDisk> disks;
  for (const pugi::xpath_node& found :
       guest.select_nodes("devices/disk[source[not(@startupPolicy='optional')]]"
                          "[@type='file' or @type='block' or @type='network' or @type='volume']")) {
    pugi::xml_document document;
    pugi::xml_node domain = document.append_child("domain");
    domain.append_copy(guest.attribute("type"));
    domain.append_child("name").text() = "ha-xvm-disk";
    domain.append_child("memory").text() = 32 * 1024;
    domain.append_child("os").append_copy(guest.child("os").child("type"));
    pugi::xml_node devices = domain.append_child("devices");
    const std::string emulator =
        devices.append_copy(guest.child("devices").child("emulator")).child_value();
    pugi::xml_node disk = devices.append_child("disk");
    disk.append_copy(found.node().attribute("type"));
    pugi::xml_node driver = disk.append_child("driver");
    for (const char* name : {"name", "type", "cache", "io"})
      driver.append_copy(found.node().child("driver").attribute(name));
    for (const char* name : {"source", "backingStore", "auth", "encryption"})
      disk.append_copy(found.node().child(name));
    pacemaker::with_attributes(disk.append_child("target"), {{"dev", "vda"}, {"bus", "virtio"}});
    disk.append_child("readonly");
    const std::string xml = pacemaker::to_raw_xml(domain);
    disks.push_back({"disk " + content_hash(xml),
                     found.node().child("target").attribute("dev").value(), emulator, xml});
  }
  return disks;
}

ReadOnlyDisk as_read_only(const std::string& command_line) {
  constexpr std::string_view option = " -blockdev '";
  constexpr std::string_view quote = R"('\'')";
  ReadOnlyDisk disk;
  for (std::size_t at = 0; (at = command_line.find(option, at)) != std::string::npos;) {
    std::string text;
    for (at += option.size(); at < command_line.size(); ++at) {
      const bool is_quote = command_line.compare(at, quote.size(), quote) == 0;
      if (command_line[at] == '\'' && !is_quote) break;
      text += command_line[at];
      if (is_quote) at += quote.size() - 1;
    }
    nlohmann::json node = nlohmann::json::parse(text, nullptr, false);
    if (!node.is_object()) return {};
    node.erase("auto-read-only");
    node.erase("pr-manager");
    node["read-only"] = node["force-share"] = true;
    if (node.contains("filename")) node["locking"] = "off";
    if (!node.contains("file")) disk.path = node.value("filename", "");
    disk.needs_secret |= text.find("-secret\":") != std::string::npos || node.contains("tls-creds");
    disk.top_node = node.value("node-name", "");
    disk.arguments.insert(disk.arguments.end(), {"-blockdev", node.dump()});
  }
  return disk;
}

Trial try_disk(const std::string& uri, const TriedDisk& tried) {
  const auto skipped = [&](std::string why) {
    return Trial{TrialType::storage, tried.subject, not_tried, std::move(why)};
  };
  const LibvirtConnection::Opened own = LibvirtConnection({uri}).open();
  if (!own.lease) return skipped(own.error.message);
  const CText line(virConnectDomainXMLToNative(own.lease.get(), "qemu-argv", tried.xml.c_str(), 0));
  if (!line) return skipped(take_error().message);
  const ReadOnlyDisk disk = as_read_only(line.get());
  if (disk.arguments.empty() || tried.emulator.empty())
    return skipped("libvirt does not tell how QEMU opens it");
  if (!disk.path.empty()) {
    // The plain check knows whether Pacemaker would provide it.
    std::error_code missing;
    const std::string real = std::filesystem::canonical(disk.path, missing);
    if (missing) return skipped("it is not there now");
    if (real.starts_with("/dev/drbd") || disk.path.starts_with("/dev/drbd"))
      return skipped("a reader could keep the other side of DRBD from becoming Primary");
  }
  const EmulatorUser user = NodeProbe(own.lease.get(), "").user_of_emulator();
  std::string failure = open_as(user, tried.emulator, disk);
  // At a start libvirt would give it the image.
  if (failure.ends_with("Permission denied") && user.is_given_images &&
      fault_of_access(disk.path, false, user).text.empty()) {
    failure = open_as({}, tried.emulator, disk);
  }
  if (disk.needs_secret && failure.find("No ") != std::string::npos &&
      failure.find(" with id '") != std::string::npos) {
    return skipped("QEMU has its driver, but only libvirt can hand it the key");
  }
  return {TrialType::storage, tried.subject, "", std::move(failure)};
}

}  // namespace xvm::agent
