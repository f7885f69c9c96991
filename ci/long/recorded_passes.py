"""Passes that are committed with the code, so that several machines can share the long tests."""
import dataclasses
import json
import re
import time

from declaration import CHECKOUT
from inputs import Digests, digest
from results import Run

FILE = CHECKOUT / "ci" / "tools" / "long-passed"
HEADER = "# Written by ci/test --long --record: test, digest of its inputs, date, seconds, failures"
LINE = re.compile(r"(?m)^(\S+) +([0-9a-f]+) +([0-9-]+) +([0-9]+) +([0-9]+) *$")


@dataclasses.dataclass(frozen=True)
class RecordedPass:
    inputs: str
    date: str
    seconds: int
    failures: int  # on the same inputs


def digest_of_all(digests: Digests) -> str:
    return digest(json.dumps(digests, sort_keys=True).encode())


def pass_of(run: Run, failures: int) -> RecordedPass:
    date = time.strftime("%F", time.gmtime(run.started))
    return RecordedPass(digest_of_all(run.digests), date, round(run.seconds), failures)


def read() -> dict[str, RecordedPass]:
    """A damaged line counts as none, which only repeats its test."""
    text = FILE.read_text("utf-8-sig", "replace") if FILE.exists() else ""
    return {name: RecordedPass(inputs, date, int(seconds), int(failures))
            for name, inputs, date, seconds, failures in LINE.findall(text)}


def update(passes: dict[str, RecordedPass | None]) -> None:
    """None removes a test's line."""
    lines = [f"{name:42} {one.inputs} {one.date} {one.seconds:5} {one.failures}"
             for name, one in sorted((read() | passes).items()) if one]
    # Written in place, the file is left empty by a signal, and hours of tests are forgotten.
    new = FILE.with_suffix(".new")
    new.write_text("\n".join([HEADER, *lines, ""]), "utf-8")
    new.replace(FILE)
