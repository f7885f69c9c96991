# The program of production and the tables of the simulator, held against each other.
xvm_test(control_xvm_trace_test SOURCES control_xvm_trace_test.cpp
  LINKS xvm_sim_retrace xvm_agent_process)
target_compile_definitions(control_xvm_trace_test PRIVATE CONTROL_XVM="$<TARGET_FILE:control_xvm>")
add_dependencies(control_xvm_trace_test control_xvm)
