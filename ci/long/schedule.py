"""Runs long tests side by side, as many as the machine carries."""
import collections
import pathlib
import signal
import time

from execution import Execution
from results import Run
from status import PROCESSORS, Status, duration, processors_of

IDLE_WINDOW_S = 5
LEAST_IDLE_CPUS = 0.5  # to start a test beside others


class IdleTime:
    """Of the whole machine, so that a compiler or somebody else's lab counts, unless niced."""

    def __init__(self) -> None:
        self.samples: collections.deque[tuple[float, int, int]] = collections.deque()

    def restart(self) -> None:
        self.samples.clear()

    def has_room(self) -> bool:
        ticks = [int(n) for n in pathlib.Path("/proc/stat").read_text("ascii").split()[1:9]]
        now, idle, total = time.monotonic(), ticks[1] + ticks[3] + ticks[4], sum(ticks)
        self.samples.append((now, idle, total))
        while len(self.samples) > 1 and now - self.samples[1][0] >= IDLE_WINDOW_S:
            self.samples.popleft()
        then, idle_then, total_then = self.samples[0]
        return (now - then >= IDLE_WINDOW_S
                and (idle - idle_then) * PROCESSORS >= LEAST_IDLE_CPUS * (total - total_then))


def next_test(waiting: list[Status], running: list[Execution], left_s: float) -> Status | None:
    """None overtakes one that waits for processors, which would then wait for ever."""
    in_time = [one for one in waiting if one.expected_s <= left_s]
    if not running:
        # It may be sooner than expected, or go on next time where it was stopped.
        return next(iter(in_time or [one for one in waiting if not one.is_measured]), None)
    free = PROCESSORS - sum(processors_of(one.test) for one in running)
    return in_time[0] if in_time and processors_of(in_time[0].test) <= free else None


def report(name: str, run: Run) -> None:
    print(f"{time.strftime('%T')} {run.outcome:12} {name} ({duration(run.seconds)})", flush=True)
    shown = {"failed": 30, "skipped": 1}.get(run.outcome)
    if shown:
        lines = pathlib.Path(run.log).read_text("utf-8", "replace").splitlines()
        print(*(f"    {line}" for line in [*lines[-shown:], run.log]), sep="\n", flush=True)


def run_tests(statuses: list[Status], scratch: pathlib.Path, deadline: float) -> list[Run]:
    """Until time.monotonic() reaches `deadline`, or a signal arrives."""
    waiting = sorted(statuses, key=lambda one: one.priority)
    copies: dict[pathlib.Path, pathlib.Path] = {}
    executions = {one.test.name: Execution(one.test, scratch / str(number), copies)
                  for number, one in enumerate(waiting)}
    running: list[Execution] = []
    runs, signals, idle = [], [], IdleTime()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: signals.append(received))
    while True:
        left_s = 0 if signals else deadline - time.monotonic()
        for execution in list(running):
            if left_s <= 0:
                execution.stop("interrupted")
            if run := execution.poll():
                running.remove(execution)
                runs.append(run)
                report(execution.test.name, run)
        chosen = next_test(waiting, running, left_s) if left_s > 0 else None
        if (idle.has_room() or not running) and chosen:
            waiting.remove(chosen)
            print(f"{time.strftime('%T')} {'started':12} {chosen.test.name}", flush=True)
            running.append(executions[chosen.test.name])
            running[-1].start()
            idle.restart()
        if not running:
            return runs
        time.sleep(0.2)
