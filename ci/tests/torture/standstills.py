"""standstills.py: when a guest certainly did not execute, by its ticks and its emulators."""
import itertools
from collections.abc import Iterable

Span = tuple[float, float]  # from, until
Life = tuple[str, float, float]  # of an emulator: node, from, until

SHORTEST_S = 3  # on a crowded machine a tick can be so late


def without(span: Span, holes: Iterable[Span]) -> list[Span]:
    rest = [span]
    for from_s, until_s in holes:
        rest = [part for a, b in rest for part in ((a, min(b, from_s)), (max(a, until_s), b))
                if part[0] < part[1]]
    return rest


def is_within(when_s: float, spans: Iterable[Span]) -> bool:
    return any(from_s <= when_s <= until_s for from_s, until_s in spans)


def standstills(ticks: list[float], lives: list[Life]) -> list[Span]:
    """A new emulator may be booting the guest, which does not tick yet."""
    return [span for a, b in itertools.pairwise(ticks) if b - a > SHORTEST_S
            for span in without((a, b), (life[1:] for life in lives if life[1] > a))]
