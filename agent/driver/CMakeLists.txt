xvm_room(agent_driver
  SOURCES
    definition_copies.cpp
    definitions.cpp
    driver.cpp
    hypervisor_jobs.cpp migration_jobs.cpp
    job.cpp
    node_state.cpp
    production_jobs.cpp
  LINKS xvm_model xvm_records xvm_agent_config xvm_agent_hypervisor
        xvm_agent_store fmt::fmt Threads::Threads)

xvm_test(agent_driver_test
  SOURCES
    driver_test.cpp
    driver_time_test.cpp
  LINKS xvm_agent_driver)

xvm_test(agent_jobs_test
  SOURCES
    definition_copies_test.cpp
    definitions_test.cpp
    hypervisors_test.cpp
    node_state_test.cpp
    production_jobs_test.cpp
  LINKS xvm_agent_driver)
