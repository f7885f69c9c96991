// The controller's inputs and effects for each guest apart from its job
// (model/jobs/local_guest.hpp): what this node knows of the guest, the workers of its calls, and
// the lines for the journal. One thread.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"
#include "agent/cluster/controller/guest_calls.hpp"
#include "agent/cluster/node/known_guests.hpp"
#include "model/jobs/controller.hpp"

#include <future>
#include <map>
#include <string>

namespace xvm::agent {

struct ControllerSetup {
  HostPrograms programs{};
  GuestAccess access{};
  Tell tell = [](const std::string&) {};
  Options locations{};
  std::string self{};  // empty: a command, which looks only while no node has a service
  bool runs_jobs = true;
};

class GuestSupervisor {
 public:
  struct Guest {
    jobs::GuestMemory memory{};
    jobs::CallEnd ended{};
    std::future<GuestCallResult> call{};
    std::string failure{};  // of its last call
    std::string trouble{};  // with which its last review has ended; empty: none
    std::string told{};
    KnownGuest known{};
  };

  // `wake` is called by a worker when its call has ended.
  GuestSupervisor(const ControllerSetup& setup, std::function<void()> wake)
      : setup_(setup), wake_(std::move(wake)) {}

  // Returns whether a call has ended.
  bool collect_ended();
  // `failures`: a status with the fail counts.
  void observe(const CibSnapshot& s, const CrmStatus& failures, jobs::Host& host);
  void execute(const CibSnapshot& s, const jobs::Host& host, const jobs::Decision& decision);

  Guest& operator[](const std::string& resource) { return guests_[resource]; }
  // A call runs, or a review is open.
  bool is_at_work() const;

 private:
  Options options_of(const CibSnapshot& s, const std::string& resource) const;
  void begin_call(const CibSnapshot& s, jobs::Resource r, const jobs::GuestStep& step);
  void tell_result(const std::string& resource, Guest& guest, const GuestCallResult& result);
  void tell_end(const std::string& resource, jobs::ReviewEnd end, bool leaves);
  void announce_shutdown(const CibSnapshot& s, const std::string& resource);
  bool tell_once(Guest& guest, const std::string& text) const;

  const ControllerSetup& setup_;
  std::function<void()> wake_;
  std::map<std::string, Guest> guests_;
};

}  // namespace xvm::agent
