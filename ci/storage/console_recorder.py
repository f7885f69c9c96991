#!/usr/bin/python3
"""ci/storage/console_recorder.py LAB

Receives what the guests (counter.S) print, outside of their hosts, where no power loss takes it.
Guest number N sends to port 7000 + N. The lines go to LAB/nodes/NODE/log/GUEST.console, with the
time of their arrival, in the words that ci/cluster/writes.py reads.
"""
import re
import select
import socket
import sys
import time

MOST_GUESTS = 4
REPORT = re.compile(rb"([FW])([0-9a-f]{4})([0-9a-f]{6})\n")


class Recorder:
    def __init__(self, lab: str) -> None:
        self.lab = lab
        self.unfinished: dict[tuple[str, int], bytes] = {}
        self.booted_at: dict[tuple[int, bytes], float] = {}

    def hear(self, number: int, sender: tuple[str, int], data: bytes) -> None:
        line = self.unfinished.pop(sender, b"") + data
        if not line.endswith(b"\n"):
            self.unfinished[sender] = line
        elif report := REPORT.fullmatch(line):  # a migration may tear a line
            self.record(number, "n" + sender[0].rsplit(".", 1)[1], *report.groups())

    def record(self, number: int, node: str, letter: bytes, boot: bytes, value: bytes) -> None:
        with open(self.lab + "/cluster/guests/order", encoding="ascii") as order:
            guest = order.read().split()[number - 1]
        now = time.time()
        up_s = now - self.booted_at.setdefault((number, boot), now)
        count = int(value, 16)
        what = f"found {count} records" if letter == b"F" else f"wrote record {count}"
        with open(f"{self.lab}/nodes/{node}/log/{guest}.console", "a", encoding="ascii") as console:
            console.write(f"[{now:.2f} 0000{boot.decode()} up={up_s:.1f}] {what}\n")


def main(lab: str) -> None:
    recorder = Recorder(lab)
    numbers = {socket.socket(type=socket.SOCK_DGRAM): n for n in range(1, MOST_GUESTS + 1)}
    for port, number in numbers.items():
        port.bind(("10.78.1.254", 7000 + number))
    while True:
        for port in select.select(list(numbers), [], [])[0]:
            data, sender = port.recvfrom(100)
            recorder.hear(numbers[port], sender, data)


if __name__ == "__main__":
    main(*sys.argv[1:])
