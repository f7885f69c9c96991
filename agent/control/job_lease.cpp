#include "agent/control/job_lease.hpp"

#include "agent/control/method_lock.hpp"
#include "agent/control/node_names.hpp"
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

std::string JobLease::path() const { return folder_.path() + "/job"; }

std::string JobLease::target() const {
  std::string name;
  std::ifstream(path()) >> name;
  return name;
}

std::string JobLease::begin(const std::string& target) const {
  note_waiting(false);
  const OpenedFolder opened = open_folder(folder_.path());
  return (opened.status ? opened.folder.replace("job", target + "\n") : opened.status).text;
}

void JobLease::renew() const { (void)::utimensat(AT_FDCWD, path().c_str(), nullptr, 0); }

void JobLease::end() const { (void)::unlink(path().c_str()); }

jobs::Lease JobLease::kind() const {
  struct stat file {};
  if (::stat(path().c_str(), &file) != 0) return jobs::Lease::none;
  // The clock may have been set back.
  if (std::abs(std::time(nullptr) - file.st_mtime) > jobs::lease_s && !is_working())
    return jobs::Lease::none;
  return file.st_size > 1 ? jobs::Lease::migration : jobs::Lease::shutdown;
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
