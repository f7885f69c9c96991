# A room is a library with its tests beside the code:
#   xvm_room(model SOURCES a.cpp b.cpp LINKS fmt::fmt)       -> library xvm_model
#   xvm_test(model_claim_test SOURCES claim_test.cpp LINKS xvm_model)

add_library(xvm_test_build INTERFACE)
target_link_libraries(xvm_test_build INTERFACE xvm_build GTest::gtest GTest::gmock)
if(NOT XVM_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo)
  # Nobody debugs a test of the optimised build, and nobody measures one: what is shipped is
  # optimised, what asks it need not be.
  target_compile_options(xvm_test_build INTERFACE -g0 -O1)
endif()

# Optimises under the sanitizers. The precompiled headers serve, though they were read with -O0.
set(xvm_optimise_sanitized -O1 -Xclang -fno-validate-pch)

# Headers of the language and of the test framework take most of the time of most files: compiled
# once. The sanitizers' build inlines nothing, so there their functions are a library as well.
function(xvm_precompile name flags)
  set(source ${CMAKE_BINARY_DIR}/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "")
  if(XVM_SANITIZE)
    add_library(${name} SHARED ${source})
    target_compile_options(${name} PRIVATE -fpch-codegen)
    set_source_files_properties(${source} PROPERTIES
      COMPILE_OPTIONS "-Xclang;-building-pch-with-obj;${xvm_optimise_sanitized}")
    # Among them are some that nobody calls, and whose callees nobody has.
    target_link_options(${name} INTERFACE LINKER:--allow-shlib-undefined)
  else()
    add_library(${name} STATIC ${source})
  endif()
  # Compiled as its users are; the test framework is an archive, and theirs to link.
  target_link_libraries(${name} PRIVATE xvm_build INTERFACE ${flags})
  target_compile_options(${name} PRIVATE $<TARGET_PROPERTY:${flags},INTERFACE_COMPILE_OPTIONS>)
  target_compile_definitions(${name} PRIVATE
    $<TARGET_PROPERTY:${flags},INTERFACE_COMPILE_DEFINITIONS>)
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/cmake/)
  target_precompile_headers(${name} PRIVATE ${ARGN})
endfunction()
set(xvm_precompiled precompiled.hpp.in)
if(CMAKE_UNITY_BUILD)  # whoever edits a file at a time is told of an include that is missing
  list(APPEND xvm_precompiled precompiled_model.hpp.in)
endif()
xvm_precompile(xvm_headers xvm_build ${xvm_precompiled})
xvm_harden(xvm_headers)
xvm_precompile(xvm_test_headers xvm_test_build ${xvm_precompiled} precompiled_tests.hpp.in)

# Several files of a room are compiled as one (CMAKE_UNITY_BUILD), so names in their anonymous
# namespaces differ. Only the files of xvm_schedule stay apart: other programs have them as well.
#
# Tools and fakes that wait for files and people need not be as fast as the simulated world, and
# compile sooner with -Og. In preset lab that also holds for the agent, and for the search, which
# ci/test does not run.
set(xvm_waits xvm_fakes_gds.* xvm-[a-z]+ xvm_coverage xvm_sim_record xvm_sim_replay xvm_sim_retrace
  xvm_sim_scenario xvm_sim_view)
if(NOT XVM_SHIPPED)
  list(APPEND xvm_waits xvm_agent_.* xvm xvm_register xvm_toolstack control_xvm ocf_guest ppkssh
    xvm_command_line xvm_json xvm_records xvm_text xvm_trace)
endif()
if(XVM_LAB_BUILD)
  list(APPEND xvm_waits xvm_sim_explore)
endif()
list(JOIN xvm_waits | xvm_waits)
# Under the sanitizers little is optimised, for that takes longest; but these enumerate, search and
# simulate, which takes them four to eight times as long then.
set(xvm_computes xvm_model xvm_tables xvm_model_adversary xvm_model_identity xvm_text xvm_fakes
  xvm_fakes_rgm xvm_sim_timed model_decisions_test model_identity_test)
function(xvm_compile name)
  if(NOT "TEST_PROGRAM" IN_LIST ARGN)
    xvm_harden(${name})
  elseif(XVM_SANITIZE AND NOT name IN_LIST xvm_computes)
    # The same checks, by calls: less code to generate.
    target_compile_options(${name} PRIVATE -fsanitize-address-outline-instrumentation)
  endif()
  if(name MATCHES "^xvm_schedule")
    set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
  endif()
  if(name MATCHES "^(${xvm_waits})$" AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo
     AND NOT XVM_SANITIZE)
    target_compile_options(${name} PRIVATE -Og)
  elseif(name STREQUAL xvm_sim_explore AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo
         AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT XVM_SANITIZE)
    # ci/prove spends its time in many small functions.
    target_compile_options(${name} PRIVATE
      -O3 --param=inline-unit-growth=200 --param=max-inline-insns-auto=100)
  endif()
  if(name IN_LIST xvm_computes AND XVM_SANITIZE)
    list(JOIN xvm_optimise_sanitized " " words)
    target_compile_options(${name} PRIVATE "SHELL:${words}")
  endif()
endfunction()

# What is shipped has its rooms in it. With the sanitizers a program would grow to 100 MB so, and
# the whole build to 8 GB: there all programs share them.
set(xvm_kind_of_room STATIC)
if(XVM_SANITIZE)
  set(xvm_kind_of_room SHARED)
