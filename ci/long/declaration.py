"""The long tests as CMake declares them (cmake/long_tests.cmake), read through CTest."""
import dataclasses
import functools
import json
import pathlib
import subprocess
import sys
import tempfile
from typing import Any

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent


@dataclasses.dataclass(frozen=True)
class LongTest:
    name: str
    build: pathlib.Path
    command: list[str]
    environment: dict[str, str]
    inputs: list[pathlib.Path]
    labels: list[str]
    timeout_s: float
    processors: int
    skip_code: int | None


@functools.cache
def ctest_entries(build: pathlib.Path) -> list[dict[str, Any]]:
    # Even a listing overwrites CTest's log in the directory that it is given.
    with tempfile.TemporaryDirectory() as outside:
        pathlib.Path(outside, "CTestTestfile.cmake").write_text(f"subdirs([[{build}]])\n", "utf-8")
        listing = subprocess.run(["ctest", "--test-dir", outside, "--show-only=json-v1"],
                                 capture_output=True, text=True, check=False)
    if listing.returncode != 0:
        sys.exit(f"ci/test: ctest cannot list the tests of {build}: {listing.stderr.strip()}")
    entries = json.loads(listing.stdout)["tests"]
    return [
        {"name": entry["name"], "command": entry.get("command", [])}
        | {one["name"]: one["value"] for one in entry.get("properties", [])}
        for entry in entries
    ]


def long_test(entry: dict[str, Any], build: pathlib.Path) -> LongTest:
    return LongTest(
        name=entry["name"],
        build=build,
        command=entry["command"],
        environment=dict(pair.split("=", 1) for pair in entry["ENVIRONMENT"] if pair),
        inputs=[pathlib.Path(path) for path in entry["REQUIRED_FILES"]],
        labels=entry["LABELS"],
        timeout_s=entry["TIMEOUT"],
        processors=entry.get("PROCESSORS", 1),
        skip_code=entry.get("SKIP_RETURN_CODE"),
    )


def is_long(entry: dict[str, Any]) -> bool:
    return "long" in entry.get("LABELS", [])


def declared_tests(build: pathlib.Path) -> list[LongTest]:
    return [long_test(entry, build) for entry in ctest_entries(build) if is_long(entry)]


def tests_without_a_run(release: pathlib.Path, sanitized: pathlib.Path) -> list[str]:
    """Those that would run neither here nor, under the sanitizers, in ci/test."""
    def short(build: pathlib.Path) -> set[str]:
        return {entry["name"] for entry in ctest_entries(build) if not is_long(entry)}

    return sorted(short(release) - short(sanitized))
