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
# Like the twin, they take minutes under the sanitizers.
if(XVM_SANITIZE)
  return()
endif()
set(commands $<FILTER:$<TARGET_OBJECTS:xvm-sim>,EXCLUDE,xvm_sim.cpp>)
get_target_property(simulator xvm-sim LINK_LIBRARIES)
xvm_test(planted_property_test OPTIMISED SOURCES planted_bugs_test.cpp ${commands}
  LINKS xvm_flaws xvm_sim_planted_bugs xvm_schedule ${simulator} rapidcheck)

# The twin in Promela reaches the same states as the simulated world (docs/developers/twin.md).
xvm_program(twin-states SOURCES twin/testing/twin_states.cpp LINKS xvm_sim_explore)
xvm_long_test(twin.reaches_the_same_states TIMEOUT_S 600
  COMMAND proptests/twin/compare_states.sh $<TARGET_FILE:twin-states>
  INPUTS proptests/twin bin/twin-states)
xvm_long_test(twin.breaks_what_is_planted TIMEOUT_S 600
  COMMAND proptests/twin/planted_bugs.sh $<TARGET_FILE:xvm-flaws>
  INPUTS proptests/twin bin/xvm-flaws)
