# The demo with the program that was just built. Exit code 3: not possible here, with the reason.
set(demo ${CMAKE_CURRENT_SOURCE_DIR}/../../demo --program $<TARGET_FILE:control_xvm>)
add_test(NAME demo.node COMMAND ${demo} --on node --only life)
add_test(NAME demo.test_driver COMMAND ${demo} --on test-driver)
add_test(NAME demo.cluster COMMAND ${demo} --only cluster)
# A check that cannot fail is none: each is seen failing, with programs that do wrong.
add_test(NAME demo.can_fail
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/demo_test.sh $<TARGET_FILE:control_xvm>)
set_tests_properties(demo.test_driver demo.can_fail PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 300)
xvm_real_node_tests(demo.node TIMEOUT_S 300)
xvm_real_node_tests(demo.cluster TIMEOUT_S 900)
