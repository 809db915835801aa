"""Works out what each pasted answer would add to a manifest's tree, or why it can't be recorded."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.fast_path.plans import plan_at
from archlint.manifest.fast_path.specs import can_read
from archlint.manifest.field_paths import FieldPathError, format_route, parse_route
from archlint.manifest.layers import DEPLOYED
from archlint.manifest.models import SECTIONS
from archlint.manifest.origins import ORIGINS, RATE_FIELDS, RATE_ONLY, place_of_origin
from archlint.manifest.overrides import REMOVE, OverrideError, parse_value, path_to_set
from archlint.manifest.pasted.adding import ConflictError, with_answer
from archlint.manifest.pasted.scanning import PastedLine
from archlint.manifest.pasted.wrapping import indented, valid_readings
from archlint.manifest.spelling import only_spelling
from archlint.manifest.text.literals import as_typed
from archlint.manifest.text.problems import Path, Problem
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.short_forms import COMPONENTS, long_form_at
from archlint.manifest.text.tree import ABSENT, leaves, value_at
from archlint.manifest.text.writing import flow
from archlint.manifest.validation import validate
lazy from archlint.manifest.citations import cited_values
lazy from archlint.manifest.diagnosis import diagnose

Join = Callable[[Document], Document]
"""Returns a valid live manifest merged with its deployment files. May raise RejectionError."""

PLACEHOLDERS = frozenset({"CALLER", "NAME", "SERVICE", "VERSION"})
"""The words that questions print where only the user knows the name."""
_CORRECT_IT = "Correct this line and run `archlint check --fix`, or remove it."
_JOIN_IT = "Put the answer on one line, and run `archlint check --fix`."
_REMOVE_ONE = "Edit the existing value if it is wrong, and remove this line."


class RejectionError(Exception):
    """Why an answer can't be recorded. `path` is the field whose value the `reason` may quote."""

    def __init__(self, reason: str, hint: str = _CORRECT_IT, path: Path = ()) -> None:
        super().__init__(reason)
        self.reason = reason
        self.hint = hint
        self.path = path


class UnwritableError(RejectionError):
    """An answer can't be written into the manifest's text. Only `--fix` finds that out, and a check doesn't."""


class PastedAnswer(Struct, frozen=True):
    """An answer that can be recorded at `path` in the manifest. `text` is its value as YAML, with any comments."""

    path: Path
    value: Any
    text: str
    adds_origin: bool = False
    """Whether it declares an inferred call, and so comes with an entry in `origins` that keeps the call unrated."""

    def parsed(self) -> Document:
        """Return a document whose only field has the answer's text."""
        # Only under `settings` does the reader keep a key such as `x-queue-type`.
        key = "settings" if self.path[-1] == "settings" else "value"
        return read(f"{key}: {self.text}\n".encode(), "answer")

    def as_typed(self, value: Any) -> Any:
        """Return the value with the scalars of this answer in the user's spelling."""
        parsed = self.parsed()
        return as_typed(value, parsed, [(key,) for key in parsed.data or ()])


Write = Callable[[Document, dict[str, Any], Sequence[PastedAnswer]], Document]
"""Returns the manifest with the text of the tree that has these answers. May raise RejectionError."""


