# It parses and prints; the other modules do the work.
add_subdirectory(commands)
xvm_room(agent_cli SOURCES command_history.cpp command_line.cpp LINKS xvm_agent_cli_commands)

# The real programs over libvirt's test driver.
xvm_test(agent_xvm_test PARTS 2
  SOURCES ${PROJECT_SOURCE_DIR}/agent/hypervisor/testing/silent_daemon.cpp
          advised_commands_test.cpp command_history_test.cpp command_table_test.cpp xvm_test.cpp
  LINKS xvm_agent_cli)
target_compile_definitions(agent_xvm_test PRIVATE
  CONTROL_XVM="$<TARGET_FILE:control_xvm>" XVM="$<TARGET_FILE:xvm>"
  XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(agent_xvm_test control_xvm xvm)
