#include "model/text/json.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <vector>

namespace xvm::json {

// --- codec ---------------------------------------------------------------------------------------

namespace {

// A few characters of what stands there instead.
std::string found(const In& in) {
  constexpr std::size_t most = 40;
  if (in.is_object() || in.is_array()) {
    return fmt::format("{} with {} members", in.is_object() ? "an object" : "a list", in.size());
  }
  std::string text = in.dump(-1, ' ', /*ensure_ascii=*/true, In::error_handler_t::replace);
  if (text.size() > most) text.replace(most, std::string::npos, "...");
  return text;
}

template <class Json>
void change_texts(Json& json, std::string (*change)(std::string_view)) {
  if (json.is_string()) json = change(json.template get_ref<const std::string&>());
  if (!json.is_structured()) return;
  for (Json& part : json) change_texts(part, change);
}

}  // namespace

void pack_texts(Out& json) { change_texts(json, text::utf8_of_bytes); }
void unpack_texts(In& json) { change_texts(json, text::bytes_of_utf8); }

void make_object(Out& out) {
  if (!out.is_object()) out = Out::object();
}
void make_list(Out& out) { out = Out::array(); }
Out& add_member(Out& object, std::string_view key) { return object[std::string(key)]; }
Out& add_item(Out& list) { return list.emplace_back(); }
void encode_number(Out& out, std::uint64_t number) { out = number; }
void encode_text(Out& out, std::string_view text) { out = std::string(text); }

std::string line_of(const std::function<void(Out&)>& write) {
  Out out;
  write(out);
  return out.dump(-1, ' ', /*ensure_ascii=*/false, Out::error_handler_t::replace);
}

std::string lines_of(const std::function<void(Out&)>& write, bool ascii) {
  Out out;
  write(out);
  return out.dump(2, ' ', ascii, Out::error_handler_t::replace) + "\n";
}

bool refuse(Decoding& how, const In& in, std::string_view expected) {
  how.expected = fmt::format("expected {}, found {}", expected, found(in));
  return false;
}

bool at_key(Decoding& how, std::string_view key) {
  how.path = how.path.empty() ? std::string(key) : fmt::format("{}.{}", key, how.path);
  return false;
}

void remove_member(In& object, std::string_view key) { object.erase(std::string(key)); }
bool is_null(const In& in) { return in.is_null(); }
bool is_object(const In& in) { return in.is_object(); }
bool has_member(const In& in, std::string_view key) { return in.contains(std::string(key)); }

const In* member(const In& in, std::string_view key, Decoding& how) {
  if (!in.is_object()) {
    refuse(how, in, "an object");
    return nullptr;
  }
  const auto at = in.find(std::string(key));
  if (at == in.end()) {
    how.expected = "missing";
    at_key(how, key);
    return nullptr;
  }
  return &*at;
}

bool decode_number(const In& in, std::uint64_t most, std::uint64_t& number, Decoding& how) {
  if (!in.is_number_unsigned() || in.get<std::uint64_t>() > most) {
    return refuse(how, in, fmt::format("a whole number 0..{}", most));
  }
  number = in.get<std::uint64_t>();
  return true;
}

bool decode_word(const In& in, std::span<const std::string_view> words, std::size_t& which,
                 Decoding& how) {
  for (which = 0; which < words.size() && in.is_string(); ++which) {
    if (words[which] == in.get_ref<const std::string&>()) return true;
  }
  return refuse(how, in, fmt::format("one of {}", fmt::join(words, "|")));
}

bool decode_items(const In& in, const std::function<bool(const In&)>& take, Decoding& how) {
  if (!in.is_array()) return refuse(how, in, "a list");
  for (std::size_t i = 0; i < in.size(); ++i) {
    if (!take(in[i])) return at_key(how, std::to_string(i));
  }
  return true;
}

bool knows_all_keys(const In& in, std::span<const std::string_view> keys, Decoding& how) {
  for (const auto& entry : in.items()) {
    if (std::find(keys.begin(), keys.end(), entry.key()) != keys.end()) continue;
    how.expected = "unknown key";
    return at_key(how, entry.key().substr(0, 40));
  }
  return true;
}

void Codec<bool>::encode(Out& out, bool value) { out = value; }

bool Codec<bool>::decode(const In& in, bool& value, Decoding& how) {
  if (!in.is_boolean()) return refuse(how, in, "true or false");
  value = in.get<bool>();
  return true;
}

bool Codec<std::string>::decode(const In& in, std::string& value, Decoding& how) {
  if (!in.is_string()) return refuse(how, in, "a text");
  value = in.get_ref<const std::string&>();
  return true;
}

void Codec<std::map<std::string, std::string>>::encode(Out& out, const Texts& value) {
  make_object(out);
  for (const auto& [key, text] : value) encode_member(out, key, text);
}

bool Codec<std::map<std::string, std::string>>::decode(const In& in, Texts& value, Decoding& how) {
  if (!in.is_object()) return refuse(how, in, "an object");
  value.clear();
  for (const auto& entry : in.items()) {
    if (!json::decode(entry.value(), value[entry.key()], how)) return at_key(how, entry.key());
  }
  return true;
}

// --- strict json ---------------------------------------------------------------------------------

namespace {

using Value = nlohmann::json;

// Builds the document from parser events. nlohmann's own document parser keeps the last of two
// equal keys and has no depth limit; here both stop the parser.
class Builder : public nlohmann::json_sax<Value> {
 public:
  bool null() override { return add(Value(nullptr)); }
  bool boolean(bool value) override { return add(Value(value)); }
  bool number_integer(number_integer_t value) override { return add(Value(value)); }
  bool number_unsigned(number_unsigned_t value) override { return add(Value(value)); }
  bool number_float(number_float_t value, const string_t&) override { return add(Value(value)); }
  bool string(string_t& value) override { return add(Value(std::move(value))); }
  bool binary(binary_t&) override { return fail("binary data"); }  // never from text

