# sim/: the simulated cluster, its seeded runs on a virtual clock, and the program xvm-sim.

xvm_room(sim_definitions
  SOURCES definitions/changes.cpp definitions/history.cpp definitions/stores.cpp
  LINKS xvm_model xvm_fakes)
xvm_room(sim_world
  SOURCES world/call.cpp world/formation.cpp world/protected_setup.cpp world/stop_refusal.cpp
  LINKS xvm_sim_definitions xvm_model xvm_model_invariants xvm_fakes xvm_fakes_pacemaker
        xvm_fakes_rgm fmt::fmt)
# A run is compiled for each capacity of a world.
set(courses)
foreach(world World33 World1664 PacemakerWorld33 PacemakerWorld1664)
  configure_file(timed/capacity.cpp.in timed/${world}.cpp @ONLY)
  list(APPEND courses ${CMAKE_CURRENT_BINARY_DIR}/timed/${world}.cpp)
endforeach()
xvm_room(sim_timed SOURCES timed/options.cpp timed/watched_copy.cpp
  ${courses}
  LINKS xvm_records xvm_sim_world)
xvm_program(xvm-sim SOURCES
    program/explore_command.cpp program/replay_command.cpp program/run_command.cpp
    program/simulator.cpp program/view_commands.cpp program/world_text.cpp program/xvm_sim.cpp
  LINKS xvm_sim_explore xvm_sim_record xvm_sim_replay xvm_sim_retrace xvm_sim_timed
        xvm_sim_view xvm_command_line)
target_compile_definitions(xvm-sim PRIVATE XVM_VERSION="${PROJECT_VERSION}")
# The linker keeps the first copy of each template function. That of a library which is compiled
# with -Og would slow the seeds down.
if(XVM_OPTIMISED)
  target_sources(xvm-sim PRIVATE $<TARGET_OBJECTS:xvm_sim_timed>)
endif()
# xvm-flaws takes all objects of this program but its main.
set_source_files_properties(program/xvm_sim.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

xvm_test(sim_timed_test OPTIMISED
  SOURCES timed/planted_test.cpp timed/run_test.cpp LINKS xvm_sim_timed)
xvm_test(sim_pacemaker_test OPTIMISED SOURCES timed/pacemaker_test.cpp LINKS xvm_sim_timed)
xvm_test(sim_pacemaker_world_test
  SOURCES
    world/cluster_pacemaker_test.cpp world/recovery_pacemaker_test.cpp world/reboots_test.cpp
  LINKS xvm_sim_world)
xvm_test(sim_world_test
  SOURCES
    world/call_test.cpp world/choices_test.cpp world/faults_test.cpp world/judge_test.cpp
    world/landing_test.cpp world/nodes_test.cpp
  LINKS xvm_sim_world)
# What can happen to a cluster, one by one.
xvm_test(sim_misfortune_test SOURCES timed/by_hand_test.cpp timed/misfortune_test.cpp
  LINKS xvm_sim_timed)
xvm_test(sim_clock_test
  SOURCES
    timed/agenda_test.cpp timed/options_test.cpp timed/rest_test.cpp
    world/cluster_test.cpp world/formation_test.cpp
  LINKS xvm_sim_timed)
# Alone in its program: it replaces the global operator new.
xvm_test(sim_allocation_test OPTIMISED SOURCES timed/run_allocation_test.cpp LINKS xvm_sim_timed)

# What the commands print. The sanitizers' build is too slow for these.
function(xvm_words_test command program)
  xvm_long_test(xvm_sim_${command}_words TIMEOUT_S 400
    COMMAND sim/program/${command}_words_test.sh $<TARGET_FILE:${program}>
    INPUTS sim/program/words_checks.sh bin/${program})
endfunction()
if(NOT XVM_SANITIZE)
  foreach(command replay run shrink view)
    xvm_words_test(${command} xvm-sim)
  endforeach()
  xvm_words_test(explore xvm-flaws)

  # Seeds of what `xvm protect` sets up, on every run of ci/test.
  xvm_long_test(seeds.pacemaker TIMEOUT_S 900
    COMMAND sim/program/seeds_test.sh $<TARGET_FILE:xvm-sim>
    INPUTS sim/program/excuses.txt bin/xvm-sim)
  xvm_long_test(seeds.health TIMEOUT_S 900 COMMAND bin/xvm-sim run --setup health --seeds 1..3000)
  xvm_long_test(seeds.placement TIMEOUT_S 900
    COMMAND bin/xvm-sim run --setup placement --seeds 1..3000)
  xvm_long_test(seeds.typical TIMEOUT_S 900 COMMAND bin/xvm-sim run --setup typical --seeds 1..1000)
endif()

if(XVM_BENCHMARKS)
  find_package(benchmark REQUIRED)
  xvm_program(sim_run_bench SOURCES timed/run_bench.cpp LINKS xvm_sim_timed benchmark::benchmark)
endif()

add_subdirectory(explore)
add_subdirectory(scenario)
add_subdirectory(replay)
add_subdirectory(trace)
add_subdirectory(view)
add_subdirectory(coverage)
add_subdirectory(flaws)
add_subdirectory(locks)
