#include "agent/pacemaker/transition_graph.hpp"

#include <pugixml.hpp>

#include <map>
#include <vector>

namespace xvm::agent {

std::optional<Transition> read_transition_graph(std::string_view xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size()) || !document.child("transition_graph"))
    return std::nullopt;
  std::map<pugi::xml_node, std::size_t> open_inputs;    // by synapse
  std::multimap<unsigned, pugi::xml_node> waiting_for;  // by the id of an action
  std::vector<pugi::xml_node> ready;
  for (const pugi::xml_node synapse : document.document_element().children("synapse")) {
    for (const pugi::xml_node trigger : synapse.child("inputs").children("trigger")) {
      waiting_for.emplace(trigger.first_child().attribute("id").as_uint(), synapse);
      ++open_inputs[synapse];
    }
    if (!open_inputs.contains(synapse)) ready.push_back(synapse);
  }
  Transition transition;
  while (!ready.empty()) {
    const pugi::xml_node action = ready.back().child("action_set").first_child();
    ready.pop_back();
    const auto [first, last] = waiting_for.equal_range(action.attribute("id").as_uint());
    for (auto one = first; one != last; ++one) {
      if (--open_inputs[one->second] == 0) ready.push_back(one->second);
    }
    if (std::string_view(action.name()) != "rsc_op") continue;
    transition.is_futile = false;
    if (std::string_view(action.attribute("operation").value()) == "monitor" &&
        action.child("attributes").attribute("CRM_meta_interval").as_uint() == 0)
      transition.probed.emplace(action.child("primitive").attribute("id").value());
  }
  return transition;
}

}  // namespace xvm::agent
