/* ci/xen/dom0/watch.c: xen-lab-watch FILE: writes about twice a second what runs, is defined and is
 * on its way here, by what Xen, /proc and files say. ci/tests/replay/lab_node reads it.
 * It asks no libvirtd, so that a silent one hides nothing. In C: an emulated processor is slow.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kPauseUs = 400000, kTextBytes = 4096, kNameBytes = 64, kMostGuests = 64 };
enum { kMostPids = 1 << 22, kLooksAtProcess = 25 };

/* The beginning of xc_dominfo_t (xenctrl.h). */
struct domain {
  uint32_t id, label, flags, shutdown_reason;
  uint8_t rest[496];
};
enum { kDying = 1, kCrashed = 2, kShutdown = 4, kPaused = 8 }; /* flags */
enum { kSuspended = 2 }; /* a reason of a shutdown: its memory is being copied */

static int (*xc_domain_getinfo)(void* xen, uint32_t first, unsigned most, struct domain* into);
static char* (*xs_read)(void* store, uint32_t transaction, const char* path, unsigned* length);
static void* xen;
static void* store;

static char text[kTextBytes];

__attribute__((format(printf, 1, 2))) static void say(const char* format, ...) {
  size_t used = strlen(text);
  va_list args;
  va_start(args, format);
  vsnprintf(text + used, sizeof text - used, format, args);
  va_end(args);
}

/* "" when there is none, or no more. */
static const char* read_file(const char* path) {
  static char content[1 << 16];
  ssize_t got = -1;
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd >= 0) {
    got = read(fd, content, sizeof content - 1);
    close(fd);
  }
  content[got > 0 ? got : 0] = '\0';
  return content;
}

static void libvirtd(void) {
  char path[kNameBytes];
  snprintf(path, sizeof path, "/proc/%d/stat", atoi(read_file("/run/libvirtd.pid")));
  const char* name_end = strrchr(read_file(path), ')');
  char state = name_end != NULL ? name_end[2] : 'Z';
  say("libvirtd %s\n", state == 'Z' ? "down" : state == 'T' ? "frozen" : "up");
}

/* What a process runs is asked in its first seconds only: each file of /proc costs a millisecond.
 */
static void agents(unsigned number) {
  static struct {
    unsigned first, last; /* the looks that saw it */
    bool is_agent;
  } known[kMostPids]; /* memory is taken up for those that were there */
  DIR* proc = opendir("/proc");
  if (proc == NULL) return;
  for (struct dirent* entry; (entry = readdir(proc)) != NULL;) {
    const int pid = atoi(entry->d_name);
    if (pid <= 0 || pid >= kMostPids) continue;
    if (known[pid].last != number - 1) known[pid].first = number;
    known[pid].last = number;
    if (number - known[pid].first < kLooksAtProcess) {
      char path[kNameBytes];
      snprintf(path, sizeof path, "/proc/%d/comm", pid);
      known[pid].is_agent = strncmp(read_file(path), "control_xvm", 11) == 0;
    }
    if (known[pid].is_agent) say("process %d\n", pid);
  }
  closedir(proc);
}

static void definitions(void) {
  DIR* folder = opendir("/etc/libvirt/libxl");
  if (folder == NULL) return;
  for (struct dirent* entry; (entry = readdir(folder)) != NULL;) {
    size_t length = strlen(entry->d_name);
    if (length <= 4 || strcmp(entry->d_name + length - 4, ".xml") != 0) continue;
    say("defined %.*s\n", (int)length - 4, entry->d_name);
  }
  closedir(folder);
}

/* Whether memory flows in from another node: to one of libvirt's ports for it. */
static bool a_copy_arrives(void) {
  static const char* const tables[] = {"/proc/net/tcp", "/proc/net/tcp6"};
  for (int i = 0; i < 2; ++i) {
    const char* line = strchr(read_file(tables[i]), '\n');
    for (; line != NULL; line = strchr(line + 1, '\n')) {
      unsigned port = 0, state = 0;
      if (sscanf(line, " %*d: %*[0-9A-F]:%x %*[0-9A-F]:%*x %x", &port, &state) != 2) continue;
      if (state == 1 /* established */ && port >= 49152 && port < 49216) return true;
    }
  }
  return false;
}

