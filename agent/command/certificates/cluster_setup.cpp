#include "agent/command/certificates/cluster_setup.hpp"

#include "agent/command/certificates/authority_choice.hpp"
#include "agent/command/certificates/host_network.hpp"
#include "agent/command/certificates/pki_files.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <set>
#include <stdexcept>

namespace xvm::agent::certificates {
namespace {

// Certificates are valid from a day before they are issued.
constexpr std::time_t fatal_clock_skew_s = day_s / 2;
constexpr std::time_t notable_clock_skew_s = 300;

struct ChosenAuthorities {
  AuthorityChoice libvirt;
  AuthorityChoice qemu;
};

ChosenAuthorities choose_both_authorities(const SetupContext& context,
                                          const std::vector<Reply>& inspections) {
  std::vector<FoundAuthority> libvirt;
  std::vector<FoundAuthority> qemu;
  for (const Reply& found : inspections) {
    if (context.options.new_ca) break;
    libvirt.push_back(found.libvirt);
    qemu.push_back(found.qemu);
  }
  // QEMU uses the administrator's CA only where it already does.
  const std::string lent_id = id_of_key(context.lent_key);
  const bool qemu_shares_ca = std::ranges::any_of(qemu, [&](const FoundAuthority& found) {
    return std::ranges::count(read_certificates(found.trusted), lent_id, &Certificate::key_id) > 0;
  });
  const std::time_t now = context.clock();
  ChosenAuthorities chosen{
      choose_authority(libvirt, context.lent_key, "libvirt CA", now),
      choose_authority(qemu, qemu_shares_ca ? context.lent_key : "", "QEMU CA", now)};
  if (!context.lent_key.empty() && !chosen.libvirt.is_lent && !chosen.qemu.is_lent) {
    throw std::runtime_error(
        "--ca-key: the key belongs to no CA that the nodes trust; to introduce a CA, append its "
        "certificate to the file");
  }
  return chosen;
}

std::string describe_authority(const AuthorityChoice& choice) {
  if (choice.authority.key.empty()) return "Keeping the existing CA; its key is not on the nodes";
  if (choice.is_new) return "Using a new CA";
  const std::vector<Certificate> chain = read_certificates(choice.authority.certificates);
  const auto ca = std::ranges::find(chain, id_of_key(choice.authority.key), &Certificate::key_id);
  return fmt::format("Using the existing CA ({})", ca->subject);
}

Request install_request(const SetupContext& context, const ChosenAuthorities& chosen) {
  Request request = context.options;
  request.action = "install";
  request.libvirt = chosen.libvirt.authority;
  request.qemu = chosen.qemu.authority;
  return request;
}

// --nodes may spell a name otherwise than the cluster.
auto find_member(std::vector<NodeSubject>& members, const std::string& node) {
  return std::ranges::find_if(members,
                              [&](const NodeSubject& one) { return same_node(one.node, node); });
}

void add_member(std::vector<NodeSubject>& members, const std::string& node) {
  if (find_member(members, node) == members.end()) members.push_back({node});
}

void report_installation(const SetupContext& context, const std::string& node, const Reply& reply) {
  const bool is_planned = context.options.dry_run;
  if (!reply.changes.empty()) note_change();
  for (const std::string& change : reply.changes) {
    context.say(fmt::format("{}: {}{}", node, is_planned ? "would " : "", change));
  }
  if (reply.changes.empty() || !is_planned) {
    context.say(fmt::format("{}: {}, valid until {}", node,
                            reply.changes.empty() ? "up to date" : "done",
                            date_text(static_cast<std::time_t>(reply.valid_until))));
  }
}

class ClusterSetup {
 public:
  explicit ClusterSetup(const SetupContext& context) : context_(context) {}

