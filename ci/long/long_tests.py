#!/usr/bin/env python3
"""ci/test --long: builds what the long tests need, and runs those that are outstanding."""
import argparse
import fcntl
import math
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

import recorded_passes
import results
from declaration import CHECKOUT, LongTest, declared_tests
from execution import can_isolate
from inputs import PACKAGES
from schedule import run_tests
from status import Status, print_table, status_of

RELEASE = CHECKOUT / "build" / "release"
SANITIZED = CHECKOUT / "build" / "asan"


def seconds(text: str) -> float:
    match = re.fullmatch(r"([0-9]{1,6}(?:\.[0-9]+)?)([smh])", text)
    if not match or float(match[1]) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a time above 0, such as 90s, 60m or 2h")
    return float(match[1]) * {"s": 1, "m": 60, "h": 3600}[match[2]]


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(f"'{text}' is not a regular expression: {error}")


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="ci/test --long", usage="see ci/test --help",
                                     add_help=False, allow_abbrev=False)
    parser.add_argument("--long", action="store_true")
    parser.add_argument("--status", action="store_true")
    parser.add_argument("--again", action="store_true")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("--for", dest="limit_s", type=seconds, default=math.inf)
    parser.add_argument("--only", type=pattern, default="")
    options = parser.parse_args()
    if options.status and (options.again or options.limit_s != math.inf):
        parser.error("--status runs no test: omit --again and --for")
    return options


def prepare(command: list[str], deadline: float) -> None:
    """Silent unless it fails."""
    limit = [] if deadline == math.inf else ["timeout", f"{max(1, deadline - time.monotonic())}"]
    run = subprocess.run([*limit, *command], cwd=CHECKOUT, stdout=subprocess.PIPE,
                         stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    if limit and run.returncode == 124:
        sys.exit("ci/test: the time ended before any test could start; repeat the command")
    if run.returncode != 0:
        sys.exit("\n".join([*run.stdout.splitlines()[-60:], f"ci/test: {command[0]} failed"]))


def target_of(file: pathlib.Path, build: pathlib.Path) -> str:
    return file.suffix[1:] if file.suffix in PACKAGES else str(file.relative_to(build))


def build_inputs(tests: list[LongTest], with_packages: bool, deadline: float) -> None:
    for build in (RELEASE, SANITIZED):
        targets = {
            target_of(file, build)
            for test in tests
            for file in test.inputs
            if file.is_relative_to(build) and (with_packages or file.suffix not in PACKAGES)
        }
        if targets:
            print(f"Bringing {len(targets)} programs of the preset {build.name} up to date ...",
                  file=sys.stderr)
            prepare(["cmake", "--build", "--preset", build.name, "--target", *sorted(targets)],
                    deadline)


def conclude(statuses: list[Status], records: bool) -> None:
    if records:
        recorded_passes.update({one.test.name: one.passed for one in statuses})
    print_table(statuses)


def main() -> int:
    options = read_options()
    deadline = time.monotonic() + options.limit_s
    results.DIRECTORY.mkdir(parents=True, exist_ok=True)
    lock = (results.DIRECTORY / "lock").open("w")
    if not options.status:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("ci/test: long tests are already running on this machine: see --long --status")
    prepare(["ci/install", *([] if options.status else ["--lab", "--xen"])], math.inf)
    prepare(["cmake", "--preset", "release", "-DXVM_UNIT_TESTS=OFF"], deadline)
    prepare(["cmake", "--preset", "asan"], deadline)
    tests = [test for test in declared_tests(RELEASE, SANITIZED) if options.only.search(test.name)]
    if not tests:
        print(f"ci/test: no long test matches '{options.only.pattern}': --status without --only "
              "lists them", file=sys.stderr)
        return 2
    recorded = recorded_passes.read()
    # A test that has never run is outstanding, whatever its programs are.
    known = [test for test in tests if test.name in recorded or results.runs_of(test.name)]
    build_inputs(known if options.status else tests, not options.status, deadline)
    statuses = [status_of(test, recorded.get(test.name)) for test in tests]
    if options.status:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for a pipe into head
        conclude(statuses, options.record)
        return 0 if all(one.state == "passed" for one in statuses) else 1
    if not can_isolate():
        print("Without root, tests run in the checkout: do not edit or build it meanwhile.")
    due = [one for one in statuses if options.again or one.state != "passed"]
    # A short path, since labs keep sockets below it; guests' emulators must reach it.
    with tempfile.TemporaryDirectory(prefix="xvm.", dir="/var/tmp") as scratch:
        pathlib.Path(scratch).chmod(0o755)
        runs = run_tests(due, pathlib.Path(scratch), deadline)
    print()
    conclude([status_of(test, recorded.get(test.name)) for test in tests], options.record)
    return 1 if any(run.outcome == "failed" for run in runs) else 0


if __name__ == "__main__":
    sys.exit(main())
