#!/usr/bin/env python3
"""Adds up what ctest and GoogleTest wrote about one run; names what was skipped or failed, and why.

    ci/tools/test_results.py CTEST.xml RESULTS     prints "PASSED FAILED SKIPPED" last

A ctest entry named whole.NAME ran a whole test program: GoogleTest wrote RESULTS/NAME.xml.
"""
import pathlib
import re
import sys
import xml.etree.ElementTree as xml

WHOLE = "whole."
PLACE = re.compile(r"\.[ch]pp:\d+$|Skipped$")  # what GoogleTest puts before the reason


def reason(case: xml.Element) -> str:
    """The line behind "Skipped" of GoogleTest, or the last one of a script that left with 3."""
    message = case.find("skipped").get("message", "")  # type: ignore[union-attr]
    lines = [line.strip() for line in (case.findtext("system-out") or "").splitlines()]
    lines = [line for line in lines if line]
    for at, line in enumerate(lines[:-1]):
        if line.endswith("Skipped"):
            return lines[at + 1]
    if "SKIP" in message and lines:
        return lines[-1]
    said = [line for line in message.splitlines() if line and not PLACE.search(line)]
    return said[0] if said else "no reason given"


def complaint(case: xml.Element) -> str:
    """The beginning of the first failure's message, on one line."""
    message = case.find("failure").get("message", "")  # type: ignore[union-attr]
    return " ".join(message.split())[:300] or "see the log"


def outcome(case: xml.Element) -> str:
    if case.find("failure") is not None:
        return "failed"
    return "skipped" if case.find("skipped") is not None else "passed"


def main(ctest_file: pathlib.Path, results: pathlib.Path) -> None:
    count = {"passed": 0, "failed": 0, "skipped": 0}
    skipped: dict[str, list[str]] = {}
    failures: list[str] = []

    def add(name: str, case: xml.Element) -> None:
        how = outcome(case)
        count[how] += 1
        if how == "skipped":
            skipped.setdefault(reason(case), []).append(name)
        if how == "failed":
            failures.append(f"failed: {name}: {complaint(case)}")

    entries = xml.parse(ctest_file).getroot().iter("testcase") if ctest_file.exists() else []
    unchanged = 0
    for entry in entries:
        name = entry.get("name", "")
        unchanged += (entry.findtext("system-out") or "").startswith("not repeated:")
        file = results / f"{name.removeprefix(WHOLE)}.xml"
        if not name.startswith(WHOLE) or not file.exists():  # a program that died wrote no file
            add(name, entry)
            continue
        failed_before = count["failed"]
        for suite in xml.parse(file).getroot():
            for case in suite.iter("testcase"):
                if case.get("status") == "run":
                    add(f"{suite.get('name')}.{case.get('name')}", case)
        if outcome(entry) == "failed" and count["failed"] == failed_before:  # a leak, for one
            count["failed"] += 1

    if unchanged:
        print(f"not repeated: {unchanged} test programs that have passed and not changed since")
    for why, names in skipped.items():
        more = f" and {len(names) - 1} more" if len(names) > 1 else ""
        print(f"skipped: {names[0]}{more}: {why}")
    for line in failures:
        print(line)
    print(count["passed"], count["failed"], count["skipped"])


main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]))
