"""pacemaker_log.py: finds lines in Pacemaker's detail log, with their times."""
import re
import time
from collections.abc import Iterator

STAMP = re.compile(r"(\w{3} +\d+ \d\d:\d\d:\d\d)(\.\d+)?")


def matches(pattern: str, log: str) -> Iterator[tuple[float, re.Match[str]]]:
    """(seconds since the epoch, match) for each line that has the pattern."""
    for found in re.finditer(pattern, log):
        if stamp := STAMP.match(log, log.rfind("\n", 0, found.start()) + 1):
            now = time.localtime()
            # The log names no year.
            year = now.tm_year - (now.tm_mon == 1 and stamp[1].startswith("Dec"))
            moment = time.strptime(f"{year} {stamp[1]}", "%Y %b %d %H:%M:%S")
            yield time.mktime(moment) + float(stamp[2] or 0), found
