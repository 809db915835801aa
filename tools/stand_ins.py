"""Compare the stand-ins of archlint/knowledge/modules with the real modules of the Terraform registry.

    python tools/stand_ins.py FOLDER [WORD...] [--record]

FOLDER has a git clone of each module, as `owner+name`; the tool names those that it misses. archlint reads the calls of
tools/stand_ins.yaml twice: by the stand-in, and with the real module where `terraform init` would put it. Terraform
does not run. Exit code 1 means that a draft or a finding differs, and the file does not say why.
With WORDs, only the sources that have one of them are compared.
"""

from __future__ import annotations

import argparse
import datetime
import io
import json
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import chdir, redirect_stderr
from pathlib import Path
from typing import Any

import yaml

from archlint.cli.main import main as archlint
from archlint.engine.exit_codes import INTERNAL

CALLS = Path(__file__).with_suffix(".yaml")
STAND_INS = Path(__file__).resolve().parent.parent / "archlint" / "knowledge" / "modules"
_SECTIONS = ("services", "datastores", "caches", "brokers", "networks", "externals", "jobs")
_HEADING = re.compile(r"\A# as of .*\n(?:#   .*\n)*")

Facts = dict[str, str]


def repository_of(source: str) -> str:
    """The registry prescribes the name of the repository."""
    owner, name, provider = source.partition("//")[0].split("/")
    return f"{owner}/terraform-{provider}-{name}"


def clone_of(source: str, folder: Path) -> Path | None:
    wanted = repository_of(source).replace("/", "+").lower()
    clone = next((child for child in folder.iterdir() if child.name.lower() == wanted), None)
    return clone / "repo" if clone and (clone / "repo" / "HEAD").is_file() else clone


def git(clone: Path, *words: str) -> bytes:
    return subprocess.check_output(["git", "-C", str(clone), *words], stderr=subprocess.DEVNULL)


def root_module(source: str, entry: Mapping[str, Any]) -> str:
    """Each call has the inputs of `always`, in which NAME is its label, and its own."""
    calls = (
        f'module "{label}" {{\nsource = "{source}"\n{entry.get("always", "")}\n{inputs or ""}\n}}\n'.replace(
            "NAME", label
        )
        for label, inputs in entry["calls"].items()
    )
    return "".join(calls) + str(entry.get("beside", ""))


def install(root: Path, source: str, entry: Mapping[str, Any], clone: Path) -> None:
    modules = root / ".terraform" / "modules"
    with tarfile.open(fileobj=io.BytesIO(git(clone, "archive", entry.get("commit", "HEAD"), "*.tf"))) as tar:
        tar.extractall(modules / "real", [member for member in tar if member.isfile()], filter="data")
    folder = f".terraform/modules/real/{source.partition('//')[2]}".rstrip("/")
    records = [{"Key": label, "Source": source, "Dir": folder} for label in entry["calls"]]
    (modules / "modules.json").write_text(json.dumps({"Modules": records}), encoding="utf-8")


def report_of(root: Path, *arguments: str) -> dict[str, Any]:
    output = root.with_name("report.json")
    output.unlink(missing_ok=True)
    with chdir(root), redirect_stderr(io.StringIO()) as notes:
        code = archlint([*arguments, "--format", "json", "--output", str(output)])
    if code == INTERNAL:
        sys.exit(notes.getvalue())
    return dict(json.loads(output.read_text(encoding="utf-8"))) if output.exists() else {}


