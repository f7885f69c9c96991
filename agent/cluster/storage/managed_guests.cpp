#include "agent/cluster/storage/managed_guests.hpp"

#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/background_call.hpp"

#include <algorithm>
#include <cctype>
#include <set>

namespace xvm::agent {

std::vector<ManagedGuest> guests_in_cib(std::string_view cib) {
  pugi::xml_document document;
  std::vector<ManagedGuest> guests;
  if (!pacemaker::load_cib(document, cib)) return guests;
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  for (const pugi::xpath_node& found : configuration.select_nodes("resources//primitive")) {
    const pacemaker::CibValues values(configuration, found.node());
    const std::string type =
        pacemaker::agent_of(configuration, found.node()).attribute("type").value();
    ManagedGuest guest{.resource = found.node().attribute("id").value()};
    if (pacemaker::is_our_guest(configuration, found.node())) {
      DomainRef domain;
      if (const std::string text = values.parameter("domain"); !text.empty()) {
        (void)check_domain(text, domain);
      }
      if (domain.naming == DomainNaming::file) guest.file = domain.text;
      if (domain.naming == DomainNaming::uuid) guest.key.uuid = domain.text;
      if (domain.naming == DomainNaming::name) guest.key.name = domain.text;
      const std::string state = values.parameter("state_folder");
      guest.admin = values.parameter("admin");
      if (guest.admin.empty()) {
        guest.admin = admin_in_cluster(state.empty() ? default_state_folder : state);
      }
      guest.peer_uri = values.parameter("peer_uri");
    } else if (type == "VirtualDomain" || type == "Xen") {
      guest.other_agent = type;
      guest.file = values.parameter(type == "Xen" ? "xmfile" : "config");
    } else {
      continue;
    }
    if (!guest.file.empty()) guest.key.name = guest_of_libvirts_file(guest.file);
    guests.push_back(std::move(guest));
  }
  return guests;
}

std::vector<ManagedGuest> identified_guests(std::string_view cib) {
  std::vector<ManagedGuest> guests = guests_in_cib(cib);
  const RecordCache records;
  std::set<std::string> hanging;
  for (ManagedGuest& guest : guests) {
    if (!guest.file.empty() && guest.key.name.empty()) {
      guest.key = read_definition_file(guest.file, CallTime()).key;
    }
    if (guest.admin.empty() || !guest.key.uuid.empty() || hanging.contains(guest.admin)) continue;
    const auto claimed = bounded(5'000, [admin = guest.admin, resource = guest.resource] {
      return claimed_guest(admin, resource).uuid;
    });
    if (!claimed) hanging.insert(guest.admin);
    guest.key.uuid = claimed.value_or("");
  }
  return guests;
}

std::vector<ManagedGuest> guests_among(const std::vector<RunningGuest>& running,
                                       std::string_view cib) {
  std::vector<ManagedGuest> managed = guests_in_cib(cib);
  const auto has_resource = [&](const RunningGuest& guest) {
    return std::ranges::any_of(managed, [&](const ManagedGuest& one) { return one.is(guest); });
  };
  return std::ranges::all_of(running, has_resource) ? managed : identified_guests(cib);
}

std::string resource_called(const std::string& word, const std::vector<ManagedGuest>& guests) {
  if (std::ranges::count(guests, word, &ManagedGuest::resource) > 0) return word;
  for (const ManagedGuest& guest : guests) {
    // A name that is no valid parameter stands there as a UUID, and is left only in the id.
    const bool is_renamed = guest.key.name.empty() && guest.resource == resource_id_for(word);
    const bool is_meant = guest.key.name == word || guest.key.uuid == word || is_renamed;
    if (is_meant && !word.empty() && guest.other_agent.empty()) return guest.resource;
  }
  return word;
}

std::string resource_id_for(std::string_view name) {
  constexpr std::size_t longest = 100;
  std::string id;
  for (const char c : name.substr(0, longest)) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_allowed = byte < 0x80 && (std::isalnum(byte) != 0 || c == '-' || c == '.');
    if (is_allowed || c == '_' || !id.ends_with('_')) id += is_allowed ? c : '_';
  }
  return !id.empty() && std::isalpha(static_cast<unsigned char>(id[0])) != 0 ? id : "vm-" + id;
}

}  // namespace xvm::agent
