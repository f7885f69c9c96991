"""rounds.py: the rounds of a comparison. Each begins with some guests and their twins side by
side in a whole cluster, does the same to both, and undoes it. At each Step it yields, the cluster
comes to rest and the guests are judged."""
import contextlib
import random
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from administrator import DESK, TOOLS, Administrator
from pacemaker_lab import LabError, PacemakerLab, wait_for
from round_order import Lineup
from twins import with_twins

APART = with_twins(("replica",))  # they cannot share the node of the others
KNOWN_PROPERTIES = {
    "cluster-infrastructure", "cluster-name", "cluster-recheck-interval", "dc-deadtime",
    "dc-version", "have-watchdog", "load-threshold", "maintenance-mode", "migration-limit",
    "node-action-limit", "placement-strategy", "stonith-action", "stonith-enabled",
    "stonith-timeout"}
SLOW_MIB_S, FAST_MIB_S = 1, 100_000
# (command, whether all other nodes refuse): in this order, so that a short run has the worst ones.
REFUSALS = (("standby", True), ("xvm drain", True), ("standby", False), ("move", True),
            ("xvm drain", False), ("move", False))
HOLD_QUIET_S = 8  # a hold, and the retries that follow it at once, are several transitions


@dataclass
class Step:
    what: str
    off: tuple[str, ...] = ()  # nodes that have no power after it
    may_be_down: bool = False  # the guests are not meant to run after it
    is_fair: bool = True  # it has hit both guests alike
    quiet_s: float = 1  # rest is no transition for so long
    meanwhile: Callable[[], None] | None = None  # repeated until the cluster is at rest


Steps = Iterator[Step]


