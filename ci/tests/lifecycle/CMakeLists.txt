# xvm protect, edit and release on a real cluster.
xvm_lab_test(lab.lifecycle TIMEOUT_S 2400 COMMAND ci/tests/lifecycle/lifecycle_test.sh
  INPUTS ${xvm_cluster})
