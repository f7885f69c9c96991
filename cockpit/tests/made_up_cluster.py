"""made_up_cluster.py FOLDER: the page with stand_in_xvm.py: 500 guests, rare states, failures."""
import json
import os
import pathlib
import shlex
import sys
import time

from selenium.webdriver.common.keys import Keys

import made_up_answers as made_up
from cockpit_browser import Browser, logged_in, on_node, run_stories, same, until
from made_up_answers import MARKUP, NODES, RESOURCES, outcome, place

FOLDER = pathlib.Path(os.environ["XVM_LAB"]) / "stand-in"
STAND_IN = "/usr/local/bin/xvm"  # found before the real one
TWO_POLLS_S = 11
ROWS = "#guests tbody tr"
real: made_up.Json = {}


def answer(command: str, output: object, exit_code: int = 0, errors: str = "") -> None:
    text = output if isinstance(output, str) else json.dumps(output, indent=2)
    draft = FOLDER / "draft"
    draft.write_text(json.dumps({"output": text, "errors": errors, "exit_code": exit_code}))
    draft.rename(FOLDER / f"{command}.json")


def calls(command: str) -> list[list[str]]:
    every = map(json.loads, (FOLDER / "calls").read_text().splitlines())
    return [words for words in every if words[0] == command]


def hold(command: str) -> pathlib.Path:
    held = FOLDER / f"{command}.held"
    held.touch()
    return held


def install_stand_in() -> None:
    real.update(json.loads(on_node("xvm", "status", "--json"))[0])
    FOLDER.mkdir(exist_ok=True)
    (FOLDER / "calls").write_text("")
    answer("status", made_up.situations(real))
    answer("check", made_up.check_report(), exit_code=3)
    program = pathlib.Path(__file__).resolve().with_name("stand_in_xvm.py")
    command = shlex.join(["/usr/bin/python3", str(program), str(FOLDER)])
    (FOLDER / "xvm").write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    on_node("install", str(FOLDER / "xvm"), STAND_IN)


def five_hundred_guests_are_filtered(browser: Browser) -> None:
    browser.become_administrator()
    browser.shows("#guests header", "500 running")
    same(len(browser.texts(ROWS)), 500)
    same(browser.texts("#guests tbody th")[0], f"{RESOURCES[-1]} guest {MARKUP}")
    browser.filter("VM49 n2")
    same(browser.texts("#guests tbody th"), ["vm49", "vm493", "vm497"])
    browser.filter("nothing")
    browser.shows("#guests", "No guest matches")
    browser.filter("")


def a_poll_keeps_the_focus_even_if_its_row_moves(browser: Browser) -> None:
    browser.ask("document.querySelector('[aria-label=\"Stop vm400\"]').focus()")
    guests = made_up.situations(real)
    guests[400]["remarks"] = [MARKUP]
    answer("status", guests, exit_code=3)
    browser.shows(f"{ROWS}:first-child", f"vm400 running n1 {MARKUP}")
    same(browser.ask("document.activeElement.ariaLabel"), "Stop vm400")
    same(browser.texts("[role=alert]"), [])


def an_unchanged_answer_changes_no_element(browser: Browser) -> None:
    browser.shows("#survival.danger", "499 of 500")
    checks = len(calls("check"))
    browser.ask("void new MutationObserver(() => { window.hasChanged = true; }).observe("
                "document.body, {subtree: true, childList: true, attributes: true,"
                " characterData: true})")
    before = len(calls("status"))
    until("two polls", lambda: len(calls("status")) > before + 1)
    same(browser.ask("window.hasChanged"), None)
    same(len(calls("check")), checks)


def an_older_xvm_is_no_error(browser: Browser) -> None:
    same(browser.texts("#quorum strong, #fencing strong"), ["Unknown"] * 2)
    same(browser.texts("#nodes header"), ["Nodes Rebalance"])
    answer("explain", f"{MARKUP}\n  to do now: {MARKUP}\n\n{MARKUP}")
    answer("history", made_up.history() | {"events": []})
    browser.press(RESOURCES[-1])
    browser.shows("#explanation", f"To do now {MARKUP}")
    for card in "#rules", "#settings":
        browser.shows(card, "needs a newer ha-xvm")
    same(calls("explain"), [["explain", "--", RESOURCES[-1]]])
    same(browser.texts("[role=alert]"), [])
    browser.expect_only_text()
    browser.press("Guests")


