// For tests only: a FileCluster that carries out its plan whenever an operation reads it.
#pragma once

#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/command/operations/cluster_operation.hpp"
#include "agent/system/process/testing/command_folder.hpp"

namespace xvm::agent {

class OperatedCluster : public CommandFolder {
 protected:
  OperatedCluster() {
    cluster.command("cibadmin", R"(CIB_file=cib /usr/sbin/cibadmin "$@" || exit
[ "$1" = --query ] || ./happen -S)");
  }
  std::string status() const { return cluster.run("./crm_mon -1 --inactive"); }
  // `vd`, on n1.
  void add_virtual_domain() const {
    cluster.run(
        R"(./cibadmin -C -o resources -X '<primitive id="vd" class="ocf" provider="heartbeat" )"
        R"(type="VirtualDomain"><meta_attributes id="vd-meta"><nvpair id="vd-live" )"
        R"(name="allow-migrate" value="true"/></meta_attributes></primitive>' && )"
        R"(./cibadmin -C -o constraints -X '<rsc_location id="vd-home" rsc="vd" node="n1" )"
        R"(score="100"/>' && ./happen -S)");
  }

  FileCluster cluster{path_};
  OperationOrder order{.crm = cluster.programs().crm};
};

}  // namespace xvm::agent
