"""real_cluster.py FOLDER: the page with the real xvm. What a button did is asked of libvirt."""
import json
import os
import pathlib
import re
import subprocess
import sys

from selenium.webdriver.common.by import By

from cockpit_browser import Browser, logged_in, on_node, run_stories, same, until

MARKUP = "<img src=x onerror=alert(1)>"


def guests_on(node: str) -> list[str]:
    listed = subprocess.check_output(["ci/node", "virsh", node, "list", "--name"], text=True)
    return sorted(filter(None, listed.splitlines()))


def home_of(guest: str) -> str:
    return "n1" if guest in guests_on("n1") else "n2"


def virsh(node: str, *words: str) -> str:
    return subprocess.check_output(["ci/node", "virsh", node, *words], text=True).strip()


def resource_of(guest: str) -> str:
    situations = json.loads(on_node("xvm", "status", "--json"))
    return str(next(one["resource"] for one in situations if one["domain"] == guest))


def meta_of(resource: str, name: str) -> str:
    return on_node("crm_resource", "-r", resource, "--meta", "--get-parameter", name).strip()


def leave_room_for(mib: int) -> None:
    total_mib = int(on_node("grep", "MemTotal", "/proc/meminfo").split()[1]) // 1024
    on_node("xvm", "capacity", "on", "--reserve", str(total_mib - mib))


def agrees_with_xvm(browser: Browser) -> None:
    """The rows and the counts are those of the table of xvm status."""
    rows, notes = on_node("xvm", "status", "--brief").split("\n\n", 1)
    counts = "; ".join(re.findall(r"(?<= guests: ).*|\d+ needs? attention", notes))
    until(counts, lambda: browser.texts("#guests header .note") == [counts])
    table = rows.splitlines()
    column = table[0].index("STATE")
    for line in table[1:]:
        resource, state = line.split()[0], " ".join(line[column:].replace(",", "").split()[:2])
        until(line, lambda: any(row.startswith(resource) and f" {state} " in row
                                for row in browser.texts("#guests tbody tr")))
    same(len(browser.texts("#guests tbody tr")), len(table) - 1)


def finish(browser: Browser, verb: str, plan: str) -> None:
    """Confirms the open dialog once it shows that plan, and waits for the operation."""
    browser.shows("dialog .plan", plan)
    browser.picture(f"plan-{verb.lower().replace(' ', '-')}")
    title = browser.texts("dialog h2")[0].removesuffix("?")
    browser.confirm(verb)
    browser.shows("#activity strong", f"{title}: ")
    same(browser.texts("#activity .alert:not(.success)"), [])


def carry_out(browser: Browser, verb: str, subject: str, plan: str) -> None:
    if not browser.texts(f"[aria-label='{verb} {subject}']"):
        browser.press(f"More for {subject}")
        browser.picture("menu")
    browser.press(f"{verb} {subject}")
    finish(browser, verb, plan)
    agrees_with_xvm(browser)


def limited_access_is_explained(browser: Browser) -> None:
    browser.press("Failover check")
    browser.shows("[role=alert]", "needs administrative access")
    browser.become_administrator()
    browser.shows("#verdict", "enabled guests")
    browser.press("Overview")


def nodes_and_guests_are_shown(browser: Browser) -> None:
    browser.shows("#nodes li", "n1 online")
    browser.shows("#nodes li", "n2 online")
    agrees_with_xvm(browser)


def the_cluster_is_judged_on_top(browser: Browser) -> None:
    browser.shows("#quorum.success", "Quorate 2 of 2 nodes online")
    browser.shows("#fencing.success", "Enabled")
    browser.shows("#survival.success", "2 of 2 enabled guests would recover")
    browser.shows("#nodes header", "Capacity is off")
    carry_out(browser, "Switch on", "capacity", "No resource starts, stops or moves")
    until("capacity", lambda: browser.texts("#nodes header") == ["Nodes Rebalance"])
    assert "xvm-memory" in on_node("cibadmin", "--query", "--scope", "nodes")


def a_change_in_a_shell_is_followed(browser: Browser) -> None:
    for value, shown in ("false", "Disabled"), ("true", "Enabled"):
        on_node("crm_attribute", "--name", "stonith-enabled", "--update", value)
        browser.shows("#fencing", shown)
    browser.shows("#fencing", "As of ")


def the_nodes_are_rebalanced(browser: Browser) -> None:
    on_node("xvm", "migrate", "web", home_of(MARKUP))
    agrees_with_xvm(browser)
    carry_out(browser, "Rebalance", "the nodes", "migrate to n")
    assert home_of("web") != home_of(MARKUP)
    same(json.loads(on_node("xvm", "rebalance", "--json"))["changed"], False)


