#include "agent/command/host/host_autostart.hpp"

#include "agent/cluster/ocf/configured_guests.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "model/node/permission.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> entries_of(const fs::path& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    if (!entry->path().filename().string().starts_with('.')) entries.push_back(entry->path());
  }
  return entries;
}

std::string in_lower_case(std::string uuid) {
  for (char& c : uuid) c = c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
  return uuid;
}

// By their names and UUIDs.
class ProtectedGuests {
 public:
  ProtectedGuests(const std::string& root, const std::string& state_folder) {
    for (const fs::path& entry : entries_of(state_folder))
      add_state({state_folder, entry.filename()}, false);
    pugi::xml_document cib;
    (void)cib.load_file((root + "/var/lib/pacemaker/cib/cib.xml").c_str());
    for (auto& [resource, guest] : configured_guests(cib.child("cib").child("configuration"))) {
      const std::string& own = guest.values["state_folder"];
      if (!add_state({own.empty() ? state_folder : own, resource}, true))
        add_domain(guest.values["domain"]);
    }
  }

  bool includes(const DomainKey& key) const {
    return (!key.name.empty() && words_.contains(key.name)) ||
           (!key.uuid.empty() && words_.contains(in_lower_case(key.uuid)));
  }

 private:
  bool add_state(const LocalFolder& folder, bool is_configured) {
    const auto state = records::parse_record<records::LocalState>(folder.read_state().text);
    if (!state || state->uuid.empty()) return false;
    const ClaimState claim = state->last_seen.state;
    if (!is_configured && (claim == ClaimState::none || claim == ClaimState::released))
      return false;
    words_.insert({state->uuid, state->domain});
    return true;
  }

  void add_domain(const std::string& domain) {
    if (!domain.starts_with('/')) return words_.insert({domain, in_lower_case(domain)});
    // It may be on storage that is not mounted yet.
    const DomainKey key = read_definition_file(domain, time_).key;
    words_.insert({key.uuid, key.name.empty() ? fs::path(domain).stem().string() : key.name});
  }

  CallTime time_{60'000};
  std::set<std::string> words_;
};

class AutostartReview {
 public:
  AutostartReview(const std::string& root, const std::string& state_folder, const Tell& tell)
      : guests_(root, state_folder), tell_(tell) {}

  // NAME.xml, or NAME.xml.once of libvirt 11.2.
  void review_link(const fs::path& link) {
    const std::string file = link.filename();
    const DomainKey key = key_in(link, file.substr(0, file.rfind(".xml")));
    if (may_start(key)) return;
    std::error_code error;
    fs::remove(link, error);
    report(key.name, "autostart", error ? link.string() + ": " + error.message() : "");
  }

  // A configuration, or a saved image that has the guest's name. xendomains skips hidden files.
  void review_xen_file(const fs::path& file, bool is_image) {
    const DomainKey key = is_image ? DomainKey{"", file.filename()} : key_in(file, file.stem());
    if (may_start(key)) return;
    const fs::path hidden = file.parent_path() / ("." + file.filename().string());
    std::error_code error;
    fs::rename(file, hidden, error);
    report(key.name, fmt::format("xendomains (now {})", hidden.string()),
           error ? error.message() : "");
  }

  // Each line has a URI and the UUIDs to start there.
  void review_list(const fs::path& path) {
    const OpenedFolder opened = open_followed_folder(path.parent_path());
    if (!opened.status) return;
    std::istringstream lines(opened.folder.read(path.filename()).text);
    std::string kept;
    std::vector<std::string> removed;
    for (std::string line; std::getline(lines, line); kept += '\n') {
      std::istringstream words(line);
      for (std::string word; words >> word;) {
        if (may_start({word, ""})) {
          kept += (kept.empty() || kept.back() == '\n' ? "" : " ") + word;
        } else {
          removed.push_back(word);
        }
      }
    }
    if (removed.empty()) return;
    const std::string trouble = opened.folder.replace(path.filename(), kept).text;
    for (const std::string& uuid : removed) report(uuid, "libvirt-guests", trouble);
  }

  bool is_safe() const { return is_safe_; }

 private:
  bool may_start(const DomainKey& key) const {
    return node::may_start_with_host(guests_.includes(key));
  }

  static DomainKey key_in(const fs::path& file, const std::string& presumed_name) {
    DomainKey key = read_definition_file(file, CallTime()).key;
    if (key.name.empty()) key.name = presumed_name;
    return key;
  }

  void report(const std::string& guest, const std::string& starter, const std::string& trouble) {
    is_safe_ = is_safe_ && trouble.empty();
    tell_(trouble.empty()
              ? fmt::format("{}: turned off {}: only the cluster starts this guest", guest, starter)
              : fmt::format("{}: MAY RUN TWICE: cannot turn off {}: {}", guest, starter, trouble));
  }

  ProtectedGuests guests_;
  const Tell& tell_;
  bool is_safe_ = true;
};

}  // namespace

bool disable_autostarts(const std::string& root, const std::string& state_folder,
                        const Tell& tell) {
  AutostartReview review(root, state_folder, tell);
  for (const char* driver : {"qemu", "libxl"}) {
    for (const fs::path& link :
         entries_of(fmt::format("{}/etc/libvirt/{}/autostart", root, driver)))
      review.review_link(link);
  }
  review.review_list(root + "/var/lib/libvirt/libvirt-guests");
  for (const fs::path& file : entries_of(root + "/etc/xen/auto"))
    review.review_xen_file(file, false);
  for (const fs::path& file : entries_of(root + "/var/lib/xen/save"))
    review.review_xen_file(file, true);
  return review.is_safe();
}

}  // namespace xvm::agent
