"""verdict.py: did our guest fare worse than VirtualDomain's in one step of a comparison?
Only boot ids count, never how long something took."""
import enum


class Fate(enum.IntEnum):
    """From best to worst."""
    KEPT = 0
    BOOTED = 1
    DOWN = 2


class Verdict(enum.Enum):
    SAME = "same"
    BETTER = "better"
    VOID = "void"  # the guests did not meet the same fault
    WORSE = "worse"


def fate_of(before: str | None, after: str | None) -> Fate:
    """By the boot id of a tick before the step and of one after it; None: the guest was down."""
    if after is None:
        return Fate.DOWN
    return Fate.KEPT if after == before else Fate.BOOTED


def judge(ours: Fate, theirs: Fate, ran_twice: bool = False, is_fair: bool = True) -> Verdict:
    """A fault that hit only one guest explains a boot. It does not explain a guest that stays down,
    and nothing explains one that runs twice."""
    if ran_twice:
        return Verdict.WORSE
    if ours == theirs:
        return Verdict.SAME
    if not is_fair and Fate.DOWN not in (ours, theirs):
        return Verdict.VOID
    return Verdict.WORSE if ours > theirs else Verdict.BETTER
