# The manual's first page and its page on certificates, typed on three hosts.
xvm_lab_test(lab.quick_start TIMEOUT_S 2400 COMMAND ci/tests/quick_start/quick_start_test.sh
  INPUTS ${xvm_cluster} ci/tests/quick_start
    docs/manual/pacemaker.md docs/manual/certificates.md)
