# control_xvm on real nodes under the fake RGM. Needs root and the lab's packages; skipped, with the
# reason, where ci/node cannot make nodes.
xvm_room(real_histories SOURCES histories.cpp LINKS fmt::fmt Threads::Threads)
add_library(xvm_real_cluster STATIC manual_certificates.cpp
  real_cluster.cpp switch_under_fault.cpp)
set_target_properties(xvm_real_cluster PROPERTIES UNITY_BUILD OFF)  # programs share these files
target_link_libraries(xvm_real_cluster PUBLIC xvm_real_histories GTest::gtest GTest::gmock)

# xvm_real_cluster_test(NAME NODES TIMEOUT_S SOURCE...). All but a few are labelled "long": ci/test
# runs them with --long only.
function(xvm_real_cluster_test name nodes timeout_s)
  xvm_node_test_program(${name} SOURCES ${ARGN} LINKS xvm_real_cluster)
  add_dependencies(${name} control_xvm control_xvm_killed xvm fake-rgm fake-cluster)
  string(REPLACE "_real_node_test" "" short ${name})
  add_test(NAME cluster.${short}.real_node
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_BINARY_DIR} "${nodes}" ${name})
  xvm_real_node_tests(cluster.${short}.real_node TIMEOUT_S ${timeout_s})
endfunction()

xvm_real_cluster_test(moves_real_node_test "A B" 900 moves_test.cpp)
xvm_real_cluster_test(rejoin_real_node_test "A B" 900 rejoin_test.cpp)
xvm_real_cluster_test(xvm_real_node_test "A B" 600 xvm_test.cpp)
xvm_real_cluster_test(three_nodes_real_node_test "A B C" 600 three_nodes_test.cpp)
xvm_real_cluster_test(three_nodes_faults_real_node_test "A B C" 1200 three_nodes_faults_test.cpp)
xvm_real_cluster_test(xvm_switch_real_node_test "A B C" 1200 xvm_switch_test.cpp)
xvm_real_cluster_test(tls_real_node_test "A B" 1800 tls_test.cpp)
xvm_real_cluster_test(admin_store_real_node_test "A B" 1800 admin_store_test.cpp)
xvm_real_cluster_test(daemons_real_node_test "A B" 1800 daemons_test.cpp)
xvm_real_cluster_test(administrators_real_node_test "A B" 1200 administrators_test.cpp)
xvm_real_cluster_test(failed_migrations_real_node_test "A B" 3000 failed_migrations_test.cpp)

# SUNW.gds is the type that lab.replay does not have; the other moves and rejoins it performs too.
add_test(NAME cluster.sunw_gds.real_node
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_BINARY_DIR} "A B" moves_real_node_test
          --gtest_filter=*SunwGds*)
xvm_real_node_tests(cluster.sunw_gds.real_node TIMEOUT_S 600)

set_tests_properties(
  cluster.moves.real_node cluster.rejoin.real_node cluster.three_nodes.real_node
  cluster.admin_store.real_node cluster.daemons.real_node cluster.administrators.real_node
  cluster.failed_migrations.real_node cluster.three_nodes_faults.real_node
  cluster.xvm_switch.real_node cluster.xvm.real_node cluster.tls.real_node
  PROPERTIES LABELS long)
xvm_real_cluster_test(lost_answers_real_node_test "A B" 2400 lost_answers_test.cpp)
xvm_real_cluster_test(migration_kills_real_node_test "A B" 2400 migration_kills_test.cpp)
# Longer than the last bytes of the copy take on a crowded machine.
set_tests_properties(cluster.lost_answers.real_node PROPERTIES
  ENVIRONMENT XVM_LAB_KEEPALIVE_COUNT=7)
set_tests_properties(cluster.lost_answers.real_node cluster.migration_kills.real_node
  PROPERTIES LABELS long)

# Called by hand, since the time that it takes is what counts.
add_test(NAME cluster.waiting_probe.real_node
  COMMAND ${PROJECT_SOURCE_DIR}/ci/node run A --
          ${CMAKE_CURRENT_SOURCE_DIR}/waiting_probe_test.sh ${CMAKE_BINARY_DIR}/bin)
xvm_real_node_tests(cluster.waiting_probe.real_node TIMEOUT_S 600)
set_tests_properties(cluster.waiting_probe.real_node PROPERTIES LABELS long)
