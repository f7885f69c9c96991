# xvm protect, edit and release on a real cluster.
add_test(NAME lab.lifecycle COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lifecycle_test.sh)
xvm_real_node_tests(lab.lifecycle TIMEOUT_S 2400)
set_tests_properties(lab.lifecycle PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
