"""What a long test depends on: the files, their digests, and a copy of them to run it in."""
import functools
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess

from declaration import CHECKOUT, LongTest

MANUAL = CHECKOUT / "docs" / "manual"
# A package also holds the manual. What else it is made of is declared beside it.
PACKAGES = (".deb", ".rpm")
# Of a declared directory: C++ counts through its programs, and a test only for itself.
NOT_AN_INPUT = re.compile(r"\.[ch]pp$|_test\.\w+$|^CMakeLists\.txt$|^README\.md$")

Digests = dict[str, str]  # by path from the root of the checkout


def output_of(*command: str) -> str:
    return subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False).stdout


@functools.cache
def files_below(directory: pathlib.Path) -> list[pathlib.Path]:
    if directory.is_relative_to(CHECKOUT / "build"):
        return sorted(directory.iterdir())
    names = output_of("git", "ls-files", "-z", "-co", "--exclude-standard", str(directory))
    files = [CHECKOUT / name for name in names.split("\0") if name]
    return [file for file in files if file.exists() and not NOT_AN_INPUT.search(file.name)]


@functools.cache
def own_libraries(program: pathlib.Path) -> list[pathlib.Path]:
    """The sanitizers' build links the project's libraries dynamically."""
    paths = map(pathlib.Path, re.findall(r"=> (/.*) \(0x", output_of("ldd", str(program))))
    return [path for path in paths if path.is_relative_to(CHECKOUT)]


def files_of(test: LongTest) -> list[pathlib.Path]:
    files = set()
    for path in test.inputs:
        files.update(files_below(path) if path.is_dir() else [path])
        if path.is_relative_to(test.build) and path.is_file():
            files.update(own_libraries(path))
    return sorted(files)


def commands_of_page(page: str, with_inline: bool) -> str:
    """A page of the manual without its prose: the code blocks, each below its heading."""
    kept: list[str] = []
    heading: list[str] = []
    prose = []
    is_inside = False
    for line in page.splitlines():
        if line.startswith("```"):
            is_inside = not is_inside
            kept += [*heading, line]
            heading = []
        elif is_inside:
            kept.append(line)
        elif line.startswith("#"):
            heading = [line]
        else:
            prose.append(line)
    if with_inline:
        kept += sorted({f"`{code}`" for code in " ".join(prose).split("`")[1::2]})
    return "\n".join(kept) + "\n"


def excerpt(test: LongTest, file: pathlib.Path) -> bytes | None:
    """What the test gets instead of the file; None: the file itself."""
    if file.parent != MANUAL:
        return None
    page = file.read_text(encoding="utf-8")
    return commands_of_page(page, "inline-commands" in test.labels).encode()


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:24]


@functools.cache
def digest_of_file(file: pathlib.Path, _written_ns: int) -> str:
    return digest(file.read_bytes() + (b"x" if os.access(file, os.X_OK) else b"-"))


def digest_of_input(test: LongTest, file: pathlib.Path) -> str:
    if file.is_symlink():
        return os.readlink(file)
    if not file.exists():
        return "missing"
    part = excerpt(test, file)
    return digest_of_file(file, file.stat().st_mtime_ns) if part is None else digest(part)


@functools.cache
def installed_versions(package_list: pathlib.Path) -> str:
    names = re.findall(r"(?m)^[a-z0-9]\S*", package_list.read_text(encoding="utf-8"))
    return digest(output_of("dpkg-query", "--show", *names).encode())


def digests_of(test: LongTest) -> Digests:
    call = json.dumps([test.command, test.environment]).replace(str(CHECKOUT), "")
    digests = {"its command": digest(call.encode())}
    for file in files_of(test):
        name = str(file.relative_to(CHECKOUT))
        if file.suffix not in PACKAGES:
            digests[name] = digest_of_input(test, file)
        if file.name == "packages":  # a lab runs libvirt, QEMU and Pacemaker of this machine
            digests[f"the packages of {name}"] = installed_versions(file)
    return digests


def copy_inputs(test: LongTest, to: pathlib.Path, copies: dict[pathlib.Path, pathlib.Path]) -> None:
    """Files that are among the `copies` for other tests are linked."""
    for file in files_of(test):
        copy = to / file.relative_to(CHECKOUT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if (part := excerpt(test, file)) is not None:
            copy.write_bytes(part)
        elif file in copies:
            os.link(copies[file], copy, follow_symlinks=False)
        else:
            copies[file] = shutil.copy2(file, copy, follow_symlinks=False)