  int run(const std::vector<NodeLink>& links) {
    // One at a time, since ssh may prompt.
    for (const NodeLink& link : links) inspect(link);
    if (nodes_.empty()) throw std::runtime_error("found no node with libvirt that can be set up");
    const ChosenAuthorities chosen = choose_both_authorities(context_, inspections_);
    Request request = install_request(context_, chosen);
    request.members = members(links);
    const bool needs_all_nodes = chosen.libvirt.is_new || request.new_ca;
    // A node that is unreachable may have the CA, or may be cut off by a new one.
    if (chosen.qemu.is_new && has_failed_) request.qemu = {};

    request.dry_run = true;
    request.drops_other_cas = request.new_ca;
    ask_all(request);
    if (needs_all_nodes && has_failed_) {
      throw std::runtime_error(
          "nothing was changed, because a new CA needs all nodes; fix the errors above, or name "
          "the nodes to set up with --nodes");
    }
    context_.say(describe_authority(chosen.libvirt));
    if (!context_.options.dry_run) install(request);
    report();
    if (!chosen.libvirt.authority.is_stored) warn_of_other_lists(request.members);
    if (!context_.options.dry_run) test_connections();
    if (has_failed_) return refused_or_failed;
    return has_warned_ ? somebody_should_look : all_is_well;
  }

 private:
  struct Target {
    const NodeLink* link;
    Reply reply{};
  };

  void inspect(const NodeLink& link) {
    Reply reply = link.ask({.action = "inspect", .node = link.name});
    const std::time_t skew = static_cast<std::time_t>(reply.clock) - context_.clock();
    if (!reply.error.empty()) return fail(link.name, reply.error);
    if (!reply.has_libvirt) {
      if (link.is_target) context_.say(link.name + ": skipped, it has no libvirt daemon");
      without_libvirt_.insert(link.name);
      return;
    }
    if (link.is_target && !reply.subject.empty()) asked_.push_back({link.name, reply.subject});
    inspections_.push_back(std::move(reply));
    if (!link.is_target) return;
    const std::string clock_fault =
        fmt::format("its clock is {} minutes {} this node's; synchronize the clocks",
                    (std::abs(skew) + 30) / 60, skew < 0 ? "behind" : "ahead of");
    if (std::abs(skew) > fatal_clock_skew_s) return fail(link.name, clock_fault);
    if (std::abs(skew) > notable_clock_skew_s) warn(link.name, clock_fault);
    nodes_.push_back({&link});
  }

  // Of a node that was not asked, the others may remember the subject.
  std::vector<NodeSubject> members(const std::vector<NodeLink>& links) const {
    std::vector<NodeSubject> all = asked_;
    for (const NodeLink& link : links) {
      if (link.is_target) add_member(all, link.name);
    }
    for (const std::string& node : context_.cluster_nodes) add_member(all, node);
    std::erase_if(all,
                  [this](const NodeSubject& one) { return without_libvirt_.contains(one.node); });
    for (const Reply& found : inspections_) {
      for (const NodeSubject& known : found.admitted) {
        if (!context_.options.has_all_members) add_member(all, known.node);
        const auto member = find_member(all, known.node);
        if (member != all.end() && member->subject.empty()) member->subject = known.subject;
      }
    }
    return all;
  }

  // Only a node's own run changes its list.
  void warn_of_other_lists(const std::vector<NodeSubject>& members) {
    for (const NodeSubject& member : members) {
      const auto is_it = [&](const Target& node) { return node.link->name == member.node; };
      const bool was_asked = std::ranges::count(asked_, member.node, &NodeSubject::node) > 0;
      if (std::ranges::any_of(nodes_, is_it) && !was_asked) {
        warn(member.node,
             "its ha-xvm is too old to limit libvirt to the nodes' certificates; upgrade it and "
             "repeat the command");
      } else if (!was_asked && !has_failed_) {
        warn(member.node,
             "it was left out, so it may not admit the same certificates as the others; run xvm "
             "certificates for all nodes");
      }
    }
  }

