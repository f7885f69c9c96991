"""ci/tests/torture/told_history.py: what `xvm history --json` says, against the witness."""
import bisect
import json

MARGIN_S = 3  # of an estimate, and of the witness's own delay
# A node that returns unfenced dates its outage from its last sign of life, up to 5 s earlier.
EARLY_S = 6
ARRIVALS = ("started", "restarted", "failed-over", "migrated", "adopted", "resumed")


def untrue(told: str, guest: str, home: str, lives: list[tuple[str, float, float]],
           ticks: list[float]) -> str | None:
    """lives: (node, from, until) of each emulator of the guest. ticks: when it executed."""
    history = json.loads(told)
    for event in history["events"]:
        when_s = event["time_ms"] / 1000
        was_there = any(node == event["to"] and began_s - 1 < when_s < ended_s + MARGIN_S
                        for node, began_s, ended_s in lives)
        if event["resource"] == guest and event["type"] in ARRIVALS and not was_there:
            return f"'{event['text']}' at {event['time']}, but no emulator ran there"
    periods = [period for period in history["periods"] if period["resource"] == guest]
    for period in periods:
        first = bisect.bisect(ticks, period["from_ms"] / 1000 + EARLY_S)
        count = bisect.bisect(ticks, period["to_ms"] / 1000 - MARGIN_S) - first
        if period["state"] != "running" and count > 0:
            return f"{period['state']} from {period['from_ms']} ms, but it ticked {count} times"
    if not periods or (periods[-1]["state"], periods[-1]["node"]) != ("running", home):
        return f"it runs on {home}, but the history ends with {periods[-1:]}"
    return None
