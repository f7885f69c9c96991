# The agent of Open HA Cluster.
xvm_room(agent_gds_program SOURCES control_program.cpp LINKS xvm_agent_gds)
xvm_program(control_xvm SOURCES control_xvm.cpp LINKS xvm_agent_gds_program)

# The registration script of the 2008 design (section 9): the program xvm_register.
xvm_room(agent_registration
  SOURCES
    cluster_registry.cpp
    registration.cpp
    registration_plan.cpp
    wanted_registration.cpp
  LINKS xvm_agent_config xvm_agent_control xvm_agent_gds xvm_agent_process xvm_command_line)
target_compile_definitions(xvm_agent_registration PRIVATE XVM_VERSION="${PROJECT_VERSION}")
xvm_program(xvm_register SOURCES xvm_register.cpp LINKS xvm_agent_registration)

xvm_test(agent_registration_files_test
  SOURCES config_template_test.cpp registration_file_test.cpp
  LINKS xvm_agent_config xvm_fakes_gds_commands)
target_compile_definitions(agent_registration_files_test
                           PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

# The real program over the fake cluster. These tests start thousands of processes: under the
# sanitizers a quarter of them shows the same.
xvm_test(agent_registration_test OPTIMISED PARTS 8 SANITIZED_PARTS 2
  SOURCES
    testing/registration.cpp
    real_control_test.cpp
    register_test.cpp
    repeat_test.cpp
    trouble_test.cpp
    wanted_registration_test.cpp
  LINKS xvm_agent_registration xvm_fake_cluster_fixture
  INPUTS agent/package/etc bin/control_xvm bin/xvm_register ${xvm_gds})
xvm_test(agent_registration_manual_test SOURCES testing/registration.cpp manual_test.cpp
  LINKS xvm_agent_registration xvm_fake_cluster_fixture)
foreach(test agent_registration_test agent_registration_manual_test)
  target_compile_definitions(${test} PRIVATE
    XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}" CONTROL_XVM="$<TARGET_FILE:control_xvm>")
  add_dependencies(${test} control_xvm xvm_register fake-cluster fake-rgm)
endforeach()
