// For tests only: Pacemaker's own commands on a CIB in a file, with the guest web-rs on n1 of two
// nodes. `crm_resource --wait` lets the scheduler's plan happen; `--refresh` finds it well on n1.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace xvm::agent {

class FileCluster {
 public:
  // `directory` gets the commands, the CIB, and `said`: the calls of crm_resource.
  explicit FileCluster(std::string directory) : directory_(std::move(directory)) {
    std::ofstream(directory_ + "/cib") << R"(
<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
<configuration><crm_config><cluster_property_set id="options">
  <nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><primitive id="web-rs" class="ocf" provider="ha-xvm" type="guest">
  <meta_attributes id="meta"><nvpair id="live" name="allow-migrate" value="true"/>
  <nvpair id="sticks" name="resource-stickiness" value="100"/></meta_attributes>
</primitive></resources><constraints/></configuration><status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
</status></cib>)";
    // These tools rewrite the file in place, and a controller's workers run beside its readings.
    for (const char* name : {"cibadmin", "crm_mon", "crm_attribute"}) {
      command(name, fmt::format("CIB_file=cib exec flock -F . /usr/sbin/{} \"$@\"", name));
    }
    command("crm_simulate", "exec /usr/sbin/crm_simulate \"$@\"");
    command("crm_diff", "exec /usr/sbin/crm_diff \"$@\"");
    command("happen", R"(./crm_simulate -Q -x cib "$@" -O next >/dev/null && mv next cib)");
    command("crm_resource", R"(echo "$@" >>said
case $1 in
  --wait) [ -e busy ] || ./happen -S ;;
  --refresh) ./cibadmin --replace --scope status --xml-file well ;;
  *) CIB_file=cib exec flock -F . /usr/sbin/crm_resource "$@" ;;
esac)");
    run("./happen -S && ./cibadmin --query --scope status >well");
  }

  void command(const std::string& name, const std::string& text) const {
    const std::string path = directory_ + "/" + name;
    std::ofstream(path) << "#!/bin/sh\ncd " << directory_ << "\n" << text << "\n";
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  }
  std::string run(const std::string& line) const {
    const CommandRun end = run_command({.program = "/bin/sh",
                                        .words = {"-c", "cd " + directory_ + " && " + line},
                                        .timeout_ms = 120'000});
    EXPECT_EQ(end.note, "") << line;
    return end.output;
  }
  HostPrograms programs() const { return {.crm = {directory_}}; }
  std::string configuration() const { return run("./cibadmin --query --scope configuration"); }
  std::string said() const { return run("touch said && cat said"); }

  // Pacemaker then does what is due, and a refresh finds everything so.
  void add(const std::string& resources, const std::string& constraints) const {
    std::ofstream(directory_ + "/more") << fmt::format(
        "<configuration><resources>{}</resources><constraints>{}</constraints></configuration>",
        resources, constraints);
    run("./cibadmin --modify --scope configuration --xml-file more && ./happen -S && "
        "./cibadmin --query --scope status >well");
  }
  // Like web-rs, on that node.
  void add_guest(const std::string& id, const std::string& node) const {
    add(fmt::format(R"(<primitive id="{0}" class="ocf" provider="ha-xvm" type="guest">
      <meta_attributes id="{0}-meta"><nvpair id="{0}-live" name="allow-migrate" value="true"/>
      <nvpair id="{0}-sticks" name="resource-stickiness" value="100"/></meta_attributes>
      </primitive>)",
                    id),
        fmt::format(R"(<rsc_location id="first" rsc="{}" node="{}" score="1"/>)", id, node));
    run(R"(./cibadmin --delete --xml-text '<rsc_location id="first"/>')");
  }
  std::string node_of(const std::string& id) const {
    const auto nodes = programs().crm.status().value_or(CrmStatus{}).active_on(id);
    return nodes.empty() ? "" : nodes.front();
  }
  void add_third_node() const {
    run(R"(./cibadmin -C -o nodes -X '<node id="3" uname="n3"/>' && ./happen --node-up n3)");
    add("", "");
  }
  void set_managed(const std::string& value) const {
    run("./crm_resource -r web-rs --meta -p is-managed -v " + value);
  }
  void put_in_standby(const std::string& node) const {
    run("./crm_attribute --node " + node + " --name standby --update on");
  }
  void prefer(const std::string& node, const std::string& score) const {
    run(fmt::format(R"(./cibadmin -C -o constraints -X '<rsc_location id="home" rsc="web-rs" )"
                    R"(node="{}" score="{}"/>')",
                    node, score));
  }
  void fail() const { run("./happen -i web-rs_monitor_10000@n1=1"); }
  // As an `xvm migrate` leaves it that is killed.
  void ask_for_migration() const {
    run(R"(./cibadmin -C -o constraints -X '<rsc_location id="cli-prefer-web-rs" rsc="web-rs" )"
        R"(role="Started" node="n2" score="+INFINITY"/>')");
  }
  // Its last action on n1 has not ended.
  void begin_action() const {
    run(R"(touch busy && sed -i '/operation="start"/s/op-status="0"/op-status="-1"/' cib)");
  }
  void end_action() const { run(R"(rm busy && sed -i 's/op-status="-1"/op-status="0"/' cib)"); }

 private:
  std::string directory_;
};

}  // namespace xvm::agent
