// For tests only: three nodes with real directories, a stand-in for cibadmin, and hypervisors that
// keep one domain in memory as libvirt does. ci/tests/disks runs the same stories on real ones.
#pragma once

#include "agent/guest/definitions/keeper.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fmt/format.h>

#include <map>
#include <mutex>

namespace xvm::agent {

inline constexpr NodeId n1{0};
inline constexpr NodeId n2{1};
inline constexpr NodeId n3{2};
inline const std::string web_uuid = "11111111-2222-4333-8444-555555555555";

inline std::string xml_with(const std::string& image, const std::string& more = {}) {
  return fmt::format(
      "<domain type='kvm'><name>web</name><uuid>{}</uuid>{}<os><type>hvm</type></os><devices>"
      "<disk type='file' device='disk'><driver name='qemu' type='qcow2'/><source file='{}'/>"
      "<target dev='vda'/></disk></devices></domain>",
      web_uuid, more, image);
}

// The header that QEMU writes.
inline std::string qcow2_on(const std::string& backing, const std::string& format = "qcow2") {
  std::string header("QFI\xfb\0\0\0\3", 8);
  header.resize(104);
  header[103] = 104;
  if (backing.empty()) return header;
  header += std::string("\xe2\x79\x2a\xca\0\0\0", 7) + static_cast<char>(format.size()) + format;
  header.resize(128);
  header[15] = static_cast<char>(128);
  header[18] = static_cast<char>(backing.size() >> 8U);
  header[19] = static_cast<char>(backing.size());
  return header + backing;
}

class MemoryNode final : public testing::NiceMock<MockHypervisor> {
 public:
  Looked observe(const DomainKey&) override {
    if (is_down) return {{}, "no route to host"};
    return {{.activity = runs ? Activity::running : Activity::inactive,
             .defined = !xml.empty() && !is_transient},
            {}};
  }
  Dumped dump_definition(const DomainKey&) override {
    return {CallOutcome::ok, xml, !runs ? "" : live.empty() ? xml : live, {}};
  }
  Called define(const DomainKey&, const std::string& text) override {
    xml = text;
    return {CallOutcome::ok, {}};
  }
  Called check_definition(const std::string&) override { return {CallOutcome::ok, {}}; }
  ListedSnapshots list_snapshots(const DomainKey&) override { return {CallOutcome::ok, snapshots}; }
  Called redefine_snapshots(const DomainKey&, const std::vector<Snapshot>& wanted) override {
    if (throws_at_snapshots) throw std::bad_alloc();
    Called end{CallOutcome::ok, {}};
    for (const Snapshot& one : wanted) {
      if (one.name == refused_snapshot) {
        end = {CallOutcome::refused, "no such disk"};
      } else if (std::ranges::count(snapshots, one.name, &Snapshot::name) == 0) {
        snapshots.push_back(one);
      }
    }
    return end;
  }
  Called forget_snapshots(const DomainKey&) override {
    snapshots.clear();
    return {CallOutcome::ok, {}};
  }
  MigrationProgress progress(const DomainKey&) override { return {.known = has_job}; }
  std::string describe_backup(const DomainKey&) override { return backup; }
  Called keep_text(const std::string& uuid, const std::string&, const std::string& text) override {
    const std::scoped_lock lock(mutex_);
    if (is_down || text.size() > 65'536) return {CallOutcome::refused, "not kept"};
    texts[uuid] = text;
    return {CallOutcome::ok, {}};
  }
  KeptText kept_text(const std::string& uuid) override {
    const std::scoped_lock lock(mutex_);
    if (is_down) return {CallOutcome::unknown, {}, "no route to host"};
    if (!texts.contains(uuid)) return {CallOutcome::refused, {}, "none"};
    return {CallOutcome::ok, texts[uuid], {}};
  }
  Called forget_text(const std::string& uuid) override {
    const std::scoped_lock lock(mutex_);
    texts.erase(uuid);
    return {CallOutcome::ok, {}};
  }
  bool can_read(const std::string& path) override {
    return !is_down && !root.empty() && std::filesystem::exists(root + path);
  }

  Checked<std::string> ask_service(const std::string&, const std::string& text,
                                   std::uint32_t) override {
    if (is_down || !service) return Problem{.text = "the service ha-xvm does not run there"};
    return service(text);
  }

  std::function<Checked<std::string>(const std::string&)> service;
  bool is_down = false;
  bool runs = false;
  bool is_transient = false;
  bool has_job = false;
  bool throws_at_snapshots = false;
  std::string root;
  std::string xml;
  std::string live;
  std::string backup;
  std::vector<Snapshot> snapshots;
  std::string refused_snapshot;
  std::map<std::string, std::string> texts;

 private:
  std::mutex mutex_;
};

enum class Store : bool { directory, cluster };

class ThreeNodes : public RealFolder, public testing::WithParamInterface<Store> {
 protected:
  ThreeNodes() {
    for (const char* top : {"admin", "n1", "n2", "n3"}) {
      std::filesystem::create_directories(fmt::format("{}/{}/web", path_, top));
    }
    std::filesystem::create_directory(path_ + "/pool");
    std::filesystem::create_symlink(XVM_CIBADMIN_FAKE, path_ + "/cibadmin");
    put("cib.xml", R"(<cib have-quorum="1"><configuration><crm_config/><nodes/></configuration>)"
                   R"(<status><node_state join="member"/></status></cib>)");
    for (auto& one : nodes_) {
      one = std::make_shared<MemoryNode>();
      testing::Mock::AllowLeak(one.get());  // a thread that has answered may still hold it
    }
  }