def the_theme_follows_cockpit(browser: Browser) -> None:
    background = "getComputedStyle(document.body).backgroundColor"
    for style, colour in ("Dark", "rgb(27, 29, 33)"), ("Light", "rgb(240, 240, 240)"):
        browser.choose_style(style)
        until(style, lambda: browser.ask(background) == colour)
        browser.picture(f"overview-{style.lower()}")
    same(browser.ask("[...document.fonts].map((font) => font.status)"), ["loaded"] * 3)


def a_plan_that_is_cancelled_changes_nothing(browser: Browser) -> None:
    browser.press("Stop web")
    browser.shows("dialog tr", "web stop")
    browser.confirm("Cancel")
    same(browser.ask("document.activeElement.ariaLabel"), "Stop web")
    assert "target-role" not in on_node("cibadmin", "--query", "--xpath", "//primitive[@id='web']")


def a_guest_stops_and_starts(browser: Browser) -> None:
    carry_out(browser, "Stop", "web", "web stop")
    same(guests_on("n1") + guests_on("n2"), [MARKUP])
    carry_out(browser, "Start", "web", "web start on n")
    assert "web" in guests_on("n1") + guests_on("n2")


def a_guest_migrates(browser: Browser) -> None:
    target = "n2" if "web" in guests_on("n1") else "n1"
    carry_out(browser, "Migrate", "web", f"web migrate to {target}")
    assert "web" in guests_on(target)


def a_node_is_drained_and_undrained(browser: Browser) -> None:
    node, other = ("n1", "n2") if MARKUP in guests_on("n1") else ("n2", "n1")
    before = guests_on(node)
    carry_out(browser, "Drain", node, f"migrates to {other} while it runs")
    same(guests_on(other), [MARKUP, "web"])
    browser.shows("#activity", "safe to reboot")
    browser.shows("#nodes li", f"{node} standby 0 guests")
    browser.driver.refresh()
    browser.enter_page()
    browser.shows("#nodes li", "safe to reboot Drained")
    browser.picture("drained")

    browser.press(f"Drain {other}")
    browser.shows("dialog [role=alert]", "no other node can run")
    browser.shows("dialog tr", "web is shut down, and stays off")
    same(browser.texts("dialog [aria-disabled]"), ["Drain"])
    browser.picture("plan-refused")
    browser.confirm("Cancel")

    carry_out(browser, "Undrain", node, f"migrate to {node}")
    same(guests_on(node), before)
    browser.press("Dismiss")
    same(browser.texts("#activity .alert"), [])


def the_check_is_shown_and_rehearsed(browser: Browser) -> None:
    browser.press("Failover check")
    browser.shows("#verdict", "2 of 2 enabled guests would recover")
    browser.shows("#outlooks tr", "restarts on n")
    browser.shows("#outlooks th", MARKUP)
    browser.click("#findings input")
    browser.shows("#findings tr", "libvirt locks no disks")
    browser.press("Rehearse")
    browser.shows("#verdict", "Oldest rehearsal")
    same(browser.texts("[role=alert]"), [])
    browser.picture("check")


def the_history_has_what_was_done(browser: Browser) -> None:
    browser.press("History")
    browser.shows("#events tr", "migrated")
    browser.shows("#events tr", "xvm stop web")
    browser.shows("#availability tr", "%")
    for bar in ".node-0", ".node-1", ".off":
        assert browser.texts(f".lane {bar}"), bar
    for since in "1h", "1d", "30d":
        browser.select("#availability select", since)
        until(since, lambda: not browser.texts(".waiting"))
        same(browser.texts("[role=alert]"), [])
    browser.picture("history")


def a_guest_is_restarted_and_forced_off(browser: Browser) -> None:
    browser.press("Overview")
    node = home_of("web")
    for verb in "Restart", "Force restart":
        before = virsh(node, "domid", "web")
        carry_out(browser, verb, "web", "web restart")
        assert int(virsh(node, "domid", "web")) > int(before)
    carry_out(browser, "Force off", "web", "web stop")
    assert "web" not in guests_on(node)
    carry_out(browser, "Start", "web", "web start")


def maintenance_begins_and_ends(browser: Browser) -> None:
    carry_out(browser, "Begin maintenance", "web", "No resource starts")
    same(meta_of("web", "maintenance"), "true")
    same(browser.texts("[aria-label='Stop web']"), [])
    carry_out(browser, "End maintenance", "all guests", "No resource starts")
    browser.visible("[aria-label='Stop web']")