class AnswerRecorder:
    """Adds answers to a valid manifest: to its tree, and with `write` also to its text.

    Each answer is validated with only its own component. All steps that read the whole manifest run once for all
    answers, and for halves only if that fails, so the time grows linearly.
    """

    def __init__(self, manifest: Document, join: Join | None, write: Write | None = None) -> None:
        self.manifest = manifest
        self.recorded: dict[PastedLine, PastedAnswer] = {}
        self._join = join
        self._write = write
        self._joined = join(manifest) if join else None

    def record(self, parts: Sequence[PastedLine]) -> dict[PastedLine, RejectionError]:
        """Record the answers, and return the rejections. An answer is retried, as it may need a later one."""
        waiting = [part for part in parts if part.route]
        while True:
            rejections = self._record_batch(waiting)
            if len(rejections) >= len(waiting):  # no progress
                return rejections
            waiting = list(rejections)

    def _record_batch(self, lines: Sequence[PastedLine]) -> dict[PastedLine, RejectionError]:
        """Record the answers together, and return the rejections. If they fail as a batch, retry each half."""
        answers = {}
        rejections = {}
        answered = self.manifest
        for line in lines:
            try:
                answers[line], answered = _read_answer(line, answered, self._joined or answered)
            except RejectionError as rejection:
                rejections[line] = rejection
        try:
            if answers:
                self._commit(answers, answered)
        except RejectionError as rejection:
            if len(lines) == 1:
                return {lines[0]: rejection}
            half = len(lines) // 2
            return self._record_batch(lines[:half]) | self._record_batch(lines[half:])
        return rejections

    def _commit(self, answers: Mapping[PastedLine, PastedAnswer], answered: Document) -> None:
        """Make `answered` the current manifest, or raise RejectionError and change nothing."""
        _reject_invalid(answered)
        # A manifest that reads deployment files is merged with them, and they may override the answers.
        joined = self._join(answered) if self._join else None
        if joined and self._joined and answered.data != self.manifest.data:
            _reject_overruled(answers, self._joined, joined)
        if self._write:
            answered = self._write(self.manifest, answered.data or {}, list(answers.values()))
        self.manifest = answered
        self._joined = joined
        self.recorded.update(answers)


def _read_answer(line: PastedLine, manifest: Document, joined: Document) -> tuple[PastedAnswer, Document]:
    """Return the line's answer, and the manifest with it in its tree. Raises RejectionError.

    `joined` is the manifest merged with its deployment files, whose components an answer may name too.
    """
    path = _path_of(line, joined.data or {})
    text = _unwrapped_value(line)
    value = _parsed_value(path, text, joined.data or {})
    answered, written_path = _added(path, value, manifest, joined)
    excerpt = _excerpt(answered, written_path)
    _, problems = validate(excerpt)
    if problems:
        # If only the spelling is wrong, as in `2 seconds`, add the corrected value instead.
        if all(problem.correction and problem.correction.is_certain for problem in problems):
            value = _respelt(value, written_path, excerpt)
            answered, written_path = _added(path, value, manifest, joined)
        _reject_invalid(_excerpt(answered, written_path))
    unmarked = answered
    answered = _with_call_still_unrated(path, answered, joined)
    adds_origin = answered.data != unmarked.data
    changes_manifest = value_at(answered.data, written_path) != value_at(manifest.data, written_path)
    if changes_manifest:
        _reject_if_inside_anchor(written_path, manifest)
    if topic := _new_dead_letter_topic(path, value, joined):
        answered, _ = _added(topic, {}, answered, joined)
    return PastedAnswer(written_path, value, text, adds_origin), answered


def _new_dead_letter_topic(path: Path, value: object, joined: Document) -> Path:
    """Return the path of the dead-letter topic that an answer names, if its broker has no topic of a similar name."""
    if path[-1] != "dead_letter" or not isinstance(value, str):
        return ()
    broker, _, name = value.partition("/")
    topics = value_at(joined.data, ("brokers", broker, "topics"))
    if not name or not isinstance(topics, dict) or name in topics or only_spelling(name, topics):
        return ()
    return "brokers", broker, "topics", name


def _with_call_still_unrated(path: Path, answered: Document, joined: Document) -> Document:
    """Return the manifest with an origin for the inferred call that the answer at `path` adds without a rate.

    A declared call counts once per request, which an answer about its timeout or retries doesn't say.
    """
    call = path[:4]
    if joined.layers is None or call[2:3] != ("calls",) or len(path) <= 4 or path[4] in RATE_FIELDS:
        return answered
    target = (*call, "to")
    if target not in joined.layers.origins:
        return answered
    holder, route = place_of_origin(target, joined.data or {})
    tree, _ = with_answer(answered.data, joined.data, (*holder, ORIGINS, route), RATE_ONLY)
    return replace(answered, data=tree)


def _added(path: Path, value: Any, manifest: Document, joined: Document) -> tuple[Document, Path]:
    """Return the manifest with the value in its tree, and the value's path there."""
    overwrites = _resolves_mismatch(path, value, joined)
    try:
        long_form = long_form_at(path, value)
        tree, written_path = with_answer(manifest.data, joined.data, path, long_form, overwrites=overwrites)
    except ConflictError as conflict:
        if conflict.path[: len(path)] == path and (updated := _with_cited_number(path, value, manifest, joined)):
            return updated
        existing = flow(as_typed(conflict.value, manifest, [conflict.path]))
        reason = f"`{format_route(conflict.path, joined.data)}` is already set to `{existing}`"
        raise RejectionError(reason, _REMOVE_ONE, conflict.path) from None
    return replace(manifest, data=tree), written_path