  // A change of CA takes three steps, so that the nodes accept each other at all times.
  void install(Request request) {
    request.dry_run = false;
    if (!request.new_ca) return ask_all(request);
    const std::vector<Target> planned = nodes_;
    request.drops_other_cas = false;
    request.trust_only = true;
    ask_all(request);
    request.trust_only = false;
    if (!has_failed_) ask_all(request);
    request.drops_other_cas = true;
    request.renew = request.new_keys = false;
    if (!has_failed_) ask_all(request);
    if (has_failed_) {
      throw std::runtime_error(
          "the change of CA is incomplete; fix the errors above and repeat it");
    }
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      nodes_[i].reply.changes = planned[i].reply.changes;
  }

  // Nodes with the same outcome share their lines.
  void report() {
    const auto outcome = [](const Target& node) {
      return std::pair{node.reply.changes,
                       date_text(static_cast<std::time_t>(node.reply.valid_until))};
    };
    for (const Target& node : nodes_) {
      std::vector<std::string> alike;
      for (const Target& other : nodes_) {
        if (outcome(other) == outcome(node)) alike.push_back(other.link->name);
      }
      if (alike.front() != node.link->name) continue;
      report_installation(context_, fmt::format("{}", fmt::join(alike, ", ")), node.reply);
    }
    for (const Target& node : nodes_) {
      for (const std::string& text : node.reply.warnings) warn(node.link->name, text);
    }
  }

  void test_connections() {
    ask_all({.action = "listen"});
    Request request{.action = "test"};
    for (const Target& node : nodes_) {
      request.peers.push_back({node.link->name, true, node.reply.migration_port});
    }
    ask_all(request);
    std::size_t working = 0;
    for (const Target& node : nodes_) {
      const std::vector<std::string>& failures = node.reply.failures;
      for (std::size_t i = 0; i < std::min(failures.size(), request.peers.size()); ++i) {
        if (failures[i].empty()) {
          ++working;
        } else {
          fail(fmt::format("{} to {}", node.link->name, request.peers[i].name), failures[i]);
        }
      }
      for (const std::string& text : node.reply.warnings) warn(node.link->name, text);
    }
    if (request.peers.empty()) return;
    std::vector<std::string> names;
    for (const Peer& peer : request.peers) names.push_back(peer.name);
    context_.say(fmt::format("{} of {} TLS connections work between {}", working,
                             names.size() * names.size(), fmt::join(names, ", ")));
  }

  // A node that fails takes no further part.
  void ask_all(Request request) {
    std::vector<std::future<Reply>> replies;
    for (const Target& node : nodes_) {
      request.node = node.link->name;
      replies.push_back(std::async(std::launch::async, node.link->ask, request));
    }
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      nodes_[i].reply = replies[i].get();
      if (!nodes_[i].reply.error.empty()) fail(nodes_[i].link->name, nodes_[i].reply.error);
    }
    std::erase_if(nodes_, [](const Target& node) { return !node.reply.error.empty(); });
  }

  void fail(const std::string& where, const std::string& text) {
    context_.complain(fmt::format("{}: {}", where, text));
    has_failed_ = true;
  }

  void warn(const std::string& where, const std::string& text) {
    context_.complain(fmt::format("{}: warning: {}", where, text));
    has_warned_ = true;
  }

  const SetupContext& context_;
  std::vector<Target> nodes_;
  std::vector<Reply> inspections_;
  std::vector<NodeSubject> asked_;
  std::set<std::string> without_libvirt_;
  bool has_failed_ = false;
  bool has_warned_ = false;
};

Reply ask_local_node(const NodeLink& local, const Request& request) {
  Reply reply = local.ask(request);
  if (!reply.error.empty()) throw std::runtime_error(reply.error);
  return reply;
}

}  // namespace

int set_up_nodes(const SetupContext& context, const std::vector<NodeLink>& nodes) {
  return ClusterSetup(context).run(nodes);
}

