# ppkssh: the plugin probe that asks a guest over ssh.
xvm_room(agent_ssh_probe
  SOURCES
    answer.cpp
    guest_probe.cpp
    probe_order.cpp
  LINKS xvm_agent_process xvm_command_line fmt::fmt)
target_compile_definitions(xvm_agent_ssh_probe PRIVATE XVM_VERSION="${PROJECT_VERSION}")

xvm_program(ppkssh SOURCES ppkssh.cpp LINKS xvm_agent_ssh_probe)

xvm_test(agent_ssh_probe_test
  SOURCES
    answer_test.cpp
    guest_probe_test.cpp
    probe_order_test.cpp
  LINKS xvm_agent_ssh_probe)

# Each test starts an sshd of its own on a loopback port, and ends it.
add_library(xvm_real_sshd STATIC testing/real_sshd.cpp)
target_link_libraries(xvm_real_sshd PUBLIC xvm_build xvm_agent_process GTest::gtest)
xvm_test(agent_real_sshd_test PARTS 2 SOURCES real_sshd_test.cpp LINKS xvm_real_sshd)
target_compile_definitions(agent_real_sshd_test PRIVATE PPKSSH="$<TARGET_FILE:ppkssh>")
add_dependencies(agent_real_sshd_test ppkssh)