  bool start_object(std::size_t) override { return open(Value::object()); }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(Value::array()); }
  bool end_array() override { return close(); }

  bool key(string_t& name) override {
    const auto [slot, added] = open_.back()->get_ptr<Value::object_t*>()->try_emplace(name);
    if (!added) return fail(fmt::format("duplicate key \"{}\"", text::shortened(name, 60)));
    slot_ = &slot->second;
    return true;
  }

  bool parse_error(std::size_t position, const std::string&,
                   const nlohmann::detail::exception& error) override {
    column = position;
    // "[json.exception.parse_error.101] parse error at line 1, column 7: syntax error while ..."
    std::string_view what = error.what();
    if (const auto end = what.find("] "); end != what.npos) what.remove_prefix(end + 2);
    if (const auto at = what.find(": "); what.starts_with("parse error at ") && at != what.npos) {
      what.remove_prefix(at + 2);
    }
    problem = text::shortened(what, 160);
    return false;
  }

  Value root;
  std::string problem;
  std::size_t column = 0;

 private:
  bool add(Value&& value) { return place(std::move(value)) != nullptr; }

  Value* place(Value&& value) {
    if (open_.empty()) {
      root = std::move(value);
      return &root;
    }
    if (open_.back()->is_array()) {
      auto* elements = open_.back()->get_ptr<Value::array_t*>();
      elements->push_back(std::move(value));
      return &elements->back();
    }
    *slot_ = std::move(value);
    return slot_;
  }

  bool open(Value&& value) {
    if (open_.size() == max_depth) return fail(fmt::format("nested deeper than {}", max_depth));
    // Growing an array moves its elements, never one that is still open: only the last can be.
    open_.push_back(place(std::move(value)));
    return true;
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  bool fail(std::string text) {
    problem = std::move(text);
    return false;
  }

  std::vector<Value*> open_;
  Value* slot_ = nullptr;  // where the value of the key just read goes
};

Problem malformed(std::string text, std::size_t column) {
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < ' ') c = ' ';  // one line, whatever the input held
  }
  return {Fault::malformed, std::move(text), column};
}

}  // namespace

Checked<std::shared_ptr<In>> parse_strict(std::string_view text) {
  // nlohmann takes a NUL byte for the end of the text and would not see what follows it.
  if (const auto nul = text.find('\0'); nul != text.npos) {
    return malformed("NUL byte in JSON text", nul + 1);
  }
  Builder builder;
  if (!nlohmann::json::sax_parse(text, &builder)) {
    return malformed("invalid JSON: " + builder.problem, builder.column);
  }
  return std::make_shared<In>(std::move(builder.root));
}

}  // namespace xvm::json
