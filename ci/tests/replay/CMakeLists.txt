# Scenarios on real nodes (docs/developers/lab-tests.md): the agent that tells what it does,
# and the performer.
find_package(pugixml REQUIRED)
xvm_room(lab_stage SOURCES staged_jobs.cpp
  LINKS xvm_agent_gds_program xvm_sim_scenario xvm_sim_world)
xvm_room(lab_replay
  SOURCES
    fitness.cpp lab_cluster.cpp lab_deeds.cpp lab_looks.cpp lab_node.cpp
    pacemaker.cpp performance.cpp rgm.cpp
  LINKS xvm_lab_stage xvm_real_histories xvm_sim_replay xvm_agent_hypervisor xvm_agent_store
    pugixml::pugixml)
# Its `using enum` clashes with that of the others.
set_source_files_properties(lab_deeds.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

xvm_program(control_xvm_staged SOURCES control_xvm_staged.cpp LINKS xvm_lab_stage)
xvm_program(guest_staged SOURCES guest_staged.cpp LINKS xvm_lab_stage xvm_agent_ocf_program)
xvm_program(lab_replay SOURCES lab_replay.cpp LINKS xvm_lab_replay xvm_command_line)
set_target_properties(control_xvm_staged guest_staged lab_replay PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

xvm_test(lab_replay_test OPTIMISED
  SOURCES
    fitness_test.cpp staged_jobs_test.cpp lab_node_test.cpp pacemaker_test.cpp performance_test.cpp
  LINKS xvm_lab_replay)

# Skipped, with the reason, where ci/node cannot make nodes.
xvm_lab_test(lab.replay TIMEOUT_S 1800 ALONE
  COMMAND ci/tests/replay/replay_test.sh ${CMAKE_BINARY_DIR}/bin
  INPUTS ci/tests/replay scenarios ${xvm_cluster} ${xvm_gds}
    tests/lab_replay tests/control_xvm_staged tests/guest_staged)
