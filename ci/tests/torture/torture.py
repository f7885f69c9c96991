#!/usr/bin/python3
"""ci/tests/torture/torture.py --lab FOLDER --ci FOLDER [options]: 'ci/lab torture' calls it.

Storms of random faults on a real cluster, each followed by a calm in which everything is repaired.
A witness looks for violations all the time (witness.py); after each calm every guest must run on
exactly one node (L1) and, once 'xvm reconcile' swept up, be defined there alone (S2). With the
real guest, rounds with sick hosts come before each storm (sick_hosts.py).
"""
import argparse
import glob
import math
import os
import random
import re
import shutil
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable

import plan
import sick_hosts
import typical
from deeds import Deeds
from engine import Engine
from lab_nodes import nodes_of
from ledger import acknowledged
from pacemaker_lab import LabError, PacemakerLab
from round_order import in_turn
from standstills import Span
from told_history import Facts, ToldHistory
from told_status import StatusJudge, status_on
from under_gds import ResourceGroupManager
from under_pacemaker import Pacemaker
from witness import Witness

PATIENCE_S = 480  # a crowded machine is slow, and a storm may end with two long copies to go
STEADY_S = 4
SICK_ROUNDS = 2  # before each storm
ALL_CLEAR_S = 60  # for xvm status, once the cluster is at rest
# Faults that can make a stop fail, and so justify a fencing: of the nodes they name, else of any.
HINDERS_STOP = re.compile(r"kill agent|(kill|freeze) libvirtd|freeze |admin ")


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="ci/lab torture")
    parser.add_argument("--lab", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--ci", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--programs", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=float, default=30, help="how long [30]")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1, 10**6))
    parser.add_argument("--storm", type=int, default=1, help="begin with this storm of the seed")
    parser.add_argument("--plan", help="one storm: the deeds of this scenario")
    parser.add_argument("--save", help="write what was done in the last storm to this scenario")
    parser.add_argument("--engine", default="pacemaker", choices=("pacemaker", "gds"))
    parser.add_argument("--guests", help="independent guests instead of the typical cluster "
                        "[web,db,mail under gds, or with other than 3 nodes]")
    parser.add_argument("--nodes", type=int, default=3, choices=range(2, 7), help="[3]")
    parser.add_argument("--real-guest", action="store_true",
                        help="the typical cluster with a real Debian, and rounds with sick hosts")
    parser.add_argument("--sick-hosts", nargs="*", choices=list(sick_hosts.KINDS), metavar="KIND",
                        help=f"only these rounds, and no storm [{' '.join(sick_hosts.KINDS)}]")
    wanted = parser.parse_args()
    if wanted.plan and not wanted.guests:
        try:
            with open(wanted.plan, encoding="utf-8") as file:
                wanted.guests = ",".join(plan.guests_in(file.read()))
        except OSError as error:
            parser.error(f"--plan: {error}")
    can_be_typical = wanted.engine == "pacemaker" and wanted.nodes == 3
    wanted.guests = wanted.guests or (",".join(typical.GUESTS) if can_be_typical else "web,db,mail")
    wanted.typical = can_be_typical and plan.is_typical(wanted.guests.split(","))
    if wanted.real_guest or wanted.sick_hosts is not None:
        if not wanted.typical:
            parser.error("--real-guest and --sick-hosts need the typical cluster")
        wanted.guests = ",".join([*typical.GUESTS, typical.REAL_GUEST])
    wanted.real_guest = wanted.typical and typical.REAL_GUEST in wanted.guests.split(",")
    return wanted


