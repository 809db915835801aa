"""The ignores that would suppress a finding, and the sentence that suggests them."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct
from msgspec.structs import replace

lazy from archlint.knowledge.languages import language_of

PLACEHOLDER = "REASON"
"""The placeholder in the ignore comment that a finding suggests. It does not count as a reason."""
THIS_EDIT = "this edit"
"""With a colon, it starts the reason of an ignore that only accepts the edit below it."""
WITHOUT_IGNORE_COMMENTS = (".json", ".jsonc", ".bicep", ".bicepparam", ".xml")
WITHOUT_HASH_COMMENTS = (*WITHOUT_IGNORE_COMMENTS, ".js", ".ts", ".go", ".java", ".cs")
"""An ignore in any changed file may name a finding in one of these."""


class NeededIgnore(Struct, frozen=True):
    """An ignore that would suppress a finding. It goes above `line` of `file`.

    If it names its `subject`, it may stand in any file that the change touches. A deleted subject has no line.
    """

    selectors: tuple[str, ...]
    file: str = ""
    line: int = 0
    subject: str = ""
    reason: str = PLACEHOLDER
    hidden: tuple[str, ...] = ()
    """The rule and message of each finding it is for that only appears once another one is suppressed."""
    waiver: str = ""
    """For a finding that got worse: the entry for `waivers` in `file` that takes the place of a comment."""

    @property
    def comment(self) -> str:
        reason = f"{self.subject}: {self.reason}" if self.subject else self.reason
        mark = self.source_mark or "#"
        return f"{mark} archlint: ignore[{','.join(self.selectors)}] {reason}"

    @property
    def where(self) -> str:
        """Return where to add the comment. One that names its subject works anywhere, and others at their line."""
        return "to any changed file" if self.subject and not self.source_mark else f"above {self.file}:{self.line}"

    @property
    def source_mark(self) -> str:
        """Return the comment mark of its file if that is application code, and otherwise ""."""
        language = language_of(self.file)
        if not self.line or not language.is_source:
            return ""
        return "#" if "#" in language.comment_marks else "//"


class IgnoreChoice(Struct, frozen=True):
    """The ignore that accepts a finding for good, and its `this edit:` form. They are equal if it has no such form."""

    lasting: NeededIgnore
    for_edit: NeededIgnore


def merge_ignores(ignores: Sequence[NeededIgnore]) -> tuple[NeededIgnore, ...]:
    """Return one ignore for each place, with the selectors of all that go there."""
    lines = {(ignore.file, ignore.line) for ignore in ignores if not ignore.subject and not ignore.waiver}
    groups: dict[NeededIgnore, list[NeededIgnore]] = {}
    for ignore in ignores:
        # An ignore with a subject can go anywhere, so it joins a comment that its line needs anyway.
        if (ignore.file, ignore.line) in lines:
            place = replace(ignore, selectors=(), subject="", hidden=())
        elif ignore.source_mark or ignore.waiver:
            place = replace(ignore, selectors=(), hidden=())
        else:
            place = NeededIgnore((), subject=ignore.subject)
        groups.setdefault(place, []).append(ignore)
    return tuple(_merged(place, group) for place, group in groups.items())


def _merged(place: NeededIgnore, ignores: Sequence[NeededIgnore]) -> NeededIgnore:
    selectors = dict.fromkeys(selector for ignore in ignores for selector in ignore.selectors)
    return replace(place, selectors=tuple(selectors), hidden=_hidden_findings(ignores))


def _hidden_findings(ignores: Sequence[NeededIgnore]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(finding for ignore in ignores for finding in ignore.hidden))


def suggest_ignores(ignores: Sequence[NeededIgnore]) -> str:
    """Return where to write these ignores and waivers and what else they suppress, or "" if there are none."""
    steps = [f"this {ignore.where}: `{ignore.comment}`" for ignore in ignores if not ignore.waiver]
    level = "" if steps else " at its current level"
    waivers = [ignore for ignore in ignores if ignore.waiver]
    for file in dict.fromkeys(ignore.file for ignore in waivers):
        entries = " and ".join(f"`- {ignore.waiver}`" for ignore in waivers if ignore.file == file)
        steps.append(f"this under `waivers` in {file}: {entries}")
    hidden = "".join(f" This also suppresses {finding}." for finding in _hidden_findings(ignores))
    return f"To suppress it{level}, add {', and '.join(steps)}.{hidden}" if steps else ""
