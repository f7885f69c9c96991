// Several nodes read and link claims in one folder on a real file system. What one of them does in
// the middle of another's call, a call that fails, and a call whose answer alone is lost are drawn;
// whatever comes of it, each epoch has one claim for ever, and nobody acts on an older one (R4).
#include "proptests/testing/property.hpp"

#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/files/testing/injected_fault.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <ostream>
#include <set>

#include <fmt/format.h>

namespace xvm::agent {

enum class Trouble : std::uint8_t { none, other_links_first, fails, answer_lost };

// A node reads what is there, or links the next claim after the one that it read last.
struct StoreStep {
  std::uint8_t node = 0;
  bool reads = false;
  Trouble trouble = Trouble::none;
  SystemCall at = SystemCall::link;  // the system call that is in trouble
  std::uint8_t other = 0;            // who links first
  std::uint8_t error = 0;            // of errors
};
// After the first three the call may have been carried out all the same.
constexpr std::array errors{EIO, ESTALE, ETIMEDOUT, ENOSPC, EROFS};
constexpr std::size_t unclear_errors = 3;

void showValue(const StoreStep& s, std::ostream& out) {
  constexpr std::array<const char*, 4> troubles{"", ", another links before", ", failing",
                                                ", doing it without an answer of"};
  constexpr std::array<const char*, 7> calls{"none",        "link",  "rename", "sync_file",
                                             "sync_folder", "write", "read"};
  out << 'n' << int{s.node} << (s.reads ? " reads" : " links")
      << troubles[static_cast<std::size_t>(s.trouble)];
  if (s.trouble != Trouble::none) out << ' ' << calls[static_cast<std::size_t>(s.at)];
}

namespace {

constexpr std::size_t nodes = 3;
const std::string uuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";

StoreStep draw_step(Dice& dice) {
  StoreStep s;
  s.node = static_cast<std::uint8_t>(dice.below(nodes));
  s.reads = dice.percent(40);
  if (dice.percent(50)) s.trouble = static_cast<Trouble>(1 + dice.below(3));
  constexpr std::array calls{SystemCall::link, SystemCall::sync_file, SystemCall::sync_folder,
                             SystemCall::write};
  s.at = s.reads ? SystemCall::read : dice.pick(calls);
  s.other = static_cast<std::uint8_t>((s.node + 1 + dice.below(nodes - 1)) % nodes);
  const bool unclear = s.trouble == Trouble::answer_lost;
  s.error = static_cast<std::uint8_t>(dice.below(unclear ? unclear_errors : errors.size()));
  return s;
}

class Admin {
 public:
  Admin() {
    std::string pattern = testing::TempDir() + "xvm_claims_XXXXXX";
    path_ = ::mkdtemp(pattern.data());
    folder_ = AdminFolder(path_, "web-rs");
    RC_ASSERT(folder_.create().ok());
    for (std::size_t n = 0; n < nodes; ++n) {
      stores_.emplace_back(folder_, names_, ClaimIdentity{"web-rs", uuid, name_of(n)});
    }
  }
  ~Admin() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  Admin(const Admin&) = delete;
  Admin& operator=(const Admin&) = delete;

  void perform(const StoreStep& s) {
    if (s.trouble == Trouble::none) return act(s.node, s.reads);
    FaultPlan plan{.error = errors[s.error],
                   .done_all_the_same = s.trouble == Trouble::answer_lost};
    if (s.trouble == Trouble::other_links_first) plan.meanwhile = [&] { link(s.other); };
    const InjectedFault fault(s.at, plan);
    act(s.node, s.reads);
  }
  // Every epoch that is there, by somebody who never saw any of it.
  void check() {
    const ClaimStore::Read read = stores_[0].read();
    RC_ASSERT(read.read.outcome == StoreOutcome::ok);
    RC_ASSERT(read.read.newest.epoch >= newest_);
    newest_ = read.read.newest.epoch;
    const std::uint32_t oldest = newest_ > claims_kept ? newest_ - claims_kept + 1 : 1;
    for (std::uint32_t epoch = oldest; epoch <= newest_; ++epoch) check(epoch);
  }

