# The exhaustive search over the simulated world, and a counting toy that other engines count too.
set(explorers)
foreach(world World21 World31 World32 PacemakerWorld32)
  configure_file(capacity.cpp.in ${world}.cpp @ONLY)
  list(APPEND explorers ${CMAKE_CURRENT_BINARY_DIR}/${world}.cpp)
endforeach()
xvm_room(sim_explore
  SOURCES testing/counting_toy.cpp exploration.cpp normal_form.cpp ${explorers}
  LINKS xvm_sim_record xvm_sim_replay xvm_sim_timed)
xvm_test(sim_search_test OPTIMISED SOURCES
    exploration_test.cpp normal_form_test.cpp search_test.cpp
  LINKS xvm_sim_explore)
if(NOT XVM_SANITIZE)
  # The small ones of the published bounds, with their exact numbers.
  xvm_long_test(proof.quick TIMEOUT_S 600 COMMAND ci/prove --quick --with $<TARGET_FILE:xvm-sim>
    INPUTS ci/tools/proofs bin/xvm-sim)
endif()

if(XVM_BENCHMARKS)
  xvm_program(toy_search SOURCES toy_search_bench.cpp LINKS xvm_sim_explore)
endif()
