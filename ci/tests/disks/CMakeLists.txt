# Snapshots, backups and edits meet drains and power loss (docs/developers/lab.md, "Guests with
# data").
xvm_lab_test(lab.disks TIMEOUT_S 3600 COMMAND ci/tests/disks/disks_test.sh
  INPUTS ${xvm_cluster} ci/tests/disks)
