#!/usr/bin/python3
"""ci/benchmarks/dirtying_guest.py LAB CI RUNS: the guests 'ours' and 'theirs' of dirtying_guest.sh
dirty their memory at a third of the link's rate, and migrate in turn.

Exit 0: the pause and the total time are within their targets; 1: one is not; 2: something failed.
"""
import sys

from comparison import compare, load_average, print_heading
from moves_in_cluster import WHO, Cluster, move, wait_for


def main() -> int:
    cluster, runs = Cluster(sys.argv[1], sys.argv[2]), int(sys.argv[3])
    pauses: dict[str, list[float]] = {guest: [] for guest in WHO}
    totals: dict[str, list[float]] = {guest: [] for guest in WHO}
    wait_for("the cluster is whole", cluster.is_whole)
    for _ in range(runs + 1):  # the first warms caches and does not count
        for guest in WHO:
            target = next(name for name in cluster.nodes if name != cluster.place(guest))
            totals[guest].append(move(cluster, guest, target, pauses[guest])[0])
    print_heading()
    met = [compare("pause, s", pauses["ours"][1:], pauses["theirs"][1:], 0.8, 3),
           compare("until the guest runs on, s", totals["ours"][1:], totals["theirs"][1:], 1.2, 2)]
    print(f"{runs} migrations each; {load_average()}")
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