 private:
  static std::string name_of(std::size_t n) { return "n" + std::to_string(n); }

  void act(std::size_t n, bool reads) { reads ? read(n) : link(n); }
  void read(std::size_t n) {
    const ClaimRead read = stores_[n].read().read;
    if (read.outcome != StoreOutcome::ok) return;
    RC_ASSERT(read.newest.epoch >= believed_[n].epoch);  // no stale epoch
    believed_[n] = read.newest;
  }
  void link(std::size_t n) {
    const Claim next = held(believed_[n], static_cast<NodeId>(n));
    const std::string attempt = std::to_string(++attempts_);
    const LinkOutcome end = stores_[n].link(next, attempt).linked.outcome;
    if (end == LinkOutcome::won) {
      RC_ASSERT(won_.emplace(next.epoch, attempt).second);  // of two writers one has lost
      believed_[n] = next;
    }
    if (end == LinkOutcome::lost) lost_.insert(attempt);
    if (end == LinkOutcome::failed) failed_.insert(attempt);
  }
  void check(std::uint32_t epoch) {
    std::ifstream file(folder_.path() + "/" + records::claim_name(epoch), std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(file), {}};
    const auto record = records::parse_claim(text, epoch, names_);
    RC_ASSERT(static_cast<bool>(record));
    const std::string& attempt = record->written;
    RC_ASSERT(found_.emplace(epoch, attempt).first->second == attempt);  // for ever
    RC_ASSERT(failed_.count(attempt) == 0u);
    // It may have been there for a moment, until a newer one came.
    RC_ASSERT(epoch != newest_ || lost_.count(attempt) == 0u);
    const auto winner = won_.find(epoch);
    RC_ASSERT(winner == won_.end() || winner->second == attempt);
  }

  std::string path_;
  AdminFolder folder_{"", ""};
  records::NodeNames names_ = *records::NodeNames::of({name_of(0), name_of(1), name_of(2)});
  std::vector<ClaimStore> stores_;
  std::array<Claim, nodes> believed_{};
  std::map<std::uint32_t, std::string> won_;
  std::map<std::uint32_t, std::string> found_;
  std::set<std::string> lost_;
  std::set<std::string> failed_;
  std::uint32_t newest_ = 0;
  int attempts_ = 0;
};

TEST(ClaimFiles, HaveOneClaimForEachEpochWhoeverWritesAtOnceAndWhateverFails) {
  EXPECT_TRUE(holds(60, [] {
    const std::vector<StoreStep> steps = *list_of(1, 30, draw_step);
    Admin admin;
    for (const StoreStep& step : steps) {
      admin.perform(step);
      admin.check();
    }
  }));
}

// What a crash of the file server leaves of a file that was never synced.
TEST(ClaimFiles, AreUnreadableAndNeverOlderWhenTheNewestIsTornAtAnyByte) {
  EXPECT_TRUE(holds(40, [] {
    const auto count = static_cast<std::uint32_t>(1 + *any_seed() % 5);
    const std::uint64_t cut = *any_seed();
    std::string pattern = testing::TempDir() + "xvm_torn_XXXXXX";
    const std::string path = ::mkdtemp(pattern.data());
    const AdminFolder folder(path, "web-rs");
    RC_ASSERT(folder.create().ok());
    const ClaimStore store(folder, *records::NodeNames::of({"n0"}), {"web-rs", uuid, "n0"});
    Claim newest;
    for (std::uint32_t i = 0; i < count; ++i) {
      newest = held(newest, NodeId{0});
      RC_ASSERT(store.link(newest, "then").linked.outcome == LinkOutcome::won);
    }
    const std::string file = folder.path() + "/" + records::claim_name(count);
    std::filesystem::resize_file(file, cut % std::filesystem::file_size(file));
    const StoreOutcome outcome = store.read().read.outcome;
    std::filesystem::remove_all(path);
    RC_ASSERT(outcome == StoreOutcome::unreadable);
  }));
}

}  // namespace
}  // namespace xvm::agent
