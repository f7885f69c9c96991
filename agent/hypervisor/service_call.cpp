#include "agent/hypervisor/service_call.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>

#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <thread>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;
using CallClock = std::chrono::steady_clock;

// A secret is named /ha-xvm/ID/request or /ha-xvm/ID/answer. Its value is the number of further
// parts, a line end, and the first part. The others have their number appended to the name.
constexpr std::string_view call_prefix = "/ha-xvm/";
constexpr std::size_t part_bytes = 60'000;  // libvirt carries 65,536
constexpr std::size_t most_parts = 256;
constexpr auto abandoned_after = 60s;
constexpr const char* no_service = "the service ha-xvm does not run there";

std::string secret_name(const std::string& id, const char* role) {
  return fmt::format("{}{}/{}", call_prefix, id, role);
}

SecretHandle define_secret(virConnectPtr node, const std::string& name) {
  const std::string xml = fmt::format(
      "<secret ephemeral='yes' private='no'><usage type='volume'><volume>{}</volume></usage>"
      "</secret>",
      name);
  return SecretHandle(virSecretDefineXML(node, xml.c_str(), 0));
}

SecretHandle find_secret(virConnectPtr node, const std::string& name) {
  return SecretHandle(virSecretLookupByUsage(node, VIR_SECRET_USAGE_TYPE_VOLUME, name.c_str()));
}

bool set_secret(const SecretHandle& secret, const std::string& value) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(value.data());
  return secret && virSecretSetValue(secret.get(), bytes, value.size(), 0) == 0;
}

// None: it has no value yet.
std::optional<std::string> take_secret(const SecretHandle& secret) {
  std::size_t size = 0;
  const CText value(secret ? reinterpret_cast<char*>(virSecretGetValue(secret.get(), &size, 0))
                           : nullptr);
  if (!value || virSecretUndefine(secret.get()) != 0) return std::nullopt;
  return std::string(value.get(), size);
}

bool put_message(virConnectPtr node, const SecretHandle& head, const std::string& text) {
  const std::size_t further = text.empty() ? 0 : (text.size() - 1) / part_bytes;
  for (std::size_t i = 1; head && i <= further; ++i) {
    const std::string name = virSecretGetUsageID(head.get()) + std::to_string(i);
    if (!set_secret(define_secret(node, name), text.substr(i * part_bytes, part_bytes)))
      return false;
  }
  return set_secret(head, fmt::format("{}\n{}", further, text.substr(0, part_bytes)));
}

std::optional<std::string> take_message(virConnectPtr node, const SecretHandle& head) {
  std::optional<std::string> text = take_secret(head);
  if (!text) return text;
  const std::size_t further = std::min(std::strtoul(text->c_str(), nullptr, 10), most_parts);
  text->erase(0, text->find('\n') + 1);
  for (std::size_t i = 1; i <= further; ++i) {
    const auto part =
        take_secret(find_secret(node, virSecretGetUsageID(head.get()) + std::to_string(i)));
    if (!part) return std::nullopt;
    *text += *part;
  }
  return text;
}

Problem failed_call(std::string text) { return {.text = std::move(text)}; }

class CallServer {
 public:
  explicit CallServer(CallHandler handler) : handler_(std::move(handler)) {}

  // Until the connection breaks.
  void serve(const std::string& uri) {
    const auto opened = std::make_shared<ConnectionLease>(
        LibvirtConnection({uri, {.interval_s = -1}}).open().lease);
    if (!*opened) return;
    const int callback = virConnectSecretEventRegisterAny(
        opened->get(), nullptr, VIR_SECRET_EVENT_ID_VALUE_CHANGED, on_change, this, nullptr);
    for (bool is_due = true; callback >= 0 && virConnectIsAlive(opened->get()) == 1;) {
      if (is_due) look(opened);
      std::unique_lock lock(mutex_);
      is_due = bell_.wait_for(lock, 2s, [this] { return std::exchange(has_rung_, false); }) ||
               !first_seen_.empty();
    }
    virConnectSecretEventDeregisterAny(opened->get(), callback);
  }

 private:
  static std::string_view name_of(virSecretPtr secret) {
    const char* name = virSecretGetUsageID(secret);
    return name != nullptr && std::string_view(name).starts_with(call_prefix) ? name : "";
  }

  static void on_change(virConnectPtr, virSecretPtr secret, void* server) {
    if (name_of(secret).empty()) return;
    auto& self = *static_cast<CallServer*>(server);
    const std::scoped_lock lock(self.mutex_);
    self.has_rung_ = true;
    self.bell_.notify_one();
  }

