#!/usr/bin/env python3
"""answer_prompts.py PASSWORD_FILE CMD...: runs CMD on a terminal and answers ssh's prompts."""
import os
import pty
import sys


def main() -> int:
    with open(sys.argv[1], "rb") as file:
        answers = {b"[fingerprint])? ": b"yes\n", b"password: ": file.read()}
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp(sys.argv[2], sys.argv[2:])
    seen = b""
    try:
        while chunk := os.read(terminal, 4096):
            seen += chunk
            for prompt, answer in answers.items():
                if seen.endswith(prompt):
                    os.write(terminal, answer)
    except OSError:  # the command has closed the terminal
        pass
    sys.stdout.buffer.write(seen)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


if __name__ == "__main__":
    sys.exit(main())
