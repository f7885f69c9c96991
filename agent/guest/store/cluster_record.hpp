// Records in the cluster's own configuration (Pacemaker's CIB): the rare notice of a definition
// that a node has missed, and the claims of 0.1.0 until they are migrated (node_record.hpp). Each
// write aborts Pacemaker's transition. A series of numbered texts is one element with the newest:
//
//   <cluster_property_set id="ha-xvm-definition-UUID">
//     <nvpair id="ha-xvm-definition-UUID.7" name="ha-xvm-definition-UUID" value="{...}"/>
//
// The next one takes the place of exactly that one, in a single request that every node carries out
// in the same order: of two writers one wins, like with link(2). The request and every question
// name the quorum as a condition, so a part of the cluster without it neither writes nor is
// believed.
//
//   const ClusterRecord notices("definition", uuid);
//   const NumberedText newest = notices.newest();  // number 0: there is none yet
//   Linking l = notices.link(newest.number + 1, text);
//
// Each call is one or two short commands of Pacemaker. Any thread; blocks up to 10 s for each.
#pragma once

#include "agent/pacemaker/cibadmin.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct NumberedText {
  FileStatus status;         // not ok: the newest is not known
  std::uint32_t number = 0;  // 0: there is none
  std::string text;
  bool is_recalled = false;  // from this node's disk: another node may have a newer one
};

// As the cluster keeps a record: in one line, and in ASCII.
std::string in_one_line(std::string_view text);

// Whether the cluster would accept `name` for a resource.
FileStatus check_record_name(const std::string& name);

class ClusterRecord {
 public:
  // `name` as the cluster would accept it for a resource; anything else makes every call fail.
  ClusterRecord(std::string_view kind, const std::string& name,
                std::string program = cibadmin_path);

  // For people: where it stands.
  std::string place() const;

  NumberedText newest() const;
  // `taken` also when the one before it is not the newest.
  Linking link(std::uint32_t number, std::string_view text) const;
  // Only an administrator who knows that the guest is gone may forget what is known of it.
  FileStatus remove() const;

 private:
  std::string element(std::uint32_t number, std::string_view text) const;
  FileStatus make_place() const;

  std::string id_;
  std::string program_;
  FileStatus refusal_;
};

// For who asks much before he acts: while one lives, newest() of this process answers from a single
// reading of all records, taken at the first question. Whoever links ends it.
class RecordCache {
 public:
  RecordCache();
  ~RecordCache();
  // Ends it: the next answer is not older than its question.
  static void forget();
  // Differs for each cache; 0: there is none.
  static std::uint64_t serial();
  RecordCache(const RecordCache&) = delete;
  RecordCache& operator=(const RecordCache&) = delete;
};

struct CibNames {
  FileStatus status;
  std::vector<std::string> names{};
};

// The series of this kind that have a record.
CibNames all_of_kind(std::string_view kind, const std::string& program = cibadmin_path);

// The online nodes that can run the resource agent.
CibNames agent_members(const std::string& program = cibadmin_path);

}  // namespace xvm::agent
