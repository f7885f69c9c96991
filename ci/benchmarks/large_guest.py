#!/usr/bin/python3
"""ci/benchmarks/large_guest.py LAB RUNS: `xvm migrate` of a guest with 4 GiB of random data, as
`xvm protect` sets it up, beside `virsh migrate` of its unprotected twin over 1, 2 and 8
connections. With TLS and without.
Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import os
import signal
import sys
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from statistics import median

from comparison import compare, load_average, print_heading
from many_guests import OURS, arrived_live, write_guests
from pacemaker_lab import LabError, PacemakerLab

MIB = 1 << 20
DATA_MIB, FIRMWARE_MIB = 4096, 16
CONNECTIONS = (1, 2, 8)


class Twins:
    def __init__(self, lab: PacemakerLab) -> None:
        self.lab = lab
        self.homes = {"ours": "n1", "plain": "n1"}
        folder = lab.folder + "/storage/large"
        write_guests(folder, OURS, list(self.homes))
        lab.run(["env", f"XVM_LAB={lab.folder}", "bash", "-ec",
                 ". ci/tests/quick_start/steps.sh; prepare_hosts"], "ssh between the hosts", 120)
        lab.on("n1", "xvm", "certificates")
        for guest in self.homes:
            file = f"{folder}/{guest}.xml"
            lab.on("n1", "sed", "-i", f"s/>16</>{DATA_MIB + FIRMWARE_MIB}</", file)
            lab.on("n1", "virsh", f"define {file}; start {guest}")
        lab.on("n1", "sh", "-c", "xvm protect ours || test $? = 3")
        for guest in self.homes:
            self.fill(guest)

    def process_of(self, guest: str) -> str:
        root = self.lab.nodes[self.homes[guest]].root()
        with open(f"{root}/run/libvirt/qemu/{guest}.pid", encoding="ascii") as pid:
            return f"{root}/proc/{pid.read().strip()}"

    def fill(self, guest: str) -> None:
        """From outside: an emulated CPU would take minutes. The guest has halted by now."""
        with open(self.process_of(guest) + "/maps", encoding="utf-8") as maps:
            spans = [[int(end, 16) for end in line.split()[0].split("-")] for line in maps]
        start, _ = max(spans, key=lambda span: span[1] - span[0])
        data = os.urandom(64 * MIB)
        with open(self.process_of(guest) + "/mem", "r+b", buffering=0) as memory:
            memory.seek(start + FIRMWARE_MIB * MIB)
            for _ in range(DATA_MIB // 64):
                memory.write(data)

    def migrate(self, guest: str, command: str) -> tuple[float, float]:
        """Seconds until the source's QEMU has ended, and until the command has."""
        source, process = self.homes[guest], self.process_of(guest)
        target = "n2" if source == "n1" else "n1"
        began_s = time.monotonic()
        with ThreadPoolExecutor() as pool:
            end = pool.submit(self.lab.on, source, *command.format(target).split())
            while os.path.exists(process + "/exe") and not end.done():
                time.sleep(0.02)
            left_s = time.monotonic()
            end.result()
        self.homes[guest] = target
        if not arrived_live(self.lab.nodes[target], guest):
            raise LabError(f"{guest} was rebooted")
        return left_s - began_s, time.monotonic() - began_s


def measure(twins: Twins, runs: int, has_tls: bool) -> bool:
    twins.lab.on("n1", "crm_resource", "-r", "ours", "-p", "migrate_tls", "-v", str(int(has_tls)))
    twins.lab.on("n1", "crm_resource", "--wait")
    virsh = ("virsh migrate plain qemu+tls://{}/system --live --p2p --persistent --undefinesource"
             + " --tls" * has_tls)
    ours, plain = [], defaultdict(list)
    for _ in range(runs):
        ours.append(twins.migrate("ours", "xvm migrate ours {}"))
        for count in CONNECTIONS:
            parallel = f" --parallel --parallel-connections {count}" * (count > 1)
            plain[count].append(twins.migrate("plain", virsh + parallel))
    medians = {count: median(left for left, _ in times) for count, times in plain.items()}
    best = plain[min(medians, key=medians.__getitem__)]
    print_heading("with TLS" if has_tls else "in the clear", "the best virsh migrate")
    limit = 1.05 if has_tls else 1.1
    met = [compare(what, [one[i] for one in ours], [one[i] for one in best], limit, 1)
           for i, what in enumerate(("until the guest has moved, s", "until the command ends, s"))]
    print("virsh by connections:", ", ".join(f"{n}: {s:.1f} s" for n, s in medians.items()))
    return all(met)


def main() -> int:
    lab = PacemakerLab(sys.argv[1])
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        if code := lab.up("--guests", ""):
            return 3 if code == 3 else 2
        twins = Twins(lab)
        met = [measure(twins, int(sys.argv[2]), has_tls) for has_tls in (True, False)]
    except LabError as error:
        print(f"large_guest: {error}", file=sys.stderr)
        return 2
    finally:
        lab.call("lab", "down")
    print(load_average())
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
