"""typical.py: the names in the cluster of 'ci/lab up --typical' (ci/cluster/typical.sh)."""
GUESTS = ("db", "app", "web", "replica", "legacy")
REAL_GUEST = "shop"  # with --real-guest
STARTS_AFTER = {"app": "db"}
FILESYSTEM = "images"
MOUNT_POINT = "/srv/cluster/images"
# What the header of a scenario can say about them (docs/developers/scenarios.md).
SCENARIO_OPTIONS = {"replica": "apart-from=db", "legacy": "failover=normal guest=hung"}
