xvm_room(sim_attendance SOURCES search.cpp tended_cluster.cpp LINKS xvm_build)
xvm_test(sim_attendance_test OPTIMISED SOURCES search_test.cpp LINKS xvm_sim_attendance)
