# Everyday work: xvm start, stop, restart, migrate, maintenance, drain, undrain, rule and set.
xvm_room(agent_operations
  SOURCES
    change_command.cpp
    cluster_operation.cpp
    guest_operations.cpp
    guest_settings.cpp
    leave_outlook.cpp
    leave_plan.cpp
    manual_actions.cpp
    migration_cancel.cpp
    node_operations.cpp
    outcome.cpp
    plan_text.cpp
    power_cuts.cpp
    rebalance_operation.cpp
    rule_operations.cpp
    switch_over.cpp
  LINKS xvm_agent_access xvm_agent_host xvm_agent_status xvm_agent_terminal)

xvm_test(agent_operations_test PARTS 4
  SOURCES
    cluster_operation_test.cpp
    guest_operations_test.cpp
    guest_settings_test.cpp
    leave_outlook_test.cpp
    leave_plan_test.cpp
    migration_cancel_test.cpp
    node_operations_test.cpp
    power_cuts_test.cpp
    rebalance_operation_test.cpp
    rule_operations_test.cpp
    short_memory_test.cpp
    switch_over_test.cpp
  LINKS xvm_agent_operations)

xvm_test_program(agent_killed_operations_test SOURCES killed_operations_test.cpp
  LINKS xvm_agent_operations xvm_agent_service)
if(XVM_SANITIZE)
  xvm_long_test(operations.killed TIMEOUT_S 900 COMMAND tests/agent_killed_operations_test)
endif()
