# What can be found out about a guest without changing anything: xvm status, explain and trace.
xvm_room(agent_status
  SOURCES
    cluster_sight.cpp
    guest_places.cpp
    job_list.cpp
    known_resources.cpp
    metrics.cpp
    node_versions.cpp
    present_state.cpp
    recorded_trace.cpp
    remarks.cpp
    situation_text.cpp
    status_table.cpp
    status_watch.cpp
    survey.cpp
  LINKS xvm_agent_gds xvm_agent_placement)
target_compile_definitions(xvm_agent_status PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_test(agent_status_test
  SOURCES
    cluster_sight_test.cpp
    known_resources_test.cpp
    job_list_test.cpp
    metrics_test.cpp
    node_versions_test.cpp
    remarks_test.cpp
    situation_text_test.cpp
    status_table_test.cpp
    status_watch_test.cpp
    survey_test.cpp
  LINKS xvm_agent_status)
