# A report in a real browser: xvm-planted-run makes the trace, xvm-sim the report.
xvm_program(xvm-planted-run SOURCES planted_run.cpp LINKS xvm_sim_record)

# Every key waits for two frames, drawn without a graphics card: a second each on a busy machine.
xvm_long_test(report.chromium TIMEOUT_S 600
  COMMAND ci/tests/report/chromium_test.sh $<TARGET_FILE:xvm-sim> $<TARGET_FILE:xvm-planted-run>
          ${CMAKE_BINARY_DIR}/report
  INPUTS ci/tests/report bin/xvm-sim bin/xvm-planted-run)
