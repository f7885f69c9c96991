#include "agent/pacemaker/live_cib.hpp"

#include "agent/pacemaker/cib_follower.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <sstream>
#include <utility>

namespace xvm::agent {
namespace {

constexpr auto reconnect_pause = std::chrono::seconds(2);
constexpr std::size_t most_cib_bytes = std::size_t{64} * 1024 * 1024;
// A burst of diffs is over after such a gap, or counts as over after the longest time.
constexpr auto burst_gap = std::chrono::milliseconds(20);
constexpr auto longest_burst = std::chrono::milliseconds(200);
// After a look, the status can wait so long, unless Pacemaker has ended its last action.
constexpr auto rest = std::chrono::seconds(1);

// No FILE: a thread that waits in one holds its lock, and with that the end of the program.
class FollowerOutput {
 public:
  explicit FollowerOutput(int socket) : socket_(socket) {}

  // Empty: it has ended.
  std::string take_line() {
    while (unread_.find('\n') == std::string::npos) {
      if (!receive_more()) return {};
    }
    return take(unread_.find('\n') + 1);
  }

  // Null: it is cut short, or no CIB.
  std::shared_ptr<const CibCopy> take_cib(std::size_t bytes) {
    while (unread_.size() < bytes) {
      if (!receive_more()) return nullptr;
    }
    auto copy = std::make_shared<CibCopy>();
    copy->text = take(bytes);
    const bool is_cib = copy->document.load_buffer(copy->text.data(), bytes,
                                                   pugi::parse_default | pugi::parse_comments) &&
                        copy->document.child("cib").child("configuration");
    return is_cib ? copy : nullptr;
  }

 private:
  bool receive_more() {
    std::array<char, std::size_t{16} * 1024> buffer;
    const ssize_t count = ::read(socket_, buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) return true;
    if (count > 0) unread_.append(buffer.data(), static_cast<std::size_t>(count));
    return count > 0 && unread_.size() < most_cib_bytes;
  }

  std::string take(std::size_t bytes) {
    std::string taken = unread_.substr(0, bytes);
    unread_.erase(0, bytes);
    return taken;
  }

  int socket_;
  std::string unread_;
};

}  // namespace

struct CibInbox {
  std::mutex mutex;
  std::condition_variable changed;
  bool has_configuration = true;
  bool has_status = false;
  bool has_idled = false;
  bool is_interrupted = false;
  bool is_subscribed = false;
  CibWatch::Clock::time_point first_diff, last_diff;  // of those not seen yet
};

// One life of the follower. No copy and no request passes to the next.
struct LiveCib::Connection {
  Connection() {
    std::array<int, 2> ends{-1, -1};
    is_lost = ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0;
    ours = Descriptor(ends[0]);
    theirs = Descriptor(ends[1]);
  }
  void hang_up() const { (void)::shutdown(ours.get(), SHUT_RDWR); }

