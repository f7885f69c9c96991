# Xen's command-line toolstack, xl or xm, behind the hypervisor port, on this node and by ssh.
xvm_room(agent_toolstack
  SOURCES
    serve.cpp
    domain0_hypervisor.cpp
    listed_domain.cpp
    remote_toolstack.cpp
    tool_output.cpp
    toolstack_command.cpp
    toolstack_hypervisor.cpp
    toolstack_migrate.cpp
  LINKS xvm_json xvm_agent_hypervisor xvm_agent_process xvm_agent_files xvm_agent_config
        fmt::fmt)

xvm_program(xvm_toolstack SOURCES xvm_toolstack.cpp LINKS xvm_agent_toolstack xvm_command_line)
target_compile_definitions(xvm_toolstack PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_test(agent_toolstack_test PARTS 2
  SOURCES
    domain0_hypervisor_test.cpp
    listed_domain_test.cpp
    migration_test.cpp
    parsing_test.cpp
    remote_toolstack_test.cpp
    toolstack_command_test.cpp
    toolstack_hypervisor_test.cpp
  LINKS xvm_agent_toolstack xvm_fakes_toolstack xvm_mock_hypervisor)
target_compile_definitions(agent_toolstack_test PRIVATE
  FAKE_XEN="$<TARGET_FILE:fake-xen>" XVM_TOOLSTACK="$<TARGET_FILE:xvm_toolstack>")
add_dependencies(agent_toolstack_test fake-xen xvm_toolstack)

# control_xvm itself, alone and under the fake Resource Group Manager.
xvm_test(agent_toolstack_control_xvm_test PARTS 2
  SOURCES control_xvm_test.cpp
  LINKS xvm_agent_toolstack xvm_fakes_toolstack xvm_fake_cluster_fixture)
target_compile_definitions(agent_toolstack_control_xvm_test PRIVATE
  FAKE_XEN="$<TARGET_FILE:fake-xen>" XVM_TOOLSTACK="$<TARGET_FILE:xvm_toolstack>"
  CONTROL_XVM="$<TARGET_FILE:control_xvm>"
  CLUSTER_COMMANDS="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/fake-cluster-commands")
add_dependencies(agent_toolstack_control_xvm_test fake-xen xvm_toolstack control_xvm fake-rgm)

# Runs on a real Domain-0 only: 'ci/xen-lab test'.
xvm_node_test_program(agent_toolstack_real_domain0_test
  SOURCES real_domain0_test.cpp real_domain0_moves_test.cpp
  LINKS xvm_agent_toolstack xvm_fakes_toolstack)
target_compile_definitions(agent_toolstack_real_domain0_test PRIVATE
  FAKE_XEN="$<TARGET_FILE:fake-xen>" XVM_TOOLSTACK="$<TARGET_FILE:xvm_toolstack>")
set_target_properties(agent_toolstack_real_domain0_test PROPERTIES UNITY_BUILD OFF)

xvm_fuzzed(xvm_agent_toolstack)
xvm_fuzzer(toolstack SECONDS 2 SOURCES listing_fuzz.cpp LINKS xvm_agent_toolstack)
