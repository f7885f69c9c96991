#!/usr/bin/python3
"""ci/benchmarks/failover_on_storage.py LAB RUNS TOKEN_MS,... STORAGE...: from a host's loss of
power to its guest's first acknowledged write, beside VirtualDomain's and the estimate of xvm check,
in storage labs of that name.

The caller takes the lab down. Exit 0: within the targets; 1: above; 2: something failed; 3: not
possible here.
"""
import json
import re
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import astuple, dataclass
from pathlib import Path
from statistics import median

from comparison import load_average

TIMEOUT_S = 150  # a lease and a minute: a guest that is not back by then needs an administrator
TARGET_OF_ISCSI = 1.3
ESTIMATE_WITHIN = 0.25
LEASING = ("nfs4", "ceph")


@dataclass
class Parts:
    detection: float
    election: float
    fencing: float
    storage: float
    start: float


def wait_until(is_done: Callable[[], object], timeout_s: float) -> bool:
    end = time.monotonic() + timeout_s
    while not is_done():
        if time.monotonic() > end:
            return False
        time.sleep(0.5)
    return True


class Lab:
    def __init__(self, name: str) -> None:
        self.name = name
        self.folder = Path(self.run("folder").strip())

    def call(self, *command: str, may_fail: bool = False) -> str:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                              check=False)
        if done.returncode != 0 and not may_fail:
            print(done.stdout, f"failover_on_storage: {command} failed", sep="", file=sys.stderr)
            sys.exit(3 if done.returncode == 3 and "up" in command else 2)
        return done.stdout

    def run(self, *words: str, may_fail: bool = False) -> str:
        return self.call("ci/lab", "--lab", self.name, *words, may_fail=may_fail)

    def steps(self, script: str) -> None:
        self.call("env", f"XVM_LAB={self.folder}", "ROW=any", "POLL_S=1", "bash", "-ec",
                  ". ci/nodes/checks.sh; . ci/storage/events.sh; . ci/storage/lock_release.sh; "
                  + script)

    def writes(self, guest: str, since: float) -> list[tuple[float, str]]:
        return sorted((float(at), console.parent.parent.name)
                      for console in self.folder.glob(f"nodes/*/log/{guest}.console")
                      for at in re.findall(r"^\[([\d.]+) .* wrote ", console.read_text(), re.M)
                      if float(at) > since)

    def set_role(self, guest: str, role: str) -> None:
        self.steps(f"on n1 crm_resource -r {guest} --meta -p target-role -v {role}; settle n1")

    def set_token(self, token_ms: str) -> None:
        for node in ("n1", "n2"):
            self.run("shell", node, "sed", "-i", f"s/token: .*/token: {token_ms}/",
                     "/etc/corosync/corosync.conf")
        self.run("shell", "n1", "corosync-cfgtool", "-R")

    def logged_at(self, node: str, pattern: str, since: float) -> float:
        lines = self.run("shell", node, "journalctl", "-q", "-o", "short-unix", "--since",
                         f"@{since:.3f}", "--grep", pattern)
        return float(lines.split()[0])

    def plain_start(self, guest: str) -> tuple[float, str]:
        """How long it takes when no dead host has a lock, and where it then runs."""
        self.set_role(guest, "Stopped")
        asked = time.time()
        self.set_role(guest, "Started")
        if not wait_until(lambda: self.writes(guest, asked), TIMEOUT_S):
            sys.exit(f"failover_on_storage: {guest} does not start")
        written, node = self.writes(guest, asked)[0]
        return written - self.logged_at(node, f"start operation for {guest}", asked), node

    def estimate_s(self) -> float:
        said = self.run("shell", "n1", "xvm", "check", "ours", "--json", "--timeout", "60",
                        may_fail=True)
        downtime = json.loads(said)["guests"][0]["downtime"]
        return float(downtime["total_ms"]) / 1000 if downtime else float("nan")

    def fail_over(self, guest: str) -> tuple[Parts | None, float]:
        """None: the guest has stayed down. Also returns the estimate, if the guest is ours."""
        start_s, dead = self.plain_start(guest)
        other = "n2" if dead == "n1" else "n1"
        estimate_s = self.estimate_s() if guest == "ours" else float("nan")
        # The survivor learns of the guest's sessions meanwhile.
        self.steps("on n1 sync; on n2 sync; sleep 25")
        self.run("kill", dead)
        lost = time.time()
        parts = None
        if wait_until(lambda: self.writes(guest, lost + 1), TIMEOUT_S):
            noticed = self.logged_at(other, f"Node {dead} state is now lost", lost)
            decided = self.logged_at(other, "Requesting fencing", lost)
            fenced = float((self.folder / "cluster/fencing.log").read_text().splitlines()[-1]
                           .split()[0])
            rest_s = self.writes(guest, lost + 1)[0][0] - fenced
            parts = Parts(noticed - lost, decided - noticed, fenced - decided,
                          max(rest_s - start_s, 0), min(rest_s, start_s))
            self.run("witness", guest)
        self.steps("repair")
        return parts, estimate_s


