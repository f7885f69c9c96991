#!/usr/bin/python3
"""ci/cluster/ledger.py write|audit LAB: the client of the real guest's Redis, in the network
namespace of the lab's switch.

write: appends ever new numbers to a list, and notes each acknowledgement with its time.
audit: reads the list back. Exit codes: 0 it has all of them, 1 it has not, or cannot be read.
"""
import contextlib
import itertools
import socket
import sys
import time
from collections.abc import Iterator
from typing import TextIO

DATABASE = ("192.0.2.10", 6379)
PERIOD_S = 0.2
# TCP repeats ever more seldom, which would lengthen each outage. A new connection does not.
WRITE_TIMEOUT_S = 2
AUDIT_TIMEOUT_S = 60


def record_of(lab: str) -> str:
    return lab + "/cluster/acknowledged"


def acknowledged(lab: str) -> dict[int, float]:
    """{number: second}, in the order of time."""
    with open(record_of(lab), encoding="ascii") as record:
        lines = [line.split() for line in record if line.endswith("\n")]
    return {int(number): float(when_s) for number, when_s in lines}


@contextlib.contextmanager
def connected(timeout_s: float) -> Iterator[TextIO]:
    with socket.create_connection(DATABASE, timeout_s) as connection:
        with connection.makefile("rw", encoding="ascii") as stream:
            yield stream


def ask(stream: TextIO, command: str, kind: str) -> int:
    """The number in the first line of the answer, which must be of this kind."""
    print(command, file=stream, flush=True)
    answer = stream.readline()
    if not answer.startswith(kind) or not answer.endswith("\n"):
        raise ConnectionError(f"{command}: {answer.strip() or 'no answer'}")
    return int(answer[1:])


def write(lab: str) -> int:
    numbers = itertools.count(1)  # never repeated: a second attempt could hide a loss
    with open(record_of(lab), "w", encoding="ascii") as record:
        while True:
            with contextlib.suppress(OSError), connected(WRITE_TIMEOUT_S) as stream:
                for number in numbers:
                    ask(stream, f"RPUSH ledger {number}", ":")
                    print(number, f"{time.time():.3f}", file=record, flush=True)
                    time.sleep(PERIOD_S)
            time.sleep(PERIOD_S)


def stored() -> set[int]:
    with connected(AUDIT_TIMEOUT_S) as stream:
        count = ask(stream, "LRANGE ledger 0 -1", "*")
        lines = [stream.readline() for _ in range(2 * count)]  # a length before each value
    return set(map(int, lines[1::2]))


def audit(lab: str) -> int:
    owed = acknowledged(lab).keys()
    try:
        missing = sorted(owed - stored())
    except (OSError, ValueError) as error:
        print(f"the database cannot be read: {error}")
        return 1
    if missing:
        print(f"{len(missing)} acknowledged writes are missing, from {missing[0]} to {missing[-1]}")
    else:
        print(f"none of {len(owed)} acknowledged writes is missing")
    return 1 if missing or not owed else 0


if __name__ == "__main__":
    sys.exit({"write": write, "audit": audit}[sys.argv[1]](sys.argv[2]))
