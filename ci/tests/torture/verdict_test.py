#!/usr/bin/python3
"""Would a comparison notice that our guest fared worse, and only then?"""
import itertools
import tempfile
import unittest

from consoles import Consoles
from verdict import Fate, Verdict, fate_of, judge


class Verdicts(unittest.TestCase):
    def test_fates(self) -> None:
        self.assertEqual(fate_of("a", "a"), Fate.KEPT)
        self.assertEqual(fate_of("a", "b"), Fate.BOOTED)
        self.assertEqual(fate_of(None, "b"), Fate.BOOTED)
        self.assertEqual(fate_of("a", None), Fate.DOWN)
        self.assertEqual(fate_of(None, None), Fate.DOWN)

    def table(self, is_fair: bool) -> list[str]:
        """A row for each fate of ours, a column for each of theirs: kept, booted, down."""
        return [" ".join(judge(ours, theirs, is_fair=is_fair).value for theirs in Fate)
                for ours in Fate]

    def test_the_same_fault(self) -> None:
        self.assertEqual(self.table(True),
                         ["same better better", "worse same better", "worse worse same"])

    def test_a_fault_of_one_guest_excuses_only_a_boot(self) -> None:
        self.assertEqual(self.table(False),
                         ["same void better", "void same better", "worse worse same"])

    def test_nothing_excuses_running_twice(self) -> None:
        for ours, theirs, is_fair in itertools.product(Fate, Fate, (True, False)):
            self.assertEqual(judge(ours, theirs, True, is_fair), Verdict.WORSE)


class FreshTicks(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)
        self.consoles = Consoles({("web", node): f"{self.folder.name}/{node}"
                                  for node in ("n1", "n2")})

    def tick(self, node: str, boot: str, *numbers: int, mode: str = "a") -> None:
        with open(f"{self.folder.name}/{node}", mode, encoding="ascii") as file:
            file.writelines(f"[web {boot * 8} up=1.00] tick {number}\r\n" for number in numbers)

    def test_old_ticks_do_not_show_that_a_guest_runs(self) -> None:
        self.tick("n1", "a", 20, 21, 22)
        self.consoles.mark()
        self.tick("n1", "a", 23)
        self.assertIsNone(self.consoles.boot("web"))
        self.tick("n2", "a", 24)
        self.assertEqual(self.consoles.boot("web"), "aaaaaaaa")
        self.assertIsNone(self.consoles.ran_twice("web"))

    def test_a_new_boot_counts_when_it_can_be_migrated(self) -> None:
        self.tick("n1", "a", 20, 21)
        self.tick("n1", "b", 0, 1)
        self.assertIsNone(self.consoles.boot("web"))
        self.tick("n1", "b", *range(2, 11))
        self.assertEqual(self.consoles.boot("web"), "bbbbbbbb")

    def test_a_rotated_console_is_read_from_its_beginning(self) -> None:
        self.tick("n1", "a", *range(20))
        self.consoles.mark()
        self.tick("n1", "a", 20, 21, mode="w")
        self.assertEqual(self.consoles.boot("web"), "aaaaaaaa")

    def test_an_old_boot_that_goes_on_beside_a_new_one_runs_twice(self) -> None:
        for node, boot, number in (("n1", "a", 20), ("n2", "b", 0), ("n1", "a", 21)):
            self.tick(node, boot, number)
            self.consoles.look()
        self.assertIsNotNone(self.consoles.ran_twice("web"))


if __name__ == "__main__":
    unittest.main()
