#!/usr/bin/python3
"""ci/tests/torture/compare.py --lab FOLDER [options]: 'ci/lab compare' calls it.

One guest under our agent and one under VirtualDomain meet the same faults and commands (rounds.py).
After each step their consoles tell what became of them, and ours must not fare worse (verdict.py).
"""
import argparse
import contextlib
import os
import random
import re
import shutil
import subprocess
import sys
import time
import xml.etree.ElementTree as ElementTree
from collections import Counter, defaultdict

from administrator import DESK, TOOLS, install_tools, join_property_sets
from consoles import Consoles
from log_file import LogFile
from pacemaker_lab import CI, PATIENCE_S, LabError, PacemakerLab
from rounds import GUESTS, KINDS, OURS, THEIRS, Round, Step, Steps, kind_of
from under_pacemaker import Pacemaker
from verdict import Verdict, fate_of, judge

MONITORS_S = 11  # each guest's monitor has run once more
RESTING_S = 2 * PATIENCE_S  # VirtualDomain waits out its migrate_to when the target dies
BROKEN = "broken"  # a round that could not be performed
OUTCOMES = [*(verdict.value for verdict in Verdict), BROKEN]  # the last of a round's steps counts
FAILED = (Verdict.WORSE.value, BROKEN)
OUR_FENCING = re.compile(rf"will be fenced: {OURS}\b")


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="ci/lab compare")
    parser.add_argument("--lab", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=float, default=60, help="begin no round after that [60]")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1, 10**6))
    parser.add_argument("--system", default="here", choices=("here", "debian13"))
    parser.add_argument("--round", type=int, default=1, help="begin with this round of the seed")
    parser.add_argument("--rounds", type=int, default=10**6, help="at most so many rounds")
    parser.add_argument("--tool", choices=TOOLS, help="give the commands with this tool only")
    parser.add_argument("--kinds", nargs="+", default=list(KINDS), choices=KINDS, metavar="KIND",
                        help="only these rounds: " + ", ".join(KINDS))
    return parser.parse_args()


