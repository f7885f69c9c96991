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
from build_state import is_configured, why_not_built
from declaration import CHECKOUT, LongTest, declared_tests, tests_without_a_run
from execution import can_isolate
from inputs import PACKAGES
from schedule import run_tests
from status import Status, print_table, status_of

RELEASE = CHECKOUT / "build" / "release"
SANITIZED = CHECKOUT / "build" / "asan"
HOW_TO_BUILD = "ci/test --long --build builds what is needed, and tells which results still count."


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
    without_tests = parser.add_mutually_exclusive_group()
    without_tests.add_argument("--status", action="store_true")
    without_tests.add_argument("--build", action="store_true")
    parser.add_argument("--again", action="store_true")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("--for", dest="limit_s", type=seconds, default=math.inf)
    parser.add_argument("--only", type=pattern, default="")
    options = parser.parse_args()
    if (options.status or options.build) and (options.again or options.limit_s != math.inf):
        parser.error("--status and --build run no test: omit --again and --for")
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


def build_inputs(tests: list[LongTest], deadline: float) -> None:
    for build in (RELEASE, SANITIZED):
        targets = {
            target_of(file, build)
            for test in tests
            for file in test.inputs
            if file.is_relative_to(build)
        }
        if targets:
            print(f"Bringing {len(targets)} programs of the preset {build.name} up to date ...",
                  file=sys.stderr)
            prepare(["cmake", "--build", "--preset", build.name, "--target", *sorted(targets)],
                    deadline)


def conclude(statuses: list[Status], records: bool) -> None:
    if records:
        recorded_passes.update(
            {one.test.name: one.passed for one in statuses if one.state != "not built"})
    print_table(statuses)


def selected_tests(only: re.Pattern[str]) -> list[LongTest]:
    tests = [test for build in (RELEASE, SANITIZED) for test in declared_tests(build)
             if only.search(test.name)]
    if not tests:
        print(f"ci/test: no long test matches '{only.pattern}': --status without --only lists them",
              file=sys.stderr)
        sys.exit(2)
    return tests


def query(options: argparse.Namespace) -> int:
    if missing := [build.name for build in (RELEASE, SANITIZED) if not is_configured(build)]:
        print(f"not built: CMake has not declared the tests of build/{missing[0]} yet.")
        print(HOW_TO_BUILD)
        return 1
    recorded = recorded_passes.read()
    statuses = [status_of(test, recorded.get(test.name), why_not_built(test))
                for test in selected_tests(options.only)]
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for a pipe into head
    conclude(statuses, options.record)
    if any(one.state == "not built" for one in statuses):
        print(HOW_TO_BUILD)
    return 0 if all(one.state == "passed" for one in statuses) else 1


def build_tests(only: re.Pattern[str], deadline: float) -> list[LongTest]:
    prepare(["cmake", "--preset", "release", "-DXVM_UNIT_TESTS=OFF"], deadline)
    prepare(["cmake", "--preset", "asan"], deadline)
    if nowhere := tests_without_a_run(RELEASE, SANITIZED):
        sys.exit(f"ci/test: no run includes {', '.join(nowhere)}: declare it with xvm_long_test")
    tests = selected_tests(only)
    build_inputs(tests, deadline)
    return tests


def main() -> int:
    options = read_options()
    if options.build:
        prepare(["ci/install"], math.inf)
        build_tests(options.only, math.inf)
    if options.status or options.build:
        return query(options)
    deadline = time.monotonic() + options.limit_s
    results.DIRECTORY.mkdir(parents=True, exist_ok=True)
    lock = (results.DIRECTORY / "lock").open("w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("ci/test: long tests are already running on this machine: see --long --status")
    # Nodes are made from this machine's files, so no test may install a package beside another.
    prepare(["ci/install", "--lab", "--xen", "--ansible"], math.inf)
    tests = build_tests(options.only, deadline)
    recorded = recorded_passes.read()
    statuses = [status_of(test, recorded.get(test.name)) for test in tests]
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
