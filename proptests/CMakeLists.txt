# proptests/: properties over cases that RapidCheck draws and shrinks. More of them, or others:
#   RC_PARAMS='max_success=1000 seed=7' build/release/tests/cluster_property_test
find_package(rapidcheck REQUIRED)

xvm_room(schedule SOURCES schedule/testing/schedule.cpp
  ${PROJECT_SOURCE_DIR}/sim/program/world_text.cpp
  LINKS xvm_sim_replay xvm_sim_timed rapidcheck)
xvm_room(any_scenario SOURCES testing/any_scenario.cpp LINKS xvm_sim_scenario rapidcheck)

# xvm_property_test(scenario_text LINKS xvm_sim_scenario) -> scenario_text_property_test
function(xvm_property_test name)
  cmake_parse_arguments(ARG "" "" "LINKS" ${ARGN})
  xvm_test(${name}_property_test OPTIMISED
    SOURCES ${name}_test.cpp testing/property.cpp LINKS ${ARG_LINKS} rapidcheck)
endfunction()

xvm_property_test(cluster LINKS xvm_schedule)
xvm_property_test(claim_files LINKS xvm_agent_store xvm_injected_fault)
xvm_property_test(decisions LINKS xvm_model)
xvm_property_test(records LINKS xvm_records)
xvm_property_test(scenario_text LINKS xvm_any_scenario)
xvm_property_test(shrinking LINKS xvm_any_scenario xvm_sim_replay)

# The same schedules in front of a machine with planted bugs (sim/flaws/CMakeLists.txt).
set(commands $<FILTER:$<TARGET_OBJECTS:xvm-sim>,EXCLUDE,xvm_sim.cpp>)
get_target_property(simulator xvm-sim LINK_LIBRARIES)
xvm_test(planted_property_test OPTIMISED SOURCES planted_bugs_test.cpp ${commands}
  LINKS xvm_flaws xvm_sim_planted_bugs xvm_schedule ${simulator} rapidcheck)

# The twin in Promela reaches the same states as the simulated world (docs/twin.md).
xvm_program(twin-states SOURCES twin/testing/twin_states.cpp LINKS xvm_sim_explore)
add_test(NAME twin.reaches_the_same_states
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/twin/compare_states.sh $<TARGET_FILE:twin-states>)
set_tests_properties(twin.reaches_the_same_states PROPERTIES TIMEOUT 600)
add_test(NAME twin.breaks_what_is_planted
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/twin/planted_bugs.sh $<TARGET_FILE:xvm-flaws>)
set_tests_properties(twin.breaks_what_is_planted PROPERTIES TIMEOUT 600)
