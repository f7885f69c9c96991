#!/usr/bin/python3
"""ci/benchmarks/pause_on_storage.py LAB STORAGE RUNS: the longest pause between two acknowledged
writes of a migrating guest, beside VirtualDomain's, in the storage lab of that name. First on idle
hosts, then with a process on each that takes all the CPU time it gets.

The caller takes the lab down. Exit 0: within the target; 1: above; 2: something failed; 3: not
possible here.
"""
import re
import subprocess
import sys

from comparison import compare, load_average, print_heading

IDLE_TARGET, BUSY_TARGET = 1.2, 1.1


def run(*command: str) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          check=False)
    if done.returncode != 0:
        print(done.stdout, f"pause_on_storage: {command[0]} failed", sep="", file=sys.stderr)
        sys.exit(3 if done.returncode == 3 else 2)
    return done.stdout


def pauses(lab: str, storage: str, runs: int) -> tuple[list[float], list[float]]:
    said = run("ci/storage/storage_test.sh", "--lab", lab, *[f"{storage}:migration"] * runs)

    def of_agent(agent: str) -> list[float]:
        found = re.findall(rf"{agent}: kept running, .*longest pause ([\d.]+) s", said)
        if len(found) != runs:
            print(said, f"pause_on_storage: {agent} lost its guest", sep="", file=sys.stderr)
            sys.exit(2)
        return [float(pause) for pause in found]

    return of_agent("ha-xvm"), of_agent("VirtualDomain")


def main() -> int:
    lab, storage, runs = sys.argv[1], sys.argv[2], int(sys.argv[3])
    pauses(lab, storage, 1)  # the first guest on a host would load QEMU from its disk for both
    print_heading(storage)
    is_met = compare("pause on idle hosts, s", *pauses(lab, storage, runs), IDLE_TARGET, 2)
    for host in ("n1", "n2"):
        run("ci/lab", "--lab", lab, "shell", host,
            "systemd-run", "--quiet", "sh", "-c", "while :; do :; done")
    is_met &= compare("pause on busy hosts, s", *pauses(lab, storage, runs), BUSY_TARGET, 2)
    print(f"{runs} migrations each; {load_average()}")
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
