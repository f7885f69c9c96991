#include "agent/command/certificates/cluster_setup.hpp"

#include "agent/command/certificates/admitted_clients.hpp"
#include "agent/command/certificates/testing/fake_host.hpp"

#include <atomic>

namespace xvm::agent::certificates {
namespace {

using testing::HasSubstr;

class CertificateSetup : public testing::Test {
 protected:
  int guarded(const std::function<int()>& action) {
    output.clear();
    try {
      return action();
    } catch (const std::runtime_error& fault) {
      output += fault.what();
      return 1;
    }
  }
  int run(const std::vector<NodeLink>& links) {
    return guarded([&] { return set_up_nodes(context, links); });
  }
  int run() { return run({n1.link(), n2.link(), n3.link()}); }
  int bundle() {
    return guarded([&] { return write_bundles(context, n1.link(), {"n1", "n2"}, n1.root + "/b"); });
  }
  int install(FakeHost& host) {
    const std::string path = n1.root + "/b/" + host.name + ".bundle";
    return guarded([&] { return install_bundle(context, host.link(), read_bundle(path)); });
  }

  bool all_trust_each_other() const {
    return n1.trusts(n2) && n2.trusts(n1) && n1.trusts(n3) && n3.trusts(n1) && n2.trusts(n3) &&
           n3.trusts(n2);
  }

  // n1 and n2 use a CA whose key is elsewhere. Returns that key.
  std::string use_foreign_ca() {
    EXPECT_EQ(run({n1.link(), n2.link()}), 0);
    const std::string ca = n1.get(FakeHost::stored_ca);
    for (const FakeHost* host : {&n1, &n2})
      std::filesystem::remove(host->root + FakeHost::stored_ca);
    return ca.substr(ca.find("-----BEGIN PRIVATE"));
  }

  FakeHost n1{"n1"};
  FakeHost n2{"n2"};
  FakeHost n3{"n3"};
  std::string output;
  SetupContext context{.clock = [this] { return n1.clock; },
                       .say = [this](const std::string& line) { output += line + "\n"; },
                       .complain = [this](const std::string& line) { output += line + "\n"; }};
};

TEST_F(CertificateSetup, ASecondRunChangesNothing) {
  ASSERT_EQ(run(), 0) << output;
  EXPECT_TRUE(all_trust_each_other());
  EXPECT_THAT(output, HasSubstr("9 of 9 TLS connections work"));
  const auto before = n2.pki();
  EXPECT_EQ(run({n3.link(), n2.link(), n1.link()}), 0);
  EXPECT_EQ(n2.pki(), before);
  EXPECT_THAT(output, HasSubstr("n3, n2, n1: up to date"));
}

TEST_F(CertificateSetup, ADryRunChangesNothing) {
  context.options.dry_run = true;
  EXPECT_EQ(run(), 0);
  EXPECT_THAT(output, HasSubstr("n1, n2, n3: would restart libvirtd"));
  EXPECT_TRUE(n2.pki().empty());
  EXPECT_TRUE(n2.systemd.commands.empty());
}

TEST_F(CertificateSetup, ANewNodeGetsTheCaOfANodeThatIsNotListed) {
  ASSERT_EQ(run({n1.link(), n2.link()}), 0);
  NodeLink local = n1.link();
  local.is_target = false;
  EXPECT_EQ(run({n3.link(), local}), 0);
  EXPECT_TRUE(all_trust_each_other());
}

TEST_F(CertificateSetup, ANodeWithoutLibvirtIsSkipped) {
  std::filesystem::remove(n3.root + "/usr/sbin/libvirtd");
  EXPECT_EQ(run(), 0);
  EXPECT_THAT(output, HasSubstr("n3: skipped"));
  EXPECT_TRUE(n3.pki().empty());
}

TEST_F(CertificateSetup, AnUnreachableNodePreventsANewCaButNoRenewal) {
  n3.is_reachable = false;
  EXPECT_EQ(run(), 1);
  EXPECT_TRUE(n1.pki().empty());
  ASSERT_EQ(run({n1.link(), n2.link()}), 0);
  context.options.renew = true;
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("n2: renew the libvirt certificates"));
}

TEST_F(CertificateSetup, AWrongClockIsNamed) {
  n2.clock -= 2 * day_s;
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("n2: its clock is 2880 minutes behind"));
  n2.clock = n1.clock + 600;
  EXPECT_EQ(run(), 3);
  EXPECT_TRUE(all_trust_each_other());
}

TEST_F(CertificateSetup, AFailedDirectionIsNamed) {
  n2.failures["n3"] = "firewall";
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("n2 to n3: firewall\n8 of 9"));
}

