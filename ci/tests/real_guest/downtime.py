#!/usr/bin/python3
"""downtime.py LAB SINCE_MS [BOOT_S]: the last downtime in 'xvm history GUEST --json', on standard
input, against the longest wait of the guest's client since SINCE_MS. Exits with 1 if they differ.

The history leaves out the time that a guest needs to boot. BOOT_S is when its new emulator began.
"""
import itertools
import json
import sys

from ledger import acknowledged

# The client tries again after 2 s, and an emulator that has just begun is slow.
TOLERANCE_S = 6


def main(lab: str, since_ms: str, boot_s: str = "") -> int:
    event = [event for event in json.load(sys.stdin)["events"]
             if event["time_ms"] > int(since_ms) and event.get("downtime_ms")][-1]
    told_s = event["downtime_ms"] / 1000
    waits = [wait for wait in itertools.pairwise(acknowledged(lab).values())
             if wait[1] * 1000 > int(since_ms)]
    last_s, next_s = max(waits, key=lambda wait: wait[1] - wait[0])
    waited_s, booting_s = next_s - last_s, next_s - float(boot_s or next_s)
    print(f"{event['type']}: down for {told_s:.1f} s by the history; the client waited "
          f"{waited_s:.1f} s, {booting_s:.1f} s of them for a boot")
    return 0 if told_s <= waited_s and abs(waited_s - booting_s - told_s) <= TOLERANCE_S else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