def facts_of(root: Path, other_names: Sequence[str] = ()) -> tuple[Facts, list[str]]:
    """Each drafted value and each finding by its route, and the components in the order of their calls.

    Names follow the labels of resources, which differ. So components take those of `other_names`, by their order.
    """
    imported = report_of(root, "import", "auto", ".")
    drafted = {section: (imported.get("manifest") or {}).get(section) or {} for section in _SECTIONS}
    lines = {origin["path"]: origin["line"] for origin in imported.get("origins", ())}
    places = (
        (lines.get(f"{section}.{name}", 0), len(name), name) for section, named in drafted.items() for name in named
    )
    names = [name for *_, name in sorted(places)]
    report = report_of(root, "check", "--from", "auto", ".", "--objective", "99.9%", "--no-cache")
    facts = {route: str(value) for section, named in drafted.items() for route, value in _leaves(section, named)}
    for found in report.get("findings", ()):  # what rests on a stand-in is never an error
        facts[f"{found['path']} {found['code']}".replace('"', "")] = found["severity"].replace("error", "warning")
    own, others = (
        [name for name in side if name not in other] for side, other in ((names, other_names), (other_names, names))
    )
    renamed = dict(zip(own, others, strict=False))
    pattern = re.compile(rf"(?<![\w-])(?:{'|'.join(map(re.escape, renamed)) or '(?!)'})(?![\w-])")

    def spelled(text: str) -> str:
        return pattern.sub(lambda found: renamed[found[0]], text)

    return {spelled(route): spelled(value) for route, value in facts.items()}, names


def _leaves(route: str, value: object) -> Iterator[tuple[str, object]]:
    if not isinstance(value, dict):
        yield route, value
        return
    for key, inner in value.items():
        if key != "origins":
            yield from _leaves(f"{route}.{key}", inner)


def compared(source: str, entry: Mapping[str, Any], clone: Path) -> Iterator[str]:
    """A line for each difference."""
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch, "production")
        root.mkdir()
        (root / "main.tf").write_text(root_module(source, entry), encoding="utf-8")
        ours, names = facts_of(root)
        install(root, source, entry, clone)
        real, _ = facts_of(root, names)
    if not real:
        yield "nothing is drafted from the real module"
    for route in sorted({*ours, *real}):
        if ours.get(route) != real.get(route):
            yield f"{route}: {ours.get(route, 'nothing')}, real: {real.get(route, 'nothing')}"


def unexplained(lines: Sequence[str], reasons: Mapping[str, str]) -> list[str]:
    """`reasons` are by a pattern of the lines that they explain."""
    left = [line for line in lines if not any(re.search(pattern, line) for pattern in reasons)]
    unused = [pattern for pattern in reasons if not any(re.search(pattern, line) for line in lines)]
    return left + [f"`{pattern}` explains nothing any more" for pattern in unused]


def record(file: Path, commits: Mapping[str, str]) -> None:
    """Write today's date, and the commit of each module that the file stands in for."""
    text = _HEADING.sub("", file.read_text(encoding="utf-8"))
    if own := sorted({f"#   {commit}" for source, commit in commits.items() if f'"{source}"' in text}):
        heading = f"# as of {datetime.date.today()}, compared by tools/stand_ins.py with\n"
        file.write_text(heading + "".join(own) + text, encoding="utf-8")


def commit_of(source: str, entry: Mapping[str, Any], clone: Path) -> str:
    commit = git(clone, "log", "-1", "--format=%h of %cs", entry.get("commit", "HEAD")).decode()
    return f"{repository_of(source)}@{commit}"


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("words", nargs="*")
    parser.add_argument("--record", action="store_true", help="if all agree, write the date and the commits")
    given = parser.parse_args(arguments)
    if not given.folder.is_dir() or (given.record and given.words):
        parser.error("name a folder of clones; --record compares all modules")
    entries = yaml.safe_load(CALLS.read_text(encoding="utf-8"))
    sources = [source for source in entries if any(word in source for word in given.words or [""])]
    clones = {source: clone for source in sources if (clone := clone_of(source, given.folder.resolve()))}
    differing = 0
    for source in sources:
        lines = [f"no clone of github.com/{repository_of(source)}"]
        if source in clones:
            found = list(compared(source, entries[source], clones[source]))
            lines = unexplained(found, entries[source].get("explained", {}))
        if lines:
            differing += 1
            print(source, *lines, sep="\n  ", flush=True)
    print(f"{differing} of {len(sources)} modules differ")
    if given.record and not differing:
        commits = {source: commit_of(source, entries[source], clone) for source, clone in clones.items()}
        for file in STAND_INS.glob("*.hcl"):
            record(file, commits)
    return int(bool(differing))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
