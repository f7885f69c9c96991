# The subcommands of xvm: their options and help. The work is done by the files of agent/cli.
xvm_room(agent_cli_commands
  SOURCES
    adopt.cpp
    attend.cpp
    change.cpp
    completion.cpp
    definition.cpp
    explain.cpp
    forget.cpp
    help.cpp
    leave.cpp
    migrate.cpp
    plan.cpp
    reconcile.cpp
    records.cpp
    resource_options.cpp
    shutdown.cpp
    status.cpp
    take_over.cpp
    template.cpp
    trace.cpp
    watch.cpp
  LINKS xvm_agent_cli xvm_agent_cli_check)