class Pair:
    """The two guests in a cluster of their own."""

    def __init__(self, lab: PacemakerLab) -> None:
        self.lab = lab
        self.consoles = Consoles({(guest, name): f"{node.folder}/log/{guest}.console"
                                  for guest in GUESTS for name, node in lab.nodes.items()})
        self.logs = [LogFile(node.folder + "/cluster-log/pacemaker.log")
                     for node in lab.nodes.values()]
        self.boots: dict[str, str | None] = dict.fromkeys(GUESTS)
        self.status: ElementTree.Element | None = None  # at the last rest
        self.fenced: list[str] = []  # in this step, and not by its plan
        self.consoles.start()

    def prepare(self) -> None:
        join_property_sets(self.lab)
        self.lab.ignore_load()
        self.lab.set_property("node-action-limit", "8")
        self.lab.call("lab", "guest", THEIRS, "VirtualDomain")
        # It would ask for a capacity that no node has, and stop under a placement strategy.
        theirs = ("crm_resource", "--resource", THEIRS)
        self.lab.on(DESK, *theirs, "-p", "autoset_utilization_host_memory", "-v", "false")
        self.settle(Step("first start"))
        self.lab.on(DESK, *theirs, "--utilization", "--delete-parameter", "host_memory")
        if None in self.boots.values():
            raise LabError(f"the guests do not start: {self.boots}")

    def boot_the_fenced(self, step: Step) -> None:
        for name, node in self.lab.nodes.items():
            if name not in step.off and (node.power() == "off" or Pacemaker.stays_down(node)):
                self.fenced.append(name)
                self.lab.call("node", "power-off", name)
                self.lab.call("lab", "heal", name)

    def is_known(self, guest: str, step: Step) -> bool:
        """It ticks, or waiting is of no use. Ours gets all the patience there is."""
        if self.boots[guest]:
            return True
        if self.lab.homes(guest) or self.status is None:
            return False
        return step.may_be_down or (guest == THEIRS and self.status.find(
            f"resources/resource[@id='{THEIRS}'][@active='true']") is None)

    def settle(self, step: Step) -> None:
        """Waits for rest, then for ticks that are newer than the rest, and finds it still there."""
        members = set(self.lab.nodes) - set(step.off)
        until_s, was_known, self.status = time.monotonic() + RESTING_S, False, None
        while time.monotonic() < until_s:
            self.boot_the_fenced(step)
            was_at_rest = self.status is not None
            self.status = self.lab.status_at_rest(members)
            if not was_at_rest or self.status is None:
                self.consoles.mark()
            self.boots = {guest: self.consoles.boot(guest) for guest in GUESTS}
            is_known = all(self.is_known(guest, step) for guest in GUESTS)
            if self.status is not None and is_known and was_known:
                return
            was_known = is_known
            time.sleep(0.7)
        self.consoles.mark()
        time.sleep(MONITORS_S)
        self.boots = {guest: self.consoles.boot(guest) for guest in GUESTS}
        if self.status is None:
            raise LabError(f"the cluster is not at rest {RESTING_S} s after: {step.what}")

    def judge(self, step: Step) -> tuple[Verdict, str]:
        before, self.fenced = self.boots, []
        self.settle(step)
        ours, theirs = (fate_of(before[guest], self.boots[guest]) for guest in GUESTS)
        # A node that was merely slow may have had only one of them. One that our guest's failure
        # got fenced is no excuse.
        is_our_fencing = any([OUR_FENCING.search(log.news()) for log in self.logs])
        is_fair = step.is_fair and (not self.fenced or is_our_fencing)
        twice = self.consoles.ran_twice(OURS)
        words = (f"both {ours.name.lower()}" if ours == theirs else
                 f"ours {ours.name.lower()}, VirtualDomain's {theirs.name.lower()}")
        if self.fenced:
            words += f", {' and '.join(self.fenced)} fenced"
        if twice:
            words += f", ours ran twice or lost data: {twice}"
        return judge(ours, theirs, bool(twice), is_fair), f"{step.what}: {words}"

    def has_failures(self) -> bool:
        return self.status is not None and self.status.find("failures/failure") is not None


