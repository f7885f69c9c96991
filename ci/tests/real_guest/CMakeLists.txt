xvm_lab_test(lab.real_guest TIMEOUT_S 3600
  COMMAND ci/tests/real_guest/real_guest_test.sh INPUTS ${xvm_cluster} ci/tests/real_guest)
