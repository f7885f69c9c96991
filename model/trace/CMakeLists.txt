xvm_room(trace
  SOURCES codec.cpp step_text.cpp
  LINKS xvm_model xvm_json xvm_text fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(trace_test
  SOURCES codec_test.cpp entry_test.cpp reader_test.cpp wire_format_test.cpp
  LINKS xvm_trace)
xvm_test(step_text_test SOURCES step_text_test.cpp LINKS xvm_trace)

xvm_fuzzer(trace SECONDS 2 SOURCES reader_fuzz.cpp LINKS xvm_trace)

# The page that draws a trace or a history.
set(report ${CMAKE_CURRENT_SOURCE_DIR}/report)
set(scripts timeline axis lanes bars marks chart head moment events detail mouse history report)
list(TRANSFORM scripts PREPEND ${report}/)
list(TRANSFORM scripts APPEND .js)
list(JOIN scripts "," joined)
set(constants "report_html=${report}/report.html|report_css=${report}/report.css")
string(APPEND constants "|report_js=${joined}")
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/report_files.cpp)
add_custom_command(OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DOUT=${embedded} -DHEADER=model/trace/report_page.hpp
    -DNAMESPACE=xvm::trace
    "-DCONSTANTS=${constants}"
    -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
  DEPENDS ${report}/report.html ${report}/report.css ${scripts}
          ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
  VERBATIM)

# clang-tidy finds no file that was not made yet.
set_source_files_properties(${embedded} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

xvm_room(report_page SOURCES report_page.cpp ${embedded})
