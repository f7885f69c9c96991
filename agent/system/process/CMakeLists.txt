# One bounded subprocess without a shell, killed by its group; and PLUGIN_PROBE, which is one.
xvm_room(agent_process
  SOURCES
    command_run.cpp
    command_words.cpp
    duty.cpp
    plugin_run.cpp
  LINKS xvm_text fmt::fmt)

xvm_test(agent_process_test
  SOURCES
    command_run_test.cpp
    command_words_test.cpp
    duty_test.cpp
  LINKS xvm_agent_process)

# Apart from the others: it replaces kill(2), as they do.
xvm_test(agent_plugin_test SOURCES plugin_run_test.cpp LINKS xvm_agent_process)
