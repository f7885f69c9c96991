#!/usr/bin/python3
"""ci/cluster/writes_test.py: the witness notices each kind of loss, and nothing else."""
import itertools
import unittest

from writes import Writes


def wrote(name, *numbers):
    return "".join(f"[web {name * 8} up=2.00] wrote record {n}\r\r\n" for n in numbers)


def boot(name, found, last):
    return (f"[web {name * 8} up=1.00] found {found} records\r\r\n"
            + wrote(name, *range(found + 1, last + 1)))


class Witness(unittest.TestCase):
    def loss(self, *consoles):
        """In whatever order the consoles are read."""
        verdicts = set()
        for order in itertools.permutations(enumerate(consoles, 1)):
            writes = Writes()
            for number, console in order:
                writes.read(f"n{number}", console)
            verdicts.add(writes.loss())
        self.assertEqual(len(verdicts), 1)
        return verdicts.pop()

    def test_a_migration_and_a_failover_lose_nothing(self):
        self.assertIsNone(self.loss(boot("a", 0, 3), wrote("a", 5, 6), boot("b", 6, 9)))

    def test_a_write_may_arrive_without_its_acknowledgement(self):
        self.assertIsNone(self.loss(boot("a", 0, 3), boot("b", 4, 9)))

    def test_a_boot_may_end_before_it_writes(self):
        self.assertIsNone(self.loss(boot("a", 0, 3), boot("b", 3, 3), boot("c", 3, 5)))

    def test_one_missing_write_is_noticed(self):
        self.assertEqual(self.loss(boot("a", 0, 3), wrote("a", 4), boot("b", 3, 4)),
                         "acknowledged writes are missing: boot aaaaaaaa on n1 found 0 records and "
                         "wrote 1 to 4, but boot bbbbbbbb on n3 found 3 records and wrote 4 to 4")

    def test_an_empty_disk_is_noticed(self):
        self.assertTrue(self.loss(boot("a", 0, 3), boot("b", 3, 5), boot("c", 0, 1)))

    def test_a_loss_is_noticed_without_the_first_line_of_a_boot(self):
        self.assertTrue(self.loss(boot("a", 0, 5), wrote("b", 3)))

    def test_a_torn_line_is_not_a_write(self):
        torn = wrote("b", 12)[:-4]
        self.assertIsNone(self.loss(boot("a", 0, 9), boot("b", 9, 11) + torn))
        self.assertIsNone(self.loss(boot("a", 0, 9), boot("b", 9, 11) + torn + boot("c", 12, 13)))


if __name__ == "__main__":
    unittest.main()
