"""ci/tests/torture/log_file.py: what a growing file got since the last look, in whole lines."""
import os

Told = tuple[float, str, str, str]  # by a cluster manager: second, verb, guest, node


class LogFile:
    def __init__(self, path: str) -> None:
        self.path, self.offset = path, 0

    def news(self) -> str:
        try:
            with open(self.path, "rb") as file:
                if file.seek(0, os.SEEK_END) < self.offset:  # it was rotated
                    self.offset = 0
                file.seek(self.offset)
                text = file.read()
        except OSError:
            return ""
        text = text[:text.rfind(b"\n") + 1]
        self.offset += len(text)
        return text.decode(errors="replace")
