#include "agent/command/certificates/pki_files.hpp"

#include "agent/hypervisor/libvirt_conf.hpp"
#include "agent/hypervisor/migration_stream.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <stdexcept>

namespace xvm::agent::certificates {
namespace {

constexpr mode_t public_mode = 0644;
constexpr mode_t secret_mode = 0600;

void require_file(const FileStatus& status) {
  if (!status) throw std::runtime_error(status.text);
}

std::optional<uid_t> user_called(const std::string& name) {
  const bool is_number = name.starts_with('+');
  if (const passwd* user = is_number ? nullptr : ::getpwnam(name.c_str())) return user->pw_uid;
  uid_t id = 0;
  const char* end = name.data() + name.size();
  const auto read = std::from_chars(name.data() + (is_number ? 1 : 0), end, id);
  return read.ec == std::errc() && read.ptr == end ? std::optional(id) : std::nullopt;
}

void create_pki_directory(const std::filesystem::path& path) {
  if (::access(path.c_str(), F_OK) == 0) return;
  create_pki_directory(path.parent_path());
  const mode_t mode = path.filename() == "private" || path.filename() == "ha-xvm" ? 0700 : 0755;
  const mode_t mask = ::umask(0);
  const int error = ::mkdir(path.c_str(), mode) == 0 ? 0 : errno;
  ::umask(mask);
  if (error != 0 && error != EEXIST) require_file(failed_status("create", path.string(), error));
}

// QEMU can read its keys. Should it share libvirt's CA, libvirt must still tell them apart.
std::string first_subject(const PkiLayout& layout, const std::string& node) {
  return fmt::format("CN={},{}O=ha-xvm", node.substr(0, 64),
                     layout.service == "QEMU" ? "OU=QEMU," : "");
}

class PkiPlanner {
 public:
  PkiPlanner(const PkiLayout& layout, const Authority& authority, const Request& request,
             const std::vector<std::string>& hosts, std::time_t now)
      : layout_(layout), authority_(authority), request_(request), hosts_(hosts), now_(now) {}

  PkiPlan plan() && {
    if (authority_.key.empty()) {
      check_without_ca_key();
    } else {
      plan_with_ca_key();
    }
    return std::move(plan_);
  }

 private:
  void plan_with_ca_key() {
    const std::vector<Certificate> chain = read_certificates(authority_.certificates);
    const auto ca = std::ranges::find(chain, id_of_key(authority_.key), &Certificate::key_id);
    if (ca == chain.end()) throw std::runtime_error("the CA key does not match its certificate");
    check_ca_dates(*ca);
    if (authority_.is_stored && !request_.trust_only &&
        read_pki_file(layout_.stored_ca) != authority_.key) {
      const std::string old_id = id_of_key(read_pki_file(layout_.stored_ca));
      plan_.files.push_back(
          {layout_.stored_ca, authority_.key, secret_mode, {}, old_id != ca->key_id});
    }
    plan_trust(chain, *ca);
    if (!request_.trust_only) {
      for (const KeyPairFiles& pair : layout_.pairs) plan_pair(pair, *ca);
    }
    if (plan_.changes.empty() && !plan_.files.empty()) note("restore the {} files");
  }

  void check_ca_dates(const Certificate& ca) {
    if (now_ < ca.valid_from || now_ > ca.valid_until) {
      throw std::runtime_error(fmt::format(
          "the {} CA is valid from {} to {}, but the node's clock says {}; correct the clock, or "
          "replace the CA with --new-ca",
          layout_.service, date_text(ca.valid_from), date_text(ca.valid_until), date_text(now_)));
    }
    if (ca.valid_until < now_ + renewal_period_s) {
      plan_.warnings.push_back(
          fmt::format("the {} CA expires on {}; renew it, or replace it with --new-ca",
                      layout_.service, date_text(ca.valid_until)));
    }
  }

  void plan_trust(const std::vector<Certificate>& chain, const Certificate& ca) {
    const std::string old_text = read_pki_file(layout_.trusted);
    const std::vector<Certificate> old = read_certificates(old_text);
    const bool knows_ca = std::ranges::count(old, ca.key_id, &Certificate::key_id) > 0;
    if (!old.empty() && !knows_ca && !request_.new_ca) {
      throw std::runtime_error(fmt::format(
          "{} holds another CA ({}); move that file away to join the cluster's CA, or use "
          "--new-ca to replace the CA on all nodes",
          layout_.trusted, old.front().subject));
    }
    std::vector<Certificate> wanted = chain;
    for (const Certificate& other : old) {
      const bool is_listed = std::ranges::count(wanted, other.key_id, &Certificate::key_id) > 0;
      if (!is_listed && !request_.drops_other_cas) wanted.push_back(other);
    }
    // libvirt does not start if any CA in the file has expired.
    std::erase_if(wanted, [&](const Certificate& c) { return c.valid_until < now_; });
    if (std::ranges::is_permutation(old, wanted, {}, &Certificate::pem, &Certificate::pem)) {
      restore_access(layout_.trusted, old_text, public_mode, {});
      return;
    }
    std::string text;
    for (const Certificate& one : wanted) text += one.pem;
    plan_.files.push_back({layout_.trusted, text, public_mode, {}, !knows_ca});
    if (!knows_ca) {
      note("install the {} CA");
    } else {
      note(request_.drops_other_cas ? "remove the old {} CA" : "update the {} CA");
    }
  }

