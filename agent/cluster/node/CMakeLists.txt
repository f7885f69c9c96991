# This node among the others: its programs, its peers, its guests and their marks.
find_package(GnuTLS REQUIRED)
xvm_room(agent_node
  SOURCES
    adoption_jobs.cpp
    certificate_dates.cpp
    cluster_health.cpp
    cluster_peers.cpp
    history_exchange.cpp
    host_programs.cpp
    joined_nodes.cpp
    known_guests.cpp
    marks.cpp
    take_over_lock.cpp
  LINKS xvm_agent_ocf GnuTLS::GnuTLS)
xvm_test(agent_node_test
  SOURCES
    adoption_jobs_test.cpp
    cluster_health_test.cpp
    history_exchange_test.cpp
    joined_nodes_test.cpp
  LINKS xvm_agent_node)
