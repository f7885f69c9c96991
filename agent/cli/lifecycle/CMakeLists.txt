# A guest's way into the cluster and out of it: xvm protect, xvm edit and xvm release.
xvm_room(agent_cli_lifecycle
  SOURCES
    constraint_removal.cpp
    edit_command.cpp
    foreground_program.cpp
    guest_inventory.cpp
    lifecycle_commands.cpp
    managed_guests.cpp
    node_cleanup.cpp
    protect_command.cpp
    protect_plan.cpp
    release_command.cpp
    release_completion.cpp
    release_plan.cpp
    virtual_domain_file.cpp
  LINKS xvm_agent_cli xvm_agent_cli_certificates)

xvm_test(agent_cli_lifecycle_test SOURCES protect_plan_test.cpp release_plan_test.cpp
  LINKS xvm_agent_cli_lifecycle)
