# The hypervisor port in production: libvirt's C API, and /proc as the second witness.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(LIBVIRT REQUIRED IMPORTED_TARGET libvirt>=8.9 libvirt-qemu)
find_package(pugixml REQUIRED)

xvm_room(agent_hypervisor
  SOURCES
    definition_facts.cpp
    dirty_rate.cpp
    emulator.cpp
    emulator_access.cpp
    host_needs.cpp
    host_ties.cpp
    job_wait.cpp
    libvirt_conf.cpp
    libvirt_connection.cpp
    libvirt_hypervisor.cpp
    libvirt_migrate.cpp
    libvirt_migration_facts.cpp
    libvirt_observe.cpp
    libvirt_off_reason.cpp
    libvirt_snapshots.cpp
    node_lacks.cpp
    node_probe.cpp
    pending_changes.cpp
    rbd_image.cpp
    selinux_booleans.cpp
    service_call.cpp
    tcp_endpoints.cpp
    watch.cpp
    migration_slots.cpp
    migration_stream.cpp
    watched_migration.cpp
    xl_config.cpp
  LINKS xvm_model xvm_agent_files PkgConfig::LIBVIRT pugixml::pugixml fmt::fmt Threads::Threads)

xvm_test_library(mock_hypervisor SOURCES testing/mock_hypervisor.cpp LINKS xvm_agent_hypervisor)

xvm_test(agent_hypervisor_test
  SOURCES
    definition_facts_test.cpp
    emulator_access_test.cpp
    emulator_test.cpp
    guest_agent_error_test.cpp
    host_needs_test.cpp
    dirty_rate_test.cpp
    host_ties_test.cpp
    job_wait_test.cpp
    libvirt_hypervisor_test.cpp
    libvirt_observe_test.cpp
    libvirt_off_reason_test.cpp
    libvirt_sharing_test.cpp
    libvirt_snapshots_test.cpp
    libvirt_conf_test.cpp
    libvirt_connection_test.cpp
    node_lacks_test.cpp
    node_probe_test.cpp
    pending_changes_test.cpp
    rbd_image_test.cpp
    selinux_booleans_test.cpp
    tcp_endpoints_test.cpp
    testing/silent_daemon.cpp
    silent_daemon_test.cpp
    watch_test.cpp
    migration_slots_test.cpp
    migration_stream_test.cpp
    watched_migration_test.cpp
    xl_config_test.cpp
  LINKS xvm_agent_hypervisor xvm_fakes xvm_mock_hypervisor)

xvm_fuzzed(xvm_agent_hypervisor)
xvm_fuzzer(xl_config SECONDS 2 SEEDS ${CMAKE_CURRENT_SOURCE_DIR}/seeds
  SOURCES xl_config_fuzz.cpp LINKS xvm_agent_hypervisor)

# The same sentences on the test driver, the fake and, under real_node_test.sh, a real QEMU node.
xvm_test(agent_hypervisor_contract_test OPTIMISED PARTS 2 SOURCES contract_test.cpp
  LINKS xvm_agent_hypervisor xvm_agent_toolstack xvm_fakes_toolstack
  INPUTS bin/fake-xen bin/xvm_toolstack)
target_compile_definitions(agent_hypervisor_contract_test PRIVATE
  FAKE_XEN="$<TARGET_FILE:fake-xen>" XVM_TOOLSTACK="$<TARGET_FILE:xvm_toolstack>")
add_dependencies(agent_hypervisor_contract_test fake-xen xvm_toolstack)

# Needs root and the lab's packages; skipped, with the reason, where ci/node cannot make nodes.
xvm_node_test_program(agent_hypervisor_real_node_test SOURCES real_node_test.cpp
  LINKS xvm_agent_hypervisor xvm_fakes)
xvm_lab_test(agent.hypervisor.real_node TIMEOUT_S 1800
  COMMAND agent/hypervisor/real_node_test.sh ${PROJECT_SOURCE_DIR}/ci/node
          $<TARGET_FILE:agent_hypervisor_contract_test>
          $<TARGET_FILE:agent_hypervisor_real_node_test>
  INPUTS tests/agent_hypervisor_contract_test tests/agent_hypervisor_real_node_test)

add_subdirectory(xen)
