"""Tells from text alone whether a change may add a retried write. For most changes, it reads only a few files."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from archlint.knowledge.languages import is_source_code
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import definition_around
from archlint.source_code.citations.text_callers import edits_caller, entry_names, guarding_names, writing_names
from archlint.source_code.retries.neighbours import FileNeighbours
from archlint.source_code.retries.signs import (
    CELERY_CONF,
    classes_in,
    has_retry_loop,
    has_sign,
    may_retry,
    may_set_retries,
    may_write,
)
from archlint.source_code.vocabulary import has_word

_MAX_LINES = 50
"""Finding the function around a line takes a search, and a helper's file has few such lines."""
_IMPORT = re.compile(r"(?:from|import|use|using) ")
_ENQUEUE = re.compile(
    r"\.(?:apply_async|signature|(?:send|message)_with_options)\(|\.si?\(.{0,200}\)\.set\("  # Python
    r"|(?:Job|Worker)\s{0,80}+\.set\(|[)\s]\.perform_(?:async|in|at|later|bulk)\b|Sidekiq::Client"  # Ruby
    r"|::dispatch(?:If|Unless)?\(|\bdispatch\(\(?new "  # PHP
    r"|[qQ]ueue\w{0,40}+\s{0,80}+\.add(?:Bulk)?\(|new Queue\b|BullModule\."  # JavaScript
    r"|\.(?:NewTask|Enqueue|EnqueueContext)\("  # Go
)
_ADD = re.compile(r"\.add(?:Bulk\(|\((?:\s{0,9}+$|[^\d,\n][^,()\n]{0,80}+,))", re.MULTILINE)
"""A queue may have any name in JavaScript. Unlike a set or a date, it is given a name and more."""
_SETTINGS = re.compile(
    rf"CELERY_|{CELERY_CONF.pattern}|^task_|celeryconfig\.py|default_(?:job|worker)_options"
    r"|config/(?:horizon|queue)\.php",
    re.MULTILINE,
)
_OPTIONS = re.compile(r"(?i)opt(?:ion)?s")
_JOB_PARENT = re.compile(
    r"ShouldQueue|ApplicationJob|ActiveJob::Base|Sidekiq::|WorkerHost|(?:Task|GenericActor)\):|\btrait |included do"
)
_INHERITS = r"(?:\b(?:extends|use|include|prepend) | < |\bbase ?= ?|\bclass \w++\()[\w:., ]{0,200}"
_JOB_METHOD = re.compile(r"\b(?:def|function|async) (?:perform|handle|run|process)\b")

Edit = tuple[CodeFile, CodeFile]


def retry_focus(edits: Sequence[Edit], paths: Sequence[str], head_files: Snapshot) -> set[str] | None:
    """Return the files of which a new retried write must pass through one, or None if it may be anywhere.

    `paths` are the application's files, and `edits` are those of them that change.
    """
    if any(_may_affect_other_code(old, new) or _may_affect_other_code(new, old) for old, new in edits):
        has_write = any(may_write(head_files(path).text) for path in paths if is_source_code(path))
        return None if has_write else set()
    neighbours = FileNeighbours(paths, lambda path: head_files(path).text)
    focus: set[str] = set()
    for old, new in edits:
        files = _files_on_routes(old, new, neighbours, head_files) if new.language.is_source else set()
        files |= _subclasses_near_writes(old, new, paths, neighbours, head_files)
        if files and _code_of(old) != _code_of(new):
            focus |= files
    return focus


def _subclasses_near_writes(
    old: CodeFile, new: CodeFile, paths: Sequence[str], neighbours: FileNeighbours, head_files: Snapshot
) -> set[str]:
    """Return the files of the jobs that may write, and inherit options from an edited class or mixin."""
    if old.problem or not (_may_edit_options(old, new) or _may_edit_options(new, old)):
        return set()
    subclass_files: set[str] = set()
    parents = [new]
    for parent in parents:
        for name in classes_in(parent.text):
            inherits = re.compile(rf"{_INHERITS}\b{name}\b")
            for file in map(head_files, filter(is_source_code, paths)):
                if file.path not in subclass_files and name in file.text and inherits.search(file.text):
                    subclass_files.add(file.path)
                    parents.append(file)
    return set(filter(neighbours.writes_near, subclass_files))


def _may_edit_options(file: CodeFile, other: CodeFile) -> bool:
    """Return whether a file may be a job's parent, and has lines of its own outside the method that runs the job."""
    if not file.language.is_source or not _JOB_PARENT.search(file.text):
        return False
    edited = _lines_only_in(file, other)[:_MAX_LINES]
    return any(not _JOB_METHOD.search(_text_of(file, file.parents(line))) for line in edited)


