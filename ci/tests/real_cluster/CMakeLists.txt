# control_xvm on real nodes under the fake RGM. Needs root and the lab's packages; skipped, with the
# reason, where ci/node cannot make nodes.
xvm_room(real_histories SOURCES histories.cpp LINKS fmt::fmt Threads::Threads)
add_library(xvm_real_cluster STATIC manual_certificates.cpp
  real_cluster.cpp switch_under_fault.cpp)
set_target_properties(xvm_real_cluster PROPERTIES UNITY_BUILD OFF)  # programs share these files
target_link_libraries(xvm_real_cluster PUBLIC xvm_real_histories GTest::gtest GTest::gmock)

# xvm_real_cluster_test(NAME NODES TIMEOUT_S SOURCE [OPTION OF xvm_lab_test...])
function(xvm_real_cluster_test name nodes timeout_s source)
  xvm_node_test_program(${name} SOURCES ${source} LINKS xvm_real_cluster)
  add_dependencies(${name} control_xvm control_xvm_killed xvm fake-rgm fake-cluster)
  string(REPLACE "_real_node_test" "" short ${name})
  xvm_lab_test(cluster.${short}.real_node TIMEOUT_S ${timeout_s} ${ARGN}
    COMMAND ci/tests/real_cluster/run.sh ${CMAKE_BINARY_DIR} "${nodes}" ${name}
    INPUTS tests/${name} tests/control_xvm_killed bin/control_xvm bin/xvm ${xvm_gds})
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
# Longer than the last bytes of the copy take on a crowded machine.
xvm_real_cluster_test(lost_answers_real_node_test "A B" 2400 lost_answers_test.cpp
  ENVIRONMENT XVM_LAB_KEEPALIVE_COUNT=7)
xvm_real_cluster_test(migration_kills_real_node_test "A B" 2400 migration_kills_test.cpp)

# Called by hand, since the time that it takes is what counts.
xvm_lab_test(cluster.waiting_probe.real_node TIMEOUT_S 600
  COMMAND ci/node run A -- ${CMAKE_CURRENT_SOURCE_DIR}/waiting_probe_test.sh ${CMAKE_BINARY_DIR}/bin
  INPUTS ci/tests/real_cluster/waiting_probe_test.sh bin/control_xvm bin/guest bin/xvm)
