#include "agent/command/cli/commands/certificates.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/certificates/cluster_setup.hpp"
#include "agent/command/certificates/host_network.hpp"
#include "agent/command/certificates/node_service.hpp"
#include "agent/command/certificates/node_session.hpp"
#include "agent/command/certificates/pki_files.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <stdexcept>

namespace xvm::agent {
namespace certificates {
namespace {

struct CertificatesOrder {
  Request options;
  std::vector<std::string> nodes;
  std::string ssh = "ssh";
  std::string ca_key;
  std::string bundles;
  std::string bundle;
  bool serves = false;
};

struct ClusterNodes {
  std::vector<std::string> names;  // empty: the cluster does not answer
  std::string reason;
};

ClusterNodes nodes_of_the_cluster() {
  constexpr std::uint32_t timeout_ms = 20'000;
  const ClusterCommandSettings open_ha;
  std::vector<std::string> names;
  std::string reason;
  if (cluster_commands_present(open_ha.folder)) {
    const ClusterAnswer answer =
        ClusterCommands(open_ha, timeout_ms).ask({"scha_cluster_get", {"-O", "ALL_NODENAMES"}});
    if (answer.end == AnswerEnd::given) names = names_of(answer.lines);
    reason = answer.note;
  } else {
    const CrmMonAnswer answer = ask_crm_mon(timeout_ms);
    for (const CrmNode& node : answer.status.value_or(CrmStatus{}).nodes) {
      if (node.can_be_hypervisor) names.push_back(node.name);
    }
    reason = answer.note;
  }
  return {names, reason};
}

// Sorted, so that two runs lock the nodes in the same order.
std::vector<std::string> nodes_to_set_up(const CertificatesOrder& order,
                                         const ClusterNodes& cluster) {
  std::vector<std::string> names = order.nodes.empty() ? cluster.names : order.nodes;
  if (names.empty()) {
    throw std::runtime_error(fmt::format(
        "cannot get the nodes from the cluster ({}); name them with --nodes", cluster.reason));
  }
  for (const std::string& name : names) {
    if (!is_host_word(name)) throw std::runtime_error("invalid node name " + text::in_quotes(name));
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

// Connects at the first request.
NodeLink link_through(const std::string& name, const CommandWords& command) {
  auto session = std::make_shared<std::unique_ptr<NodeSession>>();
  return {name, [session, command](const Request& request) {
            if (!*session) *session = std::make_unique<NodeSession>(command);
            return (*session)->ask(request);
          }};
}

NodeLink link_to_this_node(const std::string& name) {
  return link_through(name,
                      {std::filesystem::read_symlink("/proc/self/exe"), "certificates", "--serve"});
}

std::vector<NodeLink> links_to_nodes(const CertificatesOrder& order,
                                     const std::vector<std::string>& nodes) {
  const SplitWords ssh = split_words(order.ssh);
  if (!ssh.error.empty()) throw std::runtime_error("--ssh: " + ssh.error);
  std::vector<NodeLink> links;
  std::string self;
  for (const std::string& name : nodes) {
    if (!is_this_host(name)) {
      links.push_back(link_through(name, ssh_service_command(ssh.words, name)));
      continue;
    }
    if (!self.empty()) {
      throw std::runtime_error(
          fmt::format("{} and {} are both this node; check --nodes and /etc/hosts", self, name));
    }
    self = name;
    links.push_back(link_to_this_node(name));
  }
  if (self.empty()) {
    links.push_back(link_to_this_node(host_name()));
    links.back().is_target = false;
  }
  return links;
}

int run_certificates(const CertificatesOrder& order) {
  if (::geteuid() != 0) throw std::runtime_error("certificates: run this command as root");
  SetupContext context{.options = order.options,
                       .clock = [] { return std::time(nullptr); },
                       .say =
                           [](const std::string& line) {
                             print(text::one_line(line) + "\n");
                             (void)std::fflush(stdout);
                           },
                       .complain = complain};
  if (!order.ca_key.empty()) {
    context.lent_key = read_pki_file(order.ca_key);
    if (id_of_key(context.lent_key).empty()) {
      throw std::runtime_error(
          fmt::format("--ca-key: {} is missing, or has no unencrypted private key in PEM format",
                      order.ca_key));
    }
  }
  if (!order.bundle.empty()) {
    const Request bundle = read_bundle(order.bundle);
    if (!is_this_host(bundle.node)) {
      throw std::runtime_error(fmt::format("{} is the bundle of node {}, but this is {}",
                                           order.bundle, bundle.node, host_name()));
    }
    return install_bundle(context, link_to_this_node(bundle.node), bundle);
  }
  const ClusterNodes cluster = nodes_of_the_cluster();
  const std::vector<std::string> nodes = nodes_to_set_up(order, cluster);
  // A host that has not joined yet may run a cluster of its own, whose one node proves nothing.
  context.options.has_all_members = order.nodes.empty() || cluster.names.size() > 1;
  context.cluster_nodes = cluster.names.empty() ? configured_nodes() : cluster.names;
  if (!context.options.has_all_members && context.cluster_nodes.size() == 1)
    context.cluster_nodes.clear();
  std::erase_if(context.cluster_nodes, std::not_fn(is_host_word));
  if (!order.bundles.empty())
    return write_bundles(context, link_to_this_node(host_name()), nodes, order.bundles);
  return set_up_nodes(context, links_to_nodes(order, nodes));
}

}  // namespace
}  // namespace certificates

std::vector<Subcommand> add_certificates_command(CLI::App& app) {
  auto order = std::make_shared<certificates::CertificatesOrder>();
  certificates::Request& options = order->options;
  CLI::App* words =
      app.add_subcommand("certificates", "Set up, renew and test libvirt's TLS on all nodes");

  CLI::Option* nodes =
      words->add_option("--nodes", order->nodes, "Nodes to set up (default: all in the cluster)")
          ->delimiter(',')
          ->type_name("NODE,...");
  words->add_option("--ssh", order->ssh, "Command that logs in to a node (default: ssh)")
      ->type_name("COMMAND");
  CLI::Option* days =
      words->add_option("--days", options.days, "Lifetime of new certificates (default: 3650)")
          ->check(CLI::Range(1, 10'000))
          ->type_name("DAYS");
  words->add_flag("--renew", options.renew, "Renew certificates even if they do not expire soon");
  words->add_flag("--new-keys", options.new_keys, "Replace the private keys of the nodes");
  words->add_flag("--new-ca", options.new_ca, "Replace the CA, and stop trusting the old one");
  CLI::Option* ca_key =
      words->add_option("--ca-key", order->ca_key, "Sign with your own CA; its key is not stored")
          ->type_name("FILE");
  CLI::Option* bundles =
      words->add_option("--bundles", order->bundles, "Write a file for each node; do not use ssh")
          ->type_name("DIR")
          ->excludes(ca_key);
  words->add_option("--install", order->bundle, "Set up this node from its bundle")
      ->type_name("BUNDLE")
      ->excludes(bundles)
      ->excludes(ca_key)
      ->excludes(nodes)
      ->excludes(days);
  words->add_flag("--serve", order->serves, "Internal: the part that runs on each node");
  words->footer("Examples:\n  xvm certificates\n  xvm certificates --nodes node1,node2 --dry-run");
  const auto run = [order](const TextRun& how) {
    order->options.dry_run = how.is_dry_run;
    if (order->serves) return certificates::serve_requests();
    try {
      return certificates::run_certificates(*order);
    } catch (const std::runtime_error& fault) {
      return complain(fault.what());
    }
  };
  return {text_command(words, run)};
}

}  // namespace xvm::agent
