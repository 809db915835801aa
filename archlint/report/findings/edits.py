"""Says in words what a change does to its systems: in one line, and edit by edit."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, get_args

from archlint.engine.findings.listed_edits import EffectKind
from archlint.phrases import counted, listed

if TYPE_CHECKING:
    from archlint.engine.findings.listed_edits import ListedEdit
    from archlint.engine.findings.results import Report, Since

_MOST_ON_SCREEN = 10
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


def named_edit_lines(report: Report, since: Since) -> Iterator[str]:
    """Yield a line for each edit that weakens, eases, deletes or replaces something, unless a finding says it."""
    shown = (*report.unsuppressed, *report.newly_accepted)
    # A finding about one field's edit has that field's path as its key.
    reported_paths = {finding.path for finding in shown if finding.key == finding.path}
    in_no_longer_checked_lines = {edit for unchecked in since.no_longer_judged for edit in unchecked.edits}
    edits = [
        edit
        for edit in by_importance(since.named_edits)
        if edit.path not in reported_paths and edit not in in_no_longer_checked_lines
    ]
    # Replacements are never truncated, because they explain why findings were inherited.
    replacements = [edit for edit in since.named_edits if edit.kind == "replaced"]
    edits = [edit for edit in edits if edit.kind != "replaced"]
    for edit in (*replacements, *edits[:_MOST_ON_SCREEN]):
        yield f"{label_of(edit)}: {sentence_of(edit)} ({edit.file}:{edit.line})."
    if len(edits) > _MOST_ON_SCREEN:
        yield f"Other edits: {summary_line(edits[_MOST_ON_SCREEN:])} (`--format markdown` lists them)."
