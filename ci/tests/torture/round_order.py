"""round_order.py: the kind and the guests of each round of a comparison, from the seed alone."""
import random

Lineup = tuple[str, ...]  # our guests that run in a round; the first leads it

MIGRATING: list[Lineup] = [("db", "app"), ("web",), ("db", "replica")]
LINEUPS = [*MIGRATING, ("legacy",)]
REFUSAL = "refused-migration"
REFUSAL_PERIOD = 4  # rounds: even a short run has one for each lineup


def in_turn(seed: str, index: int, count: int) -> int:
    """A number below `count`. Each has its turn before one comes again."""
    turn, place = divmod(index, count)
    return random.Random(f"{seed} turn {turn}").sample(range(count), count)[place]


def kind_of(seed: int, number: int, kinds: list[str]) -> str:
    """Of the round with this number, from 1."""
    others, index = [kind for kind in kinds if kind != REFUSAL], number - 1
    if REFUSAL in kinds:
        if not others or index % REFUSAL_PERIOD == 0:
            return REFUSAL
        index -= index // REFUSAL_PERIOD + 1
    return others[in_turn(str(seed), index, len(others))]


def repetition_of(seed: int, number: int, kinds: list[str]) -> int:
    """How many earlier rounds are of its kind."""
    earlier = [kind_of(seed, other, kinds) for other in range(1, number)]
    return earlier.count(kind_of(seed, number, kinds))


def lineup_of(seed: int, number: int, kinds: list[str]) -> Lineup:
    kind = kind_of(seed, number, kinds)
    if kind.endswith("-migration"):
        index = repetition_of(seed, number, kinds)
        return MIGRATING[in_turn(f"{seed} {kind}", index, len(MIGRATING))]
    return LINEUPS[in_turn(f"{seed} lineup", number - 1, len(LINEUPS))]
