#include "agent/cluster/storage/guests_on_storage.hpp"

#include "agent/guest/storage/guest_storage.hpp"
#include "agent/hypervisor/xen/testing/fake_xen.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

// The guests of n1 as "guest=resource", in a cluster with the one resource `web`. "!" marks one
// that was started by hand, "~" one in transit, and "?" a resource whose guest is not known.
std::string matched_on_n1(const std::string& agent, const std::string& parameter,
                          const CrmResource& web = {.id = "web", .nodes = {"n1"}},
                          const std::set<std::string>& probed = {}, const std::string& meta = "") {
  Schedule cluster{
      .probed = probed,
      .cib = fmt::format("<cib><configuration><resources><primitive id='web' class='ocf' {}>"
                         "<instance_attributes><nvpair {}/></instance_attributes>"
                         "<meta_attributes>{}</meta_attributes>"
                         "</primitive></resources></configuration></cib>",
                         agent, parameter, meta)};
  cluster.status.resources.push_back(web);
  const NodeGuests there = with_resources({{"Domain-0", "00000000-0000-0000-0000-000000000000"},
                                           {"www", "11111111-2222-3333-4444-555555555555"},
                                           {"build", "66666666-2222-3333-4444-555555555555"}},
                                          "n1", cluster);
  std::string text;
  for (const GuestOnNode& one : there.guests) {
    text += fmt::format("{}={}{}{};", one.guest.name, one.resource,
                        one.place == KnownPlace::elsewhere ? "!" : "",
                        one.place == KnownPlace::in_transit ? "~" : "");
  }
  for (const std::string& resource : there.unidentified) text += resource + "?";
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

TEST(GuestsOnNode, WereStartedByHandIfPacemakerHasThemElsewhereOrStopped) {
  EXPECT_EQ(matched_on_n1(other_agent, config_of_www, {.id = "web", .nodes = {"n2"}}),
            "www=web!;build=;");
  EXPECT_EQ(matched_on_n1(other_agent, config_of_www, {.id = "web"}), "www=web!;build=;");
}

TEST(GuestsOnNode, AreInTransitIfPacemakerIsAboutToFindThem) {
  EXPECT_EQ(matched_on_n1(other_agent, config_of_www, {.id = "web"}, {"web"}), "www=web~;build=;");
  EXPECT_EQ(matched_on_n1("provider='ha-xvm' type='guest'", "name='domain' value='www'",
                          {.id = "web", .nodes = {"n2"}}, {},
                          "<nvpair id='web.xvm-stay' name='is-managed' value='Off'/>"),
            "www=web~;build=;");
}

TEST(GuestsOnNode, MayEachBeThatOfAResourceWhichCannotBeRead) {
  const std::string unreadable = "name='config' value='/nowhere/a.xml'";
  EXPECT_EQ(matched_on_n1(other_agent, unreadable), "www=;build=;web?");
  EXPECT_EQ(matched_on_n1(other_agent, unreadable, {.id = "web", .nodes = {"n2"}}), "www=;build=;");
}

TEST(GuestsOnNode, IncludeThoseOfXl) {
  const FakeXen xen;
  const std::string uri = xen.peer_uri("n1", "n2");
  const auto n2 = xen.peer_of("n1", "n2");
  const DomainKey key{"11111111-2222-4333-8444-555555555555", "web"};
  const std::string definition = definition_of_web("disk=['file:/srv/web.img,xvda,w']");
  ASSERT_EQ(n2->define(key, definition).outcome, CallOutcome::ok);
  ASSERT_EQ(n2->act(Verb::create, key).outcome, CallOutcome::ok);
  std::ofstream(xen.at("n2") + "/build.cfg") << "name='build'\nmemory=64\n";
  xen.type("n2", {"create", xen.at("n2") + "/build.cfg"});
  const GuestListing listing = all_guests(uri, *n2);
  EXPECT_TRUE(listing.is_complete);
  ASSERT_EQ(listing.guests.size(), 2U);
  EXPECT_THAT(storage_of(listing.guests[0].live_xml, *n2).needed,
              testing::Contains("/srv/web.img"));
  EXPECT_EQ(listing.guests[1].name, "build");
  EXPECT_EQ(listing.guests[1].live_xml, "");
  std::filesystem::remove(xen.at("n2") + "/xl");
  EXPECT_FALSE(all_guests(uri, *n2).is_complete);
}

// The storage /srv waits for the resources `tied` and `other`; `away` has the order too. A guest's
// disk is its XML here, and a guest without one is not described.
std::vector<LossCause> causes_among(const std::vector<GuestOnNode>& guests,
                                    const std::vector<std::string>& unidentified = {},
                                    bool is_complete = true) {
  const StoppedStorage fs{"fs", {.roots = {"/srv"}}, {"tied", "other"}, {"tied", "other", "away"}};
  const auto paths_of = [](const GuestOnNode& one) {
    const std::string& disk = one.guest.live_xml;
    return GuestPaths{{disk}, !disk.empty(), disk.ends_with("link")};
  };
  std::vector<LossCause> causes;
  for (const auto& loss : losses_among({"n1", guests, unidentified, is_complete}, {fs}, paths_of))
    causes.push_back(loss.cause);
  return causes;
}

TEST(StorageLosses, HitEachGuestThatTheStorageDoesNotWaitFor) {
  const RunningGuest shared{"a", "", "/srv/a"};
  EXPECT_THAT(causes_among({{shared, "tied"}, {{"b", "", "/local/b"}}}), testing::IsEmpty());
  EXPECT_THAT(causes_among({{shared}, {shared, "loose"}, {shared, "tied", KnownPlace::elsewhere}}),
              testing::ElementsAre(LossCause::unprotected, LossCause::lacks_rules,
                                   LossCause::started_by_hand));
}

TEST(StorageLosses, HitAGuestInTransitThatLacksTheOrder) {
  const RunningGuest shared{"a", "", "/srv/a"};
  EXPECT_THAT(causes_among({{shared, "away", KnownPlace::in_transit}}), testing::IsEmpty());
  EXPECT_THAT(causes_among({{shared, "loose", KnownPlace::in_transit}}),
              testing::ElementsAre(LossCause::lacks_rules));
}

// --allow-stop overrides only the last.
TEST(StorageLosses, ThatAreKnownOutlastAFailedCall) {
  const GuestOnNode shared{{"a", "", "/srv/a"}};
  const auto both = testing::ElementsAre(LossCause::unprotected, LossCause::not_listed);
  EXPECT_THAT(causes_among({shared}, {}, false), both);
  EXPECT_THAT(causes_among({{{"b", "", ""}}, shared}), both);
}

TEST(StorageLosses, AreInDoubtIfAPathMayLeadToTheStorage) {
  const RunningGuest linked{"a", "", "/local/link"};
  EXPECT_THAT(causes_among({{linked, "tied"}}), testing::IsEmpty());
  EXPECT_THAT(causes_among({{linked}, {linked, "loose"}, {{"b", "", "/srv/link"}}}),
              testing::ElementsAre(LossCause::unknown_disks, LossCause::unknown_disks,
                                   LossCause::unprotected));
}

TEST(StorageLosses, SpareOneGuestForEachUnidentifiedResourceWithItsRules) {
  const GuestOnNode shared{{"a", "", "/srv/a"}};
  EXPECT_THAT(causes_among({{{"b", "", "/local/b"}}, shared}, {"tied"}), testing::IsEmpty());
  EXPECT_THAT(causes_among({shared, shared}, {"tied", "other"}), testing::IsEmpty());
  EXPECT_THAT(causes_among({shared, shared}, {"loose", "tied"}),
              testing::ElementsAre(LossCause::unidentified));
}

}  // namespace
}  // namespace xvm::agent