def a_shutdown_that_hangs_is_forced_with_the_keyboard(browser: Browser) -> None:
    for name in "stop-plan", "stop":
        answer(name, outcome())
    held = hold("stop")
    browser.press("Stop vm1")
    browser.confirm("Stop")
    browser.type("[aria-label='More for vm1']", Keys.ENTER + 3 * Keys.DOWN + Keys.ENTER)
    browser.confirm("Force off")
    until("--force", lambda: calls("stop")[-1] == ["stop", "--force", "--json", "vm1"])
    same(browser.ask("document.activeElement.ariaLabel"), "More for vm1")
    held.unlink()
    until("both", lambda: len(browser.texts("#activity .success")) == 2)


def a_verdict_does_not_outlive_a_change(browser: Browser) -> None:
    browser.shows("#survival.danger", "499 of 500")
    held = hold("check")
    answer("status", made_up.situations(real | {"lacks_quorum": True})[1:])
    browser.shows("#quorum.danger", "No quorum")
    same(browser.texts("#survival strong"), ["Checking…"])
    held.unlink()
    browser.shows("#survival.danger", "499 of 500")


def rare_states_are_named(browser: Browser) -> None:
    guests = made_up.situations(real)
    place(guests[0], "n1", "n2")
    place(guests[1], "n2", activity="crashed")
    guests[1]["remarks"] = ["it has crashed on n2"]
    guests[4] |= {"order": "unmanaged", "held": True, "pending": ["memory"]}
    guests[5] |= {"nodes": [], "errors": ["no such parameter"]}
    place(guests[8])
    guests[8] |= {"order": "disabled"}
    for guest in guests[:5] + guests[6:]:
        guest["claim"] = {"trouble": "", "claim": {
            "state": "held", "owner": made_up.home_of(guest["resource"]), "resume_owed": False}}
        guest["nodes"][2] |= {"guest": {"activity": "unknown"}, "member": False, "trouble": "mute"}
        guest["remarks"] = [*guest["remarks"], "n3: offline or fenced; mute"]
    answer("status", guests, exit_code=1, errors="xvm: vm5 is misconfigured\n")
    browser.shows(f"{ROWS}:first-child", "vm0 SPLIT BRAIN n1, n2")
    for row in ("vm1 crashed n2 it has crashed on n2 Migrate Stop", "vm2 unknown Start Stop",
                "vm4 running edit pending held n1", "vm5 misconfigured no such parameter",
                "vm8 disabled Start"):
        browser.shows(ROWS, row)
    browser.shows("#nodes li", "n3 offline")
    same(browser.texts("[role=alert]"), ["xvm: vm5 is misconfigured"])
    browser.ask("document.querySelector('main').scrollTo(0, 0)")
    browser.picture("many")


def errors_take_one_line_and_pass(browser: Browser) -> None:
    answer("status", "", exit_code=1, errors=f"libvirt: noise\nxvm: {MARKUP}\nmore\n")
    browser.shows("[role=alert]", f"xvm: {MARKUP} (Shown: the state of ")
    answer("status", "[{")
    browser.shows("[role=alert]", "xvm status printed no valid JSON.")
    answer("status", [{}])
    browser.shows("[role=alert]", "Cannot show the answer of xvm")
    answer("status", made_up.situations(real))
    until("no error", lambda: not browser.texts("[role=alert]"))


def polls_do_not_overlap(_: Browser) -> None:
    held = hold("status")
    before = len(calls("status"))
    time.sleep(TWO_POLLS_S + 5)
    assert len(calls("status")) <= before + 1
    held.unlink()


