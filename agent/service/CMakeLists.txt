# The parts of the service ha-xvm that are not its controller.
find_package(pugixml REQUIRED)
xvm_room(agent_service
  SOURCES
    adoption_jobs.cpp
    cluster_changes.cpp
    cluster_peers.cpp
    history_exchange.cpp
    history_keeper.cpp
    host_autostart.cpp
    host_programs.cpp
    joined_nodes.cpp
    known_guests.cpp
    marks.cpp
    node_shutdown.cpp
    node_upkeep.cpp
    peer_link.cpp
    take_over_lock.cpp
    unfinished_commands.cpp
  LINKS xvm_agent_control xvm_agent_pacemaker pugixml::pugixml)
xvm_test(agent_service_test
  SOURCES
    adoption_jobs_test.cpp
    cluster_changes_test.cpp
    history_exchange_test.cpp
    host_autostart_test.cpp
    joined_nodes_test.cpp
    node_shutdown_test.cpp
    peer_link_test.cpp
  LINKS xvm_agent_service)
