# sim/scenario/: the scenario language as values, its words, parser and printer.
xvm_room(sim_scenario SOURCES
    words.cpp parse.cpp input_file.cpp reading.cpp read_phrase.cpp
  LINKS xvm_text xvm_model xvm_fakes xvm_fakes_rgm fmt::fmt)
xvm_test(sim_scenario_test SOURCES input_file_test.cpp page_test.cpp parse_test.cpp
  LINKS xvm_sim_scenario)
target_compile_definitions(sim_scenario_test PRIVATE XVM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

xvm_fuzzed(xvm_sim_scenario)
xvm_fuzzer(scenario SECONDS 3 SEEDS ${PROJECT_SOURCE_DIR}/scenarios
  SOURCES parse_fuzz.cpp LINKS xvm_sim_scenario)
