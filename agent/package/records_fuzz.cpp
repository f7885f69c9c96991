// libFuzzer target: any stored record is read to an end, and what is accepted can be written and
// is read back the same. The seeds are the records of released versions in records/.
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/definitions/plain_export.hpp"
#include "agent/guest/definitions/stored_version.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "model/records/claim_record.hpp"
#include "model/records/resource_records.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

namespace {

using namespace xvm::agent;
using namespace xvm::records;

void require(bool holds) {
  if (!holds) std::abort();
}

template <class Record>
void check_record(const std::string& text) {
  const auto record = parse_record<Record>(text);
  if (!record) return require(!record.error().text.empty());
  const auto written = print_record(*record);
  require(static_cast<bool>(written));
  const auto again = parse_record<Record>(*written);
  require(again && *again == *record);
}

void check_claim(const std::string& text, const NodeNames& names) {
  const auto named = parse_named_claim(text);
  if (!named) return;
  // A file that was copied under another number must not count as a newer claim.
  require(!parse_claim(text, named->epoch + 1, names));
  const auto claim = parse_claim(text, named->epoch, names);
  if (!claim) return;
  const auto written = print_claim(*claim, names);
  require(static_cast<bool>(written));
  const auto again = parse_claim(*written, named->epoch, names);
  require(again && *again == *claim);
}

// No mutation gets past a checksum, so the head is given the one of the mutated content.
std::string with_right_checksum(std::string text, const VersionOwner& owner) {
  const auto head = parse_version_head(text, owner);
  if (!head) return text;
  const ContentMark body = mark_of(text.substr(text.find('\n') + 1));
  const auto replace = [&text](const std::string& from, const std::string& to) {
    const std::size_t at = text.find(from);
    if (at < text.find('\n')) text.replace(at, from.size(), to);
  };
  replace(head->body.hash, body.hash);
  replace("\"bytes\": " + std::to_string(head->body.bytes),
          "\"bytes\": " + std::to_string(body.bytes));
  return text;
}

void check_version(const std::string& text, const VersionOwner& owner) {
  const auto stored = parse_version(with_right_checksum(text, owner), owner);
  if (!stored) return;
  const VersionText written = text_of_version(*stored, owner);
  const auto again = parse_version(written.head + written.body, owner);
  require(again && again->content == stored->content &&
          again->version.number == stored->version.number);
}

void check_plain_export(const std::string& text, const VersionOwner& owner) {
  const PlainExport plain = unpack_plain_export(text);
  const std::string taken = with_plain_export({}, plain, owner).content.definition;
  if (taken.empty()) return;
  const auto record = parse_record<ExportRecord>(plain.metadata);
  require(record && record->uuid == owner.uuid && record->content == mark_of(taken));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const VersionOwner owner{"11111111-2222-4333-8444-555555555555",
                                  *NodeNames::of({"n1", "n2"})};
  const std::string text(reinterpret_cast<const char*>(data), size);
  check_claim(text, owner.names);
  check_record<LocalState>(text);
  check_record<ExportRecord>(text);
  check_record<QuarantineRecord>(text);
  check_record<SwitchHint>(text);
  check_record<Decision>(text);
  check_record<KnownTimeouts>(text);
  check_version(text, owner);
  check_plain_export(text, owner);
  return 0;
}