def nothing_is_polled_while_hidden(browser: Browser) -> None:
    with browser.shell():
        browser.press("Accounts")
        browser.visible("iframe[name$='/users']")
        time.sleep(3)  # for a call that has just begun
        before = len(calls("status"))
        time.sleep(2 * TWO_POLLS_S)
        same(len(calls("status")), before)
        browser.press("High availability")
    until("a poll", lambda: len(calls("status")) > before)


def names_are_single_arguments_and_a_failure_is_told(browser: Browser) -> None:
    resource = RESOURCES[-1]
    answer("migrate-plan", outcome(warnings=[MARKUP], planned=[
        {"resource": resource, "action": "move", "node": "n1"}]))
    answer("migrate", outcome(error=f"no way: {MARKUP}"), exit_code=1, errors="xvm: no way\n")
    browser.press(f"Migrate {resource}")
    browser.shows("dialog .warning", MARKUP)
    browser.shows("dialog tr", f"{resource} stop, then start on n1")
    held = hold("migrate-plan")
    browser.select("dialog select", "n3")
    same(browser.texts("dialog [aria-disabled]"), ["Migrate"])  # that plan was for another node
    browser.expect_only_text()
    held.unlink()
    browser.confirm("Migrate")
    browser.shows("#activity .danger", f"failed xvm: no way: {MARKUP}")
    same(calls("migrate")[1:], [["migrate", "--dry-run", "--json", "--", resource, "n3"],
                                ["migrate", "--json", "--", resource, "n3"]])
    browser.press("Dismiss")


def a_drain_needs_consent_and_shows_its_progress(browser: Browser) -> None:
    plan = made_up.leave_plan("n1")
    answer("plan", plan, exit_code=3)
    answer("drain-plan", outcome(error="the drain would reboot vm496"), exit_code=1)
    browser.press("Drain n1")
    browser.shows("dialog [role=alert]", "xvm: the drain would reboot vm496")
    browser.shows("dialog tbody tr:first-child", f"vm496 is shut down, and boots on n2: {MARKUP}")
    same(browser.texts("dialog [aria-disabled]"), ["Drain"])
    browser.expect_only_text()
    browser.picture("many-plan")

    answer("drain-plan", outcome(planned=[
        {"resource": guest["resource"], "action": "migrate", "node": "n2"}
        for guest in plan["guests"]]))
    held = hold("drain")
    browser.confirm("Accept that guests are rebooted")
    browser.confirm("Drain")
    browser.shows("#activity", "0 of 125 guests")
    guests = made_up.situations(real)
    place(guests[0], "n2")
    guests[40]["copy"] = "37% copied"
    answer("status", guests)
    browser.shows("#activity", "1 of 125 guests vm40: migrating, 37% copied")
    same(browser.texts("#nodes [aria-disabled]"), ["Drain"])
    browser.picture("many-progress")

    stayed = {"resource": "vm40", "state": "held", "node": "n1", "problem": MARKUP}
    answer("drain", outcome(resources=[stayed], summary="NOT safe", needs_attention=True), 3)
    held.unlink()
    browser.shows("#activity .warning", f"needs attention NOT safe vm40: held on n1: {MARKUP}")
    same(calls("drain")[-1], ["drain", "--allow-reboot", "--json", "n1"])
    browser.press("Dismiss")


def the_check_puts_the_worst_first(browser: Browser) -> None:
    browser.shows("#survival.danger", "499 of 500")
    before = len(calls("check"))
    browser.press("Failover check")
    browser.shows("#verdict", "499 of 500 enabled guests")
    browser.shows("#verdict", "Not rehearsed: vm7.")
    same(browser.texts("#findings tbody tr"), [f"data-loss vm300 on n2 {MARKUP} echo '{MARKUP}'",
                                               "warning vm0 and 499 others the same for all"])
    same(browser.texts("#outlooks tbody tr")[0],
         "vm300 runs cannot start – of-a-later-version does not recover unknown")
    browser.choose_style("Dark")
    browser.picture("many-check")
    for count, name in enumerate(["Rehearse", "Check again"], start=before + 1):
        browser.press(name)
        until(name, lambda: len(calls("check")) == count)
    same([words[1] for words in calls("check")[before:]], ["--rehearse", "--json"])


