"""One run of one long test. It sees only its declared inputs in the place of the checkout, so an
undeclared one fails the test, and the checkout can be edited and rebuilt meanwhile."""
import contextlib
import functools
import os
import pathlib
import signal
import subprocess
import sys
import time

import results
from declaration import CHECKOUT, LongTest
from inputs import copy_inputs, digests_of

CLEANUP_S = 60  # for a test to take its lab down


@functools.cache
def can_isolate() -> bool:
    return subprocess.run(["unshare", "--mount", "true"], stderr=subprocess.DEVNULL,
                          check=False).returncode == 0


class Execution:
    def __init__(self, test: LongTest, scratch: pathlib.Path,
                 copies: dict[pathlib.Path, pathlib.Path]) -> None:
        self.test = test
        self.scratch = scratch
        self.digests = digests_of(test)
        self.is_isolated = can_isolate() and "in-checkout" not in test.labels
        self.forced_outcome = ""
        # A setting of the lab would change the test, but not the digests. Labs are made in
        # XDG_RUNTIME_DIR, so their names need not differ between tests, except those of Xen.
        inherited = {name: value for name, value in os.environ.items() if name[:4] != "XVM_"}
        self.environment = inherited | test.environment | {"XDG_RUNTIME_DIR": str(scratch)}
        scratch.mkdir()
        if self.is_isolated:
            copy_inputs(test, scratch / "inputs", copies)
            if digests_of(test) != self.digests:
                sys.exit(f"ci/test: the inputs of {test.name} are changing; repeat the command")

    def start(self) -> None:
        self.started = time.time()
        self.deadline = time.monotonic() + self.test.timeout_s
        self.log = results.DIRECTORY / f"{self.test.name}.{self.started:.3f}.log"
        isolate = ["unshare", "--mount", "--", "ci/long/isolate.sh", str(self.scratch / "inputs")]
        command = [*(isolate if self.is_isolated else []),
                   "setpriv", "--pdeathsig", "TERM", "--", *self.test.command]
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                command, cwd=CHECKOUT, env=self.environment, stdin=subprocess.DEVNULL,
                stdout=log, stderr=subprocess.STDOUT, start_new_session=True)

    def send(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, number)

    def stop(self, outcome: str) -> None:
        if not self.forced_outcome:
            self.forced_outcome, self.deadline = outcome, time.monotonic() + CLEANUP_S
            self.send(signal.SIGTERM)

    def poll(self) -> results.Run | None:
        """Its result, recorded, once it has ended."""
        if self.process.poll() is not None:
            return self.conclude()
        if time.monotonic() > self.deadline and self.forced_outcome:
            self.send(signal.SIGKILL)
        elif time.monotonic() > self.deadline:
            self.stop("failed")
        return None

    def outcome(self) -> str:
        code = self.process.returncode
        if not self.is_isolated and digests_of(self.test) != self.digests:
            return "interrupted"
        if self.forced_outcome:
            return self.forced_outcome
        if code == self.test.skip_code and os.environ.get("CI") != "true":
            return "skipped"
        return "passed" if code == 0 else "failed"

    def conclude(self) -> results.Run:
        run = results.Run(self.outcome(), self.digests, self.started, time.time() - self.started,
                          str(self.log))
        with self.log.open("a", encoding="utf-8") as log:
            if self.forced_outcome == "failed":
                print(f"ci/test: stopped at its timeout of {self.test.timeout_s:.0f} s", file=log)
            if run.outcome == "failed":
                print(f"ci/test: exit code {self.process.returncode}; the load average was "
                      f"{os.getloadavg()[0]:.1f}", file=log, flush=True)
            if any(self.scratch.glob("xvm-lab-*")):  # of a test that was killed
                subprocess.run([CHECKOUT / "ci/node", "down", "--all"], stdout=log, stderr=log,
                               env=self.environment | {"XVM_LAB_SCOPE": str(self.scratch)},
                               check=False)
        results.record(self.test.name, run)
        return run
