#include "agent/guest/definitions/announcement.hpp"

#include <fcntl.h>

namespace xvm::agent {
namespace {

std::string announcement_in(const VersionDirectory& own) { return own.path() + "/change.lock"; }

// Unlike flock(2), these locks can be tested without taking them.
struct flock whole_file(short type) {
  struct flock lock {};
  lock.l_type = type;
  return lock;
}

}  // namespace

Announcement::Announcement(const VersionDirectory& own) : status_(own.create().status) {
  if (!status_) return;
  file_ = Descriptor(::open(announcement_in(own).c_str(), O_RDONLY | O_CREAT | O_NOFOLLOW, 0600));
  struct flock lock = whole_file(F_RDLCK);
  if (file_.valid() && ::fcntl(file_.get(), F_OFD_SETLK, &lock) == 0) return;
  status_ = failed_status("lock", announcement_in(own), errno);
}

Announcement::~Announcement() {
  struct flock lock = whole_file(F_UNLCK);
  if (file_.valid()) (void)::fcntl(file_.get(), F_OFD_SETLK, &lock);
}

bool is_change_announced(const VersionDirectory& own) {
  const Descriptor file(::open(announcement_in(own).c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  struct flock lock = whole_file(F_WRLCK);
  return file.valid() && ::fcntl(file.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace xvm::agent
