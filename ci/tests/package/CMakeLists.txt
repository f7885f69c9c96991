# The package as an administrator has it: built, installed, used, upgraded, removed in a scratch
# root. Exit code 3: not possible here, with the reason.
add_test(NAME package.life
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package_test.sh ${CMAKE_BINARY_DIR} ${CMAKE_CPACK_COMMAND})
set_tests_properties(package.life PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 300)

if(XVM_OPTIMISED)
  set(levels -O[23])
  if(XVM_LAB_BUILD)
    set(levels -O[1g])
  endif()
  add_test(NAME package.hardening COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hardening_test.sh ${levels})
  set_tests_properties(package.hardening PROPERTIES ENVIRONMENT XVM_BUILD=${CMAKE_BINARY_DIR})
endif()
