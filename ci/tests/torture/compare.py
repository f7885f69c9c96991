#!/usr/bin/python3
"""ci/tests/torture/compare.py --lab FOLDER [options]: 'ci/lab compare' calls it.

The guests of the typical cluster and their twins under VirtualDomain (twins.py) meet the same
faults and commands (rounds.py). After each step their consoles tell what became of them. Ours must
not fare worse (verdict.py), nor harm the cluster (harms.py).
"""
import argparse
import contextlib
import os
import random
import shutil
import subprocess
import sys
import time
import xml.etree.ElementTree as ElementTree
from collections import Counter, defaultdict

import typical
from administrator import DESK, TOOLS, Administrator, install_tools, join_property_sets
from consoles import Consoles
from harms import Harms
from pacemaker_lab import CI, PATIENCE_S, LabError, PacemakerLab
from round_order import Lineup, kind_of, lineup_of, repetition_of
from rounds import KINDS, Round, Step, Steps
from twins import add_twins, twin_of, with_twins
from under_pacemaker import Pacemaker
from verdict import Verdict, fate_of, judge

MONITORS_S = 11  # each guest's monitor has run once more
RESTING_S = 2 * PATIENCE_S
BROKEN = "broken"  # a round that could not be performed
OUTCOMES = [*(verdict.value for verdict in Verdict), BROKEN]  # the last of a round's steps counts
FAILED = (Verdict.WORSE.value, BROKEN)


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


class Pairs:
    """The guests and their twins in a cluster of their own. Those of the lineup run."""

    def __init__(self, lab: PacemakerLab) -> None:
        self.lab = lab
        self.consoles = Consoles({(guest, name): f"{node.folder}/log/{guest}.console"
                                  for guest in with_twins(typical.GUESTS)
                                  for name, node in lab.nodes.items()})
        self.harms = Harms(lab.nodes.values(), typical.GUESTS)
        self.lineup: Lineup = ()
        self.boots: dict[str, str | None] = {}
        self.status: ElementTree.Element | None = None  # at the last rest
        self.fenced: list[str] = []  # in this step, and not by its plan
        self.consoles.start()
        self.harms.start()

    def close(self) -> None:
        self.consoles.over.set()
        self.harms.over.set()

    def prepare(self) -> None:
        join_property_sets(self.lab)
        self.lab.set_property("node-action-limit", "8")
        Administrator(self.lab, "pacemaker", list(typical.GUESTS)).do("disable")
        # The rounds that need a long copy slow it down themselves; the others would only wait.
        self.lab.on(DESK, "crm_resource", "-r", "replica", "-d", "migrate_bandwidth")
        add_twins(self.lab)
        self.settle(Step("twins added"))

    def read_boots(self) -> None:
        self.boots = {guest: self.consoles.boot(guest) for guest in with_twins(self.lineup)}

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
        return step.may_be_down or (guest not in self.lineup and self.status.find(
            f"resources/resource[@id='{guest}'][@active='true']") is None)

    def settle(self, step: Step) -> None:
        """Waits for rest, then for ticks that are newer than the rest, and finds it still there."""
        members = set(self.lab.nodes) - set(step.off)
        until_s, was_known, self.status = time.monotonic() + RESTING_S, False, None
        while time.monotonic() < until_s:
            if self.harms.found:
                raise LabError(f"after: {step.what}")
            self.boot_the_fenced(step)
            if step.meanwhile:
                step.meanwhile()
            was_at_rest = self.status is not None
            self.status = self.lab.status_at_rest(members)
            if not was_at_rest or self.status is None:
                self.consoles.mark()
            self.read_boots()
            is_known = all(self.is_known(guest, step) for guest in self.boots)
            is_quiet = self.harms.quiet_s() > step.quiet_s
            if self.status is not None and is_quiet and is_known and was_known:
                return
            was_known = is_known
            time.sleep(0.7)
        self.consoles.mark()
        time.sleep(MONITORS_S)
        self.read_boots()
        if self.status is None or not is_quiet:
            raise LabError(f"the cluster is not at rest {RESTING_S} s after: {step.what}")

    def judge(self, step: Step) -> tuple[str, str]:
        """The outcome of the pair that fared worst, and the story of all."""
        before, self.fenced = self.boots, []
        self.settle(step)
        # A node that was merely slow may have had only one of a pair.
        is_fair = step.is_fair and not self.fenced
        outcomes, words = [], []
        for guest in self.lineup:
            ours, theirs = (fate_of(before.get(name), self.boots[name])
                            for name in (guest, twin_of(guest)))
            words.append(f"both {guest} {ours.name.lower()}" if ours == theirs else
                         f"our {guest} {ours.name.lower()}, VirtualDomain's {theirs.name.lower()}")
            if twice := self.consoles.ran_twice(guest):
                words.append(f"our {guest} ran twice or lost data: {twice}")
            outcomes.append(judge(ours, theirs, bool(twice), is_fair).value)
        if self.fenced:
            words.append(f"{' and '.join(self.fenced)} fenced")
        return max(outcomes, key=OUTCOMES.index), f"{step.what}: {', '.join(words)}"

    def has_failures(self) -> bool:
        return self.status is not None and self.status.find("failures/failure") is not None


