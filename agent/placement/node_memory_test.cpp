#include "agent/placement/node_memory.hpp"

#include "agent/store/testing/real_folder.hpp"

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

class MemoryOfNode : public RealFolder {
 protected:
  void add_file(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(path_ + name).parent_path());
    std::ofstream(path_ + name) << text;
  }
};

TEST_F(MemoryOfNode, HasItsHugePagesAndTheLimitOfItsSlice) {
  add_file("/proc/meminfo", "MemTotal:  8388608 kB\nHugepagesize:    2048 kB\n");
  add_file("/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages", "512\n");
  add_file("/sys/fs/cgroup/machine.slice/memory.max", "max\n");
  EXPECT_EQ(read_host_memory(path_).total, 7'168);
  EXPECT_EQ(read_host_memory(path_).limit, placement::unlimited);
  add_file("/sys/fs/cgroup/machine.slice/memory.max", "629145600\n");
  EXPECT_EQ(read_host_memory(path_).limit, 600);
  EXPECT_EQ(read_host_memory(path_).huge_pages,
            memory_need_of("<domain><name>a</name><memory unit='GiB'>1</memory><memoryBacking>"
                           "<hugepages/></memoryBacking></domain>",
                           path_));
}

TEST_F(MemoryOfNode, CountsAGuestByItsNextBootIfThatIsLarger) {
  add_file("/run/libvirt/qemu/a.xml",
           "<domstatus><domain><name>a</name><memory>2048</memory></domain></domstatus>");
  EXPECT_EQ(read_domain_memory(path_, path_).at(0).amount, 2);
  add_file(
      "/etc/libvirt/qemu/a.xml",
      "<domain><name>a</name><memory>4096</memory><currentMemory>1024</currentMemory></domain>");
  EXPECT_EQ(read_domain_memory(path_, path_).at(0).amount, 4);
}

}  // namespace
}  // namespace xvm::agent
