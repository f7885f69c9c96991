xvm_room(agent_driver
  SOURCES
    definition_jobs.cpp
    driver.cpp
    facts_ahead.cpp
    job.cpp
    hypervisor_jobs.cpp migration_jobs.cpp
    node_state.cpp
    production_jobs.cpp
    storage_jobs.cpp
  LINKS xvm_model xvm_records xvm_agent_config xvm_agent_definitions xvm_agent_hypervisor
        xvm_agent_storage xvm_agent_store fmt::fmt Threads::Threads)

xvm_test(agent_driver_test
  SOURCES
    driver_test.cpp
    driver_time_test.cpp
  LINKS xvm_agent_driver)

xvm_test(agent_jobs_test
  SOURCES
    facts_ahead_test.cpp
    hypervisors_test.cpp
    node_state_test.cpp
    production_jobs_test.cpp
  LINKS xvm_agent_driver xvm_mock_hypervisor)

find_package(spdlog REQUIRED)
xvm_room(agent_log
  SOURCES log.cpp log_sentences.cpp method_recorder.cpp reason_words.cpp
  LINKS xvm_agent_hypervisor xvm_trace xvm_text fmt::fmt)
# Compiled in: no other room sees it, and a node needs no library of it.
target_link_libraries(xvm_agent_log PRIVATE spdlog::spdlog_header_only)

xvm_test(agent_log_test
  SOURCES log_sentences_test.cpp method_recorder_test.cpp reason_words_test.cpp
  LINKS xvm_agent_log)
