"""history.py: what the consoles of one guest prove. A guest prints a random boot id and
a counter; the consoles of all nodes together are one history, or more than one copy executed.

  history = History()
  history.tick(look, "n1", "2b7049af", 17)     # None, or what is wrong
"""
import re

TICK = re.compile(r"\[\S+ ([0-9a-f]{8}) up=[0-9.]+\] tick (\d+)\r*")


class History:
    def __init__(self) -> None:
        self.places: dict[tuple[str, int], str] = {}  # (boot, tick) -> node
        # boot -> the look at which it was seen first, in this order
        self.boots: dict[str, int] = {}
        self.last: tuple[str, str] | None = None  # (node, boot)
        self.moves = 0  # how often the same memory went on elsewhere

    def tick(self, look: int, node: str, boot: str, number: int) -> str | None:
        """What was read in one look has no order; what was read in a later one came later."""
        before = self.places.setdefault((boot, number), node)
        if before != node:
            return f"boot {boot} printed tick {number} on {before} and on {node}"
        self.boots.setdefault(boot, look)
        newest = next(reversed(self.boots))
        if boot != newest and self.boots[newest] < look:
            return f"boot {boot} goes on on {node} although boot {newest} had begun elsewhere"
        if self.last and self.last[1] == boot and self.last[0] != node:
            self.moves += 1
        self.last = (node, boot)
        return None


def ticks_in(console: str) -> list[tuple[str, int]]:
    """A line that is torn is none."""
    found = (TICK.fullmatch(line) for line in console.split("\n"))
    return [(tick[1], int(tick[2])) for tick in found if tick]
