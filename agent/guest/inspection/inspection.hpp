// The production executor of ports/inspection.hpp: what validate finds on this node (2008 design,
// section 3). Looks, never judges (ports/inspection.hpp does) and changes nothing, but for a
// temporary that it writes to ADMIN and removes. Blocks as long as the file systems and the
// questions of the input do: call it on a worker thread and bound it. Inspections of several
// subjects may run at the same time, if the questions may.
//
//   Inspection i = inspect(Subject::host, input);
//   i.inspected.findings.contains(Finding::not_domain0);
//   for (const std::string& line : i.lines) log(line);
//
// A question without an answer is no finding: unknown never becomes "wrong" here (R2's spirit), it
// becomes a remark. The silent hypervisor itself is Finding::hypervisor_silent of Subject::host.
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "model/ports/inspection.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace xvm::agent {

struct Export {
  CallOutcome outcome = CallOutcome::unknown;  // refused: answered, there is no export
  std::string text;                            // XML or an xl configuration; only when ok
  std::string detail;                          // why it is unknown
};

// The newest format number that a record of the resource carries, and the newest that this agent
// reads and writes.
struct RecordFormats {
  std::uint32_t seen = 0;
  std::uint32_t known = 0;
};

struct PeerQuestion {
  std::string node;
  std::function<PolicyAnswer()> ask;
};

class Report;

// Questions that are not set are taken as unanswered.
struct InspectionInput {
  std::string resource;  // empty: it has no name yet
  std::string uri;       // of the own node's hypervisor; "xen..." makes this a matter of Domain-0
  DomainRef domain;
  bool is_identified = false;  // its UUID is known, so its name may have changed
  std::string failover;        // as written: normal, migrate, migrate -live
  std::string plugin_probe;    // command line; empty: none
  std::string admin;           // ADMIN
  std::size_t node_count = 1;  // of the resource's node list
  bool copies_firmware = false;

  // Does the hypervisor answer at all? ok and refused do; unknown does not (Called::detail: why).
  std::function<Called()> ask_host;
  // The domain on this node; refused: the hypervisor answered, it has no such domain.
  std::function<PolicyAnswer()> ask_domain;
  // The other nodes; asked one after the other, and only when nothing here knows the domain.
  std::vector<PeerQuestion> peers;
  std::function<Export()> read_export;
  // The file that DOMAIN names; not set: it is read from this node's disk.
  std::function<TextFile()> read_file;
  std::function<std::optional<RecordFormats>()> read_formats;  // nothing: could not be read
  std::function<void(Report&)> inspect_storage;
  // Has the cluster fencing? Nothing: there is no cluster manager, or it was not asked.
  std::optional<bool> fencing;

  // Put before /etc and /proc (not before DOMAIN, PLUGIN_PROBE and ADMIN); for tests.
  std::string root;
};

struct Inspection {
  Inspected inspected;
  // One for each finding at least: what, where, what to do. Those of errors come first.
  std::vector<std::string> lines;
  std::vector<std::string> remarks;  // what could not be looked at, and why; no findings
  std::vector<FindingSet> findings_of_lines;
};

Inspection inspect(Subject subject, const InspectionInput& input);

// Collects findings with their lines while one subject is looked at.
//
//   Report report(Subject::host); report.add(Finding::no_fencing, "...");
class Report {
 public:
  explicit Report(Subject subject) { inspection_.inspected.subject = subject; }

  void add(Finding finding, std::string line) {
    const FindingSet found = FindingSet{}.with(finding);
    inspection_.inspected.findings = inspection_.inspected.findings | found;
    const bool is_error = !errors_of(found).empty();
    std::vector<std::string>& lines = inspection_.lines;
    const std::ptrdiff_t place = is_error ? errors_++ : std::ssize(lines);
    lines.insert(lines.begin() + place, std::move(line));
    inspection_.findings_of_lines.insert(inspection_.findings_of_lines.begin() + place, found);
  }
  void add_all(FindingSet findings, std::vector<std::string> lines) {
    inspection_.inspected.findings = inspection_.inspected.findings | findings;
    for (std::string& line : lines) inspection_.lines.push_back(std::move(line));
    inspection_.findings_of_lines.resize(inspection_.lines.size(), findings);
  }
  void remark(std::string line) { inspection_.remarks.push_back(std::move(line)); }
  Inspection take() { return std::move(inspection_); }

 private:
  Inspection inspection_{};
  std::ptrdiff_t errors_ = 0;  // their lines come first
};

// Why a file could not be read: "/etc/x cannot be read: Permission denied".
inline std::string why_not_read(const TextFile& file) {
  return file.error ? file.error->file + " " + file.error->problem : std::string{};
}

// Everything this node can say about the domain: its definition here, its export, its file. Looked
// at once for the subjects domain and policy.
//
//   DomainSources s = look_for_domain(input); if (s.best()) s.best()->is_xen_pv();

// What one place says of the domain.
struct DomainSource {
  CallOutcome outcome = CallOutcome::unknown;  // refused: it is not there
  std::optional<DefinitionFacts> facts;
  std::string where;  // for messages: "the definition on this node"
  std::string error;  // why there are no facts
  bool malformed = false;
};

struct DomainSources {
  DomainSource here;
  DomainSource exported;
  DomainSource file;  // refused unless DOMAIN names a file
  bool autostart = false;

  // What would run: the definition here, else the export, else the file.
  const DefinitionFacts* best() const;
};

DomainSources look_for_domain(const InspectionInput& input);

// The four subjects of inspect(), one file each, and why each finding is one.
//
//   Report report(Subject::host); inspect_host(input, report);

// hypervisor_silent, not_domain0, no_fencing.
void inspect_host(const InspectionInput& input, Report& report);

// domain_unknown: DOMAIN's file cannot be read (the 2008 design wants a valid path, whatever else
// is known), or every place answered and none knows the domain. domain_uuid_mismatch: two places
// speak of different domains. local_nvram: only when there is another node that would miss the
// state.
void inspect_domain(const InspectionInput& input, Report& report);

// Findings of agent/guest/store/admin_folder.hpp, and record_format_unknown.
void inspect_admin_folder(const InspectionInput& input, Report& report);

// Who else starts, saves or restarts the domain (domain_inspection.cpp says why for each).
void inspect_policy(const InspectionInput& input, Report& report);

// The questions of InspectionInput, put to a Hypervisor. The functions share the hypervisor and may
// outlive the caller.
//
//   input.ask_host = host_question(hypervisor, key.name);
//   input.ask_domain = domain_question(hypervisor, key);

// Any answer will do: the name need not exist.
std::function<Called()> host_question(std::shared_ptr<Hypervisor> hypervisor, std::string name);

// Without a UUID the name is looked up first.
std::function<PolicyAnswer()> domain_question(std::shared_ptr<Hypervisor> hypervisor,
                                              DomainKey key);

}  // namespace xvm::agent
