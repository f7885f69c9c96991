# What the controller and the commands ask of hypervisors, outside any method.
xvm_room(agent_access
  SOURCES
    guest_access.cpp
    guest_rates.cpp
    migration_abort.cpp
    migration_outlook.cpp
  LINKS xvm_agent_survey)
