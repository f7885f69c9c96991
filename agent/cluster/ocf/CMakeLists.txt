# A guest as a resource of Pacemaker: its parameters, its holds, and what its cluster needs.
find_package(pugixml REQUIRED)
xvm_room(agent_ocf
  SOURCES
    agent_call.cpp
    barred_nodes.cpp
    cib_archive.cpp
    cib_review.cpp
    cleanup_order.cpp
    configured_guests.cpp
    corosync_review.cpp
    fencing_review.cpp
    pacemaker.cpp
    cluster_plan.cpp
    guest_attribute.cpp
    held_guest.cpp
    guest_nodes.cpp
    guest_priorities.cpp
    memory_report.cpp
    meta_data.cpp
    new_hold.cpp
    other_agents.cpp
    own_name.cpp
    parameters.cpp
    placement_trial.cpp
    remote_access.cpp
    running_parameters.cpp
    take_over_plan.cpp
    utilization_note.cpp
    virtual_domain.cpp
  LINKS xvm_agent_control xvm_agent_process pugixml::pugixml)
target_compile_definitions(xvm_agent_ocf PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_test(agent_ocf_test PARTS 2
  SOURCES
    agent_call_test.cpp
    barred_nodes_test.cpp
    cib_archive_test.cpp
    cib_review_test.cpp
    pacemaker_test.cpp
    cluster_plan_test.cpp
    coming_from_virtualdomain_test.cpp
    corosync_review_test.cpp
    fencing_review_test.cpp
    guest_attribute_test.cpp
    guest_nodes_test.cpp
    manual_test.cpp
    other_agents_test.cpp
    parameters_test.cpp
    placement_trial_test.cpp
    remote_access_test.cpp
    running_parameters_test.cpp
    take_over_plan_test.cpp
    template_test.cpp
    virtual_domain_test.cpp
  LINKS xvm_agent_ocf pugixml::pugixml)
target_compile_definitions(agent_ocf_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
