# The configuration file of a resource and the debug files.
xvm_room(agent_config
  SOURCES
    config.cpp
    config_error.cpp
    config_file.cpp
    debug_selection.cpp
    key_value_lines.cpp
    text_file.cpp
    node_names.cpp
    value_checks.cpp
  LINKS xvm_text fmt::fmt)

xvm_test(agent_config_test
  SOURCES
    config_file_test.cpp
    debug_selection_test.cpp
    value_checks_test.cpp
  LINKS xvm_agent_config)

xvm_fuzzed(xvm_agent_config)
xvm_fuzzer(config SECONDS 2 SEEDS ${CMAKE_CURRENT_SOURCE_DIR}/seeds
  SOURCES config_fuzz.cpp LINKS xvm_agent_config)
