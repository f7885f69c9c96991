# xvm history: the records that nodes keep, and what they tell together.
find_package(pugixml REQUIRED)
xvm_room(agent_history
  SOURCES causes.cpp event_hooks.cpp history.cpp history_log.cpp history_page.cpp history_text.cpp
  LINKS xvm_agent_store xvm_agent_process xvm_text pugixml::pugixml fmt::fmt)
xvm_test(agent_history_test
  SOURCES event_hooks_test.cpp history_log_test.cpp history_test.cpp
  LINKS xvm_agent_history)
