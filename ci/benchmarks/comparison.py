"""A table of our samples beside VirtualDomain's: medians, quartiles, their ratio and its target."""
import os
from collections.abc import Sequence
from statistics import median, quantiles


def print_heading(title: str = "", peer: str = "VirtualDomain") -> None:
    print(f"{title:<38}{'ours':>24}{peer:>24}{'ratio':>7}{'target':>8}")


def compare(what: str, ours: Sequence[float], theirs: Sequence[float], target: float | None,
            decimals: int) -> bool:
    """Prints a row; False if it misses its target."""
    def spread(samples: Sequence[float]) -> str:
        if len(samples) == 1:
            return f"{samples[0]:.{decimals}f}"
        low, mid, high = quantiles(samples, method="inclusive")
        return f"{mid:.{decimals}f} ({low:.{decimals}f}-{high:.{decimals}f})"

    is_met = target is None or median(ours) <= target * median(theirs)
    ratio = f"{median(ours) / median(theirs):7.2f}" if median(theirs) else ""
    verdict = "" if target is None else f"{target:8.2f}  {'met' if is_met else 'MISSED'}"
    print(f"{what:<38}{spread(ours):>24}{spread(theirs):>24}{ratio}{verdict}", flush=True)
    return is_met


def load_average() -> str:
    return "load average " + " ".join(f"{load:.1f}" for load in os.getloadavg())
