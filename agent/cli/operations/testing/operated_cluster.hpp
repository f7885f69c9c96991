// For tests only: a FileCluster that carries out its plan whenever an operation reads it.
#pragma once

#include "agent/cli/operations/cluster_operation.hpp"
#include "agent/process/testing/command_folder.hpp"
#include "agent/service/testing/file_cluster.hpp"

namespace xvm::agent {

class OperatedCluster : public CommandFolder {
 protected:
  OperatedCluster() {
    cluster.command("cibadmin", R"(CIB_file=cib /usr/sbin/cibadmin "$@" || exit
[ "$1" = --query ] || ./happen -S)");
  }
  std::string status() const { return cluster.run("./crm_mon -1 --inactive"); }

  FileCluster cluster{path_};
  OperationOrder order{.crm = cluster.programs().crm};
};

}  // namespace xvm::agent
