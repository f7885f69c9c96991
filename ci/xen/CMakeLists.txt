# The scripts of ci/xen-lab without Xen. It needs no program of the build.
add_test(NAME lab.xen_scripts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/scripts_test.sh)
set_tests_properties(lab.xen_scripts PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 400)
