#!/usr/bin/python3
"""ci/benchmarks/records_in_cluster.py LAB CI RUNS LIMIT_MS: in a lab that is up, the guest 'ours'
with its claims in the cluster beside 'theirs' with its claims in a folder, both under
ocf:ha-xvm:guest. Each is moved, stopped and started in turn, and timed from the command. The
emulator's own start and copy vary by more than the limit and know of no claims: they are taken out.
Prints medians. Exit 0: without the folder the guest waits at most LIMIT_MS longer, else 1.
"""
import os
import sys
import time
from functools import partial
from statistics import median

from moves_in_cluster import WHO, Cluster, move, second_of_day, wait_for

ROWS = ("move until the guest runs on", "move until Pacemaker knows", "start until Pacemaker knows")
AFTERWARDS = 1  # this row has no limit


def order(cluster: Cluster, guest: str, role: str, operation: str) -> float:
    time.sleep(0.5)  # the last transition ends
    cluster.mark()
    began = second_of_day()
    cluster.on_node("n1", "crm_resource", "--resource", guest, "--meta", "--set-parameter",
                    "target-role", "--parameter-value", role)
    return wait_for(operation, partial(cluster.told, operation, guest)) - began


def logged(cluster: Cluster, node: str, guest: str, words: str) -> float:
    """Second of the day of the agent's last line with these words."""
    lines = cluster.on_node(node, "journalctl", "-t", "ha-xvm", "-o", "short-unix").stdout
    last = [line for line in lines.splitlines() if f"({guest}," in line and words in line][-1]
    return second_of_day(float(last.split()[0]))


def life(cluster: Cluster, guest: str) -> tuple[float, ...]:
    source, target = ("n1", "n2") if cluster.place(guest) == "n1" else ("n2", "n1")
    there, here = partial(logged, cluster, source, guest), partial(logged, cluster, target, guest)
    runs_on, is_known = move(cluster, guest, target, [])
    copying = there("resuming the guest on") - there("live migration from")
    order(cluster, guest, "Stopped", "stop")
    started = order(cluster, guest, "Started", "start")
    wait_for("its boot", lambda: " tick " in cluster.news(cluster.console(target, guest)))
    time.sleep(1)
    creating = here("success: started") - here("starting the guest on")
    return runs_on - copying, is_known - copying, started - creating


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
        verdict = "good" if longer <= limit_ms else "TOO SLOW"
        if row == AFTERWARDS:
            verdict = "the guest runs meanwhile"
        else:
            worst = max(worst, longer)
        print(f"{words:<30}{without:6.0f} ms{with_folder:7.0f} ms{longer:+9.0f} ms  {verdict}")
    print(f"medians of {runs}; limit {limit_ms} ms; load average {os.getloadavg()[0]:.1f}")
    return 0 if worst <= limit_ms else 1


if __name__ == "__main__":
    sys.exit(main())
