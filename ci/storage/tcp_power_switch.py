#!/usr/bin/python3
"""ci/storage/tcp_power_switch.py LAB COMMAND

The power switch for hosts that share no socket with this machine. A connection names a node;
'COMMAND power-off NODE' ends it, and the answer is "ok" or "failed". While
LAB/cluster/fencing-fails.NODE exists, NODE cannot be switched.
"""
import os
import re
import socket
import subprocess
import sys
import time


def switch_off(lab: str, command: str, node: str) -> bool:
    if not re.fullmatch(r"n[1-3]", node) or os.path.exists(f"{lab}/cluster/fencing-fails.{node}"):
        return False
    return subprocess.call([command, "power-off", node], env={**os.environ, "XVM_LAB": lab}) == 0


def main(lab: str, command: str) -> None:
    listener = socket.create_server(("10.78.1.254", 7000))
    while True:
        caller, (address, _) = listener.accept()
        asker = "n" + address.rsplit(".", 1)[1]
        with caller:
            caller.settimeout(10)
            try:
                node = caller.recv(100).decode(errors="replace").strip()
                if not os.path.exists(f"{lab}/nodes/{asker}/init"):
                    continue  # it lost the race while its request waited
                answer = "ok" if switch_off(lab, command, node) else "failed"
                with open(lab + "/cluster/fencing.log", "a", encoding="utf-8") as log:
                    log.write(f"{time.time():.3f} off {node} asked-by={asker} {answer}\n")
                caller.sendall(answer.encode() + b"\n")
            except OSError:
                pass  # the caller has lost its power


if __name__ == "__main__":
    main(*sys.argv[1:])