  void look(const std::shared_ptr<ConnectionLease>& own) {
    virSecretPtr* list = nullptr;
    const int count =
        virConnectListAllSecrets(own->get(), &list, VIR_CONNECT_LIST_SECRETS_EPHEMERAL);
    const std::unique_ptr<virSecretPtr, FreeWith<std::free>> owner(list);
    std::map<std::string, CallClock::time_point> seen;
    for (virSecretPtr one : std::span(list, static_cast<std::size_t>(std::max(count, 0)))) {
      const SecretHandle secret(one);
      const std::string name(name_of(one));
      if (name.empty() || is_in_progress(name) || accept(own, secret, name)) continue;
      seen[name] = first_seen_.try_emplace(name, CallClock::now()).first->second;
      if (CallClock::now() - seen[name] > abandoned_after) virSecretUndefine(one);
    }
    first_seen_ = std::move(seen);
  }

  bool is_in_progress(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    return in_progress_.contains(name);
  }

  // The answer exists at once, without a value: that tells the caller to wait.
  bool accept(const std::shared_ptr<ConnectionLease>& own, const SecretHandle& request,
              const std::string& name) {
    const std::string id = name.substr(call_prefix.size(), name.rfind('/') - call_prefix.size());
    const bool is_request = name == secret_name(id, "request") &&
                            id.find_first_not_of("0123456789abcdef") == std::string::npos;
    const auto text = is_request ? take_message(own->get(), request) : std::nullopt;
    if (!text) return false;
    const std::string answer = secret_name(id, "answer");
    const std::scoped_lock lock(mutex_);
    in_progress_.insert(answer);
    std::thread([this, own, answer, text = *text] {
      const SecretHandle head = define_secret(own->get(), answer);
      const std::size_t end = text.find('\n');
      const ServiceReply reply = handler_(text.substr(0, end), text.substr(end + 1));
      put_message(own->get(), head, reply ? "+" + *reply : "-" + reply.error().text);
      const std::scoped_lock done(mutex_);
      in_progress_.erase(answer);
      has_rung_ = true;
    }).detach();
    return true;
  }

  const CallHandler handler_;
  std::mutex mutex_;
  std::condition_variable bell_;
  bool has_rung_ = false;
  std::set<std::string> in_progress_;                        // names of answers
  std::map<std::string, CallClock::time_point> first_seen_;  // of the other secrets of calls
};

}  // namespace

ServiceReply call_service(virConnectPtr node, const std::string& topic, const std::string& text,
                          const CallTimeouts& timeouts) {
  const auto began = CallClock::now();
  const std::string id = random_nonce();
  const SecretHandle request = define_secret(node, secret_name(id, "request"));
  if (!put_message(node, request, topic + "\n" + text))
    return failed_call("cannot send a request through libvirt: " + take_error().message);
  SecretHandle answer;
  for (auto pause = 5ms;; pause = std::min(pause + pause / 2, 100ms)) {
    std::this_thread::sleep_for(pause);
    const bool was_accepted = answer != nullptr;
    answer = find_secret(node, secret_name(id, "answer"));
    if (!answer) {
      const LibvirtError error = take_error();
      if (error.code != VIR_ERR_NO_SECRET) return failed_call(error.message);
      if (was_accepted) return failed_call("the service ha-xvm was stopped meanwhile");
    }
    if (const auto reply = take_message(node, answer); reply && !reply->empty()) {
      return reply->starts_with('+') ? ServiceReply(reply->substr(1))
                                     : failed_call(reply->substr(1));
    }
    if (CallClock::now() - began < (answer ? timeouts.answer : timeouts.acceptance)) continue;
    if (answer) return failed_call("the service ha-xvm did not answer in time");
    virSecretUndefine(request.get());
    return failed_call(
        fmt::format("{}, or is of an older version; it starts with Pacemaker", no_service));
  }
}

bool is_unserved(const Problem& failure) {
  return failure.text.starts_with(no_service) || failure.text == unknown_topic;
}

ServiceReply LibvirtHypervisor::ask_service(const std::string& topic, const std::string& text,
                                            std::uint32_t timeout_ms) {
  const LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return failed_call(opened.error.message);
  const std::chrono::milliseconds timeout(timeout_ms);
  return call_service(opened.lease.get(), topic, text, {timeout / 2, timeout});
}

Duty serve_calls(const std::string& own_uri, CallHandler handler) {
  silence_libvirt();
  start_event_loop();
  return Duty([own_uri, server = std::make_shared<CallServer>(std::move(handler))] {
    server->serve(own_uri);
    return 1s;
  });
}

}  // namespace xvm::agent
