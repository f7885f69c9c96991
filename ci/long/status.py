"""Which long tests have passed on the present inputs, which come next, and how long they take."""
import dataclasses
import math
import os

from declaration import LongTest
from inputs import Digests, digests_of
from recorded_passes import RecordedPass, digest_of_all, pass_of
from results import Run, runs_of

PROCESSORS = len(os.sched_getaffinity(0))
ALSO_FAILED = "but it failed on the same inputs"


@dataclasses.dataclass(frozen=True)
class Status:
    test: LongTest
    state: str  # passed, failed, outstanding or not built
    note: str
    expected_s: float
    is_measured: bool
    priority: tuple[bool, float]  # the lowest runs first
    passed: RecordedPass | None


def duration(seconds: float) -> str:
    minutes = math.ceil(seconds / 60)
    if seconds < 90:
        return f"{seconds:.0f} s"
    return f"{minutes} min" if minutes < 120 else f"{minutes // 60} h {minutes % 60} min"


def what_changed(before: Digests, now: Digests) -> str:
    names = sorted(name for name in before | now if before.get(name) != now.get(name))
    return f"changed: {names[0]}" + (f" and {len(names) - 1} more" if len(names) > 1 else "")


def judge(runs: list[Run], digests: Digests,
          recorded: RecordedPass | None) -> tuple[str, str, RecordedPass | None]:
    """This machine's own verdict outweighs a recorded one."""
    same = [run for run in runs if run.digests == digests]
    verdicts = [run for run in same if run.outcome in ("passed", "failed")]
    failures = [run for run in verdicts if run.outcome == "failed"]
    if verdicts and verdicts[-1].outcome == "failed":
        return "failed", failures[-1].log, None
    if verdicts:
        note = f"{ALSO_FAILED}: {failures[-1].log}" if failures else ""
        return "passed", note, pass_of(verdicts[-1], len(failures))
    if recorded and recorded.inputs == digest_of_all(digests):
        note = f"recorded on {recorded.date}" + (f", {ALSO_FAILED}" if recorded.failures else "")
        return "passed", note, recorded
    if same:
        return "outstanding", f"{same[-1].outcome}: {same[-1].log}", None
    if runs:
        return "outstanding", what_changed(runs[-1].digests, digests), None
    return "outstanding", "changed since its recorded pass" if recorded else "never run", None


def last_result(runs: list[Run], recorded: RecordedPass | None) -> str:
    if runs:
        last = runs[-1]
        return f"last run {last.outcome}" + ("" if last.outcome == "passed" else f": {last.log}")
    return f"passed on {recorded.date}" if recorded else "never run"


def status_of(test: LongTest, recorded: RecordedPass | None, why_not_built: str = "") -> Status:
    runs = runs_of(test.name)
    if why_not_built:
        state, note, passed = "not built", f"{why_not_built}; {last_result(runs, recorded)}", None
    else:
        state, note, passed = judge(runs, digests_of(test) if runs or recorded else {}, recorded)
    passes = [float(recorded.seconds)] if recorded else []
    passes += [run.seconds for run in runs if run.outcome == "passed"]
    longest_s = max([test.timeout_s / 5, *(run.seconds for run in runs)])
    verdicts = [run for run in runs if run.outcome in ("passed", "failed")]
    has_failed = bool(verdicts) and verdicts[-1].outcome == "failed"
    return Status(
        test, state, note, expected_s=passes[-1] if passes else longest_s, is_measured=bool(passes),
        priority=(not has_failed, runs[-1].started if runs else 0), passed=passed,
    )


def processors_of(test: LongTest) -> int:
    return min(test.processors, PROCESSORS)


def time_left_s(statuses: list[Status]) -> float:
    left = [one for one in statuses if one.state != "passed"]
    shared_s = sum(one.expected_s * processors_of(one.test) for one in left) / PROCESSORS
    return max([shared_s, *(one.expected_s for one in left)])


def print_table(statuses: list[Status]) -> None:
    width = max(len(one.test.name) for one in statuses)
    states = ("passed", "not built", "outstanding", "failed")
    print(f"{'STATE':12} {'TEST':{width}} {'TAKES':>11}")
    for one in sorted(statuses, key=lambda one: (states.index(one.state), one.test.name)):
        time = ("" if one.is_measured else "~") + duration(one.expected_s)
        print(f"{one.state:12} {one.test.name:{width}} {time:>11}  {one.note}".rstrip())
    count = {state: sum(one.state == state for one in statuses) for state in states}
    print("\n{passed} passed, {failed} failed, {outstanding} outstanding".format(**count), end="")
    if count["not built"]:
        print(f", {count['not built']} not built", end="")
    if count["passed"] < len(statuses):
        print(f"; about {duration(time_left_s(statuses))} left on {PROCESSORS} CPUs", end="")
    print("" if all(one.is_measured for one in statuses) else " (~: a guess until it has passed)")
