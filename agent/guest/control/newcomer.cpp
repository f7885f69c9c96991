#include "agent/guest/control/newcomer.hpp"

#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/census.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "model/definitions/watching.hpp"

#include <filesystem>
#include <set>

namespace xvm::agent {
struct SentSettings {
  std::string state_base{};
  std::string node{};  // the target, as the cluster calls it
  std::string configuration{};
};
}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::SentSettings> {
  using T = agent::SentSettings;
  static constexpr std::tuple fields{Field{"state_base"sv, &T::state_base},
                                     Field{"node"sv, &T::node},
                                     Field{"configuration"sv, &T::configuration}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::SentSettings> {
  static constexpr Schema schema{"sent-settings", 1, {}};
  static std::string fault_of(const agent::SentSettings& sent) {
    return word_fault("node", sent.node);
  }
};

namespace xvm::agent {
namespace {

ParseResult kept_settings(const LocalFolder& folder) {
  return load(folder.path() + "/" + kept_configuration);
}

// They become this node's own.
std::optional<WatchedGuest> take_sent_settings(const std::string& state_base,
                                               const ActiveDomain& domain, Hypervisor& own) {
  const std::string uuid = uuid_of_sent_settings(domain.uuid);
  const auto sent = records::parse_record<SentSettings>(own.kept_text(uuid).text);
  if (!sent || sent->state_base != state_base) return std::nullopt;
  ParseResult settings = parse(sent->configuration, kept_configuration);
  if (!settings.ok() || !check_plain_name(settings.config.rs)) return std::nullopt;
  const LocalFolder folder(state_base, settings.config.rs);
  settings.config.plugin_probe = kept_settings(folder).config.plugin_probe;
  const OpenedFolder opened = folder.create() ? open_folder(folder.path()) : OpenedFolder{};
  if (!opened.folder.replace(kept_configuration, to_file_text(settings.config)))
    return std::nullopt;
  (void)own.forget_text(uuid);
  return WatchedGuest{settings.config.rs, sent->node, domain.name};
}

// A resource may have been deleted, or given another guest, since its last method here.
std::optional<WatchedGuest> find_by_claim(const std::string& state_base,
                                          const ActiveDomain& domain) {
  std::set<std::string> asked;
  const OpenedFolder base = open_followed_folder(state_base);
  if (!base.status) return std::nullopt;
  for (const std::string& name : base.folder.list().names) {
    if (!check_plain_name(name)) continue;
    const std::string admin = kept_settings({state_base, name}).config.admin;
    if (admin.empty() || !asked.insert(admin).second) continue;
    const std::string resource = owner_of(admin, domain.uuid).value_or("");
    if (resource.empty() || claimed_guest(admin, resource).uuid != domain.uuid) continue;
    const LocalFolder folder(state_base, resource);
    const std::vector<KeptDecision> decisions = read_decisions(folder.path());
    if (!decisions.empty() && kept_settings(folder).config.admin == admin)
      return WatchedGuest{resource, decisions.front().decision.node, domain.name};
  }
  return std::nullopt;
}

bool ran_here_last(const Prepared& p) {
  const DefinitionPlaces places = places_of(p, make_hypervisor);
  const TakenCensus taken = take_census(places, definitions::Occasion::watch, places.self);
  return taken.newest.version.home == places.self;
}

}  // namespace

std::string uuid_of_sent_settings(const std::string& guest_uuid) {
  return made_uuid("settings of guest " + guest_uuid);
}

Called send_settings(const Prepared& p, const std::string& target_name, Hypervisor& target) {
  Config config = settings_to_keep(p);
  config.plugin_probe.clear();  // it may hold a password, and nothing that watches needs it
  const auto text = records::print_record(SentSettings{
      std::filesystem::absolute(p.state->folder().base()), target_name, to_file_text(config)});
  if (!text) return {CallOutcome::refused, text.error().text};
  return target.keep_text(uuid_of_sent_settings(p.resource->key.uuid),
                          "ha-xvm: settings of " + p.resource->name, *text);
}

bool list_newcomer(const std::string& state_base, const ActiveDomain& domain, Hypervisor& own) {
  definitions::NewcomerView view{.seen = domain.seen,
                                 .was_booted_here = domain.was_booted_here,
                                 .has_firmware_state = domain.has_firmware_state,
                                 .is_home = true};
  // Most of libvirt's news are of a domain that is not ready, and need no questions.
  if (!begins_watching(view)) return false;
  auto guest = domain.was_booted_here ? std::nullopt : take_sent_settings(state_base, domain, own);
  if (!guest) guest = find_by_claim(state_base, domain);
  const auto prepared = guest ? prepare_watched(state_base, domain.uuid, *guest) : std::nullopt;
  if (!guest || !prepared) return false;
  view.is_being_started =
      running_method(prepared->state->folder()).starts_with(to_text(Method::start));
  view.is_home = false;
  if (!begins_watching(view) && !view.is_being_started) view.is_home = ran_here_last(*prepared);
  return begins_watching(view) && WatchList(state_base).add(domain.uuid, *guest).ok();
}

}  // namespace xvm::agent
