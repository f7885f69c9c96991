#include "agent/guest/definitions/disk_images.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/xl_config.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <charconv>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

pugi::xml_document document_of(std::string_view xml) {
  pugi::xml_document document;
  (void)document.load_buffer(xml.data(), xml.size(),
                             pugi::parse_default | pugi::parse_comments | pugi::parse_ws_pcdata);
  return document;
}

std::string path_in(const pugi::xml_node& source) {
  return source.attribute("file").as_string(source.attribute("dev").value());
}

std::string target_of(const pugi::xml_node& disk) {
  return disk.child("target").attribute("dev").value();
}

void set_attribute(pugi::xml_node element, const char* name, const std::string& value) {
  (element.attribute(name) ? element.attribute(name) : element.append_attribute(name)) =
      value.c_str();
}

std::uint64_t short_hash(std::string_view text) {
  const std::string hex = content_hash(text);
  std::uint64_t hash = 0;
  std::from_chars(hex.data(), hex.data() + 16, hash, 16);
  return std::max<std::uint64_t>(hash, 1);
}

}  // namespace

std::vector<WritableDisk> disks_written_by(std::string_view definition) {
  std::vector<WritableDisk> disks;
  if (!is_xml(definition)) {
    for (const XlDisk& disk : writable_disks(parse_xl_config(definition).value_or({}))) {
      disks.push_back({.image = {disk.path, disk.path, disk.format}, .source = disk.path});
    }
    return disks;
  }
  const pugi::xml_document document = document_of(definition);
  for (const pugi::xpath_node& found : document.select_nodes(
           "/domain/devices/disk[source][not(readonly or transient or @device='cdrom')]")) {
    const pugi::xml_node source = found.node().child("source");
    WritableDisk disk{.image = {target_of(found.node()), path_in(source),
                                found.node().child("driver").attribute("type").as_string("raw")},
                      .pool = source.attribute("pool").value(),
                      .volume = source.attribute("volume").value(),
                      .name = source.attribute("name").value()};
    disk.source = fmt::format("{} {} {} {}", disk.image.path, disk.pool, disk.volume, disk.name);
    disks.push_back(std::move(disk));
  }
  return disks;
}

std::string list_of_disks(const std::vector<WritableDisk>& disks) {
  std::vector<std::string> names;
  for (const WritableDisk& disk : disks) {
    names.push_back(disk.image.path.empty() ? disk.image.disk : disk.image.path);
  }
  return names.empty() ? "no disk" : fmt::format("{}", fmt::join(names, ", "));
}

std::vector<DiskImage> block_copies_in(std::string_view live_xml) {
  std::vector<DiskImage> copies;
  const pugi::xml_document document = document_of(live_xml);
  for (const pugi::xpath_node& found :
       document.select_nodes("/domain/devices/disk/mirror[@job='copy']")) {
    const pugi::xml_node mirror = found.node();
    copies.push_back({target_of(mirror.parent()), path_in(mirror.child("source")),
                      mirror.child("format").attribute("type").as_string("raw")});
  }
  return copies;
}

bool has_related_disks(std::string_view definition, std::string_view other,
                       const std::vector<DiskImage>& copies) {
  std::set<std::string> bases;
  for (const std::string_view xml : {definition, other}) {
    const pugi::xml_document document = document_of(xml);
    for (const pugi::xpath_node& base : document.select_nodes("//disk//backingStore/source"))
      bases.insert(path_in(base.node()));
  }
  for (const WritableDisk& now : disks_written_by(definition)) {
    const auto is_copy = [&](const DiskImage& copy) { return copy.path == now.image.path; };
    for (const WritableDisk& before : disks_written_by(other)) {
      if (now.image.disk == before.image.disk && now.source != before.source &&
          !bases.contains(now.image.path) && !bases.contains(before.image.path) &&
          std::ranges::none_of(copies, is_copy))
        return false;
    }
  }
  return true;
}

std::vector<std::string> files_of_backup(std::string_view backup_xml) {
  std::vector<std::string> files;
  const pugi::xml_document document = document_of(backup_xml);
  for (const pugi::xpath_node& file : document.select_nodes("/domainbackup/disks/disk/*/@file")) {
    files.emplace_back(file.attribute().value());
  }
  return files;
}

definitions::Mark mark_of_definition(std::string_view definition) {
  std::set<std::string> sources;
  for (WritableDisk& disk : disks_written_by(definition)) sources.insert(std::move(disk.source));
  return {short_hash(definition), short_hash(fmt::format("{}", fmt::join(sources, "\n")))};
}

Checked<std::string> with_image(std::string_view definition, const DiskImage& image) {
  const pugi::xml_document document = document_of(definition);
  for (pugi::xml_node disk : document.child("domain").child("devices").children("disk")) {
    if (target_of(disk) != image.disk) continue;
    const bool is_device = image.path.starts_with("/dev/");
    // Its children stay: an image that libvirt made has the encryption and labels of the old one.
    pugi::xml_node source = disk.child("source");
    source.remove_attributes();
    for (const char* of_network : {"host", "auth", "config"}) {
      while (source.remove_child(of_network)) continue;
    }
    set_attribute(source, is_device ? "dev" : "file", image.path);
    set_attribute(disk, "type", is_device ? "block" : "file");
    set_attribute(disk.child("driver") ? disk.child("driver") : disk.prepend_child("driver"),
                  "type", image.format);
    disk.remove_child("backingStore");
    std::ostringstream text;
    document.save(text, "", pugi::format_raw | pugi::format_no_declaration);
    return std::move(text).str() + "\n";
  }
  return Problem{Fault::malformed, fmt::format("the domain XML has no disk {}", image.disk)};
}

}  // namespace xvm::agent