class Comparison:
    def __init__(self, wanted: argparse.Namespace) -> None:
        self.wanted, self.lab = wanted, PacemakerLab(wanted.lab)
        self.counts: dict[str, Counter[str]] = defaultdict(Counter)
        self.failures: list[str] = []
        self.began_s = time.monotonic()

    def form(self) -> Pairs:
        code = self.lab.up("--typical", "--records", "cluster", "--system", self.wanted.system)
        if code != 0:
            raise LabError(f"'ci/lab up' exited with {code}", code)
        try:
            install_tools(self.lab)
        except LabError as error:
            raise LabError(f"cannot install pcs and crmsh: {error}", 3) from error
        pairs = Pairs(self.lab)
        pairs.prepare()
        return pairs

    def steps(self, pairs: Pairs, number: int, kind: str) -> Steps:
        seed, kinds, before = self.wanted.seed, self.wanted.kinds, pairs.lineup
        draw = random.Random(f"{seed} before {number}")
        if before and pairs.has_failures():
            yield from Round(self.lab, draw, before).forget_failures()
        pairs.lineup = lineup_of(seed, number, kinds)
        yield from Round(self.lab, draw, pairs.lineup).line_up(before)
        yield from KINDS[kind](Round(self.lab, random.Random(f"{seed} {number}"), pairs.lineup,
                                     self.wanted.tool, repetition_of(seed, number, kinds)))
        time.sleep(MONITORS_S)
        yield Step("later")

    def perform(self, pairs: Pairs, number: int, kind: str) -> tuple[str, list[str]]:
        outcome, story = OUTCOMES[0], []
        try:
            for step in self.steps(pairs, number, kind):
                verdict, words = pairs.judge(step)
                outcome = max(outcome, verdict, key=OUTCOMES.index)
                story.append(words)
                down = {guest for guest, boot in pairs.boots.items()
                        if not boot and not step.may_be_down}
                if verdict not in FAILED and down & set(pairs.lineup):
                    raise LabError(f"neither a guest nor its twin runs after: {step.what}")
                if verdict in FAILED or down:
                    break
        except LabError as error:
            outcome, story = BROKEN, [*story, str(error)]
        if pairs.harms.found:
            return Verdict.WORSE.value, [*story, ", ".join(pairs.harms.found)]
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
        pairs: Pairs | None = self.form()
        self.began_s = time.monotonic()
        for number in range(self.wanted.round, self.wanted.round + self.wanted.rounds):
            if self.counts and time.monotonic() - self.began_s > self.wanted.minutes * 60:
                break
            if pairs is None:
                self.lab.call("lab", "down")
                pairs = self.form()
            kind = kind_of(self.wanted.seed, number, self.wanted.kinds)
            outcome, story = self.perform(pairs, number, kind)
            self.counts[kind][outcome] += 1
            line = (f"{time.monotonic() - self.began_s:5.0f} s  round {number:<3} {kind:<20} "
                    f"{outcome.upper() if outcome in FAILED else outcome:<6}  {'; '.join(story)}")
            print(line, flush=True)
            if outcome in FAILED:
                self.failures.append(f"round {number} ({kind}) is {outcome}: {story[-1]}\n"
                                     f"  logs: {self.keep_evidence(number, line)}")
            # A round that was cut short leaves its faults behind: the next gets a new cluster.
            if outcome in FAILED or None in pairs.boots.values():
                pairs.close()
                pairs = None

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