def a_setting_is_validated_and_changed(browser: Browser) -> None:
    browser.press("web")
    browser.shows("#explanation", f"runs on {home_of('web')}")
    browser.shows("#guest-history", "xvm stop --force")
    browser.press("Change priority")
    browser.replace("dialog input", "high")
    browser.shows("dialog [role=alert]", "invalid value")
    same(browser.texts("dialog [aria-disabled]"), ["Change"])
    browser.replace("dialog input", "10")
    finish(browser, "Change", "No resource starts")
    same(meta_of("web", "priority"), "10")
    browser.shows("#settings tr", " 10 Change")


def a_rule_is_added_and_removed(browser: Browser) -> None:
    on_node("xvm", "migrate", "web", "n2")
    browser.shows("#console[href^='https://n2:9090/machines']", "Console on n2")
    browser.press("Add rule")
    browser.select("#field-kind select", "only")
    browser.confirm("n1")
    browser.select("#field-strength select", "must")
    finish(browser, "Add rule", "web migrate to n1")
    same(home_of("web"), "n1")
    until("the rule", lambda:
          browser.texts("#rules tbody tr") == ["web must run only on n1 met Remove"])
    browser.press("Dismiss")
    browser.shows("#explanation", "does not recover")
    browser.picture("guest")
    browser.press("Remove")
    finish(browser, "Remove", "No resource starts")
    assert "xvm-rule" not in on_node("cibadmin", "--query", "--scope", "constraints")


def the_console_opens_in_cockpit_machines(browser: Browser) -> None:
    browser.press("Console")
    with browser.shell():
        browser.driver.switch_to.frame(browser.visible("iframe[name$='/machines']"))
        console = "//*[@id='vm-web-consoles-page']"
        # Without KVM, cockpit-machines first shows a notice.
        browser.click(f"{console} | //button[.='Ignore']", By.XPATH)
        browser.visible(console, By.XPATH)
        browser.picture("console")
        browser.driver.switch_to.default_content()
        browser.press("High availability")


def a_guest_is_protected(browser: Browser) -> None:
    definition = pathlib.Path(os.environ["XVM_LAB"]) / "mail.xml"
    definition.write_bytes(subprocess.check_output(["ci/node", "domain", "mail"]))
    virsh("n2", "define", str(definition))
    virsh("n2", "start", "mail")
    browser.press("Failover check")
    browser.press("Check again")
    browser.press("Overview")
    browser.shows("#unprotected tr", "mail n2")
    browser.picture("unprotected")
    carry_out(browser, "Protect", "mail", "mail: would be protected")
    same(browser.texts("#unprotected"), [])
    browser.picture("protected")


def a_released_guest_leaves_the_timeline(browser: Browser) -> None:
    carry_out(browser, "Release", "mail", "mail")
    browser.press("History")
    browser.shows("#availability", "Show 1 former guest")
    assert "mail" not in browser.texts("#availability th")
    browser.press("Show 1 former guest")
    browser.shows("#availability th", "mail")
    browser.press("Overview")
    browser.press("Protect a guest")
    browser.type("#field-guest input", "mail")
    browser.type("#field-priority input", "-1")
    finish(browser, "Protect", "Priority: -1")
    same(meta_of("mail", "priority"), "-1")


def a_paused_guest_needs_attention(browser: Browser) -> None:
    node = home_of("web")
    virsh(node, "suspend", "web")
    browser.press("Overview")
    browser.shows("#guests tbody tr:first-child", f"web paused {node} it is paused")
    same(browser.texts("[role=alert]"), [])  # exit code 3 is no error
    virsh(node, "resume", "web")


if __name__ == "__main__":
    with logged_in(pathlib.Path(sys.argv[1])) as opened:
        sys.exit(run_stories(opened, [
            limited_access_is_explained,
            nodes_and_guests_are_shown,
            the_cluster_is_judged_on_top,
            a_change_in_a_shell_is_followed,
            the_nodes_are_rebalanced,
            the_theme_follows_cockpit,
            a_plan_that_is_cancelled_changes_nothing,
            a_guest_stops_and_starts,
            a_guest_migrates,
            a_node_is_drained_and_undrained,
            the_check_is_shown_and_rehearsed,
            the_history_has_what_was_done,
            a_guest_is_restarted_and_forced_off,
            maintenance_begins_and_ends,
            a_setting_is_validated_and_changed,
            a_rule_is_added_and_removed,
            the_console_opens_in_cockpit_machines,
            a_guest_is_protected,
            a_released_guest_leaves_the_timeline,
            a_paused_guest_needs_attention,
        ]))
