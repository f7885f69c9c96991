#include "agent/resource/ssh_probe/probe_order.hpp"

#include "model/text/command_line.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <string_view>
#include <vector>

namespace xvm::agent {

namespace {

constexpr std::size_t longest_name = 255;  // systemd's UNIT_NAME_MAX, and enough for an FMRI

bool is_word_byte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Begins with a letter or digit, so that it is no option; the rest may also be one of `others`.
bool is_name(std::string_view text, std::string_view others) {
  return !text.empty() && text.size() <= longest_name && is_word_byte(text.front()) &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return is_word_byte(c) || others.find(c) != std::string_view::npos;
         });
}

std::string refused(const GuestCheck& check, std::string_view what) {
  return fmt::format("--{} '{}' is {}", to_text(check.kind), check.name, what);
}

}  // namespace

std::string fault_of(const GuestCheck& check) {
  constexpr std::string_view of_units = ":_.@-";
  switch (check.kind) {
    case CheckKind::runlevel:
      if (check.name.size() == 1 &&
          std::string_view("0123456Ss").find(check.name.front()) != std::string_view::npos) {
        return {};
      }
      return refused(check, "not a runlevel: use 0 to 6, S or s");
    case CheckKind::target:
      if (is_name(check.name, of_units) && check.name.ends_with(".target")) return {};
      return refused(check, "not a systemd target: use a name such as multi-user.target");
    case CheckKind::unit:
      if (is_name(check.name, of_units)) return {};
      return refused(check,
                     "not a systemd unit: use letters, digits and : _ . @ -, as in sshd.service");
    case CheckKind::smf:
      if (is_name(check.name, ":/_.,-")) return {};
      return refused(check, "not an SMF service: use a full FMRI such as svc:/network/ssh:default");
  }
  return refused(check, "not a supported check");
}

std::vector<std::string> remote_commands(const GuestCheck& check) {
  switch (check.kind) {
    // `who` is everywhere, but translates its words, and some Linux keeps no record for it.
    case CheckKind::runlevel: return {"env LC_ALL=C who -r", "runlevel"};
    case CheckKind::target:
    case CheckKind::unit: return {"systemctl is-active " + check.name};
    case CheckKind::smf: return {"svcs -H -o state " + check.name};
  }
  return {};
}

namespace {

bool holds_only(std::string_view text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != std::string_view::npos;
  });
}

std::string host_fault(const std::string& host) {
  constexpr std::size_t longest = 253;
  if (host.find('@') != std::string::npos) {
    return fmt::format("HOST '{}': specify the user with -u, as in: -u root web1", host);
  }
  if (!host.empty() && host.size() <= longest && host.front() != '-' && holds_only(host, "._:-")) {
    return {};
  }
  return fmt::format("HOST '{}' is neither a host name nor an IP address", host);
}

std::string user_fault(const std::string& user) {
  constexpr std::size_t longest = 32;
  if (!user.empty() && user.size() <= longest && user.front() != '-' && holds_only(user, "._-")) {
    return {};
  }
  return fmt::format("-u '{}' is not a valid user name: use letters, digits and . _ -", user);
}

// ssh expands ~, % and ${} in the names of files, and cuts them at blanks.
std::string path_fault(std::string_view option, const std::string& path) {
  if (path.front() == '/' && holds_only(path, "/._+,:=@-")) return {};
  return fmt::format(
      "{} '{}' must be an absolute path of letters, digits and / . _ - + , : = @: ssh would expand "
      "or split other characters",
      option, path);
}

std::string unreadable(std::string_view option, const std::string& path, std::string_view what) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return fmt::format("{} {}: {}; {}", option, path, std::strerror(errno), what);
  struct stat st {};
  const bool is_file = ::fstat(fd, &st) == 0 && S_ISREG(st.st_mode);
  ::close(fd);
  return is_file ? std::string()
                 : fmt::format("{} {} is not a regular file; {}", option, path, what);
}

std::string key_fault(const std::string& key) {
  if (std::string fault = path_fault("-i", key); !fault.empty()) return fault;
  if (std::string fault =
          unreadable("-i", key, "create a key: ssh-keygen -t ed25519 -N '' -f " + key);
      !fault.empty()) {
    return fault;
  }
  struct stat st {};
  if (::stat(key.c_str(), &st) != 0 || (st.st_mode & 077u) == 0) return {};
  return fmt::format("-i {} is accessible to others (mode {:04o}): chmod 0600 {}", key,
                     st.st_mode & 07777u, key);
}

