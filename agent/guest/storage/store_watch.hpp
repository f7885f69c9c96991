// Watches the storage of the guests that run on this node: one direct read of each file system or
// device at a time, however many guests use it, and one look at DRBD for all. A question to a QEMU
// whose storage hangs can hang, so guests are asked only when they are about to be given up.
// Nothing here blocks; one thread.
//
//   const StorageReport report = watch.look(guests, now_ms);      // each second
#pragma once

#include "agent/guest/storage/drbd.hpp"
#include "agent/guest/storage/image_access.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "model/storage/outage.hpp"
#include "model/storage/remedy.hpp"

#include <functional>
#include <future>
#include <map>
#include <optional>

namespace xvm::agent {

using RequestCount = std::optional<std::uint64_t>;

struct StoreUser {
  std::string resource{};
  std::vector<std::string> paths{};
  std::vector<std::string> other_nodes{};
  // Whether that node reads the path; may block. Not set: the guest does not move for this.
  std::function<bool(const std::string& node, const std::string& path)> reads_elsewhere{};
  // Of the guest's disk at that path; may block.
  std::function<RequestCount(const std::string& path)> completed_requests{};
  bool wants_move = false;  // ON_IO_ERROR=move
  bool migrates_live = false;
};

// Who reads the storage of the guest that has these troubles.
storage::Reach reach_in(const std::vector<StorageTrouble>& troubles);

struct StoreSenses {
  std::function<DirectRead(const std::string& path)> read = read_directly;
  std::function<MirrorSight(const std::vector<std::string>& resources)> mirrors =
      [](const std::vector<std::string>& resources) { return Drbd().look(resources); };
  // How long look() waits for a call that it has just begun.
  std::chrono::milliseconds patience{0};
};

class StoreWatch {
 public:
  StoreSenses& senses() { return senses_; }

  StorageReport look(const std::vector<StoreUser>& guests, std::int64_t now_ms);

  // A thread that the kernel holds would hold up an exec.
  bool has_hanging_read() const;

 private:
  template <class Answer>
  struct Question {
    std::future<Answer> answer{};
    std::optional<std::int64_t> asked_ms{};
    std::optional<Answer> last{};
    std::int64_t every_ms = storage::read_every_ms;

    bool is_due(std::int64_t now_ms) const {
      return !answer.valid() && (!asked_ms || now_ms - *asked_ms >= every_ms);
    }
    bool hangs(std::int64_t now_ms) const {
      return answer.valid() && now_ms - asked_ms.value_or(now_ms) >= storage::hung_after_ms;
    }
  };
  struct Disk {
    const StoreUser* guest = nullptr;
    std::string path{};
  };
  struct Store {
    std::vector<Disk> disks{};         // during one look
    const StoreUser* mover = nullptr;  // the same
    std::string path{};                // that is read
    std::size_t turn = 0;
    Question<DirectRead> read{};
    std::string trouble{};
    storage::Outage outage{};
    std::map<std::string, Question<bool>> elsewhere{};         // by node
    std::map<std::string, Question<RequestCount>> requests{};  // by guest and path
  };

  template <class Answer, class Call>
  bool follow(Question<Answer>& question, std::int64_t now_ms, Call call) const;
  std::string store_of(const std::string& path) const;
  void read(Store& store, std::int64_t now_ms);
  void ask_others(Store& store, std::int64_t now_ms) const;
  void ask_guests(Store& store, std::int64_t now_ms) const;
  void add_mirrors(const std::vector<StoreUser>& guests, std::int64_t now_ms,
                   StorageReport& report);

  StoreSenses senses_;
  std::map<std::string, Store> stores_;
  std::map<std::string, std::uint64_t> file_systems_;  // by path
  Question<MirrorSight> mirrors_;
};

}  // namespace xvm::agent