endif()

function(xvm_room name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  if(rapidcheck IN_LIST ARG_LINKS)  # Debian's archive of it fits into no shared library
    set(xvm_kind_of_room STATIC)
  endif()
  add_library(xvm_${name} ${xvm_kind_of_room} ${ARG_SOURCES})
  target_link_libraries(xvm_${name} PUBLIC xvm_headers ${ARG_LINKS})
  target_precompile_headers(xvm_${name} REUSE_FROM xvm_headers)
  xvm_compile(xvm_${name})
  # Binding calls within a library spares each process thousands of symbol lookups. But the planted
  # bugs of sim/flaws replace functions of these.
  if(XVM_SANITIZE AND NOT name MATCHES "^(model|fakes|sim_definitions)$")
    target_link_options(xvm_${name} PRIVATE LINKER:-Bsymbolic-functions)
  endif()
endfunction()

# A process for each test costs more than most tests, above all under the sanitizers. What each test
# did is in results/ (ci/tools/test_results.py).
function(xvm_run_as_a_whole name parts run_parts filter)
  # A program that is given no path and needs no other program depends only on itself.
  set(paths "$<FILTER:$<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>,INCLUDE,/|TARGET_FILE>")
  set(needed "$<TARGET_PROPERTY:${name},MANUALLY_ADDED_DEPENDENCIES>")
  set(is_closed "$<STREQUAL:${paths}$<FILTER:${needed},EXCLUDE,^xvm_test_headers$>,>")
  foreach(part RANGE 1 ${run_parts})
    math(EXPR shard "${part} - 1")
    set(result ${CMAKE_BINARY_DIR}/results/${name}.${part}.xml)
    add_test(NAME whole.${name}.${part} COMMAND_EXPAND_LISTS
      COMMAND "$<${is_closed}:${PROJECT_SOURCE_DIR}/ci/tools/unless_passed.sh;${result}>"
              $<TARGET_FILE:${name}> --gtest_brief=1 ${filter} --gtest_output=xml:${result})
    set_tests_properties(whole.${name}.${part} PROPERTIES TIMEOUT 1200
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${parts};GTEST_SHARD_INDEX=${shard}")
    if(parts GREATER 1)
      set_tests_properties(whole.${name}.${part} PROPERTIES COST 60)  # the longest begin first
    endif()
  endforeach()
endfunction()

# Support code that several test programs share, compiled once.
function(xvm_test_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_library(xvm_${name} STATIC EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(xvm_${name} PUBLIC xvm_test_headers ${ARG_LINKS})
  target_precompile_headers(xvm_${name} REUSE_FROM xvm_test_headers)
endfunction()
xvm_test_library(test_main SOURCES ${PROJECT_SOURCE_DIR}/ci/tests/test_main.cpp)

function(xvm_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE xvm_test_headers ${ARG_LINKS} xvm_test_main)
  target_precompile_headers(${name} REUSE_FROM xvm_test_headers)
  set_target_properties(${name} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  xvm_compile(${name} TEST_PROGRAM)
endfunction()

# OPTIMISED: it searches further or counts allocations in the optimised build, so ci/test --long
# runs it there too, with these INPUTS. All other tests run only under the sanitizers. There a slow
# program runs as PARTS processes, and of an OPTIMISED one maybe just SANITIZED_PARTS of them, or
# the tests of SANITIZED_FILTER.
function(xvm_test name)
  cmake_parse_arguments(ARG "OPTIMISED" "PARTS;SANITIZED_PARTS;SANITIZED_FILTER"
    "SOURCES;LINKS;INPUTS" ${ARGN})
  xvm_test_program(${name} SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  if(ARG_OPTIMISED AND XVM_OPTIMISED)
    xvm_long_test(optimised.${name} TIMEOUT_S 1200
      COMMAND tests/${name} --gtest_brief=1 INPUTS ${ARG_INPUTS})
  endif()
  if(XVM_WHOLE_TEST_PROGRAMS)
    list(APPEND ARG_PARTS 1)  # the defaults
    list(GET ARG_PARTS 0 parts)
    list(APPEND ARG_SANITIZED_PARTS ${parts})
    list(GET ARG_SANITIZED_PARTS 0 run_parts)
    list(TRANSFORM ARG_SANITIZED_FILTER PREPEND --gtest_filter=)
    xvm_run_as_a_whole(${name} ${parts} ${run_parts} "${ARG_SANITIZED_FILTER}")
  elseif(XVM_UNIT_TESTS)
    gtest_discover_tests(${name} PROPERTIES TIMEOUT 400 DISCOVERY_TIMEOUT 60)
  elseif(NOT ARG_OPTIMISED)
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL TRUE)
  endif()
endfunction()

# A test program that a script runs on real nodes. The sanitizers' build has none of those.
function(xvm_node_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  xvm_test_program(${name} SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ${XVM_SANITIZE})
endfunction()

function(xvm_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE xvm_headers ${ARG_LINKS})
  target_precompile_headers(${name} REUSE_FROM xvm_headers)
  xvm_compile(${name})
endfunction()

# xvm_tool(NAME ...): a program for developers. It prints XVM_VERSION for --version.
function(xvm_tool name)
  xvm_program(${name} ${ARGN})
  target_compile_definitions(${name} PRIVATE XVM_VERSION="${PROJECT_VERSION}")
endfunction()
