# Random faults on a real cluster (docs/developers/lab-tests.md). Whether its witness would
# notice what must not happen is tested always, the cluster itself with the long tests.
add_test(NAME lab.torture.witness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/history_test.py)
add_test(NAME lab.torture.reports COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reports_test.py)

xvm_lab_test(lab.torture TIMEOUT_S 1800 ALONE COMMAND ci/lab --lab torture-test torture --minutes 2
  INPUTS ${xvm_cluster} ci/tests/torture bin/xvm-sim tests/lab_replay)

xvm_lab_test(lab.torture.sick_hosts TIMEOUT_S 3600 ALONE
  COMMAND ci/lab --lab sick-hosts-test torture --sick-hosts
  INPUTS ${xvm_cluster} ci/tests/torture bin/xvm-sim tests/lab_replay)

# The same faults for our guest and one of VirtualDomain (docs/developers/lab-tests.md, "Beside
# VirtualDomain").
add_test(NAME lab.compare.verdict COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/verdict_test.py)
add_test(NAME lab.compare.harms COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harms_test.py)
add_test(NAME lab.compare.order COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/round_order_test.py)
set_tests_properties(lab.compare.verdict lab.compare.harms lab.compare.order lab.torture.reports
  PROPERTIES ENVIRONMENT PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../../cluster)

xvm_lab_test(lab.compare TIMEOUT_S 2400
  COMMAND ci/lab --lab compare-test compare --seed 1 --rounds 4
    --kinds refused-migration rebuild placement power-loss
  INPUTS ${xvm_cluster} ci/tests/torture tests/lab_replay)
