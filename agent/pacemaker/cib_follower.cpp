#include "agent/pacemaker/cib_follower.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace xvm::agent {
namespace {

// libcib's calls are members of a table. These are positions in crm/cib/cib_types.h, which hold for
// as long as the soname does.
struct CibLayout {
  const char* soname;
  std::size_t table;  // among the pointers of cib_t
  std::size_t signon, add_notify_callback, set_connection_dnotify, query;
};
constexpr std::array cib_layouts{
    CibLayout{"libcib.so.27", 4, 0, 5, 7, 11},  // Pacemaker 2
    CibLayout{"libcib.so.54", 3, 0, 3, 5, 8},   // Pacemaker 3
};

// The beginning of cib_t.
struct CibObject {
  int state, type, variant, call_id, call_timeout;
  void* pointers[5];
};

// The beginning of libxml2's xmlNode.
struct XmlNode {
  void* application_data;
  int type;
  const char* name;
};

constexpr int cib_native = 1;
constexpr int cib_command = 0;
constexpr int cib_no_children = 1 << 5;
constexpr int cib_sync_call = 1 << 12;

// Of libcib, and of the libcrmcommon, libxml2 and GLib that it uses.
struct CibLibrary {
  CibObject* cib = nullptr;
  int (*signon)(CibObject*, const char* name, int type) = nullptr;
  int (*add_notify_callback)(CibObject*, const char* event, void (*)(const char*, void*)) = nullptr;
  int (*set_connection_dnotify)(CibObject*, void (*)(void*)) = nullptr;
  int (*query)(CibObject*, const char* section, void** output, int options) = nullptr;
  void (*free_xml)(void* node) = nullptr;
  int (*apply_patchset)(void* cib, void* patchset, bool checks_version) = nullptr;
  XmlNode* (*first_child)(void* node) = nullptr;
  XmlNode* (*next_sibling)(void* node) = nullptr;
  void* (*new_buffer)() = nullptr;
  int (*print)(void* buffer, void* document, void* node, int level, int format) = nullptr;
  const char* (*text_of)(void* buffer) = nullptr;
  void (*free_buffer)(void* buffer) = nullptr;
  unsigned (*watch_descriptor)(int fd, int events, int (*)(int, int, void*), void*) = nullptr;
  int (*dispatch)(void* context, int may_block) = nullptr;

  bool load(const CibLayout& layout) {
    void* const library = ::dlopen(layout.soname, RTLD_LAZY);
    const auto take = []<class Function>(Function& function, void* address) {
      function = reinterpret_cast<Function>(address);
      return function != nullptr;
    };
    const auto find = [&](auto& function, const char* name) {
      return take(function, ::dlsym(library, name));
    };
    CibObject* (*cib_new)() = nullptr;
    if (library == nullptr || !find(cib_new, "cib_new")) return false;
    // Pacemaker 2 cannot patch a document that was made before this.
    if (void (*xml_init)() = nullptr; find(xml_init, "crm_xml_init")) xml_init();
    cib = cib_new();
    if (cib == nullptr || cib->variant != cib_native) return false;
    void* const* const table = static_cast<void* const*>(cib->pointers[layout.table]);
    return take(signon, table[layout.signon]) && take(query, table[layout.query]) &&
           take(add_notify_callback, table[layout.add_notify_callback]) &&
           take(set_connection_dnotify, table[layout.set_connection_dnotify]) &&
           find(free_xml, "free_xml") && find(apply_patchset, "xml_apply_patchset") &&
           find(first_child, "xmlFirstElementChild") &&
           find(next_sibling, "xmlNextElementSibling") && find(new_buffer, "xmlBufferCreate") &&
           find(print, "xmlNodeDump") && find(text_of, "xmlBufferContent") &&
           find(free_buffer, "xmlBufferFree") && find(watch_descriptor, "g_unix_fd_add") &&
           find(dispatch, "g_main_context_iteration");
  }

  std::string to_text(void* node) const {
    if (node == nullptr) return {};
    void* const buffer = new_buffer();
    const bool is_printed = buffer != nullptr && print(buffer, nullptr, node, 0, 1) > 0;
    std::string text = is_printed ? text_of(buffer) : "";
    free_buffer(buffer);
    return text;
  }

  using Xml = std::unique_ptr<void, void (*)(void*)>;

  // Null: no answer.
  Xml read(int options, const char* section = nullptr) const {
    void* answer = nullptr;
    const int code = query(cib, section, &answer, options | cib_sync_call);
    Xml xml(answer, free_xml);
    if (code != 0) xml.reset();
    return xml;
  }

