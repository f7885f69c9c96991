xvm_room(trace
  SOURCES codec.cpp
  LINKS xvm_json xvm_text fmt::fmt nlohmann_json::nlohmann_json)
xvm_room(step_text SOURCES step_text.cpp LINKS xvm_model xvm_trace)

xvm_test(trace_test
  SOURCES codec_test.cpp entry_test.cpp reader_test.cpp wire_format_test.cpp
  LINKS xvm_trace)
xvm_test(step_text_test SOURCES step_text_test.cpp LINKS xvm_step_text)

xvm_fuzzer(trace SECONDS 2 SOURCES reader_fuzz.cpp LINKS xvm_trace)