def _files_on_routes(old: CodeFile, new: CodeFile, neighbours: FileNeighbours, head_files: Snapshot) -> set[str]:
    """Return the files of which a retried write passes through one, if an edit of this file adds it."""
    is_on_route = neighbours.writes_near(new.path) and _may_edit_route(old, new, neighbours, head_files)
    files = {new.path} if is_on_route else set()
    # No route passes through an interface, or a file that only creates the provider's client. But it may need them.
    files |= neighbours.writes_behind(new.path)
    if not files and has_sign("payment provider", _text_of(new, _lines_only_in(new, old))):
        files = neighbours.writes_using(new.path)
    # Nor does one pass through a model, whose method or constant may be the write's guard.
    if names := guarding_names(old, new, lambda name: map(head_files, neighbours.having(name))):
        files |= neighbours.routes_testing(names)
    return files


def _may_edit_route(old: CodeFile, new: CodeFile, neighbours: FileNeighbours, head_files: Snapshot) -> bool:
    """Return whether a file has a job, a retry or a write, or its edit is in code that may call a write."""
    if has_sign("payment provider", new.text) or has_sign("certain key", new.text):
        return True
    # Importing `shop.tasks` doesn't make a file a job.
    if has_sign("retry or job", "\n".join(line for line in new.lines if not _IMPORT.match(line))):
        return True
    writes = neighbours.writes_near(new.path)
    names = {name for path in writes for name in entry_names(head_files(path), writing_names(head_files(path)))}
    if edits_caller(old, new, names):
        return True
    if not may_retry(new.text):  # only a retry reaches a write through another file
        return False
    between = (path for path in neighbours.used_by(new.path) if not writes.isdisjoint(neighbours.used_by(path)))
    return edits_caller(old, new, names.union(*(entry_names(head_files(path), names) for path in between)))


def _code_of(file: CodeFile) -> list[tuple[int, str]]:
    """Return each line of code with its indentation, which may put it into a retry."""
    return [(file.indent(line), signature) for line, signature in enumerate(file.signatures) if signature]


def _lines_only_in(file: CodeFile, other: CodeFile) -> list[int]:
    """Return the lines of `file` whose code `other` doesn't have."""
    kept = {"", *other.signatures}
    return [line for line, signature in enumerate(file.signatures) if signature not in kept]


def _text_of(file: CodeFile, lines: Iterable[int]) -> str:
    return "\n".join(file.lines[line] for line in lines)


def _may_affect_other_code(file: CodeFile, other: CodeFile) -> bool:
    """Return whether the lines that only `file` has may set the retries or the key of code that it doesn't call."""
    if not file.language.is_source and not may_set_retries(file.path, file.text):
        return False
    edited = _lines_only_in(file, other)
    code = _text_of(file, edited)
    if has_sign("retry setting", code) or has_word("retry setting", code) or has_sign("certain key", code):
        return True
    if not file.language.is_source:
        return False
    return _edits_wrapper(file, edited) or _edits_key_helper(file, edited) or _edits_enqueue(file, edited)


def _edits_enqueue(file: CodeFile, edited: Sequence[int]) -> bool:
    """Return whether an edit may be of the options with which its file enqueues a job, or of those for all jobs."""
    enqueues = (_ENQUEUE, _ADD) if file.language.name == "javascript" else (_ENQUEUE,)
    signs = [sign for sign in enqueues if edited and sign.search(file.text)]
    signs += [_OPTIONS] if signs else []
    if edited and _SETTINGS.search(f"{file.path}\n{file.text}"):
        signs.append(_SETTINGS)
    for line in edited[:_MAX_LINES] if signs else ():
        # A call may start on a line around this one, and its chain may go on below.
        statement = _text_of(file, [*file.parents(line), *file.block(line)])
        if any(sign.search(statement) for sign in signs) or _SETTINGS.search(file.path):
            return True
    return False


def _edits_wrapper(file: CodeFile, edited: Sequence[int]) -> bool:
    if not edited or not has_retry_loop(file.text):
        return False
    heads = {_head_of(file, line) for line in _lines_with("wrapper", file, range(len(file.lines)))}
    blocks = (block for block in map(file.block, heads) if any(line in block for line in edited))
    return any(has_retry_loop("\n".join(file.lines[block.start : block.stop])) for block in blocks)


def _edits_key_helper(file: CodeFile, edited: Sequence[int]) -> bool:
    heads = (file.lines[_head_of(file, line)] for line in _lines_with("generated", file, edited))
    return any(has_sign("key helper", f"{file.path} {head}") for head in heads)


def _lines_with(sign: str, file: CodeFile, lines: Iterable[int]) -> Iterator[int]:
    return islice((line for line in lines if has_sign(sign, file.lines[line])), _MAX_LINES)


def _head_of(file: CodeFile, line: int) -> int:
    """Return the first line of the function around a line, or else of its top-level statement."""
    head = definition_around(file, line)
    return min([line, *file.parents(line)]) if head is None else head
