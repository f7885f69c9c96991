# ocf:ha-xvm:guest on real nodes, called as Pacemaker would, beside Debian's VirtualDomain. Needs
# root and the lab's packages; skipped, with the reason, where ci/node cannot make nodes.
add_library(xvm_pacemaker_agents STATIC agents.cpp)
target_link_libraries(xvm_pacemaker_agents PUBLIC xvm_real_cluster)

# xvm_agent_node_test(NAME TIMEOUT_S SOURCE...)
function(xvm_agent_node_test name timeout_s)
  set(program agent_${name}_real_node_test)
  xvm_node_test_program(${program} SOURCES ${ARGN} LINKS xvm_pacemaker_agents)
  add_dependencies(${program} ocf_guest)
  xvm_lab_test(pacemaker.${name}.real_node TIMEOUT_S ${timeout_s}
    COMMAND ci/tests/real_cluster/run.sh ${CMAKE_BINARY_DIR} "A B" ${program}
    INPUTS tests/${program} bin/guest bin/xvm)
endfunction()

xvm_agent_node_test(moves 900 moves_test.cpp)
xvm_agent_node_test(ocft 900 ocft_test.cpp)
xvm_agent_node_test(side_by_side 1800 side_by_side_test.cpp side_by_side_stop_test.cpp)

# xvm_pacemaker_script_test(NAME TIMEOUT_S [INPUT...]): NAME_test.sh, with a cluster of its own.
function(xvm_pacemaker_script_test name timeout_s)
  xvm_lab_test(pacemaker.${name} TIMEOUT_S ${timeout_s}
    COMMAND ci/tests/pacemaker/${name}_test.sh INPUTS ${xvm_cluster} ${ARGN})
endfunction()

xvm_pacemaker_script_test(access 1800 ci/tests/pacemaker/two_node_steps.sh ci/tests/quick_start)
xvm_pacemaker_script_test(arrival 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(as_people_type 1800 ci/tests/pacemaker/situations.sh)
xvm_pacemaker_script_test(classic_pair 1200)
xvm_pacemaker_script_test(dependency_hold 2400 ci/tests/pacemaker/typical_steps.sh)
xvm_lab_test(pacemaker.dependency_hold.debian13 TIMEOUT_S 3000
  COMMAND ci/tests/pacemaker/dependency_hold_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(jobs 2400 ci/tests/pacemaker/typical_steps.sh)
xvm_lab_test(pacemaker.jobs.debian13 TIMEOUT_S 3000
  COMMAND ci/tests/pacemaker/jobs_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(allowed_reboot 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(unasked_reboots 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(failover_target 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(storage_rules 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(spared_guests 2400 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(last_hosts 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(turns 900)
xvm_pacemaker_script_test(disk_fails 900)
xvm_pacemaker_script_test(drbd 900 fakes/drbd docs/manual/drbd.md)
xvm_pacemaker_script_test(claim_migration 3600 ci/tests/pacemaker/two_node_steps.sh
  ci/tests/pacemaker/released_package.sh)
xvm_pacemaker_script_test(typical_upgrade 3600 ci/tests/pacemaker/typical_steps.sh
  ci/tests/pacemaker/released_package.sh)
xvm_pacemaker_script_test(everyday 4200 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(patching 3000 ci/tests/pacemaker/typical_steps.sh docs/manual/hosts.md
  ci/install)
xvm_pacemaker_script_test(heartbeat 900)
xvm_pacemaker_script_test(held_guest 1800)
xvm_pacemaker_script_test(history 1200)
xvm_pacemaker_script_test(identity 2400)
xvm_pacemaker_script_test(kinds_of_guests 2400 fakes/drbd docs/manual/drbd.md)
xvm_pacemaker_script_test(lease 2400 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(no_shared_folder 900 tests/agent_store_test)
xvm_pacemaker_script_test(post_copy 1200)
xvm_pacemaker_script_test(refused_stop 1500)
xvm_lab_test(pacemaker.refused_stop.debian13 TIMEOUT_S 2400
  COMMAND ci/tests/pacemaker/refused_stop_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install)
xvm_pacemaker_script_test(capacity 1800 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(protect_disks 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(making_room 1200)
xvm_pacemaker_script_test(typical_room 1800 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(left_behind 2400 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(slow_leave 2400 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(lost_source 900 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(storage_guard 900 ci/tests/pacemaker/typical_steps.sh
  ci/tests/pacemaker/lost_source_test.sh)
xvm_pacemaker_script_test(lost_quorum 900 ci/tests/pacemaker/typical_steps.sh)
xvm_pacemaker_script_test(placement 2400 ci/tests/pacemaker/typical_steps.sh ci/tests/manual.sh
  docs/manual/pacemaker.md)
xvm_lab_test(pacemaker.placement.debian13 TIMEOUT_S 3000
  COMMAND ci/tests/pacemaker/placement_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install ci/tests/pacemaker/typical_steps.sh
    ci/tests/manual.sh docs/manual/pacemaker.md)
xvm_pacemaker_script_test(rehearsal 1200)
xvm_pacemaker_script_test(settings 1800 ci/tests/pacemaker/two_node_steps.sh)
xvm_lab_test(pacemaker.settings.debian13 TIMEOUT_S 2400
  COMMAND ci/tests/pacemaker/settings_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(sick_hosts 2400 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(unwritable_state 1500 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(repeated_commands 1500 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(remote_acl 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(live_cib 1800 ci/tests/pacemaker/two_node_steps.sh tests/agent_crm_test)
xvm_lab_test(pacemaker.live_cib.debian13 TIMEOUT_S 2400
  COMMAND ci/tests/pacemaker/live_cib_test.sh --system debian13
  INPUTS ${xvm_cluster} ci/debian13 ci/install ci/tests/pacemaker/two_node_steps.sh
    tests/agent_crm_test)
xvm_pacemaker_script_test(stale_copy 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(ticket 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(true_faults 1200 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(storage_wait 900)
xvm_pacemaker_script_test(take_over 1800)
xvm_pacemaker_script_test(firmware_files 1500 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(uefi 2400 ci/tests/pacemaker/two_node_steps.sh)
xvm_pacemaker_script_test(waiting_monitor 900)
xvm_pacemaker_script_test(wrong_parameters 1800)

# What libvirt, QEMU, a file system or a peer refuses is told in their words, and the advice helps.
xvm_lab_test(pacemaker.true_reasons TIMEOUT_S 900
  COMMAND ci/node run A B -- ${CMAKE_CURRENT_SOURCE_DIR}/true_reasons_test.sh
  INPUTS ci/tests/pacemaker/true_reasons_test.sh bin/guest bin/xvm)
