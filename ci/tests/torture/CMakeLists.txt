# Random faults on a real cluster (docs/lab.md, "Torture"). Whether its witness would notice what
# must not happen is tested always, the cluster itself with the long tests.
add_test(NAME lab.torture.witness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/history_test.py)

add_test(NAME lab.torture
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../../lab --lab torture-test torture --minutes 2)
xvm_real_node_tests(lab.torture TIMEOUT_S 1200)
set_tests_properties(lab.torture PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)

# The same faults for our guest and one of VirtualDomain (docs/lab.md, "Beside VirtualDomain").
add_test(NAME lab.compare.verdict COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/verdict_test.py)
set_tests_properties(lab.compare.verdict PROPERTIES
  ENVIRONMENT PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../../cluster)

add_test(NAME lab.compare
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../../lab --lab compare-test compare --seed 1 --rounds 3
    --kinds rebuild placement power-loss)
xvm_real_node_tests(lab.compare TIMEOUT_S 2400)
set_tests_properties(lab.compare PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
