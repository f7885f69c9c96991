# The prediction of xvm check against real failovers (docs/manual/check.md).
add_test(NAME lab.check COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/prediction_test.sh)
xvm_real_node_tests(lab.check TIMEOUT_S 7200)
set_tests_properties(lab.check PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
