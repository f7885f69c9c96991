"""changes.py: the deeds that change a guest's definition or disks, and the loss of what
a node knows of them. Snapshots and commits are made behind the agent's back. A block copy leaves no
trace on the storage, so only 'xvm change' makes it safe at every moment.
"""
import glob
import os
import re
import shutil
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable

from engine import Engine

DEED = re.compile(r"(virsh (?:edit|snapshot|blockcommit)|announce blockcopy of|lose versions of) "
                  r"(\S+) on (\S+)")
Outcome = tuple[bool, str]  # whether it went well, and its last line


class Changes:
    def __init__(self, lab: str, engine: Engine, call: Callable[..., Outcome]) -> None:
        self.lab, self.engine, self.call = lab, engine, call
        self.count = 0  # numbers images and edits
        self.edits: dict[str, int] = {}  # the last one that libvirt confirmed

    def on(self, node: str, *words: str) -> Outcome:
        return self.call("lab", "shell", node, "timeout", "20", *words)

    def do(self, verb: str, guest: str, node: str) -> Outcome:
        if verb == "lose versions of":
            return self.lose_versions(guest, node)
        self.count += 1
        disks = ElementTree.parse(f"{self.lab}/cluster/guests/{guest}.xml").findall("*/disk/source")
        image = f"{os.path.dirname(disks[0].attrib['file'])}/{guest}.{self.count}"
        is_done, said = self.on(node, *{
            "virsh edit": ["virsh", "desc", guest, "--config", "--title", str(self.count)],
            "virsh snapshot": ["virsh", "snapshot-create-as", guest, "--disk-only", "--atomic",
                               "--no-metadata", "--diskspec", f"vda,file={image}"],
            "virsh blockcommit": ["virsh", "blockcommit", guest, "vda", "--active", "--shallow",
                                  "--pivot"],
            "announce blockcopy of": [*self.engine.xvm("change", guest, node), "--", "virsh",
                                      "blockcopy", guest, "vda", image, "--transient-job",
                                      "--pivot"],
        }[verb])
        if is_done and verb == "virsh edit":
            self.edits[guest] = self.count
        return is_done, said

    def lose_versions(self, guest: str, node: str) -> Outcome:
        """Those in its state directory, and those that other nodes have sent to its libvirt."""
        uuid = ElementTree.parse(f"{self.lab}/cluster/guests/{guest}.xml").findtext("uuid")
        shutil.rmtree(f"{self.engine.state_directory(node)}/.definitions/{uuid}",
                      ignore_errors=True)
        for path in glob.glob(f"{self.lab}/nodes/{node}/etc/secrets/*.xml"):
            if f"of guest {uuid}" in text_in(path, "description"):
                self.on(node, "virsh", "secret-undefine", os.path.basename(path)[:-4])
        return True, ""

    def dropped_edit(self, guest: str, home: str) -> str | None:
        """In a calm: the last edit applies, or the agent has set it aside for an administrator."""
        last = self.edits.pop(guest, 0)
        # A later one may have been made although its answer was lost.
        if int(text_in(f"{self.lab}/nodes/{home}/etc/qemu/{guest}.xml", "title") or 0) >= last:
            return None
        xvm = self.engine.xvm("definition", guest, home)
        if not self.on(home, *xvm, "--show-edit")[0]:
            return f"edit {last} does not apply on {home}, and is not reported"
        self.on(home, *xvm, "--discard-edit")
        return None


def text_in(path: str, element: str) -> str:
    try:
        return ElementTree.parse(path).findtext(element, "")
    except FileNotFoundError:
        return ""
