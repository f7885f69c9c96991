#include "agent/guest/inspection/inspection.hpp"

#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/node_lacks.hpp"

#include <fmt/format.h>

#include <utility>

namespace xvm::agent {

Inspection inspect(Subject subject, const InspectionInput& input) {
  Report report(subject);
  switch (subject) {
    case Subject::host: inspect_host(input, report); break;
    case Subject::domain: inspect_domain(input, report); break;
    case Subject::admin: inspect_admin_folder(input, report); break;
    case Subject::policy: inspect_policy(input, report); break;
  }
  return report.take();
}

namespace {

DomainSource parsed(std::string where, std::string_view text) {
  DefinitionReading reading = read_any_definition(text);
  DomainSource source{CallOutcome::ok, std::nullopt, std::move(where), {}};
  source.malformed = !reading;
  if (reading) {
    source.facts = std::move(*reading);
  } else {
    source.error = reading.error();
  }
  return source;
}

DomainSource ask_here(const InspectionInput& input, bool& autostart) {
  DomainSource here{CallOutcome::unknown, std::nullopt, "the definition on this node", {}};
  if (!input.ask_domain) {
    here.error = "the hypervisor was not asked";
    return here;
  }
  PolicyAnswer answer = input.ask_domain();
  here.outcome = answer.outcome;
  here.error = std::move(answer.detail);
  if (answer.outcome == CallOutcome::ok) {
    here.facts = std::move(answer.definition);
    autostart = answer.autostart;
  }
  return here;
}

DomainSource ask_export(const InspectionInput& input) {
  const std::string where =
      fmt::format("the export in {}", place_of_records(input.admin, input.resource));
  if (!input.read_export) return {CallOutcome::unknown, std::nullopt, where, "it was not read"};
  Export answer = input.read_export();
  if (answer.outcome == CallOutcome::ok) return parsed(where, answer.text);
  return {answer.outcome, std::nullopt, where, std::move(answer.detail)};
}

DomainSource ask_file(const InspectionInput& input) {
  if (input.domain.naming != DomainNaming::file) return {CallOutcome::refused, {}, "DOMAIN", {}};
  const TextFile file = input.read_file ? input.read_file() : read_text_file(input.domain.text);
  if (!file.error) return parsed(input.domain.text, file.text);
  return {CallOutcome::unknown, std::nullopt, input.domain.text, why_not_read(file)};
}

}  // namespace

const DefinitionFacts* DomainSources::best() const {
  for (const DomainSource* source : {&here, &exported, &file}) {
    if (source->facts) return &*source->facts;
  }
  return nullptr;
}

DomainSources look_for_domain(const InspectionInput& input) {
  DomainSources sources;
  sources.here = ask_here(input, sources.autostart);
  sources.exported = ask_export(input);
  sources.file = ask_file(input);
  return sources;
}

std::function<Called()> host_question(std::shared_ptr<Hypervisor> hypervisor, std::string name) {
  if (name.empty()) name = "Domain-0";  // Xen has it, others answer that they have not
  return [hypervisor = std::move(hypervisor), name = std::move(name)] {
    Resolved answer = hypervisor->resolve(name);
    return Called{answer.outcome, std::move(answer.detail)};
  };
}

std::function<PolicyAnswer()> domain_question(std::shared_ptr<Hypervisor> hypervisor,
                                              DomainKey key) {
  return [hypervisor = std::move(hypervisor), key = std::move(key)] {
    if (!key.uuid.empty()) return hypervisor->inspect_policy(key);
    Resolved found = hypervisor->resolve(key.name);
    if (found.outcome == CallOutcome::ok) return hypervisor->inspect_policy(found.key);
    PolicyAnswer answer;
    answer.outcome = found.outcome;
    answer.detail = std::move(found.detail);
    return answer;
  };
}

void inspect_admin_folder(const InspectionInput& input, Report& report) {
  AdminInspection admin = inspect_admin(input.admin, input.resource);
  report.add_all(admin.findings, std::move(admin.notes));
  if (!input.read_formats) return;
  const std::optional<RecordFormats> formats = input.read_formats();
  if (!formats) {
    report.remark(fmt::format("the records in {} could not be read",
                              place_of_records(input.admin, input.resource)));
  } else if (formats->seen > formats->known) {
    report.add(
        Finding::record_format_unknown,
        fmt::format("{} holds records of format {}, this agent supports up to {}: upgrade "
                    "the agent on this node",
                    place_of_records(input.admin, input.resource), formats->seen, formats->known));
  }
}

namespace {

// Whether it answers.
bool ask_hypervisor(const InspectionInput& input, Report& report) {
  if (!input.ask_host) {
    report.remark("the hypervisor was not asked whether it answers");
    return false;
  }
  const Called answer = input.ask_host();
  if (answer.outcome != CallOutcome::unknown) return true;
  report.add(Finding::hypervisor_silent,
             fmt::format("the hypervisor at {} does not answer ({}): is its daemon running?",
                         input.uri, answer.detail.empty() ? "no reason given" : answer.detail));
  return false;
}

// Who is answered by xl or xm with a list that begins with Domain-0 controls the hypervisor, also
// where no file says so (Solaris).
void check_domain0(const InspectionInput& input, bool answers, Report& report) {
  if (!is_xen(input.uri) || is_domain0(input.root)) return;
  if (is_toolstack(input.uri) && answers) return;
  const TextFile capabilities = read_text_file(input.root + "/proc/xen/capabilities");
  report.add(
      Finding::not_domain0,
      fmt::format("this node is not Xen's Domain-0 ({}): boot it under Xen, or correct URI ({})",
                  capabilities.error ? why_not_read(capabilities)
                                     : "/proc/xen/capabilities does not say control_d",
                  input.uri));
}

}  // namespace

void inspect_host(const InspectionInput& input, Report& report) {
  const bool answers = ask_hypervisor(input, report);
  check_domain0(input, answers, report);
  if (input.fencing == false) {
    report.add(Finding::no_fencing,
               "the cluster has no fencing: an isolated node may still run the domain while it "
               "is started elsewhere; configure fencing in the cluster manager");
  }
}

}  // namespace xvm::agent
