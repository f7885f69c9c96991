"""ci/tests/torture/told_history.py: what `xvm history --json` says, against the witness."""
import bisect
import json
from collections.abc import Iterator
from dataclasses import dataclass, field

from standstills import Life, Span, is_within, standstills, without

MARGIN_S = 3  # of an estimate, and of the witness's own delay
# A node that returns unfenced dates its outage from its last sign of life, up to 5 s earlier.
EARLY_S = 6
INEXACT_S = 10  # the ends of a freeze or of a dead uplink
UNNOTICED_FREEZE_S = 40
ARRIVALS = ("started", "restarted", "failed-over", "migrated", "adopted", "resumed")


@dataclass
class Facts:
    """Of one guest."""
    home: str
    lives: list[Life]
    ticks: list[float]
    impaired: list[Span] = field(default_factory=list)  # cut off, or its QEMU frozen
    disabled: list[Span] = field(default_factory=list)


class ToldHistory:
    def __init__(self, told: str, guest: str) -> None:
        history = json.loads(told)
        self.events = [event for event in history["events"] if event["resource"] == guest]
        self.periods = [period for period in history["periods"] if period["resource"] == guest]

    def spans(self, *states: str) -> list[Span]:
        return [(period["from_ms"] / 1000, period["to_ms"] / 1000) for period in self.periods
                if period["state"] in states]

    def untruths(self, facts: Facts) -> Iterator[str]:
        yield from self.invented_arrivals(facts)
        yield from self.invented_downtime(facts)
        yield from self.omitted_downtime(facts)
        last = self.periods[-1:]
        if not last or (last[0]["state"], last[0]["node"]) != ("running", facts.home):
            yield f"it runs on {facts.home}, but the history ends with {last}"

    def invented_arrivals(self, facts: Facts) -> Iterator[str]:
        for event in self.events:
            when_s = event["time_ms"] / 1000
            was_there = any(node == event["to"] and began_s - 1 < when_s < ended_s + MARGIN_S
                            for node, began_s, ended_s in facts.lives)
            if event["type"] in ARRIVALS and not was_there:
                yield f"'{event['text']}' at {event['time']}, but no emulator ran there"

    def invented_downtime(self, facts: Facts) -> Iterator[str]:
        excused = [(a - INEXACT_S, b + INEXACT_S) for a, b in facts.impaired]
        ticks = [when_s for when_s in facts.ticks if not is_within(when_s, excused)]
        for a, b in self.spans("down", "stopped"):
            count = bisect.bisect(ticks, b - MARGIN_S) - bisect.bisect(ticks, a + EARLY_S)
            if count > 0:
                yield f"not running for {b - a:.0f} s from {a:.0f}, but it ticked {count} times"

    def omitted_downtime(self, facts: Facts) -> Iterator[str]:
        def is_short_freeze(a: float, b: float) -> bool:
            return b - a < UNNOTICED_FREEZE_S and any(
                began_s < a and b < ended_s - MARGIN_S for _, began_s, ended_s in facts.lives)

        outages = [span for span in standstills(facts.ticks, facts.lives)
                   if not is_short_freeze(*span)]
        told = self.spans("down") + [span for span in self.spans("stopped")
                                     if is_within(span[0], facts.disabled)]
        for a, b in outages + facts.impaired:
            paused_s = sum((event.get("downtime_ms") or 0) / 1000 for event in self.events
                           if event["type"] == "migrated"
                           and a < event["time_ms"] / 1000 < b + INEXACT_S)
            omitted_s = sum(y - x for x, y in without((a, b), told)) - paused_s
            if omitted_s > INEXACT_S + MARGIN_S:
                yield f"down for {b - a:.0f} s from {a:.0f}, but {omitted_s:.0f} s are not counted"
