// The cluster as Pacemaker sees it from this node: who may be alive, and where it believes a
// resource active. Only its scheduler can say who is unclean. read_picture is pure; ask_cluster
// blocks until its bound.
//
//   PictureAnswer a = ask_cluster("vm1", 8'000);
//   if (a.picture) use(a.picture->nodes); else log(a.note);
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

struct ClusterNode {
  std::string name;
  // Offline and clean: fenced, or left in order. Everybody else may run a guest: who is unclean
  // waits for his fencing, who is pending joins.
  bool proven_dead = false;
  // False: the system inside a guest or a bundle, a node that only votes, or one where Pacemaker's
  // probe of this resource found no hypervisor (or not this agent). No guest can be there.
  bool can_run_guests = true;
  bool is_settled = false;  // online, clean and joined: Pacemaker knows what runs there
  friend bool operator==(const ClusterNode&, const ClusterNode&) = default;
};

struct ClusterPicture {
  std::vector<ClusterNode> nodes;
  std::vector<std::string> resources{};  // all that are configured
  std::vector<std::string> active_on;    // the resource is active there, or an action for it runs
  std::vector<std::string> groups{};     // that the resource is in
  bool action_runs = false;              // ... that starts, stops or moves it
  // Resources that the cluster is to run by another agent for guests.
  std::vector<std::string> of_other_agents{};
  std::vector<std::string> deleted{};  // of `resources`: listed only until they have stopped
};

struct PictureAnswer {
  std::optional<ClusterPicture> picture;
  bool no_cluster = false;  // none runs on this node
  std::string note;         // one line: why there is no picture
};

PictureAnswer read_picture(std::string_view crm_mon_xml, std::string_view resource);

PictureAnswer ask_cluster(const std::string& resource, std::uint32_t bound_ms);

}  // namespace xvm::agent::pacemaker
