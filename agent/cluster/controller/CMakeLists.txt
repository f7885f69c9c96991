# The controller of a node on a real cluster. model/jobs decides.
xvm_room(agent_controller
  SOURCES
    capacity_view.cpp
    cib_snapshot.cpp
    guard_resource.cpp
    guest_calls.cpp
    guest_supervisor.cpp
    job_constraints.cpp
    job_method.cpp
    loss_inquiry.cpp
    node_controller.cpp
    reservation_resource.cpp
    service_presence.cpp
    storage_loss.cpp
  LINKS xvm_agent_node)
xvm_test(agent_controller_test PARTS 3
  SOURCES
    cib_snapshot_test.cpp
    dependency_hold_test.cpp
    loss_inquiry_test.cpp
    node_controller_test.cpp
    service_presence_test.cpp
  LINKS xvm_agent_controller xvm_agent_ocf_program)
