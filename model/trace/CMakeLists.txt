xvm_room(trace
  SOURCES codec.cpp step_text.cpp task_trace.cpp
  LINKS xvm_model xvm_json xvm_text fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(trace_test
  SOURCES codec_test.cpp entry_test.cpp reader_test.cpp task_trace_test.cpp wire_format_test.cpp
  LINKS xvm_trace)
xvm_test(step_text_test SOURCES step_text_test.cpp LINKS xvm_trace)

xvm_fuzzer(trace SECONDS 2 SOURCES reader_fuzz.cpp LINKS xvm_trace)
