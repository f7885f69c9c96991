#include "agent/command/check/cures.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

CheckFinding finding_for(const HostNeed& need, Shortfall how = Shortfall::missing) {
  return finding_of({how, "lack", "", need},
                    {"web", "my web", {"n2", "qemu://n2/system"}, {"n1", "qemu:///system", true}});
}

TEST(Cures, KeepNamesAsTextInBothShells) {
  EXPECT_EQ(finding_for({.kind = HostNeed::Kind::image, .name = "/a b;c"}).cure,
            "tar -C / -chSf - -- 'a b;c' | ssh n2 'tar -C / -xf -'");
  EXPECT_EQ(finding_for({.name = "/i", .target = "hdc", .is_removable = true}).cure,
            "virsh -c qemu:///system change-media 'my web' hdc --eject --force --live --config");
}

TEST(Cures, NeverCopyADiskThatTheGuestWritesTo) {
  EXPECT_EQ(finding_for({.kind = HostNeed::Kind::image, .name = "/a", .is_written = true}).cure,
            "ssh n2 'mount -a'");
}

TEST(Cures, WhatIsOptionalOrUnknownIsNoError) {
  EXPECT_EQ(finding_for({.name = "/a", .weight = HostNeed::Weight::optional}).severity,
            Severity::advice);
  EXPECT_EQ(finding_for({.name = "/a"}, Shortfall::unknown).severity, Severity::unknown);
}

}  // namespace
}  // namespace xvm::agent
