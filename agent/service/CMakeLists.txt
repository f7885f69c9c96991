# The service ha-xvm, and the tasks that it shares with the commands of xvm. model/node decides.
find_package(pugixml REQUIRED)
xvm_room(agent_service
  SOURCES
    adoption_jobs.cpp
    cluster_changes.cpp
    cluster_peers.cpp
    guest_status.cpp
    history_exchange.cpp
    history_keeper.cpp
    host_autostart.cpp
    host_programs.cpp
    joined_nodes.cpp
    known_guests.cpp
    node_shutdown.cpp
    peer_link.cpp
    service_loop.cpp
    take_over_lock.cpp
    task_executor.cpp
    unfinished_commands.cpp
  LINKS xvm_agent_control xvm_agent_pacemaker pugixml::pugixml)
xvm_test(agent_service_test PARTS 2
  SOURCES
    adoption_jobs_test.cpp
    cluster_changes_test.cpp
    dependency_hold_test.cpp
    history_exchange_test.cpp
    host_autostart_test.cpp
    joined_nodes_test.cpp
    node_shutdown_test.cpp
    peer_link_test.cpp
    service_loop_test.cpp
    task_executor_test.cpp
  LINKS xvm_agent_service)