  void plan_pair(const KeyPairFiles& pair, const Certificate& ca) {
    std::string key = read_pki_file(pair.key);
    if (key.empty() || request_.new_keys) {
      if (!key.empty()) note("replace the {} keys");
      key = create_key();
      plan_.files.push_back({pair.key, key, secret_mode, layout_.key_owner, true});
    } else if (id_of_key(key).empty()) {
      throw std::runtime_error(fmt::format(
          "the key {} is damaged or encrypted; use --new-keys to replace it", pair.key));
    } else if (layout_.key_owner) {
      restore_access(pair.key, key, secret_mode, layout_.key_owner);
    }

    const std::string old_text = read_pki_file(pair.certificate);
    const std::vector<Certificate> found = read_certificates(old_text);
    const Certificate old = found.empty() ? Certificate{} : found.front();
    const bool is_ours = !found.empty() && is_issued_by(old, ca.pem);
    const std::time_t until = std::min(now_ + request_.days * day_s, ca.valid_until);
    const auto is_named = [&](const std::string& host) { return is_valid_for(old, host); };
    if (!is_ours || old.key_id != id_of_key(key)) {
      note("issue the {} certificates");
    } else if (request_.renew || old.valid_from > now_ || old.valid_until < now_ ||
               (old.valid_until < now_ + renewal_period_s && old.valid_until + day_s < until)) {
      note("renew the {} certificates");
    } else if (pair.is_server && !std::ranges::all_of(hosts_, is_named)) {
      note("add new names or addresses to the {} certificate");
    } else {
      restore_access(pair.certificate, old_text, public_mode, {});
      expires(old.valid_until);
      return;
    }

    // tls_allowed_dn_list may name the old subject, and clients may use the old names.
    SigningRequest signing{key, old.subject, hosts_, pair.is_server, now_, until};
    if (old.subject.empty()) signing.subject = first_subject(layout_, request_.node);
    if (!pair.is_server) signing.hosts = {request_.node};
    for (const std::string& name : old.host_names) {
      if (is_ours && std::ranges::count(signing.hosts, name) == 0) signing.hosts.push_back(name);
    }
    plan_.files.push_back(
        {pair.certificate, issue(signing, ca, authority_.key), public_mode, {}, !is_ours});
    expires(until);
  }

  // A run that was killed between writing a file and setting its access left it to root alone.
  void restore_access(const std::string& path, const std::string& content, mode_t mode,
                      std::optional<uid_t> owner) {
    struct stat facts {};
    if (::lstat(path.c_str(), &facts) != 0 || (facts.st_mode & 0777U) != secret_mode) return;
    if (owner ? facts.st_uid == 0 : mode != secret_mode) {
      plan_.files.push_back({path, content, mode, owner});
    }
  }

  void check_without_ca_key() {
    const std::string trusted = read_pki_file(layout_.trusted);
    if (trusted.empty()) refuse_without_key(layout_.trusted + " is missing");
    for (const Certificate& ca : read_certificates(trusted)) check_dates(ca, layout_.trusted);
    for (const KeyPairFiles& pair : layout_.pairs) {
      const std::vector<Certificate> found = read_certificates(read_pki_file(pair.certificate));
      if (found.empty()) refuse_without_key(pair.certificate + " is missing or damaged");
      const Certificate& own = found.front();
      if (own.key_id != id_of_key(read_pki_file(pair.key))) {
        refuse_without_key(fmt::format("{} is not the key of {}", pair.key, pair.certificate));
      }
      if (!is_issued_by(own, trusted)) {
        refuse_without_key(
            fmt::format("{} is not signed by {}", pair.certificate, layout_.trusted));
      }
      if (pair.is_server && !is_valid_for(own, request_.node)) {
        refuse_without_key(fmt::format("{} lacks the name {}", pair.certificate, request_.node));
      }
      check_dates(own, pair.certificate);
    }
    if (request_.renew || request_.new_keys) refuse_without_key("cannot issue certificates");
    if (plan_.valid_until < now_ + renewal_period_s) {
      plan_.warnings.push_back(without_key(fmt::format(
          "the {} certificates expire on {}", layout_.service, date_text(plan_.valid_until))));
    }
  }

