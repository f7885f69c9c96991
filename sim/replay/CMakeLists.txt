# sim/replay/: a scenario performed on a simulated cluster, and a failing run as the smallest one.
xvm_room(sim_replay
  SOURCES acting.cpp diary.cpp failure_file.cpp perform.cpp player.cpp shrink.cpp truth.cpp
  LINKS xvm_sim_record xvm_sim_scenario xvm_sim_timed)
xvm_test(sim_replay_test SOURCES perform_test.cpp LINKS xvm_sim_replay)

# All scenarios but those in scenarios/open, which show what is known and not yet mended.
file(GLOB scenario_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true
  ${PROJECT_SOURCE_DIR}/scenarios/*)
list(FILTER scenario_folders EXCLUDE REGEX "/(open|README.md)$")
if(NOT XVM_SANITIZE)
  xvm_long_test(scenarios.replay TIMEOUT_S 240 COMMAND bin/xvm-sim replay ${scenario_folders}
    INPUTS scenarios)
endif()

xvm_test(sim_shrink_test OPTIMISED
  SOURCES failure_file_test.cpp shrink_test.cpp
  LINKS xvm_sim_replay)
