# What an administrator sees and does beside the cluster's own commands: the program xvm.
find_package(pugixml REQUIRED)
xvm_room(agent_cli
  SOURCES
    manual_actions.cpp
    migration_cancel.cpp
    change_command.cpp
    cib_change.cpp
    cluster_sight.cpp
    command_history.cpp
    definition_command.cpp
    forget_command.cpp
    guest_access.cpp
    guest_places.cpp
    known_resources.cpp
    leave_plan.cpp
    live_pacemaker.cpp
    metrics.cpp
    migration_outlook.cpp
    move_forecast.cpp
    node_versions.cpp
    present_state.cpp
    record_place.cpp
    recorded_trace.cpp
    remarks.cpp
    situation_text.cpp
    status_table.cpp
    status_watch.cpp
    survey.cpp
    switch_over.cpp
    take_over.cpp
    take_over_checks.cpp
    terminal.cpp
  LINKS xvm_agent_control xvm_agent_gds xvm_agent_process xvm_agent_pacemaker xvm_agent_service
        xvm_agent_jobs xvm_command_line pugixml::pugixml)
target_compile_definitions(xvm_agent_cli PRIVATE XVM_VERSION="${PROJECT_VERSION}")
add_subdirectory(certificates)
add_subdirectory(check)
add_subdirectory(commands)
add_subdirectory(lifecycle)
add_subdirectory(operations)
xvm_program(xvm SOURCES xvm.cpp
  LINKS xvm_agent_cli_commands xvm_agent_cli_certificates xvm_agent_cli_check
        xvm_agent_cli_lifecycle)
xvm_test(agent_cli_test PARTS 2
  SOURCES
    migration_cancel_test.cpp
    cluster_sight_test.cpp
    command_history_test.cpp
    known_resources_test.cpp
    leave_plan_test.cpp
    live_pacemaker_test.cpp
    metrics_test.cpp
    migration_outlook_test.cpp
    move_forecast_test.cpp
    node_versions_test.cpp
    record_place_test.cpp
    remarks_test.cpp
    situation_text_test.cpp
    status_table_test.cpp
    status_watch_test.cpp
    survey_test.cpp
    switch_over_test.cpp
    take_over_checks_test.cpp
    take_over_test.cpp
  LINKS xvm_agent_cli)
target_compile_definitions(agent_cli_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

# The real programs over libvirt's test driver.
xvm_test(agent_xvm_test PARTS 2
  SOURCES ${PROJECT_SOURCE_DIR}/agent/hypervisor/testing/silent_daemon.cpp
          advised_commands_test.cpp xvm_test.cpp
  LINKS xvm_agent_cli)
target_compile_definitions(agent_xvm_test PRIVATE
  CONTROL_XVM="$<TARGET_FILE:control_xvm>" XVM="$<TARGET_FILE:xvm>"
  XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(agent_xvm_test control_xvm xvm)

xvm_test(agent_definition_commands_test SOURCES definition_command_test.cpp forget_command_test.cpp
  LINKS xvm_agent_cli xvm_mock_hypervisor)
target_compile_definitions(agent_definition_commands_test PRIVATE
  XVM_CIBADMIN_FAKE="$<TARGET_FILE:cibadmin_fake>")
add_dependencies(agent_definition_commands_test cibadmin_fake)
