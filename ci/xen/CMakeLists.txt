# The scripts of ci/xen-lab without Xen. It needs no program of the build.
add_test(NAME lab.xen_scripts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/scripts_test.sh)
set_tests_properties(lab.xen_scripts PROPERTIES SKIP_RETURN_CODE 3 TIMEOUT 400)

# All labs of Xen are made in /var/tmp, so tests that run side by side need different names.
foreach(part pvh pv validate)
  xvm_lab_test(xen.${part} TIMEOUT_S 7200 ALONE ENVIRONMENT XVM_XEN_PARTS=${part}
    COMMAND ci/xen-lab --lab test-${part} test
    INPUTS ci/xen ${xvm_package}
      tests/agent_hypervisor_contract_test tests/agent_toolstack_real_domain0_test)
endforeach()
