// The three ways to run `xvm certificates`: on all nodes at once, writing bundles, installing one.
// Each returns the exit code, or throws std::runtime_error with a line for the administrator.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"

#include <ctime>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

struct NodeLink {
  std::string name;
  std::function<Reply(const Request&)> ask;
  bool is_target = true;  // false: only asked for the CA
};

struct SetupContext {
  Request options{};       // days, dry_run, renew, new_keys, new_ca, has_all_members
  std::string lent_key{};  // the content of --ca-key
  std::function<std::time_t()> clock{};
  std::function<void(const std::string&)> say{};
  std::function<void(const std::string&)> complain{};
  std::vector<std::string> cluster_nodes{};  // also those that are not set up in this run
};

int set_up_nodes(const SetupContext& context, const std::vector<NodeLink>& nodes);

int write_bundles(const SetupContext& context, const NodeLink& local,
                  const std::vector<std::string>& nodes, const std::string& directory);

Request read_bundle(const std::string& path);

int install_bundle(const SetupContext& context, const NodeLink& local, Request bundle);

}  // namespace xvm::agent::certificates
