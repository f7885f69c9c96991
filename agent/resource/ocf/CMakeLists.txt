# The resource agent ocf:ha-xvm:guest.
xvm_room(agent_ocf_program
  SOURCES
    arrival.cpp
    capacity_repair.cpp
    departure.cpp
    guest_program.cpp
    other_starts.cpp
    stop_refusal.cpp
  LINKS xvm_agent_ocf)
target_compile_definitions(xvm_agent_ocf_program PRIVATE XVM_VERSION="${PROJECT_VERSION}")
xvm_test(agent_ocf_program_test
  SOURCES
    stop_refusal_test.cpp
  LINKS xvm_agent_ocf_program)

# The file's name is the agent's type.
xvm_program(ocf_guest SOURCES guest.cpp LINKS xvm_agent_ocf_program)
set_target_properties(ocf_guest PROPERTIES OUTPUT_NAME guest)