  bool has_directory() const { return GetParam() == Store::directory; }
  MemoryNode& on(NodeId n) { return *nodes_[index(n)]; }
  std::string image(const std::string& name) const { return path_ + "/pool/" + name; }

  DefinitionPlaces from(NodeId self) const {
    using namespace std::chrono_literals;
    const std::string state = fmt::format("{}/n{}", path_, index(self) + 1);
    return {.key = {web_uuid, "web"},
            .resource = "web",
            .names = *records::NodeNames::of({"n1", "n2", "n3"}),
            .self = self,
            .nodes = NodeSet::first(3),
            .admin = has_directory() ? path_ + "/admin" : admin_in_cluster(state),
            .state_base = state,
            .file = file,
            .claim = claim,
            .hypervisors = {nodes_[0], nodes_[1], nodes_[2]},
            .patience = {60s, 60s, 60s},
            .cibadmin_program = path_ + "/cibadmin",
            .copies_firmware = true,
            .may_send_secrets = may_send_secrets,
            .root = state,
            .attrd_program = path_ + "/attrd_updater"};
  }

  // In the order of the start table.
  DefineEnd start(NodeId n) {
    claim = held(claim, n);
    DefineEnd end{{CallOutcome::ok, {}}};
    if (on(n).xml.empty() || export_definition(from(n), Method::start, n).not_for_boot) {
      end = define_current(from(n), Method::start, n);
      if (end.called.outcome != CallOutcome::ok) return end;
    }
    on(n).runs = true;
    export_definition(from(n), Method::start, n);
    return end;
  }
  void start_first(NodeId n) {
    on(n).xml = base;
    ASSERT_EQ(start(n).called.outcome, CallOutcome::ok);
  }
  void stop(NodeId n) {
    export_definition(from(n), Method::stop, n);
    on(n).runs = false;
    undefine(n, n);
    claim = {claim.epoch + 1, ClaimState::released, n};
  }
  void undefine(NodeId self, NodeId n) {
    ASSERT_EQ(clear_for_removal(from(self), n).outcome, CallOutcome::ok);
    ASSERT_THAT(on(n).snapshots, testing::IsEmpty());
    on(n).xml.clear();
  }
  Saved watch(NodeId n) { return save_definition(from(n), definitions::Occasion::watch, n); }
  void change(NodeId n, const std::string& xml) {
    on(n).xml = xml;
    watch(n);
  }
  void begin_block_copy(NodeId n, const std::string& target) {
    on(n).live = base;
    on(n).live.insert(base.find("<target"),
                      "<mirror job='copy'><source file='" + image(target) + "'/></mirror>");
    watch(n);
  }
  void cut_power(NodeId n) {
    on(n).is_down = true;
    on(n).runs = false;
    on(n).live.clear();
  }
  void write_image(const std::string& name, const std::string& backing, int in_seconds) const {
    put("pool/" + name, qcow2_on(backing));
    std::filesystem::last_write_time(image(name), std::filesystem::file_time_type::clock::now() +
                                                      std::chrono::seconds(in_seconds));
  }

  Claim claim;
  std::string file;
  bool may_send_secrets = true;
  const std::string base = xml_with(image("base"));
  const std::string overlay = xml_with(image("overlay"));

 private:
  std::array<std::shared_ptr<MemoryNode>, 3> nodes_;
};

inline auto both_stores() { return testing::Values(Store::directory, Store::cluster); }
inline std::string store_name(const testing::TestParamInfo<Store>& info) {
  return info.param == Store::directory ? "directory" : "cluster";
}

}  // namespace xvm::agent
