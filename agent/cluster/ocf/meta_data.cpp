#include "agent/cluster/ocf/meta_data.hpp"

#include "agent/cluster/ocf/parameters.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent::pacemaker {

namespace {

// ocf-tester validates against the document type of OCF 1.0, which lacks what OCF 1.1 added.
constexpr std::string_view additions_of_ocf_1_1 = R"( [
<!ATTLIST parameter reloadable (1|0) "0" unique-group CDATA #IMPLIED>
<!ATTLIST action name CDATA #REQUIRED>
])";

constexpr std::string_view head = R"(<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd"{}>
<resource-agent name="guest" version="{}">
<version>1.1</version>
<longdesc lang="en">
Manages a KVM or Xen virtual machine as a highly available resource: starts, stops, monitors and
live-migrates it. A guest whose state cannot be determined is treated as unknown, never as stopped,
so the agent does not start it on a second node. Requires fencing.
</longdesc>
<shortdesc lang="en">Highly available KVM or Xen virtual machine</shortdesc>
<parameters>
)";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      default: out += c;
    }
  }
  return out;
}

std::string_view type_of(ParameterType type) {
  switch (type) {
    case ParameterType::text: return "string";
    case ParameterType::whole_number: return "integer";
    case ParameterType::yes_no: return "boolean";
  }
  return "string";
}

std::string element_of(const Parameter& p) {
  // No two resources may have the same guest. crmsh reads `unique`, pcs `unique-group`.
  const bool unique = p.name == "domain";
  const std::string value =
      p.default_value.empty() ? "" : fmt::format(" default=\"{}\"", escaped(p.default_value));
  return fmt::format(
      "<parameter name=\"{}\" unique=\"{:d}\"{} required=\"{:d}\" reloadable=\"{:d}\">\n"
      "<longdesc lang=\"en\">\n{}\n</longdesc>\n<shortdesc lang=\"en\">{}</shortdesc>\n"
      "<content type=\"{}\"{}/>\n</parameter>\n",
      p.name, unique, unique ? " unique-group=\"guest\"" : "", p.required, is_reloadable(p),
      escaped(text_of(p)), escaped(p.brief), type_of(p.type), value);
}

}  // namespace

std::string meta_data(const std::vector<std::string>& environment) {
  // Pacemaker says that it knows them, and 3.0.0 logs a failed assertion for each declaration.
  const bool knows_additions = std::ranges::count(environment, "OCF_RA_VERSION_MINOR=1") > 0;
  std::string out = fmt::format(head, knows_additions ? "" : additions_of_ocf_1_1, XVM_VERSION);
  for (const Parameter& p : parameters()) out += element_of(p);
  out += "</parameters>\n<actions>\n";
  for (const ActionAdvice& a : actions()) {
    out += fmt::format("<action name=\"{}\" timeout=\"{}s\"", a.name, a.timeout_s);
    if (a.interval_s != 0) out += fmt::format(" interval=\"{}s\" depth=\"0\"", a.interval_s);
    out += "/>\n";
  }
  return out + "</actions>\n</resource-agent>\n";
}

}  // namespace xvm::agent::pacemaker
