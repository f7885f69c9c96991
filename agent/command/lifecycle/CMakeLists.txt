# A guest's way into the cluster and out of it: xvm protect, take-over, edit, release and forget.
xvm_room(agent_lifecycle
  SOURCES
    capacity_command.cpp
    constraint_removal.cpp
    definition_command.cpp
    edit_command.cpp
    foreground_program.cpp
    forget_command.cpp
    guest_inventory.cpp
    host_guests.cpp
    idle_change.cpp
    live_pacemaker.cpp
    lock_release_command.cpp
    node_cleanup.cpp
    protect_command.cpp
    protect_disks.cpp
    protect_plan.cpp
    record_place.cpp
    release_command.cpp
    release_completion.cpp
    release_plan.cpp
    take_over.cpp
    take_over_checks.cpp
    template_command.cpp
    virtual_domain_file.cpp
  LINKS xvm_agent_check xvm_agent_operations)

xvm_test(agent_lifecycle_test
  SOURCES
    live_pacemaker_test.cpp
    protect_plan_test.cpp
    record_place_test.cpp
    release_plan_test.cpp
    take_over_checks_test.cpp
    take_over_test.cpp
  LINKS xvm_agent_lifecycle)

xvm_test(agent_definition_commands_test SOURCES definition_command_test.cpp forget_command_test.cpp
  LINKS xvm_agent_lifecycle xvm_mock_hypervisor)
target_compile_definitions(agent_definition_commands_test PRIVATE
  XVM_CIBADMIN_FAKE="$<TARGET_FILE:cibadmin_fake>")
add_dependencies(agent_definition_commands_test cibadmin_fake)
