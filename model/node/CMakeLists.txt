xvm_test(model_node_test
  SOURCES
    dependency_hold_test.cpp evacuation_test.cpp heartbeat_test.cpp
    hold_test.cpp host_shutdown_test.cpp leave_test.cpp left_behind_test.cpp local_history_test.cpp
    membership_test.cpp permission_test.cpp
    post_copy_test.cpp probe_record_test.cpp quorum_test.cpp stop_refusal_test.cpp
  LINKS xvm_model xvm_records)
