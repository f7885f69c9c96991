# Each table is compiled twice: as a machine, and as rows to look at.
set(feeds)
set(rows)
foreach(name act migration probe reconcile settling shutdown start stop validate)
  string(SUBSTRING ${name} 0 1 initial)
  string(TOUPPER ${initial} initial)
  string(SUBSTRING ${name} 1 -1 rest)
  set(Name ${initial}${rest})
  configure_file(machine/feed.cpp.in feed_${name}.cpp @ONLY)
  configure_file(tables/rows.cpp.in rows_${name}.cpp @ONLY)
  list(APPEND feeds ${CMAKE_CURRENT_BINARY_DIR}/feed_${name}.cpp)
  list(APPEND rows ${CMAKE_CURRENT_BINARY_DIR}/rows_${name}.cpp)
endforeach()
# Five at a time: they share Boost's headers.
add_library(xvm_tables OBJECT ${feeds} jobs/job_table.cpp)
target_link_libraries(xvm_tables PRIVATE xvm_build xvm_msm)
set_target_properties(xvm_tables PROPERTIES UNITY_BUILD_BATCH_SIZE 5)
xvm_compile(xvm_tables)

xvm_room(model
  SOURCES
    definitions/ruling.cpp
    jobs/capacity.cpp
    jobs/change.cpp
    jobs/cleanup.cpp
    jobs/controller.cpp
    jobs/copy_turn.cpp
    jobs/drain.cpp
    jobs/evacuation.cpp
    jobs/guest_request.cpp
    jobs/hold_edit.cpp
    jobs/hold_review.cpp
    jobs/job_judgement.cpp
    jobs/lease.cpp
    jobs/leave.cpp
    jobs/look.cpp
    jobs/placement.cpp
    jobs/health_bans.cpp
    jobs/reboot.cpp
    jobs/rebalance.cpp
    jobs/reconnection.cpp
    jobs/request.cpp
    jobs/reservation.cpp
    jobs/snapshot.cpp
    jobs/storage_guard.cpp
    jobs/submission.cpp
    jobs/supervision.cpp
    placement/balance.cpp
    placement/capacity.cpp
    placement/fallback.cpp
    placement/overfill.cpp
    placement/priority.cpp
    placement/rule.cpp
    placement/stickiness.cpp
    methods/settling.cpp
    methods/examination.cpp
    methods/findings.cpp
    methods/health.cpp
    methods/migration_judgement.cpp
    methods/migration_progress.cpp
    methods/reconcile_judgement.cpp
    methods/start_judgement.cpp
    methods/time_plan.cpp
    methods/stop_judgement.cpp
    machine/runner.cpp
    machine/step.cpp
    node/dependency_hold.cpp
    node/evacuation.cpp
    node/heartbeat.cpp
    node/left_behind.cpp
    node/local_history.cpp
    node/permission.cpp
    node/stop_refusal.cpp
    storage/lock_release.cpp
    storage/power_off.cpp
    $<TARGET_OBJECTS:xvm_tables>
  LINKS xvm_msm)

xvm_room(model_catalogue
  SOURCES
    ${rows}
    tables/catalogue.cpp
    tables/job_rows.cpp
  LINKS xvm_model)
# Debug information of Boost.MSM would be 155 of the 157 MB of each program, for its names are long,
# and full information triples the time to compile. Headers that are precompiled with it cannot be
# used without.
target_compile_options(xvm_tables PRIVATE -g0)
target_compile_options(xvm_model_catalogue PRIVATE -g0)
set_target_properties(xvm_model_catalogue PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)

xvm_room(model_samples SOURCES machine/testing/samples.cpp LINKS xvm_model)

xvm_test(model_tables_test
  SOURCES
    tables/catalogue_test.cpp
    tables/testing/enumeration.cpp
    tables/enumeration_test.cpp
  LINKS xvm_model_catalogue xvm_model_samples)

xvm_test(model_definitions_test
  SOURCES definitions/ruling_test.cpp definitions/watching_test.cpp LINKS xvm_model)

xvm_test(model_lock_release_test SOURCES storage/lock_release_test.cpp LINKS xvm_model)
xvm_test(model_placement_test
  SOURCES
    placement/balance_test.cpp
    placement/capacity_test.cpp
    placement/fallback_test.cpp
    placement/overfill_test.cpp
    placement/priority_test.cpp
    placement/rule_test.cpp
    placement/start_order_test.cpp
    placement/stickiness_test.cpp
  LINKS xvm_model)

xvm_test(model_jobs_test
  SOURCES
    jobs/capacity_test.cpp
    jobs/cleanup_test.cpp
    jobs/controller_test.cpp
    jobs/evacuation_test.cpp
    jobs/guest_request_test.cpp
    jobs/hold_review_test.cpp
    jobs/job_table_test.cpp
    jobs/lease_test.cpp
    jobs/leave_test.cpp
    jobs/reboot_test.cpp
    jobs/request_test.cpp
    jobs/storage_guard_test.cpp
    jobs/supervision_test.cpp
  LINKS xvm_model)

include(machine/tests.cmake)
include(invariants/invariants.cmake)
include(methods/tests.cmake)

add_subdirectory(identity)
add_subdirectory(node)
add_subdirectory(records)
add_subdirectory(tables)
add_subdirectory(text)
add_subdirectory(trace)