  Descriptor ours, theirs;
  bool is_lost = false;
  std::size_t asked = 0;
  std::size_t answered = 0;
  std::shared_ptr<const CibCopy> copy;
};

LiveCib::~LiveCib() {
  if (!receiver_.joinable()) return;
  {
    const std::scoped_lock lock(mutex_);
    is_closing_ = true;
    connection_->hang_up();
  }
  changed_.notify_all();
  receiver_.join();
}

CibReading LiveCib::read(std::chrono::steady_clock::time_point deadline) {
  std::unique_lock lock(mutex_);
  if (!receiver_.joinable()) {
    connection_ = std::make_shared<Connection>();
    receiver_ = std::thread(&LiveCib::keep_connected, this, connection_);
  }
  const std::shared_ptr<Connection> c = connection_;
  if (c->is_lost || ::send(c->ours.get(), "?", 1, MSG_NOSIGNAL | MSG_DONTWAIT) != 1) return {};
  const std::size_t ticket = ++c->asked;
  if (changed_.wait_until(lock, deadline, [&] { return c->answered >= ticket || c->is_lost; }))
    return {.copy = c->answered >= ticket ? c->copy : nullptr};
  // It may be the follower that hangs.
  c->hang_up();
  return {.has_timed_out = true};
}

void LiveCib::keep_connected(std::shared_ptr<Connection> connection) {
  while (run_follower(*connection)) {
    std::unique_lock lock(mutex_);
    if (changed_.wait_for(lock, reconnect_pause, [this] { return is_closing_; })) return;
    connection = connection_ = std::make_shared<Connection>();
  }
}

// Until the connection is lost. Returns whether another one can be made.
bool LiveCib::run_follower(Connection& connection) {
  const Descriptor nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  ChildProcess child =
      ChildProcess::start(xvm_, {"xvm", follow_cib_command}, own_environment(),
                          {connection.theirs.get(), nowhere.get(), connection.theirs.get()});
  connection.theirs = Descriptor();
  const bool is_supported = child.error() != 0 || receive(connection);
  {
    const std::scoped_lock lock(mutex_);
    connection.is_lost = true;
    if (std::exchange(is_subscribed_, false)) announce(true);
  }
  changed_.notify_all();
  std::vector<ChildOutput> none;
  if (child.error() == 0) (void)follow(child, none, {.timeout_ms = 0});
  return is_supported;
}

bool LiveCib::receive(Connection& connection) {
  FollowerOutput output(connection.ours.get());
  std::shared_ptr<const CibCopy> copy;
  for (;;) {
    std::string word;
    std::size_t number = 0;
    std::istringstream(output.take_line()) >> word >> number;
    if (word == "unsupported") return false;
    if (word == "cib") {
      copy = output.take_cib(number);
      if (!copy) break;
      continue;
    }
    const std::scoped_lock lock(mutex_);
    if (word == "current" && copy) {
      connection.copy = copy;
      connection.answered += number;
      changed_.notify_all();
    } else if (word == "subscribed" || word == "configuration" || word == "status" ||
               word == "idle") {
      is_subscribed_ = true;
      announce(word != "status" && word != "idle", word == "idle");
    } else {
      break;
    }
  }
  return true;
}

void LiveCib::add_inbox(const std::shared_ptr<CibInbox>& inbox) {
  const std::scoped_lock lock(mutex_);
  inbox->is_subscribed = is_subscribed_;
  std::erase_if(inboxes_, [](const auto& one) { return one.expired(); });
  inboxes_.push_back(inbox);
}

// Under the mutex.
void LiveCib::announce(bool is_configuration, bool is_idle) {
  for (const std::weak_ptr<CibInbox>& one : inboxes_) {
    const std::shared_ptr<CibInbox> inbox = one.lock();
    if (!inbox) continue;
    const std::scoped_lock lock(inbox->mutex);
    inbox->last_diff = CibWatch::Clock::now();
    if (!inbox->has_configuration && !inbox->has_status) inbox->first_diff = inbox->last_diff;
    (is_configuration ? inbox->has_configuration : inbox->has_status) = true;
    inbox->has_idled |= is_idle;
    inbox->is_subscribed = is_subscribed_;
    inbox->changed.notify_all();
  }
}

CibWatch::CibWatch(const CrmClient& crm, std::chrono::milliseconds poll_interval)
    : inbox_(std::make_shared<CibInbox>()), poll_interval_(poll_interval) {
  if (crm.live) crm.live->add_inbox(inbox_);
}

CibWatch::End CibWatch::await(CibPart part, Clock::time_point deadline,
                              Clock::time_point rest_until) {
  CibInbox& in = *inbox_;
  Clock::time_point now = Clock::now();
  const Clock::time_point rested = std::max(returned_ + rest, rest_until);
  const auto has_status = [&] { return in.has_status && part == CibPart::whole; };
  std::unique_lock lock(in.mutex);
  for (; !in.is_interrupted; now = Clock::now()) {
    const Clock::time_point calm =
        std::min(in.last_diff + burst_gap, in.first_diff + longest_burst);
    Clock::time_point until = in.is_subscribed ? deadline : std::min(deadline, next_poll_);
    if (in.has_configuration) until = std::min(until, calm);
    if (has_status()) until = std::min(until, in.has_idled ? calm : std::max(calm, rested));
    if (now >= until) break;
    in.changed.wait_until(lock, until);
  }
  const bool has_changed =
      in.has_configuration || has_status() || (!in.is_subscribed && now >= next_poll_);
  const bool is_interrupted = std::exchange(in.is_interrupted, false);
  in.has_configuration = in.has_status = in.has_idled = false;
  returned_ = now;
  if (!has_changed) return is_interrupted ? End::interrupted : End::deadline;
  next_poll_ = now + poll_interval_;
  return End::change;
}

bool CibWatch::has_new_configuration() { return await(CibPart::configuration, {}) == End::change; }

std::function<void()> CibWatch::interrupter() const {
  return [inbox = inbox_] {
    const std::scoped_lock lock(inbox->mutex);
    inbox->is_interrupted = true;
    inbox->changed.notify_all();
  };
}

}  // namespace xvm::agent
