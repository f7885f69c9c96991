# Whole clusters of real nodes. Skipped, with the reason, where ci/node cannot make nodes.
set(under_pacemaker ${xvm_cluster})
set(under_gds ${xvm_cluster} ${xvm_gds})
foreach(engine pacemaker gds)
  xvm_lab_test(lab.${engine} TIMEOUT_S 1200
    COMMAND ci/cluster/lab_test.sh ${engine} INPUTS ${under_${engine}} tests/lab_replay)
  xvm_lab_test(lab.planned_work.${engine} TIMEOUT_S 900
    COMMAND ci/cluster/planned_work_test.sh ${engine} INPUTS ${under_${engine}})
  xvm_lab_test(lab.drain.${engine} TIMEOUT_S 1800
    COMMAND ci/cluster/drain_test.sh ${engine} INPUTS ${under_${engine}})
endforeach()
xvm_lab_test(lab.drain.pacemaker.debian13 TIMEOUT_S 1800
  COMMAND ci/cluster/drain_test.sh pacemaker debian13 INPUTS ${xvm_cluster} ci/debian13 ci/install)

xvm_lab_test(lab.manual TIMEOUT_S 1800
  COMMAND ci/cluster/manual_test.sh
  INPUTS ${xvm_cluster} docs/manual/pacemaker.md docs/manual/files.md)
xvm_lab_test(lab.manual.debian13 TIMEOUT_S 2400
  COMMAND ci/cluster/manual_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install docs/manual/pacemaker.md docs/manual/files.md)

add_test(NAME lab.writes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/writes_test.py)
