"""The Fix of each mistake: the line to write, and where. Mistakes that end up in one line show the same line."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.manifest.corrections.tree import CorrectedTree
from archlint.manifest.text.literals import as_typed, literals_below
from archlint.manifest.text.problems import Correction, Path, Problem
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import as_json, flow
from archlint.phrases import listed
from archlint.records import dataclass, replace

_LONGEST_LINE = 400
_JSON = re.compile(r'\s*\{\s*"')


@dataclass(frozen=True, slots=True)
class MovedValue:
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


@dataclass(frozen=True, slots=True)
class SplitBlock:
    """An invalid block whose keys have moved to several `targets`. `elsewhere` are lines for other elements."""

    problem: Problem
    targets: tuple[Path, ...]
    elsewhere: tuple[str, ...]
    note: str


def with_fix_of_split(split: SplitBlock, tree: CorrectedTree) -> Problem:
    """Return the block's problem, with a hint that lists the lines which replace the block."""
    block = split.problem.path
    lines = dict.fromkeys(_line_of(MovedValue(split.problem, target), tree) for target in split.targets)
    replaced = [block]
    replacements = []
    for line in lines:
        text = f"`{_entry_text(line[-1], tree.at(line), tree)}`"
        is_beside_block = tree.written_path(line[:-1]) == block[:-1]
        replacements.append(text if is_beside_block else f"{text} {_place_in_words(line[:-1])}")
        if is_beside_block and tree.written_value(line) is not ABSENT:
            replaced.append(tree.written_path(line))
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
    if isinstance(target[-1], int) and tree.written_path(target) == move.problem.path:
        return target
    length = next(length for length in range(len(target), 0, -1) if tree.is_written_mapping(target[: length - 1]))
    return target[:length]


def _correction(line: Path, group: list[MovedValue], tree: CorrectedTree) -> Correction:
    """Return the edit of the text that writes the corrected line and removes the entries that moved into it."""
    is_certain = all(move.is_certain for move in group) and not tree.is_in_doubt(line)
    holder = tree.written_path(line[:-1])
    written = tree.written_path(line)
    existing = [written] if written[:-1] == holder and tree.written_value(line) is not ABSENT else []
    sources = [move.problem.path for move in group if value_at(tree.document.data, move.problem.path) is not ABSENT]
    sources = [path for path in sources if path != holder]  # a missing key is reported at its parent
    replaced = _collapse_emptied_mappings(list(dict.fromkeys([*existing, *sources])), holder, tree)
    value = _value_as_typed(line, replaced, tree)
    if isinstance(line[-1], int) or (replaced == [written] and written[-1] == line[-1] and existing):
        return Correction(written, "value", _value_text(value, tree), is_certain)
    text = _entry_text(line[-1], value, tree)
    replaced_in_place = next((path for path in replaced if path[:-1] == holder), None)
    removed = tuple(path for path in replaced if path != replaced_in_place)
    if replaced_in_place is None:
        return Correction(holder, "addition", text, is_certain, removed)
    return Correction(replaced_in_place, "entry", text, is_certain, removed)


def _value_as_typed(line: Path, sources: list[Path], tree: CorrectedTree) -> object:
    """Return the corrected value of a line, in the spelling of the entries that it replaces."""
    value = tree.at(line)
    literals = (literal for source in sources for _, literal in literals_below(source, tree.document))
    numbers = {str(literal.value): literal.text for literal in literals if type(literal.value) in (int, float)}
    if isinstance(value, str):
        # A number that becomes a name or a version keeps its digits: `postgresql@16.10`.
        name, at_sign, number = value.rpartition("@")
        value = name + at_sign + numbers.get(number, number)
    return as_typed(value, tree.document, sources)


def _collapse_emptied_mappings(paths: list[Path], holder: Path, tree: CorrectedTree) -> list[Path]:
    """Return the paths to remove. Where all entries of a mapping are removed, the mapping replaces them."""
    collapsed = []
    for path in paths:
        outer = value_at(tree.document.data, path[:-1])
        is_emptied = isinstance(outer, dict) and all((*path[:-1], key) in paths for key in outer)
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
    if move.other is not None and line == move.target and not is_item:
        suggestion += f" or `{_entry_text(line[-1], move.other, tree)}`"
    if correction.replaces == "entry" and correction.path == move.problem.path[:-1] and not correction.removed:
        return f"Replace all of `{correction.path[-1]}` with {suggestion}."
    if not correction.removed:
        return f"{'Add' if correction.replaces == 'addition' else 'Write'} {suggestion}."
    is_same_mapping = all(path[:-1] == correction.path[:-1] for path in correction.removed)
    if correction.replaces == "entry" and is_same_mapping:
        return f"Replace {_listed_keys([correction.path, *correction.removed])} with {suggestion}."
    replaced = f", replacing `{correction.path[-1]}`" if correction.replaces == "entry" else ""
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
