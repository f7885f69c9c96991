# xvm-parameters writes what people read about parameters from the tables that check them.
xvm_tool(xvm-parameters SOURCES xvm_parameters.cpp LINKS xvm_agent_log xvm_agent_ocf)
add_test(NAME parameters.current COMMAND xvm-parameters --check ${PROJECT_SOURCE_DIR})