def the_history_shows_short_outages(browser: Browser) -> None:
    answer("history", made_up.history(), exit_code=3)
    browser.press("History")
    browser.press("Show all 500 guests")
    browser.shows("#availability tr", "vm0 n1 n2 ≈ 99.987% ≈ 20 s 1")
    browser.shows(".warning", f"no answer from {NODES[3]}")
    same(browser.ask("[...document.querySelectorAll('.lane .down')]"
                     ".filter((bar) => bar.offsetWidth >= 3).length"), 500)
    browser.picture("many-history")
    assert browser.texts("#events tbody tr")[0].endswith("n1 was fenced")
    browser.press("Show older events")
    browser.shows("#events header", "the newest 200 of 501")
    browser.expect_only_text()
    browser.filter("vm123")
    same(browser.texts("tbody th"), ["vm123", "vm123"])
    browser.select("#availability select", "30d")
    until("30 days", lambda: calls("history")[-1] == ["history", "--since", "30d", "--json"])


def fits(browser: Browser) -> None:
    same(browser.ask("[...document.querySelectorAll('body, main, .table')]"
                     ".filter((e) => e.scrollWidth > e.clientWidth).length"), 0)


def a_migration_of_somebody_else_is_cancelled_with_enter(browser: Browser) -> None:
    guests = made_up.situations(real)
    guests[0]["copy"] = "37% copied"
    answer("jobs", {"jobs": [{"id": 1, "resource": "vm0", "goal": "migrate", "state": "moving",
                              "from": "n1", "to": "n2", "user": "bob", "time_ms": 0,
                              "reason": MARKUP}]})
    answer("status", guests)
    for name in "migrate-plan", "migrate":
        answer(name, outcome())
    browser.driver.refresh()
    browser.enter_page()
    browser.shows("#jobs tr", f"vm0 migrate from n1 to n2 moving bob, {MARKUP} Cancel migration")
    same(browser.texts("[aria-label='Migrate vm0']"), [])
    browser.press("Cancel migration vm0")
    browser.shows("dialog .plan", "No resource")
    browser.driver.switch_to.active_element.send_keys(Keys.ENTER)
    until("--cancel", lambda: calls("migrate")[-1] == ["migrate", "--cancel", "--json", "vm0"])
    browser.press("Dismiss")


def it_fits_a_phone(browser: Browser) -> None:
    browser.filter("")
    browser.resize(390, 800)
    fits(browser)
    browser.press("Overview")
    browser.shows(ROWS, "vm1 running")
    fits(browser)
    browser.picture("phone")


def the_first_guest_can_be_protected(browser: Browser) -> None:
    answer("status", "", exit_code=1, errors="xvm: no resource is known on this node\n")
    browser.shows("#guests", "Protect No guest is protected.")
    same(browser.texts("[role=alert]"), [])


if __name__ == "__main__":
    install_stand_in()
    try:
        with logged_in(pathlib.Path(sys.argv[1])) as opened:
            sys.exit(run_stories(opened, [
                five_hundred_guests_are_filtered,
                a_poll_keeps_the_focus_even_if_its_row_moves,
                an_unchanged_answer_changes_no_element,
                an_older_xvm_is_no_error,
                a_shutdown_that_hangs_is_forced_with_the_keyboard,
                a_verdict_does_not_outlive_a_change,
                rare_states_are_named,
                errors_take_one_line_and_pass,
                polls_do_not_overlap,
                nothing_is_polled_while_hidden,
                names_are_single_arguments_and_a_failure_is_told,
                a_drain_needs_consent_and_shows_its_progress,
                a_migration_of_somebody_else_is_cancelled_with_enter,
                the_check_puts_the_worst_first,
                the_history_shows_short_outages,
                it_fits_a_phone,
                the_first_guest_can_be_protected,
            ]))
    finally:
        on_node("rm", STAND_IN)
