# fakes/pacemaker: Corosync and Pacemaker as one pure function.
find_package(pugixml REQUIRED)
xvm_room(fakes_pacemaker SOURCES
    assignment.cpp step.cpp graph.cpp membership.cpp operations.cpp
    plan.cpp companions.cpp dependencies.cpp waits.cpp)

xvm_test(fakes_pacemaker_test
  SOURCES
    step_test.cpp failures_test.cpp recorded_migration_test.cpp recorded_nodes_test.cpp
    recorded_placement_test.cpp dependencies_test.cpp
  LINKS xvm_fakes_pacemaker)
xvm_test(fakes_pacemaker_oracle_test OPTIMISED
  SOURCES
    oracle_cib_test.cpp oracle_cluster_test.cpp oracle_graph_test.cpp oracle_test.cpp
    oracle_surprises_test.cpp oracle_typical_test.cpp
  LINKS xvm_fakes_pacemaker pugixml::pugixml)
xvm_test(fakes_pacemaker_walk_test OPTIMISED SOURCES random_walk_test.cpp LINKS xvm_fakes_pacemaker)
xvm_test(fakes_pacemaker_allocation_test OPTIMISED
  SOURCES allocation_test.cpp LINKS xvm_fakes_pacemaker)
