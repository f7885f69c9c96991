#!/usr/bin/python3
"""Would the torture notice a history or a status that hides an outage, or invents one?"""
import json
import unittest
from dataclasses import replace

from told_history import Facts, ToldHistory
from told_status import must_be_reported

WELL = Facts("n1", [("n1", -1, 300)], [*range(300)])
# It dies at 100, and boots from 130 to 200.
REBOOTED = Facts("n1", [("n1", -1, 100), ("n1", 130, 300)], [*range(101), *range(200, 300)])


def untruths(facts: Facts, from_s: int = 0, to_s: int = 0, state: str = "down") -> str:
    periods = [{"resource": "web", "node": "n1", "state": word, "from_ms": a * 1000,
                "to_ms": b * 1000}
               for word, a, b in (("running", 0, from_s), (state, from_s, to_s),
                                  ("running", to_s, 300))]
    told = ToldHistory(json.dumps({"events": [], "periods": periods}), "web")
    return "\n".join(told.untruths(facts))


class Downtime(unittest.TestCase):
    def test_an_outage_counts_until_the_boot_begins(self) -> None:
        self.assertEqual(untruths(REBOOTED, 101, 131), "")
        self.assertIn("20 s are not counted", untruths(REBOOTED, 120, 131))

    def test_only_a_disabled_guest_is_stopped(self) -> None:
        self.assertIn("not counted", untruths(REBOOTED, 100, 130, "stopped"))
        self.assertEqual(untruths(replace(REBOOTED, disabled=[(95, 125)]), 100, 130, "stopped"), "")

    def test_only_a_short_freeze_may_be_missed(self) -> None:
        self.assertEqual(untruths(replace(WELL, ticks=[*range(100), *range(130, 300)])), "")
        self.assertIn("not counted", untruths(replace(WELL, ticks=[*range(100), *range(150, 300)])))

    def test_a_guest_that_ticks_is_down_only_while_it_is_cut_off(self) -> None:
        cut_off = replace(WELL, impaired=[(100, 130)])
        self.assertEqual(untruths(cut_off, 102, 133), "")
        self.assertIn("not counted", untruths(cut_off))
        self.assertIn("it ticked", untruths(cut_off, 102, 160))
        self.assertIn("it ticked", untruths(WELL, 102, 133))


class Status(unittest.TestCase):
    def test_a_guest_without_an_emulator_is_reported_soon(self) -> None:
        self.assertFalse(must_be_reported(100, [("n1", 0, 100)], (103, 110)))
        self.assertTrue(must_be_reported(100, [("n1", 0, 100)], (106, 107)))

    def test_a_frozen_one_later(self) -> None:
        self.assertFalse(must_be_reported(100, [("n1", 0, 131)], (130, 131)))
        self.assertTrue(must_be_reported(100, [("n1", 0, 161)], (160, 161)))

    def test_one_that_boots_or_ticks_before_the_answer_need_not_be(self) -> None:
        self.assertFalse(must_be_reported(100, [("n1", 0, 100), ("n2", 201, 202)], (200, 202)))
        self.assertFalse(must_be_reported(201, [("n1", 0, 202)], (200, 202)))


if __name__ == "__main__":
    unittest.main()