  void check_dates(const Certificate& certificate, const std::string& path) {
    if (now_ < certificate.valid_from) {
      throw std::runtime_error(
          fmt::format("{} is valid from {}, but the node's clock says {}; correct the clock", path,
                      date_text(certificate.valid_from), date_text(now_)));
    }
    if (now_ > certificate.valid_until) {
      refuse_without_key(fmt::format("{} expired on {}", path, date_text(certificate.valid_until)));
    }
    expires(certificate.valid_until);
  }

  std::string without_key(const std::string& fault) const {
    return fmt::format(
        "{}, and no node has the key of the {} CA; pass it with --ca-key FILE, install "
        "certificates from that CA manually, or replace the CA with --new-ca",
        fault, layout_.service);
  }
  [[noreturn]] void refuse_without_key(const std::string& fault) const {
    throw std::runtime_error(without_key(fault));
  }

  void note(const char* change) {
    std::string text = fmt::format(fmt::runtime(change), layout_.service);
    if (std::ranges::count(plan_.changes, text) == 0) plan_.changes.push_back(std::move(text));
  }

  void expires(std::time_t time) {
    plan_.valid_until = plan_.valid_until == 0 ? time : std::min(plan_.valid_until, time);
  }

  const PkiLayout& layout_;
  const Authority& authority_;
  const Request& request_;
  const std::vector<std::string>& hosts_;
  std::time_t now_;
  PkiPlan plan_;
};

}  // namespace

PkiLayout libvirt_layout(const std::string& root) {
  const std::string own = root + "/etc/pki/libvirt/";
  return {"libvirt",
          root + "/etc/pki/CA/cacert.pem",
          root + "/etc/pki/ha-xvm/libvirt-ca.pem",
          {{own + "servercert.pem", own + "private/serverkey.pem", true},
           {own + "clientcert.pem", own + "private/clientkey.pem", false}}};
}

std::optional<PkiLayout> qemu_layout(const std::string& root) {
  const std::string configuration = read_pki_file(root + "/etc/libvirt/qemu.conf");
  std::optional<uid_t> user = user_called(setting_value(configuration, "user"));
  for (const char* usual : {"libvirt-qemu", "qemu"}) {
    if (!user && root.empty()) user = user_called(usual);
  }
  if (!user) return std::nullopt;
  const std::string directory = root + migration_tls_directory(configuration);
  return PkiLayout{"QEMU",
                   directory + "ca-cert.pem",
                   root + "/etc/pki/ha-xvm/qemu-ca.pem",
                   {{directory + "server-cert.pem", directory + "server-key.pem", true},
                    {directory + "client-cert.pem", directory + "client-key.pem", false}},
                   *user == 0 ? std::nullopt : user};
}

std::string client_subject(const std::string& root, const std::string& node) {
  const PkiLayout layout = libvirt_layout(root);
  const std::vector<Certificate> found =
      read_certificates(read_pki_file(layout.pairs.back().certificate));
  if (!found.empty() && !found.front().subject.empty()) return found.front().libvirt_subject;
  return in_order_of_libvirt(first_subject(layout, node));
}

std::string read_pki_file(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid() && errno == ENOENT) return {};
  if (!file.valid()) require_file(failed_status("read", path, errno));
  std::string text;
  std::array<char, 4096> buffer{};
  while (const ssize_t count = ::read(file.get(), buffer.data(), buffer.size())) {
    if (count < 0) require_file(failed_status("read", path, errno));
    text.append(buffer.data(), static_cast<std::size_t>(count));
    if (text.size() > max_file_bytes) require_file(failed_status("read", path, EFBIG));
  }
  return text;
}

FoundAuthority find_authority(const PkiLayout& layout) {
  FoundAuthority found{.stored = read_pki_file(layout.stored_ca)};
  for (const Certificate& ca : read_certificates(read_pki_file(layout.trusted))) {
    found.trusted += ca.pem;
  }
  return found;
}

PkiPlan plan_pki_files(const PkiLayout& layout, const Authority& authority, const Request& request,
                       const std::vector<std::string>& hosts, std::time_t now) {
  return PkiPlanner(layout, authority, request, hosts, now).plan();
}

void write_pki_file(const PkiFile& file) {
  const std::filesystem::path path = std::filesystem::absolute(file.path);
  create_pki_directory(path.parent_path());
  const OpenedFolder directory = open_followed_folder(path.parent_path());
  require_file(directory.status);
  const std::string name = path.filename();
  if (const std::string old = file.keeps_backup ? read_pki_file(path) : ""; !old.empty()) {
    int number = 1;
    const auto backup = [&] { return fmt::format(".old-{}", number); };
    while (::access((path.string() + backup()).c_str(), F_OK) == 0) ++number;
    require_file(directory.folder.replace(name + backup(), old));
  }
  require_file(directory.folder.replace(name, file.content));
  if (::chmod(path.c_str(), file.mode) != 0 ||
      (file.owner && ::chown(path.c_str(), *file.owner, static_cast<gid_t>(-1)) != 0)) {
    require_file(failed_status("set the permissions of", file.path, errno));
  }
}

}  // namespace xvm::agent::certificates
