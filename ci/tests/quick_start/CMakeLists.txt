# The manual's first page and its page on certificates, typed on three hosts.
add_test(NAME lab.quick_start COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/quick_start_test.sh)
xvm_real_node_tests(lab.quick_start TIMEOUT_S 2400)
set_tests_properties(lab.quick_start PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
