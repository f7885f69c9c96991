#!/usr/bin/python3
"""ci/benchmarks/records_in_cluster.py LAB CI RUNS LIMIT_MS: in a lab that is up, the guest 'ours'
with its claims in the cluster beside 'theirs' with its claims in a folder, both under
ocf:ha-xvm:guest. Each is moved, stopped and started in turn, and timed from the command. Prints
medians. Exit 0: without the folder nothing takes more than LIMIT_MS longer; 1: something does.
"""
import os
import sys
import time
from functools import partial
from statistics import median

from moves_in_cluster import WHO, Cluster, move, second_of_day, wait_for

ROWS = ("move until the guest runs on", "move until Pacemaker knows", "start until Pacemaker knows")


def order(cluster: Cluster, guest: str, role: str, operation: str) -> float:
    cluster.on_node("n1", "crm_resource", "--wait")
    cluster.mark()
    began = second_of_day()
    cluster.on_node("n1", "crm_resource", "--resource", guest, "--meta", "--set-parameter",
                    "target-role", "--parameter-value", role)
    return wait_for(operation, partial(cluster.told, operation, guest)) - began


def life(cluster: Cluster, guest: str) -> tuple[float, ...]:
    target = "n2" if cluster.place(guest) == "n1" else "n1"
    moved = move(cluster, guest, target, [])
    order(cluster, guest, "Stopped", "stop")
    started = order(cluster, guest, "Started", "start")
    wait_for("its boot", lambda: " tick " in cluster.news(cluster.console(target, guest)))
    time.sleep(1)
    return *moved, started


def main() -> int:
    runs, limit_ms = int(sys.argv[3]), int(sys.argv[4])
    cluster = Cluster(sys.argv[1], sys.argv[2])
    wait_for("the cluster is whole", cluster.is_whole)
    time.sleep(5)  # the guests boot
    lives = [[life(cluster, guest) for guest in WHO] for _ in range(runs + 1)][1:]
    worst = 0.0
    print(f"{'':<30}{'cluster':>9}{'folder':>10}{'difference':>12}")
    for row, words in enumerate(ROWS):
        without, with_folder = (1000 * median(run[who][row] for run in lives) for who in (0, 1))
        longer = without - with_folder
        worst = max(worst, longer)
        print(f"{words:<30}{without:6.0f} ms{with_folder:7.0f} ms{longer:+9.0f} ms  "
              f"{'good' if longer <= limit_ms else 'TOO SLOW'}")
    print(f"medians of {runs}; limit {limit_ms} ms; load average {os.getloadavg()[0]:.1f}")
    return 0 if worst <= limit_ms else 1


if __name__ == "__main__":
    sys.exit(main())
