# ha-xvm: a high-availability resource agent for KVM and Xen virtual machines.
cmake_minimum_required(VERSION 3.25)
project(ha-xvm VERSION 1.2.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_LINK_DEPENDS_NO_SHARED ON)  # a changed library is no reason to link its users again
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib)

option(XVM_SANITIZE "Build with address and undefined-behaviour sanitizers" OFF)
option(XVM_UNIT_TESTS "Build all tests, not only those that an optimised build does better" ON)
option(XVM_WHOLE_TEST_PROGRAMS "Run each test program as a whole: faster, fewer names" OFF)
option(XVM_COVERAGE "Count the lines that run (clang)" OFF)
option(XVM_BENCHMARKS "Build the benchmarks" ON)
option(XVM_LAB_BUILD "Optimise less, to compile sooner: a package for tests only" OFF)

# XVM_OPTIMISED: the presets release and lab. XVM_SHIPPED: release alone.
set(XVM_OPTIMISED OFF)
set(XVM_SHIPPED OFF)
if(CMAKE_BUILD_TYPE MATCHES "^(RelWithDebInfo|Release)$" AND NOT XVM_SANITIZE AND NOT XVM_COVERAGE)
  set(XVM_OPTIMISED ON)
  if(NOT XVM_LAB_BUILD)
    set(XVM_SHIPPED ON)
  endif()
endif()

find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(GTest REQUIRED)
find_package(Threads REQUIRED)
find_package(pugixml REQUIRED)
# Debian has it as an archive too: what is shipped needs no library of it.
set_target_properties(pugixml::pugixml PROPERTIES INTERFACE_LINK_LIBRARIES pugixml::static)

enable_testing()
include(GoogleTest)

include(cmake/compiler_cache.cmake)
include(cmake/warnings.cmake)
include(cmake/hardening.cmake)
include(cmake/long_tests.cmake)
include(cmake/rooms.cmake)
include(cmake/fuzzers.cmake)

add_subdirectory(model)
add_subdirectory(fakes)
add_subdirectory(sim)
add_subdirectory(agent)
add_subdirectory(cockpit)
add_subdirectory(proptests)
add_subdirectory(ci)

# Only tests that are too slow under the sanitizers use these; they run in preset release.
if(XVM_SANITIZE)
  set_target_properties(xvm-coverage xvm-flaws PROPERTIES EXCLUDE_FROM_ALL TRUE)
endif()

# This test replaces read(2), which the hardened library may call by another name.
if(XVM_OPTIMISED)
  target_link_options(agent_plugin_test PRIVATE LINKER:--defsym=__read_chk=read)
endif()
