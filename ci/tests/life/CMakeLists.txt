# The demo with the program that was just built. Exit code 3: not possible here, with the reason.
set(demo ci/demo --program $<TARGET_FILE:control_xvm>)
set(inputs ci/demo ci/tests/life bin/control_xvm bin/xvm)
xvm_lab_test(demo.node TIMEOUT_S 300 COMMAND ${demo} --on node --only life INPUTS ${inputs})
xvm_lab_test(demo.cluster TIMEOUT_S 900
  COMMAND ${demo} --only cluster INPUTS ${inputs} ${xvm_cluster} bin/xvm-sim)
xvm_long_test(demo.test_driver TIMEOUT_S 300 COMMAND ${demo} --on test-driver INPUTS ${inputs})
# A check that cannot fail is none: each is seen failing, with programs that do wrong.
xvm_long_test(demo.can_fail TIMEOUT_S 300
  COMMAND ci/tests/life/demo_test.sh $<TARGET_FILE:control_xvm> INPUTS ${inputs})
