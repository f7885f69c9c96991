# The nodes' memory, and why a guest is where it is. model/placement says what follows.
xvm_room(agent_placement
  SOURCES
    free_room.cpp
    guest_memory.cpp
    node_memory.cpp
    placement_text.cpp
    priority_edits.cpp
  LINKS xvm_agent_controller xvm_agent_rehearsal)
xvm_test(agent_placement_test SOURCES capacity_test.cpp node_memory_test.cpp rule_members_test.cpp
  LINKS xvm_agent_placement xvm_agent_ocf_program)
