# What people see of a trace: columns, diagrams, and a report that is one HTML file.
xvm_room(sim_view
  SOURCES timeline.cpp trace_files.cpp diagrams.cpp columns.cpp fact_text.cpp
  LINKS xvm_sim_scenario xvm_trace xvm_report_page fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(sim_view_test
  SOURCES timeline_test.cpp golden_test.cpp page_test.cpp trace_files_test.cpp
  LINKS xvm_sim_view)
target_compile_definitions(sim_view_test PRIVATE
  XVM_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/golden")
