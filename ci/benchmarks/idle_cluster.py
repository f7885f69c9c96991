#!/usr/bin/python3
"""ci/benchmarks/idle_cluster.py LAB MINUTES: the CPU time of three nodes with 30 idle guests in
each minute after their start, beside VirtualDomain. Our periodic checks have a cycle of an hour,
and begin at once, so a shorter run overstates our mean.
Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import signal
import sys
import time
from statistics import mean

from cluster_cpu import Meter
from comparison import compare, load_average, print_heading
from jobs_in_cluster import cluster
from many_guests import OURS, THEIRS
from pacemaker_lab import LabError

THEIR_MINUTES = 3  # it has no cycle longer than its monitor's


def cpu_by_minute(folder: str, agent: str, minutes: int) -> list[float]:
    percents = []
    with cluster(folder, agent, 30) as run:
        for _ in range(minutes):
            meter = Meter(run.lab.nodes.values())
            time.sleep(60)
            percents.append(meter.total())
    print(f"{agent}, % of a CPU by minute:", *(f"{one:.1f}" for one in percents), flush=True)
    return percents


def main() -> int:
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        ours = cpu_by_minute(sys.argv[1], OURS, int(sys.argv[2]))
        theirs = [mean(cpu_by_minute(sys.argv[1], THEIRS, THEIR_MINUTES))]
    except LabError as error:
        print(f"idle_cluster: {error}", file=sys.stderr)
        return 2
    print_heading()
    met = [compare("mean, % of a CPU", [mean(ours)], theirs, 0.25, 1),
           compare("worst minute, % of a CPU", [max(ours)], theirs, 1.0, 1)]
    print(load_average())
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
