#!/usr/bin/python3
"""ci/benchmarks/idle_cluster.py LAB: the CPU time of three nodes with 30 idle guests, beside
VirtualDomain. Each mean covers whole cycles of that agent's periodic checks: ours has one of an
hour. Exit 0: within the limit; 1: above; 2: something failed; 3: not possible here.
"""
import signal
import sys
import time

from cluster_cpu import Meter
from comparison import compare, load_average, print_heading
from jobs_in_cluster import cluster
from many_guests import IDLE, LIMITS, OURS, SETTLED_AFTER_S, THEIRS
from pacemaker_lab import LabError


def mean_cpu(folder: str, agent: str, seconds: int) -> float:
    with cluster(folder, agent, 30) as run:
        run.await_sweeps(SETTLED_AFTER_S)
        meter = Meter(run.lab.nodes.values())
        time.sleep(seconds)
        return meter.total()


def main() -> int:
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        ours, theirs = mean_cpu(sys.argv[1], OURS, 3600), mean_cpu(sys.argv[1], THEIRS, 300)
    except LabError as error:
        print(f"idle_cluster: {error}", file=sys.stderr)
        return 2
    print_heading()
    is_met = compare(IDLE, [ours], [theirs], LIMITS[IDLE], 1)
    print(load_average())
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
