#!/usr/bin/python3
"""ci/benchmarks/drains_in_cluster.py LAB COUNT RUNS: xvm drain, undrain and migrate among so many
guests on three nodes, until the command returns.

Beside them: the same moves under VirtualDomain, until Pacemaker has the last result, and the floor.
That is virsh migrate of as many unprotected guests, two at a time, plus the time that Pacemaker
takes for the moves with an agent that does nothing.
Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import signal
import sys
import time
from collections import defaultdict
from statistics import median

from comparison import compare, load_average, print_heading
from jobs_in_cluster import cluster, place, prefer
from many_guests import OURS, THEIRS, Run, write_guests
from pacemaker_lab import LabError

DRAIN, UNDRAIN, MIGRATE = "drain, s", "undrain, s", "migration of one guest, s"
Times = dict[str, list[float]]

NOTHING = """#!/bin/sh
state=/run/nothing-$OCF_RESOURCE_INSTANCE
case $1 in
  meta-data) echo '<resource-agent name="nothing"><version>1.1</version><parameters/><actions/>
    </resource-agent>' ;;
  start | migrate_from) echo on >"$state" ;;
  stop | migrate_to) : >"$state" ;;
  monitor) [ -s "$state" ] || exit 7 ;;
esac
"""


def homes_of(run: Run) -> dict[str, str]:
    """The first guest's node is drained. It is not the one that plans."""
    nodes = sorted(run.lab.nodes, key=run.rest().__eq__)
    return {guest: nodes[i % 3] for i, guest in enumerate(run.guests)}


def time_command(run: Run, node: str, *words: str) -> float:
    began_s = time.monotonic()
    run.lab.on(node, *words)
    return time.monotonic() - began_s


def time_virsh(run: Run, source: str, target: str, guests: list[str]) -> float:
    return time_command(
        run, source, "sh", "-c",
        f"echo {' '.join(guests)} | xargs -n 1 -P 2 virsh -q migrate --live --p2p --persistent "
        f"--undefinesource --desturi qemu+tcp://{target}/system")


def by_xvm_and_virsh(run: Run, runs: int) -> tuple[Times, Times]:
    homes = homes_of(run)
    guest, source, target = run.guests[0], *(homes[one] for one in run.guests[:2])
    place(run, homes)
    bare = [f"bare{number}" for number in range(list(homes.values()).count(source))]
    folder = run.lab.folder + "/tmp/bare"
    write_guests(folder, THEIRS, bare, first_number=len(homes))
    for name in bare:
        run.lab.on(source, "virsh", "-q", f"define {folder}/{name}.xml; start {name}")
    ours: Times = defaultdict(list)
    virsh: Times = defaultdict(list)
    run.await_sweeps(12)
    for _ in range(runs):
        virsh[DRAIN].append(time_virsh(run, source, target, bare))
        virsh[UNDRAIN].append(time_virsh(run, target, source, bare))
        virsh[MIGRATE].append(time_virsh(run, source, target, bare[:1]))
        time_virsh(run, target, source, bare[:1])
    for name in bare:
        run.lab.on(source, "virsh", "-q", "destroy", name)
    # Sweeps follow our migrations for minutes. They count against us, and virsh has had none.
    for _ in range(runs):
        ours[MIGRATE].append(time_command(run, source, "xvm", "migrate", guest, target))
        run.lab.on(source, "xvm", "migrate", guest, source)
    for _ in range(runs):
        ours[DRAIN].append(time_command(run, source, "xvm", "drain", source))
        ours[UNDRAIN].append(time_command(run, source, "xvm", "undrain", source))
    return ours, virsh


def by_pacemaker(run: Run, runs: int) -> Times:
    homes = homes_of(run)
    guest, source, target = run.guests[0], *(homes[one] for one in run.guests[:2])
    prefer(run, homes)
    leaving = {one for one, home in homes.items() if home == source}

    def measure(guests: set[str], *words: str) -> float:
        run.news()
        began_s = time.time()
        run.lab.on(source, *words)
        return run.follow(guests).ended_s - began_s

    times: Times = defaultdict(list)
    move = ("crm_resource", "--quiet", "--resource", guest)
    for _ in range(runs):
        times[MIGRATE].append(measure({guest}, *move, "--move", "--node", target))
        measure({guest}, *move, "--clear")
        times[DRAIN].append(measure(leaving, "crm_standby", "--node", source, "--update", "on"))
        times[UNDRAIN].append(measure(leaving, "crm_standby", "--node", source, "--delete"))
    return times


def add_idle_resources(run: Run, count: int) -> None:
    agent = "/usr/lib/ocf/resource.d/lab/nothing"
    for node in run.lab.nodes:
        run.lab.on(node, "sh", "-c", f'printf %s "$0" | install -D /dev/stdin {agent}', NOTHING)
    run.guests = [f"g{number + 1}" for number in range(count)]
    resources = "".join(
        f"<primitive id='{name}' class='ocf' provider='lab' type='nothing'>"
        f"<meta_attributes id='{name}-m'><nvpair id='{name}-live' name='allow-migrate' "
        f"value='true'/></meta_attributes><operations><op id='{name}-monitor' name='monitor' "
        "interval='10s'/></operations></primitive>" for name in run.guests)
    run.lab.on("n1", "cibadmin", "--modify", "--allow-create", "--scope", "resources",
               "--xml-text", f"<resources>{resources}</resources>")
    run.follow(set(run.guests))


def compare_moves(folder: str, count: int, runs: int) -> bool:
    with cluster(folder, OURS, count) as run:
        ours, virsh = by_xvm_and_virsh(run, runs)
    with cluster(folder, THEIRS, count) as run:
        theirs = by_pacemaker(run, runs)
    with cluster(folder, THEIRS, 0) as run:
        add_idle_resources(run, count)
        telling = by_pacemaker(run, runs)
    floor = {what: [sum(pair) for pair in zip(virsh[what], telling[what])] for what in ours}
    # Where the floor is above 0.45 of VirtualDomain's time, half of that is out of reach.
    is_by_peer = {what: what != MIGRATE and median(floor[what]) <= 0.45 * median(theirs[what])
                  for what in ours}
    print_heading(f"{count} guests, {runs} runs")
    met = [compare(what, ours[what], theirs[what], 0.5 if is_by_peer[what] else None, 2)
           for what in ours]
    print_heading(peer="the floor")
    met += [compare(what, ours[what], floor[what],
                    1.2 if what == MIGRATE else None if is_by_peer[what] else 1.1, 2)
            for what in ours]
    return all(met)


def main() -> int:
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        is_met = compare_moves(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
    except LabError as error:
        print(f"drains_in_cluster: {error}", file=sys.stderr)
        return 2
    print(load_average())
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
