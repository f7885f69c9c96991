# Kills the agent at every action of every method on a real node, then calls the method again.
add_library(xvm_agent_crash STATIC killing.cpp)
target_link_libraries(xvm_agent_crash PUBLIC xvm_build xvm_agent_gds_program)

add_executable(control_xvm_killed control_xvm_killed.cpp)
target_link_libraries(control_xvm_killed PRIVATE xvm_agent_crash)
add_executable(agent_crash_test crash_test.cpp guest_under_test.cpp)
target_link_libraries(agent_crash_test PRIVATE xvm_agent_control xvm_fakes
  GTest::gtest xvm_test_main)
set_target_properties(control_xvm_killed agent_crash_test PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
# Needs root and the lab's packages; skipped, with the reason, where ci/node cannot make nodes.
# Each action in each of three forms of death.
xvm_lab_test(agent.crash.real_node TIMEOUT_S 7200 ENVIRONMENT XVM_EVERY_DEATH=1
  COMMAND ci/tests/crash/crash_test.sh ${PROJECT_SOURCE_DIR}/ci/node
          $<TARGET_FILE:agent_crash_test> $<TARGET_FILE:control_xvm_killed>
  INPUTS tests/agent_crash_test tests/control_xvm_killed)
