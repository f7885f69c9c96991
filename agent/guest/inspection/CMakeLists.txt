# What validate looks at on this node: host, domain, administrative folder, policies.
xvm_room(agent_inspection
  SOURCES
    competing_services.cpp
    domain_inspection.cpp
    inspection.cpp
  LINKS xvm_model xvm_agent_config xvm_agent_process xvm_agent_store xvm_agent_hypervisor fmt::fmt)

xvm_test(agent_inspection_test
  SOURCES
    competing_services_test.cpp
    domain_inspection_test.cpp
    inspection_test.cpp
  LINKS xvm_agent_inspection xvm_mock_hypervisor)
