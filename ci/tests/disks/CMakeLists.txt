# Snapshots, backups and edits meet drains and power loss (docs/lab.md, "Guests with data").
add_test(NAME lab.disks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/disks_test.sh)
xvm_real_node_tests(lab.disks TIMEOUT_S 3600)
set_tests_properties(lab.disks PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
