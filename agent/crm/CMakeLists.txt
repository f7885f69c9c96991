# The client of Pacemaker: its configuration and its status, through its own commands.
find_package(pugixml REQUIRED)
xvm_room(agent_crm SOURCES cibadmin.cpp crm_mon.cpp LINKS xvm_agent_process pugixml::pugixml)
