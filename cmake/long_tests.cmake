# The tests of ci/test --long, each with all that it reads or runs. It is repeated when one of these
# changes, and sees no other file of the checkout (CONTRIBUTING.md, "Long tests").
#
#   xvm_long_test(NAME TIMEOUT_S N COMMAND ... [INPUTS ...] [ALONE] [LABELS ...] [ENVIRONMENT ...])
#
# INPUTS: bin/X and tests/X of the build, else paths from the root of the checkout. The command's
# own file is one already. ALONE: it needs all processors.
function(xvm_long_test name)
  cmake_parse_arguments(ARG "ALONE" "TIMEOUT_S" "COMMAND;INPUTS;LABELS;ENVIRONMENT" ${ARGN})
  list(POP_FRONT ARG_COMMAND program)
  set(files ${program} ${ARG_INPUTS})
  list(TRANSFORM files PREPEND ${CMAKE_BINARY_DIR}/ REGEX "^(bin|tests)/")
  list(TRANSFORM files PREPEND ${PROJECT_SOURCE_DIR}/ REGEX "^[^/]")
  list(GET files 0 program)
  list(REMOVE_DUPLICATES files)
  set(processors 1)
  if(ARG_ALONE)
    set(processors 4)
  endif()
  # CTest lists no command whose program is not built yet.
  add_test(NAME ${name} COMMAND env ${program} ${ARG_COMMAND})
  set_tests_properties(${name} PROPERTIES
    LABELS "long;${ARG_LABELS}" REQUIRED_FILES "${files}" TIMEOUT ${ARG_TIMEOUT_S}
    PROCESSORS ${processors} ENVIRONMENT "XVM_PROGRAMS=${CMAKE_BINARY_DIR}/bin;${ARG_ENVIRONMENT}")
  # "Not possible on this machine": a skip, or a failure if configured with CI=true.
  if(NOT "$ENV{CI}" STREQUAL "true")
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 3)
  endif()
endfunction()

# The same for a test on real nodes. Under plain CTest these take turns.
function(xvm_lab_test name)
  if(NOT XVM_SANITIZE)
    xvm_long_test(${name} ${ARGN} INPUTS ci/node ci/nodes)
    set_tests_properties(${name} PROPERTIES RESOURCE_LOCK real-nodes)
  endif()
endfunction()

# Inputs that many tests have.
set(xvm_programs
  bin/control_xvm bin/guest bin/ppkssh bin/xvm bin/xvm_register bin/xvm_toolstack)
set(xvm_package bin completion debian etc events systemd xvm_config CMakeLists.txt packages.cmake)
list(TRANSFORM xvm_package PREPEND agent/package/)
list(APPEND xvm_package
  ${xvm_programs} ${CMAKE_BINARY_DIR}/SUNWscxvm_${PROJECT_VERSION}_amd64.deb)
set(xvm_cluster ci/lab ci/cluster ci/tests/manual.sh ${xvm_package})
set(xvm_gds bin/fake-rgm bin/fake-cluster bin/fake-cluster-commands)
