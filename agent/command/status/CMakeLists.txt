# xvm status, explain, jobs and trace.
xvm_room(agent_status
  SOURCES
    cluster_summary.cpp
    guest_places.cpp
    job_list.cpp
    metrics.cpp
    node_versions.cpp
    present_state.cpp
    recorded_trace.cpp
    situation_text.cpp
    status_table.cpp
    status_watch.cpp
  LINKS xvm_agent_survey)
target_compile_definitions(xvm_agent_status PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_test(agent_status_test
  SOURCES
    job_list_test.cpp
    metrics_test.cpp
    node_versions_test.cpp
    situation_text_test.cpp
    status_table_test.cpp
    status_watch_test.cpp
  LINKS xvm_agent_status)
