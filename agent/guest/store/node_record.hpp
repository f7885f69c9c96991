// A series of numbered texts that the nodes of a Pacemaker cluster keep themselves, outside its
// configuration: claims, and the resource that a guest belongs to. A node publishes its copy as a
// private attribute, and keeps it in STATE/.records for the time after a cold start.
// model/records/node_copies.hpp says which copy counts. A damaged copy is no copy.
//
//   const NodeRecord claims("claim", "web", "/var/lib/ha-xvm");
//   claims.link(claims.newest().number + 1, text, "n2");      // `text` must hold a nonce
//
// 0.1.0 kept these series in the CIB. Such a series is read there until its first write migrates
// it, which is refused while a node with 0.1.0 is online (docs/developers/ownership.md).
// Any thread; blocks up to 10 s for each of a few commands.
#pragma once

#include "agent/guest/store/cluster_record.hpp"
#include "agent/pacemaker/cibadmin.hpp"
#include "agent/pacemaker/private_attribute.hpp"
#include "model/records/node_copies.hpp"

namespace xvm::agent {

// NUMBER:CHECKSUM:-:TEXT. Releases 1.0 to 1.2 wrote m for - while the CIB had the series too.
std::string print_copy(const records::NodeCopy& copy);
std::optional<records::NodeCopy> parse_copy(std::string_view line);

struct RecordPrograms {
  std::string attributes = attrd_updater;
  std::string configuration = cibadmin_path;
};

struct NamedText {
  std::string name;
  std::string text;
};

class NodeRecord {
 public:
  NodeRecord(std::string_view kind, const std::string& name, const std::string& state_folder,
             const RecordPrograms& programs = {});

  // For people: where it stands.
  std::string place() const;

  // Not older than the RecordCache, if one lives.
  NumberedText newest() const;
  // Of two writers of a number at most one gets `linked`. The node `deputy` publishes it too, so
  // that it outlasts this one. Numbers may have gaps: copies go with their nodes.
  Linking link(std::uint32_t number, std::string_view text, const std::string& deputy = {}) const;
  // This node takes a copy of the newest, as after it has joined. What it only recalls is
  // published if it has the guest: no other node can know better.
  FileStatus keep(bool has_the_guest) const;
  // For a guest that is gone. Until the next cold start no node recalls the series.
  FileStatus remove() const;

  // Migrates the series if that is still to do, and removes its property set.
  FileStatus move_out_of_cib() const;
  // Not ok: the CIB has the series, and a node with 0.1.0 may be using it.
  FileStatus check_not_in_use_in_cib() const;

  // While that is noted, a series that no node has is not looked for in the CIB. Each query costs
  // pacemaker-based a copy of the whole CIB, and every probe of a new guest would make several.
  static void note_cib_has_no_records(const std::string& state_folder, bool is_so);
  // What this node has on its disk.
  static std::vector<NamedText> known_here(std::string_view kind, const std::string& state_folder);

 private:
  struct Reading;
  Reading read() const;
  Linking publish(const records::NodeCopy& copy, const Reading& before) const;
  FileStatus migrate(Reading& reading) const;
  std::string read_file() const;
  void write_file(const records::NodeCopy& copy) const;

  RecordPrograms programs_;
  PrivateAttribute attribute_;
  ClusterRecord in_configuration_;
  std::string directory_;
  std::string file_;
  FileStatus refusal_;
};

}  // namespace xvm::agent
