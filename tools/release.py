"""Build a release into dist/: `python tools/release.py [--tag v1.2.3]`, or `make release`. It publishes nothing.

The sdist is built from what git knows, and the wheel from the sdist. The wheel is installed outside the checkout, and
must run the examples of README.md. dist/ gets both, the notes of the changelog, and checksums, if all checks pass.
"""

from __future__ import annotations

import argparse
import hashlib
import re
import runpy
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
VERSION: str = runpy.run_path(str(ROOT / "archlint" / "version.py"))["VERSION"]
FOLDERS = {"archlint": "archlint", "checks": "archlint/checks", "schemas": "archlint/schemas"}
"""Where the wheel has each folder of the sources."""
COMMANDS = {
    "check examples/payments": 1,
    "graph examples/payments -o payments.svg": 0,
    "explain PRM070": 0,
    "explain datastores": 0,
    "init --live examples/notes": 0,
}
"""Commands of README.md and the guide whose output is not compared, each with its exit code."""


class ReleaseError(Exception):
    """Why these sources give no release."""


def notes_of(changelog: str, version: str, tag: str | None) -> str:
    """Return the changelog's section of the version. Without a tag, the unreleased changes come first."""
    if tag is not None and tag != f"v{version}":
        raise ReleaseError(f"the tag is {tag}, but archlint/version.py has {version}")
    for title in (version,) if tag else ("Unreleased", version):
        section = re.search(rf"^## \[{re.escape(title)}\][^\n]*\n(.*?)(?=^## |\Z)", changelog, re.MULTILINE | re.DOTALL)
        if section and section[1].strip():
            return f"# archlint {version}\n\n{section[1].strip()}\n"
    raise ReleaseError(f"CHANGELOG.md has no notes under `## [{version}]`: rename `## [Unreleased]`")


def check_tagged_commit(root: Path, tag: str) -> None:
    """Raise ReleaseError unless the working tree is exactly the tagged commit."""
    if tag not in _run("git", "tag", "--points-at", "HEAD", cwd=root).split():
        raise ReleaseError(f"HEAD does not have the tag {tag}")
    if changes := _run("git", "status", "--porcelain", cwd=root):
        raise ReleaseError(f"the working tree differs from {tag}:\n{changes}")


def check_contents(wheel: Path, sources: Path) -> None:
    """Raise ReleaseError if a file of the package is not in the wheel."""
    with zipfile.ZipFile(wheel) as archive:
        packed = set(archive.namelist())
    for folder, installed in FOLDERS.items():
        for file in filter(Path.is_file, (sources / folder).rglob("*")):
            name = f"{installed}/{file.relative_to(sources / folder).as_posix()}"
            if name not in packed:
                raise ReleaseError(f"{wheel.name} does not have {name}: see .gitignore and pyproject.toml")


def install(requirement: str, folder: Path) -> Path:
    """Install archlint into a new environment, and return its command."""
    _run(sys.executable, "-m", "venv", "--without-pip", folder)
    scripts = Path(sysconfig.get_path("scripts", "venv", {"base": str(folder)}))
    _run(sys.executable, "-m", "pip", "--python", folder, "install", requirement)
    return scripts / "archlint"


def check_examples(archlint: Path, sources: Path, folder: Path) -> None:
    """Raise ReleaseError unless this archlint runs the examples as README.md shows them. They run in `folder`."""
    for name in ("examples", "tools"):
        shutil.copytree(sources / name, folder / name)
    readme = (sources / "README.md").read_text(encoding="utf-8")
    if runpy.run_path(str(folder / "tools" / "readme.py"))["refreshed"](readme, str(archlint)) != readme:
        raise ReleaseError("the installed archlint does not print what README.md shows: run tools/readme.py")
    for command, code in COMMANDS.items():
        _run(archlint, *command.split(), cwd=folder, code=code)


def build(root: Path, out: Path, tag: str | None) -> list[Path]:
    """Build and check a release, and return its files in `out`. Raises ReleaseError."""
    notes = notes_of((root / "CHANGELOG.md").read_text(encoding="utf-8"), VERSION, tag)
    if tag is not None:
        check_tagged_commit(root, tag)
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        sources = work / "sources"
        built = work / "built"
        runpy.run_path(str(root / "tools" / "wheel.py"))["copy_sources"](root, sources)
        _run(sys.executable, "-m", "build", "--outdir", built, sources, cwd=work)
        packages = sorted(built.iterdir())
        _run(sys.executable, "-m", "twine", "check", "--strict", *packages, cwd=work)
        (wheel,) = built.glob("*.whl")
        check_contents(wheel, sources)
        check_examples(install(str(wheel), work / "environment"), sources, work / "user")
        sums = "".join(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in packages)
        (built / "SHA256SUMS").write_text(sums, encoding="utf-8", newline="\n")
        (built / "NOTES.md").write_text(notes, encoding="utf-8", newline="\n")
        shutil.copytree(built, out, dirs_exist_ok=True)
        return [out / file.name for file in sorted(built.iterdir())]


def _run(*command: str | Path, cwd: Path | None = None, code: int = 0) -> str:
    """Return the output of a command. Raises ReleaseError with that output for any other exit code than `code`."""
    process = subprocess.run(command, cwd=cwd, capture_output=True, encoding="utf-8", errors="replace")
    if process.returncode != code:
        words = " ".join(map(str, command))
        raise ReleaseError(f"`{words}` ends with {process.returncode}:\n{process.stdout}{process.stderr}")
    return process.stdout


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tag", help="the tag of HEAD; it must match the version and the changelog")
    parser.add_argument("--out", type=Path, default=ROOT / "dist", help="the folder for the files; default: dist")
    options = parser.parse_args()
    try:
        print(*build(ROOT, options.out, options.tag or None), sep="\n")
    except ReleaseError as error:
        sys.exit(f"no release: {error}")


if __name__ == "__main__":
    main()
