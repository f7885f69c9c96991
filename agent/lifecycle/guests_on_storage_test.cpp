#include "agent/lifecycle/guests_on_storage.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

// The guests of n1 as "guest=resource", in a cluster with the one resource `web`.
std::string matched_on_n1(const std::string& agent, const std::string& parameter,
                          const CrmResource& web = {.id = "web", .nodes = {"n1"}}) {
  Schedule cluster{
      .cib = fmt::format("<cib><configuration><resources><primitive id='web' class='ocf' {}>"
                         "<instance_attributes><nvpair {}/></instance_attributes>"
                         "</primitive></resources></configuration></cib>",
                         agent, parameter)};
  cluster.status.resources.push_back(web);
  std::string text;
  for (const GuestOnNode& one :
       with_resources({{"Domain-0", "00000000-0000-0000-0000-000000000000"},
                       {"www", "11111111-2222-3333-4444-555555555555"},
                       {"build", "66666666-2222-3333-4444-555555555555"}},
                      "n1", cluster))
    text += fmt::format("{}={};", one.guest.name, one.resource);
  return text;
}

constexpr const char* other_agent = "type='VirtualDomain'";
constexpr const char* config_of_www = "name='config' value='/etc/libvirt/qemu/www.xml'";

TEST(GuestsOnNode, BelongToResourcesOfAnyAgent) {
  EXPECT_EQ(matched_on_n1("provider='ha-xvm' type='guest'",
                          "name='domain' value='11111111-2222-3333-4444-555555555555'"),
            "www=web;build=;");
  EXPECT_EQ(matched_on_n1(other_agent, config_of_www), "www=web;build=;");
}

TEST(GuestsOnNode, DoNotIncludeOneThatPacemakerHasElsewhere) {
  EXPECT_EQ(matched_on_n1(other_agent, config_of_www, {.id = "web", .nodes = {"n2"}}), "build=;");
}

TEST(GuestsOnNode, MayEachBeThatOfAResourceWhichCannotBeRead) {
  const std::string unreadable = "name='config' value='/nowhere/a.xml'";
  EXPECT_EQ(matched_on_n1(other_agent, unreadable), "");
  EXPECT_EQ(matched_on_n1(other_agent, unreadable, {.id = "web", .nodes = {"n2"}}), "www=;build=;");
}

}  // namespace
}  // namespace xvm::agent
