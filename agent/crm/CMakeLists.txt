# The client of Pacemaker: its configuration, status and scheduler, and what we keep in its CIB.
find_package(pugixml REQUIRED)
xvm_room(agent_crm
  SOURCES
    attribute_sets.cpp
    cib_edit.cpp
    cib_follower.cpp
    cib_values.cpp
    cibadmin.cpp
    client.cpp
    crm_mon.cpp
    dependencies.cpp
    derived_priority.cpp
    first_looks.cpp
    guest_hold.cpp
    hold_graph.cpp
    job_mark.cpp
    live_cib.cpp
    lost_node.cpp
    marked_attribute.cpp
    migration_targets.cpp
    move_constraint.cpp
    needed_resources.cpp
    placement_edits.cpp
    probe_history.cpp
    refusal_mark.cpp
    resource_history.cpp
    restart_mark.cpp
    rules.cpp
    schedule.cpp
    transient_amounts.cpp
  LINKS xvm_agent_process xvm_model pugixml::pugixml fmt::fmt)
xvm_test(agent_crm_test
  SOURCES
    cib_follower_test.cpp
    cib_values_contract_test.cpp
    client_test.cpp
    crm_mon_test.cpp
    dependencies_test.cpp
    first_looks_test.cpp
    guest_hold_test.cpp
    job_mark_test.cpp
    live_cib_contract_test.cpp
    live_cib_test.cpp
    needed_resources_test.cpp
    probe_history_test.cpp
  LINKS xvm_agent_pacemaker)
