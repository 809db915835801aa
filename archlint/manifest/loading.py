"""Turns the bytes of a file into its manifest, or into all of its problems."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.manifest import Manifest, reads_files
from archlint.manifest.text.problems import Path, Place, Problem, Related
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.short_forms import spelled_out
from archlint.manifest.validation import Known, compiled, validate
lazy from archlint.manifest.corrections.tree import CorrectedTree
lazy from archlint.manifest.diagnosis import diagnose, with_fix_of_null
lazy from archlint.manifest.overrides import Applied, AssumedSpans, OverrideError, Overrides, apply_overrides
lazy from archlint.manifest.pasted.answers import AnswerRecorder, Join, problem_of
lazy from archlint.manifest.pasted.recognising import find_pasted, without_pasted
lazy from archlint.manifest.pasted.scanning import PastedLine
lazy from archlint.manifest.text.credentials import HIDDEN, names_a_secret, without_credentials
lazy from archlint.manifest.text.typos import with_quotes, with_typos_named

_QUOTED = r"`[^`]*`|(?<!\w)'[^']*'(?!\w)"
_MAX_ADDED_QUOTES = 10
_UNREADABLE_CODES = ("MAN001", "MAN006")


class Loaded(Struct, frozen=True):
    """One file. `document.data` is what the file sets with the assumptions applied, before its defaults.

    Every problem has its place. `unmatched` holds the options that changed nothing in this file: an error of
    the run when they changed nothing in any (`overrides.raise_unmatched`).
    """

    document: Document
    manifest: Manifest | None
    problems: tuple[Problem, ...] = ()
    assumptions: tuple[str, ...] = ()
    unmatched: tuple[OverrideError, ...] = ()
    pasted: tuple[PastedLine, ...] = ()
    """The pasted answers and questions, if the file is valid without them."""


def load(source: bytes, name: str, overrides: Overrides | None = None) -> Loaded:
    """Parse and validate the bytes of a file, and return its manifest or its problems."""
    return load_document(read(source, name), overrides)


def load_document(document: Document, overrides: Overrides | None = None, known: Known | None = None) -> Loaded:
    """Validate a parsed file with the overrides applied, and return its manifest or its problems.

    A file is parsed once, and can be loaded under many assumptions.
    """
    loaded = _load_as_written(document, overrides, known)
    if loaded.manifest is not None or document.layers is not None:
        return loaded
    # The file may be invalid only because lines such as `services.web.replicas: 2` were pasted from a report.
    pasted = find_pasted(document)
    return with_pasted_answers(without_pasted(document, pasted), pasted) if pasted else loaded


def with_pasted_answers(rest: Document, pasted: Sequence[PastedLine], join: Join | None = None) -> Loaded:
    """Return a failed load with one problem for each pasted answer, and those of the `rest` of the manifest.

    If the rest is valid, the answers are tried out, so that each problem can say whether `--fix` would accept it. For a
    manifest that reads deployment files, this needs `join`, which merges it with them.
    """
    text_without_answers = rest.spans.text
    own_problems = _load_as_written(replace(rest, text=text_without_answers)).problems
    can_try = not own_problems and (join is not None or not reads_files(rest.data))
    rejections = AnswerRecorder(rest, join).record(pasted) if can_try else {}
    lines = [line for line in pasted if not line.is_report_text]
    problems = [without_secrets(problem_of(line, rest, rejections.get(line))) for line in lines]
    in_order = sorted((*own_problems, *problems), key=_problem_sort_key)
    return Loaded(rest, None, tuple(in_order), pasted=() if own_problems else tuple(pasted))


def _load_as_written(document: Document, overrides: Overrides | None = None, known: Known | None = None) -> Loaded:
    if document.data is None or _is_unreadable(document):
        return Loaded(document, None, _problems_of_unreadable(document))
    if overrides is None:
        manifest, problems = validate(document, known)
        return _load_result(document, manifest, problems)
    return _load_with_overrides(document, overrides)


def _is_unreadable(document: Document) -> bool:
    return any(problem.code in _UNREADABLE_CODES for problem in document.problems)


def _problems_of_unreadable(document: Document) -> tuple[Problem, ...]:
    """Return a file's syntax errors. If adding quotes fixes them, also return its validation errors."""
    *unreadable, last = _with_more_quotes(document)
    problems = [problem for version in unreadable for problem in _finish_problems(version.problems, version)]
    is_readable = last.data is not None and not _is_unreadable(last)
    problems += load_document(last).problems if is_readable else _finish_problems(last.problems, last)
    return tuple(sorted(dict.fromkeys(problems), key=_problem_sort_key))


