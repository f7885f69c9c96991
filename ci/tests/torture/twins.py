"""twins.py: gives each guest of the typical cluster a twin under VirtualDomain, with copies of its
constraints and of the resources that they name. The twins have a Filesystem of their own: on a
shared one, a managed twin would delay the unmount under a held guest of ours, and hide it."""
import copy
import xml.etree.ElementTree as ElementTree

import typical
from administrator import DESK
from pacemaker_lab import PacemakerLab

MOUNT_POINT = typical.MOUNT_POINT.replace("images", "vd")
# VirtualDomain waits both out when its target dies, and no other guest is recovered meanwhile.
TIMEOUTS = {"migrate_to": "120s", "stop": "90s"}


def twin_of(name: str) -> str:
    return "vd-" + name


def with_twins(guests: tuple[str, ...]) -> list[str]:
    return [name for guest in guests for name in (guest, twin_of(guest))]


def renamed_copy(original: ElementTree.Element) -> ElementTree.Element:
    twin = copy.deepcopy(original)
    for element in twin.iter():
        for key in {"id", "rsc", "with-rsc", "first", "then"} & set(element.attrib):
            element.set(key, twin_of(element.attrib[key]))
    return twin


def write_definition(lab: PacemakerLab, name: str) -> str:
    path = f"{lab.folder}/cluster/guests/{name}.xml"
    lab.call("node", "disk", name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(lab.call("node", "domain", name, "--disk", f"{MOUNT_POINT}/{name}.qcow2"))
    return path


def use_virtual_domain(primitive: ElementTree.Element, config: str) -> None:
    name = primitive.attrib["id"]
    primitive.attrib.update(provider="heartbeat", type="VirtualDomain")
    for ours in primitive.findall("instance_attributes"):
        primitive.remove(ours)
    parameters = {"config": config, "hypervisor": "qemu:///system", "migration_transport": "tcp",
                  # It has no stop_grace, and would ask for the whole timeout.
                  "force_stop": str(name == twin_of("legacy")).lower()}
    # It would ask for a capacity that no node has, and stop under a placement strategy.
    for what in ("cpu", "hv_memory", "host_memory"):
        parameters[f"autoset_utilization_{what}"] = "false"
    pairs = ElementTree.SubElement(primitive, "instance_attributes", id=f"{name}-parameters")
    for key, value in parameters.items():
        ElementTree.SubElement(pairs, "nvpair", id=f"{name}-{key}", name=key, value=value)
    for operation in primitive.findall("operations/op[@name='monitor']"):
        operation.attrib.update(interval="10s", timeout="60s")
    for action, timeout in TIMEOUTS.items():
        for operation in primitive.findall(f"operations/op[@name='{action}']"):
            operation.set("timeout", timeout)


def add_twins(lab: PacemakerLab) -> None:
    ours = ElementTree.fromstring(lab.on(DESK, "cibadmin", "--query", "--scope", "configuration"))
    twins = ElementTree.Element("configuration")
    for section in ("resources", "constraints"):
        ElementTree.SubElement(twins, section).extend(
            [renamed_copy(element) for element in ours.findall(section + "/*")
             if element.get("class") != "stonith"])
    for primitive in twins.findall("resources/primitive[@provider='ha-xvm']"):
        use_virtual_domain(primitive, write_definition(lab, primitive.attrib["id"]))
    for pair in twins.findall(".//nvpair[@name='directory']"):
        pair.set("value", MOUNT_POINT)
    for pair in twins.findall(".//nvpair[@name='ip']"):
        pair.set("value", pair.attrib["value"].rpartition(".")[0] + ".101")
    lab.on(DESK, "cibadmin", "--modify", "--scope", "configuration", "--xml-text",
           ElementTree.tostring(twins, encoding="unicode"))
