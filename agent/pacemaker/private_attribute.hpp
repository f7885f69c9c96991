// One private node attribute of Pacemaker. It has a value for each node, which every member knows;
// all members apply all changes in the same order. It is kept in memory only and never reaches the
// CIB, so it aborts no transition. A node's value goes when the node leaves.
//
// Any thread; a call blocks up to 10 s. What attrd_connection.hpp cannot do, attrd_updater does.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct NodeValue {
  std::string node;
  std::string value;
  friend bool operator==(const NodeValue&, const NodeValue&) = default;
};

struct NodeValues {
  FileStatus status;
  std::vector<NodeValue> all{};
};

// The nodes that have a value in the output of attrd_updater --query --all.
std::vector<NodeValue> read_node_values(std::string_view output);

// The same in the daemon's own reply. Nothing: it is no reply to a query.
std::optional<std::vector<NodeValue>> read_query_reply(const std::string& xml);

class PrivateAttribute {
 public:
  explicit PrivateAttribute(std::string_view name, std::string program = attrd_updater);

  const std::string& name() const { return name_; }

  NodeValues read() const;
  // `value`: one line of ASCII; empty removes it. `node` empty: this node. A change is not
  // visible until it has passed through the cluster.
  FileStatus write(const std::string& value, const std::string& node = {}) const;

 private:
  std::string name_;
  std::string program_;
};

}  // namespace xvm::agent