def _with_more_quotes(document: Document) -> list[Document]:
    """Return the document, followed by versions that each fix one more syntax error by quoting a value."""
    versions = [document]
    while versions[-1].data is None and len(versions) <= _MAX_ADDED_QUOTES:
        places = [problem.place for problem in versions[-1].problems if problem.code == "MAN001"]
        if not places or not places[0]:
            break
        text = with_quotes(versions[-1].text, places[0].line)
        if text is None:
            break
        versions.append(read(text.encode(), document.name))
    return versions


def _load_with_overrides(document: Document, overrides: Overrides) -> Loaded:
    assert document.data is not None
    applied = apply_overrides(document.data, overrides)
    spans = AssumedSpans(document.spans, tuple(applied.changed))
    assumed = replace(document, data=applied.data, spans=spans)
    manifest, problems = validate(assumed)
    loaded = _load_result(assumed, manifest, [_with_option_named(problem, applied) for problem in problems])
    return replace(loaded, assumptions=tuple(applied.assumptions), unmatched=tuple(applied.unmatched))


def failed_load(document: Document, problems: list[Problem]) -> Loaded:
    """Return the result of loading a file that has no manifest, because the caller found these problems."""
    return _load_result(document, None, problems)


def _load_result(document: Document, manifest: Manifest | None, problems: list[Problem]) -> Loaded:
    """Return the manifest if there are no problems; otherwise all problems with their places, and no manifest."""
    if not document.problems and not problems:
        return Loaded(document, manifest)
    return Loaded(document, None, _finish_problems([*_reader_problems(document), *problems], document))


def _reader_problems(document: Document) -> list[Problem]:
    """Return the problems of the YAML text, with a hint added for each key without a value."""
    if not document.nulls:
        return document.problems
    tree = diagnose(document).tree
    nulls = frozenset(document.nulls)
    return [with_fix_of_null(problem, tree) if problem.path in nulls else problem for problem in document.problems]


def as_corrected(document: Document) -> tuple[Loaded, CorrectedTree] | None:
    """Return an invalid manifest as it would be after its corrections; None if they do not make it valid."""
    document = _with_more_quotes(document)[-1]
    if document.data is None or reads_files(document.data) or _is_unreadable(document):
        return None
    diagnosis = diagnose(document)
    data = spelled_out(diagnosis.tree.data)
    try:
        manifest = compiled(data) if diagnosis.is_complete else None
    except ValueError, KeyError:
        return None
    return None if manifest is None else (Loaded(replace(document, data=data), manifest), diagnosis.tree)


def _finish_problems(problems: list[Problem], document: Document) -> tuple[Problem, ...]:
    """Return the problems with their places in the text, without secrets, and sorted."""
    placed = [_with_place(problem, document) for problem in problems]
    named = with_typos_named(placed, document.text, document.data)
    return tuple(sorted(map(without_secrets, named), key=_problem_sort_key))


def without_secrets(problem: Problem) -> Problem:
    """Return the problem with credentials hidden, and also the value of a key such as `password`."""
    message = without_credentials(problem.message)
    hint = without_credentials(problem.hint) if problem.hint else problem.hint
    is_secret = any(names_a_secret(str(step)) for step in _without_names(problem.path))
    if is_secret and problem.correction and problem.correction.replaces != "key":
        hint = None  # the suggested line would reveal the value
    if problem.on != "key" and is_secret:
        # Mask everything that the message quotes, except `none` and the keys of the path.
        public_words = {"none", *map(str, problem.path)}
        message = re.sub(_QUOTED, lambda match: match[0] if match[0][1:-1] in public_words else f"`{HIDDEN}`", message)
    return replace(problem, message=message, hint=hint)


def _without_names(path: Path) -> Path:
    """Return the steps that are not the name of a component or topic: a service may be called `auth`."""
    if len(path) < 3:
        return path
    # Pairing each step with its parent skips the first two steps: the section and the component's name.
    return tuple(step for parent, step in pairwise(path[1:]) if parent != "topics")


def _with_place(problem: Problem, document: Document) -> Problem:
    """Return the problem with its place in the text.

    A value that comes through an alias or a `<<` is reported there, with its anchor as a related place.
    """
    if problem.place is not None:
        return problem
    place = document.spans.place_of(problem.path, problem.on)
    anchor = document.spans.anchor_of(problem.path)
    related = () if anchor is None else (Related("anchor defined here", anchor),)
    return replace(problem, place=place, related=(*problem.related, *related))


def _problem_sort_key(problem: Problem) -> tuple[Place, str, str]:
    assert problem.place is not None
    return problem.place, problem.code, problem.message


def _with_option_named(problem: Problem, applied: Applied) -> Problem:
    """Return the problem with the option named in its message, if an option gave the value."""
    # Such a value has no place in the file.
    for length in range(len(problem.path), 0, -1):
        option = applied.changed.get(problem.path[:length])
        if option is not None:
            return replace(problem, message=f"{problem.message} (from {option})")
    return problem
