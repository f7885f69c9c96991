"""real_cluster.py FOLDER: the page with the real xvm. What a button did is asked of libvirt."""
import pathlib
import subprocess
import sys

from cockpit_browser import Browser, logged_in, on_node, run_stories, same, until

MARKUP = "<img src=x onerror=alert(1)>"


def guests_on(node: str) -> list[str]:
    listed = subprocess.check_output(["ci/node", "virsh", node, "list", "--name"], text=True)
    return sorted(filter(None, listed.splitlines()))


def agrees_with_xvm(browser: Browser) -> None:
    """The page derives the state of a guest, as the table of xvm status does."""
    table = on_node("xvm", "status", "--brief").split("\n\n")[0].splitlines()
    column = table[0].index("STATE")
    for line in table[1:]:
        resource, state = line.split()[0], " ".join(line[column:].split()[:2])
        until(line, lambda: any(row.startswith(resource) and f" {state} " in row
                                for row in browser.texts("#guests tbody tr")))
    same(len(browser.texts("#guests tbody tr")), len(table) - 1)


def carry_out(browser: Browser, verb: str, subject: str, plan: str, title: str = "") -> None:
    browser.press(f"{verb} {subject}")
    browser.shows("dialog tr", plan)
    browser.picture(f"plan-{verb.lower()}")
    browser.confirm(verb)
    browser.shows("#activity strong", f"{title or f'{verb} {subject}'}: ")
    same(browser.texts("#activity .alert:not(.success)"), [])
    agrees_with_xvm(browser)


def limited_access_is_explained(browser: Browser) -> None:
    browser.shows("[role=alert]", "needs administrative access")
    browser.become_administrator()


def nodes_and_guests_are_shown(browser: Browser) -> None:
    browser.shows("#nodes li", "n1 online")
    browser.shows("#nodes li", "n2 online")
    agrees_with_xvm(browser)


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
    carry_out(browser, "Migrate", "web", f"web migrate to {target}", f"Migrate web to {target}")
    assert "web" in guests_on(target)


def a_node_is_drained_and_undrained(browser: Browser) -> None:
    node, other = ("n1", "n2") if MARKUP in guests_on("n1") else ("n2", "n1")
    before = guests_on(node)
    carry_out(browser, "Drain", node, f"migrates to {other} while it runs")
    same(guests_on(other), [MARKUP, "web"])
    browser.shows("#activity", "safe to reboot")
    browser.shows("#nodes li", f"{node} standby 0 guests")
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
    browser.shows("#events tr", "xvm stop --json web")
    browser.shows("#availability tr", "%")
    for bar in ".node-0", ".node-1", ".off":
        assert browser.texts(f".lane {bar}"), bar
    for since in "1h", "1d", "30d":
        browser.select("#availability select", since)
        until(since, lambda: not browser.texts(".waiting"))
        same(browser.texts("[role=alert]"), [])
    browser.picture("history")


def a_paused_guest_needs_attention(browser: Browser) -> None:
    node = "n1" if "web" in guests_on("n1") else "n2"
    subprocess.check_output(["ci/node", "virsh", node, "suspend", "web"])
    browser.press("Overview")
    browser.shows("#guests tbody tr:first-child", f"web paused {node} it is paused")
    same(browser.texts("[role=alert]"), [])  # exit code 3 is no error


if __name__ == "__main__":
    with logged_in(pathlib.Path(sys.argv[1])) as opened:
        sys.exit(run_stories(opened, [
            limited_access_is_explained,
            nodes_and_guests_are_shown,
            the_theme_follows_cockpit,
            a_plan_that_is_cancelled_changes_nothing,
            a_guest_stops_and_starts,
            a_guest_migrates,
            a_node_is_drained_and_undrained,
            the_check_is_shown_and_rehearsed,
            the_history_has_what_was_done,
            a_paused_guest_needs_attention,
        ]))
