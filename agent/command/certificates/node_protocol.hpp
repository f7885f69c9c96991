// What `xvm certificates` asks of a node, and what the node replies: one line of JSON each way.
// A bundle is an install request in a file.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::certificates {

// Starts every reply. Login scripts may print other lines.
inline constexpr std::string_view reply_mark = "xvm-certificates-1 ";

// libvirt's connections and QEMU's migration streams have a CA each. QEMU can read its keys, so
// they must not give access to libvirt.
struct Authority {
  std::string certificates{};  // empty: the node keeps what it has
  std::string key{};
  bool is_stored = false;  // the nodes keep the key; false for a key that the administrator lends
};

struct Peer {
  std::string name{};
  bool listens = false;              // its TLS socket is known to be open
  std::uint16_t migration_port = 0;  // open for this test; 0: none
};

struct NodeSubject {
  std::string node{};
  std::string subject{};  // of its client certificate, as libvirt spells it; empty: not known
  friend bool operator==(const NodeSubject&, const NodeSubject&) = default;
};

struct Request {
  std::string action{};  // inspect, install, listen or test
  std::string node{};    // as the cluster calls it
  Authority libvirt{};
  Authority qemu{};
  std::uint32_t days = 3650;
  bool dry_run = false;
  bool renew = false;
  bool new_keys = false;
  bool new_ca = false;           // a node that trusts another CA accepts this one too
  bool trust_only = false;       // first step of a change of CA
  bool drops_other_cas = false;  // last step
  std::vector<Peer> peers{};
  std::vector<NodeSubject> members{};  // whom libvirt must admit
  bool has_all_members = false;        // so any other node has left the cluster
};

struct FoundAuthority {
  std::string trusted{};  // the CA file
  std::string stored{};   // certificate and key, if this command created the CA
};

struct Reply {
  std::string error{};
  bool has_libvirt = true;
  std::uint64_t clock = 0;
  FoundAuthority libvirt{};
  FoundAuthority qemu{};
  std::vector<std::string> changes{};
  std::vector<std::string> warnings{};
  std::uint64_t valid_until = 0;
  std::uint16_t migration_port = 0;
  std::vector<std::string> failures{};  // of a test: one for each peer, empty if it connected
  std::string subject{};                // of its client certificate, or of the one that it will get
  std::vector<NodeSubject> admitted{};
};

}  // namespace xvm::agent::certificates

namespace xvm::json {

template <>
struct Shape<agent::certificates::Authority> {
  using T = agent::certificates::Authority;
  static constexpr std::tuple fields{Field{"certificates", &T::certificates}, Field{"key", &T::key},
                                     Field{"is_stored", &T::is_stored}};
};

template <>
struct Shape<agent::certificates::Peer> {
  using T = agent::certificates::Peer;
  static constexpr std::tuple fields{Field{"name", &T::name}, Field{"listens", &T::listens},
                                     Field{"migration_port", &T::migration_port}};
};

template <>
struct Shape<agent::certificates::NodeSubject> {
  using T = agent::certificates::NodeSubject;
  static constexpr std::tuple fields{Field{"node", &T::node}, Field{"subject", &T::subject}};
};

template <>
struct Shape<agent::certificates::Request> {
  using T = agent::certificates::Request;
  static constexpr std::tuple fields{Field{"action", &T::action},
                                     Field{"node", &T::node},
                                     Field{"libvirt", &T::libvirt},
                                     Field{"qemu", &T::qemu},
                                     Field{"days", &T::days},
                                     Field{"dry_run", &T::dry_run},
                                     Field{"renew", &T::renew},
                                     Field{"new_keys", &T::new_keys},
                                     Field{"new_ca", &T::new_ca},
                                     Field{"trust_only", &T::trust_only},
                                     Field{"drops_other_cas", &T::drops_other_cas},
                                     Field{"peers", &T::peers},
                                     LaterField{"members", &T::members},
                                     LaterField{"has_all_members", &T::has_all_members}};
};

template <>
struct Shape<agent::certificates::FoundAuthority> {
  using T = agent::certificates::FoundAuthority;
  static constexpr std::tuple fields{Field{"trusted", &T::trusted}, Field{"stored", &T::stored}};
};

template <>
struct Shape<agent::certificates::Reply> {
  using T = agent::certificates::Reply;
  static constexpr std::tuple fields{Field{"error", &T::error},
                                     Field{"has_libvirt", &T::has_libvirt},
                                     Field{"clock", &T::clock},
                                     Field{"libvirt", &T::libvirt},
                                     Field{"qemu", &T::qemu},
                                     Field{"changes", &T::changes},
                                     Field{"warnings", &T::warnings},
                                     Field{"valid_until", &T::valid_until},
                                     Field{"migration_port", &T::migration_port},
                                     Field{"failures", &T::failures},
                                     LaterField{"subject", &T::subject},
                                     LaterField{"admitted", &T::admitted}};
};

}  // namespace xvm::json

namespace xvm::agent::certificates {

// Gives no reason for a failure: that would quote the text, which may hold keys.
template <class Message>
bool parse_message(std::string_view text, Message& message) {
  auto parsed = json::parse_strict(text::without_mark(text));
  json::Decoding how;
  return parsed && json::decode(**parsed, message, how);
}

}  // namespace xvm::agent::certificates
