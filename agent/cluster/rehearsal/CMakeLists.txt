# xvm check --rehearse: what a node's service tries for it.
find_package(pugixml REQUIRED)
xvm_room(agent_rehearsal
  SOURCES dependency_trial.cpp disk_trial.cpp fence_trial.cpp fingerprints.cpp guest_hooks.cpp
    host_limits.cpp lock_trial.cpp network_trial.cpp node_examination.cpp stand_in.cpp
    stand_in_trial.cpp storage_markers.cpp
  LINKS xvm_agent_crm xvm_agent_driver xvm_agent_ocf xvm_agent_process pugixml::pugixml)
xvm_test(agent_rehearsal_test
  SOURCES dependency_trial_test.cpp fence_trial_test.cpp fingerprints_test.cpp guest_hooks_test.cpp
    host_limits_test.cpp network_trial_test.cpp stand_in_test.cpp storage_markers_test.cpp
    disk_trial_test.cpp
  LINKS xvm_agent_rehearsal)
