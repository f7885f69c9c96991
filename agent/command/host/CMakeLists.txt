# The boot and the shutdown of a host.
xvm_room(agent_host
  SOURCES
    hold_release.cpp
    host_autostart.cpp
    node_shutdown.cpp
  LINKS xvm_agent_controller)
xvm_test(agent_host_test
  SOURCES
    host_autostart_test.cpp
    node_shutdown_test.cpp
  LINKS xvm_agent_host)
