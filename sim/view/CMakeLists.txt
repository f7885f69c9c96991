# What people see of a trace: columns, diagrams, and a report that is one HTML file.
set(report ${CMAKE_CURRENT_SOURCE_DIR}/report)
set(scripts timeline axis lanes bars marks chart head moment events detail mouse report)
list(TRANSFORM scripts PREPEND ${report}/)
list(TRANSFORM scripts APPEND .js)
list(JOIN scripts "," joined)
set(constants "report_html=${report}/report.html|report_css=${report}/report.css")
string(APPEND constants "|report_js=${joined}")
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/report_files.cpp)
add_custom_command(OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DOUT=${embedded} -DHEADER=sim/view/views.hpp
    -DNAMESPACE=xvm::sim::view
    "-DCONSTANTS=${constants}"
    -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
  DEPENDS ${report}/report.html ${report}/report.css ${scripts}
          ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
  VERBATIM)

# clang-tidy finds no file that was not made yet.
set_source_files_properties(${embedded} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

xvm_room(sim_view
  SOURCES timeline.cpp trace_files.cpp diagrams.cpp columns.cpp fact_text.cpp
          ${embedded}
  LINKS xvm_sim_scenario xvm_trace fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(sim_view_test
  SOURCES timeline_test.cpp golden_test.cpp page_test.cpp trace_files_test.cpp
  LINKS xvm_sim_view)
target_compile_definitions(sim_view_test PRIVATE
  XVM_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/golden")
