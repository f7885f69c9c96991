#!/usr/bin/python3
"""ci/cluster/writes.py LAB GUEST: the witness of a guest's data ('ci/lab witness'). It reads the
consoles alone. Exit codes: 0 no acknowledged write is missing, 1 one is, or there is none to judge.

At its boot a guest counts the records on its disk, and numbers its own from there. So each boot has
a range of numbers, and two ranges overlap only if a boot did not find what another had written.
That needs no clock, and no order among the consoles.
"""
import glob
import itertools
import re
import sys
from dataclasses import dataclass

REPORT = re.compile(r"\[\S+ ([0-9a-f]{8}) up=[0-9.]+\] "
                    r"(?:found (\d+) records|wrote record (\d+))\r*\n")


@dataclass
class Boot:
    name: str
    node: str
    found: int
    last: int  # that was acknowledged; `found` before its first write

    def __str__(self) -> str:
        wrote = f"{self.found + 1} to {self.last}" if self.last > self.found else "none"
        return f"boot {self.name} on {self.node} found {self.found} records and wrote {wrote}"


class Writes:
    def __init__(self) -> None:
        self.boots: dict[str, Boot] = {}

    def read(self, node: str, console: str) -> None:
        for name, found, wrote in REPORT.findall(console):
            # A migration may tear any line, so each one tells as much as it can.
            before, last = (int(found), int(found)) if found else (int(wrote) - 1, int(wrote))
            boot = self.boots.setdefault(name, Boot(name, node, before, last))
            if before < boot.found:
                boot.node, boot.found = node, before
            boot.last = max(boot.last, last)

    def in_order(self) -> list[Boot]:
        return sorted(self.boots.values(), key=lambda boot: (boot.found, boot.last))

    def count(self) -> int:
        return sum(boot.last - boot.found for boot in self.boots.values())

    def loss(self) -> str | None:
        writers = (boot for boot in self.in_order() if boot.last > boot.found)
        for one, other in itertools.pairwise(writers):
            if other.found < one.last:
                return f"acknowledged writes are missing: {one}, but {other}"
        return None


def main(lab: str, guest: str) -> int:
    writes = Writes()
    for path in glob.glob(f"{lab}/nodes/*/log/{glob.escape(guest)}.console"):
        with open(path, encoding="ascii", errors="replace", newline="") as console:
            writes.read(path.split("/")[-3], console.read())
    for boot in writes.in_order():
        print(boot)
    wrong = writes.loss() if writes.count() else f"{guest} has reported no write"
    print(wrong or f"none of {writes.count()} acknowledged writes is missing")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
