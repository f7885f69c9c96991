// Clrg, clrs, clresourcetype and clnode evacuate. What shows something reads cluster.json; what
// changes something asks fake-rgm and waits for the end, as the real commands do.
//
//   Invocation call{folder, "clrg", {"switch", "-n", "B", "web-rg"}};
//   int code = clrg(call);
#pragma once

#include "fakes/gds/call.hpp"
#include "fakes/gds/property_check.hpp"

#include <map>

namespace xvm::fakes::gds {

// The words of the object-oriented commands (clrg, clrs, clresourcetype): a subcommand, its
// options, its operands. Each subcommand takes only the letters that it is said to take.
//
//   ClWords w;  if (auto code = w.read(call, {{"create", "np"}, {"switch", "n!Mem"}})) return
//   *code; w.subcommand == "create";  w.operands == {"web-rg"};

// Exit codes of clrg(1CL) and its kin, as remembered: nothing may rely on more than "0 is good".
enum class ClError {
  inval = 3,
  state = 9,
  method = 10,
  prop = 15,
  internal = 18,
  noent = 36,
  exist = 39
};

struct ClWords {
  std::string subcommand;
  std::vector<std::string> operands;
  std::string nodes;                   // -n
  std::vector<Assignment> properties;  // -p, -x, -y, -g: all the same here
  std::string type;                    // -t
  std::string group;                   // -g of clrs
  std::string file;                    // -f of clresourcetype, the flag of clrs clear
  double seconds = 60;                 // -T
  bool kill = false;                   // -k
  bool force = false;                  // -F
  bool disabled = false;               // -d
  bool manage = false, enable = false, monitor = false;  // -M -e -m
  bool verbose = false;                                  // -v

  // `letters`: subcommand -> letters it takes; "!" behind a letter: it must be given.
  std::optional<int> read(Invocation& call, const std::map<std::string, std::string>& letters);
  Json json() const;
};

// The list, show and status tables of clrg, clrs and clresourcetype.
//
//   call.out += show_objects(cluster, "groups", operands);

// `list` is "groups" or "resources"; no operands, or "+": all. nullopt: no list of such a word.
// Unknown names are refused with CL_ENOENT. Returns the exit code.
int show_objects(Invocation& call, const ClWords& words, const char* list);

int clrg(Invocation& call);
int clrs(Invocation& call);
int clresourcetype(Invocation& call);
int clnode(Invocation& call);
int fake_rgm_ctl(Invocation& call);

}  // namespace xvm::fakes::gds
