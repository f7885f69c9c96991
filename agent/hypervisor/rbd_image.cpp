#include "agent/hypervisor/rbd_image.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/files/content_hash.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <array>
#include <fstream>
#include <sstream>
#include <utility>

namespace xvm::agent {
namespace {

pugi::xml_document source_in(const std::string& address) {
  pugi::xml_document document;
  (void)document.load_string(address.c_str() + address.find('\n') + 1);
  return document;
}

std::string rbd_element_text(pugi::xml_node element) {
  std::ostringstream text;
  element.print(text, "", pugi::format_raw);
  return text.str();
}

std::string name_of_probe_pool(const std::string& address) {
  return "ha-xvm-probe-" + content_hash(address).substr(0, 8);
}

}  // namespace

std::vector<std::string> rbd_images_written_by(const std::string& definition) {
  pugi::xml_document document;
  (void)document.load_string(definition.c_str());
  std::vector<std::string> addresses;
  for (const pugi::xpath_node& found : document.select_nodes(
           "/domain/devices/disk[not(readonly or @device='cdrom')]/source[@protocol='rbd']")) {
    pugi::xml_node source = found.node();
    if (!source.child("auth")) source.append_copy(found.parent().child("auth"));
    addresses.push_back(fmt::format("rbd://{}/{}\n{}",
                                    source.child("host").attribute("name").value(),
                                    source.attribute("name").value(), rbd_element_text(source)));
  }
  return addresses;
}

bool is_rbd_address(const std::string& path) { return path.starts_with("rbd://"); }

std::string name_of_image(const std::string& path) {
  return is_rbd_address(path) ? path.substr(0, path.find('\n')) : path;
}

std::string qemu_options_for(const std::string& address) {
  const pugi::xml_document document = source_in(address);
  const pugi::xml_node source = document.child("source");
  std::string options = "driver=rbd";
  const auto add = [&options](const std::string& name, std::string_view value) {
    if (value.empty()) return;
    options += "," + name + "=";
    for (const char c : value) options.append(c == ',' ? 2 : 1, c);
  };
  const std::string name = source.attribute("name").value();
  const std::size_t first = name.find('/');
  const std::size_t last = name.rfind('/');
  add("pool", name.substr(0, first));
  if (last != first) add("namespace", name.substr(first + 1, last - first - 1));
  add("image", name.substr(last + 1));
  add("conf", source.child("config").attribute("file").value());
  add("user", source.child("auth").attribute("username").value());
  if (source.child("auth")) add("key-secret", "key");
  int count = 0;
  for (const pugi::xml_node host : source.children("host")) {
    add(fmt::format("server.{}.host", count), host.attribute("name").value());
    add(fmt::format("server.{}.port", count++), host.attribute("port").as_string("0"));
  }
  return options;
}

std::string ceph_cluster_of(const std::string& address) {
  const pugi::xml_document document = source_in(address);
  pugi::xml_node source = document.child("source");
  source.remove_attributes();
  for (pugi::xml_node part = source.first_child(); part;) {
    const pugi::xml_node one = std::exchange(part, part.next_sibling());
    const std::string_view name = one.name();
    if (name != "host" && name != "auth" && name != "config") source.remove_child(one);
  }
  return fmt::format("rbd://{}\n{}", source.child("host").attribute("name").value(),
                     rbd_element_text(source));
}

std::string rbd_image_name(const std::string& address) {
  return source_in(address).child("source").attribute("name").value();
}

std::vector<std::string> ceph_options_for(const std::string& address) {
  const pugi::xml_document document = source_in(address);
  const pugi::xml_node source = document.child("source");
  std::string monitors;
  for (const pugi::xml_node host : source.children("host")) {
    const std::string name = host.attribute("name").value();
    monitors += (monitors.empty() ? "" : ",") +
                (name.find(':') == std::string::npos ? name : "[" + name + "]");
    if (host.attribute("port")) monitors += fmt::format(":{}", host.attribute("port").value());
  }
  // Without any file, the command ceph does not start.
  const char* const usual = "/etc/ceph/ceph.conf";
  const char* const conf = std::ifstream(usual) ? usual : "/dev/null";
  std::vector<std::string> words{"--conf",
                                 source.child("config").attribute("file").as_string(conf)};
  if (!monitors.empty()) words.insert(words.end(), {"-m", monitors});
  if (const pugi::xml_node auth = source.child("auth"))
    words.insert(words.end(), {"--id", auth.attribute("username").value()});
  return words;
}

bool needs_ceph_key(const std::string& address) {
  return !source_in(address).child("source").child("auth").empty();
}

CephKey ceph_key_for(virConnectPtr own, const std::string& address) {
  const pugi::xml_document document = source_in(address);
  const pugi::xml_node named = document.child("source").child("auth").child("secret");
  if (!named) return {};
  const SecretHandle secret(named.attribute("uuid")
                                ? virSecretLookupByUUIDString(own, named.attribute("uuid").value())
                                : virSecretLookupByUsage(own, VIR_SECRET_USAGE_TYPE_CEPH,
                                                         named.attribute("usage").value()));
  std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
  if (!secret || virSecretGetUUIDString(secret.get(), uuid.data()) < 0) take_error();
  // libvirt does not tell the value of a private secret, and encrypts the file since 12.1.
  std::string key;
  std::ifstream(fmt::format("/etc/libvirt/secrets/{}.base64", uuid.data())) >> key;
  if (!key.empty() || !secret) return {key, "base64"};
  std::size_t size = 0;
  const CText told(reinterpret_cast<char*>(virSecretGetValue(secret.get(), &size, 0)));
  if (!told) take_error();
  return told ? CephKey{std::string(told.get(), size)} : CephKey{};
}

std::string probe_pool_for(const std::string& address) {
  const pugi::xml_document document = source_in(address);
  const pugi::xml_node disk = document.child("source");
  const std::string image = disk.attribute("name").value();
  pugi::xml_document made;
  pugi::xml_node pool = made.append_child("pool");
  pool.append_attribute("type") = "rbd";
  pool.append_child("name").text() = name_of_probe_pool(address).c_str();
  pugi::xml_node source = pool.append_child("source");
  source.append_child("name").text() = image.substr(0, image.find('/')).c_str();
  for (const pugi::xml_node host : disk.children("host")) source.append_copy(host);
  if (disk.child("auth")) {
    pugi::xml_node auth = source.append_copy(disk.child("auth"));
    auth.append_attribute("type") = "ceph";
    auth.child("secret").remove_attribute("type");
  }
  return rbd_element_text(pool);
}

bool reaches_ceph(virConnectPtr node, const std::string& address) {
  // Left by a process that was killed.
  PoolHandle pool(virStoragePoolLookupByName(node, name_of_probe_pool(address).c_str()));
  if (pool) virStoragePoolDestroy(pool.get());
  // libvirt lists the pool's images before it answers.
  pool.reset(virStoragePoolCreateXML(node, probe_pool_for(address).c_str(), 0));
  if (!pool || virStoragePoolDestroy(pool.get()) < 0) take_error();
  return pool != nullptr;
}

}  // namespace xvm::agent
