"""The results of earlier runs. They go by content, so all clones on a machine share them."""
import dataclasses
import json
import os
import pathlib

from inputs import Digests

STATE_HOME = os.environ.get("XDG_STATE_HOME") or pathlib.Path.home() / ".local" / "state"
DIRECTORY = pathlib.Path(STATE_HOME) / "ha-xvm" / "long-tests"
KEPT_RUNS = 10  # of each test


@dataclasses.dataclass(frozen=True)
class Run:
    outcome: str  # passed, failed, skipped or interrupted
    digests: Digests
    started: float
    seconds: float
    log: str


def runs_of(name: str) -> list[Run]:
    """The oldest first. A damaged file counts as none, which only repeats the test."""
    try:
        stored = json.loads((DIRECTORY / f"{name}.json").read_text(encoding="utf-8"))
        return [Run(**run) for run in stored]
    except (FileNotFoundError, ValueError, TypeError):
        return []


def record(name: str, run: Run) -> None:
    runs = [*runs_of(name), run]
    new = DIRECTORY / f"{name}.json.new"
    new.write_text(json.dumps([dataclasses.asdict(one) for one in runs[-KEPT_RUNS:]]), "utf-8")
    new.replace(DIRECTORY / f"{name}.json")
    for old in runs[:-KEPT_RUNS]:
        pathlib.Path(old.log).unlink(missing_ok=True)
