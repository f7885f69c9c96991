#!/usr/bin/python3
"""Does a comparison come to every round that it promises, whatever its seed?"""
import unittest

from round_order import MIGRATING, REFUSAL, kind_of, lineup_of
from rounds import KINDS


class RoundOrder(unittest.TestCase):
    def test_nine_rounds_have_a_refusal_for_each_lineup(self) -> None:
        for seed in range(20):
            self.assertCountEqual([lineup_of(seed, number, list(KINDS)) for number in range(1, 10)
                                   if kind_of(seed, number, list(KINDS)) == REFUSAL], MIGRATING)

    def test_no_other_kind_comes_again_before_all_have_come(self) -> None:
        kinds = [kind_of(1, number, list(KINDS)) for number in range(1, 2 * len(KINDS))]
        others = [kind for kind in kinds if kind != REFUSAL][:len(KINDS) - 1]
        self.assertCountEqual([*others, REFUSAL], KINDS)

    def test_only_the_wanted_kinds(self) -> None:
        for kinds in ([REFUSAL], ["drain", "move"]):
            self.assertEqual({kind_of(1, number, kinds) for number in range(1, 9)}, set(kinds))


if __name__ == "__main__":
    unittest.main()
