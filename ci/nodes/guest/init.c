/* ci/nodes/guest/init.c: the whole user space of the test guest: one static program, pid 1.
 *
 * It says READY on the serial console, then ticks there: "[NAME BOOTID up=SECONDS] tick COUNT".
 * BOOTID is random at every boot: the same id with the count carried on, on another node, proves
 * that the memory moved and that nothing was booted anew.
 *
 * Kernel command line:
 *   guest.name=NAME       printed in every line (default "guest")
 *   guest.mode=normal     the power button powers off at once
 *   guest.mode=ignore     the power button is reported and ignored: a hung guest
 *   guest.mode=slow:SEC   the power button powers off after SEC seconds
 *   guest.dirty=MB        rewrites that much memory all the time: a live migration cannot converge
 *   guest.dirty_rate=MB   ... but only so much of it in a second
 *   guest.tick=MS         period of the ticks, 10 ms or more (default 500)
 *   guest.records=yes     appends numbered records to /dev/vda: one before a tick, at most five a
 *                         second. It says "found COUNT records" at its boot, and "wrote record
 *                         NUMBER" once the disk has acknowledged the flush
 * Lines typed on the console: crash | off | reboot | mode MODE | dirty MB
 * agent stop | agent cont | disk busy | disk idle | note WORD
 *
 * Where its image has /usr/sbin/qemu-ga, that agent is started and answers libvirt. A busy disk
 * gets a sector at every tick.
 *
 * Under UEFI it says at its start and after each note "note=WORD tpm=WORD": the word that it
 * wrote last, as the name of a boot entry and into its TPM.
 *
 * Under Xen nobody presses a button: the kernel runs /sbin/poweroff or /sbin/reboot, which are this
 * program too, and tell pid 1. It has no modules there.
 *
 * A crash from outside needs no code here: with unknown_nmi_panic on the command line an injected
 * NMI panics the kernel, and the pvpanic modules loaded below tell the hypervisor.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/input.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

enum { kPageBytes = 4096, kMaxButtons = 8, kTextBytes = 64, kMinTickMs = 10 };
enum { kRecordBytes = 512, kMinRecordMs = 200 };

struct guest {
  char name[kTextBytes];
  char mode[kTextBytes];
  char boot_id[9];
  int console;
  int tick_ms;
  unsigned char* dirty; /* memory that is rewritten all the time, or NULL */
  size_t dirty_bytes;
  int dirty_mib_s;       /* 0: as fast as it can */
  double power_off_at_s; /* 0: not asked to */
  pid_t agent;           /* qemu-ga, or 0 */
  int disk;              /* that is written to, or -1 */
  bool keeps_records;
  int records; /* the disk that has them, or -1 */
  long record_count;
  double next_record_s;
};

static const char kAgent[] = "/usr/sbin/qemu-ga";
static const char kVariables[] = "/sys/firmware/efi/efivars";
static const char kNote[] =
    "/sys/firmware/efi/efivars/Boot0042-8be4df61-93ca-11d2-aa0d-00e098032b8c";

