// What the comparisons with crm_simulate share: names in a CIB, a folder for it, and commands.
//
//   Folder folder(seed);
//   set_pair(primitive, "meta_attributes", name_of(r), "is-managed", "false");
#pragma once

#include "fakes/pacemaker/event.hpp"

#include <gtest/gtest.h>
#include <pugixml.hpp>

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string>

namespace xvm::fakes::pacemaker {

inline std::string name_of(NodeId n) { return "n" + std::to_string(xvm::index(n) + 1); }
inline std::string name_of(ResourceId r) { return "r" + std::to_string(index(r)); }
inline std::string text_of(Score score) {
  if (score >= infinity) return "INFINITY";
  return score <= -infinity ? "-INFINITY" : std::to_string(score);
}

inline pugi::xml_node add(pugi::xml_node parent, const char* tag, const std::string& id) {
  pugi::xml_node child = parent.append_child(tag);
  child.append_attribute("id").set_value(id.c_str());
  return child;
}
inline void set_pair(pugi::xml_node parent, const char* set, const std::string& owner,
                     const std::string& name, const std::string& value) {
  pugi::xml_node attributes = parent.child(set);
  if (!attributes) attributes = add(parent, set, owner + "-" + set);
  pugi::xml_node pair = attributes.find_child_by_attribute("nvpair", "name", name.c_str());
  if (!pair) pair = add(attributes, "nvpair", owner + "-" + set + "-" + name);
  pair.remove_attribute("name"), pair.remove_attribute("value");
  pair.append_attribute("name").set_value(name.c_str());
  pair.append_attribute("value").set_value(value.c_str());
}

inline std::string output_of(const std::string& command, int& status) {
  std::string text;
  FILE* pipe = popen(command.c_str(), "r");
  if (pipe == nullptr) return text;
  std::array<char, 65536> part{};
  while (const std::size_t size = fread(part.data(), 1, part.size(), pipe)) {
    text.append(part.data(), size);
  }
  status = pclose(pipe);
  return text;
}

class Folder {
 public:
  explicit Folder(unsigned seed)
      : path_(::testing::TempDir() + "xvm-crm-simulate-" + std::to_string(getpid()) + "-" +
              std::to_string(seed)) {
    std::filesystem::create_directories(path_);
  }
  ~Folder() {
    if (!keep) std::filesystem::remove_all(path_);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }
  bool keep = false;

 private:
  std::string path_;
};

inline std::string difference(const std::set<std::string>& model,
                              const std::set<std::string>& oracle) {
  std::string text;
  for (const std::string& x : model) text += oracle.contains(x) ? "" : "\n  model alone: " + x;
  for (const std::string& x : oracle) {
    text += model.contains(x) ? "" : "\n  crm_simulate alone: " + x;
  }
  return text;
}

inline bool runs(const std::string& command) {
  return std::system(("PATH=$PATH:/usr/sbin " + command + " >/dev/null 2>&1").c_str()) == 0;
}

inline bool is_pacemaker_2() { return runs("crm_simulate --version | grep -q '^Pacemaker 2'"); }

}  // namespace xvm::fakes::pacemaker
