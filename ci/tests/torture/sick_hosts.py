"""sick_hosts.py: rounds in which a node of a calm cluster has a fault that Pacemaker does not see.
Every node must report that fault and no other. No guest may be booted, and only one that is cut
off may move."""
import contextlib
import random
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from ledger import acknowledged
from pacemaker_lab import LabError, PacemakerLab, wait_for
from standstills import Span
from told_status import status_on
from typical import REAL_GUEST
from witness import Witness

# Until a fault is reported: one that can be seen, and one that is only a silence.
SEEN_S, SILENT_S = 10, 45
CROWDED_S = 10  # more for each of these
RECONNECTED_S = 45
LASTS_S = 60  # so that a guest would have moved by then
STATE_DIRECTORY = "/var/lib/ha-xvm"


class SickRound:
    def __init__(self, lab: PacemakerLab, witness: Witness, draw: random.Random,
                 note: Callable[[str], None]) -> None:
        self.lab, self.witness, self.draw, self.note = lab, witness, draw, note
        self.expected = self.fates()
        self.home = witness.lives_on(REAL_GUEST)[0][0]
        self.victim = draw.choice([self.home, *lab.nodes])
        self.began_s = time.time()
        self.wrong: list[str] = []
        self.impaired: dict[str, Span] = {}  # what the history has to count as downtime

    def fates(self) -> dict[str, tuple[int, int]]:
        """{guest: (boots, migrations)} until now."""
        return {guest: (len(history.boots), history.moves)
                for guest, history in self.witness.histories.items()}

    def judge_guests(self) -> None:
        """Once the cluster is at rest again."""
        for guest, found in self.fates().items():
            if found != self.expected[guest]:
                self.wrong.append(f"{guest} has {found} boots and migrations, "
                                  f"not {self.expected[guest]}")

    @contextlib.contextmanager
    def fault(self, begin: list[str], end: list[str], lasts_s: float = 0) -> Iterator[None]:
        """By commands of ci/lab or ci/node."""
        for command in begin:
            self.lab.call(*command.split())
            self.note(command)
        self.began_s = time.time()
        try:
            yield
            time.sleep(max(0, self.began_s + lasts_s - time.time()))
        except LabError as error:
            self.wrong.append(str(error))
        for command in end:
            self.lab.call(*command.split())

    def expect_report(self, fault: str, sick: list[str], limit_s: float) -> None:
        wanted = {(node, fault) for node in sick}

        def reported_after_s(name: str) -> float:
            while True:
                asked_s = time.time() - self.began_s
                status = status_on(self.lab.nodes[name])
                if status and status.faults - wanted:
                    self.wrong.append(f"{name} invents {sorted(status.faults - wanted)}")
                if status and status.code == 3 and status.faults >= wanted:
                    return asked_s
                if asked_s > limit_s + CROWDED_S:
                    raise LabError(f"after {asked_s:.0f} s {name} reports {status}")
                time.sleep(2)

        with ThreadPoolExecutor() as pool:
            slowest_s = max(pool.map(reported_after_s, self.lab.nodes))
        self.note(f"every node reports '{fault}' after {slowest_s:.0f} s")
        metrics = self.xvm("status --metrics")
        self.wrong += [f"the metrics lack '{fault}' of {node}" for node in sick
                       if f'xvm_node_fault{{node="{node}",fault="{fault}"}} 1' not in metrics]

    def xvm(self, arguments: str) -> str:
        return self.lab.on(self.home, "sh", "-c", f"xvm {arguments} 2>&1; echo exit $?").strip()

    def expect_no_target(self, node: str, cause: str) -> None:
        if elsewhere := [g for g in (REAL_GUEST, "web", "app") if node not in self.lab.homes(g)]:
            said = self.xvm(f"migrate {elsewhere[0]} {node}")
            self.note(" / ".join(said.splitlines()))
            if said.endswith("exit 0") or cause not in said:
                self.wrong.append(f"xvm migrate does not refuse {node} for '{cause}': {said}")

    def answers(self) -> list[float]:
        """When the client got one since the fault. One may have been on its way."""
        return [at_s for at_s in acknowledged(self.lab.folder).values() if at_s > self.began_s + 2]

    def dead_uplink(self) -> None:
        boots, moves = self.expected[REAL_GUEST]
        self.expected[REAL_GUEST] = (boots, moves + 1)
        with self.fault([f"lab uplink {self.home} down"], [f"lab uplink {self.home} up"]):
            self.expect_report("uplink", [self.home], SEEN_S)
            wait_for("its client is served again", self.answers, 3 * RECONNECTED_S)
            took_s = self.answers()[0] - self.began_s
            self.note(f"its client is served again after {took_s:.0f} s")
            if took_s > RECONNECTED_S:
                self.wrong.append(f"{REAL_GUEST} was cut off for {took_s:.0f} s")
            wait_for("Pacemaker rests", lambda: self.lab.status_at_rest(set(self.lab.nodes))
                     is not None)
            self.expect_no_target(self.home, "uplink")
        self.impaired[REAL_GUEST] = (self.began_s, min(self.answers(), default=time.time()))

    def all_uplinks_dead(self) -> None:
        # For a moment at either end, the other nodes are better off.
        nodes = sorted(self.lab.nodes, key=lambda node: node != self.home)
        with self.fault([f"lab uplink {node} down" for node in nodes],
                        [f"lab uplink {node} up" for node in reversed(nodes)], LASTS_S):
            self.expect_report("uplink", nodes, SEEN_S)
        self.impaired[REAL_GUEST] = (self.began_s, time.time())

    def hung_libvirtd(self) -> None:
        daemon = f"node daemon {self.victim}"
        with self.fault([f"{daemon} freeze"], [f"{daemon} thaw"], LASTS_S):
            self.expect_report("hypervisor", [self.victim], SILENT_S)
            self.expect_no_target(self.victim, "libvirt")

    def unwritable_state(self) -> None:
        shell = f"lab shell {self.victim}"
        with self.fault([f"{shell} mount --bind -o ro {STATE_DIRECTORY} {STATE_DIRECTORY}"],
                        [f"{shell} umount --lazy {STATE_DIRECTORY}"], LASTS_S):
            self.expect_report("state-directory", [self.victim], SEEN_S)
            self.expect_no_target(self.victim, STATE_DIRECTORY)

    def stopped_service(self) -> None:
        systemctl = f"lab shell {self.victim} systemctl"
        with self.fault([f"{systemctl} stop ha-xvm"], [f"{systemctl} start ha-xvm"], LASTS_S):
            self.expect_report("service", [self.victim], SEEN_S)

    def frozen_emulator(self) -> None:
        guest = self.draw.choice([REAL_GUEST, self.draw.choice(self.witness.guests)])
        node = self.witness.lives_on(guest)[0][0]
        kill, (pid, _) = f"lab shell {node} kill", self.witness.running[node, guest]
        self.note(f"the emulator of {guest} is process {pid}")
        with self.fault([f"{kill} -STOP {pid}"], [f"{kill} -CONT {pid}"], LASTS_S + CROWDED_S):
            self.expect_report("emulator", [node], SILENT_S)
        self.impaired[guest] = (self.began_s, time.time())


KINDS: dict[str, Callable[[SickRound], None]] = {
    kind.__name__.replace("_", "-"): kind for kind in (
        SickRound.dead_uplink, SickRound.all_uplinks_dead, SickRound.hung_libvirtd,
        SickRound.unwritable_state, SickRound.stopped_service, SickRound.frozen_emulator)}
