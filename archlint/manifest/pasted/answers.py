"""Works out what each pasted answer would add to a manifest's tree, or why it can't be recorded."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from archlint.manifest.field_paths import FieldPathError, format_route, parse_route
from archlint.manifest.overrides import REMOVE, OverrideError, parse_value, path_to_set
from archlint.manifest.pasted.adding import ConflictError, with_answer
from archlint.manifest.pasted.scanning import Pasted
from archlint.manifest.text.problems import Path, Problem
from archlint.manifest.text.reader import Document
from archlint.manifest.text.short_forms import COMPONENTS, long_form_at
from archlint.manifest.text.tree import ABSENT, leaves, value_at
from archlint.manifest.text.writing import flow
from archlint.manifest.validation import validate
from archlint.records import dataclass, replace

Join = Callable[[Document], Document]
"""Returns a valid live manifest merged with its deployment files. May raise RejectionError."""

PLACEHOLDERS = frozenset({"CALLER", "NAME", "SERVICE", "VERSION"})
"""The words that questions print where only the user knows the name."""
_CORRECT_IT = "Correct this line and run `archlint check --fix`, or remove it."
_REMOVE_ONE = "Edit the existing value if it is wrong, and remove this line."


class RejectionError(Exception):
    """Why an answer can't be recorded. `path` is the field whose value the `reason` may quote."""

    def __init__(self, reason: str, hint: str = _CORRECT_IT, path: Path = ()) -> None:
        super().__init__(reason)
        self.reason = reason
        self.hint = hint
        self.path = path


@dataclass(frozen=True, slots=True)
class Answer:
    """An answer that can be recorded. `tree` is the manifest's tree with the `value` at `path`."""

    path: Path
    value: Any
    tree: dict[str, Any]


def read_answer(line: Pasted, manifest: Document, join: Join | None = None) -> Answer:
    """Return what the line adds to a valid manifest. Raises RejectionError."""
    joined = join(manifest) if join else manifest
    path, value = _path_and_value(line, joined.data or {})
    answer = _added(path, value, manifest, joined)
    if (respelt := _respelt(answer, manifest)) != value:
        answer = _added(path, respelt, manifest, joined)
    if answer.tree != manifest.data:
        answered = replace(manifest, data=answer.tree)
        _reject_invalid(answered)
        _reject_shared(answer.path, manifest)
        if join:
            _reject_overruled(line, joined, join(answered))
    return answer


def _added(path: Path, value: Any, manifest: Document, joined: Document) -> Answer:
    try:
        tree, written_path = with_answer(manifest.data, joined.data, path, long_form_at(path, value))
    except ConflictError as conflict:
        reason = f"`{format_route(conflict.path, joined.data)}` is already set to `{flow(conflict.value)}`"
        raise RejectionError(reason, _REMOVE_ONE, conflict.path) from None
    return Answer(written_path, value, tree)


def _respelt(answer: Answer, manifest: Document) -> Any:
    """Return the answer's value with the corrections that `--fix` makes anywhere, such as `2s` for `2 seconds`."""
    answered = replace(manifest, data=answer.tree)
    corrections = [problem.correction for problem in validate(answered)[1]]
    if not corrections or not all(correction and correction.is_certain for correction in corrections):
        return answer.value
    from archlint.manifest.diagnosis import diagnose

    corrected = value_at(diagnose(answered).tree.data, answer.path)
    # A correction may move a value to another field, where the answer would lose it.
    is_whole = corrected is not ABSENT and len(list(leaves((), corrected))) == len(list(leaves((), answer.value)))
    return corrected if is_whole else answer.value


def in_turn(parts: Sequence[Pasted], record: Callable[[Pasted], None]) -> dict[Pasted, RejectionError]:
    """Call `record` for each answer, and return the rejections. An answer is retried, as it may need a later one."""
    waiting = [part for part in parts if part.route]
    while True:
        rejections = {}
        for line in waiting:
            try:
                record(line)
            except RejectionError as rejection:
                rejections[line] = rejection
        if len(rejections) == len(waiting):
            return rejections
        waiting = list(rejections)