class Torture:
    def __init__(self, wanted: argparse.Namespace) -> None:
        self.wanted, self.guests = wanted, wanted.guests.split(",")
        self.names = [f"n{i + 1}" for i in range(wanted.nodes)]
        nodes = nodes_of(wanted.lab)
        self.engine: Engine = (Pacemaker(wanted.lab, nodes) if wanted.engine == "pacemaker"
                               else ResourceGroupManager(wanted.lab, nodes, wanted.programs))
        self.deeds = Deeds(wanted.lab, self.engine, wanted.ci, wanted.programs, wanted.seed)
        self.witness = Witness(wanted.lab, self.engine, self.guests)
        self.began_s = time.time()
        self.counts: Counter[str] = Counter()
        self.story: list[str] = []
        self.storm_began_s = self.began_s
        self.done: list[tuple[float, str]] = []  # in this storm
        self.lab = PacemakerLab(wanted.lab)
        self.lab.nodes = self.deeds.nodes
        self.disabled: dict[str, list[Span]] = {guest: [] for guest in self.guests}
        self.impaired: dict[str, list[Span]] = {guest: [] for guest in self.guests}
        self.status_judge = StatusJudge(self.witness, self.disabled, self.find)
        self.findings: dict[str, float] = {}

    def find(self, wrong: str) -> None:
        """A violation that leaves the cluster sound: the torture goes on, and fails at its end."""
        if wrong not in self.findings:
            self.findings[wrong] = time.time()
            self.note("WRONG " + wrong)

    def note(self, text: str, when_s: float | None = None) -> None:
        line = f"{(when_s or time.time()) - self.began_s:8.2f}  {text}"
        self.story.append(line)
        print(line, flush=True)

    def perform(self, steps: plan.Steps) -> None:
        """Keeps what was done, each deed at its second."""
        self.done, self.storm_began_s = [], time.time()
        hunters = []
        for wait_s, deed in steps:
            time.sleep(wait_s)
            if deed.startswith("kill agent"):  # it waits for one
                hunters.append(threading.Thread(target=self.perform_one, args=(deed,)))
                hunters[-1].start()
            else:
                self.perform_one(deed)
            if self.witness.complaints:
                break
        for hunter in hunters:
            hunter.join()
        self.done.sort()

    def perform_one(self, deed: str) -> None:
        when_s = time.time()
        if HINDERS_STOP.match(deed):
            named = set(deed.split()) & set(self.names)
            self.witness.harms.fencing.faulty_nodes.update(named or self.names)
        for guest in self.guests:
            if deed in (f"offline {guest}", f"offline {typical.STARTS_AFTER.get(guest)}"):
                self.disabled[guest].append((when_s, math.inf))  # until the calm
        is_done, said = self.deeds.do(deed)
        if deed.startswith("kill agent"):
            when_s = time.time()
        if is_done:
            self.done.append((when_s - self.storm_began_s, said))
            self.counts[" ".join(w for w in said.split()
                                 if w not in self.guests + self.names)] += 1
        self.note(said if is_done else f"{deed}  ({said})", when_s)

    def absent(self) -> str:
        absent = set(self.names) - self.engine.members()
        return "no member: " + ", ".join(sorted(absent)) if absent else ""

    def unrest(self) -> str:
        """Why the cluster has not recovered yet; empty: every guest runs, on one node."""
        if absent := self.absent():
            return absent
        for guest in self.guests:
            nodes, ticking = self.witness.lives_on(guest)
            if len(nodes) != 1 or ticking != nodes:
                return f"{guest} has emulators on {nodes or 'none'}, ticks on {ticking or 'none'}"
        if self.wanted.real_guest and time.time() - max(acknowledged(self.wanted.lab).values()) > 3:
            return f"{typical.REAL_GUEST} does not serve its client"
        if self.wanted.engine == "pacemaker" and not self.is_pacemaker_at_rest():
            return "Pacemaker does not come to rest"
        return ""

    def is_pacemaker_at_rest(self) -> bool:
        return (self.lab.status_at_rest(set(self.names)) is not None
                and self.witness.harms.quiet_s() > STEADY_S)

    def wait_for(self, is_over: Callable[[], str]) -> str:
        """Until nothing is wrong for some seconds; who is fenced late is booted again."""
        until_s, quiet_s, wrong = time.time() + PATIENCE_S, time.time(), "not looked yet"
        while time.time() < until_s and not self.witness.complaints:
            wrong = is_over()
            if wrong:
                quiet_s = time.time()
            elif time.time() - quiet_s > STEADY_S:
                return ""
            for name in self.deeds.boot_the_fenced():
                self.note(f"{name} was fenced; it boots")
            time.sleep(1)
        return wrong

    def calm(self) -> None:
        self.note("--- calm: everything is repaired")
        began_s = time.time()
        self.deeds.repair()
        wrong = self.wait_for(self.absent)
        if not wrong:
            for said in self.deeds.take_back(self.guests):
                self.note(f"taking orders back: {said}")
            wrong = self.wait_for(self.unrest)
            for spans in self.disabled.values():
                spans[:] = [(from_s, min(until_s, time.time())) for from_s, until_s in spans]
        if wrong and not self.witness.complaints:
            self.witness.say(f"L1: {PATIENCE_S} s after the last fault: {wrong}")
        if not self.witness.complaints:
            self.note(f"all guests run again after {time.time() - began_s:.0f} s")
            self.witness.harms.fencing.faulty_nodes.clear()
            self.sweep()
        if not self.witness.complaints:
            self.judge_edits()
        if not self.witness.complaints and self.wanted.engine == "pacemaker":
            self.judge_at_rest()

    def sicken(self, kind: str, number: int) -> None:
        if self.witness.complaints or not self.comes_to_rest():
            return
        self.note(f"--- sick host: {kind}")
        self.counts[kind] += 1
        sick = sick_hosts.SickRound(self.lab, self.witness,
                                    random.Random(f"{self.wanted.seed} sick {number}"), self.note)
        try:
            sick_hosts.KINDS[kind](sick)
        except LabError as error:
            self.witness.say(f"{kind}: {error}")
        for guest, span in sick.impaired.items():
            self.impaired[guest].append(span)
        if self.comes_to_rest():
            self.judge_at_rest()
            sick.judge_guests()
        for wrong in sick.wrong:
            self.find(f"{kind}: {wrong}")

    def comes_to_rest(self) -> bool:
        if (wrong := self.wait_for(self.unrest)) and not self.witness.complaints:
            self.witness.say(f"L1: {PATIENCE_S} s after the last fault: {wrong}")
        return not self.witness.complaints

    def judge_at_rest(self) -> None:
        if self.wanted.real_guest:
            has_all, said = self.deeds.call("lab", "witness", typical.REAL_GUEST)
            self.note(f"{typical.REAL_GUEST}: {said}")
            self.witness.say(None if has_all else f"S10: {typical.REAL_GUEST}: {said}")
        self.judge_all_clear()
        self.judge_history()

    def judge_all_clear(self) -> None:
        until_s = time.time() + ALL_CLEAR_S
        for node in self.witness.nodes:
            while not (told := status_on(node, "--timeout", "20")) or told.code or told.faults:
                if time.time() > until_s:
                    return self.find(f"status: all is well, but {node.name} reports {told}")
                time.sleep(2)

    def sweep(self) -> None:
        for guest in self.guests:
            for name in set(self.witness.defined_on(guest)) - set(self.witness.lives_on(guest)[0]):
                if said := self.deeds.sweep(name, guest):
                    self.note(f"{name}: reconcile of {guest}: {said}")
        wrong = self.wait_for(self.defined_twice)
        if wrong and not self.witness.complaints:
            self.witness.say("S2: " + wrong)

    def judge_edits(self) -> None:
        for guest in self.guests:
            for home in self.witness.lives_on(guest)[0]:
                dropped = self.deeds.changes.dropped_edit(guest, home)
                self.witness.say(self.witness.wrong("edit", guest, dropped))

    def judge_history(self) -> None:
        told = subprocess.run([self.wanted.ci + "/node", "exec", self.names[0], "xvm", "history",
                               "--json", "--timeout", "20", "--since", f"{self.observed_s()}s"],
                              env={**os.environ, "XVM_LAB": self.wanted.lab}, check=True,
                              capture_output=True, text=True).stdout
        with open(self.wanted.lab + "/cluster/history.json", "w", encoding="utf-8") as evidence:
            evidence.write(told)
        for guest in self.guests:
            for home in self.witness.lives_on(guest)[0]:
                facts = Facts(home, self.witness.lives(guest), list(self.witness.tick_times[guest]),
                              self.impaired[guest], self.disabled[guest])
                for wrong in ToldHistory(told, guest).untruths(facts):
                    self.find(f"history: {guest}: {wrong}")

    def observed_s(self) -> int:
        return int(time.time() - self.began_s)

    def defined_twice(self) -> str:
        for guest in self.guests:
            home, defined = self.witness.lives_on(guest)[0], self.witness.defined_on(guest)
            if defined != home:
                return f"{guest} runs on {home} and is defined on {defined}"
        return ""

    def run(self) -> int:
        self.witness.start()
        storm, until_s = self.wanted.storm, self.began_s + self.wanted.minutes * 60
        if self.wanted.engine == "pacemaker":
            self.status_judge.start()
        kinds = list(sick_hosts.KINDS)
        if self.wanted.sick_hosts is not None:
            until_s = 0
            for number, kind in enumerate(self.wanted.sick_hosts or kinds):
                self.sicken(kind, number)
        while time.time() < until_s and not self.witness.complaints:
            if self.wanted.real_guest and not self.wanted.plan:
                for number in range((storm - 1) * SICK_ROUNDS, storm * SICK_ROUNDS):
                    self.sicken(kinds[in_turn(str(self.wanted.seed), number, len(kinds))], number)
            self.note(f"--- storm {storm} of seed {self.wanted.seed}")
            if self.wanted.plan:
                with open(self.wanted.plan, encoding="utf-8") as file:
                    steps, until_s = plan.from_scenario(file.read()), 0
            else:
                steps = plan.storm(self.wanted.seed, storm, self.names, self.guests,
                                   self.wanted.engine)
            self.perform(steps)
            if not self.witness.complaints:
                self.calm()
            storm += 1
        self.witness.stop()
        self.witness.complaints += [(when_s, wrong) for wrong, when_s in self.findings.items()]
        if self.wanted.save:
            self.save_storm(self.wanted.save, storm - 1)
        self.retrace()
        self.conclude(storm - 1)
        return 1 if self.witness.complaints else 0

    def retrace(self) -> None:
        """Every step that the agent recorded on the nodes must be one that the model makes."""
        traces, program = sorted(glob.glob(self.engine.traces())), self.wanted.programs + "/xvm-sim"
        if not os.path.exists(program):
            self.witness.say(f"model: cannot check the agent's steps: build {program}")
            return
        done = subprocess.run([program, "replay", *traces], check=False, capture_output=True,
                              text=True)
        lines = done.stdout.splitlines()
        steps = sum(int(n) for n in re.findall(r"every step: \d+ calls, (\d+) steps", done.stdout))
        self.note(f"the model makes {steps} steps of the agent in {len(traces)} traces")
        if done.returncode != 0:
            wrong = [line for line in lines if "every step" not in line] or [done.stderr.strip()]
            self.witness.say("model: " + wrong[0])
        elif steps == 0:
            self.witness.say("model: the agent has recorded no step")

    def conclude(self, storm: int) -> None:
        histories = self.witness.histories.values()
        print(f"{(time.time() - self.began_s) / 60:.1f} minutes, {sum(self.counts.values())} faults"
              f" and orders ({', '.join(f'{k} {n}' for k, n in self.counts.most_common())}); "
              f"{sum(h.moves for h in histories)} live migrations, "
              f"{sum(len(h.boots) for h in histories)} boots, "
              f"{sum(w.count() for w in self.witness.writes.values())} acknowledged writes, "
              f"{self.witness.looks} looks, "
              f"{self.status_judge.judged} answers of xvm status about a guest that was down")
        for when_s, wrong in self.witness.complaints[:5]:
            self.note("VIOLATION " + wrong, when_s)
        if not self.witness.complaints:
            print(f"no violation of S1, S2, S3, S4, S10 and L1, no harm (seed {self.wanted.seed})")
            return
        folder = self.keep_evidence(storm)
        shape = " --real-guest" if self.wanted.real_guest else ""
        print(f"What happened is in {folder}. Repeat the last storm, or its deeds, with\n"
              f"  ci/lab torture{shape} --seed {self.wanted.seed} --storm {storm} --minutes 1\n"
              f"  ci/lab torture --plan {folder}/storm.scn\n"
              f"  xvm-sim replay {folder}/storm.scn")

    def save_storm(self, path: str, storm: int) -> None:
        with open(path, "w", encoding="utf-8") as file:
            file.write(plan.to_scenario(f"storm {storm} of seed {self.wanted.seed}",
                                        self.wanted.engine, self.names, self.guests, self.done))

    def keep_evidence(self, storm: int) -> str:
        folder = os.path.abspath(f"{self.wanted.ci}/../failures/torture-{self.wanted.seed}")
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder)
        self.save_storm(folder + "/storm.scn", storm)
        with open(folder + "/story", "w", encoding="utf-8") as file:
            file.write("\n".join(self.story) + "\n")
        for node in self.witness.nodes:
            for part in ("log", "cluster-log", "agent"):
                subprocess.run(["cp", "-r", f"{node.folder}/{part}",
                                f"{folder}/{node.name}-{part}"], check=False)
        if traces := glob.glob(self.engine.traces()):
            subprocess.run([self.wanted.programs + "/xvm-sim", "report", *traces, "-o",
                            folder + "/timeline.html"], check=False, capture_output=True)
        for part in ("admin.store", "cluster"):
            subprocess.run(f"cp -r {self.wanted.lab}/{part} {folder}/ 2>/dev/null", shell=True,
                           check=False)
        return folder


def main() -> int:
    wanted = options()
    if not os.path.exists(wanted.programs + "/../tests/lab_replay"):
        print("ci/lab torture: most faults need lab_replay: build that target", file=sys.stderr)
        return 1
    shape = ["--typical"] if wanted.typical else [
        "--nodes", str(wanted.nodes), "--guests", wanted.guests, "--engine", wanted.engine,
        "--agent", "ha-xvm", *(["--made-by", "protect"] if wanted.engine == "pacemaker" else [])]
    if wanted.real_guest:
        shape.append("--real-guest")
    up = subprocess.run(
        [wanted.ci + "/lab", "up", *shape, "--trace", "yes"],
        env={**os.environ, "XVM_LAB": wanted.lab, "XVM_LAB_TICK_MS": "200",
             "XVM_LAB_DISKS": "yes"}, check=False)
    if up.returncode != 0:
        return up.returncode
    return Torture(wanted).run()


if __name__ == "__main__":
    sys.exit(main())