class Round:
    def __init__(self, lab: PacemakerLab, draw: random.Random, lineup: Lineup,
                 tool: str | None = None, repetition: int = 0) -> None:
        self.lab, self.draw, self.repetition = lab, draw, repetition
        self.running, self.leaders = with_twins(lineup), with_twins(lineup[:1])
        self.guests = [guest for guest in self.running if guest not in APART]
        draw.shuffle(self.guests)
        drawn = draw.choice(TOOLS)
        self.admin = Administrator(lab, tool or drawn, self.guests)
        self.plain = Administrator(lab, "pacemaker", self.guests)

    # --- places ---

    def homes(self) -> set[str]:
        return {home for guest in self.guests for home in self.lab.homes(guest)}

    def home(self) -> str:
        homes = self.homes()
        if len(homes) != 1:
            raise LabError(f"the guests are not on one node: {sorted(homes)}")
        return homes.pop()

    def other(self) -> str:
        """A node without the leaders; if possible, one without any guest."""
        def without(guests: list[str]) -> list[str]:
            return sorted(set(self.lab.nodes).difference(*map(self.lab.homes, guests)))

        return self.draw.choice(without(self.running) or without(self.leaders))

    @contextlib.contextmanager
    def locations(self, scores: list[tuple[str, str, int | str]]) -> Iterator[None]:
        """(guest, node, score)"""
        xml = "".join(f'<rsc_location id="round-{guest}-{node}" rsc="{guest}" node="{node}" '
                      f'score="{score}"/>' for guest, node, score in scores)
        self.lab.on(DESK, "cibadmin", "--modify", "--scope", "constraints", "--xml-text",
                    f"<constraints>{xml}</constraints>")
        yield
        self.lab.on(DESK, "cibadmin", "--delete-all", "--force", "--xpath",
                    "//rsc_location[starts-with(@id,'round-')]")

    def line_up(self, before: Lineup) -> Steps:
        """Stops the guests of the last round, and starts each of this one beside its twin."""
        leaving = [guest for guest in with_twins(before) if guest not in self.running]
        Administrator(self.lab, "pacemaker", leaving).do("disable")
        home = self.home() if len(self.homes()) == 1 else self.other()
        apart = self.draw.choice(sorted(set(self.lab.nodes) - {home}))
        with self.locations([(guest, apart if guest in APART else home, "INFINITY")
                             for guest in self.running]):
            Administrator(self.lab, "pacemaker", self.running).do("enable")
            yield Step(f"lined up on {home}")

    def victim(self) -> tuple[str, str]:
        """Mostly the guests' node. Also returns its description."""
        home, other = self.home(), self.other()
        return (home, f"their node {home}") if self.draw.random() < 0.75 else (other, other)

    def typed(self, what: str) -> str:
        return f"{what} ({self.admin.tool})"

    def on_all(self, names: list[str], act: Callable[[str], object]) -> None:
        with ThreadPoolExecutor() as pool:
            list(pool.map(act, names))

    # --- faults ---

    def lose(self, fault: str, words: str, node: str) -> Steps:
        self.lab.call("lab", fault, node)
        yield Step(words, off=(node,))
        yield self.bring_back(node)

    def bring_back(self, node: str) -> Step:
        self.lab.call("lab", "heal", node)
        return Step(f"{node} returns")

    def power_loss(self) -> Steps:
        node, words = self.victim()
        yield from self.lose("kill", f"power loss of {words}", node)

    def partition(self) -> Steps:
        node, words = self.victim()
        yield from self.lose("partition", f"partition of {words}", node)

    def freeze(self) -> Steps:
        node, words = self.victim()
        yield from self.lose("freeze", f"freeze of {words}", node)

    def kill_emulators(self) -> None:
        files = " ".join(f"$(cat /run/libvirt/qemu/{guest}.pid)" for guest in self.guests)
        self.lab.on(self.home(), "sh", "-c", f"kill -KILL {files}")

    def killed_emulator(self) -> Steps:
        self.kill_emulators()
        yield Step("emulators killed")

    def libvirtd_restart(self) -> Steps:
        node, words = self.victim()
        self.lab.on(node, "systemctl", "restart", "libvirtd")
        yield Step(f"restart of libvirtd on {words}")

    def pacemaker_restart(self) -> Steps:
        node, words = self.victim()
        self.lab.on(node, "systemctl", "restart", "pacemaker")
        yield Step(f"restart of Pacemaker on {words}")

    def start_cold(self, missing: tuple[str, ...], words: str) -> Steps:
        names, is_orderly = list(self.lab.nodes), self.draw.random() < 0.5
        if is_orderly:
            self.admin.do("property", name="stop-all-resources", value="true")
            yield Step(self.typed("stop of all resources"), may_be_down=True)
            self.on_all(names, lambda name: self.lab.on(name, "systemctl", "stop", "pacemaker"))
        self.on_all(names, lambda name: self.lab.call("node", "power-off", name))
        self.on_all([name for name in names if name not in missing],
                    lambda name: self.lab.call("node", "power-on", name))
        if is_orderly:
            yield Step(f"cold start{words}", off=missing, may_be_down=True)
            self.lab.on(self.lab.powered()[0], "crm_attribute", "--name", "stop-all-resources",
                        "--delete")
        yield Step("start of all resources" if is_orderly else
                   f"power loss of all nodes, cold start{words}", off=missing)
        for node in missing:
            yield self.bring_back(node)

    def cold_start(self) -> Steps:
        yield from self.start_cold((), "")

    def cold_start_of_two(self) -> Steps:
        node, words = self.victim()
        yield from self.start_cold((node,), f" without {words}")

    # --- commands ---

    def drain(self) -> Steps:
        home = self.home()
        self.admin.do("standby", node=home)
        yield Step(self.typed(f"standby of {home}"))
        self.admin.do("online", node=home)
        yield Step("online")

    def move(self) -> Steps:
        target = self.other()
        self.admin.do("move", node=target)
        yield Step(self.typed(f"move to {target}"))
        self.admin.do("clear")
        yield Step("clear")

    def disable(self) -> Steps:
        self.admin.do("disable")
        yield Step(self.typed("disable"), may_be_down=True)
        self.admin.do("enable")
        yield Step("enable")

    def restart(self) -> Steps:
        self.admin.do("restart")
        yield Step(self.typed("restart"))

    def cleanup(self) -> Steps:
        yield from self.killed_emulator()
        self.admin.do("cleanup")
        yield Step(self.typed("cleanup"))

    def refresh(self) -> Steps:
        self.admin.do("refresh")
        yield Step(self.typed("refresh"))

    def while_left_alone(self, *more: Callable[[], Steps]) -> Steps:
        def emulators_die() -> Steps:
            self.kill_emulators()
            yield Step("emulators killed", may_be_down=True)

        yield from self.draw.choice([self.refresh, self.libvirtd_restart, emulators_die, *more])()

    def maintenance(self) -> Steps:
        self.admin.do("property", name="maintenance-mode", value="true")
        yield Step(self.typed("maintenance mode"))
        yield from self.while_left_alone(self.pacemaker_restart)
        self.admin.do("property", name="maintenance-mode", value="false")
        yield Step("end of maintenance")

    def unmanage(self) -> Steps:
        self.admin.do("unmanage")
        yield Step(self.typed("unmanage"))
        yield from self.while_left_alone()
        self.admin.do("manage")
        yield Step("manage")

    def forget_failures(self) -> Steps:
        """So that no ban or failure of one round decides a later one."""
        self.plain.do("property", name="maintenance-mode", value="true")
        Administrator(self.lab, "pacemaker", self.running).do("refresh")
        self.plain.shell("crm_resource --cleanup")
        yield Step("refresh in maintenance mode", may_be_down=True)
        self.plain.do("property", name="maintenance-mode", value="false")
        yield Step("end of maintenance")

    # --- the configuration as a whole ---

    def aftermath(self) -> Steps:
        """What a configuration has lost shows only at the next start or migration."""
        home = self.home()
        yield from self.draw.choice([
            lambda: self.lose("kill", f"power loss of their node {home}", home),
            self.drain, self.killed_emulator])()

    def checkpoint(self) -> Steps:
        mark = f"mark-{self.draw.getrandbits(64):x}"
        note = f"crm_attribute --node {DESK} --name"
        self.plain.shell(f"{note} checkpoint --update {mark}")
        found: list[str] = []

        def is_archived() -> list[str]:
            """A version is archived when a later one is written."""
            found.extend(self.plain.shell(
                f"{note} written --update $$; sleep 1;"
                f"grep -l {mark} /var/lib/pacemaker/cib/cib-*.raw || true").split())
            return found

        wait_for("Pacemaker archives its configuration", is_archived)
        yield from self.move()
        number = found[0].rpartition("-")[2].removesuffix(".raw")
        self.plain.shell(f"pcs config checkpoint restore {number}")
        yield Step("pcs config checkpoint restore")
        yield from self.aftermath()

    def replace(self) -> Steps:
        """The file is new, or as old as the last such round of this tool and these guests."""
        file = f"/root/saved-by-{self.admin.tool}-for-{'-'.join(self.running)}"
        if self.draw.random() < 0.5 or not self.plain.shell(f"ls {file} 2>/dev/null || true"):
            self.admin.do("save", file=file)
        yield from self.move()
        self.admin.do("replace", file=file)
        yield Step(self.typed("saved configuration put back"))
        yield from self.aftermath()

    def rebuild(self) -> Steps:
        """As configuration management does: what it does not know is dropped, in one patch."""
        cib = ElementTree.fromstring(self.plain.shell("cibadmin --query | tee /root/found.xml"))
        keeps_sets = self.draw.random() < 0.5
        for section in cib.findall("configuration/crm_config") + cib.findall("*/nodes/node"):
            for group in list(section):
                for pair in list(group):
                    is_ours = pair.get("id", "").startswith("xvm-")  # capacity's strategy
                    if pair.get("name") not in KNOWN_PROPERTIES or is_ours:
                        group.remove(pair)
                if len(group) == 0 and not keeps_sets:
                    section.remove(group)
        ElementTree.ElementTree(cib).write(f"{self.lab.nodes[DESK].root()}/root/wanted.xml")
        self.plain.shell("cd /root; crm_diff --no-version -o found.xml -n wanted.xml >patch.xml ||"
                         " cibadmin --patch --xml-file patch.xml")
        yield Step("configuration rebuilt without unknown properties")
        yield from self.aftermath()

    def placement(self) -> Steps:
        strategy = self.draw.choice(("balanced", "utilization", "minimal"))
        for node in self.lab.nodes:
            self.plain.shell(f"crm_attribute --node {node} --utilization -n hv_memory -v 4096")
        for guest in self.guests:
            self.plain.shell(f"crm_resource -r {guest} --utilization -p hv_memory -v 1024")
        self.admin.do("property", name="placement-strategy", value=strategy)
        self.admin.do("property", name="migration-limit", value=self.draw.choice(("1", "2")))
        yield Step(self.typed(f"placement-strategy={strategy}"))
        home = self.home()
        yield from self.draw.choice([
            self.drain, self.drain,
            lambda: self.lose("kill", f"power loss of their node {home}", home)])()
        self.plain.shell("crm_attribute --name placement-strategy --delete")
        self.plain.do("property", name="migration-limit", value="2")
        yield Step("default placement")

    # --- refused migrations ---

    def xvm_drain(self, node: str) -> None:
        self.plain.shell(f"xvm drain {node} >&2 || [ $? = 3 ]")  # 3: a guest remains

    def is_all_managed(self) -> bool:
        status = self.lab.status()
        return status is not None and status.find("resources//resource[@managed='false']") is None

    def refused_migration(self) -> Steps:
        command, all_refuse = REFUSALS[self.repetition % len(REFUSALS)]
        source, target = self.home(), self.other()
        refusing = sorted(set(self.lab.nodes) - {source}) if all_refuse else [target]
        leave, stay = {
            "standby": (lambda: self.admin.do("standby", node=source),
                        lambda: self.admin.do("online", node=source)),
            "xvm drain": (lambda: self.xvm_drain(source),
                          lambda: self.plain.shell(f"xvm undrain {source} --stay")),
            # pcs would wait for the guest to arrive.
            "move": (lambda: self.plain.do("move", node=target), lambda: self.plain.do("clear")),
        }[command]
        # Below their stickiness, so that all of them try the same node first.
        with self.locations([(guest, target, 30) for guest in self.guests]):
            for node in refusing:
                self.lab.call("lab", "migrations", node, "refused")
            leave()
            yield Step(f"{command} from {source}, refused by {' and '.join(refusing)}",
                       quiet_s=HOLD_QUIET_S)
            for node in refusing:
                self.lab.call("lab", "migrations", node, "accepted")
            if command == "xvm drain":
                self.plain.shell(f"xvm drain {source} >&2")
                yield Step("accepted, and drained again")
            stay()
            wait_for("every hold ends", self.is_all_managed, period_s=2)
            yield Step("all undone")

    # --- during a migration ---

    def limit_migrations(self, mib_s: int) -> None:
        for guest in self.leaders:
            for node in self.lab.homes(guest):
                with contextlib.suppress(LabError):  # its emulator there has just ended
                    self.lab.on(node, "virsh", "migrate-setspeed", guest, str(mib_s), bound_s=30)

    def both_migrate(self) -> bool:
        return all(len(self.lab.homes(guest)) == 2 for guest in self.leaders)

    def both_copy(self, source: str) -> bool:
        return self.both_migrate() and all(
            "Memory processed" in self.lab.on(source, "virsh", "domjobinfo", guest)
            for guest in self.leaders)

    def begin_slow_migrations(self, source: str) -> None:
        """Drains the node, and keeps both leaders in the middle of their copy."""
        self.limit_migrations(SLOW_MIB_S)
        self.plain.do("standby", node=source)
        wait_for("both guests migrate", lambda: self.both_copy(source))

    def during_migration(self, interfere: Callable[[str, str], Step]) -> Steps:
        """Pacemaker chooses anew for a guest that is half-way. Both rank the nodes alike, below
        their stickiness, so that it chooses the same for both."""
        source, target = self.home(), self.other()
        scores = {target: 30, source: self.draw.choice((20, 40))}
        with self.locations([(guest, node, score) for guest in self.guests
                             for node, score in scores.items()]):
            self.begin_slow_migrations(source)
            step = interfere(source, target)
            # After a failed migration libvirt restores the limit with which it began.
            step.meanwhile = lambda: self.limit_migrations(FAST_MIB_S)
            step.what = f"while both migrate from {source} to {target}: {step.what}"
            yield step
            for node in step.off:
                yield self.bring_back(node)
        for node in (source, target):
            self.plain.do("online", node=node)
        self.plain.do("enable")
        self.plain.do("property", name="maintenance-mode", value="false")
        yield Step("all undone")

    def command_in_migration(self) -> Steps:
        def interfere(source: str, target: str) -> Step:
            commands: list[tuple[str, dict[str, str]]] = [
                ("online", {"node": source}), ("standby", {"node": target}), ("disable", {}),
                ("edit", {"value": str(self.draw.randrange(2, 100))}), ("cleanup", {}),
                ("property", {"name": "maintenance-mode", "value": "true"})]
            verb, values = self.draw.choice(commands)
            self.admin.do(verb, **values)
            return Step(self.typed(" ".join([verb, *values.values()])),
                        may_be_down=verb == "disable", is_fair=self.both_migrate())

        yield from self.during_migration(interfere)

    def fault_in_migration(self) -> Steps:
        def interfere(source: str, target: str) -> Step:
            node, is_fair = self.draw.choice((source, target)), self.both_migrate()
            if self.draw.random() < 0.5:
                self.lab.on(node, "systemctl", "restart", "libvirtd")
                return Step(f"restart of libvirtd on {node}", is_fair=is_fair)
            self.lab.call("lab", "kill", node)
            return Step(f"power loss of {node}", off=(node,), is_fair=is_fair)

        yield from self.during_migration(interfere)


KINDS: dict[str, Callable[[Round], Steps]] = {kind.__name__.replace("_", "-"): kind for kind in (
    Round.power_loss, Round.partition, Round.freeze, Round.killed_emulator, Round.libvirtd_restart,
    Round.pacemaker_restart, Round.cold_start, Round.cold_start_of_two, Round.drain, Round.move,
    Round.disable, Round.restart, Round.cleanup, Round.refresh, Round.maintenance, Round.unmanage,
    Round.checkpoint, Round.replace, Round.rebuild, Round.placement, Round.command_in_migration,
    Round.fault_in_migration, Round.refused_migration)}
