#include "agent/cluster/report/redaction.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

Redaction with_vocabulary(const std::string& text) {
  const std::vector<std::string> words = words_of_text(text);
  return Redaction([words](const Words&) { return Words(words.begin(), words.end()); });
}

TEST(Redaction, KeepsOnlyListedSettingsOfTheConfiguration) {
  Redaction redaction = with_vocabulary("on");
  const std::string configuration = redaction.of_configuration(R"(<configuration>
    <crm_config><cluster_property_set><nvpair name="stonith-enabled" value="true"/>
      <nvpair name="x" value="planted"/></cluster_property_set></crm_config>
    <nodes><node uname="n1"><instance_attributes><nvpair name="ilo" value="planted"/>
      </instance_attributes></node></nodes><resources>
    <primitive id="ipmi" class="stonith" description="planted">planted<instance_attributes>
      <!-- planted --><nvpair name="kg" value="planted"/><nvpair name="pcmk_x" value="planted"/>
      <nvpair name="device" value="//me:pl@planted@nas/share"/>
      <nvpair name="pcmk_host_list" value="n1 n2"/></instance_attributes></primitive>
    <primitive id="db" provider="ha-xvm"><instance_attributes><nvpair name="domain" value="shop"/>
      <nvpair name="plugin_prob" value="planted"/>
      <nvpair name="peer_uri" value="qemu+ssh://%n/system?pin=planted"/>
      <nvpair name="plugin_probe" value="/bin/ping-db /planted -p 'planted'"/></instance_attributes>
      <meta_attributes><nvpair name="note" value="planted"/>
        <nvpair name="xvm-job" value="on n1 Planted"/></meta_attributes></primitive></resources>
    <constraints><expression attribute="site" value="planted"/>
      <expression attribute="#uname" value="n7"/></constraints>
    <alerts><alert><recipient value="https://chat/planted"/></alert></alerts></configuration>)");
  EXPECT_THAT(configuration, Not(HasSubstr("lanted")));
  for (const char* kept :
       {"\"true\"", "n1 n2", "shop", "//(hidden)@nas/share", "/bin/ping-db (hidden)",
        "qemu+ssh://%n/system?(hidden)", "on n1 (hidden)", "n7"}) {
    EXPECT_THAT(configuration, HasSubstr(kept));
  }
}

TEST(Redaction, KeepsOnlyListedKeysOfCorosync) {
  EXPECT_EQ(
      with_vocabulary("").of_corosync(
          "# planted\ntotem {\r\n  key: planted\n  token : 3000 # planted\n planted\n"
          "  ring1_addr: fe80::1\n  exec_ping: /bin/x planted\n} planted\n"),
      "totem {\n  (hidden)\n  token: 3000\n (hidden)\n  ring1_addr: fe80::1\n  (hidden)\n}\n");
}

TEST(Redaction, KeepsOnlyKnownWordsOfALog) {
  Redaction redaction = with_vocabulary("cannot open start of after rc user host iscsi");
  redaction.allow_names_of_domain(
      "<domain><name>Shop</name><devices><disk><source file='/srv/db7.img'/></disk>"
      "<graphics passwd='planted'/></devices></domain>");
  const std::string kept =
      "2027-01-05T16:00:15.123456+0000 shop_start_0[4711]: Cannot open '/srv/db7.img' (rc=1) "
      "after 250ms!\n";
  EXPECT_EQ(redaction.of_text(kept), kept);
  for (const char* secret : {"planted", "open-planted", "123456789012", "iscsi://user:open@host",
                             "open$1", "MIGHAgEAMBMG/open+1", "\xd0\xbf\xd0\xb0"}) {
    EXPECT_EQ(redaction.of_text(std::string("user=") + secret + " rc"), "user=(hidden) rc\n");
  }
}

TEST(Redaction, HidesAnOrdinaryWordWhereItIsNoProgramsOwn) {
  Redaction redaction = with_vocabulary("admin failed p plugin password open");
  (void)redaction.of_configuration(R"(<configuration><primitive id="web1"><instance_attributes>
    <nvpair name="pw" value="admin"/><nvpair name="plugin_probe" value="/bin/ping web1"/>
    </instance_attributes></primitive></configuration>)");
  EXPECT_EQ(redaction.of_text("web1 -P admin failed\nplugin: open\n--password open"),
            "web1 -P (hidden) failed\nplugin: (hidden)\n--password (hidden)\n");
}

}  // namespace
}  // namespace xvm::agent
