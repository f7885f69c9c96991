# Whole clusters of real nodes. Skipped, with the reason, where ci/node cannot make nodes.
foreach(engine pacemaker gds)
  add_test(NAME lab.${engine} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.sh ${engine})
  xvm_real_node_tests(lab.${engine} TIMEOUT_S 1200)
  set_tests_properties(lab.${engine} PROPERTIES ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
endforeach()

foreach(engine pacemaker gds)
  add_test(NAME lab.planned_work.${engine}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/planned_work_test.sh ${engine})
  xvm_real_node_tests(lab.planned_work.${engine} TIMEOUT_S 900)
  set_tests_properties(lab.planned_work.${engine} PROPERTIES
    LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
endforeach()

foreach(run pacemaker gds pacemaker.debian13)
  string(REPLACE . ";" words ${run})
  add_test(NAME lab.drain.${run} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/drain_test.sh ${words})
  xvm_real_node_tests(lab.drain.${run} TIMEOUT_S 1800)
  set_tests_properties(lab.drain.${run} PROPERTIES
    LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
endforeach()

add_test(NAME lab.manual COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual_test.sh)
xvm_real_node_tests(lab.manual TIMEOUT_S 1800)
set_tests_properties(lab.manual PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)

add_test(NAME lab.writes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/writes_test.py)
