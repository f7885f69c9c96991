# xvm history: the records that nodes keep, and what they tell together.
xvm_room(agent_history
  SOURCES causes.cpp event_hooks.cpp history.cpp history_log.cpp history_page.cpp history_text.cpp
    request.cpp
  LINKS xvm_agent_config xvm_agent_store xvm_agent_process xvm_report_page xvm_text fmt::fmt
    nlohmann_json::nlohmann_json)
xvm_test(agent_history_test
  SOURCES event_hooks_test.cpp history_log_test.cpp history_test.cpp
  LINKS xvm_agent_history)
