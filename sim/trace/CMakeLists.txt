# What happens in a simulated run, as entries of the trace.
xvm_room(sim_record SOURCES recorder.cpp
  LINKS xvm_sim_timed xvm_trace fmt::fmt)

xvm_test(sim_record_test SOURCES recorder_test.cpp
  LINKS xvm_sim_record)

# sim/trace/: a recorded trace fed through the tables.
xvm_room(sim_retrace
  SOURCES retrace.cpp retraced_call.cpp
  LINKS xvm_model xvm_sim_scenario xvm_trace)

xvm_test(sim_retrace_test SOURCES retrace_test.cpp LINKS xvm_sim_retrace xvm_model_adversary)
target_compile_definitions(sim_retrace_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

xvm_fuzzed(xvm_json xvm_trace xvm_sim_retrace)
xvm_fuzzer(retrace SECONDS 3 SEEDS ${CMAKE_CURRENT_SOURCE_DIR}/seeds
  SOURCES retrace_fuzz.cpp LINKS xvm_sim_retrace)
