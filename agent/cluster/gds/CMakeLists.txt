# The cluster framework of Sun: its facts, its process monitor, its resource status.
xvm_room(agent_gds
  SOURCES
    cluster_commands.cpp
    resource_status.cpp
    gds_facts.cpp
    resource_group_manager.cpp
  LINKS xvm_agent_control)

xvm_test(agent_gds_test
  SOURCES
    cluster_commands_test.cpp
    decision_table_test.cpp
    gds_facts_test.cpp
    resource_group_manager_test.cpp
    resource_status_test.cpp
  LINKS xvm_agent_gds xvm_model)
