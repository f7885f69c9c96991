#!/usr/bin/env python3
"""plan_of_many.py XVM RUNS: dry runs for 500 guests on 16 nodes, with capacity and rules, against
the time during which their crm_simulate runs. Pacemaker's own tools read the CIB from a file."""

import hashlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

GUESTS = 500
NODES = 16
LIMIT = 1.5
COMMANDS = ("drain n1", "stop vm1", "start vm0", "rule add apart vm3 vm19", "set vm3 priority=10",
            "rebalance")
# It is n1, and nothing of this machine's libvirt, cluster or network is within its reach. So the
# times include no answers of hypervisors, or of Pacemaker's daemon for node attributes.
ISOLATED = ["unshare", "--map-root-user", "--mount", "--net", "sh", "-ec", """
    mount -t tmpfs none /run
    mount -t tmpfs none /var/lib
    mkdir -p /var/lib/pacemaker/cib
    printf '#!/bin/sh\necho n1\n' | install /dev/stdin /run/crm_node
    mount --bind /run/crm_node /usr/sbin/crm_node
    mount --bind "${CIB_file%/*}/attrd_updater" /usr/sbin/attrd_updater
    cp -a "${CIB_file%/*}/state" /var/lib/ha-xvm
    exec "$@"
    """, "sh"]


def pairs(kind: str, owner: str, values: dict[str, object]) -> str:
    inner = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>'
                    for name, value in values.items())
    return f'<{kind} id="{owner}-{kind}">{inner}</{kind}>'


def guest(name: str) -> str:
    role = "Stopped" if name == "vm0" else "Started"
    return (f'<primitive id="{name}" class="ocf" provider="ha-xvm" type="guest">'
            + pairs("instance_attributes", name, {"domain": name})
            + pairs("meta_attributes", name,
                    {"allow-migrate": "true", "resource-stickiness": 100, "target-role": role})
            + pairs("utilization", name, {"xvm-memory": 4096}) + "</primitive>")


def node_state(node: int) -> str:
    """Every node has probed every guest, which makes most of a real CIB."""
    history = ""
    for i in range(GUESTS):
        operation, code = ("start", 0) if i > 0 and i % NODES + 1 == node else ("monitor", 7)
        key = f"{i}:1:{code}:11111111-2222-4333-8444-555555555555"
        digest = hashlib.md5(f' <parameters domain="vm{i}"/>\n'.encode()).hexdigest()
        history += (
            f'<lrm_resource id="vm{i}" class="ocf" provider="ha-xvm" type="guest">'
            f'<lrm_rsc_op id="vm{i}_last_0" operation_key="vm{i}_{operation}_0" '
            f'operation="{operation}" transition-key="{key}" transition-magic="0:{code};{key}" '
            f'on_node="n{node}" call-id="{i + 1}" rc-code="{code}" op-status="0" interval="0" '
            f'op-digest="{digest}"/></lrm_resource>')
    return (f'<node_state id="{node}" uname="n{node}" in_ccm="true" crmd="online" join="member" '
            f'expected="member"><lrm id="{node}"><lrm_resources>{history}</lrm_resources></lrm>'
            "</node_state>")


def cib() -> str:
    numbers = range(1, NODES + 1)
    options = pairs("cluster_property_set", "options", {
        "stonith-enabled": "false", "placement-strategy": "utilization",
        "xvm-memory-overcommit": 1})
    nodes = "".join(f'<node id="{n}" uname="n{n}">'
                    + pairs("utilization", f"n{n}", {"xvm-memory": 40 * 4096}) + "</node>"
                    for n in numbers)
    guests = "".join(guest(f"vm{i}") for i in range(GUESTS))
    rules = "".join(f'<rsc_colocation id="xvm-rule-vm{i}-apart-vm{i + 1}" rsc="vm{i}" '
                    f'with-rsc="vm{i + 1}" score="-20"/>' for i in range(0, GUESTS, 10))
    return ('<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0" '
            f'have-quorum="1" dc-uuid="1"><configuration><crm_config>{options}</crm_config>'
            f"<nodes>{nodes}</nodes><resources>{guests}</resources>"
            f"<constraints>{rules}</constraints></configuration>"
            f'<status>{"".join(node_state(n) for n in numbers)}</status></cib>')


def write_attributes(folder: Path) -> None:
    """Each node has a service, and reports its memory. The guests of four nodes are larger."""
    for name in "memory", "jobs":
        lines = ""
        for n in range(NODES):
            domains = [{"resource": f"vm{i}", "pool": "xvm-memory", "mib": 4096 if n < 4 else 2048}
                       for i in range(n, GUESTS, NODES) if i > 0]
            report = {"total": 44 * 4096, "limit": 2**31 - 1, "huge_pages": [], "domains": domains}
            value = json.dumps(report) if name == "memory" else "1"
            lines += f'name="ha-xvm-{name}" host="n{n + 1}" value="{value}"\n'
        (folder / f"ha-xvm-{name}").write_text(lines)
    (folder / "attrd_updater").write_text(f'#!/bin/sh\ncat "{folder}/$2" 2>/dev/null || true\n')
    (folder / "attrd_updater").chmod(0o755)


def write_cluster(folder: Path) -> None:
    """With what each guest's first probe has left on this node."""
    (folder / "cib").write_text(cib())
    write_attributes(folder)
    names = " ".join(f"n{n + 1}" for n in range(NODES))
    for i in range(GUESTS):
        (folder / f"state/vm{i}").mkdir(0o700, parents=True)
        (folder / f"state/vm{i}/nodes").write_text(
            json.dumps({"record": "nodes", "format": 1, "names": names}) + "\n")


def measure(xvm: str, command: str, folder: Path) -> tuple[float, float, int]:
    """Its seconds, those in which at least one crm_simulate ran, and how many ran."""
    run = subprocess.run(
        [*ISOLATED, "strace", "-f", "--seccomp-bpf", "-ttt", "-e", "trace=execve", "-o",
         str(folder / "calls"), xvm, *command.split(), "--dry-run"],
        env={**os.environ, "CIB_file": str(folder / "cib")}, capture_output=True, text=True,
        timeout=600, check=False)
    if "Dry run" not in run.stdout or (command == "rebalance" and "migrate" not in run.stdout):
        sys.exit(f"xvm {command} has made no plan: {run.stdout}{run.stderr}")
    events = [line.split(maxsplit=2) for line in (folder / "calls").read_text().splitlines()]
    running: set[str] = set()
    scheduling, count = 0.0, 0
    for (_, before, _), (pid, now, text) in zip(events, events[1:]):
        if running:
            scheduling += float(now) - float(before)
        if text.startswith('execve("/usr/sbin/crm_simulate"'):
            running.add(pid)
            count += 1
        elif text.startswith("+++"):
            running.discard(pid)
    return float(events[-1][1]) - float(events[0][1]), scheduling, count


def main() -> int:
    worst = 0.0
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_cluster(folder)
        for command in COMMANDS:
            runs = [measure(sys.argv[1], command, folder) for _ in range(int(sys.argv[2]))]
            ratio = statistics.median(whole / scheduling for whole, scheduling, _ in runs)
            print(f"xvm {command:<24} {statistics.median(run[0] for run in runs):5.1f} s, "
                  f"{ratio:.2f} times its {runs[0][2]} runs of crm_simulate (limit {LIMIT})",
                  flush=True)
            worst = max(worst, ratio)
    return int(worst > LIMIT)


if __name__ == "__main__":
    sys.exit(main())
