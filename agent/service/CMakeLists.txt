# The service ha-xvm.
xvm_room(agent_service
  SOURCES
    cluster_changes.cpp
    health_monitor.cpp
    history_keeper.cpp
    libvirt_monitor.cpp
    lock_releaser.cpp
    loose_ports.cpp
    memory_reporter.cpp
    node_attributes.cpp
    node_requests.cpp
    node_upkeep.cpp
    peer_link.cpp
    problem_notices.cpp
    service.cpp
    service_loop.cpp
    session_reporter.cpp
    unfinished_commands.cpp
    uplinks.cpp
  LINKS xvm_agent_access xvm_agent_locks xvm_agent_report xvm_agent_terminal)
xvm_test(agent_service_test PARTS 2
  SOURCES
    cluster_changes_test.cpp
    loose_ports_test.cpp
    peer_link_test.cpp
    problem_notices_test.cpp
    service_loop_test.cpp
    uplinks_test.cpp
  LINKS xvm_agent_service xvm_agent_host xvm_agent_ocf_program)
