#include "agent/guest/control/job_lease.hpp"

#include "agent/guest/control/method_lock.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/records/record_text.hpp"
#include "model/records/resource_records.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <thread>

namespace xvm::agent {
namespace {

std::string first_word_of(const std::string& path) {
  std::string word;
  std::ifstream(path) >> word;
  return word;
}

// The clock may have been set back.
std::int64_t age_s_of(const struct stat& file) {
  return std::abs(std::time(nullptr) - file.st_mtime);
}

// A host in a container keeps the kernel's boot id, but gets a new init. Empty: unknown.
std::string this_boot() {
  const std::optional<Emulator> init = identify(1);
  return init ? init->boot_id + "/" + std::to_string(init->start_ticks) : "";
}

}  // namespace

std::string JobLease::path() const { return folder_.path() + "/job"; }

std::string JobLease::target() const { return first_word_of(path()); }

std::string JobLease::write(const std::string& target) const {
  note_waiting(false);
  (void)::unlink((path() + ".target").c_str());
  // A short migration then costs the monitor no connection to the target.
  note_target(jobs::TargetReport::running);
  const OpenedFolder opened = open_folder(folder_.path());
  if (!opened.status) return opened.status.text;
  const FileStatus boot = opened.folder.replace("job.boot", this_boot() + "\n");
  return (boot ? opened.folder.replace("job", target + "\n") : boot).text;
}

std::string JobLease::begin(const std::string& target) const {
  std::string failure = write(target);
  LocalFolder moved = folder_;
  if (failure.empty() || !folder_.is_there() || !moved.move_to_memory()) return failure;
  return JobLease(moved).write(target);
}

void JobLease::renew() const {
  if (!record().is_void()) (void)::utimensat(AT_FDCWD, path().c_str(), nullptr, 0);
}

void JobLease::end() const {
  (void)::unlink(path().c_str());
  (void)::unlink((path() + ".boot").c_str());
}

jobs::LeaseRecord JobLease::record() const {
  jobs::LeaseRecord record{.report_age_s = jobs::target_report_s};
  struct stat file {};
  if (const std::string note = path() + ".target"; ::stat(note.c_str(), &file) == 0) {
    record.target =
        from_text<jobs::TargetReport>(first_word_of(note)).value_or(jobs::TargetReport::unknown);
    record.report_age_s = age_s_of(file);
  }
  if (::stat(path().c_str(), &file) != 0) return record;
  record.kind = file.st_size > 1 ? jobs::Lease::migration : jobs::Lease::shutdown;
  record.age_s = age_s_of(file);
  record.is_working = is_working();
  const std::string then = first_word_of(path() + ".boot");
  const std::string now = this_boot();
  record.is_of_this_boot = then.empty() || now.empty() ? !record.has_expired() : then == now;
  return record;
}

void JobLease::note_target(jobs::TargetReport report) const {
  std::ofstream(path() + ".target") << to_text(report) << "\n";
}

bool JobLease::is_working() const { return running_method(folder_).starts_with(job_signature); }

jobs::Copy JobLease::copy(const std::string& self) const {
  const auto state = records::parse_record<records::LocalState>(folder_.read_state().text);
  if (!state) return jobs::Copy::at_source;
  const records::NamedClaim& claim = state->last_seen;
  constexpr NodeId here{0};
  const auto id_of = [&](const std::optional<std::string>& node) {
    return node && same_node(*node, self) ? here : NodeId{1};
  };
  return jobs::copy_of(
      {claim.epoch, claim.state, id_of(claim.owner), id_of(claim.other), claim.resume_owed}, here);
}

void JobLease::note_waiting(bool is_waiting) const {
  (void)::unlink((path() + ".aborts").c_str());
  if (is_waiting) {
    const std::ofstream mark(path() + ".waits");
  } else {
    (void)::unlink((path() + ".waits").c_str());
  }
}

bool JobLease::is_waiting() const { return ::access((path() + ".waits").c_str(), F_OK) == 0; }

void JobLease::allow_abort() const { const std::ofstream mark(path() + ".aborts"); }

bool JobLease::may_abort() const { return ::access((path() + ".aborts").c_str(), F_OK) == 0; }

void JobLease::await_and_end(const std::string& migrate_target, std::int64_t timeout_ms) const {
  using namespace std::chrono;
  const bool joins = !migrate_target.empty() && migrate_target == target();
  const auto until =
      steady_clock::now() + milliseconds(jobs::longest_wait_ms({.joins = joins}, timeout_ms));
  while (jobs::action_waits({kind(), is_working(), joins}) && steady_clock::now() < until)
    std::this_thread::sleep_for(50ms);
  end();
}

}  // namespace xvm::agent
