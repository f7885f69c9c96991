# A report in a real browser: xvm-planted-run makes the trace, xvm-sim the report.
xvm_program(xvm-planted-run SOURCES planted_run.cpp LINKS xvm_sim_record)

add_test(NAME report.chromium
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/chromium_test.sh $<TARGET_FILE:xvm-sim>
          $<TARGET_FILE:xvm-planted-run> ${CMAKE_BINARY_DIR}/report)
# Every key waits for two frames, drawn without a graphics card: a second each on a busy machine.
set_tests_properties(report.chromium PROPERTIES TIMEOUT 600)
