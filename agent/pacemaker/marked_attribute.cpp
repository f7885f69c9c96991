#include "agent/pacemaker/marked_attribute.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <utility>

namespace xvm::agent::pacemaker {
namespace {

constexpr std::string_view former_value = ".was-";
constexpr std::string_view own_set = "-xvm-meta_attributes";

std::string path_of_pair(pugi::xml_node pair) {
  return fmt::format("//nvpair[@id='{}'][@value='{}']", pair.attribute("id").value(),
                     pair.attribute("value").value());
}

}  // namespace

pugi::xml_node find_primitive(pugi::xml_node cib, const std::string& resource) {
  return cib.find_node([&](pugi::xml_node n) {
    return std::string_view(n.name()) == "primitive" && resource == n.attribute("id").value();
  });
}

std::string usual_meta_set(pugi::xml_node primitive) {
  for (const pugi::xml_node set : primitive.children("meta_attributes")) {
    if (set.attribute("id") && !set.child("rule")) return set.attribute("id").value();
  }
  return fmt::format("{}{}", primitive.attribute("id").value(), own_set);
}

// Pacemaker fences a node that has left meanwhile, once its guest is managed. Other changes of the
// status do not count: a rescue must not wait for a calm cluster.
std::string while_members_unchanged(pugi::xml_node read) {
  const pugi::xml_node cib = read.root().child("cib");
  const char* members = "status/node_state[@crmd='online' or @crmd>0]";
  return fmt::format("/cib[@epoch='{}' and count({})={}]/configuration",
                     cib.attribute("epoch").value(), members, cib.select_nodes(members).size());
}

MarkedAttribute::MarkedAttribute(pugi::xml_node primitive, std::string name, std::string our_value)
    : primitive_(primitive), name_(std::move(name)), our_value_(std::move(our_value)) {
  const auto is_marked = [&](pugi::xml_node pair) {
    return our_value_ == pair.attribute("value").value() &&
           std::string_view(pair.attribute("id").value()).find(mark_prefix) != std::string::npos;
  };
  for (const pugi::xml_node set : primitive.children("meta_attributes")) {
    for (const pugi::xml_node pair : set.children("nvpair")) {
      if (name_ != pair.attribute("name").value()) continue;
      if (is_marked(pair) || (!pair_ && !set.child("rule"))) pair_ = pair;
    }
  }
  id_ = pair_ ? pair_.attribute("id").value() : primitive.attribute("id").value() + ("-" + name_);
  value_ = pair_.attribute("value").value();
  if (!is_marked(pair_)) return;
  const std::size_t at = id_.rfind(mark_prefix);
  const std::string suffix = id_.substr(at + mark_prefix.size());
  const std::size_t was = suffix.find(former_value);
  id_.resize(at);
  mark_ = suffix.substr(0, was);
  value_ = was == std::string::npos ? "" : suffix.substr(was + former_value.size());
}

std::string MarkedAttribute::id_with(const std::string& mark) const {
  return fmt::format("{}{}{}{}{}", id_, mark_prefix, mark, value_.empty() ? "" : former_value,
                     value_);
}

std::string MarkedAttribute::xml_with(const std::string& mark) const {
  constexpr const char* form = R"(<nvpair id="{}" name="{}" value="{}"/>)";
  return fmt::format(form, id_with(mark), name_, our_value_);
}

std::string MarkedAttribute::add_mark(const Cibadmin& cibadmin, const std::string& mark) const {
  if (pair_) {
    return cibadmin.run({"--replace", "--xpath", path_of_pair(pair_), "--xml-text", xml_with(mark)})
        .note;
  }
  const std::string addition =
      fmt::format(R"(<primitive id="{}"><meta_attributes id="{}">{}</meta_attributes></primitive>)",
                  primitive_.attribute("id").value(), usual_meta_set(primitive_), xml_with(mark));
  return cibadmin.run({"--modify", "--scope", "resources", "--xml-text", addition}).note;
}

void MarkedAttribute::mark_in_place(const std::string& mark) {
  if (!pair_) {
    const std::string id = usual_meta_set(primitive_);
    pugi::xml_node set = primitive_.find_child_by_attribute("meta_attributes", "id", id.c_str());
    if (!set) set = with_attributes(primitive_.append_child("meta_attributes"), {{"id", id}});
    pair_ = set.append_child("nvpair");
  }
  mark_ = mark;
  with_attributes(pair_, {{"id", id_with(mark)}, {"name", name_}, {"value", our_value_}});
}

void MarkedAttribute::unmark_in_place() {
  if (std::exchange(mark_, {}).empty()) return;
  pair_.attribute("id").set_value(id_.c_str());
  pair_.attribute("value").set_value(value_.c_str());
  if (!value_.empty()) return;
  pugi::xml_node set = pair_.parent();
  set.remove_child(pair_);
  if (!set.first_child() && attribute_of(set, "id").ends_with(own_set))
    primitive_.remove_child(set);
  pair_ = {};
}

}  // namespace xvm::agent::pacemaker
