"""The Fix of each mistake: the line to write, and where. Mistakes that end up in one line show the same line."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.manifest.corrections.tree import CorrectedTree
from archlint.manifest.text.literals import as_typed, literals_below
from archlint.manifest.text.problems import Correction, Path, Problem
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import as_json, flow

_LONGEST_LINE = 400
_JSON = re.compile(r'\s*\{\s*"')


class MovedValue(Struct, frozen=True):
    """A problem whose value has moved to `target` in the corrected tree. `other` is a second reading of it.

    `condition` is the start of the Fix of a guess, such as "You may mean ... If so".
    """

    problem: Problem
    target: Path
    note: str = ""
    is_certain: bool = False
    is_example: bool = False
    other: object = None
    condition: str = ""


class SplitBlock(Struct, frozen=True):
    """An invalid block whose keys have moved to several `targets`. `elsewhere` are lines for other elements."""

    problem: Problem
    targets: tuple[Path, ...]
    elsewhere: tuple[str, ...]
    note: str


def with_fix_of_split(split: SplitBlock, tree: CorrectedTree) -> Problem:
    """Return the block's problem, with a hint that lists the lines which replace the block."""
    block_path = split.problem.path
    line_paths = dict.fromkeys(_line_of(MovedValue(split.problem, target), tree) for target in split.targets)
    replaced = [block_path]
    replacements = []
    for path in line_paths:
        text = f"`{_entry_text(path[-1], tree.at(path), tree)}`"
        is_beside_block = tree.written_path(path[:-1]) == block_path[:-1]
        replacements.append(text if is_beside_block else f"{text} {_place_in_words(path[:-1])}")
        # The new line also replaces a sibling key that already sets this field.
        if is_beside_block and tree.written_value(path) is not ABSENT:
            replaced.append(tree.written_path(path))
    keys = _listed_keys(dict.fromkeys(replaced))
    instruction = f"Replace all of {keys} with {listed(replacements)}." if replacements else f"Remove all of {keys}."
    sentences = [instruction, *(f"Set {line}." for line in split.elsewhere), split.note]
    return replace(split.problem, hint=" ".join(filter(None, sentences)), advises_removal=not replacements)


def with_fixes(moves: Iterable[MovedValue], tree: CorrectedTree) -> Iterator[Problem]:
    """Yield the problem of each move, with a hint and a correction that show the line to write."""
    by_line: dict[Path, list[MovedValue]] = {}
    for move in moves:
        by_line.setdefault(_line_of(move, tree), []).append(move)
    for line, group in by_line.items():
        correction = _correction(line, group, tree)
        for move in group:
            hint = f"{_instruction(move, line, correction, tree)} {move.note}".strip()
            # A guessed fix is conditional: "You may mean ... If so, write ...".
            if move.condition:
                hint = f"{move.condition}, {hint[0].lower()}{hint[1:]} Otherwise just remove it."
            message = _message(move, tree)
            removes = bool(move.condition or correction.removed)
            yield replace(move.problem, message=message, hint=hint, correction=correction, advises_removal=removes)


def _message(move: MovedValue, tree: CorrectedTree) -> str:
    """Return the problem's message, shortened if its advice on units contradicts the suggested value."""
    advice = move.problem.unit_advice
    if advice is not None and str(tree.at(move.target)) not in advice.values:
        return advice.short_message
    return move.problem.message


def _line_of(move: MovedValue, tree: CorrectedTree) -> Path:
    """Return the path of the line to rewrite: the target's entry in the innermost collection that the user wrote."""
    target = move.target
    is_list_item = isinstance(target[-1], int)
    if is_list_item and tree.written_path(target) == move.problem.path:
        return target  # the item is corrected where it stands
    # Walk up until the parent is a mapping in the text. The top level always is.
    length = next(length for length in range(len(target), 0, -1) if tree.is_written_mapping(target[: length - 1]))
    return target[:length]


def _correction(line: Path, group: list[MovedValue], tree: CorrectedTree) -> Correction:
    """Return the edit of the text that writes the corrected line and removes the entries that moved into it."""
    is_certain = all(move.is_certain for move in group) and not tree.is_in_doubt(line)
    holder = tree.written_path(line[:-1])
    written = tree.written_path(line)
    is_already_written = written[:-1] == holder and tree.written_value(line) is not ABSENT

    # The new line replaces its old version, and each entry that moved into it.
    sources = [written] if is_already_written else []
    for move in group:
        source = move.problem.path
        # A missing key is reported at its parent, which must stay.
        if value_at(tree.document.data, source) is not ABSENT and source != holder:
            sources.append(source)
    replaced = _collapse_emptied_mappings(list(dict.fromkeys(sources)), holder, tree)
    value = _value_as_typed(line, replaced, tree)

    key = line[-1]
    only_value_changes = is_already_written and replaced == [written] and written[-1] == key
    if isinstance(key, int) or only_value_changes:
        return Correction(written, "value", _value_text(value, tree), is_certain)

    # Overwrite the first replaced entry of the same mapping, if there is one, and remove the others.
    text = _entry_text(key, value, tree)
    overwritten = next((path for path in replaced if path[:-1] == holder), None)
    removed = tuple(path for path in replaced if path != overwritten)
    if overwritten is None:
        return Correction(holder, "addition", text, is_certain, removed)
    return Correction(overwritten, "entry", text, is_certain, removed)