  XmlNode* child(void* parent, std::string_view name) const {
    XmlNode* found = first_child(parent);
    while (found != nullptr && found->name != name) found = next_sibling(found);
    return found;
  }

  // False: `copy` is of another version, or is spoilt.
  bool apply(void* notification, void* copy) const {
    XmlNode* const result = child(notification, "cib_update_result");
    XmlNode* const diff = result == nullptr ? nullptr : first_child(result);
    return diff != nullptr && apply_patchset(copy, diff, true) == 0;
  }
};

struct CibVersion {
  std::string configuration{};
  std::uint64_t updates = 0;
  friend bool operator==(const CibVersion&, const CibVersion&) = default;
};

std::optional<CibVersion> version_of_cib(const std::string& text) {
  pugi::xml_document document;
  if (!document.load_string(text.c_str()) || !document.child("cib")) return std::nullopt;
  const auto value = [&](const char* name) {
    return document.child("cib").attribute(name).value();
  };
  return CibVersion{fmt::format("{}.{}", value("admin_epoch"), value("epoch")),
                    document.child("cib").attribute("num_updates").as_ullong()};
}

// Most diffs are applied to the copy, because pacemaker-based compresses each answer above 128 KiB.
// Any other makes the copy unknown, and the next request reads it anew. Neither the diffs nor the
// version suffice alone. A write can inhibit its notification, and pacemaker-based holds
// notifications back from a slow client; a join can replace the CIB under the same version.
class CibFollower {
 public:
  // libcib passes no argument to its callbacks.
  static CibFollower& instance() {
    static CibFollower follower;
    return follower;
  }

  int run() {
    if (std::ranges::none_of(cib_layouts, [&](const CibLayout& l) { return library_.load(l); })) {
      send("unsupported\n");
      return 1;
    }
    const auto on_diff = [](const char*, void* message) { instance().note_diff(message); };
    const auto on_loss = [](void*) { instance().has_ended_ = true; };
    const auto on_input = [](int, int, void*) {
      instance().take_requests();
      return 1;
    };
    if (library_.signon(library_.cib, "ha-xvm", cib_command) != 0 ||
        library_.set_connection_dnotify(library_.cib, on_loss) != 0 ||
        library_.add_notify_callback(library_.cib, "cib_diff_notify", on_diff) != 0)
      return 1;
    library_.watch_descriptor(STDIN_FILENO, POLLIN | POLLHUP | POLLERR, on_input, nullptr);
    send("subscribed\n");
    while (!has_ended_) {
      if (requests_ == 0) {
        library_.dispatch(nullptr, 1);
        continue;
      }
      const std::size_t count = std::exchange(requests_, 0);
      if ((!is_copy_current() && !read_anew()) || (!is_sent_ && !send_copy())) return 1;
      send(fmt::format("current {}\n", count));
    }
    return 0;
  }

 private:
  void send(std::string_view text) {
    has_ended_ |=
        std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0;
  }

  void take_requests() {
    std::array<char, 64> bytes{};
    const ssize_t count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    has_ended_ |= count <= 0;
    if (count > 0) requests_ += static_cast<std::size_t>(count);
  }

  void note_diff(void* message) {
    const std::string text = library_.to_text(message);
    const bool is_safe = is_safe_to_apply(text);
    const bool is_applied = copy_ && (is_safe || changes_only_configuration(text)) &&
                            library_.apply(message, copy_.get());
    if (!is_applied) copy_.reset();
    is_unverified_ |= !is_safe;
    announce(!changes_only_status(text), actions_.note(text));
  }

  void announce(bool is_configuration, bool is_idle = false) {
    is_sent_ = false;
    has_announced_configuration_ |= is_configuration;
    send(is_configuration ? "configuration\n" : is_idle ? "idle\n" : "status\n");
  }

  void take_notifications() {
    while (!has_ended_ && library_.dispatch(nullptr, 0) != 0) {
    }
  }

  // No digest has checked those diffs. The configuration is a fifth of the CIB.
  bool verify_configuration() {
    if (!std::exchange(is_unverified_, false)) return true;
    const std::string own = library_.to_text(library_.child(copy_.get(), "configuration"));
    return !own.empty() && own == library_.to_text(library_.read(0, "configuration").get());
  }

