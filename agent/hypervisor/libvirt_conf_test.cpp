#include "agent/hypervisor/libvirt_conf.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(LibvirtConf, ReadsTheFirstSettingThatIsNoComment) {
  const std::string text =
      "#user = \"a\"\r\nsuperuser=\"user = 'b'\"\r\nx=1;  user\t= 'c#d' # e\r\nuser = \"f\"\nn = 0";
  EXPECT_EQ(setting_value(text, "user"), "c#d");
  EXPECT_EQ(setting_value(text, "n"), "0");
  EXPECT_EQ(setting_value(text, "group"), "");
}

TEST(LibvirtConf, ReadsAListOverSeveralLines) {
  const std::string list = "names = [ \"O=a\\, b]\",\n  # old\n  'CN=\"c\"', ]";
  const std::string text = "a = []\n" + list + " # kept\n";
  const LibvirtSetting found = find_setting(text, "names").value_or(LibvirtSetting{});
  EXPECT_THAT(found.values, testing::ElementsAre("O=a\\, b]", "CN=\"c\""));
  EXPECT_EQ(text.substr(found.begin, found.end - found.begin), list);
  for (std::size_t size = 0; size < text.size(); ++size)
    EXPECT_FALSE(find_setting(text.substr(0, size), "other")) << size;
}

}  // namespace
}  // namespace xvm::agent
