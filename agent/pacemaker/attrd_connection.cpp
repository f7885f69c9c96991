#include "agent/pacemaker/attrd_connection.hpp"

#include "agent/system/process/background_call.hpp"

#include <dlfcn.h>

#include <cerrno>
#include <mutex>

namespace xvm::agent {
namespace {

using AttrdDeadline = std::chrono::steady_clock::time_point;

// Of crm/common/ipc.h, and of the libxml2 that the library itself uses.
struct CrmFunctions {
  void* (*ipc_new)(const char* server, std::size_t buffer) = nullptr;
  bool (*connect)(void* ipc) = nullptr;
  int (*send)(void* ipc, void* message, int flags, std::int32_t timeout_ms, void** reply) = nullptr;
  void (*close)(void* ipc) = nullptr;
  void (*destroy)(void* ipc) = nullptr;
  void (*free_reply)(void* node) = nullptr;
  void* (*parse)(const char* text, const char* url, const char* encoding, int options) = nullptr;
  void* (*root)(void* document) = nullptr;
  void (*free_document)(void* document) = nullptr;
  void* (*new_buffer)() = nullptr;
  int (*print)(void* buffer, void* document, void* node, int level, int format) = nullptr;
  const char* (*text_of)(void* buffer) = nullptr;
  void (*free_buffer)(void* buffer) = nullptr;

  bool load() {
    void* library = ::dlopen("libcrmcommon.so.34", RTLD_LAZY);                    // Pacemaker 2
    if (library == nullptr) library = ::dlopen("libcrmcommon.so.68", RTLD_LAZY);  // Pacemaker 3
    const auto find = [library]<class Function>(Function& function, const char* name) {
      function = reinterpret_cast<Function>(::dlsym(library, name));
      return function != nullptr;
    };
    return library != nullptr && find(ipc_new, "crm_ipc_new") && find(connect, "crm_ipc_connect") &&
           find(send, "crm_ipc_send") && find(close, "crm_ipc_close") &&
           find(destroy, "crm_ipc_destroy") && find(free_reply, "free_xml") &&
           find(parse, "xmlReadDoc") && find(root, "xmlDocGetRootElement") &&
           find(free_document, "xmlFreeDoc") && find(new_buffer, "xmlBufferCreate") &&
           find(print, "xmlNodeDump") && find(text_of, "xmlBufferContent") &&
           find(free_buffer, "xmlBufferFree");
  }
};

class AttrdConnection {
 public:
  AttrdReply ask(const std::string& request, AttrdDeadline deadline) {
    // The library is not thread-safe.
    const std::unique_lock lock(mutex_, deadline);
    if (!lock) return {AttrdReply::End::timed_out};
    if (!is_loaded_ || !open()) return {};
    // A daemon that stands still holds open() up. Nobody expects the request after that.
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
        deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) return {AttrdReply::End::timed_out};
    void* const document = crm_.parse(request.c_str(), nullptr, nullptr, 0);
    if (document == nullptr) return {};
    constexpr int wants_reply = 0x200;  // crm_ipc_client_response
    void* reply = nullptr;
    const int code = crm_.send(ipc_, crm_.root(document), wants_reply,
                               static_cast<std::int32_t>(left.count()), &reply);
    crm_.free_document(document);
    if (reply != nullptr) return {AttrdReply::End::answered, take_text(reply)};
    drop();
    return {code == -ETIMEDOUT ? AttrdReply::End::timed_out : AttrdReply::End::unusable};
  }

 private:
  bool open() {
    if (ipc_ != nullptr) return true;
    ipc_ = crm_.ipc_new("attrd", 0);
    if (ipc_ != nullptr && !crm_.connect(ipc_)) drop();
    return ipc_ != nullptr;
  }

  void drop() {
    crm_.close(ipc_);
    crm_.destroy(ipc_);
    ipc_ = nullptr;
  }

  std::string take_text(void* reply) const {
    void* const buffer = crm_.new_buffer();
    const bool is_printed = buffer != nullptr && crm_.print(buffer, nullptr, reply, 0, 0) > 0;
    std::string text = is_printed ? crm_.text_of(buffer) : "";
    crm_.free_buffer(buffer);
    crm_.free_reply(reply);
    return text;
  }

  std::timed_mutex mutex_;
  CrmFunctions crm_;
  const bool is_loaded_ = crm_.load();
  void* ipc_ = nullptr;
};

}  // namespace

AttrdReply ask_attrd(const std::string& request_xml, std::chrono::milliseconds patience) {
  const AttrdDeadline deadline = std::chrono::steady_clock::now() + patience;
  return answer_within(patience,
                       [request_xml, deadline] {
                         // Never destroyed: a worker may still be here when its process ends.
                         static AttrdConnection& connection = *new AttrdConnection;
                         return connection.ask(request_xml, deadline);
                       })
      .value_or(AttrdReply{AttrdReply::End::timed_out});
}

}  // namespace xvm::agent
