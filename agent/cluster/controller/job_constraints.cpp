#include "agent/cluster/controller/job_constraints.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <set>

namespace xvm::agent {
namespace {

using pacemaker::with_attributes;

class JobConstraints {
 public:
  JobConstraints(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next)
      : all_(cib.child("configuration").child("constraints")), s_(s), next_(next) {}

  void write() {
    for (jobs::Resource r = 0; r < next_.resources.size(); ++r) {
      write_job(r);
      write_health_bans(r);
    }
    for (std::size_t n = 0; n < next_.nodes.size(); ++n) write_drain(static_cast<jobs::Node>(n));
    for (const pugi::xpath_node& found : all_.select_nodes("*[starts-with(@id, 'xvm-job-')]")) {
      if (!kept_.contains(found.node()) && !is_reservation(found.node().attribute("id").value()))
        all_.remove_child(found.node());
    }
  }

 private:
  // One that exists keeps its place, and the patch stays small.
  pugi::xml_node location(const std::string& name, pacemaker::Attributes attributes) {
    const std::string id = "xvm-job-" + name;
    pugi::xml_node element = all_.find_child_by_attribute("id", id.c_str());
    if (!element) element = with_attributes(all_.append_child("rsc_location"), {{"id", id}});
    element.remove_children();
    kept_.insert(element);
    return with_attributes(element, attributes);
  }

  void write_job(jobs::Resource r) {
    const jobs::Job& job = next_.resources[r].job;
    const std::string id = s_.id_of(r);
    const std::string source = s_.name_of(job.source);
    if (job.points_to_target()) {
      location("from-" + id, {{"rsc", id}, {"node", source}, {"score", "-INFINITY"}});
      location("to-" + id, {{"rsc", id}, {"node", s_.name_of(job.target)}, {"score", "INFINITY"}});
    }
    if (!job.confines_to_source()) return;
    pugi::xml_node rule = location("stay-" + id, {{"rsc", id}}).append_child("rule");
    with_attributes(rule, {{"id", "xvm-job-rule-" + id}, {"score", "-INFINITY"}});
    with_attributes(rule.append_child("expression"), {{"id", "xvm-job-expression-" + id},
                                                      {"attribute", "#uname"},
                                                      {"operation", "ne"},
                                                      {"value", source}});
  }

  void write_health_bans(jobs::Resource r) {
    for (jobs::Node n = 0; n < jobs::most_nodes; ++n) {
      if (!jobs::has(next_.resources[r].effective_health_bans(), n)) continue;
      location(fmt::format("unhealthy-{}-for-{}", s_.name_of(n), s_.id_of(r)),
               {{"rsc", s_.id_of(r)}, {"node", s_.name_of(n)}, {"score", "-INFINITY"}});
    }
  }

  // A pattern matches the ids of groups, not those of their members.
  void write_drain(jobs::Node n) {
    if (!next_.nodes[n].drain.bans_node()) return;
    std::map<std::string, bool> is_banned;
    for (jobs::Resource r = 0; r < next_.resources.size(); ++r) {
      if (!s_.resources[r].is_any_guest()) continue;
      const std::string id = s_.id_of(r);
      const std::string outer = s_.primitive(r).parent().attribute("id").as_string(id.c_str());
      is_banned.try_emplace(outer, true).first->second &= s_.is_banned_by_drain(next_, r, n);
    }
    std::string names;
    for (const auto& [id, is] : is_banned) {
      if (!is) continue;
      if (!names.empty()) names += '|';
      for (const char c : id) names += c == '.' ? std::string("[.]") : std::string(1, c);
    }
    if (names.empty()) return;
    location("drain-" + s_.name_of(n), {{"rsc-pattern", fmt::format("^({})$", names)},
                                        {"node", s_.name_of(n)},
                                        {"score", "-INFINITY"}});
  }

  pugi::xml_node all_;
  const CibSnapshot& s_;
  const jobs::Configuration& next_;
  std::set<pugi::xml_node> kept_;
};

}  // namespace

void write_job_constraints(pugi::xml_node cib, const CibSnapshot& s,
                           const jobs::Configuration& next) {
  JobConstraints(cib, s, next).write();
}

}  // namespace xvm::agent