def measure(lab: Lab, title: str, guest: str, runs: int) -> tuple[float, bool]:
    """Prints a row. Returns the median, which is infinite if the guest has stayed down, and whether
    the estimate was close enough."""
    results = [lab.fail_over(guest) for _ in range(runs)]
    lab.set_role(guest, "Stopped")
    recovered = [astuple(parts) for parts, _ in results if parts]
    if len(recovered) < runs:
        print(f"{title:<32}stayed down in {runs - len(recovered)} of {runs} runs", flush=True)
        return float("inf"), True
    total_s = median(sum(one) for one in recovered)
    row = "".join(f"{median(part):>10.1f}" for part in zip(*recovered)) + f"{total_s:>10.1f}"
    estimate_s = median(estimate for _, estimate in results)
    is_close = guest != "ours" or abs(estimate_s / total_s - 1) <= ESTIMATE_WITHIN
    if guest == "ours":
        row += f"{estimate_s:>10.1f}  {'met' if is_close else 'MISSED'}"
    print(f"{title:<32}{row}", flush=True)
    return total_s, is_close


def measure_storage(lab: Lab, storage: str, token_ms: str, runs: int) -> tuple[float, float, bool]:
    """Returns our best time, VirtualDomain's, and whether the estimates were close enough."""
    lab.set_token(token_ms)
    title = f"{storage}, {token_ms} ms"
    theirs_s, _ = measure(lab, f"{title}: VirtualDomain", "theirs", runs)
    ours_s, is_close = measure(lab, f"{title}: ours", "ours", runs)
    if storage not in LEASING:
        return ours_s, theirs_s, is_close
    lab.set_role("ours", "Started")
    lab.steps("lock_release on --power-agent fence_xvm_lab")
    ours_s, is_close_too = measure(lab, f"{title}: lock-release", "ours", runs)
    lab.steps("lock_release off")
    return ours_s, theirs_s, is_close and is_close_too


def main() -> int:
    lab, runs, tokens_ms = Lab(sys.argv[1]), int(sys.argv[2]), sys.argv[3].split(",")
    print(f"{'storage and token; seconds':<32}"
          + "".join(f"{name:>10}" for name in (*Parts.__annotations__, "total", "estimate")))
    results = {}
    for storage in sys.argv[4:]:
        lab.run("up", "--kernel", "own", "--storage", storage, "--guests", "theirs", "--agent",
                "VirtualDomain")
        # The first guest on a host would load QEMU from its disk.
        lab.steps("move theirs n2")
        lab.run("guest", "ours")
        lab.set_role("ours", "Stopped")
        for token_ms in tokens_ms:
            results[storage, token_ms] = measure_storage(lab, storage, token_ms, runs)
        lab.run("down")
    is_met = True
    for (storage, token_ms), (ours_s, theirs_s, is_close) in results.items():
        row = f"{storage}, {token_ms} ms: " + (
            "VirtualDomain has no time" if theirs_s == float("inf")
            else f"{ours_s / theirs_s:.2f} of VirtualDomain's time")
        if ("iscsi", token_ms) in results and storage in LEASING:
            ratio = ours_s / results["iscsi", token_ms][0]
            is_met &= ratio <= TARGET_OF_ISCSI
            row += f", {ratio:.2f} of ours on iSCSI (target {TARGET_OF_ISCSI})"
        is_met &= is_close and ours_s != float("inf")
        print(row)
    print(f"medians of {runs}; {load_average()}")
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
