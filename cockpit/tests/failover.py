"""failover.py FOLDER: after real_cluster.py, n2 falls ill and dies, and n1 has too little room."""
import pathlib
import subprocess
import sys

from cockpit_browser import Browser, logged_in, on_node, run_stories, same
from real_cluster import MARKUP, agrees_with_xvm, finish, guests_on, leave_room_for, resource_of


def lab(*words: str) -> None:
    subprocess.check_output(["ci/lab", *words], stdin=subprocess.DEVNULL)


def the_lack_of_room_is_predicted(browser: Browser) -> None:
    for guest, node in (resource_of(MARKUP), "n1"), ("web", "n2"), ("mail", "n2"):
        on_node("xvm", "migrate", guest, node)
    same(guests_on("n2"), ["mail", "web"])
    leave_room_for(200)
    browser.become_administrator()
    browser.shows("#nodes li", "Memory 192 MiB of 200 MiB")
    browser.shows("#survival.danger", "2 of 3 enabled guests would recover. At risk: mail.")


def a_fault_shows_once_at_its_node(browser: Browser) -> None:
    lab("shell", "n2", "systemctl", "stop", "ha-xvm")
    browser.shows("#nodes li", "n2 unhealthy")
    same(browser.texts("main")[0].count("ha-xvm is not running"), 1)
    same(browser.texts("#guests .prose"), [""] * 3)
    agrees_with_xvm(browser)
    browser.picture("failover-unhealthy")


def a_dead_node_flags_only_its_own_guests(browser: Browser) -> None:
    lab("fencing", "n2", "fails")
    lab("kill", "n2")
    browser.shows("#guests header", "2 unknown")
    same(browser.texts("[aria-label='Drain n2']"), [])
    browser.picture("failover-silent")
    browser.shows("#fencing.danger", "Recovery waits until n2 is fenced")
    browser.shows("#quorum", "1 of 2 nodes online")
    browser.shows("#guests header", "1 running, 2 unknown; 2 need attention")
    same(browser.texts("[aria-label='Drain n2']"), [])
    agrees_with_xvm(browser)
    browser.picture("failover-unfenced")


def the_outcome_is_the_predicted_one(browser: Browser) -> None:
    lab("fencing", "n2", "works")
    on_node("stonith_admin", "--fence", "n2")
    browser.shows("#nodes li", "n2 offline")
    browser.shows("#guests tr", "web running n1")
    browser.shows("#guests tbody tr:first-child", "it waits for room")
    same(guests_on("n1"), [MARKUP, "web"])
    same(browser.texts("[aria-label='Drain n2']"), [])
    browser.shows("#guests header", "1 needs attention")
    agrees_with_xvm(browser)
    browser.shows("#survival.danger", "0 of 3 enabled guests")
    browser.picture("failover-done")
    browser.press("mail")
    browser.shows("#explanation", "it waits for room")
    browser.shows("#guest-history", "available")
    browser.picture("failover-guest")


def no_guest_makes_way_without_consent(browser: Browser) -> None:
    browser.press("Change priority")
    browser.replace("dialog input", "99")
    browser.shows("dialog [role=alert]", "“Accept that guests are stopped”")
    same(browser.texts("dialog [aria-disabled]"), ["Change"])
    browser.confirm("Accept that guests are stopped")
    browser.shows("dialog tr", f"{resource_of(MARKUP)} stop")
    same(guests_on("n1"), [MARKUP, "web"])
    finish(browser, "Change", "mail start on n1")
    browser.shows("#guest", "running")
    same(guests_on("n1"), ["mail", "web"])


def the_loss_of_its_own_node_leaves_no_good_news(browser: Browser) -> None:
    browser.press("Overview")
    browser.shows("#quorum", "Quorate")
    lab("kill", "n1")
    browser.shows("[role=alert]", "(Shown: the state of ")
    same(browser.texts("#summary strong"), ["Unknown"] * 3)
    browser.picture("failover-own-node")


if __name__ == "__main__":
    with logged_in(pathlib.Path(sys.argv[1])) as opened:
        sys.exit(run_stories(opened, [
            the_lack_of_room_is_predicted,
            a_fault_shows_once_at_its_node,
            a_dead_node_flags_only_its_own_guests,
            the_outcome_is_the_predicted_one,
            no_guest_makes_way_without_consent,
            the_loss_of_its_own_node_leaves_no_good_news,
        ]))
