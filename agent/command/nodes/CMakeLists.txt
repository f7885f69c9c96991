# xvm nodes, and whether a host is safe to reboot or fit for guests.
xvm_room(agent_nodes
  SOURCES
    node_list.cpp
    node_metrics.cpp
    node_survey.cpp
    reboot_safety.cpp
  LINKS xvm_agent_check)

xvm_test(agent_nodes_test
  SOURCES
    node_list_test.cpp
    reboot_safety_test.cpp
  LINKS xvm_agent_nodes)
