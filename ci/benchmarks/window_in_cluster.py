#!/usr/bin/python3
"""ci/benchmarks/window_in_cluster.py LAB CI RUNS LIMIT_MS: how long a change of a guest is known to
its own node alone. In a lab of three nodes that is up, 'ours' has its records in the cluster and
'theirs' in a directory. Each change is timed from the moment at which libvirt rewrote the domain's
file until the directory, or every other node that is up, has it: with all nodes, then with one
dead. VirtualDomain has no such thing to compare with. Exit 0: no change took longer than LIMIT_MS.
"""
import base64
import glob
import os
import sys
import threading
import time
from statistics import median

from moves_in_cluster import WHO, Cluster, wait_for

CHANGES = ("edit", "snapshot", "commit")


def text_of(path: str) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read()
    except FileNotFoundError:
        return b""


def stored(cluster: Cluster, guest: str, others: list[str]) -> list[bytes]:
    """The plain export in each place. It is written after the version."""
    if guest == "theirs":
        return [text_of(f"{cluster.lab}/shared/admin/{guest}/definition.xml")]
    return [base64.b64decode(text_of(path[:-3] + "base64")) for node in others
            for path in glob.glob(f"{cluster.lab}/nodes/{node}/etc/secrets/*.xml")
            if b"definition of ours<" in text_of(path)]


def window(cluster: Cluster, guest: str, change: str, number: int) -> float:
    home = cluster.place(guest) or sys.exit(f"window_in_cluster: {guest} does not run")
    others = [name for name, node in cluster.nodes.items() if name != home and node.power() == "on"]
    overlay = f"{cluster.lab}/storage/{guest}.overlay{number}"
    words, sign = {
        "edit": (["desc", guest, "--config", "--title", f"edit{number}"], f">edit{number}<"),
        "snapshot": (["snapshot-create-as", guest, "--disk-only", "--atomic", "--no-metadata",
                      "--diskspec", f"vda,file={overlay}"], overlay),
        "commit": (["blockcommit", guest, "vda", "--active", "--pivot"], overlay),
    }[change]

    def has_arrived() -> bool:
        signs = {sign.encode() in text for text in stored(cluster, guest, others)}
        return signs == {change != "commit"}

    command = threading.Thread(target=cluster.on_node, args=(home, "virsh", *words))
    command.start()
    wait_for(f"{change} of {guest} is saved", has_arrived)
    took = time.time() - os.path.getmtime(f"{cluster.lab}/nodes/{home}/etc/qemu/{guest}.xml")
    command.join()
    time.sleep(0.3)
    return 1000 * took


def measure(cluster: Cluster, title: str, numbers: range) -> float:
    print(f"{title:<16}{'cluster':>20}{'directory':>20}")
    runs = [{(guest, change): window(cluster, guest, change, number)
             for guest in WHO for change in CHANGES} for number in numbers]
    for change in CHANGES:
        times = [[run[guest, change] for run in runs] for guest in WHO]
        print(f"  {change:<14}" + "".join(f"{median(t):10.0f} /{max(t):5.0f} ms" for t in times))
    return max(max(run.values()) for run in runs)


def main() -> int:
    runs, limit_ms = int(sys.argv[3]), int(sys.argv[4])
    cluster = Cluster(sys.argv[1], sys.argv[2])
    wait_for("the cluster is whole", cluster.is_whole)
    time.sleep(5)  # the guests boot
    worst = measure(cluster, "all nodes up", range(runs))
    homes = {cluster.place(guest) for guest in WHO}
    cluster.call("kill", next(name for name in cluster.nodes if name not in homes))
    time.sleep(15)  # it is fenced
    worst = max(worst, measure(cluster, "one node dead", range(runs, 2 * runs)))
    print(f"median / longest of {runs}; limit {limit_ms} ms: "
          f"{'good' if worst <= limit_ms else 'TOO SLOW'}; load average {os.getloadavg()[0]:.1f}")
    return 0 if worst <= limit_ms else 1


if __name__ == "__main__":
    sys.exit(main())
