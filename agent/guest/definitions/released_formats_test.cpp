// What earlier releases stored still boots. The files were written by those releases, and are never
// changed.
#include "agent/guest/definitions/testing/three_nodes.hpp"
#include "agent/guest/store/node_record.hpp"
#include "agent/system/config/config_file.hpp"

namespace xvm::agent {
namespace {

namespace fs = std::filesystem;

const fs::path released = XVM_SOURCE_DIR "/agent/package/records";

std::string text_in(const fs::path& path) { return read_text_file(path).text; }

class ReleasedFormats : public ThreeNodes {
 protected:
  // Returns the definition.
  std::string lay_out_format_1() {
    if (has_directory()) {
      fs::copy(released / "format-1/admin", path_ + "/admin/web");
      const auto record = records::parse_record<records::ExportRecord>(
          from(n1).exports().read_export(DefinitionKind::persistent_xml).metadata);
      uuid = record ? record->uuid : "";
      return get("admin/web/definition.xml");
    }
    for (const auto& entry : fs::directory_iterator(released / "format-1-in-cluster")) {
      if (entry.path().stem() != "secret") continue;
      on(n2).texts[entry.path().extension().string().substr(1)] = text_in(entry);
    }
    std::string cib = get("cib.xml");
    const std::string empty = "<crm_config/>";
    put("cib.xml", cib.replace(cib.find(empty), empty.size(),
                               text_in(released / "format-1-in-cluster/crm_config.xml")));
    return unpack_plain_export(on(n2).texts.at(uuid_of_plain_export("web"))).definition;
  }
  std::string booted_on(NodeId n) {
    DefinitionPlaces places = from(n);
    places.key.uuid = uuid;
    EXPECT_EQ(define_current(places, Method::start, n).called.detail, "");
    return on(n).xml;
  }
  std::string uuid = web_uuid;
};
INSTANTIATE_TEST_SUITE_P(With, ReleasedFormats, both_stores(), store_name);

TEST_P(ReleasedFormats, OfDefinitionsAndClaimsOpenWhole) {
  const std::string definition = lay_out_format_1();
  ASSERT_THAT(definition, testing::HasSubstr("<domain"));
  EXPECT_EQ(booted_on(n3), definition);
  if (has_directory()) return;  // agent/package/records_test.cpp has those claims
  const NumberedText text = ClusterRecord("claim", "web", path_ + "/cibadmin").newest();
  const auto record = records::parse_claim(text.text, text.number, from(n1).names);
  ASSERT_TRUE(record);
  EXPECT_EQ(record->claim, (Claim{1, ClaimState::held, n2}));
}

TEST_P(ReleasedFormats, OfANodeThatIsNotUpgradedYetOutrankAnEarlierVersion) {
  start_first(n1);
  stop(n1);
  PlainExport plain = plain_export_of(overlay, from(n2).author());
  const std::string ours = R"("generation": 2)";
  plain.metadata.replace(plain.metadata.find(ours), ours.size(), R"("generation": 1)");
  if (has_directory()) {
    from(n2).exports().write_export(DefinitionKind::persistent_xml, overlay, plain.metadata);
  } else {
    on(n3).texts[uuid_of_plain_export("web")] = pack_plain_export(plain);
  }
  EXPECT_EQ(booted_on(n3), overlay);
}

TEST(ReleasedFormat, OfRecordsOnTheNodesIsReadAndWrittenTheSame) {
  for (const auto& entry : fs::directory_iterator(released / "claims-on-nodes")) {
    const auto copy = parse_copy(text_in(entry));
    ASSERT_TRUE(copy) << entry;
    EXPECT_EQ(print_copy(*copy), text_in(entry));
  }
  const auto copy = parse_copy(text_in(released / "claims-on-nodes/claim.web"));
  ASSERT_TRUE(copy);
  const auto names = records::NodeNames::of({"n1", "n2"});
  const auto record = records::parse_claim(copy->text + "\n", copy->number, *names);
  ASSERT_TRUE(record) << record.error().text;
  EXPECT_EQ(record->claim, (Claim{7, ClaimState::held, n2}));
}

TEST(ReleasedFormat, OfAVersionIsReadAndWrittenTheSame) {
  const VersionOwner owner{web_uuid, *records::NodeNames::of({"n1", "n2"})};
  const std::string text = text_in(released / "versions-1/version");
  const auto stored = parse_version(text, owner);
  ASSERT_TRUE(stored) << stored.error().text;
  EXPECT_EQ(stored->version.home, n2);
  EXPECT_EQ(stored->content.snapshots.at(0).name, "monday");
  const VersionText again = text_of_version(*stored, owner);
  EXPECT_EQ(again.head + again.body, text);
}

}  // namespace
}  // namespace xvm::agent
