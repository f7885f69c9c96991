"""ci/tests/torture/under_pacemaker.py: what a torture asks of Pacemaker, and what its logs tell."""
import os

from board import members_of_pacemaker
from lab_nodes import Node
from log_file import LogFile, Told
from pacemaker_log import matches

RESULT = r"Result of (start|stop|monitor) operation for (\S+) on (\S+): (ok|not running|error) "


class Pacemaker:
    def __init__(self, lab: str, nodes: list[Node]) -> None:
        self.lab, self.nodes = lab, nodes
        self.logs = [LogFile(node.folder + "/cluster-log/pacemaker.log") for node in nodes]

    @staticmethod
    def resource(guest: str) -> str:
        return guest

    @staticmethod
    def method_of(words: list[str]) -> str | None:
        """What our agent does; None: this is no method of it, or it only looks."""
        is_method = len(words) > 1 and words[0].endswith("/ha-xvm/guest")
        return words[1] if is_method and words[1] not in ("monitor", "meta-data") else None

    def members(self) -> set[str]:
        found = members_of_pacemaker(self.nodes)
        return {name for name, word in found.items() if word == "yes"}

    @staticmethod
    def stays_down(node: Node) -> bool:
        """Of a node that boots before the others hear of its fencing, Pacemaker ends for good."""
        try:
            with open(node.folder + "/cluster-log/pacemaker.log", "rb") as file:
                file.seek(-300, os.SEEK_END)
                return b"Exiting pacemakerd | with status 100" in file.read()
        except OSError:
            return False

    def state_directory(self, node: str) -> str:
        return f"{self.lab}/nodes/{node}/agent"

    @staticmethod
    def xvm(command: str, guest: str, _: str) -> list[str]:
        return ["xvm", command, guest]

    def traces(self) -> str:
        """Pattern of the files in which our agent recorded its steps (ci/lab up --trace)."""
        return self.lab + "/nodes/*/agent/*/trace.ndjson"

    def results(self) -> list[Told]:
        """(second, verb, guest, node) since the last call: a "start" or "stop" that went well, or
        an "alarm", a monitor that did not find the guest well."""
        found = []
        for log in self.logs:
            for when_s, result in matches(RESULT, log.news()):
                verb, guest, node, word = result.groups()
                if (verb == "monitor") != (word == "ok"):
                    found.append((when_s, "alarm" if verb == "monitor" else verb, guest, node))
        return found

    def clean_up(self, guests: list[str]) -> list[list[str]]:
        """What administrators do when the faults are over."""
        return [["crm_resource", "--cleanup"],
                *(["crm_resource", "--resource", guest, "--clear"] for guest in guests),
                *(["crm_resource", "--resource", guest, "--meta", "--delete-parameter",
                   "target-role"] for guest in guests),
                *(["crm_standby", "--node", node.name, "--delete"] for node in self.nodes)]

    @staticmethod
    def sweep(guest: str) -> list[str] | None:
        """On a node that came back. Pacemaker has no such method."""
        return ["xvm", "reconcile", guest]