class Comparison:
    def __init__(self, wanted: argparse.Namespace) -> None:
        self.wanted, self.lab = wanted, PacemakerLab(wanted.lab)
        self.counts: dict[str, Counter[str]] = defaultdict(Counter)
        self.failures: list[str] = []
        self.began_s = time.monotonic()

    def form(self) -> Pair:
        code = self.lab.up("--guests", OURS, "--agent", "ha-xvm", "--records", "cluster",
                           "--system", self.wanted.system)
        if code != 0:
            raise LabError(f"'ci/lab up' exited with {code}", code)
        try:
            install_tools(self.lab)
        except LabError as error:
            raise LabError(f"cannot install pcs and crmsh: {error}", 3) from error
        pair = Pair(self.lab)
        pair.prepare()
        return pair

    def steps(self, pair: Pair, number: int, kind: str) -> Steps:
        tidy = Round(self.lab, random.Random(f"{self.wanted.seed} before {number}"), "pacemaker")
        if pair.has_failures():
            yield from tidy.forget_failures()
        if len(tidy.homes()) > 1:
            yield from tidy.move()
        yield from KINDS[kind](
            Round(self.lab, random.Random(f"{self.wanted.seed} {number}"), self.wanted.tool))
        time.sleep(MONITORS_S)
        yield Step("later")

    def perform(self, pair: Pair, number: int, kind: str) -> tuple[str, list[str]]:
        outcome, story = OUTCOMES[0], []
        try:
            for step in self.steps(pair, number, kind):
                verdict, words = pair.judge(step)
                outcome = max(outcome, verdict.value, key=OUTCOMES.index)
                story.append(words)
                down = [] if step.may_be_down else [g for g in GUESTS if not pair.boots[g]]
                if verdict != Verdict.WORSE and OURS in down:
                    raise LabError(f"neither guest runs after: {step.what}")
                if verdict == Verdict.WORSE or down:
                    break
        except LabError as error:
            return BROKEN, [*story, str(error)]
        return outcome, story

    def keep_evidence(self, number: int, line: str) -> str:
        folder = os.path.abspath(f"{CI}/../failures/compare-{self.wanted.seed}/round-{number}")
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder)
        texts = {"story": line + "\n"}
        for name, node in self.lab.nodes.items():
            for part in ("log", "cluster-log", "agent"):
                subprocess.run(["cp", "-r", f"{node.folder}/{part}", f"{folder}/{name}-{part}"],
                               check=False)
            for file, words in (("journal", ["journalctl", "--no-pager", "-o", "short-precise"]),
                                ("cib.xml", ["cibadmin", "--query"])):
                with contextlib.suppress(LabError):  # the node may be off
                    texts[f"{name}-{file}"] = self.lab.on(name, *words, bound_s=30)
        for file, text in texts.items():
            with open(f"{folder}/{file}", "w", encoding="utf-8") as kept:
                kept.write(text)
        return folder

    def run(self) -> None:
        pair: Pair | None = self.form()
        self.began_s = time.monotonic()
        for number in range(self.wanted.round, self.wanted.round + self.wanted.rounds):
            if self.counts and time.monotonic() - self.began_s > self.wanted.minutes * 60:
                break
            if pair is None:
                self.lab.call("lab", "down")
                pair = self.form()
            kind = kind_of(self.wanted.seed, number, self.wanted.kinds)
            outcome, story = self.perform(pair, number, kind)
            self.counts[kind][outcome] += 1
            line = (f"{time.monotonic() - self.began_s:5.0f} s  round {number:<3} {kind:<20} "
                    f"{outcome.upper() if outcome in FAILED else outcome:<6}  {'; '.join(story)}")
            print(line, flush=True)
            if outcome in FAILED:
                self.failures.append(f"round {number} ({kind}) is {outcome}: {story[-1]}\n"
                                     f"  logs: {self.keep_evidence(number, line)}")
            # A round that was cut short leaves its faults behind: the next gets a new cluster.
            if outcome in FAILED or None in pair.boots.values():
                pair.consoles.over.set()
                pair = None

    def conclude(self) -> None:
        print(f"\n{'':<20}" + "".join(f"{outcome:>8}" for outcome in OUTCOMES))
        total = sum(self.counts.values(), Counter[str]())
        for kind, count in [*sorted(self.counts.items()), ("all", total)]:
            print(f"{kind:<20}" + "".join(f"{count[outcome]:>8}" for outcome in OUTCOMES))
        print(f"{total.total()} rounds in {(time.monotonic() - self.began_s) / 60:.1f} minutes, "
              f"{len(self.failures)} failed (seed {self.wanted.seed})", *self.failures, sep="\n")
        if self.failures:
            print("To repeat a round, use the same options and add "
                  f"--seed {self.wanted.seed} --round NUMBER --rounds 1")


def main() -> int:
    wanted = options()
    # No node and no libvirt connection is to be given up because the machine is crowded.
    os.environ.setdefault("XVM_LAB_TOKEN_MS", "10000")
    os.environ.setdefault("XVM_LAB_KEEPALIVE_COUNT", "10")
    print(f"seed {wanted.seed}", flush=True)
    comparison, code = Comparison(wanted), 0
    try:
        comparison.run()
    except LabError as error:
        print(f"ci/lab compare: {error.args[0]}", file=sys.stderr)
        code = error.args[1] if len(error.args) > 1 and not comparison.counts else 1
    if comparison.counts:
        comparison.conclude()
    return 1 if comparison.failures else code


if __name__ == "__main__":
    sys.exit(main())
