#include "agent/hypervisor/xen/serve.hpp"

#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/trace/vocabulary_json.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <functional>
#include <map>
#include <optional>

namespace xvm::json {

using namespace agent;

template <>
struct Shape<DomainKey> {
  static constexpr std::tuple fields{Field{"uuid"sv, &DomainKey::uuid},
                                     Field{"name"sv, &DomainKey::name}};
};
template <>
struct Shape<PoolVolume> {
  static constexpr std::tuple fields{Field{"pool"sv, &PoolVolume::pool},
                                     Field{"volume"sv, &PoolVolume::volume}};
};
// What libvirt alone knows is left out, here and below: xl has nothing to do with it.
template <>
struct Shape<DefinitionFacts> {
  using Facts = DefinitionFacts;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"type"sv, &Facts::type},
                                     Field{"os_type"sv, &Facts::os_type},
                                     Field{"name"sv, &Facts::name},
                                     Field{"uuid"sv, &Facts::uuid},
                                     Field{"on_crash"sv, &Facts::on_crash},
                                     Field{"on_reboot"sv, &Facts::on_reboot},
                                     Field{"nvram"sv, &Facts::nvram},
                                     Field{"tpm"sv, &Facts::tpm},
                                     Field{"memory_kib"sv, &Facts::memory_kib},
                                     Field{"paths"sv, &Facts::paths},
                                     Field{"volumes"sv, &Facts::volumes},
                                     Field{"bridges"sv, &Facts::bridges},
                                     Field{"networks"sv, &Facts::networks}};
};
template <>
struct Shape<MigrationOrder> {
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"target_uri"sv, &MigrationOrder::target_uri},
                                     Field{"migrate_uri"sv, &MigrationOrder::migrate_uri},
                                     Field{"live"sv, &MigrationOrder::live}};
};
template <>
struct Shape<agent::Called> {
  static constexpr std::tuple fields{Field{"outcome"sv, &agent::Called::outcome},
                                     Field{"detail"sv, &agent::Called::detail}};
};
template <>
struct Shape<Resolved> {
  static constexpr std::tuple fields{Field{"outcome"sv, &Resolved::outcome},
                                     Field{"key"sv, &Resolved::key},
                                     Field{"detail"sv, &Resolved::detail}};
};
template <>
struct Shape<ActiveDomains> {
  static constexpr std::tuple fields{Field{"outcome"sv, &ActiveDomains::outcome},
                                     Field{"keys"sv, &ActiveDomains::keys},
                                     Field{"detail"sv, &ActiveDomains::detail}};
};
template <>
struct Shape<TargetNeeds> {
  static constexpr std::tuple fields{
      Field{"key"sv, &TargetNeeds::key}, Field{"definition"sv, &TargetNeeds::definition},
      Field{"libvirt_version"sv, &TargetNeeds::libvirt_version},
      Field{"hypervisor_version"sv, &TargetNeeds::hypervisor_version}};
};
template <>
struct Shape<NeedsAnswer> {
  static constexpr std::tuple fields{Field{"outcome"sv, &NeedsAnswer::outcome},
                                     Field{"needs"sv, &NeedsAnswer::needs},
                                     Field{"detail"sv, &NeedsAnswer::detail}};
};
template <>
struct Shape<PolicyAnswer> {
  static constexpr std::tuple fields{Field{"outcome"sv, &PolicyAnswer::outcome},
                                     Field{"definition"sv, &PolicyAnswer::definition},
                                     Field{"autostart"sv, &PolicyAnswer::autostart},
                                     Field{"managed_save"sv, &PolicyAnswer::managed_save},
                                     Field{"detail"sv, &PolicyAnswer::detail}};
};
template <>
struct Shape<KeptText> {
  static constexpr std::tuple fields{Field{"outcome"sv, &KeptText::outcome},
                                     Field{"text"sv, &KeptText::text},
                                     Field{"detail"sv, &KeptText::detail}};
};

