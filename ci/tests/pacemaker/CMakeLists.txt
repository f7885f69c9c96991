# ocf:ha-xvm:guest on real nodes, called as Pacemaker would, beside Debian's VirtualDomain. Needs
# root and the lab's packages; skipped, with the reason, where ci/node cannot make nodes.
add_library(xvm_pacemaker_agents STATIC agents.cpp)
target_link_libraries(xvm_pacemaker_agents PUBLIC xvm_real_cluster)

function(xvm_agent_node_run name program timeout_s)
  add_test(NAME pacemaker.${name}.real_node
    COMMAND ${PROJECT_SOURCE_DIR}/ci/tests/real_cluster/run.sh ${CMAKE_BINARY_DIR} "A B"
            agent_${program}_real_node_test ${ARGN})
  xvm_real_node_tests(pacemaker.${name}.real_node TIMEOUT_S ${timeout_s})
endfunction()

# xvm_agent_node_test(NAME TIMEOUT_S SOURCE...)
function(xvm_agent_node_test name timeout_s)
  xvm_node_test_program(agent_${name}_real_node_test SOURCES ${ARGN} LINKS xvm_pacemaker_agents)
  add_dependencies(agent_${name}_real_node_test ocf_guest)
  xvm_agent_node_run(${name} ${name} ${timeout_s})
  set_tests_properties(pacemaker.${name}.real_node PROPERTIES LABELS long)
endfunction()

xvm_agent_node_test(moves 900 moves_test.cpp)
xvm_agent_node_test(ocft 900 ocft_test.cpp)
xvm_agent_node_test(side_by_side 1800 side_by_side_test.cpp side_by_side_stop_test.cpp)

# What every run of ci/test asks of them.
xvm_agent_node_run(conforms ocft 300 --gtest_filter=OcfTester.*)
xvm_agent_node_run(no_double_start side_by_side 300 --gtest_filter=ConfigurationLost.*)

# xvm_pacemaker_script_test(NAME TIMEOUT_S): NAME_test.sh, with a cluster of its own.
function(xvm_pacemaker_script_test name timeout_s)
  add_test(NAME pacemaker.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.sh)
  xvm_real_node_tests(pacemaker.${name} TIMEOUT_S ${timeout_s})
  set_tests_properties(pacemaker.${name} PROPERTIES
    LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
endfunction()

xvm_pacemaker_script_test(as_people_type 1800)
xvm_pacemaker_script_test(classic_pair 1200)
xvm_pacemaker_script_test(disk_fails 900)
xvm_pacemaker_script_test(drbd 900)
xvm_pacemaker_script_test(heartbeat 900)
xvm_pacemaker_script_test(held_guest 1800)
xvm_pacemaker_script_test(identity 2400)
xvm_pacemaker_script_test(kinds_of_guests 2400)
xvm_pacemaker_script_test(no_shared_folder 900)
xvm_pacemaker_script_test(post_copy 1200)
xvm_pacemaker_script_test(storage_wait 900)
xvm_pacemaker_script_test(take_over 1800)
xvm_pacemaker_script_test(uefi 1800)
xvm_pacemaker_script_test(waiting_monitor 900)
xvm_pacemaker_script_test(wrong_parameters 1800)

# What libvirt, QEMU, a file system or a peer refuses is told in their words, and the advice helps.
add_test(NAME pacemaker.true_reasons
  COMMAND ${PROJECT_SOURCE_DIR}/ci/node run A B -- ${CMAKE_CURRENT_SOURCE_DIR}/true_reasons_test.sh)
xvm_real_node_tests(pacemaker.true_reasons TIMEOUT_S 900)
set_tests_properties(pacemaker.true_reasons PROPERTIES
  LABELS long ENVIRONMENT XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin)
