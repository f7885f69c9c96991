#include "agent/pacemaker/first_looks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

// What Pacemaker 2.1.5 writes, shortened: web was found on n2, n4 has no such agent, n3 is looking.
constexpr const char* looks_of_web = R"(<cib><configuration><resources>
<template id="t" class="ocf" provider="ha-xvm" type="guest"/><group id="g">
<primitive id="web" class="ocf" provider="ha-xvm" type="guest"/><primitive id="db" template="t"/>
</group></resources></configuration><status>
<node_state uname="n1"><lrm><lrm_resources>
 <lrm_resource id="web" type="guest" class="ocf" provider="ha-xvm">
  <lrm_rsc_op operation="monitor" exit-reason="" rc-code="7" op-status="0" interval="0"/></lrm_resource>
 <lrm_resource id="db" type="VirtualDomain" class="ocf" provider="heartbeat">
  <lrm_rsc_op operation="monitor" exit-reason="" rc-code="0" op-status="0" interval="0"/></lrm_resource>
</lrm_resources></lrm></node_state>
<node_state uname="n2"><lrm><lrm_resources>
 <lrm_resource id="web" type="guest" class="ocf" provider="ha-xvm">
  <lrm_rsc_op operation="monitor" exit-reason="" rc-code="0" op-status="0" interval="0"/>
  <lrm_rsc_op operation="monitor" exit-reason="x" rc-code="1" op-status="0" interval="10000"/>
 </lrm_resource></lrm_resources></lrm></node_state>
<node_state uname="n3"><lrm><lrm_resources>
 <lrm_resource id="web" type="guest" class="ocf" provider="ha-xvm">
  <lrm_rsc_op operation="monitor" rc-code="193" op-status="-1" interval="0"/></lrm_resource>
</lrm_resources></lrm></node_state>
<node_state uname="n4"><lrm><lrm_resources>
 <lrm_resource id="web" type="guest" class="ocf" provider="ha-xvm">
  <lrm_rsc_op operation="monitor" rc-code="5" op-status="7" interval="0"/></lrm_resource>
 <lrm_resource id="db" type="guest" class="ocf" provider="ha-xvm">
  <lrm_rsc_op operation="monitor" exit-reason="no hypervisor" rc-code="5" op-status="0" interval="0"/>
 </lrm_resource></lrm_resources></lrm></node_state></status></cib>)";

TEST(FirstLooks, AreThoseOfThePresentAgent) {
  const Looks looks = first_looks(looks_of_web, {"web", "db"});
  const auto& web = looks.at("web");
  EXPECT_THAT(web, SizeIs(3)) << "n3 has not answered";
  EXPECT_EQ(web.at("n1").found, Found::off);
  EXPECT_EQ(web.at("n2").found, Found::running);
  EXPECT_EQ(web.at("n4").found, Found::no_agent);
  const auto& db = looks.at("db");
  EXPECT_THAT(db, SizeIs(1)) << "on n1 VirtualDomain was asked";
  EXPECT_EQ(db.at("n4").found, Found::unable);
  EXPECT_EQ(db.at("n4").reason, "no hypervisor");
}

TEST(FirstLooks, AreNoneForOthersAndInNoConfiguration) {
  EXPECT_THAT(first_looks(looks_of_web, {"mail"}), IsEmpty());
  EXPECT_THAT(first_looks("cibadmin: no", {"web"}), IsEmpty());
}

}  // namespace
}  // namespace xvm::agent::pacemaker