def _value_as_typed(line: Path, sources: list[Path], tree: CorrectedTree) -> object:
    """Return the corrected value of a line, in the spelling of the entries that it replaces."""
    value = tree.at(line)
    literals = (literal for source in sources for _, literal in literals_below(source, tree.document))
    typed_text_by_number = {
        str(literal.value): literal.text for literal in literals if type(literal.value) in (int, float)
    }
    if isinstance(value, str):
        # A number that becomes a name or a version keeps its digits: `postgresql@16.10`.
        name, at_sign, number = value.rpartition("@")
        value = name + at_sign + typed_text_by_number.get(number, number)
    return as_typed(value, tree.document, sources)


def _collapse_emptied_mappings(paths: list[Path], holder: Path, tree: CorrectedTree) -> list[Path]:
    """Return the paths to remove. Where all entries of a mapping are removed, the mapping replaces them."""
    collapsed = []
    for path in paths:
        outer = value_at(tree.document.data, path[:-1])
        is_emptied = isinstance(outer, dict) and all((*path[:-1], key) in paths for key in outer)
        # Only a direct field of `holder` is removed whole, never a section or a component.
        is_field = path[:-2] == holder and len(holder) > 1
        collapsed.append(path[:-1] if is_emptied and is_field else path)
    return list(dict.fromkeys(collapsed))


def _instruction(move: MovedValue, line: Path, correction: Correction, tree: CorrectedTree) -> str:
    """Return the sentence that tells the user what to write, add, move or remove."""
    is_item = isinstance(line[-1], int)
    text = correction.text
    if correction.replaces == "value" and not is_item:
        text = f"{_value_text(line[-1], tree)}: {text}"
    if len(text) > _LONGEST_LINE:
        return f"Move it to `{'.'.join(map(str, move.target))}`."
    suggestion = f"your own value, such as `{text}`" if move.is_example else f"`{text}`"
    # An ambiguous value has a second reading, such as `30ms` next to `30s`.
    if move.other is not None and line == move.target and not is_item:
        suggestion += f" or `{_entry_text(line[-1], move.other, tree)}`"
    return _edit_in_words(correction, suggestion, move.problem.path, line)


def _edit_in_words(correction: Correction, suggestion: str, problem_path: Path, line: Path) -> str:
    """Return the sentence that says where to write `suggestion`, and which keys it replaces."""
    replaces_entry = correction.replaces == "entry"
    if not correction.removed:
        replaces_parent = replaces_entry and correction.path == problem_path[:-1]
        if replaces_parent:
            return f"Replace all of `{correction.path[-1]}` with {suggestion}."
        verb = "Add" if correction.replaces == "addition" else "Write"
        return f"{verb} {suggestion}."

    is_same_mapping = all(path[:-1] == correction.path[:-1] for path in correction.removed)
    if replaces_entry and is_same_mapping:
        return f"Replace {_listed_keys([correction.path, *correction.removed])} with {suggestion}."
    replaced = f", replacing `{correction.path[-1]}`" if replaces_entry else ""
    return f"Remove {_listed_keys(correction.removed)} and write {suggestion} {_place_in_words(line[:-1])}{replaced}."


def _listed_keys(paths: Iterable[Path]) -> str:
    """Return the last key of each path, as in "`a` and `b`"."""
    return listed([f"`{path[-1]}`" for path in paths], "and")


def _place_in_words(holder: Path) -> str:
    if not holder:
        return "at the top level"
    return f"in the `{holder[-2]}` entry" if isinstance(holder[-1], int) else f"under `{holder[-1]}`"


def _entry_text(key: object, value: object, tree: CorrectedTree) -> str:
    """Return `key: value` on one line."""
    return _value_text({key: value}, tree)[1:-1]


def _value_text(value: object, tree: CorrectedTree) -> str:
    """Return the value on one line, which is valid in a block and in braces. In JSON for a manifest in JSON."""
    return as_json(value) if _JSON.match(tree.document.text) else flow(value)