/* xl calls a guest that arrives NAME--incoming. False: it has no name yet. */
static bool name_of(uint32_t id, char* name) {
  static struct {
    uint32_t id;
    char name[kNameBytes];
  } last; /* an id is never given to another domain */
  char path[kNameBytes];
  unsigned length = 0;
  if (last.id == id) return snprintf(name, kNameBytes, "%s", last.name) > 0;
  snprintf(path, sizeof path, "/local/domain/%u/name", id);
  char* found = xs_read(store, 0, path, &length);
  snprintf(name, kNameBytes, "%s", found != NULL ? found : "");
  free(found);
  char* rest = strstr(name, "--");
  if (rest != NULL) *rest = '\0';
  if (rest == NULL && *name != '\0') {
    last.id = id;
    strcpy(last.name, name);
  }
  return *name != '\0';
}

/* libvirt's note says why the domain is there; without one it is still being made. */
static bool reason_of(const char* name, char* reason) {
  char path[2 * kNameBytes];
  snprintf(path, sizeof path, "/run/libvirt/libxl/%s.xml", name);
  const char* status = strstr(read_file(path), "<domstatus ");
  const char* at = status != NULL ? strstr(status, "reason='") : NULL;
  snprintf(reason, kNameBytes, "starting up");
  return at != NULL && sscanf(at, "reason='%60[^']'", reason) == 1;
}

/* In libvirt's words. Xen knows what a domain does. */
static void guest(const struct domain* domain) {
  static uint32_t arriving; /* its memory came, or is coming */
  char name[kNameBytes], reason[kNameBytes];
  if (domain->flags & kDying || !name_of(domain->id, name)) return;
  const bool is_noted = reason_of(name, reason);
  const char* state = "running";
  if (domain->flags & kCrashed) {
    state = "crashed";
  } else if (domain->flags & kShutdown && domain->shutdown_reason == kSuspended) {
    state = "paused";
    strcpy(reason, "migration");
  } else if (domain->flags & kShutdown) {
    state = "shutdown";
  } else if (domain->flags & kPaused) {
    state = "paused";
    if (!is_noted && arriving != domain->id && a_copy_arrives()) arriving = domain->id;
    if (!is_noted && arriving == domain->id) strcpy(reason, "migration");
  }
  say("guest %s %u %s %s\n", name, domain->id, state, reason);
}

static void guests(void) {
  struct domain domain;
  uint32_t next = 1; /* 0 is ourselves */
  for (int i = 0; i < kMostGuests && xc_domain_getinfo(xen, next, 1, &domain) == 1; ++i) {
    guest(&domain);
    next = domain.id + 1;
  }
}

static void* function(const char* library, const char* name) {
  void* handle = dlopen(library, RTLD_NOW);
  void* found = handle != NULL ? dlsym(handle, name) : NULL;
  if (found == NULL) errx(1, "%s", dlerror());
  return found;
}

int main(int argc, char** argv) {
  if (argc != 2) errx(2, "use: xen-lab-watch FILE");
  const char* xenctrl = "libxenctrl.so.4.17";
  const char* xenstore = "libxenstore.so.4";
  void* (*xc_interface_open)(void*, void*, unsigned) = function(xenctrl, "xc_interface_open");
  void* (*xs_open)(unsigned long) = function(xenstore, "xs_open");
  xc_domain_getinfo = function(xenctrl, "xc_domain_getinfo");
  xs_read = function(xenstore, "xs_read");
  xen = xc_interface_open(NULL, NULL, 0);
  store = xs_open(0);
  int file = open(argv[1], O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (xen == NULL || store == NULL || file < 0) err(1, "xen, xenstore or %s", argv[1]);
  for (unsigned number = 1;; ++number) {
    memset(text, 0, sizeof text);
    say("number %u\n", number);
    libvirtd();
    agents(number);
    definitions();
    guests();
    /* At once and always of one size: a reader never sees a part. */
    memset(text + strlen(text), '\n', sizeof text - strlen(text));
    if (pwrite(file, text, sizeof text, 0) < 0) err(1, "%s", argv[1]);
    usleep(kPauseUs);
  }
}
