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

# Headers of the language and of the test framework take most of the time of most files: compiled
# once. The sanitizers' build inlines nothing, so there their functions are a library as well.
function(xvm_precompile name flags)
  set(source ${CMAKE_BINARY_DIR}/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "")
  if(XVM_SANITIZE)
    add_library(${name} SHARED ${source})
    target_compile_options(${name} PRIVATE -fpch-codegen)
    set_source_files_properties(${source} PROPERTIES
      COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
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
set(xvm_computes xvm_model xvm_tables xvm_model_adversary xvm_fakes xvm_fakes_rgm xvm_sim_timed
  model_decisions_test)
function(xvm_compile name)
  if(NOT "TEST_PROGRAM" IN_LIST ARGN)
    xvm_harden(${name})
  endif()
  if(name MATCHES "^xvm_schedule")
    set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
  endif()
  if(name MATCHES "^(${xvm_waits})$" AND CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo
     AND NOT XVM_SANITIZE)
    target_compile_options(${name} PRIVATE -Og)
  endif()
  if(name IN_LIST xvm_computes AND XVM_SANITIZE)
    target_compile_options(${name} PRIVATE -O1)
    set_target_properties(${name} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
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
endfunction()

# A process for each test costs more than most tests, above all under the sanitizers. Parts, since
# some tests wait for clocks; what each test did is in results/ (ci/tools/test_results.py).
function(xvm_run_as_a_whole name)
  set(parts 4)
  foreach(part RANGE 1 ${parts})
    math(EXPR shard "${part} - 1")
    set(result ${CMAKE_BINARY_DIR}/results/${name}.${part}.xml)
    add_test(NAME whole.${name}.${part}
      COMMAND ${name} --gtest_brief=1 --gtest_output=xml:${result})
    set_tests_properties(whole.${name}.${part} PROPERTIES TIMEOUT 1200
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${parts};GTEST_SHARD_INDEX=${shard}")
  endforeach()
endfunction()

function(xvm_test_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE xvm_test_headers ${ARG_LINKS} GTest::gtest_main)
  target_precompile_headers(${name} REUSE_FROM xvm_test_headers)
  set_target_properties(${name} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  xvm_compile(${name} TEST_PROGRAM)
endfunction()

# OPTIMISED: it searches further, counts allocations or runs on real nodes in the optimised build,
# so ci/test --long runs it there too. All other tests run once there: under the sanitizers.
function(xvm_test name)
  cmake_parse_arguments(ARG "OPTIMISED" "" "SOURCES;LINKS" ${ARGN})
  xvm_test_program(${name} SOURCES ${ARG_SOURCES} LINKS ${ARG_LINKS})
  if(XVM_WHOLE_TEST_PROGRAMS)
    xvm_run_as_a_whole(${name})
  elseif(XVM_UNIT_TESTS OR ARG_OPTIMISED)
    gtest_discover_tests(${name} PROPERTIES TIMEOUT 400 DISCOVERY_TIMEOUT 60)
  else()
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL TRUE)
  endif()
endfunction()

# xvm_real_node_tests(NAME... TIMEOUT_S N): tests on real hypervisors. Their guests boot in seconds
# only when they need not share the processors with each other, so these tests take turns.
# Exit code 3 means "not possible on this machine": a skip, or a failure if configured with CI=true.
function(xvm_real_node_tests)
  cmake_parse_arguments(ARG "" "TIMEOUT_S" "" ${ARGN})
  set_tests_properties(${ARG_UNPARSED_ARGUMENTS} PROPERTIES
    TIMEOUT ${ARG_TIMEOUT_S} RESOURCE_LOCK real-nodes PROCESSORS 2 COST 1000)
  if(NOT "$ENV{CI}" STREQUAL "true")
    set_tests_properties(${ARG_UNPARSED_ARGUMENTS} PROPERTIES SKIP_RETURN_CODE 3)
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
