#include "agent/pacemaker/first_looks.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

namespace {

std::string_view said(const pugi::xml_node& node, const char* name) {
  return node.attribute(name).value();
}

bool is_same_agent(const pugi::xml_node& history, const pugi::xml_node& resource) {
  for (const char* part : {"class", "provider", "type"}) {
    if (said(history, part) != said(resource, part)) return false;
  }
  return true;
}

// Exit status of OCF, and the executor's own word for an agent that is not there.
Look read_look(const pugi::xml_node& operation) {
  constexpr int executor_has_none = 7;
  constexpr int degraded = 190;
  Look look{.reason = std::string(said(operation, "exit-reason"))};
  const int code = operation.attribute("rc-code").as_int(-1);
  if (operation.attribute("op-status").as_int() == executor_has_none) {
    look.found = Found::no_agent;
  } else if (code == 0 || code == degraded) {
    look.found = Found::running;
  } else if (code == 7) {
    look.found = Found::off;
  } else if (code == 5) {
    look.found = Found::unable;
  }
  return look;
}

}  // namespace

Looks first_looks(std::string_view cib, const std::set<std::string>& resources) {
  pugi::xml_document document;
  Looks looks;
  if (!document.load_buffer(cib.data(), cib.size())) return looks;
  const pugi::xml_node root = document.child("cib");
  std::map<std::string, pugi::xml_node> agents;
  std::map<std::string, pugi::xml_node> outlines;
  for (const pugi::xpath_node& t : root.select_nodes("configuration/resources/template")) {
    outlines.emplace(said(t.node(), "id"), t.node());
  }
  for (const pugi::xpath_node& found : root.select_nodes("configuration/resources//primitive")) {
    const auto outline = outlines.find(std::string(said(found.node(), "template")));
    agents.emplace(said(found.node(), "id"),
                   outline == outlines.end() ? found.node() : outline->second);
  }
  for (const pugi::xml_node node : root.child("status").children("node_state")) {
    for (const pugi::xpath_node& found : node.select_nodes("lrm/lrm_resources/lrm_resource")) {
      const pugi::xml_node history = found.node();
      const std::string name(said(history, "id"));
      const auto agent = agents.find(name);
      if (!resources.contains(name) || agent == agents.end()) continue;
      if (!is_same_agent(history, agent->second)) continue;
      for (const pugi::xml_node operation : history.children("lrm_rsc_op")) {
        const bool is_first =
            said(operation, "operation") == "monitor" && said(operation, "interval") == "0";
        if (!is_first || operation.attribute("op-status").as_int() < 0) continue;  // it runs still
        looks[name][std::string(said(node, "uname"))] = read_look(operation);
      }
    }
  }
  return looks;
}

}  // namespace xvm::agent::pacemaker
