xvm_room(text SOURCES foreign_text.cpp typed_values.cpp LINKS fmt::fmt)
find_package(CLI11 REQUIRED)
xvm_room(command_line SOURCES command_line.cpp LINKS CLI11::CLI11)
xvm_test(text_test SOURCES command_line_test.cpp foreign_text_test.cpp typed_values_test.cpp
  LINKS xvm_text xvm_command_line)

xvm_fuzzed(xvm_text)
xvm_fuzzer(text SECONDS 3 SOURCES foreign_text_fuzz.cpp LINKS xvm_text)

xvm_room(json
  SOURCES json.cpp
  LINKS xvm_text fmt::fmt nlohmann_json::nlohmann_json)

xvm_test(json_test
  SOURCES json_test.cpp strict_json_test.cpp
  LINKS xvm_json)