def _resolves_mismatch(path: Path, value: Any, joined: Document) -> bool:
    """Return whether the value replaces a link to a workload, or a value that a deployment file overrides."""
    if joined.layers is None:
        return False
    if path[0] in COMPONENTS and path[2:] == (DEPLOYED,):
        return True
    overridden = (copy for copy in joined.layers.copies if path == copy.path and copy.deployed)
    return any(parse_value(path[-1], copy.deployed) == value for copy in overridden)


def _with_cited_number(path: Path, value: Any, manifest: Document, joined: Document) -> tuple[Document, Path] | None:
    """Return what `_added` does if the value replaces a number that is read from code, and otherwise None."""
    if not str(value)[:1].isdigit() or not str(value_at(joined.data, path))[:1].isdigit():
        return None
    tree, written_path = with_answer(manifest.data, joined.data, path, value, overwrites=True)
    cited_paths = (cited for citing in cited_values(manifest) if citing.is_read for cited in citing.paths)
    is_cited = any(written_path[: len(cited)] == cited for cited in cited_paths)
    return (replace(manifest, data=tree), written_path) if is_cited else None


def _excerpt(manifest: Document, path: Path) -> Document:
    """Return just enough of the manifest to validate `path`, without unrelated components, topics and settings."""
    sections = (manifest.data or {}).items()
    data = {key: value for key, value in sections if key == path[0] or SECTIONS[key].shape == "one"}
    return replace(manifest, data=_without_siblings(data, path, 0))


def _without_siblings(tree: Any, path: Path, depth: int) -> Any:
    """Return the tree with each mapping of names along `path` reduced to the entry on that path."""
    if depth == len(path) or not isinstance(tree, dict):
        return tree
    key = path[depth]
    entry_on_path = {key: _without_siblings(tree[key], path, depth + 1)}
    is_mapping_of_names = plan_at(path[:depth])[:1] == ("named",)
    return entry_on_path if is_mapping_of_names else tree | entry_on_path


def _respelt(value: Any, path: Path, answered: Document) -> Any:
    """Return the value with the corrections that `--fix` makes anywhere, such as `2s` for `2 seconds`."""
    corrected = value_at(diagnose(answered).tree.data, path)
    # A correction may move a value to another field, where the answer would lose it.
    is_whole = corrected is not ABSENT and len(list(leaves((), corrected))) == len(list(leaves((), value)))
    return corrected if is_whole else value


def problem_of(line: PastedLine, document: Document, rejection: RejectionError | None) -> Problem:
    """Return the one error of a pasted answer, or of a stray line."""
    if line.is_stray:
        place = document.spans.lines.place(line.start, line.end)
        message = "this line is among pasted answers, but isn't an answer such as `services.web.replicas: 2`"
        return Problem("MAN002", message, (), "place", place, hint=_CORRECT_IT)
    place = document.spans.lines.place(line.start, line.start + len(line.route))
    if rejection is None:
        message = f"the answer for `{line.route}` isn't recorded yet"
        hint = "Run `archlint check --fix` to move it into place."
        return Problem("MAN002", message, (line.route,), "place", place, hint=hint)
    message = f"this answer can't be recorded: {rejection.reason}"
    return Problem("MAN002", message, rejection.path or (line.route,), "place", place, hint=rejection.hint)


def _path_of(line: PastedLine, data: dict[str, Any]) -> Path:
    """Return the manifest path that an answer sets. Raises RejectionError if its route isn't allowed."""
    try:
        steps = parse_route(line.route)
        if any(step.any for step in steps):
            raise RejectionError("`*` isn't allowed in an answer, so write one line for each name")
        if steps[0].name == "from":
            raise RejectionError("`from` decides which files are read", "Edit `from` by hand, and remove this line.")
        _reject_placeholders([step.name for step in steps[:2]], data)
        return path_to_set(steps, data)
    except FieldPathError as error:
        raise RejectionError(error.message) from None


