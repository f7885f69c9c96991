#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/guest_agent_error.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <fmt/format.h>
#include <libvirt/libvirt-qemu.h>
#include <pugixml.hpp>

#include <cstdlib>
#include <sstream>
#include <string_view>
#include <utility>

namespace xvm::agent {

// What LibvirtHypervisor does to change something on its own node. Each is one libvirt call, made
// once: nobody here knows better than the machine whether it may be repeated.

namespace {

constexpr const char* given_up = "not attempted: the call had already timed out";

Called ok() { return {CallOutcome::ok, {}}; }
Called refused(std::string why) { return {CallOutcome::refused, std::move(why)}; }

unsigned flags_of(ShutdownBy by) {
  switch (by) {
    case ShutdownBy::either: return VIR_DOMAIN_SHUTDOWN_DEFAULT;
    case ShutdownBy::power_button: return VIR_DOMAIN_SHUTDOWN_ACPI_POWER_BTN;
    case ShutdownBy::guest_agent: return VIR_DOMAIN_SHUTDOWN_GUEST_AGENT;
  }
  return VIR_DOMAIN_SHUTDOWN_DEFAULT;
}

// R8: without these flags QEMU's driver deletes a TPM's state and refuses when there is an NVRAM
// file. Drivers without either know no such flags and say so before they do anything.
int undefine_keeping_state(virDomainPtr domain) {
  constexpr unsigned keep[] = {VIR_DOMAIN_UNDEFINE_KEEP_NVRAM | VIR_DOMAIN_UNDEFINE_KEEP_TPM,
                               VIR_DOMAIN_UNDEFINE_KEEP_NVRAM, 0};
  int result = -1;
  for (const unsigned flags : keep) {
    result = virDomainUndefineFlags(domain, flags);
    const virError* error = result < 0 ? virGetLastError() : nullptr;
    if (error == nullptr || error->code != VIR_ERR_INVALID_ARG) break;
  }
  return result;
}

}  // namespace

// Nothing has been begun yet, so every failure up to here is a refusal, a silent network included.
Called LibvirtHypervisor::before_call(const Located& located) const {
  if (!located.domain) return refused("not attempted: " + located.error.text());
  if (connection_->is_withdrawn()) return refused(given_up);
  return ok();
}

Called LibvirtHypervisor::after_call(Change change, ConnectionLease& connection, bool succeeded) {
  if (succeeded) return ok();
  const LibvirtError error = take_error();
  if (error.is_transport()) connection.forget();
  return {verdict(change, error), error.text()};
}

Called LibvirtHypervisor::make(Change change, const DomainKey& key, const LibvirtCall& call) {
  Located located = locate(key);
  Called fit = before_call(located);
  if (fit.outcome != CallOutcome::ok) return fit;
  return after_call(change, located.connection, call(located.domain.get()) == 0);
}

// The definition is checked first: libvirt would define whatever domain the text describes.
Called LibvirtHypervisor::define(const DomainKey& key, const std::string& xml) {
  const DefinitionReading reading = read_any_definition(xml);
  if (!reading) return refused(reading.error());
  if (reading->uuid != key.uuid) {
    return refused(fmt::format("the definition is for domain {} with UUID '{}', not {}",
                               reading->name, reading->uuid, key.uuid));
  }
  // Looking it up first costs a call, and finds a connection that broke while nothing was begun.
  Located located = locate(key);
  if (!located.domain && !located.error.says_no_domain()) {
    return refused("not attempted: " + located.error.text());
  }
  if (connection_->is_withdrawn()) return refused(given_up);
  const DomainHandle defined(virDomainDefineXML(located.connection.get(), xml.c_str()));
  return after_call(Change::define, located.connection, defined != nullptr);
}

Called LibvirtHypervisor::send_shutdown(const DomainKey& key, ShutdownBy by) {
  return make(Change::shutdown, key,
              [by](virDomainPtr domain) { return virDomainShutdownFlags(domain, flags_of(by)); });
}

Called LibvirtHypervisor::create(const DomainKey& key, ManagedSave save) {
  Located located = locate(key);
  if (save == ManagedSave::refuse && located.domain) {
    const int has_save = virDomainHasManagedSaveImage(located.domain.get(), 0);
    if (has_save > 0) {
      return refused(
          "a managed save image exists: restore it, or remove it with virsh managedsave-remove");
    }
    if (has_save < 0) {
      const LibvirtError error = take_error();
      if (error.code != VIR_ERR_NO_SUPPORT) {
        if (error.is_transport()) located.connection.forget();
        return refused("not attempted: " + error.text());
      }
    }
  }
  Called fit = before_call(located);
  if (fit.outcome != CallOutcome::ok) return fit;
  return after_call(Change::create, located.connection, virDomainCreate(located.domain.get()) == 0);
}

Called LibvirtHypervisor::act(Verb verb, const DomainKey& key) {
  switch (verb) {
    case Verb::create: return create(key, ManagedSave::refuse);
    case Verb::resume: return make(Change::resume, key, virDomainResume);
    case Verb::destroy: return make(Change::destroy, key, virDomainDestroy);
    case Verb::undefine: return make(Change::undefine, key, undefine_keeping_state);
  }
  return refused("unsupported action");
}

Called LibvirtHypervisor::abort_job(const DomainKey& key) {
  Located located = locate(key);
  if (located.domain && is_being_backed_up(located.domain.get()))
    return refused("no migration is in progress; leaving the backup job running");
  if (Called fit = before_call(located); fit.outcome != CallOutcome::ok) return fit;
  return after_call(Change::abort_job, located.connection,
                    virDomainAbortJob(located.domain.get()) == 0);
}

// What LibvirtHypervisor sees of a guest's life: its agent, its disks and network cards.

namespace {

// "block.0.rd.reqs", "block.0.wr.reqs", "net.0.tx.pkts". What a guest is sent says nothing of it.
bool is_deed(const char* field) {
  const std::string_view name = field;
  return (name.starts_with("block.") && name.ends_with(".reqs")) ||
         (name.starts_with("net.") && name.ends_with(".tx.pkts"));
}

}  // namespace

// With a limit: virDomainGetTime() waits for ever for an agent that has answered before, and keeps
// everybody else from asking it.
GuestAgent LibvirtHypervisor::ask_guest_agent(const DomainKey& key) {
  using std::chrono::steady_clock;
  const Located located = locate(key);
  if (!located.domain) return GuestAgent::absent;
  const auto began = steady_clock::now();
  char* answer = virDomainQemuAgentCommand(located.domain.get(), R"({"execute":"guest-ping"})",
                                           static_cast<int>(guest_agent_timeout.count()), 0);
  if (answer != nullptr) {
    std::free(answer);
    return GuestAgent::answers;
  }
  const auto took = steady_clock::now() - began;
  return guest_agent_after(take_error().code,
                           std::chrono::duration_cast<std::chrono::milliseconds>(took));
}

std::optional<std::uint64_t> LibvirtHypervisor::count_deeds(const DomainKey& key) {
  const Located located = locate(key);
  if (!located.domain) return std::nullopt;
  virDomainPtr one[] = {located.domain.get(), nullptr};
  virDomainStatsRecordPtr* records = nullptr;
  constexpr unsigned what = VIR_DOMAIN_STATS_BLOCK | VIR_DOMAIN_STATS_INTERFACE;
  const int count =
      virDomainListGetStats(one, what, &records, VIR_CONNECT_GET_ALL_DOMAINS_STATS_NOWAIT);
  if (count < 0) {
    take_error();
    return std::nullopt;
  }
  std::uint64_t deeds = 0;
  for (int i = 0; i < count; ++i) {
    for (int j = 0; j < records[i]->nparams; ++j) {
      const virTypedParameter& p = records[i]->params[j];
      if (p.type == VIR_TYPED_PARAM_ULLONG && is_deed(p.field)) deeds += p.value.ul;
    }
  }
  virDomainStatsRecordListFree(records);
  return deeds;
}

// Not the statistics of the whole domain: those ask each image for its size.
std::optional<std::uint64_t> LibvirtHypervisor::completed_requests(const DomainKey& key,
                                                                   const std::string& target) {
  const Located located = locate(key);
  if (!located.domain) return std::nullopt;
  virDomainBlockStatsStruct stats{};
  if (virDomainBlockStats(located.domain.get(), target.c_str(), &stats, sizeof stats) < 0) {
    take_error();
    return std::nullopt;
  }
  if (stats.rd_req < 0 || stats.wr_req < 0) return std::nullopt;
  return static_cast<std::uint64_t>(stats.rd_req + stats.wr_req);
}

// What LibvirtHypervisor tells about a domain beyond its state: definition, policies, needs. Slower
// than observe(), and never part of a bare probe.

namespace {

// Null and an error when libvirt fails.
CText ask_xml(virDomainPtr domain, unsigned flags) {
  return CText(virDomainGetXMLDesc(domain, flags));
}

// Said of the definition itself. Other failures are those of the conversion.
bool is_about_definition(int code) {
  return code == VIR_ERR_XML_ERROR || code == VIR_ERR_XML_DETAIL ||
         code == VIR_ERR_XML_INVALID_SCHEMA || code == VIR_ERR_CONFIG_UNSUPPORTED;
}

// "(domain_definition):3: xmlParseEntityRef: no name", and then the line itself with a pointer, in
// a picture that one line cannot show.
std::string in_one_line(std::string message) {
  constexpr std::string_view place = "(domain_definition):";
  if (!message.starts_with(place)) return message;
  message.replace(0, place.size(), "line ");
  const std::size_t picture = message.find("  ");
  return message.ends_with('^') && picture != std::string::npos ? message.substr(0, picture)
                                                                : message;
}

constexpr unsigned stored_xml = VIR_DOMAIN_XML_INACTIVE | VIR_DOMAIN_XML_SECURE;

}  // namespace

Dumped LibvirtHypervisor::dump_definition(const DomainKey& key) {
  Located located = locate(key);
  Dumped dumped;
  const auto fail = [&](const LibvirtError& error) {
    return Dumped{failed_question(located.connection, error), {}, {}, error.text()};
  };
  if (!located.domain) return fail(located.error);
  const CText definition = ask_xml(located.domain.get(), stored_xml);
  if (!definition) return fail(take_error());
  dumped.definition = definition.get();
  const int active = virDomainIsActive(located.domain.get());
  if (active < 0) return fail(take_error());
  if (active == 1) {
    const CText live = ask_xml(located.domain.get(), VIR_DOMAIN_XML_SECURE);
    if (!live) return fail(take_error());
    dumped.live = live.get();
  }
  dumped.outcome = CallOutcome::ok;
  return dumped;
}

std::string LibvirtHypervisor::path_of(const PoolVolume& wanted) {
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return {};
  const PoolHandle pool(virStoragePoolLookupByName(opened.lease.get(), wanted.pool.c_str()));
  const VolumeHandle volume(pool ? virStorageVolLookupByName(pool.get(), wanted.volume.c_str())
                                 : nullptr);
  const CText path(volume ? virStorageVolGetPath(volume.get()) : nullptr);
  virResetLastError();
  return path && path.get()[0] == '/' ? path.get() : "";
}

NeedsAnswer LibvirtHypervisor::describe_needs(const DomainKey& key) {
  Located located = locate(key);
  const auto fail = [&](const LibvirtError& error) {
    return NeedsAnswer{failed_question(located.connection, error), {}, error.text()};
  };
  if (!located.domain) return fail(located.error);
  const CText xml = ask_xml(located.domain.get(), 0);
  if (!xml) return fail(take_error());
  DefinitionReading reading = read_definition(xml.get());
  if (!reading) return {CallOutcome::unknown, {}, reading.error()};
  unsigned long libvirt = 0;
  unsigned long hypervisor = 0;
  if (virConnectGetLibVersion(located.connection.get(), &libvirt) < 0) return fail(take_error());
  if (virConnectGetVersion(located.connection.get(), &hypervisor) < 0) return fail(take_error());
  const DomainKey named{key.uuid, reading->name};
  return {CallOutcome::ok, {named, std::move(*reading), libvirt, hypervisor}, {}};
}

PolicyAnswer LibvirtHypervisor::inspect_policy(const DomainKey& key) {
  Located located = locate(key);
  PolicyAnswer answer;
  const auto fail = [&](const LibvirtError& error) {
    answer.outcome = failed_question(located.connection, error);
    answer.detail = error.text();
    return answer;
  };
  if (!located.domain) return fail(located.error);
  const CText xml = ask_xml(located.domain.get(), VIR_DOMAIN_XML_INACTIVE);
  if (!xml) return fail(take_error());
  DefinitionReading reading = read_definition(xml.get());
  if (!reading) return {CallOutcome::unknown, {}, false, false, reading.error()};
  answer.definition = std::move(*reading);
  int autostart = 0;
  // A transient domain cannot autostart: libvirt answers with 0.
  if (virDomainGetAutostart(located.domain.get(), &autostart) < 0) return fail(take_error());
  answer.autostart = autostart == 1;
  const int save = virDomainHasManagedSaveImage(located.domain.get(), 0);
  if (save < 0) {
    const LibvirtError error = take_error();
    if (error.code != VIR_ERR_NO_SUPPORT) return fail(error);
  }
  answer.managed_save = save == 1;
  answer.outcome = CallOutcome::ok;
  return answer;
}

// The conversion to a command line reads a definition as virDomainDefineXML does, and keeps
// nothing.
Called LibvirtHypervisor::check_definition(const std::string& xml) {
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return {CallOutcome::unknown, opened.error.text()};
  const char* form = connection_->address().is_xen() ? "xen-xl" : "qemu-argv";
  const CText native(virConnectDomainXMLToNative(opened.lease.get(), form, xml.c_str(), 0));
  if (native) return {CallOutcome::ok, {}};
  const LibvirtError error = take_error();
  if (error.is_transport()) opened.lease.forget();
  if (is_about_definition(error.code)) return {CallOutcome::refused, in_one_line(error.message)};
  return {error.is_transport() ? CallOutcome::unknown : CallOutcome::ok, error.text()};
}

namespace {

// Libvirt's protocol carries no more (REMOTE_SECRET_VALUE_MAX).
constexpr std::size_t longest_kept_text = 65'536;

std::string secret_xml(const std::string& uuid, const std::string& about) {
  pugi::xml_document document;
  pugi::xml_node secret = document.append_child("secret");
  secret.append_attribute("ephemeral") = "no";
  secret.append_attribute("private") = "no";
  secret.append_child("uuid").text() = uuid.c_str();
  secret.append_child("description").text() = about.c_str();
  std::ostringstream out;
  document.save(out, "", pugi::format_raw | pugi::format_no_declaration);
  return std::move(out).str();
}

}  // namespace

Called LibvirtHypervisor::keep_text(const std::string& uuid, const std::string& about,
                                    const std::string& text) {
  if (text.size() > longest_kept_text) {
    return refused(fmt::format("cannot store {} bytes: libvirt's limit is {}", text.size(),
                               longest_kept_text));
  }
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return refused("not attempted: " + opened.error.text());
  if (connection_->is_withdrawn()) return refused(given_up);
  const SecretHandle secret(
      virSecretDefineXML(opened.lease.get(), secret_xml(uuid, about).c_str(), 0));
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  const bool is_kept = secret && virSecretSetValue(secret.get(), bytes, text.size(), 0) == 0;
  return after_call(Change::define, opened.lease, is_kept);
}

KeptText LibvirtHypervisor::kept_text(const std::string& uuid) {
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return {CallOutcome::unknown, {}, opened.error.text()};
  const SecretHandle secret(virSecretLookupByUUIDString(opened.lease.get(), uuid.c_str()));
  std::size_t size = 0;
  unsigned char* bytes = secret ? virSecretGetValue(secret.get(), &size, 0) : nullptr;
  if (bytes != nullptr) {
    KeptText kept{CallOutcome::ok, std::string(reinterpret_cast<char*>(bytes), size), {}};
    std::free(bytes);
    return kept;
  }
  const LibvirtError error = take_error();
  if (error.is_transport()) opened.lease.forget();
  const bool is_none = error.code == VIR_ERR_NO_SECRET;
  return {is_none ? CallOutcome::refused : CallOutcome::unknown, {}, error.text()};
}

Called LibvirtHypervisor::forget_text(const std::string& uuid) {
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return refused("not attempted: " + opened.error.text());
  const SecretHandle secret(virSecretLookupByUUIDString(opened.lease.get(), uuid.c_str()));
  if (connection_->is_withdrawn()) return refused(given_up);
  const bool is_gone = (secret && virSecretUndefine(secret.get()) == 0) ||
                       virGetLastErrorCode() == VIR_ERR_NO_SECRET;
  return after_call(Change::undefine, opened.lease, is_gone);
}

}  // namespace xvm::agent