static double uptime_s(void) {
  struct timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

__attribute__((format(printf, 2, 3))) static void say(const struct guest* guest, const char* format,
                                                      ...) {
  char text[256];
  va_list args;
  va_start(args, format);
  vsnprintf(text, sizeof text, format, args);
  va_end(args);
  /* One write: lines stay whole. A console that takes nothing must not stop the guest. */
  if (dprintf(guest->console, "[%s %s up=%.2f] %s\r\n", guest->name, guest->boot_id, uptime_s(),
              text) < 0) {
    return;
  }
}

static void write_file(const char* path, const char* text) {
  int fd = open(path, O_WRONLY);
  if (fd < 0) return;
  if (write(fd, text, strlen(text)) < 0) perror(path);
  close(fd);
}

static size_t read_file(const char* path, char* to, size_t bytes) {
  ssize_t got = 0;
  int fd = open(path, O_RDONLY);
  if (fd >= 0) {
    got = read(fd, to, bytes - 1);
    close(fd);
  }
  if (got < 0) got = 0;
  to[got] = '\0';
  return (size_t)got;
}

/* Copies the value of guest.KEY from the kernel command line; leaves the default if not there. */
static void option(const char* command_line, const char* key, char* to, size_t bytes) {
  char pattern[kTextBytes];
  snprintf(pattern, sizeof pattern, "guest.%s=", key);
  const char* value = strstr(command_line, pattern);
  if (value == NULL) return;
  value += strlen(pattern);
  size_t length = strcspn(value, " \n");
  if (length >= bytes) length = bytes - 1;
  memcpy(to, value, length);
  to[length] = '\0';
}

static void load_module(const struct guest* guest, const char* name) {
  char path[kTextBytes];
  snprintf(path, sizeof path, "/modules/%s.ko", name);
  int fd = open(path, O_RDONLY);
  if (fd < 0) {
    say(guest, "module %s: %s", name, strerror(errno));
    return;
  }
  if (syscall(SYS_finit_module, fd, "", 0) != 0) {
    say(guest, "module %s: %s", name, strerror(errno));
  }
  close(fd);
}

/* Its port is there some time after the modules. */
static void start_agent(struct guest* guest) {
  glob_t ports;
  if (guest->agent != 0 || access(kAgent, X_OK) != 0) return;
  if (glob("/dev/vport*", 0, NULL, &ports) != 0) return;
  guest->agent = fork();
  if (guest->agent == 0) {
    execl(kAgent, "qemu-ga", "--path", ports.gl_pathv[0], "--statedir", "/run", (char*)NULL);
    _exit(127);
  }
  globfree(&ports);
  say(guest, "agent started");
}

static void signal_agent(const struct guest* guest, int signal) {
  if (guest->agent > 0) kill(guest->agent, signal);
}

static void use_disk(struct guest* guest, bool busy) {
  if (guest->disk >= 0) close(guest->disk);
  guest->disk = busy ? open("/dev/vda", O_WRONLY | O_SYNC) : -1;
  say(guest, "disk %s", guest->disk >= 0 ? "busy" : "idle");
}

static void write_sector(const struct guest* guest) {
  static char sector[512];
  if (guest->disk >= 0 && pwrite(guest->disk, sector, sizeof sector, 0) < 0) say(guest, "no write");
}

/* With the name, so that the disk of another guest has none of ours. */
static void make_record(const struct guest* guest, long number, char* record) {
  memset(record, 0, kRecordBytes);
  snprintf(record, kRecordBytes, "record %ld of %s\n", number, guest->name);
}

/* Counts up to the first one that is missing or damaged. */
static void find_records(struct guest* guest) {
  char expected[kRecordBytes];
  char found[kRecordBytes];
  guest->records = open("/dev/vda", O_RDWR | O_CLOEXEC);
  if (guest->records < 0) say(guest, "/dev/vda: %s", strerror(errno));
  while (read(guest->records, found, sizeof found) == kRecordBytes) {
    make_record(guest, guest->record_count + 1, expected);
    if (memcmp(found, expected, sizeof found) != 0) break;
    guest->record_count++;
  }
  say(guest, "found %ld records", guest->record_count);
}

static void append_record(struct guest* guest) {
  char record[kRecordBytes];
  if (guest->records < 0 || uptime_s() < guest->next_record_s) return;
  guest->next_record_s = uptime_s() + kMinRecordMs / 1000.0;
  make_record(guest, guest->record_count + 1, record);
  off_t at = guest->record_count * kRecordBytes;
  if (pwrite(guest->records, record, sizeof record, at) != kRecordBytes ||
      fdatasync(guest->records) != 0) {
    say(guest, "cannot write record %ld: %s", guest->record_count + 1, strerror(errno));
    return;
  }
  say(guest, "wrote record %ld", ++guest->record_count);
}

/* Each command of the TPM has the owner's empty password. */
#define TPM_COMMAND(code) 0x80, 2, 0, 0, 0, 0, 0, 0, 1, code, 0x40, 0, 0, 1
#define TPM_PASSWORD 0, 0, 0, 9, 0x40, 0, 0, 9, 0, 0, 0, 0, 0
#define TPM_INDEX 1, 0, 0, 0x42
enum { kNoteBytes = 16, kAnswerBytes = 64 };

static void ask_tpm(unsigned char* command, size_t bytes, char* answer) {
  command[5] = (unsigned char)bytes;
  int fd = open("/dev/tpm0", O_RDWR);
  if (fd < 0) return;
  if (write(fd, command, bytes) < 0 || read(fd, answer, kAnswerBytes - 1) < 0) answer[0] = '\0';
  close(fd);
}

static void write_into_tpm(const char* word) {
  unsigned char nv_define_space[] = {
      TPM_COMMAND(0x2a), TPM_PASSWORD, 0, 0, 0, 14, TPM_INDEX, 0, 0xb, 2, 2, 0, 2, 0, 0, 0,
      kNoteBytes};
  unsigned char nv_write[33 + kNoteBytes + 2] = {TPM_COMMAND(0x37), TPM_INDEX, TPM_PASSWORD, 0,
                                                 kNoteBytes};
  char answer[kAnswerBytes];
  memcpy(nv_write + 33, word, strnlen(word, kNoteBytes - 1));
  ask_tpm(nv_define_space, sizeof nv_define_space, answer);
  ask_tpm(nv_write, sizeof nv_write, answer);
}

/* The name of a boot entry is in UTF-16, behind its attributes and the length of its path. */
static void tell_note(const struct guest* guest) {
  unsigned char nv_read[] = {TPM_COMMAND(0x4e), TPM_INDEX, TPM_PASSWORD, 0, kNoteBytes, 0, 0};
  char entry[kAnswerBytes] = {0};
  char answer[kAnswerBytes] = {0};
  char name[kNoteBytes] = {0};
  if (access(kVariables, F_OK) != 0) return;
  read_file(kNote, entry, sizeof entry);
  for (int i = 0; i < kNoteBytes - 1; i++) name[i] = entry[10 + 2 * i];
  ask_tpm(nv_read, sizeof nv_read, answer);
  say(guest, "note=%s tpm=%s", name, answer + 16);
}

static void write_note(const struct guest* guest, const char* word) {
  static const unsigned char kPath[] = {4, 4, 8, 0, 'a', 0, 0, 0, 0x7f, 0xff, 4, 0};
  char entry[kAnswerBytes] = {7, 0, 0, 0, 1, 0, 0, 0, sizeof kPath, 0};
  size_t letters = strnlen(word, kNoteBytes - 1);
  for (size_t i = 0; i < letters; i++) entry[10 + 2 * i] = word[i];
  memcpy(entry + 12 + 2 * letters, kPath, sizeof kPath);
  write_into_tpm(word);
  int fd = open(kNote, O_WRONLY | O_CREAT, 0600);
  if (fd < 0 || write(fd, entry, 12 + 2 * letters + sizeof kPath) < 0) {
    say(guest, "note: %s", strerror(errno));
  }
  if (fd >= 0) close(fd);
  tell_note(guest);
}

static void set_dirty(struct guest* guest, int mib) {
  if (guest->dirty != NULL) munmap(guest->dirty, guest->dirty_bytes);
  guest->dirty = NULL;
  guest->dirty_bytes = mib > 0 ? (size_t)mib << 20 : 0;
  if (guest->dirty_bytes == 0) return;
  void* memory =
      mmap(NULL, guest->dirty_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) {
    say(guest, "dirty %d: no memory", mib);
    return;
  }
  guest->dirty = memory;
}

static void rewrite_memory(const struct guest* guest) {
  static size_t written;
  const size_t due = (size_t)(uptime_s() * guest->dirty_mib_s * (1 << 20));
  const size_t all = written + guest->dirty_bytes;
  for (; written < all && (guest->dirty_mib_s == 0 || written < due); written += kPageBytes) {
    guest->dirty[written % guest->dirty_bytes] = (unsigned char)(written / guest->dirty_bytes + 1);
  }
}

static void end(int how) {
  sync();
  reboot(how);
  for (;;) pause();
}

static void power_button(struct guest* guest) {
  say(guest, "power button, mode=%s", guest->mode);
  if (strcmp(guest->mode, "ignore") == 0) return;
  double delay_s = strncmp(guest->mode, "slow:", 5) == 0 ? atof(guest->mode + 5) : 0;
  guest->power_off_at_s = uptime_s() + delay_s;
}

static void read_button(struct guest* guest, int fd) {
  struct input_event event;
  while (read(fd, &event, sizeof event) == (ssize_t)sizeof event) {
    if (event.type == EV_KEY && event.code == KEY_POWER && event.value == 1) power_button(guest);
  }
}

static void read_console(struct guest* guest) {
  char line[128];
  ssize_t got = read(guest->console, line, sizeof line - 1);
  if (got <= 0) return;
  line[got] = '\0';
  line[strcspn(line, "\r\n")] = '\0';
  if (strcmp(line, "crash") == 0) write_file("/proc/sysrq-trigger", "c");
  if (strcmp(line, "off") == 0) end(RB_POWER_OFF);
  if (strcmp(line, "reboot") == 0) end(RB_AUTOBOOT);
  if (strcmp(line, "agent stop") == 0) signal_agent(guest, SIGSTOP);
  if (strcmp(line, "agent cont") == 0) signal_agent(guest, SIGCONT);
  if (strncmp(line, "note ", 5) == 0) write_note(guest, line + 5);
  if (strncmp(line, "disk ", 5) == 0) use_disk(guest, strcmp(line + 5, "busy") == 0);
  if (strncmp(line, "mode ", 5) == 0) {
    snprintf(guest->mode, sizeof guest->mode, "%.*s", kTextBytes - 1, line + 5);
    say(guest, "mode=%s", guest->mode);
  }
  if (strncmp(line, "dirty ", 6) == 0) {
    set_dirty(guest, atoi(line + 6));
    say(guest, "dirty=%zu", guest->dirty_bytes >> 20);
  }
}

static void mount_kernel_file_systems(void) {
  mount("dev", "/dev", "devtmpfs", 0, NULL);
  mount("proc", "/proc", "proc", 0, NULL);
  mount("sys", "/sys", "sysfs", 0, NULL);
}

static void open_console(struct guest* guest) {
  struct termios settings;
  guest->console = open("/dev/hvc0", O_RDWR | O_NOCTTY | O_NONBLOCK); /* there only under Xen */
  if (guest->console < 0) guest->console = open("/dev/ttyS0", O_RDWR | O_NOCTTY | O_NONBLOCK);
  if (guest->console < 0) guest->console = open("/dev/console", O_RDWR | O_NOCTTY | O_NONBLOCK);
  if (guest->console >= 0 && tcgetattr(guest->console, &settings) == 0) {
    settings.c_lflag &= ~(tcflag_t)ECHO;
    tcsetattr(guest->console, TCSANOW, &settings);
  }
}

static void configure(struct guest* guest) {
  char command_line[4096];
  char number[kTextBytes] = "0";
  read_file("/proc/cmdline", command_line, sizeof command_line);
  read_file("/proc/sys/kernel/random/uuid", guest->boot_id, sizeof guest->boot_id);
  option(command_line, "name", guest->name, sizeof guest->name);
  option(command_line, "mode", guest->mode, sizeof guest->mode);
  guest->keeps_records = strstr(command_line, "guest.records=yes") != NULL;
  option(command_line, "dirty", number, sizeof number);
  set_dirty(guest, atoi(number));
  snprintf(number, sizeof number, "0");
  option(command_line, "dirty_rate", number, sizeof number);
  guest->dirty_mib_s = atoi(number);
  snprintf(number, sizeof number, "%d", guest->tick_ms);
  option(command_line, "tick", number, sizeof number);
  guest->tick_ms = atoi(number) >= kMinTickMs ? atoi(number) : kMinTickMs;
}

/* evdev and button make the ACPI power button readable; the others report a panic outwards. */
static void load_modules(const struct guest* guest) {
  static const char* const kModules[] = {"evdev", "button", "pvpanic", "pvpanic-mmio",
                                         "pvpanic-pci"};
  static const char* const kVirtio[] = {
      "virtio_ring",    "virtio",    "virtio_pci_legacy_dev", "virtio_pci_modern_dev", "virtio_pci",
      "virtio_console", "virtio_blk"};
  bool has_modules = access("/modules", F_OK) == 0;
  for (size_t i = 0; has_modules && i < sizeof kModules / sizeof *kModules; i++) {
    load_module(guest, kModules[i]);
  }
  bool has_virtio = has_modules && (guest->keeps_records || access(kAgent, X_OK) == 0);
  for (size_t i = 0; has_virtio && i < sizeof kVirtio / sizeof *kVirtio; i++) {
    load_module(guest, kVirtio[i]);
  }
  if (has_modules && access(kVariables, F_OK) == 0) {
    load_module(guest, "efivarfs");
    mount("efivarfs", kVariables, "efivarfs", 0, NULL);
  }
  write_file("/proc/sys/kernel/sysrq", "1");
  write_file("/proc/sys/kernel/printk", "4");
}

static nfds_t open_buttons(struct pollfd* inputs) {
  nfds_t count = 0;
  for (int i = 0; i < kMaxButtons; i++) {
    char path[kTextBytes];
    snprintf(path, sizeof path, "/dev/input/event%d", i);
    int fd = open(path, O_RDONLY | O_NONBLOCK);
    if (fd >= 0) inputs[count++] = (struct pollfd){.fd = fd, .events = POLLIN};
  }
  return count;
}

/* How long to sleep: to the next tick or the power-off; hardly at all while memory is rewritten. */
static int wait_ms(const struct guest* guest, double next_tick_s) {
  double until_s = next_tick_s;
  if (guest->dirty != NULL) return 1;
  if (guest->power_off_at_s > 0 && guest->power_off_at_s < until_s) until_s = guest->power_off_at_s;
  double wait_s = until_s - uptime_s();
  return wait_s > 0 ? (int)(wait_s * 1000) + 1 : 0;
}

/* What /sbin/poweroff and /sbin/reboot told us. */
static volatile sig_atomic_t power_off_asked;
static volatile sig_atomic_t reboot_asked;

static void hear(int signal) {
  if (signal == SIGUSR2) power_off_asked = 1;
  if (signal == SIGTERM) reboot_asked = 1;
}

/* /sbin/poweroff, /sbin/reboot: what they are called for is up to pid 1. */
static int tell(int signal) { return kill(1, signal) == 0 ? 0 : 1; }

static void obey_xen(struct guest* guest) {
  if (reboot_asked) end(RB_AUTOBOOT);
  if (power_off_asked) power_button(guest);
  power_off_asked = 0;
}

static void run(struct guest* guest, struct pollfd* inputs, nfds_t count) {
  double next_tick_s = uptime_s();
  for (unsigned long ticks = 0;;) {
    obey_xen(guest);
    if (uptime_s() >= next_tick_s) {
      start_agent(guest);
      write_sector(guest);
      append_record(guest);
      say(guest, "tick %lu", ticks++);
      next_tick_s = uptime_s() + guest->tick_ms / 1000.0;
    }
    if (guest->power_off_at_s > 0 && uptime_s() >= guest->power_off_at_s) {
      say(guest, "power off");
      end(RB_POWER_OFF);
    }
    if (guest->dirty != NULL) rewrite_memory(guest);
    if (poll(inputs, count, wait_ms(guest, next_tick_s)) <= 0) continue;
    if (inputs[0].revents & POLLIN) read_console(guest);
    for (nfds_t i = 1; i < count; i++) {
      if (inputs[i].revents & POLLIN) read_button(guest, inputs[i].fd);
    }
  }
}

int main(int argc, char** argv) {
  if (argc > 0 && strcmp(argv[0], "/sbin/poweroff") == 0) return tell(SIGUSR2);
  if (argc > 0 && strcmp(argv[0], "/sbin/reboot") == 0) return tell(SIGTERM);
  struct guest guest = {
      .name = "guest", .mode = "normal", .console = -1, .tick_ms = 500, .disk = -1, .records = -1};
  struct pollfd inputs[1 + kMaxButtons];
  signal(SIGUSR2, hear);
  signal(SIGTERM, hear);
  mount_kernel_file_systems();
  open_console(&guest);
  configure(&guest);
  load_modules(&guest);
  inputs[0] = (struct pollfd){.fd = guest.console, .events = POLLIN};
  nfds_t count = 1 + open_buttons(inputs + 1);
  say(&guest, "READY mode=%s dirty=%zu buttons=%d", guest.mode, guest.dirty_bytes >> 20,
      (int)count - 1);
  tell_note(&guest);
  if (guest.keeps_records) find_records(&guest);
  run(&guest, inputs, count);
}
