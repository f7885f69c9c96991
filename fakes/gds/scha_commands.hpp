// The scha_* commands. The questions read cluster.json alone; scha_control and
// scha_resource_setstatus ask fake-rgm. Formats and optags as in scha_cmds(1HA).
//
//   Invocation call{folder, "scha_resource_get", {"-O", "STATUS", "-R", "web", "-G", "web-rg"}};
//   scha_resource_get(call);                         // call.out == "OK\nService is online.\n"
#pragma once

#include "fakes/gds/call.hpp"
#include "fakes/gds/state_folder.hpp"

namespace xvm::fakes::gds {

// What all scha_*_get commands share: their options and the snapshot.
//
//   SchaQuestion q;  if (auto code = q.read(call)) return *code;
//   if (same_word(q.optag, "RG_STATE")) ...
struct SchaQuestion {
  std::string optag;
  std::string resource;
  std::string group;
  std::string type;
  std::string zone_cluster;
  bool detailed = false;          // -Q: qualified dependency values
  std::vector<std::string> rest;  // arguments of the optag
  Snapshot cluster{Json::object()};

  // nullopt: go on; else the exit code.
  std::optional<int> read(Invocation& call);
  bool asks(std::string_view word) const { return same_word(optag, word); }
  // Argument `i` of the optag, "" when it is missing.
  std::string argument(std::size_t i) const { return i < rest.size() ? rest[i] : std::string(); }
};

int scha_resource_get(Invocation& call);
int scha_resourcegroup_get(Invocation& call);
int scha_resourcetype_get(Invocation& call);
int scha_cluster_get(Invocation& call);
int scha_control(Invocation& call);
int scha_resource_setstatus(Invocation& call);

}  // namespace xvm::fakes::gds
