"""stand_in_xvm.py FOLDER WORD...: an xvm that answers from files, and logs its calls.

FOLDER/COMMAND.json, or COMMAND-plan.json with --dry-run, has "output", "errors" and "exit_code".
The answer is held back while FOLDER/COMMAND.held exists. Without one, the command is unknown.
"""
import json
import pathlib
import sys
import time

folder, words = pathlib.Path(sys.argv[1]), sys.argv[2:]
name = words[0] + "-plan" * ("--dry-run" in words)
with open(folder / "calls", "a", encoding="utf-8") as calls:
    print(json.dumps(words), file=calls)
while (folder / f"{name}.held").exists():
    time.sleep(0.1)
if not (folder / f"{name}.json").exists():
    print(f"xvm: unknown command {words[0]}", file=sys.stderr)
    sys.exit(2)
answer = json.loads((folder / f"{name}.json").read_text(encoding="utf-8"))
sys.stdout.write(answer["output"])
sys.stderr.write(answer["errors"])
sys.exit(answer["exit_code"])
