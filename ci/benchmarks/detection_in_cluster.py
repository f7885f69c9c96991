#!/usr/bin/python3
"""ci/benchmarks/detection_in_cluster.py LAB CI RUNS: in a lab that is up ('ci/lab up'), the guest
'ours' under ocf:ha-xvm:guest beside 'theirs' under Debian's VirtualDomain.

In each run both meet the same misfortune at the same moment: the emulator is killed, the guest
powers itself off, its kernel panics. Timed from there: until Pacemaker has the monitor's result,
and until the start that follows is over, so that the guest boots anew. Prints medians, and how long
`virsh start` takes for the same guest, which no agent can go below. Exit 0: ours within KNOWN_MS
and OF_BARE_START; 1: slower; 2: something failed.
"""
import os
import re
import sys
import time
from functools import partial
from statistics import median

from moves_in_cluster import WHO, Cluster, Times, second_of_day, wait_for

KNOWN_MS, OF_BARE_START = 300, 1.3
RESULT = re.compile(r"^\w+ +\d+ (\d+):(\d+):([\d.]+) .*Result of (\w+) operation for (\w+) on "
                    r"\w+: (\w+)")
# What is typed on a console that was just opened gets lost: QEMU looks once a second for a reader.
TYPED = "exec 3>$(virsh ttyconsole ours) 4>$(virsh ttyconsole theirs); sleep 3; date +%s.%N; "
MISFORTUNES = {
    "emulator killed": "cd /run/libvirt/qemu; date +%s.%N; "
                       "kill -9 $(cat ours.pid) $(cat theirs.pid)",
    "powers itself off": TYPED + "echo off >&3; echo off >&4; sleep 1",
    "kernel panics": TYPED + "echo crash >&3; echo crash >&4; sleep 1",
}


BARE_STARTS = """
set -e
disk=$(virsh domblklist ours | awk '$1 == "vda" { print $2 }')
qemu-img convert -U -O qcow2 "$disk" "${disk%/*}/bare.qcow2"
virsh dumpxml --inactive ours | sed '/<uuid>/d; s/ours/bare/g' >/run/bare.xml
virsh define /run/bare.xml >/dev/null
for i in 1 2 3 4 5; do
  began=$(date +%s%N)
  virsh start bare >/dev/null
  echo $(($(date +%s%N) - began))
  virsh destroy bare >/dev/null
done
virsh undefine bare >/dev/null
"""


def bare_start_ms(cluster: Cluster, node: str) -> float:
    done = cluster.on_node(node, "sh", "-c", BARE_STARTS)
    if done.returncode != 0:
        sys.exit(f"detection_in_cluster: virsh start: {done.stderr.strip()}")
    return median(int(line) for line in done.stdout.split()) / 1e6


def results(cluster: Cluster, node: str, guest: str) -> list[tuple[float, str, str]]:
    """[(second of the day, operation, 'ok' or what else)] since the mark"""
    log = cluster.nodes[node].folder + "/cluster-log/pacemaker.log"
    found = (RESULT.match(line) for line in cluster.news(log).splitlines())
    return [(int(m[1]) * 3600 + int(m[2]) * 60 + float(m[3]), m[4], m[6])
            for m in found if m and m[5] == guest]


def recovery(cluster: Cluster, node: str, guest: str) -> tuple[float, float] | None:
    """(when Pacemaker knew, when the guest was started anew); None: not yet"""
    known = [at for at, what, end in results(cluster, node, guest)
             if what == "monitor" and end != "ok"]
    started = [at for at, what, end in results(cluster, node, guest)
               if what == "start" and end == "ok"]
    return (known[0], started[0]) if known and started else None


def one_run(cluster: Cluster, node: str, misfortune: str, times: Times) -> None:
    wait_for("both guests tick", lambda: all(cluster.nodes[node].last_tick(g) for g in WHO))
    time.sleep(4)  # the monitor that is waited for is over, the next one listens
    cluster.mark()
    done = cluster.on_node(node, "sh", "-c", MISFORTUNES[misfortune])
    if done.returncode != 0:
        sys.exit(f"detection_in_cluster: {misfortune}: {done.stderr.strip()}")
    began = second_of_day(float(done.stdout))
    for guest in WHO:
        known, started = wait_for(f"{guest}: {misfortune}",
                                  partial(recovery, cluster, node, guest))
        times[misfortune, guest].append((known - began, started - began))


def main() -> int:
    lab, ci, runs = sys.argv[1], sys.argv[2], int(sys.argv[3])
    cluster = Cluster(lab, ci)
    node = sorted(cluster.nodes)[0]
    times: Times = {(what, guest): [] for what in MISFORTUNES for guest in WHO}
    for _ in range(runs):
        for misfortune in MISFORTUNES:
            one_run(cluster, node, misfortune, times)
    good, bare_ms = True, bare_start_ms(cluster, node)
    started_ms = round(OF_BARE_START * bare_ms)
    print(f"{'':<44}{'ours':>9}{'VirtualDomain':>15}")
    for misfortune in MISFORTUNES:
        for part, (words, limit_ms) in enumerate((("until Pacemaker knows", KNOWN_MS),
                                                  ("until it boots anew", started_ms))):
            ours, theirs = (1000 * median(pair[part] for pair in times[misfortune, guest])
                            for guest in WHO)
            good = good and ours <= limit_ms
            print(f"{misfortune + ', ' + words:<44}{ours:6.0f} ms{theirs:12.0f} ms"
                  f"  {'good' if ours <= limit_ms else 'TOO SLOW'}: limit {limit_ms} ms")
    print(f"{'virsh start alone':<44}{bare_ms:6.0f} ms")
    load = " ".join(f"{load:.1f}" for load in os.getloadavg())
    print(f"medians of {runs}; load average {load}")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
