# The release of a fenced host's locks, in seeded runs of its own.
xvm_test(sim_locks_test OPTIMISED SOURCES lock_world.cpp lock_world_test.cpp LINKS xvm_model)
