#include "agent/guest/definitions/domain_file.hpp"

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace xvm::agent {

TextFile read_domain_file(const std::string& path, const AdminFolder& admin) {
  TextFile file = read_text_file(path);
  if (!file.missing) return file;
  FileContent copy = admin.read_file_copy(path);
  return copy.status ? TextFile{std::move(copy.text), std::nullopt, false} : file;
}

void lend_definition(const std::string& path, const AdminFolder& admin) {
  const TextFile file = read_text_file(path);
  const bool is_needed =
      admin.read_export(DefinitionKind::persistent_xml).status.fault == FileFault::missing;
  if (file.error || !is_needed || admin.read_file_copy(path).text == file.text) return;
  (void)admin.write_file_copy(path, file.text);
}

Checked<std::string> definition_for(const std::string& uuid, const std::string& text) {
  std::string definition = with_uuid(text, uuid);
  const DefinitionReading facts = read_any_definition(definition);
  if (!facts) return Problem{Fault::malformed, facts.error()};
  if (facts->uuid == uuid) return definition;
  return Problem{Fault::malformed,
                 fmt::format("the definition has UUID {} instead of {}", facts->uuid, uuid)};
}

std::string hash_of_first_file(const std::string& path, const AdminFolder& admin) {
  const FileContent copy = admin.read_file_copy(path);
  const std::string text = copy.status ? copy.text : read_text_file(path).text;
  return text.empty() ? text : content_hash(text);
}

bool was_edited(const std::string& path, const AdminFolder& admin, const std::string& applied) {
  const TextFile file = read_text_file(path);
  if (file.error || content_hash(file.text) == applied) return false;
  const FileContent copy = admin.read_file_copy(path);
  if (!copy.status) return !applied.empty();
  return copy.text != file.text &&
         (!applied.empty() || admin.read_export(DefinitionKind::persistent_xml).intact);
}

void take_as_applied(const std::string& path, const AdminFolder& admin) {
  const TextFile file = read_text_file(path);
  if (!file.error) (void)admin.write_file_copy(path, file.text);
}

std::string guest_of_libvirts_file(std::string_view path) {
  const std::filesystem::path file = std::filesystem::path(path).lexically_normal();
  const bool is_libvirts =
      file.parent_path() == "/etc/libvirt/qemu" || file.parent_path() == "/etc/libvirt/libxl";
  return is_libvirts && file.extension() == ".xml" ? file.stem().string() : std::string();
}

std::string edit_of_libvirts_file(const std::string& text, const std::string& defined,
                                  const definitions::Version& version) {
  // libvirt puts a warning before it.
  const std::string xml = text.substr(std::min(text.find("<domain"), text.size()));
  const definitions::Mark mark = mark_of_definition(xml);
  const bool is_known = xml == defined || mark == version.mark || version.supersedes_text(mark);
  return is_known ? "" : xml;
}

std::string advice_on_edited_file(const std::string& path, const std::string& resource) {
  return fmt::format(
      "{} was edited, but the guest keeps its stored definition; apply the file with: xvm "
      "definition {} --use {}",
      path, shell_quoted(resource), shell_quoted(path));
}

}  // namespace xvm::agent
