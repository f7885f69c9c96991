xvm_room(agent_control
  SOURCES
    action_history.cpp
    cluster.cpp
    definition_watcher.cpp
    examiner.cpp
    find_domain.cpp
    firmware_watcher.cpp
    foreign_file_watcher.cpp
    guest_care.cpp
    heartbeat.cpp
    inspection_jobs.cpp
    job_lease.cpp
    last_decision.cpp
    libvirt_file.cpp
    method_budget.cpp
    method_lock.cpp
    method_call.cpp
    newcomer.cpp
    options.cpp
    plugin_wait.cpp
    program.cpp
    record_upkeep.cpp
    resource_setup.cpp
    shared_definition.cpp
    shutdown_deadline.cpp
    start_conditions.cpp
    status_report.cpp
    storage_health.cpp
    stored_guests.cpp
    succession.cpp
    waiting_probe.cpp
    watch_list.cpp
  LINKS xvm_agent_crm xvm_agent_driver xvm_agent_inspection xvm_agent_log xvm_agent_process
        xvm_agent_history xvm_agent_toolstack xvm_command_line xvm_model_identity)
target_compile_definitions(xvm_agent_control PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_test(agent_control_test
  SOURCES
    action_history_test.cpp
    examiner_test.cpp
    guest_care_test.cpp
    job_lease_test.cpp
    last_decision_test.cpp
    libvirt_file_test.cpp
    method_call_test.cpp
    method_lock_test.cpp
    newcomer_test.cpp
    options_test.cpp
    plugin_wait_test.cpp
    probe_table_test.cpp
    resource_setup_test.cpp
    shutdown_deadline_test.cpp
    start_conditions_test.cpp
    storage_health_test.cpp
    waiting_probe_test.cpp
  LINKS xvm_agent_control xvm_mock_hypervisor)
target_compile_definitions(agent_control_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
xvm_test(agent_bad_input_test PARTS 2 SOURCES bad_input_test.cpp LINKS xvm_build)
target_compile_definitions(agent_bad_input_test
                           PRIVATE CONTROL_XVM="$<TARGET_FILE:control_xvm>")
add_dependencies(agent_bad_input_test control_xvm)

xvm_test(agent_debug_files_test SOURCES debug_files_test.cpp LINKS xvm_agent_process)
target_compile_definitions(agent_debug_files_test
                           PRIVATE CONTROL_XVM="$<TARGET_FILE:control_xvm>")
add_dependencies(agent_debug_files_test control_xvm)

xvm_test(agent_stop_ends_start_test SOURCES stop_ends_start_test.cpp LINKS xvm_agent_process)
target_compile_definitions(agent_stop_ends_start_test
                           PRIVATE CONTROL_XVM="$<TARGET_FILE:control_xvm>")
add_dependencies(agent_stop_ends_start_test control_xvm)

xvm_test(agent_manual_pages_test SOURCES manual_pages_test.cpp LINKS xvm_agent_process)
target_compile_definitions(agent_manual_pages_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  CONTROL_XVM="$<TARGET_FILE:control_xvm>" PPKSSH="$<TARGET_FILE:ppkssh>" XVM="$<TARGET_FILE:xvm>")
add_dependencies(agent_manual_pages_test control_xvm ppkssh xvm)

xvm_test_program(agent_plugin_probe_test SOURCES plugin_probe_test.cpp LINKS xvm_real_sshd)
target_compile_definitions(agent_plugin_probe_test PRIVATE
  CONTROL_XVM="$<TARGET_FILE:control_xvm>" PPKSSH="$<TARGET_FILE:ppkssh>")
add_dependencies(agent_plugin_probe_test control_xvm ppkssh)
add_test(NAME agent.plugin_probe.test_driver
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/plugin_probe_test.sh
          ${PROJECT_SOURCE_DIR}/ci/tests/life/with_test_driver.sh
          $<TARGET_FILE:agent_plugin_probe_test>)
set_tests_properties(agent.plugin_probe.test_driver PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 300)

add_test(NAME agent.succession.test_driver
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/succession_test.sh $<TARGET_FILE:control_xvm>)
set_tests_properties(agent.succession.test_driver PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 600)