TEST_F(CertificateSetup, AForeignCaIsKeptAndItsKeyIsNotStored) {
  const std::string key = use_foreign_ca();
  const auto before = n1.pki();
  EXPECT_EQ(run({n1.link(), n2.link()}), 0) << output;
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("--ca-key FILE"));
  context.lent_key = create_key();
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("belongs to no CA"));
  context.lent_key = key;
  EXPECT_EQ(run(), 0) << output;
  EXPECT_TRUE(all_trust_each_other());
  EXPECT_EQ(n1.pki(), before);
  for (const auto& file : n3.pki()) EXPECT_NE(id_of_key(file.second), id_of_key(key)) << file.first;
}

bool admits(const FakeHost& host, const FakeHost& client, const std::string& daemon = "libvirtd") {
  return read_admitted(host.get("/etc/libvirt/" + daemon + ".conf"))
      .admits(client_subject(client.root, client.name));
}

TEST_F(CertificateSetup, AForeignCaAdmitsOnlyTheNodesAsTheyComeAndGo) {
  n2.systemd.active = {"virtqemud.socket"};
  const std::string key = use_foreign_ca();
  EXPECT_EQ(n1.get("/etc/libvirt/libvirtd.conf"), "");
  context.options.has_all_members = true;
  ASSERT_EQ(run({n1.link(), n2.link()}), 0) << output;
  EXPECT_TRUE(admits(n1, n2) && admits(n2, n1, "virtproxyd"));
  EXPECT_FALSE(admits(n1, n3) || admits(n2, n3, "virtproxyd"));
  context.lent_key = key;
  ASSERT_EQ(run(), 0) << output;
  EXPECT_TRUE(admits(n1, n3) && admits(n3, n1));
  context.cluster_nodes = {"n1", "n2", "n3"};
  EXPECT_EQ(run({n1.link(), n2.link()}), 3) << output;
  EXPECT_TRUE(admits(n1, n3));
  context.cluster_nodes.pop_back();
  EXPECT_EQ(run({n1.link(), n2.link()}), 0) << output;
  EXPECT_FALSE(admits(n1, n3));
  n1.systemd.commands.clear();
  context.options.renew = true;
  EXPECT_EQ(run({n1.link(), n2.link()}), 0) << output;
  EXPECT_THAT(n1.systemd.commands, testing::Each(testing::StartsWith("virt-admin")));
}

TEST_F(CertificateSetup, ForeignCertificatesThatExpireAreReported) {
  use_foreign_ca();
  n1.clock = n2.clock = n1.server().valid_until - day_s;
  EXPECT_EQ(run({n1.link(), n2.link()}), 3);
  EXPECT_THAT(output, HasSubstr("the libvirt certificates expire on"));
}

TEST_F(CertificateSetup, ANodeOfAnotherCaIsNotOverwritten) {
  ASSERT_EQ(run({n1.link(), n2.link()}), 0);
  ASSERT_EQ(run({n3.link()}), 0);
  const auto before = n3.pki();
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(output, HasSubstr("holds another CA"));
  EXPECT_EQ(n3.pki(), before);
}

TEST_F(CertificateSetup, NodesAcceptEachOtherWhereverAChangeOfCaStops) {
  ASSERT_EQ(run(), 0);
  const Certificate first = n2.server();
  context.options.new_ca = true;
  for (int steps = 0; steps <= 3; ++steps) {
    std::atomic<int> left = steps;
    const NodeLink breaking{"n2", [&](const Request& request) -> Reply {
                              const bool changes = request.action == "install" && !request.dry_run;
                              if (changes && left-- <= 0) return {.error = "ssh failed"};
                              return n2.answer(request);
                            }};
    EXPECT_EQ(run({n1.link(), breaking, n3.link()}), steps == 3 ? 0 : 1) << output;
    EXPECT_TRUE(all_trust_each_other()) << steps;
  }
  EXPECT_FALSE(is_issued_by(first, n1.get(FakeHost::ca_file)));
  EXPECT_EQ(n2.server().key_id, first.key_id);
}

TEST_F(CertificateSetup, BundlesKeepTheirCaWhenWrittenAgain) {
  ASSERT_EQ(bundle(), 0) << output;
  n2.failures["n1"] = "not set up yet";
  EXPECT_EQ(install(n2), 0) << output;
  ASSERT_EQ(bundle(), 0);
  EXPECT_EQ(install(n1), 0);
  EXPECT_TRUE(n1.trusts(n2) && n2.trusts(n1));
}

TEST_F(CertificateSetup, ABundleSurvivesWindowsAndADamagedOneIsRefused) {
  ASSERT_EQ(bundle(), 0);
  const std::string text = n1.get("/b/n2.bundle");
  n1.put("/b/n2.bundle", text.substr(0, text.size() / 2));
  EXPECT_EQ(install(n2), 1);
  EXPECT_THAT(output, testing::EndsWith("is damaged or not a bundle; create one with --bundles"));
  n1.put("/b/n2.bundle", "\xef\xbb\xbf" + text + "\r\n");
  EXPECT_EQ(install(n2), 0);
}

}  // namespace
}  // namespace xvm::agent::certificates
