# sim/replay/: a scenario performed on a simulated cluster, and a failing run as the smallest one.
xvm_room(sim_replay
  SOURCES acting.cpp diary.cpp failure_file.cpp perform.cpp player.cpp shrink.cpp truth.cpp
  LINKS xvm_sim_record xvm_sim_scenario xvm_sim_timed)
xvm_test(sim_replay_test SOURCES perform_test.cpp LINKS xvm_sim_replay)

add_test(NAME xvm_sim_replay_words
  COMMAND ${PROJECT_SOURCE_DIR}/sim/program/replay_words_test.sh $<TARGET_FILE:xvm-sim>)
set_tests_properties(xvm_sim_replay_words PROPERTIES TIMEOUT 400)

# All scenarios but those in scenarios/open, which show what is known and not yet mended.
file(GLOB scenario_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true
  ${PROJECT_SOURCE_DIR}/scenarios/*)
list(FILTER scenario_folders EXCLUDE REGEX "/(open|README.md)$")
add_test(NAME scenarios.replay COMMAND xvm-sim replay ${scenario_folders})
set_tests_properties(scenarios.replay PROPERTIES TIMEOUT 240)

xvm_test(sim_shrink_test OPTIMISED
  SOURCES failure_file_test.cpp shrink_test.cpp
  LINKS xvm_sim_replay)
if(XVM_SANITIZE)
  target_compile_definitions(sim_shrink_test PRIVATE XVM_SANITIZED)
endif()
add_test(NAME xvm_sim_shrink_words
  COMMAND ${PROJECT_SOURCE_DIR}/sim/program/shrink_words_test.sh $<TARGET_FILE:xvm-sim>)
set_tests_properties(xvm_sim_shrink_words PROPERTIES TIMEOUT 400)
