"""under_gds.py: what a torture asks of the Resource Group Manager, and what it tells."""
import re
import subprocess

from board import members_of_rgm
from lab_nodes import Node
from log_file import LogFile, Told

RESULT = re.compile(r"^([\d.]+) end node=(\S+) \S+ resource=(\S+)-rs method=(start|stop|probe) "
                    r"exit=(\d+) killed=no", re.M)


class ResourceGroupManager:
    def __init__(self, lab: str, nodes: list[Node], programs: str) -> None:
        self.lab, self.nodes, self.programs = lab, nodes, programs
        self.log = LogFile(lab + "/cluster/rgm/rgm.log")
        # Its times are seconds since it began, and the first it does is to make this file.
        born = subprocess.run(["stat", "-c", "%.6W", self.log.path], check=True,
                              capture_output=True, text=True)
        self.began_s = float(born.stdout)

    @staticmethod
    def resource(guest: str) -> str:
        return guest + "-rs"

    @staticmethod
    def method_of(words: list[str]) -> str | None:
        """What our agent does; None: this is no method of it, or it only looks."""
        words = [word for word in words if word]
        is_method = bool(words) and words[0].endswith("/control_xvm")
        return words[-1] if is_method and words[-1] != "probe" else None

    def members(self) -> set[str]:
        return {name for name, word in members_of_rgm(self.lab).items() if word == "yes"}

    @staticmethod
    def stays_down(_: Node) -> bool:
        return False

    def state_directory(self, node: str) -> str:
        return f"{self.lab}/cluster/state/{node}"

    def xvm(self, command: str, guest: str, node: str) -> list[str]:
        """The lab registers no resource with the package, so xvm is told where everything is."""
        return ["xvm", command, self.resource(guest), "-G", guest + "-rg",
                "--config", f"{self.lab}/cluster/guests/{guest}.config",
                "--etc", self.lab + "/cluster/etc", "--state-folder", self.state_directory(node),
                "--cluster-commands", self.programs + "/fake-cluster-commands"]

    def traces(self) -> str:
        """Pattern of the files in which our agent recorded its steps (ci/lab up --trace)."""
        return self.lab + "/cluster/state/*/*/trace.ndjson"

    def results(self) -> list[Told]:
        """(second, verb, guest, node) since the last call, as under_pacemaker.py has it."""
        return [(self.began_s + float(when), "alarm" if verb == "probe" else verb, guest, node)
                for when, node, guest, verb, code in RESULT.findall(self.log.news())
                if (verb == "probe") == (code != "0")]

    def clean_up(self, guests: list[str]) -> list[list[str]]:
        """What administrators do when the faults are over."""
        found = []
        for guest in guests:
            found += [["clrs", "clear", "-f", "STOP_FAILED", guest + "-rs"],
                      ["clrs", "enable", guest + "-rs"],
                      ["clrg", "online", guest + "-rg"]]
        return found

    @staticmethod
    def sweep(_: str) -> list[str] | None:
        return None  # the agent's BOOT method does, by itself
