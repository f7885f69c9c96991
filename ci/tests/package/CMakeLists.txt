# The package as an administrator has it: built, installed, used, upgraded, removed in a scratch
# root. Exit code 3: not possible here, with the reason.
xvm_long_test(package.life TIMEOUT_S 300
  COMMAND ci/tests/package/package_test.sh ${CMAKE_BINARY_DIR}
  INPUTS ci/tests/package ci/tests/manual.sh ci/tests/life/with_test_driver.sh
    docs/manual/package.md agent/package/records ${xvm_package} ${xvm_gds}
    ${CMAKE_BINARY_DIR}/sunwscxvm-${PROJECT_VERSION}-1.x86_64.rpm)

if(XVM_OPTIMISED)
  set(levels -O[23])
  if(XVM_LAB_BUILD)
    set(levels -O[1g])
  endif()
  xvm_long_test(package.hardening TIMEOUT_S 60 ENVIRONMENT XVM_BUILD=${CMAKE_BINARY_DIR}
    COMMAND ci/tests/package/hardening_test.sh ${levels}
    INPUTS ci/tests/package/checks.sh ci/tests/manual.sh ci/nodes/package.sh ${xvm_package})
  list(TRANSFORM xvm_programs PREPEND ${CMAKE_BINARY_DIR}/ OUTPUT_VARIABLE programs)
  xvm_long_test(package.old_glibc TIMEOUT_S 300
    COMMAND ci/tests/package/old_glibc_test.sh ${programs}
    INPUTS ci/tests/package/checks.sh ci/tests/manual.sh ${xvm_programs})
endif()
