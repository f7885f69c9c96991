# What can be found out about each guest without changing anything.
xvm_room(agent_survey
  SOURCES
    cluster_sight.cpp
    failed_clones.cpp
    known_resources.cpp
    remarks.cpp
    survey.cpp
  LINKS xvm_agent_gds xvm_agent_placement)
xvm_test(agent_survey_test
  SOURCES
    cluster_sight_test.cpp
    failed_clones_test.cpp
    known_resources_test.cpp
    remarks_test.cpp
    survey_test.cpp
  LINKS xvm_agent_survey xvm_agent_status)