// Whose parts stand beside `detail`.
template <>
struct Codec<Looked> {
  static void encode(Out& out, const Looked& value) {
    json::encode(out, value.seen);
    encode_member(out, "detail", value.detail);
  }
  static bool decode(const In& in, Looked& value, Decoding& how) {
    return json::decode(in, value.seen, how) && decode_member(in, "detail", value.detail, how);
  }
};
template <>
struct Codec<TargetAnswer> {
  static void encode(Out& out, const TargetAnswer& value) {
    encode_member(out, "faults", value.report.faults);
    encode_member(out, "detail", value.detail);
  }
  static bool decode(const In& in, TargetAnswer& value, Decoding& how) {
    return decode_member(in, "faults", value.report.faults, how) &&
           decode_member(in, "detail", value.detail, how);
  }
};

// What is no plain UTF-8 goes as bytes. So does U+FFFD, which 1.2.0 refuses in a plain text.
template <>
struct Codec<Dumped> {
  static constexpr std::string_view replaced = "\xef\xbf\xbd";

  static void encode(Out& out, const Dumped& value) {
    encode_member(out, "outcome", value.outcome);
    encode_definition(add_member(out, "definition"), value.definition);
    encode_definition(add_member(out, "live"), value.live);
    encode_member(out, "detail", value.detail);
  }
  static bool decode(const In& in, Dumped& value, Decoding& how) {
    return decode_member(in, "outcome", value.outcome, how) &&
           definition(in, "definition", value.definition, how) &&
           definition(in, "live", value.live, how) &&
           decode_member(in, "detail", value.detail, how);
  }

 private:
  static void encode_definition(Out& out, const std::string& bytes) {
    const bool is_plain =
        text::utf8_of_bytes(bytes) == bytes && bytes.find(replaced) == std::string::npos;
    json::encode(is_plain ? out : add_member(out, "bytes"), bytes);
  }
  static bool definition(const In& in, std::string_view key, std::string& value, Decoding& how) {
    const In* part = member(in, key, how);
    if (part == nullptr) return false;
    if (is_object(*part)) return decode_member(*part, "bytes", value, how) || at_key(how, key);
    if (!json::decode(*part, value, how)) return at_key(how, key);
    value = text::utf8_of_bytes(value);  // it was never packed
    return true;
  }
};

}  // namespace xvm::json

