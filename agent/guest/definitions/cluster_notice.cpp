#include "agent/guest/definitions/cluster_notice.hpp"

#include "model/records/record_text.hpp"

namespace xvm::agent {

struct NoticeRecord {
  std::uint64_t stamp = 0;
  std::uint32_t amendment = 0;
  std::uint64_t text = 0;
  std::string holder{};
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::NoticeRecord> {
  using T = agent::NoticeRecord;
  static constexpr std::tuple fields{Field{"stamp"sv, &T::stamp},
                                     Field{"amendment"sv, &T::amendment}, Field{"text"sv, &T::text},
                                     Field{"holder"sv, &T::holder}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::NoticeRecord> {
  static constexpr Schema schema{"definition-notice", 1, {}};
  static std::string fault_of(const agent::NoticeRecord&) { return {}; }
};

namespace xvm::agent {
namespace {

definitions::Notice notice_in(const NumberedText& newest, const VersionOwner& owner) {
  const NoticeRecord record = records::parse_record<NoticeRecord>(newest.text).value_or({});
  return {{record.stamp, record.amendment},
          record.text,
          owner.names.id_of(record.holder).value_or(NodeId::none)};
}

}  // namespace

definitions::Notice read_notice(const VersionOwner& owner, const std::string& program) {
  return notice_in(ClusterRecord("definition", owner.uuid, program).newest(), owner);
}

FileStatus keep_notice(const definitions::Notice& notice, const VersionOwner& owner,
                       const std::string& program) {
  constexpr int most_tries = 3;
  const ClusterRecord record("definition", owner.uuid, program);
  const std::string text =
      *records::print_record(NoticeRecord{notice.number.stamp, notice.number.amendment, notice.text,
                                          owner.names.name_of(notice.holder).value_or("")});
  RecordCache::forget();
  for (int tries = 1;; ++tries) {
    const NumberedText newest = record.newest();
    if (!newest.status || notice.number <= notice_in(newest, owner).number) return newest.status;
    const Linking linking = record.link(newest.number + 1, text);
    if (linking.end != LinkEnd::taken || tries == most_tries) return linking.status;
  }
}

}  // namespace xvm::agent
