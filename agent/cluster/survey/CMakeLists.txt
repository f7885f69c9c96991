# What can be found out about each guest without changing anything.
xvm_room(agent_survey
  SOURCES
    cluster_sight.cpp
    failed_clones.cpp
    guest_problems.cpp
    host_problems.cpp
    known_resources.cpp
    problem.cpp
    survey.cpp
  LINKS xvm_agent_gds xvm_agent_placement)
xvm_test(agent_survey_test
  SOURCES
    cluster_sight_test.cpp
    failed_clones_test.cpp
    guest_problems_test.cpp
    host_problems_test.cpp
    known_resources_test.cpp
    survey_test.cpp
  LINKS xvm_agent_survey xvm_agent_status)
