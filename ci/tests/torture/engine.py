"""ci/tests/torture/engine.py: the cluster manager that a torture asks: one of two."""
from under_gds import ResourceGroupManager
from under_pacemaker import Pacemaker

Engine = ResourceGroupManager | Pacemaker
