# xvm-scenarios writes the list in scenarios/README.md; scenarios_test performs
# all files and proves the page current.
xvm_room(ci_scenarios SOURCES catalogue.cpp
  spoiling.cpp
  LINKS xvm_sim_scenario)
xvm_tool(xvm-scenarios SOURCES xvm_scenarios.cpp
  LINKS xvm_ci_scenarios)
xvm_test(scenarios_test OPTIMISED SOURCES scenarios_test.cpp
  LINKS xvm_ci_scenarios xvm_sim_replay
  INPUTS scenarios scenarios/README.md docs/developers/design-2008.md fakes/node/migration_test.cpp
    fakes/pacemaker/recorded_migration_test.cpp fakes/pacemaker/recorded_nodes_test.cpp
    fakes/pacemaker/recorded_placement_test.cpp)
target_compile_definitions(scenarios_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
