#include "agent/cluster/placement/node_memory.hpp"

#include "agent/system/files/testing/real_folder.hpp"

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

TEST_F(MemoryOfNode, HasHugePagesOnDemandFromTheKernelOrAHook) {
  const std::string pool = "/sys/kernel/mm/hugepages/hugepages-2048kB/";
  const auto on_demand = [&] {
    return read_memory_reports({{"n1", to_attribute(read_host_memory(path_))}})["n1"].on_demand;
  };
  add_file("/proc/meminfo", "MemTotal:  8388608 kB\n");
  add_file(pool + "nr_hugepages", "0\n");
  add_file("/etc/libvirt/hooks/qemu.d/drbd-hook", "");
  EXPECT_EQ(on_demand(), placement::Amounts{});
  add_file("/etc/libvirt/hooks/qemu", "");
  EXPECT_EQ(on_demand(), (placement::Amounts{{"xvm-hugepages-2048", placement::unlimited}}));
  add_file(pool + "free_hugepages", "10\n");
  add_file(pool + "nr_overcommit_hugepages", "512\n");
  add_file(pool + "surplus_hugepages", "12\n");
  EXPECT_EQ(on_demand(), (placement::Amounts{{"xvm-hugepages-2048", 1'000}}));
}

placement::Amounts need_with_two_cells(const std::string& pages, const std::string& devices = {}) {
  return memory_need_of(
      "<domain><memory unit='GiB'>99</memory><memoryBacking>" + pages +
      "</memoryBacking><cpu><numa><cell id='0' memory='1048576'/><cell id='1' memory='2' "
      "unit='GiB'/></numa></cpu><devices>" +
      devices + "</devices></domain>");
}

TEST(MemoryOfGuest, IsCountedByThePagesOfEachNumaCell) {
  EXPECT_EQ(need_with_two_cells("<hugepages><page size='2' unit='M' nodeset='0-1'/></hugepages>"),
            (placement::Amounts{{"xvm-hugepages-2048", 3'072}}));
  EXPECT_EQ(need_with_two_cells("<hugepages><page size='2048' nodeset='0-1,^0'/></hugepages>"),
            (placement::Amounts{{"xvm-hugepages-2048", 2'048}, {"xvm-memory", 1'024}}));
  EXPECT_EQ(need_with_two_cells(
                "<hugepages><page size='1' unit='G'/><page size='4' nodeset='1'/></hugepages>"),
            (placement::Amounts{{"xvm-hugepages-1048576", 1'024}, {"xvm-memory", 2'048}}));
}

TEST(MemoryOfGuest, HasOnlyWhatItsDevicesTakeOfTheHost) {
  const std::string nvdimm =
      "<memory model='nvdimm'><target><size unit='GiB'>32</size></target></memory>";
  const std::string devices =
      nvdimm +
      "<memory model='virtio-mem'><target><size unit='GiB'>63</size><node>1</node><requested "
      "unit='MiB'>100</requested><current unit='MiB'>200</current></target></memory>"
      "<memory model='dimm'><source><pagesize>2048</pagesize></source><target><size "
      "unit='GiB'>1</size></target></memory>";
  EXPECT_EQ(need_with_two_cells("", devices),
            (placement::Amounts{{"xvm-hugepages-2048", 1'024}, {"xvm-memory", 3'272}}));
  EXPECT_EQ(memory_need_of("<domain><memory unit='GiB'>33</memory><devices>" + nvdimm +
                           "</devices></domain>"),
            (placement::Amounts{{"xvm-memory", 1'024}}));
}

}  // namespace
}  // namespace xvm::agent
