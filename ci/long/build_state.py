"""Whether a build is up to date with the checkout. Asks Ninja, and builds nothing."""
import functools
import pathlib
import re
import shutil
import subprocess

from declaration import CHECKOUT, LongTest
from inputs import PACKAGES


def ask_ninja(build: pathlib.Path, *arguments: str) -> str:
    # Given build.ninja itself, a dry run ends at the rule that checks CMake's globs. And without
    # the two -d it removes files of a build that runs beside it.
    return subprocess.run(
        ["ninja", "-f", "/dev/stdin", "-n", "-d", "keepdepfile", "-d", "keeprsp", *arguments],
        input="include build.ninja\n", cwd=build, capture_output=True, text=True, check=False,
    ).stdout


def is_configured(build: pathlib.Path) -> bool:
    return (build / "build.ninja").exists() and all(map(shutil.which, ("ninja", "ctest")))


@functools.cache
def has_current_rules(build: pathlib.Path) -> bool:
    """Otherwise CMake may now declare other programs, or other inputs of a test."""
    names = re.findall(r"(?m)^ +\| (.*)$", ask_ninja(build, "-t", "query", "build.ninja"))
    sources = [CHECKOUT / "CMakePresets.json", *(build / name for name in names)]
    written_ns = (build / "build.ninja").stat().st_mtime_ns
    return bool(names) and all(file.exists() and file.stat().st_mtime_ns <= written_ns
                               for file in sources if not file.is_relative_to(build))


@functools.cache
def is_current(file: pathlib.Path, build: pathlib.Path) -> bool:
    return file.exists() and "no work to do" in ask_ninja(build, str(file.relative_to(build)))


def why_not_built(test: LongTest) -> str:
    """Empty if its programs are those of the checkout. A package counts by its contents."""
    if not has_current_rules(test.build):
        return "CMake's files have changed"
    for file in test.inputs:
        is_program = file.is_relative_to(test.build) and file.suffix not in PACKAGES
        if is_program and not is_current(file, test.build):
            state = "out of date" if file.exists() else "missing"
            return f"{file.relative_to(CHECKOUT)} is {state}"
    return ""
