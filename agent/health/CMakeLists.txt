# What the service finds out about its node's health. model/node/health.hpp says what follows.
xvm_room(agent_health
  SOURCES cluster_health.cpp health_monitor.cpp libvirt_monitor.cpp uplinks.cpp
  LINKS xvm_agent_service)
xvm_test(agent_health_test SOURCES cluster_health_test.cpp uplinks_test.cpp LINKS xvm_agent_health)