namespace xvm::agent {

template <class Value>
std::string to_line(const Value& value) {
  return json::line_of([&value](json::Out& out) {
    json::encode(out, value);
    json::pack_texts(out);
  });
}

template <class Value>
Checked<Value, std::string> from_line(std::string_view line) {
  auto object = json::parse_strict(line);
  if (!object) return std::string("invalid JSON");
  json::unpack_texts(**object);
  Value value;
  json::Decoding how;
  if (!json::decode(**object, value, how)) return how.text();
  return value;
}

#define XVM_LINES_OF(Value)                   \
  template std::string to_line(const Value&); \
  template Checked<Value, std::string> from_line(std::string_view);
XVM_LINES_OF(Called)
XVM_LINES_OF(Looked)
XVM_LINES_OF(Resolved)
XVM_LINES_OF(ActiveDomains)
XVM_LINES_OF(Dumped)
XVM_LINES_OF(TargetNeeds)
XVM_LINES_OF(NeedsAnswer)
XVM_LINES_OF(TargetAnswer)
XVM_LINES_OF(PolicyAnswer)
XVM_LINES_OF(KeptText)
XVM_LINES_OF(MigrationOrder)
#undef XVM_LINES_OF

namespace {

constexpr std::size_t longest_input = std::size_t{4} << 20;

struct Given {
  DomainKey key;
  std::string more;
  int input = -1;
};

template <class Answer>
Served answer_with(const Answer& answer) {
  return to_line(answer);
}
Served wrong(std::string what) { return Problem{Fault::malformed, std::move(what)}; }

// Nothing when it is too long or breaks off with an error.
std::optional<std::string> read_input(int input) {
  std::string text;
  std::array<char, 16'384> buffer{};
  for (;;) {
    const ssize_t n = ::read(input, buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 || text.size() > longest_input) return std::nullopt;
    if (n == 0) return text;
    text.append(buffer.data(), static_cast<std::size_t>(n));
  }
}

// The object that standard input holds.
template <class Value>
std::optional<Value> read_object(int input) {
  const auto text = read_input(input);
  if (!text) return std::nullopt;
  const auto value = from_line<Value>(*text);
  return value ? std::optional(*value) : std::nullopt;
}

Served define(ToolstackHypervisor& node, const Given& g) {
  const auto text = read_input(g.input);
  return text ? answer_with(node.define(g.key, *text)) : wrong("the definition is unreadable");
}

Served shut_down(ToolstackHypervisor& node, const Given& g) {
  if (g.more == "either") return answer_with(node.send_shutdown(g.key, ShutdownBy::either));
  if (g.more == "power-button") {
    return answer_with(node.send_shutdown(g.key, ShutdownBy::power_button));
  }
  if (g.more == "guest-agent") {
    return answer_with(node.send_shutdown(g.key, ShutdownBy::guest_agent));
  }
  return wrong("shutdown: expected either, power-button or guest-agent");
}

Served act(ToolstackHypervisor& node, const Given& g) {
  const auto verb = from_text<Verb>(g.more);
  return verb ? answer_with(node.act(*verb, g.key))
              : wrong("act: expected create, resume, destroy or undefine");
}

Served check(ToolstackHypervisor& node, const Given& g) {
  const auto needs = read_object<TargetNeeds>(g.input);
  return needs ? answer_with(node.check_target(*needs))
               : wrong("check: the requirements are missing");
}

Served migrate(ToolstackHypervisor& node, const Given& g) {
  const auto order = read_object<MigrationOrder>(g.input);
  return order ? answer_with(node.migrate(g.key, *order))
               : wrong("migrate: the parameters are missing");
}

Served receive(ToolstackHypervisor& node, const Given& g) {
  std::uint64_t bytes = 0;
  const char* end = g.more.data() + g.more.size();
  const auto [stop, error] = std::from_chars(g.more.data(), end, bytes);
  const bool is_number = error == std::errc() && stop == end && bytes > 0;
  return is_number ? answer_with(node.receive(g.key, bytes, g.input))
                   : wrong("receive: the byte count is missing");
}

// A broken connection looks like the end of the input: only the length tells them apart.
Served keep(ToolstackHypervisor& node, const Given& g) {
  const auto text = read_input(g.input);
  if (!text || std::to_string(text->size()) != g.more) return wrong("keep: the text is incomplete");
  return answer_with(node.keep_text(g.key.uuid, {}, *text));
}

using Service = std::function<Served(ToolstackHypervisor&, const Given&)>;

template <class Ask>
Service answering(Ask ask) {
  return
      [ask](ToolstackHypervisor& node, const Given& g) { return answer_with((node.*ask)(g.key)); };
}

const std::map<std::string, Service>& calls() {
  using Node = ToolstackHypervisor;
  static const std::map<std::string, Service> all{
      {"observe", answering(&Node::observe)},
      {"abort", answering(&Node::abort_job)},
      {"idle", answering(&Node::job_idle)},
      {"dump", answering(&Node::dump_definition)},
      {"needs", answering(&Node::describe_needs)},
      {"policy", answering(&Node::inspect_policy)},
      {"resolve", [](Node& node, const Given& g) { return answer_with(node.resolve(g.key.name)); }},
      {"list", [](Node& node, const Given&) { return answer_with(node.list_active()); }},
      {"kept", [](Node& node, const Given& g) { return answer_with(node.kept_text(g.key.uuid)); }},
      {"forget",
       [](Node& node, const Given& g) { return answer_with(node.forget_text(g.key.uuid)); }},
      {"keep", keep},
      {"define", define},
      {"shutdown", shut_down},
      {"act", act},
      {"check", check},
      {"migrate", migrate},
      {"receive", receive}};
  return all;
}

}  // namespace

Served serve(const ServeOrder& order, int input) {
  const auto found = calls().find(order.call);
  if (found == calls().end()) return wrong(fmt::format("'{}' is no call", order.call));
  if (order.words.size() < 2 || order.words.size() > 3) return wrong("UUID and NAME are missing");
  for (const std::string& word : order.words) {
    if (!is_plain_word(word))
      return wrong(fmt::format("'{}' contains unsupported characters", word));
  }
  if (order.call != "resolve" && order.call != "list" && !is_uuid_text(order.words[0])) {
    return wrong(fmt::format("invalid UUID '{}'", order.words[0]));
  }
  ToolstackHypervisor node({.paths = order.paths});
  const std::string more = order.words.size() == 3 ? order.words[2] : "";
  return found->second(node, {{order.words[0], order.words[1]}, more, input});
}

}  // namespace xvm::agent