def _unwrapped_value(line: PastedLine) -> str:
    """Return the answer's value as valid YAML. Raises RejectionError if its lines can be joined in several ways."""
    text = indented(line.value)
    is_wrapped = text != line.value
    readings = valid_readings(line.route, line.value) if is_wrapped else []
    if len(readings) > 1:
        raise RejectionError("it is wrapped, and the line break may or may not be a space", _JOIN_IT)
    if readings and valid_readings(line.route, line.value.splitlines()[0]):
        raise RejectionError("the next line may or may not be part of its value", _JOIN_IT)
    return next(iter(readings), text).lstrip(" \t").rstrip()


def _parsed_value(path: Path, text: str, data: dict[str, Any]) -> Any:
    try:
        value = parse_value(path[-1], text)
    except OverrideError:
        value = REMOVE
    if value is REMOVE:
        raise RejectionError("its value is missing or isn't valid YAML")
    _reject_placeholders(value, data)
    return value


def _reject_placeholders(value: object, data: dict[str, Any]) -> None:
    """Raise RejectionError if the value still has a report's placeholder, unless a component has that name."""
    for word in _words(value):
        if word in PLACEHOLDERS and not any(word in data.get(section, ()) for section in COMPONENTS):
            hint = f"Replace `{word}` with your own value, and run `archlint check --fix`."
            raise RejectionError(f"`{word}` is a placeholder", hint)


def _words(value: object) -> Iterator[str]:
    """Yield each string in a value. For `postgresql@VERSION`, yield only the version."""
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _words(part)
    elif isinstance(value, str):
        yield value.rpartition("@")[2]


def _reject_invalid(manifest: Document) -> None:
    if problems := validate(manifest)[1]:
        if _needs_quotes(problems[0].path, manifest):
            # The problem's message would print `1.10` as 1.1.
            reason = f"`{format_route(problems[0].path, manifest.data)}` must be text, but YAML reads it as a number"
            raise RejectionError(reason, "Put the value in quotes, and run `archlint check --fix`.")
        # The problem's own hint has a line to write in place, which would be wrong at the end of the file.
        raise RejectionError(problems[0].message, path=problems[0].path)


def _needs_quotes(path: Path, manifest: Document) -> bool:
    value = value_at(manifest.data, path)
    plan = plan_at(path)
    return isinstance(value, float) and bool(plan) and can_read(plan, str(value)) and not can_read(plan, value)


def _reject_if_inside_anchor(path: Path, manifest: Document) -> None:
    """Reject a path that leads into a list or value that is an anchor in use: its aliases would get the answer too.

    A mapping can keep its anchor under `<<`.
    """
    anchors = set(manifest.spans.nodes.targets.values()).difference(manifest.spans.nodes.mappings)
    for length in range(1, len(path) + 1):
        holder = path[:length]
        if manifest.spans.node(holder) in anchors:
            reason = f"`{format_route(holder, manifest.data)}` has a YAML anchor, so its aliases would change too"
            hint = "Set the field by hand, or move the anchor to an `x-` block and run `archlint check --fix`."
            raise RejectionError(reason, hint)


def _reject_overruled(answers: Mapping[PastedLine, PastedAnswer], before: Document, after: Document) -> None:
    """Reject answers that would have no effect once the manifest is merged with its deployment files."""
    assert before.layers is not None
    assert after.layers is not None
    # A copy is a field that both the manifest and the deployment files set.
    known = {copy.written for copy in before.layers.copies}
    # A link to a workload is still right if it shows that other values differ.
    linked = {answer.path[:2] for answer in answers.values() if answer.path[2:] == (DEPLOYED,)}
    new_copies = [copy for copy in after.layers.copies if copy.written not in known and copy.path[:2] not in linked]
    for copy in new_copies:
        if not copy.is_same:
            reason = f"the deployment files already set `{copy.field}` to {copy.drafted}"
            raise RejectionError(reason, _REMOVE_ONE, copy.path)
    _reject_invalid(after)
    repeats_imported_value = len(answers) == 1 and bool(new_copies)
    if repeats_imported_value:
        return
    # A value that the merge loses went to another list item of that name. Outside lists, it was used up: `deployed`.
    for line, answer in answers.items():
        is_in_list = any(isinstance(step, int) for step in answer.path)
        if is_in_list and value_at(after.data, _path_of(line, after.data or {})) is ABSENT:
            raise RejectionError("several entries have this name", "Set the field by hand, and remove this line.")
