# Hosts that boot, shut down and are upgraded under their guests (docs/manual/hosts.md).
xvm_lab_test(lab.hosts TIMEOUT_S 3600 COMMAND ci/tests/hosts/order_test.sh
  INPUTS ${xvm_cluster} ci/tests/hosts)

# What forbids two guests on one disk, whoever starts them.
xvm_lab_test(lab.disk_lock TIMEOUT_S 600 COMMAND ci/tests/hosts/disk_lock_test.sh)

# What the manual tells administrators of such hosts to type.
xvm_lab_test(lab.hosts_manual TIMEOUT_S 1800 COMMAND ci/tests/hosts/manual_test.sh
  LABELS inline-commands
  INPUTS ${xvm_package} ci/tests/manual.sh
    docs/manual/certificates.md docs/manual/nodes.md docs/manual/package.md)
