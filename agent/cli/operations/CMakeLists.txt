# Everyday work under Pacemaker: xvm start, stop, restart, maintenance, drain and undrain.
xvm_room(agent_cli_operations
  SOURCES
    cluster_operation.cpp
    guest_operations.cpp
    node_operations.cpp
    outcome.cpp
  LINKS xvm_agent_cli)

xvm_test(agent_cli_operations_test PARTS 2
  SOURCES guest_operations_test.cpp node_operations_test.cpp
  LINKS xvm_agent_cli_operations)

xvm_test_program(agent_killed_operations_test SOURCES killed_operations_test.cpp
  LINKS xvm_agent_cli_operations)
if(XVM_SANITIZE)
  xvm_long_test(operations.killed TIMEOUT_S 900 COMMAND tests/agent_killed_operations_test)
endif()
