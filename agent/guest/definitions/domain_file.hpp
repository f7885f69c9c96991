// The file that DOMAIN names. Only a guest's first start goes by it: later the file may name a disk
// that the guest has left, so an edit is reported instead. Blocks as long as the file systems do.
#pragma once

#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/config/config_file.hpp"
#include "model/definitions/version.hpp"

#include <string>

namespace xvm::agent {

// Where this node has none, the copy that one with the file left on ADMIN (lend_definition): any
// node may be the first that starts the guest.
TextFile read_domain_file(const std::string& path, const AdminFolder& admin);
void lend_definition(const std::string& path, const AdminFolder& admin);

// The text as a definition of that guest: it gets the UUID if it has none. Pure.
Checked<std::string> definition_for(const std::string& uuid, const std::string& text);

// For VersionContent::applied_file, where no file was applied yet; empty: there is none.
std::string hash_of_first_file(const std::string& path, const AdminFolder& admin);

// `applied`: VersionContent::applied_file.
bool was_edited(const std::string& path, const AdminFolder& admin, const std::string& applied);
void take_as_applied(const std::string& path, const AdminFolder& admin);

// NAME of /etc/libvirt/qemu/NAME.xml; empty for any other path. Pure.
std::string guest_of_libvirts_file(std::string_view path);

// The text of such a file if somebody has edited it behind libvirt's back, else nothing. `defined`:
// what libvirt has. A new libvirt may print an old file otherwise, so any version's text will do.
std::string edit_of_libvirts_file(const std::string& text, const std::string& defined,
                                  const definitions::Version& version);

std::string advice_on_edited_file(const std::string& path, const std::string& resource);

}  // namespace xvm::agent
