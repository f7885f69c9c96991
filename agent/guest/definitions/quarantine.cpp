#include "agent/guest/definitions/quarantine.hpp"

#include "agent/guest/store/local_folder.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"

namespace xvm::agent {

QuarantineEnd quarantine(const DefinitionPlaces& p, NodeId node, const std::string& text) {
  const std::string name = p.name_of(node);
  const auto metadata = records::print_record(
      records::QuarantineRecord{.uuid = p.key.uuid,
                                .name = p.key.name.empty() ? p.key.uuid : p.key.name,
                                .resource = p.resource,
                                .node = name,
                                .epoch = p.claim.epoch,
                                .reason = "defined on a node that does not hold it",
                                .content = mark_of(text),
                                .written = wall_time_text()});
  if (!metadata) return {{FileFault::other, metadata.error().text}};
  auto shared = in_background([admin = p.exports(), name, text, metadata = *metadata] {
    return admin.write_quarantine(name, text, metadata).ok();
  });
  if (answer_by(shared, std::chrono::steady_clock::now() + p.patience.delivery) == true) {
    return {.is_shared = true};
  }
  return {LocalFolder(p.state_base, p.resource).write_quarantine(name, text, *metadata)};
}

}  // namespace xvm::agent
