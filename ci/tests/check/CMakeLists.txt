# The prediction of xvm check against real failovers (docs/manual/check.md).
xvm_lab_test(lab.check TIMEOUT_S 7200 COMMAND ci/tests/check/prediction_test.sh
  INPUTS ${xvm_cluster} ci/tests/check)
