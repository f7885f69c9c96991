# The package as an administrator has it: built, installed, used, upgraded, removed in a scratch
# root. Exit code 3: not possible here, with the reason.
add_test(NAME package.life
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package_test.sh ${CMAKE_BINARY_DIR} ${CMAKE_CPACK_COMMAND})
set_tests_properties(package.life PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 300)
