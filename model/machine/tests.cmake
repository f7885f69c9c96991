# Whole machines: against adversaries, as snapshots, without allocations, and how fast.
set(machine ${PROJECT_SOURCE_DIR}/model/machine)

xvm_room(model_adversary
  SOURCES
    ${machine}/testing/walk.cpp
    ${machine}/testing/conduct.cpp
  LINKS xvm_model_samples)

xvm_test(model_adversary_test OPTIMISED
  SOURCES
    ${machine}/walk_test.cpp
    ${machine}/exhaustive_test.cpp
    ${machine}/testing/narration.cpp
  LINKS xvm_model_adversary xvm_model_catalogue xvm_trace)

xvm_test(model_machine_test
  SOURCES
    ${machine}/conduct_test.cpp
    ${machine}/definition_elsewhere_test.cpp
    ${machine}/full_disk_test.cpp
    ${machine}/guest_dies_in_migration_test.cpp
    ${machine}/late_migration_test.cpp
    ${machine}/overtaken_start_test.cpp
    ${machine}/overtaken_stop_test.cpp
    ${machine}/reboot_gap_test.cpp
    ${machine}/refused_stop_test.cpp
    ${machine}/refused_target_test.cpp
    ${machine}/runner_test.cpp
    ${machine}/second_look_test.cpp
    ${machine}/snapshot_test.cpp
    ${machine}/stale_copy_test.cpp
    ${machine}/start_pays_debts_test.cpp
    ${machine}/stop_drains_test.cpp
    ${machine}/manual_migration_test.cpp
    ${machine}/unpaid_claim_test.cpp
  LINKS xvm_model_adversary xvm_model_catalogue)

# Alone in its program: it replaces the global operator new.
xvm_test(model_allocation_test OPTIMISED
  SOURCES ${machine}/step_allocation_test.cpp
  LINKS xvm_model_adversary)

if(XVM_BENCHMARKS)
  find_package(benchmark REQUIRED)
  xvm_program(model_step_bench
    SOURCES ${machine}/step_bench.cpp
    LINKS xvm_model_adversary benchmark::benchmark)
endif()
