"""administrator.py: what an administrator types, in the words of Pacemaker's own tools,
of pcs and of crmsh."""
import shlex
import xml.etree.ElementTree as ElementTree

from pacemaker_lab import PacemakerLab

DESK = "n1"  # the node that has pcs and crmsh
TOOLS = ("pacemaker", "pcs", "crmsh")
COMMANDS = {
    "standby": ("crm_standby --node {node} --update on", "pcs node standby {node}",
                "crm node standby {node}"),
    "online": ("crm_standby --node {node} --delete", "pcs node unstandby {node}",
               "crm node online {node}"),
    "move": ("crm_resource -r {guest} --move --node {node}", "pcs resource move {guest} {node}",
             "crm resource move {guest} {node}"),
    "clear": ("crm_resource -r {guest} --clear", "pcs resource clear {guest}",
              "crm resource clear {guest}"),
    "disable": ("crm_resource -r {guest} --meta -p target-role -v Stopped",
                "pcs resource disable {guest}", "crm resource stop {guest}"),
    "enable": ("crm_resource -r {guest} --meta -d target-role", "pcs resource enable {guest}",
               "crm resource start {guest}"),
    "restart": ("crm_resource -r {guest} --restart", "pcs resource restart {guest}",
                "crm resource restart {guest}"),
    "cleanup": ("crm_resource -r {guest} --cleanup", "pcs resource cleanup {guest}",
                "crm resource cleanup {guest}"),
    "refresh": ("crm_resource -r {guest} --refresh", "pcs resource refresh {guest}",
                "crm resource refresh {guest}"),
    "unmanage": ("crm_resource -r {guest} --meta -p is-managed -v false",
                 "pcs resource unmanage {guest}", "crm resource unmanage {guest}"),
    "manage": ("crm_resource -r {guest} --meta -d is-managed", "pcs resource manage {guest}",
               "crm resource manage {guest}"),
    "property": ("crm_attribute --name {name} --update {value}", "pcs property set {name}={value}",
                 "crm --force configure property {name}={value}"),
    # pcs reads the whole configuration for this, and writes all of it back.
    "edit": ("crm_resource -r fencing -p pcmk_off_retries -v {value}",
             "pcs resource update fencing pcmk_off_retries={value} --force",
             "crm resource param fencing set pcmk_off_retries {value}"),
    "save": ("cibadmin --query --scope configuration >{file}", "pcs cluster cib {file} --config",
             "crm configure save {file}"),
    "replace": ("cibadmin --replace --scope configuration --xml-file {file}",
                "pcs cluster cib-push {file} --config",
                "crm --force configure load replace {file}"),
}


class Administrator:
    def __init__(self, lab: PacemakerLab, tool: str, guests: list[str]) -> None:
        self.lab, self.tool, self.guests = lab, tool, guests

    def do(self, verb: str, **values: str) -> None:
        """A command that names a guest is given for each in turn."""
        command = COMMANDS[verb][TOOLS.index(self.tool)]
        quoted = {name: shlex.quote(value) for name, value in values.items()}
        for guest in self.guests if "{guest}" in command else [""]:
            self.shell(command.format(guest=guest, **quoted))

    def shell(self, command: str) -> str:
        return self.lab.on(DESK, "sh", "-ec", command)


def install_tools(lab: PacemakerLab) -> None:
    lab.call("node", "fetch", DESK, "pcs", "crmsh")
    # No command here needs the daemon of pcs, which would slow down each boot.
    lab.on(DESK, "systemctl", "mask", "pcsd.service", "pcsd-ruby.service")
    lab.on(DESK, "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-y",
           "--no-install-recommends", "install", "pcs", "crmsh", bound_s=900)


def join_property_sets(lab: PacemakerLab) -> None:
    """pcs and crmsh write to one set, and would repeat there what the lab's own set has."""
    section = ElementTree.fromstring(lab.on(DESK, "cibadmin", "--query", "--scope", "crm_config"))
    usual = section.findall("*[@id='cib-bootstrap-options']")[0]
    for group in section.findall("*[@id='options']"):
        usual.extend(list(group))
        section.remove(group)
    lab.on(DESK, "cibadmin", "--replace", "--scope", "crm_config", "--xml-text",
           ElementTree.tostring(section, encoding="unicode"))
