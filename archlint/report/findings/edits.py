"""Says in words what a change does to its systems: in one line, and edit by edit."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import get_args

from archlint.common.phrases import counted, listed
from archlint.engine.findings.listed_edits import EffectKind, ListedEdit
lazy from archlint.engine.findings.results import Report
lazy from archlint.report.findings.edit_blocks import Block

_MOST_ON_SCREEN = 10
_HOLDS_DATA = frozenset({"datastore", "broker", "topic", "system"})
_EFFECTS = get_args(EffectKind)
_KINDS = ("replaced", "added", "gone", "renamed", "changed")
_VERBS = {"added": "added", "gone": "removed", "renamed": "renamed", "replaced": "replaced"}
_NOUNS = {"publish": "publisher", "consume": "consumer", "kind of change": "change type"}
_PLURALS = {
    "dependency": "dependencies",
    "capacity": "capacities",
    "availability": "availabilities",
    "technology": "technologies",
}
_SUMMARIES = {
    "replaced": ("table", "replaced"),
    "weakened": ("safeguard", "weakened"),
    "cut": ("limit", "reduced"),
    "deleted": ("field", "deleted"),
    "raised": ("capacity", "raised"),
    "measured": ("value", "measured"),
}
_EASED_SUMMARIES = {
    "objective": ("SLO", "lowered"),
    "load": ("load", "lowered"),
    "capacity": ("capacity", "raised"),
    "time": ("duration", "lowered"),
    "availability": ("availability", "raised"),
    "harm": ("risk", "declared harmless"),
    "access": ("write", "declared read-only"),
    "technology": ("technology", "no longer recognised"),
    "origin": ("value", "marked as uncertain"),
    "coverage": ("manifest", "unlinked from deployment files"),
}


def by_importance(edits: Iterable[ListedEdit]) -> list[ListedEdit]:
    """Sort edits: those with an effect, then added, removed or renamed elements, then other values."""

    def rank(edit: ListedEdit) -> tuple[int, int]:
        if edit.effect is not None:
            return 0, _EFFECTS.index(edit.effect)
        return (2, 0) if edit.field else (1, _KINDS.index(edit.kind))

    return sorted(edits, key=rank)


def summary_line(edits: Sequence[ListedEdit]) -> str:
    """Return a line such as "1 service and 2 calls added, 1 SLO lowered"."""
    # Components come first, then links, then fields.
    whole_first = sorted(by_importance(edits), key=lambda edit: (bool(edit.field), not edit.field and bool(edit.links)))
    nouns_by_verb: dict[str, Counter[str]] = {}
    for noun, verb in map(_noun_and_verb, whole_first):
        nouns_by_verb.setdefault(verb, Counter())[noun] += 1
    return ", ".join(
        f"{listed([counted(count, noun, _PLURALS.get(noun)) for noun, count in nouns.items()])} {verb}"
        for verb, nouns in nouns_by_verb.items()
    )


def _noun_and_verb(edit: ListedEdit) -> tuple[str, str]:
    """Return the words under which the summary line counts an edit, such as ("SLO", "lowered")."""
    if not edit.field:
        return _noun(edit), _verb(edit)
    if edit.effect == "eased":
        return _EASED_SUMMARIES[edit.effect_name]
    if edit.effect == "weakened" and edit.after is None:
        return "safeguard", "deleted"
    if edit.effect is not None:
        return _SUMMARIES[edit.effect]
    return "value", "set" if edit.kind == "added" else "changed"


def _noun(edit: ListedEdit) -> str:
    return _NOUNS.get(edit.noun, edit.noun)


def _verb(edit: ListedEdit) -> str:
    return "moved" if edit.has_moved else _VERBS[edit.kind]


def label_of(edit: ListedEdit) -> str:
    """Return the word that starts the line of an edit, such as "Weakened" or "Added"."""
    is_deleted_field = edit.field and edit.after is None
    if is_deleted_field and edit.effect is not None:
        return "Not carried over" if edit.former_owner else "Deleted"
    _, verb = _noun_and_verb(edit)
    return verb.capitalize()


def sentence_of(edit: ListedEdit) -> str:
    """Return an edit in words, without its label and its place."""
    if edit.effect_name == "coverage":
        return f"{edit.text}, so its deployment files are not checked"
    if edit.field:
        source = f", but its source {edit.unchanged_source} didn't change" if edit.unchanged_source else ""
        return edit.text + source
    if edit.kind == "renamed":
        return f"{_noun(edit)} '{edit.before}' is now '{edit.after}'"
    if edit.kind == "replaced":
        return f"'{edit.after}' replaces {_noun(edit)} '{edit.before}'"
    # The value of a whole element is a mapping of its fields, such as `{replicas: 2}`.
    facts = (edit.after or edit.before or "{}").removeprefix("{").removesuffix("}")
    return f"{name_of(edit)} (`{facts}`)" if facts else name_of(edit)


def name_of(edit: ListedEdit) -> str:
    """Return the added or removed element, such as "service 'fraud'"."""
    return edit.owners if edit.owner_has_noun else f"{_noun(edit)} {edit.owners}"


def edit_line(edit: ListedEdit) -> str:
    return f"{label_of(edit)}: {sentence_of(edit)} ({edit.file}:{edit.line})."


def needs_review(edit: ListedEdit) -> bool:
    return removes_data(edit) or edit.kind == "replaced" or edit.effect is not None or bool(edit.unchanged_source)


def removes_data(edit: ListedEdit) -> bool:
    """Return whether the edit forces a replacement, or removes a whole element that holds data."""
    return edit.effect == "replaced" or (edit.kind == "gone" and not edit.field and edit.noun in _HOLDS_DATA)


def untold_edits(edits: Iterable[ListedEdit], report: Report, blocks: Sequence[Block]) -> list[ListedEdit]:
    """Return the edits that no block, finding or "no longer checked" line names, the most important first."""
    assert report.since is not None
    in_other_lines = {edit for unchecked in report.since.no_longer_judged for edit in unchecked.edits}
    # A finding about one field's edit has that field's path as its key.
    shown = (*report.unsuppressed, *report.newly_accepted)
    reported_paths = {finding.path for finding in shown if finding.key == finding.path}

    def is_told(edit: ListedEdit) -> bool:
        if edit.kind == "replaced":  # it explains why findings were inherited
            return False
        return edit in in_other_lines or edit.path in reported_paths or any(_tells(block, edit) for block in blocks)

    return [edit for edit in by_importance(edits) if not is_told(edit)]


def _tells(block: Block, edit: ListedEdit) -> bool:
    """Return whether a block is about this entry of the list."""
    if edit.is_stated:
        # The heading of a new element doesn't show its fields, only those that it fails to carry over.
        around = (told for told in block.edits if told.covers(edit.file, edit.path))
        is_in_heading = edit.is_not_carried_over and not block.is_one_line
        return any(told.key or told.path == edit.path or is_in_heading for told in around)
    # One key of a deployment file may set many fields of a component, and on other lines, as a Helm toggle does.
    is_on_its_line = any((told.file, told.line) == (edit.file, edit.line) for told in block.edits)
    return is_on_its_line or (bool(edit.field) and (edit.system, edit.owner) in block.components)


def first_edit_lines(edits: Sequence[ListedEdit]) -> Iterator[str]:
    """Yield a line for each replacement and for the first other edits, then one that counts the rest."""
    replacements = [edit for edit in edits if edit.kind == "replaced"]
    others = [edit for edit in edits if edit.kind != "replaced"]
    yield from map(edit_line, (*replacements, *others[:_MOST_ON_SCREEN]))
    if rest := others[_MOST_ON_SCREEN:]:
        yield f"Other edits: {summary_line(rest)} (`--format markdown` lists them)."