int write_bundles(const SetupContext& context, const NodeLink& local,
                  const std::vector<std::string>& nodes, const std::string& directory) {
  std::vector<Reply> found{ask_local_node(local, {.action = "inspect"})};
  // Until this node's bundle is installed, only the bundles have the CA.
  const bool has_ca = !found.front().libvirt.trusted.empty();
  const auto path_of = [&](const std::string& node) { return directory + "/" + node + ".bundle"; };
  for (const std::string& node : nodes) {
    if (has_ca || read_pki_file(path_of(node)).empty()) continue;
    const Request earlier = read_bundle(path_of(node));
    found.push_back(
        {.libvirt = {.stored = earlier.libvirt.key}, .qemu = {.stored = earlier.qemu.key}});
  }
  const ChosenAuthorities chosen = choose_both_authorities(context, found);
  if (chosen.libvirt.authority.key.empty()) {
    throw std::runtime_error(
        "this node uses a CA whose key it does not have; install certificates from that CA "
        "manually, or replace the CA with --new-ca");
  }
  context.say(describe_authority(chosen.libvirt));
  Request bundle = install_request(context, chosen);
  bundle.drops_other_cas = bundle.new_ca;
  for (const std::string& node : nodes) bundle.peers.push_back({node});
  for (const std::string& node : context.cluster_nodes) add_member(bundle.members, node);
  for (const std::string& node : nodes) {
    bundle.node = node;
    if (!bundle.dry_run) write_pki_file({path_of(node), json::dump(bundle) + "\n", 0600});
    context.say(fmt::format("{} {}", bundle.dry_run ? "Would write" : "Wrote", path_of(node)));
  }
  context.say("On each node, this one included, run: xvm certificates --install NODE.bundle");
  context.say("Bundles contain the key of the CA: copy them securely and delete them afterwards.");
  return all_is_well;
}

Request read_bundle(const std::string& path) {
  const std::string text = read_pki_file(path);
  if (text.empty()) throw std::runtime_error(path + " is missing or empty");
  Request bundle;
  const auto is_named = [](const Peer& peer) { return is_host_word(peer.name); };
  const auto is_member = [](const NodeSubject& one) { return is_host_word(one.node); };
  if (!parse_message(text, bundle) || bundle.action != "install" || !is_host_word(bundle.node) ||
      !std::ranges::all_of(bundle.peers, is_named) ||
      !std::ranges::all_of(bundle.members, is_member)) {
    throw std::runtime_error(path + " is damaged or not a bundle; create one with --bundles");
  }
  return bundle;
}

int install_bundle(const SetupContext& context, const NodeLink& local, Request bundle) {
  if (!ask_local_node(local, {.action = "inspect"}).has_libvirt) {
    context.say(bundle.node + ": skipped, it has no libvirt daemon");
    return all_is_well;
  }
  for (const Peer& peer : bundle.peers) add_member(bundle.members, peer.name);
  bundle.dry_run = context.options.dry_run;
  bundle.renew |= context.options.renew;
  bundle.new_keys |= context.options.new_keys;
  bundle.new_ca |= context.options.new_ca;
  bundle.drops_other_cas = bundle.new_ca;
  const Reply installed = ask_local_node(local, bundle);
  report_installation(context, bundle.node, installed);
  for (const std::string& text : installed.warnings) context.complain("warning: " + text);
  int code = installed.warnings.empty() ? all_is_well : somebody_should_look;
  if (bundle.dry_run) return code;

  const Reply tested =
      ask_local_node(local, {.action = "test", .node = bundle.node, .peers = bundle.peers});
  for (std::size_t i = 0; i < std::min(tested.failures.size(), bundle.peers.size()); ++i) {
    const std::string& failure = tested.failures[i];
    const std::string& peer = bundle.peers[i].name;
    context.say(fmt::format("{} to {}: {}", bundle.node, peer, failure.empty() ? "ok" : failure));
    // The other nodes may not have their bundles yet.
    if (!failure.empty() && peer == bundle.node) code = refused_or_failed;
  }
  return code;
}

}  // namespace xvm::agent::certificates
