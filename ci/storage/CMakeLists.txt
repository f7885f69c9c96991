# The table "storage x event" (docs/storage-lab.md): one test for each row.
foreach(row nfs4 drbd nfs3 iscsi ceph sbd gds)
  add_test(NAME lab.storage_${row} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/storage_test.sh ${row})
  xvm_real_node_tests(lab.storage_${row} TIMEOUT_S 7200)
  set_tests_properties(lab.storage_${row} PROPERTIES
    LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
endforeach()

add_test(NAME lab.drbd_contract COMMAND ${PROJECT_SOURCE_DIR}/fakes/drbd/contract_test.sh)
xvm_real_node_tests(lab.drbd_contract TIMEOUT_S 600)
