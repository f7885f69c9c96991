#!/usr/bin/python3
"""Would the witnesses of a torture notice? Each test plants what must not happen."""
import os
import tempfile
import unittest

import plan
from history import History, ticks_in
from log_file import LogFile


class OneHistory(unittest.TestCase):
    def told(self, *ticks):
        history = History()
        return [wrong for wrong in (history.tick(*tick) for tick in ticks) if wrong]

    def test_a_guest_that_moves_there_and_back_is_one(self):
        self.assertEqual(self.told((1, "n1", "a", 1), (2, "n2", "a", 2), (3, "n1", "a", 3)), [])

    def test_a_guest_that_boots_anew_is_one(self):
        self.assertEqual(self.told((1, "n1", "a", 1), (2, "n2", "b", 0), (3, "n2", "b", 1)), [])

    def test_a_copy_that_goes_on_behind_another_is_found(self):
        self.assertEqual(self.told((1, "n1", "a", 1), (2, "n2", "a", 2), (3, "n1", "a", 2)),
                         ["boot a printed tick 2 on n2 and on n1"])

    def test_a_second_boot_beside_the_first_is_found(self):
        self.assertEqual(self.told((1, "n1", "a", 1), (2, "n2", "b", 0), (3, "n1", "a", 2)),
                         ["boot a goes on on n1 although boot b had begun elsewhere"])

    def test_what_one_look_read_has_no_order(self):
        self.assertEqual(self.told((1, "n1", "a", 1), (2, "n2", "b", 0), (2, "n1", "a", 2)), [])


class ConsoleLog(unittest.TestCase):
    def test_torn_lines_are_no_ticks(self):
        with tempfile.TemporaryDirectory() as folder:
            path = os.path.join(folder, "console")
            console = LogFile(path)
            self.assertEqual(ticks_in(console.news()), [])
            with open(path, "ab") as file:
                file.write(b"[web 2b7049af up=1.50] tick 3\r\r\n[web 2b7049af up=2.0")
            self.assertEqual(ticks_in(console.news()), [("2b7049af", 3)])
            with open(path, "ab") as file:
                file.write(b"0] tick 4\r\r\n[web 2b7049af up=2.50] tick 1[web 2b7049af up=9.00] "
                           b"tick 12\r\r\n")
            self.assertEqual(ticks_in(console.news()), [("2b7049af", 4)])


class Plan(unittest.TestCase):
    def test_a_seed_means_one_plan_that_can_be_written_down(self):
        nodes, guests = ["n1", "n2", "n3"], ["web", "db"]
        for engine in ("pacemaker", "gds"):
            steps = plan.storm(17, 1, nodes, guests, engine)
            self.assertEqual(steps, plan.storm(17, 1, nodes, guests, engine))
            self.assertNotEqual(steps, plan.storm(17, 2, nodes, guests, engine))
            self.assertNotEqual(steps, plan.storm(18, 1, nodes, guests, engine))

    def test_what_was_done_is_a_scenario_that_gives_the_same_steps(self):
        done = [(0.5, "freeze n2"), (2.25, "thaw n2")]
        text = plan.to_scenario("storm 1", "gds", ["n1", "n2"], ["web"], done)
        self.assertIn("\nstorm: yes\n", text)
        self.assertIn("\nat 5.0 s: freeze n2\n", text)
        self.assertEqual(plan.from_scenario(text), [(0.5, "freeze n2"), (1.75, "thaw n2")])

    def test_an_announced_change_is_finished_in_the_scenario_and_done_once(self):
        done = [(0.5, "announce blockcopy of web on n1")]
        text = plan.to_scenario("storm 1", "gds", ["n1", "n2"], ["web"], done)
        self.assertIn("\nat 5.0 s: finish change of web on n1\n", text)
        self.assertEqual(plan.from_scenario(text), done)


if __name__ == "__main__":
    unittest.main()
