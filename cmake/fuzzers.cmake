# libFuzzer targets of the sanitizers' build (clang), each with a bounded time in its ctest:
#   xvm_fuzzed(xvm_trace)                                    # its branches guide the fuzzers
#   xvm_fuzzer(retrace SECONDS 10 SEEDS ${dir} SOURCES retrace_fuzz.cpp LINKS xvm_sim_retrace)
# ci/test --long runs each twenty times as long.
set(XVM_FUZZERS OFF)
if(XVM_SANITIZE AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set(XVM_FUZZERS ON)
endif()

function(xvm_fuzzed)
  if(XVM_FUZZERS)
    foreach(room ${ARGN})
      # Unlike -fsanitize=fuzzer-no-link this goes with the precompiled headers.
      target_compile_options(${room} PRIVATE -fsanitize-coverage=inline-8bit-counters,pc-table)
    endforeach()
  endif()
endfunction()

function(xvm_fuzzer name)
  cmake_parse_arguments(ARG "" "SECONDS;SEEDS" "SOURCES;LINKS" ${ARGN})
  if(NOT XVM_FUZZERS)
    return()
  endif()
  xvm_program(${name}-fuzz SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  xvm_fuzzed(${name}-fuzz)
  target_link_options(${name}-fuzz PRIVATE -fsanitize=fuzzer)
  # What is found new stays in the build folder: the next run goes on from there.
  set(found ${CMAKE_BINARY_DIR}/fuzz/${name})
  file(MAKE_DIRECTORY ${found})
  set(words -seed=1 -timeout=20 -rss_limit_mb=1024 -print_final_stats=1
    -artifact_prefix=${found}- ${found} ${ARG_SEEDS})
  add_test(NAME fuzz.${name} COMMAND ${name}-fuzz -max_total_time=${ARG_SECONDS} ${words})
  set_tests_properties(fuzz.${name} PROPERTIES TIMEOUT 300)
  math(EXPR seconds "${ARG_SECONDS} * 20")
  xvm_long_test(fuzz.${name}.long TIMEOUT_S 300
    COMMAND bin/${name}-fuzz -max_total_time=${seconds} ${words} INPUTS ${ARG_SEEDS})
endfunction()
