# The client of Pacemaker: its configuration, status and scheduler, through its own commands.
find_package(pugixml REQUIRED)
xvm_room(agent_crm
  SOURCES
    attribute_sets.cpp cib_values.cpp cibadmin.cpp client.cpp crm_mon.cpp dependencies.cpp
    schedule.cpp
  LINKS xvm_agent_process pugixml::pugixml fmt::fmt)
xvm_test(agent_crm_test
  SOURCES cib_values_contract_test.cpp client_test.cpp crm_mon_test.cpp dependencies_test.cpp
  LINKS xvm_agent_crm)
