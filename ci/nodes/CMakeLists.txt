# The lab tests itself against real libvirt daemons; where that is not possible it says why and is
# skipped. It has its own lab folder, so it may run beside other tests that use nodes.
xvm_lab_test(lab.node TIMEOUT_S 240 COMMAND ci/nodes/node_test.sh)
