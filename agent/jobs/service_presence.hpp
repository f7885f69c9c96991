// Which nodes have a service that runs jobs. Each publishes a private node attribute, and changes
// it now and then while any has work under way. No clock is compared between nodes.
#pragma once

#include "agent/store/private_attribute.hpp"
#include "model/jobs/snapshot.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace xvm::agent {

// Every service since 1.0 publishes it.
inline constexpr const char* version_attribute = "ha-xvm-version";

inline constexpr std::int64_t publish_every_s = 8;

class ServicePresence {
 public:
  explicit ServicePresence(const CrmClient& crm);

  // `working`: the nodes that have work under way.
  void read(const std::set<std::string>& working, std::int64_t now_s);
  jobs::Service of(const std::string& node) const;
  // False at once when the node has left the cluster.
  bool is_published(const std::string& node) const;

  // Of this node's service.
  void publish(std::int64_t now_s) const;
  void withdraw() const;

 private:
  struct Peer {
    std::string value{};
    bool has_version = false;
    std::int64_t alive_s = 0;  // when it last showed that; 0: never
    std::int64_t heard_s = 0;  // the same, by heard_s_
  };

  PrivateAttribute attribute_;
  PrivateAttribute version_;
  std::map<std::string, Peer> peers_;
  std::int64_t now_s_ = 0;
  std::int64_t news_s_ = 0;   // when any value last changed
  std::int64_t heard_s_ = 0;  // a clock that runs only while values change
};

}  // namespace xvm::agent
