"""The long tests as CMake declares them (cmake/long_tests.cmake), read through CTest."""
import dataclasses
import json
import pathlib
import subprocess
import sys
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


def ctest_entries(build: pathlib.Path) -> list[dict[str, Any]]:
    listing = subprocess.run(["ctest", "--test-dir", str(build), "--show-only=json-v1"],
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


def declared_tests(release: pathlib.Path, sanitized: pathlib.Path) -> list[LongTest]:
    """Ends the program if a test would run neither here nor, under the sanitizers, in ci/test."""
    tests = []
    short: dict[pathlib.Path, set[str]] = {release: set(), sanitized: set()}
    for build, names in short.items():
        for entry in ctest_entries(build):
            if "long" in entry.get("LABELS", []):
                tests.append(long_test(entry, build))
            else:
                names.add(entry["name"])
    if nowhere := sorted(short[release] - short[sanitized]):
        sys.exit(f"ci/test: no run includes {', '.join(nowhere)}: declare it with xvm_long_test")
    return tests
