#!/usr/bin/python3
"""Would the judges of harm notice it, and only it?"""
import unittest

from harms import FencingJudge, LoopJudge, StorageJudge


def line(text: str, second: float = 0) -> str:
    return f"Mar  1 10:{second // 60:02.0f}:{second % 60:06.3f} n1 {text}\n"


def action(resource: str, name: str) -> str:
    return line(f"pacemaker-execd [678] info: executing - rsc:{resource} action:{name} call_id:13")


def fencing(reason: str) -> str:
    return line(f"pacemaker-schedulerd[661] warning: Cluster node n2 will be fenced: {reason}")


class Storage(unittest.TestCase):
    def test_a_stop_under_a_guest(self) -> None:
        self.assertEqual(StorageJudge().look(action("images", "stop"), {"db"}),
                         "the storage was stopped under db")

    def test_a_guest_that_is_killed_between_two_looks(self) -> None:
        judge = StorageJudge()
        judge.look("", {"db"})
        kill = ("Mar  1 10:00:00  Filesystem(images)[806]:    INFO: sending signal TERM to: "
                "root 1 /usr/bin/qemu-system-x86_64\n")
        self.assertIsNotNone(judge.look(action("images", "stop") + kill, set()))

    def test_a_guest_that_leaves_and_returns_in_order(self) -> None:
        judge = StorageJudge()
        self.assertIsNone(judge.look(action("vd-images", "stop"), {"db"}))
        self.assertIsNone(judge.look(action("images", "stop"), set()))
        self.assertIsNone(judge.look(action("images", "start"), {"db"}))


class Loop(unittest.TestCase):
    def verdict(self, period_s: float) -> str | None:
        return LoopJudge().look("".join(line(f"notice: Calculated transition {n}", n * period_s)
                                        for n in range(500)))

    def test_a_loop(self) -> None:
        self.assertIsNotNone(self.verdict(0.25))

    def test_a_busy_cluster(self) -> None:
        self.assertIsNone(self.verdict(1))


class Fencing(unittest.TestCase):
    def test_a_fault_excuses_a_guest_but_no_unmount(self) -> None:
        judge = FencingJudge(["db"])
        self.assertIsNotNone(judge.look(fencing("db failed there")))
        judge.faulty_nodes.add("n2")
        self.assertIsNone(judge.look(fencing("db failed there")))
        self.assertIsNotNone(judge.look(fencing("images:1 failed there")))

    def test_other_reasons(self) -> None:
        for reason in ("peer is no longer part of the cluster", "vd-db failed there"):
            self.assertIsNone(FencingJudge(["db"]).look(fencing(reason)))


if __name__ == "__main__":
    unittest.main()
