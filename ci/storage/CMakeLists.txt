# The table "storage x event" (docs/developers/storage-lab.md): one test for each row.
foreach(row nfs4 drbd nfs3 iscsi ceph sbd gds)
  set(inputs ${xvm_cluster} ci/storage fakes/drbd)
  if(row STREQUAL gds)
    list(APPEND inputs ${xvm_gds})
  endif()
  xvm_lab_test(lab.storage_${row} TIMEOUT_S 7200 ALONE
    COMMAND ci/storage/storage_test.sh ${row} INPUTS ${inputs})
endforeach()

foreach(row nfs4 ceph)
  xvm_lab_test(lab.lock_release_${row} TIMEOUT_S 3600 ALONE
    COMMAND ci/storage/lock_release_test.sh ${row} INPUTS ${xvm_cluster} ci/storage)
endforeach()

xvm_lab_test(lab.drbd_contract TIMEOUT_S 600
  COMMAND fakes/drbd/contract_test.sh INPUTS ${xvm_cluster} fakes/drbd docs/manual/drbd.md)