def find_rejections(parts: Sequence[Pasted], manifest: Document, join: Join | None) -> dict[Pasted, RejectionError]:
    """Return the answers that `--fix` would reject, with the reasons."""

    def record(line: Pasted) -> None:
        nonlocal manifest
        manifest = replace(manifest, data=read_answer(line, manifest, join).tree)

    return in_turn(parts, record)


def problem_of(line: Pasted, document: Document, rejection: RejectionError | None) -> Problem:
    """Return the one error of a pasted answer."""
    place = document.spans.lines.place(line.start, line.start + len(line.route))
    if rejection is None:
        message = f"the answer for `{line.route}` isn't recorded yet"
        hint = "Run `archlint check --fix` to move it into place."
        return Problem("MAN002", message, (line.route,), "place", place, hint=hint)
    message = f"this answer can't be recorded: {rejection.reason}"
    return Problem("MAN002", message, rejection.path or (line.route,), "place", place, hint=rejection.hint)


def _path_and_value(line: Pasted, data: dict[str, Any]) -> tuple[Path, Any]:
    try:
        steps = parse_route(line.route)
        if any(step.any for step in steps):
            raise RejectionError("`*` isn't allowed in an answer, so write one line for each name")
        if steps[0].name == "from":
            raise RejectionError("`from` decides which files are read", "Edit `from` by hand, and remove this line.")
        _reject_placeholders([step.name for step in steps[:2]], data)
        path = path_to_set(steps, data)
    except FieldPathError as error:
        raise RejectionError(error.message) from None
    try:
        value = parse_value(path[-1], line.value.lstrip(" \t\xa0").rstrip())
    except OverrideError:
        value = REMOVE
    if value is REMOVE:
        raise RejectionError("its value is missing or isn't valid YAML")
    _reject_placeholders(value, data)
    return path, value


def _reject_placeholders(value: object, data: dict[str, Any]) -> None:
    for word in _words(value):
        if word in PLACEHOLDERS and not any(word in data.get(section, ()) for section in COMPONENTS):
            hint = f"Replace `{word}` with your own value, and run `archlint check --fix`."
            raise RejectionError(f"`{word}` is a placeholder", hint)


def _words(value: object) -> Iterator[str]:
    """Yield each text in a value. Of `postgresql@VERSION`, yield the version."""
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _words(part)
    elif isinstance(value, str):
        yield value.rpartition("@")[2]


def _reject_invalid(manifest: Document) -> None:
    if problems := validate(manifest)[1]:
        # The problem's own hint has a line to write in place, which would be wrong at the end of the file.
        raise RejectionError(problems[0].message, path=problems[0].path)


def _reject_shared(path: Path, manifest: Document) -> None:
    """Reject a path that leads into an anchor in use, because its aliases would get the answer too."""
    anchors = set(manifest.spans.nodes.targets.values())
    for holder in (path[:length] for length in range(1, len(path) + 1)):
        if manifest.spans.node(holder) in anchors:
            reason = f"`{format_route(holder, manifest.data)}` has a YAML anchor, so its aliases would change too"
            hint = "Set the field by hand, or move the anchor to an `x-` block and run `archlint check --fix`."
            raise RejectionError(reason, hint)


def _reject_overruled(line: Pasted, before: Document, after: Document) -> None:
    """Reject an answer that would have no effect once the manifest is merged with its deployment files."""
    assert before.layers is not None
    assert after.layers is not None
    known = {copy.written for copy in before.layers.copies}
    copies = [copy for copy in after.layers.copies if copy.written not in known]
    if copy := next((copy for copy in copies if not copy.is_same), None):
        reason = f"the deployment files already set `{copy.field}` to {copy.drafted}"
        raise RejectionError(reason, _REMOVE_ONE, copy.path)
    _reject_invalid(after)
    path, _ = _path_and_value(line, after.data or {})
    if not copies and value_at(after.data, path) is ABSENT:
        raise RejectionError("several entries have this name", "Set the field by hand, and remove this line.")
