"""consoles.py: follows the consoles of some guests on all nodes: which boot ticks now,
and whether a guest ran twice (history.py) or lost an acknowledged write (ci/cluster/writes.py)."""
import threading

from history import History, ticks_in
from log_file import LogFile
from writes import Writes

PERIOD_S = 0.2
FRESH_TICKS = 2  # the first may have been on its way to the file already
GROWN_TICKS = 10  # an emulated guest that is migrated in its first seconds may panic


class Consoles(threading.Thread):
    def __init__(self, paths: dict[tuple[str, str], str]) -> None:
        """paths: (guest, node) -> file"""
        super().__init__(daemon=True)
        self.files = {place: LogFile(path) for place, path in paths.items()}
        self.histories = {guest: History() for guest, _ in paths}
        self.writes = {guest: Writes() for guest, _ in paths}
        self.since_mark: dict[str, list[tuple[str, int]]] = {guest: [] for guest, _ in paths}
        self.twice: dict[str, str] = {}
        self.looks = 0
        self.lock, self.over = threading.Lock(), threading.Event()

    def run(self) -> None:
        while not self.over.wait(PERIOD_S):
            self.look()

    def look(self) -> None:
        """Reads until no file has news, so that a stall between two files reorders nothing."""
        with self.lock:
            self.looks += 1
            while sum(self.read(*place) for place in self.files):
                pass

    def read(self, guest: str, node: str) -> int:
        news = self.files[guest, node].news()
        self.writes[guest].read(node, news)
        for boot, number in ticks_in(news):
            self.since_mark[guest].append((boot, number))
            if wrong := self.histories[guest].tick(self.looks, node, boot, number):
                self.twice.setdefault(guest, wrong)
        return len(news)

    def mark(self) -> None:
        """What the consoles have until now proves nothing about a guest that runs."""
        self.look()
        with self.lock:
            for ticks in self.since_mark.values():
                ticks.clear()

    def boot(self, guest: str) -> str | None:
        """The id of the boot that has ticked since the mark."""
        self.look()
        with self.lock:
            ticks = self.since_mark[guest][-FRESH_TICKS:]
        if len(ticks) < FRESH_TICKS or ticks[0][0] != ticks[-1][0] or ticks[-1][1] < GROWN_TICKS:
            return None
        return ticks[-1][0]

    def ran_twice(self, guest: str) -> str | None:
        with self.lock:
            return self.twice.get(guest) or self.writes[guest].loss()
