# The release of a fenced host's locks on NFS servers and in Ceph (model/storage/lock_release.hpp).
xvm_room(agent_locks
  SOURCES ceph_sessions.cpp lock_report.cpp lock_settings.cpp nfs_sessions.cpp
  LINKS xvm_agent_cluster_storage)
xvm_test(agent_locks_test SOURCES lock_report_test.cpp LINKS xvm_agent_locks)
