#!/usr/bin/python3
"""ci/cluster/uplinks.py LAB: in the network namespace of the lab's switch. At each boot, a node
gets the bridge 'lan' with the port 'uplink', whose cable ends here as 'lan-NODE'."""
import subprocess
import sys
import time

from lab_nodes import nodes_of

PERIOD_S = 0.3  # Pacemaker needs far longer before it starts a guest


def plug(node: str, init: str) -> None:
    """A node may lose its power meanwhile, so a failure is only logged."""
    port, inside = f"lan-{node}", f"nsenter -t {init} -n"
    # Orphaned sockets can keep the network of its last boot alive.
    subprocess.run(["ip", "link", "delete", port], check=False, capture_output=True)
    for command in (f"{inside} ip link add name lan up type bridge",
                    f"ip link add {port} up master lan type veth peer name uplink netns {init}",
                    f"{inside} ip link set uplink master lan up"):
        subprocess.run(command.split(), check=False)


def main(lab: str) -> None:
    plugged: dict[str, str] = {}
    while True:
        for node in nodes_of(lab):
            init, _ = node.init()
            if init and plugged.get(node.name) != init:
                plug(node.name, init)
                plugged[node.name] = init
        time.sleep(PERIOD_S)


if __name__ == "__main__":
    main(*sys.argv[1:])