  bool is_copy_current() {
    if (!copy_) return false;
    const auto now = version_of_cib(library_.to_text(library_.read(cib_no_children).get()));
    // Those that were sent before that answer.
    take_notifications();
    if (!now || !copy_ || has_ended_) return false;
    const std::optional<CibVersion> own =
        is_sent_ ? version_ : version_of_cib(library_.to_text(copy_.get()));
    // A diff that was applied since may be newer than the answer.
    const bool is_ahead =
        !is_sent_ && own && own->configuration == now->configuration && own->updates > now->updates;
    if (own == now || is_ahead) return verify_configuration();
    if (is_sent_) announce(false);
    return false;
  }

  bool read_anew() {
    take_notifications();
    copy_ = library_.read(0);
    is_sent_ = is_unverified_ = false;
    return copy_ != nullptr;
  }

  bool send_copy() {
    const std::string text = library_.to_text(copy_.get());
    const auto now = version_of_cib(text);
    if (!now) return false;
    if (version_ && now->configuration != version_->configuration && !has_announced_configuration_)
      announce(true);
    version_ = now;
    is_sent_ = true;
    has_announced_configuration_ = false;
    send(fmt::format("cib {}\n{}", text.size(), text));
    return true;
  }

  CibLibrary library_;
  PendingActions actions_;
  CibLibrary::Xml copy_{nullptr, nullptr};  // null: unknown
  bool is_unverified_ = false;              // its configuration
  bool is_sent_ = false;
  std::optional<CibVersion> version_;         // of the copy that was sent last
  bool has_announced_configuration_ = false;  // since then
  std::size_t requests_ = 0;
  bool has_ended_ = false;
};

}  // namespace

int follow_cib() {
  // While pacemaker-based hangs, the end of the input is not seen.
  (void)::prctl(PR_SET_PDEATHSIG, SIGKILL);
  return CibFollower::instance().run();
}

bool changes_only_status(std::string_view notification) {
  pugi::xml_document document;
  (void)document.load_buffer(notification.data(), notification.size());
  const pugi::xml_node diff = document.document_element().child("cib_update_result").child("diff");
  return diff.child("change") &&
         !diff.select_node(
             "change[not(starts-with(@path, '/cib/status'))][@path!='/cib' or "
             "@operation!='modify' or change-list/change-attr[@name!='num_updates']]");
}

bool changes_only_configuration(std::string_view notification) {
  pugi::xml_document document;
  (void)document.load_buffer(notification.data(), notification.size());
  const pugi::xml_node diff = document.document_element().child("cib_update_result").child("diff");
  return diff.select_node("change[starts-with(@path, '/cib/configuration')]") &&
         !diff.select_node(
             "change[not(starts-with(@path, '/cib/configuration'))][@path!='/cib' or "
             "@operation!='modify' or change-list/change-attr[@name!='epoch' and "
             "@name!='num_updates']]");
}

bool is_safe_to_apply(std::string_view notification) {
  pugi::xml_document document;
  (void)document.load_buffer(notification.data(), notification.size());
  const pugi::xml_node diff = document.document_element().child("cib_update_result").child("diff");
  if (diff.attribute("digest")) return true;
  return diff.select_node(
             "change[starts-with(@path, '/cib/status/') and contains(@path, '/lrm[')]") &&
         !diff.select_node(
             "change[not(starts-with(@path, '/cib/status/') and contains(@path, '/lrm['))]"
             "[@operation!='modify' or change-list/change-attr"
             "[@name!='num_updates' and @name!='crm-debug-origin']]");
}

bool PendingActions::note(std::string_view notification) {
  pugi::xml_document document;
  (void)document.load_buffer(notification.data(), notification.size());
  bool has_ended = false;
  for (const pugi::xpath_node& found : document.select_nodes("//lrm_rsc_op")) {
    // ACTION:TRANSITION:EXPECTED_CODE:UUID. A transition begins when the last one's actions are
    // over.
    const std::string key = found.node().attribute("transition-key").value();
    const std::size_t begin = key.find(':') + 1;
    const std::string transition = key.substr(begin, key.find(':', begin) - begin);
    if (found.node().attribute("op-status").as_int() == -1) {
      if (std::exchange(transition_, transition) != transition) keys_.clear();
      keys_.insert(key);
    } else if (keys_.erase(key) > 0) {
      has_ended =
          !std::string_view(found.node().attribute("operation").value()).starts_with("migrate_");
    }
  }
  return has_ended && keys_.empty();
}

}  // namespace xvm::agent
