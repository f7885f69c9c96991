# Which rows of the tables a campaign takes. The stepper is the shipped one, compiled here once more
# so that it calls the watched feeds of reached.cpp; an object library, so that it stands in front
# of the archive's (see sim/flaws/CMakeLists.txt).
set(stepper ${PROJECT_SOURCE_DIR}/model/machine/step.cpp)
set(feeds validate start stop probe reconcile shutdown migration settling act)
list(TRANSFORM feeds REPLACE "(.+)" "feed_\\1=watched_feed_\\1")
set_source_files_properties(${stepper} PROPERTIES COMPILE_DEFINITIONS "${feeds}")
add_library(xvm_coverage OBJECT reached.cpp ${stepper})
target_link_libraries(xvm_coverage PUBLIC xvm_build xvm_model_catalogue)

xvm_room(sim_coverage SOURCES matrix.cpp
  LINKS xvm_model_catalogue xvm_sim_explore xvm_sim_replay xvm_sim_timed)
xvm_tool(xvm-coverage SOURCES xvm_coverage.cpp
  LINKS xvm_coverage xvm_sim_coverage xvm_command_line)
if(NOT XVM_SANITIZE)
  xvm_long_test(coverage.rows TIMEOUT_S 600
    COMMAND bin/xvm-coverage --brief ${PROJECT_SOURCE_DIR}/scenarios INPUTS scenarios)
endif()
# The counters' functions are declared in the room and defined in the object library.
xvm_test(sim_coverage_test SOURCES matrix_test.cpp LINKS xvm_coverage xvm_sim_coverage)
