"""The JSON of xvm for 500 guests on four nodes. Every kind of name and text is HTML somewhere."""
import copy
from typing import Any

Json = dict[str, Any]

MARKUP = "<img src=x onerror=alert(1)>"
NODES = ["n1", "n2", "n3", f"-n4{MARKUP}"]
RESOURCES = [f"vm{number}" for number in range(499)] + [f"-$(id) \"{MARKUP}"]
NOW_MS = 1_798_500_000_000
DAY_MS = 86_400_000


def home_of(resource: str) -> str:
    return NODES[RESOURCES.index(resource) % len(NODES)]


def place(situation: Json, *nodes: str, activity: str = "running") -> None:
    for seen in situation["nodes"]:
        seen["online"] = seen["node"] in nodes
        seen["guest"]["activity"] = activity if seen["online"] else "inactive"


def situations(real: Json) -> list[Json]:
    """Copies of a real one, so that they have its size, but without the keys that 1.1.0 lacks."""
    real = {key: real[key] for key in real.keys() - {"state", "problems", "quorate"}}
    seen = max(real["nodes"], key=lambda node: len(node["decisions"]))
    made = []
    for resource in RESOURCES:
        nodes = [copy.deepcopy(seen) | {"node": node} for node in NODES]
        made.append(real | {"resource": resource, "domain": resource, "nodes": nodes,
                            "remarks": [], "of_a_later_version": [1]})
        place(made[-1], home_of(resource))
    made[-1]["domain"] = f"guest {MARKUP}"
    return made


def outcome(**keys: object) -> Json:
    return {"changed": False, "error": "", "planned": [], "resources": [], "warnings": [],
            "summary": "", "needs_attention": False} | keys


def leave_plan(node: str) -> Json:
    guests = [{"resource": resource, "guest": resource, "how": "moves", "from": node, "to": "n2",
               "because": "", "lacks": [], "paused": False, "warning": ""}
              for resource in RESOURCES if home_of(resource) == node]
    guests[-1] |= {"how": "boots", "because": MARKUP, "warning": MARKUP}
    return {"node": node, "guests": guests}


def check_report() -> Json:
    guests: list[Json] = [
        {"resource": resource, "guest": resource, "runs_on": home_of(resource), "recovers": "yes",
         "recovers_on": "n3" if home_of(resource) == "n2" else "n2", "migrates_live": True,
         "nodes": [{"node": node, "state": "runs" if node == home_of(resource) else "ready"}
                   for node in NODES]} for resource in RESOURCES]
    guests[300] |= {"recovers": "no", "migrates_live": None, "nodes": [
        {"node": node, "state": state}
        for node, state in zip(NODES, ["runs", "blocked", "excluded", "of-a-later-version"])]}
    findings = [{"severity": "data-loss", "resource": "vm300", "node": "n2", "text": MARKUP,
                 "fix": f"echo '{MARKUP}'"}]
    findings += [{"severity": "warning", "resource": resource, "node": "", "fix": "",
                  "text": "the same for all"} for resource in RESOURCES]
    return {"asked_on": "n1", "nodes": NODES, "guests": guests, "unprotected": [],
            "findings": findings, "rehearsed": "2026-12-28T23:10:01Z", "not_rehearsed": ["vm7"]}


def history() -> Json:
    events, periods, availability = [], [], []
    for number, resource in enumerate(RESOURCES):
        failed, downtime = NOW_MS - 6 * DAY_MS + number * 600_000, 20_000 + number * 100
        times = [NOW_MS - 7 * DAY_MS, failed, failed + downtime, NOW_MS - DAY_MS,
                 NOW_MS - DAY_MS // 2, NOW_MS]
        states = [("running", home_of(resource)), ("down", ""), ("running", "n2"), ("stopped", ""),
                  ("running", "n3") if number else ("of-a-later-version", "")]
        periods += [{"resource": resource, "state": state, "node": node, "from_ms": begin,
                     "to_ms": end} for (state, node), begin, end in zip(states, times, times[1:])]
        events.append({"time_ms": failed, "type": "of-a-later-version", "resource": resource,
                       "guest": resource, "downtime_ms": None, "text": f"failed over: {MARKUP}"})
        availability.append({"resource": resource, "observed_ms": 7 * DAY_MS, "outages": 1,
                             "downtime_ms": downtime, "estimated": True, "ppm": 999_871})
    events.append({"time_ms": NOW_MS, "type": "fenced", "resource": "", "guest": "",
                   "text": "n1 was fenced"})
    return {"not_asked": [NODES[3]], "events": events, "periods": periods,
            "availability": availability}
