#include "agent/pacemaker/refusal_mark.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/resource_history.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {
namespace {

std::string path_of_unfinished_stops(const std::string& resource) {
  return path_of_histories(resource) +
         "/lrm_rsc_op[@operation='stop'][@op-status!='0' or @rc-code!='0']";
}

}  // namespace

pugi::xml_node pending_stop(pugi::xml_node cib, const std::string& resource,
                            const std::string& node) {
  const std::string path = path_of_unfinished_stops(resource) + "[@op-status='-1']";
  for (const pugi::xpath_node& found : cib.select_nodes(path.c_str())) {
    if (node_of_history(found.node().parent()) == node) return found.node();
  }
  return {};
}

bool was_failed_by_hand(pugi::xml_node history) {
  return !history.select_node("lrm_rsc_op[@operation='asyncmon'][not(@call-id < ../*/@call-id)]")
              .node()
              .empty();
}

// A probe that has found the guest is recorded as a failure too, with the code 0.
std::string failed_action(pugi::xml_node cib, const std::string& resource) {
  const std::string path = path_of_histories(resource) +
                           "/lrm_rsc_op[contains(@id, '_last_failure_')][@rc-code!='0']"
                           "[@operation!='stop']";
  const pugi::xml_node failure = cib.select_node(path.c_str()).node();
  if (!failure) return {};
  const std::string_view reason = failure.attribute("exit-reason").value();
  return fmt::format("Pacemaker wanted to recover it from a failed {} on {}{}",
                     failure.attribute("operation").value(), node_of_history(failure.parent()),
                     reason.empty() ? "" : fmt::format(" ({})", reason));
}

// An operation of our own takes the place of a template's.
pugi::xml_node block_in_place(pugi::xml_node primitive, std::int64_t timeout_ms) {
  const std::string id = refusal_id(primitive.attribute("id").value());
  pugi::xml_node operations = primitive.child("operations");
  if (!operations) operations = primitive.append_child("operations");
  pugi::xml_node operation = operations.find_child_by_attribute("op", "name", "stop");
  if (has_refused(primitive)) return operation;
  if (!operation) {
    return with_attributes(operations.append_child("op"),
                           {{"id", id},
                            {"name", "stop"},
                            {"interval", "0"},
                            {"timeout", fmt::format("{}ms", timeout_ms)},
                            {"on-fail", "block"}});
  }
  pugi::xml_node set = with_attributes(operation.append_child("meta_attributes"), {{"id", id}});
  with_attributes(set.append_child("nvpair"),
                  {{"id", id + "-on-fail"}, {"name", "on-fail"}, {"value", "block"}});
  return operation;
}

// A failed stop makes the fail count infinite. The ban that follows would move the resources that
// the guest is colocated with, such as its file system, from under it.
std::string write_refusal(const Cibadmin& cibadmin, pugi::xml_node operation) {
  const std::string resource = operation.parent().parent().attribute("id").value();
  const std::string change =
      fmt::format(R"(<primitive id="{0}"><operations>{1}</operations>)"
                  R"(<meta_attributes id="{2}-meta" score="INFINITY">)"
                  R"(<nvpair id="{2}-threshold" name="migration-threshold" value="0"/>)"
                  R"(</meta_attributes></primitive>)",
                  resource, to_raw_xml(operation), refusal_id(resource));
  return cibadmin.run({"--modify", "--scope", "resources", "--xml-text", change}).note;
}

bool has_unfinished_stop(pugi::xml_node cib, const std::string& resource) {
  return !cib.select_node(path_of_unfinished_stops(resource).c_str()).node().empty();
}

std::string restore_on_fail(const Cibadmin& cibadmin, const std::string& resource) {
  const std::string path =
      fmt::format("/cib[not({0})]/configuration/resources//*[@id='{1}' or @id='{1}-meta']",
                  path_of_unfinished_stops(resource), refusal_id(resource));
  return cibadmin.run({"--delete-all", "--force", "--xpath", path}).note;
}

}  // namespace xvm::agent::pacemaker
