# Hosts that boot, shut down and are upgraded under their guests (docs/hosts.md).
add_test(NAME lab.hosts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/order_test.sh)
xvm_real_node_tests(lab.hosts TIMEOUT_S 3600)
set_tests_properties(lab.hosts PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)

# What forbids two guests on one disk, whoever starts them.
add_test(NAME lab.disk_lock COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/disk_lock_test.sh)
xvm_real_node_tests(lab.disk_lock TIMEOUT_S 600)

# What the manual tells administrators of such hosts to type.
add_test(NAME lab.hosts_manual COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual_test.sh)
xvm_real_node_tests(lab.hosts_manual TIMEOUT_S 1800)
set_tests_properties(lab.hosts_manual PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
