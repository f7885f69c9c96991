#include "agent/report/redaction.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Redaction, HidesTheSecretsOfTheConfigurationInLogsToo) {
  Redaction redaction;
  const std::string configuration = redaction.of_configuration(R"(<configuration><resources>
    <primitive id="ipmi" class="stonith"><instance_attributes><!-- planted0 -->
      <nvpair name="passwd" value="planted1"/><nvpair name="hexadecimal_kg" value="planted2"/>
      <nvpair name="pcmk_host_list" value="n1 n2"/></instance_attributes></primitive>
    <primitive id="db" provider="ha-xvm"><instance_attributes><nvpair name="domain" value="shop"/>
      <nvpair name="plugin_probe" value="/bin/ping-db -p 'planted3'"/></instance_attributes>
    </primitive></resources><alerts><alert><recipient value="https://chat/planted4"/></alert>
    </alerts></configuration>)");
  EXPECT_THAT(configuration,
              AllOf(Not(HasSubstr("planted")), HasSubstr("n1 n2"), HasSubstr("shop")));
  EXPECT_EQ(redaction.of_text("ipmitool -P planted1 failed; ping-db -p planted3"),
            "ipmitool -P (hidden) failed; ping-db -p (hidden)\n");
}

TEST(Redaction, KeepsTheTokenOfCorosync) {
  const std::string kept = "  token: 3000\n[TOTEM ] Token has not been received in 2250 ms\n";
  EXPECT_EQ(Redaction().of_text(kept + "token: planted"), kept + "token:(hidden)\n");
}

TEST(Redaction, HidesWhatLooksLikeASecret) {
  for (const char* text : {"<graphics passwd='planted'/>", "mount -o user=a,Password=planted",
                           "iscsi://user:pl@nted:planted@host/lun", "login --password planted",
                           "-----BEGIN PRIVATE KEY-----\r\nplanted\r\n-----END PRIVATE KEY-----"}) {
    EXPECT_THAT(Redaction().of_text(text + std::string("\nqemu+ssh://root@n1:22/system")),
                AllOf(Not(HasSubstr("planted")), HasSubstr("root@n1:22")));
  }
}

}  // namespace
}  // namespace xvm::agent
