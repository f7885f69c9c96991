// A storage server keeps a dead host's locks until its lease ends. The survivors may end that wait,
// but the lock is also the last guard against a second writer. So they never release "the locks of
// a host". Each host publishes its *sessions*: ids that the server has given to this boot alone. A
// survivor releases only sessions that it knew before a fencing began which has cut the power.
// However late or often that request arrives, the boot that it names is over.
//
//   if (release.needs_fencings(sight)) sight.fencings = read_history();
//   for (const Release& one : release.look(sight)) if (ask_server(one)) release.confirm(one);
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace xvm::storage {

// The ids of a host's sessions, by the server or Ceph cluster that has them.
using Sessions = std::map<std::string, std::set<std::string>>;

enum class HostPresence : std::uint8_t {
  member,
  uncertain,  // it joins, leaves, or waits to be fenced
  down,       // fenced, or it has left in order
};

struct SeenHost {
  HostPresence presence = HostPresence::uncertain;
  bool fencing_cuts_power = false;  // whichever of its devices or levels succeeds
  Sessions sessions{};
};

enum class FencingEnd : std::uint8_t { pending, failed, by_device, by_person };

struct FencingAttempt {
  std::string target{};
  FencingEnd end = FencingEnd::pending;
  std::int64_t completed_s = 0;  // since 1970
  friend bool operator==(const FencingAttempt&, const FencingAttempt&) = default;
};

// It must be observed in this order: the sessions, the presence, the fencings.
struct LockSight {
  std::map<std::string, SeenHost> hosts{};
  std::optional<std::vector<FencingAttempt>> fencings{};  // none: not read, or no answer
  std::int64_t wall_s = 0;
  std::int64_t uptime_s = 0;
};

struct Release {
  std::string host{};
  std::string store{};
  std::set<std::string> sessions{};
  friend bool operator==(const Release&, const Release&) = default;
};

// A node learns of the fencings that are under way some seconds after it, or another one, has
// joined. So sessions count only once their host has been seen as a member for this long.
inline constexpr std::int64_t fencer_sync_s = 30;
// Every lease has ended by itself long before.
inline constexpr std::int64_t release_for_s = 180;

// What one service remembers. One that starts after a host's loss releases nothing.
class LockRelease {
 public:
  bool needs_fencings(const LockSight& sight) const;
  // What is due now. It stays due until it is confirmed, or its time is over.
  std::vector<Release> look(const LockSight& sight);
  void confirm(const Release& done);
  // The fenced hosts whose locks stay, since the last call.
  std::vector<std::string> take_kept() { return std::exchange(kept_, {}); }
  // The next look is to come within a second.
  bool is_urgent() const;

 private:
  struct Note {
    Sessions sessions{};
    std::vector<FencingAttempt> earlier{};
    bool cuts_power = false;  // at every look since
    std::int64_t wall_s = 0;
    std::int64_t uptime_s = 0;
    std::optional<std::int64_t> down_since_s{};
  };
  struct Due {
    Release release{};
    std::int64_t until_s = 0;
  };

  bool needs_note(const std::string& name, const SeenHost& host, std::int64_t uptime_s) const;
  static bool has_lost_power(const Note& note, std::vector<FencingAttempt> attempts);

  std::map<std::string, Note> notes_;
  std::map<std::string, std::int64_t> member_since_s_;
  std::vector<Due> due_;
  std::vector<std::string> kept_;
};

}  // namespace xvm::storage
