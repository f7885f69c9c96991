#include "agent/command/certificates/admitted_clients.hpp"

#include "agent/command/certificates/x509.hpp"
#include "agent/hypervisor/libvirt_conf.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <set>
#include <sstream>

namespace xvm::agent::certificates {
namespace {

constexpr std::string_view list_setting = "tls_allowed_dn_list";
constexpr std::string_view our_comment = "# ha-xvm";
constexpr std::string_view node_comment = "# ha-xvm node ";

// libvirt's patterns have no escapes, and the * of a wildcard certificate would admit every host.
std::string pattern_for(std::string subject) {
  const auto is_special = [](char c) { return c == '*' || c == '"' || (c >= 0 && c < ' '); };
  std::ranges::replace_if(subject, is_special, '?');
  return subject;
}

// A node that cannot be asked must not be locked out. Its subject is probably like ours.
std::string subject_by_analogy(const NodeSubject& own, const std::string& node) {
  const auto first_label = [](const std::string& name) { return name.substr(0, name.find('.')); };
  for (const auto& [ours, theirs] :
       {std::pair{own.node, node}, std::pair{first_label(own.node), first_label(node)}}) {
    const std::string name = "CN=" + ours;
    if (const char* at = ::strcasestr(own.subject.c_str(), name.c_str())) {
      return std::string(own.subject)
          .replace(static_cast<std::size_t>(at - own.subject.c_str()), name.size(), "CN=" + theirs);
    }
  }
  return own.subject;
}

std::string list_text(const std::map<std::string, std::string>& nodes,
                      const std::set<std::string>& patterns) {
  std::string text = fmt::format(
      "{}: xvm certificates maintains the entries of these nodes, and keeps yours.\n", our_comment);
  for (const auto& [node, pattern] : nodes)
    text += fmt::format("{}{} {}\n", node_comment, node, pattern);
  std::vector<std::string> lines;
  for (const std::string& pattern : patterns)
    lines.push_back(
        fmt::format("  {0}{1}{0}", pattern.find('"') == std::string::npos ? '"' : '\'', pattern));
  return text + fmt::format("{} = [\n{}\n]", list_setting, fmt::join(lines, ",\n"));
}

std::string with_list(const std::string& configuration, const std::string& list) {
  std::string text;
  std::istringstream lines(configuration);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(node_comment) && !line.starts_with(fmt::format("{}: xvm", our_comment)))
      text += line + "\n";
  }
  const std::optional<LibvirtSetting> old = find_setting(text, list_setting);
  if (!old) return text + list + "\n";
  const bool begins_line = old->begin == 0 || text[old->begin - 1] == '\n';
  return text.replace(old->begin, old->end - old->begin, (begins_line ? "" : "\n") + list);
}

}  // namespace

bool AdmittedClients::admits(const std::string& subject) const {
  return !patterns || std::ranges::any_of(*patterns, [&](const std::string& pattern) {
    return pattern == pattern_for(subject) ||
           ::fnmatch(pattern.c_str(), subject.c_str(), FNM_NOESCAPE) == 0;
  });
}

AdmittedClients read_admitted(const std::string& configuration) {
  AdmittedClients admitted;
  if (auto list = find_setting(configuration, list_setting))
    admitted.patterns = std::move(list->values);
  std::istringstream lines(configuration);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    const std::size_t gap = line.find(' ', node_comment.size());
    if (!line.starts_with(node_comment) || gap == std::string::npos) continue;
    admitted.nodes.push_back(
        {line.substr(node_comment.size(), gap - node_comment.size()), line.substr(gap + 1)});
  }
  return admitted;
}

bool trusts_foreign_ca(const FoundAuthority& found) {
  const std::string ours = id_of_key(found.stored);
  return std::ranges::any_of(read_certificates(found.trusted),
                             [&](const Certificate& ca) { return ca.key_id != ours; });
}

AdmissionPlan plan_admission(const std::string& configuration, const Request& request,
                             const std::string& own_subject) {
  const AdmittedClients old = read_admitted(configuration);
  const std::vector<std::string> listed = old.patterns.value_or(std::vector<std::string>{});
  const std::set<std::string> before(listed.begin(), listed.end());
  AdmissionPlan plan;
  std::set<std::string> patterns = before;
  std::map<std::string, std::string> nodes{{request.node, pattern_for(own_subject)}};
  for (const NodeSubject& member : request.members) {
    if (!member.subject.empty()) nodes.try_emplace(member.node, pattern_for(member.subject));
  }
  for (const NodeSubject& known : old.nodes) {
    patterns.erase(known.subject);
    const bool has_left = request.has_all_members && known.node != request.node &&
                          std::ranges::count(request.members, known.node, &NodeSubject::node) == 0;
    if (has_left) plan.changes.push_back("stop admitting the certificate of " + known.node);
    if (!has_left) nodes.try_emplace(known.node, known.subject);
  }
  for (const NodeSubject& member : request.members) {
    if (nodes.contains(member.node)) continue;
    nodes[member.node] = pattern_for(subject_by_analogy({request.node, own_subject}, member.node));
    plan.warnings.push_back(fmt::format(
        "{} was not asked for its certificate, so libvirt here admits it as {}; run xvm "
        "certificates for all nodes when they can be reached",
        member.node, nodes[member.node]));
  }
  std::vector<std::string> added;
  for (const auto& [node, pattern] : nodes) {
    patterns.insert(pattern);
    if (!before.contains(pattern)) added.push_back(node);
  }
  if (!added.empty()) {
    plan.changes.push_back(fmt::format("admit {}the certificates of {} to libvirt",
                                       old.patterns ? "" : "only ", fmt::join(added, ", ")));
  }
  plan.configuration = with_list(configuration, list_text(nodes, patterns));
  plan.needs_restart = patterns != before;
  return plan;
}

}  // namespace xvm::agent::certificates
