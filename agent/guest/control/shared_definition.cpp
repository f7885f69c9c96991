#include "agent/guest/control/shared_definition.hpp"

#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/driver/definition_jobs.hpp"
#include "agent/system/process/background_call.hpp"

namespace xvm::agent {
namespace {

// Says what failed.
std::string take_plain_export(Hypervisor& own, const LocalFolder& folder,
                              const std::string& resource) {
  const StoredGuests sent = sent_to_node(own, resource);
  const StoredGuests known = exported_in(folder.path());
  if (sent.empty() || (!known.empty() && known.front().written > sent.front().written)) return {};
  if (const FileStatus made = folder.create(); !made) return made.text;
  return folder
      .write_copy(DefinitionKind::persistent_xml, sent.front().definition, sent.front().metadata)
      .status.text;
}

}  // namespace

DefinitionPlaces places_of(const Prepared& p, const Hypervisors::Make& make) {
  const Resource& r = *p.resource;
  Hypervisors hypervisors(r, make);
  return places_of(r, *p.state, hypervisors, r.node_set().without(r.retired));
}

void take_definition(Method method, const Prepared& p, const Hypervisors::Make& make,
                     const CallTime& time, Log& log) {
  const Resource& r = *p.resource;
  // Only a start makes a folder for the guest: without one, it never began here.
  const bool takes = method == Method::start || p.state->folder().is_there();
  if (!is_in_cluster(r.config.admin) || finds_out(method) || !takes) return;
  const auto trouble = bounded(
      time.bound_ms(5'000), [own = make(r.uri, false), folder = p.state->folder(), name = r.name] {
        return take_plain_export(*own, folder, name);
      });
  if (trouble && !trouble->empty()) log.warning(*trouble);
}

void apply_edited_file(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                       Log& log) {
  const DefinitionPlaces places = places_of(p, make);
  if (!definitions::follows_file(places.is_unconnected, places.has_directory())) return;
  const auto note = bounded(time.bound_ms(15'000), [places]() -> std::string {
    const StoredVersion own = places.own().read().stored;
    if (places.file.empty() || !own.version.exists() ||
        !was_edited(places.file, places.exports(), own.content.applied_file)) {
      return {};
    }
    const std::string text = read_domain_file(places.file, places.exports()).text;
    const auto definition = definition_for(places.key.uuid, text);
    if (!definition) return places.file + " is ignored: " + definition.error().text;
    const Delivered d = store_choice(places, *definition, content_hash(text));
    return places.file +
           (d.is_safe ? " has changed; using the new definition" : " is ignored: " + d.trouble);
  });
  if (!note.value_or("").empty()) log.warning(*note);
}

void save_firmware_state(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                         Log& log) {
  using namespace std::chrono_literals;
  DefinitionPlaces places = places_of(p, make);
  places.patience = {2s, 500ms, 1500ms};
  const auto errors = bounded(time.bound_ms(8'000), [places] { return save_firmware(places); });
  if (!errors.value_or("").empty()) log.info(*errors);
}

void save_changes(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                  Log& log) {
  using namespace std::chrono_literals;
  DefinitionPlaces places = places_of(p, make);
  // The watcher waits while peers are asked, and one of them may be dead.
  places.patience = {2s, 100ms, 1500ms};
  // Snapshot metadata must not be put back under a migration.
  const bool is_settled = places.claim.held_by(places.self) && !places.claim.unsettled();
  const auto occasion = is_settled ? definitions::Occasion::save : definitions::Occasion::watch;
  const auto saved = bounded(time.bound_ms(6'000), [places, occasion] {
    return is_save_due(places, occasion) ? save_definition(places, occasion, places.self) : Saved{};
  });
  if (saved && !saved->warning.empty()) log.warning(saved->warning);
  // `xvm status` goes on telling who lacks it.
  if (saved && saved->is_change && !saved->trouble.empty()) log.warning(saved->trouble);
}

}  // namespace xvm::agent
