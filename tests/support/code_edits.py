"""Runs the verifier on programs in memory."""

from __future__ import annotations

from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import extent_of
from archlint.source_code.readers.guards import read_guards
from archlint.source_code.readers.keys import read_keys, read_unclear_keys
from archlint.source_code.readers.numbers import NumberReader
from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.verifier import CodeQuery, Verifier

READERS = {"key": (read_keys, read_guards, read_unclear_keys), "guard": (read_guards, read_keys)}


def timeout_readers(seconds: float) -> tuple:
    return (NumberReader(seconds, is_duration=True, signs=("timeout", "deadline"), may_differ=True),)


def codebase(files: dict[str, str]) -> Codebase:
    def paths_in(folder: str) -> list[str]:
        prefix = f"{folder}/" if folder else ""
        return sorted({prefix + path.removeprefix(prefix).split("/")[0] for path in files if path.startswith(prefix)})

    return Codebase(lambda path: files.get(path, ""), paths_in)


def verifier_for(before: dict[str, str], after: dict[str, str]) -> Verifier:
    changed = [path for path in before | after if before.get(path) != after.get(path)]
    return Verifier(CodeDifference(codebase(before), codebase(after), changed))


def query_at(files: dict[str, str], place: str, readers: tuple) -> CodeQuery:
    path, line = place.split(":")
    span = extent_of(CodeFile(path, files[path].encode()), range(int(line) - 1, int(line)))
    return CodeQuery(readers, path, span.lines)


def case_of(program: dict, replacements: list[dict]) -> tuple[Verifier, CodeQuery]:
    """Return the verifier and the query for an edit of a program in `tests/source_code/edits`."""
    after = dict(program["files"])
    for replacement in replacements:
        old = after.get(replacement["file"], "")
        assert old.count(replacement["old"]) == 1
        after[replacement["file"]] = old.replace(replacement["old"], replacement["new"])
    readers = READERS.get(program["kind"]) or timeout_readers(program["seconds"])
    return verifier_for(program["files"], after), query_at(program["files"], program["cite"], readers)