std::string known_hosts_fault(const std::string& file) {
  if (std::string fault = path_fault("--known-hosts", file); !fault.empty()) return fault;
  return unreadable("--known-hosts", file, "add the guest's host key to it with ssh-keyscan");
}

std::string client_fault(const std::string& ssh) {
  if (::access(ssh.c_str(), X_OK) == 0) return {};
  return fmt::format("{}: {}; install the OpenSSH client on this node", ssh, std::strerror(errno));
}

}  // namespace

std::string fault_of(const ProbeOrder& order) {
  for (std::string fault : {host_fault(order.host), user_fault(order.user), fault_of(order.check),
                            client_fault(order.ssh)}) {
    if (!fault.empty()) return fault;
  }
  if (!order.key.empty()) {
    if (std::string fault = key_fault(order.key); !fault.empty()) return fault;
  }
  return order.known_hosts.empty() ? std::string() : known_hosts_fault(order.known_hosts);
}

namespace {

void add_connection(CLI::App& app, ProbeOrder& o) {
  constexpr std::int64_t hour_s = 3600;
  app.add_option("HOST", o.host, "Host name or address of the guest")->required();
  app.add_option("-u,--user", o.user, "User to log in as")->capture_default_str();
  app.add_option("-i,--identity", o.key, "Private key without a passphrase (default: ~/.ssh/id_*)");
  app.add_option("-p,--port", o.port, "SSH port of the guest")
      ->check(CLI::Range(1, 65535))
      ->capture_default_str();
  app.add_option("--known-hosts", o.known_hosts,
                 "File with the guest's host key (default: ssh's known_hosts)");
  app.add_option("--timeout", o.timeout_s,
                 "Overall timeout in seconds; keep it below PLUGIN_TIMEOUT")
      ->check(CLI::Range(std::int64_t{1}, hour_s))
      ->capture_default_str();
}

void add_weights(CLI::App& app, Weights& w) {
  app.add_option("--weight", w.down, "Exit status if the service is down")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  app.add_option("--unreachable-weight", w.unreachable, "Exit status if the guest is unreachable")
      ->check(CLI::Range(0, 100))
      ->capture_default_str();
  app.add_option("--setup-weight", w.set_up,
                 "Exit status if keys, names or files are misconfigured")
      ->check(CLI::Range(0, 100))
      ->capture_default_str();
}

struct CheckWords {
  std::string runlevel, target, unit, smf;
};

void add_checks(CLI::App& app, CheckWords& c) {
  app.add_option("--runlevel", c.runlevel, "Linux: check for this runlevel (0 to 6, S)");
  app.add_option("--target", c.target, "Linux: check that this systemd target is active");
  app.add_option("--unit", c.unit, "Linux: check that this systemd unit is active");
  app.add_option("--smf", c.smf, "Solaris: check that this SMF service (FMRI) is online");
}

// Exactly one is given; none otherwise.
std::optional<GuestCheck> only_check(const CLI::App& app, const CheckWords& c) {
  std::vector<GuestCheck> given;
  const auto note = [&](const char* option, CheckKind kind, const std::string& name) {
    if (app.count(option) > 0) given.push_back({kind, name});
  };
  note("--runlevel", CheckKind::runlevel, c.runlevel);
  note("--target", CheckKind::target, c.target);
  note("--unit", CheckKind::unit, c.unit);
  note("--smf", CheckKind::smf, c.smf);
  if (given.size() != 1) return std::nullopt;
  return given.front();
}

}  // namespace

SshProbeWords read_ssh_probe_options(int argc, const char* const* argv) {
  SshProbeOptions options;
  CheckWords checks;
  CLI::App app("Check over SSH that a runlevel, systemd unit or SMF service is up in a guest",
               "ppkssh");
  app.set_version_flag("ppkssh (ha-xvm) " XVM_VERSION);
  add_connection(app, options.order);
  add_checks(app, checks);
  add_weights(app, options.order.weights);
  app.add_flag("-v,--verbose", options.verbose, "Also print a line on success");
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return {std::nullopt};
  } catch (const CLI::CallForVersion& e) {
    std::puts(e.what());
    return {std::nullopt};
  } catch (const CLI::ParseError& e) {
    return {std::nullopt, std::string(e.what()) + " (see ppkssh --help)"};
  }
  const auto check = only_check(app, checks);
  if (!check) {
    return {
        std::nullopt,
        "exactly one of --runlevel, --target, --unit and --smf is required (see ppkssh --help)"};
  }
  options.order.check = *check;
  return {options};
}

}  // namespace xvm::agent
