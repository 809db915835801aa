"""Checks a new ref, version or repository of a source like any other upgrade.

The evaluated sources are compared, so this also covers one that is set through a variable, a patch or another object,
and one for which archlint reads the working tree.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from typing import NamedTuple

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.inventory import UnreadInput, is_excluded_part, part_id
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.file_coverage.harmless_edits import UnreadEdits
from archlint.gate.file_coverage.versions import ChartVersions, Upgrade, routine_upgrade
from archlint.importers.reading.expanded import placed
from archlint.production.inputs import HELM, LOCAL, Inputs
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.value_edits import ValueEdit, single_edits

_NOT_THE_REPOSITORY = re.compile(r"^(?:\w+::)?(?:[\w+]+://)?(?:[^/]*@)?|\.git(?=/|$)")
_KIND_OF_REF = re.compile(r"^refs/(?:tags|heads)/")
_ALIAS = re.compile(r"[\w-]+")
_ADVICE = "review the difference between both versions manually"


class SourceChange(NamedTuple):
    """The source of one module, chart or application in both revisions."""

    base: Inputs
    head: Inputs

    def edits(self) -> list[ValueEdit]:
        """Return the edits of the repository and version whose effect archlint hasn't compared."""
        old = _canonical(self.base)
        new = _canonical(self.head)
        if self.base.is_rendered and self.head.is_rendered:
            if LOCAL in (old["url"], new["url"]):
                return []
            old["version"] = new["version"]
        is_defined_once = _is_alias(old["url"]) != _is_alias(new["url"]) and LOCAL not in (old["url"], new["url"])
        if is_defined_once and self.base.values["alias"].value == self.head.values["alias"].value:
            return []
        if self.head.address.type != HELM or self.head.is_rendered:  # another folder's files are compared
            old["path"] = new["path"]
        keys = self.head.address.type, self.head.address.name
        return single_edits(placed(old, self.head.origin), placed(new, self.head.origin), keys)

    def upgrades(self) -> list[Upgrade]:
        """Return the upgrades that the edits make, or nothing if one of them isn't routine."""
        charts = ChartVersions()
        if self.head.address.type == HELM:
            new = _canonical(self.head)
            chart = frozenset({(f"{new['url']}/{new['path']}", new["version"])})
            charts = ChartVersions(chart, chart)
        upgrades = [routine_upgrade(edit, charts) for edit in self.edits()]
        return list(filter(None, upgrades)) if all(upgrades) else []

    def is_written_in(self, lines: Sequence[str]) -> bool:
        texts = (self.head.values[edit.names[-1]].text() for edit in self.edits())
        return any(text in line for text in filter(None, texts) for line in lines)


def _canonical(pin: Inputs) -> dict[str, str]:
    """Return the values of a source without the spelling that makes no difference, such as SSH or HTTPS."""
    values = {key: pin.values[key].text() or "" for key in ("url", "version", "path")}
    values["url"] = _NOT_THE_REPOSITORY.sub("", values["url"].lower().rstrip("/")).replace(":", "/")
    values["version"] = _KIND_OF_REF.sub("", values["version"])
    return values


def _is_alias(url: str) -> bool:
    """Return whether a source only has a name, because the files don't define it."""
    return _ALIAS.fullmatch(url) is not None and UNKNOWN_TEXT not in url


_PAIRING_KEYS: tuple[Callable[[Inputs], Hashable], ...] = (
    lambda pin: (pin.address, *_canonical(pin).values()),
    lambda pin: (pin.address, _canonical(pin)["path"]),
    lambda pin: (pin.address.type, *_canonical(pin).values()),
    lambda pin: pin.address,
    lambda pin: (pin.address.type, _canonical(pin)["path"]),
)
"""From the strongest evidence to the weakest. Those without the address follow a rename."""


def changed_sources(base: Sequence[Inputs], head: Sequence[Inputs]) -> Iterator[SourceChange]:
    for key in _PAIRING_KEYS:
        waiting: dict[Hashable, list[Inputs]] = {}
        for pin in base:
            waiting.setdefault(key(pin), []).append(pin)
        unpaired = []
        for pin in head:
            if not (matches := waiting.get(key(pin))):
                unpaired.append(pin)
            elif (change := SourceChange(matches.pop(0), pin)).edits():
                yield change
        base = [pin for pins in waiting.values() for pin in pins]
        head = unpaired


class SourceVerdicts:
    """`unread` are the head's unread parts, of which `needs_review` leaves out the auxiliary and excluded ones."""

    def __init__(
        self, context: GateContext[Revision], unread: Sequence[UnreadInput], needs_review: Callable[[UnreadInput], bool]
    ) -> None:
        self._context = context
        self._unread = unread
        self._needs_review = needs_review

    def added_to(self, verdicts: Mapping[str, FileVerdict], changes: Sequence[SourceChange]) -> dict[str, FileVerdict]:
        """Return the verdicts with "not checked" for each file that changes a source, or a note if that is routine."""
        updated = dict(verdicts)
        upgrades_by_path: dict[str, list[Upgrade]] = {}
        for change in changes:
            parts = self._parts_to_review(change.head)
            upgrades = [] if self._context.options.fails_if_unchecked else change.upgrades()
            for path in self._causes(change, verdicts) if parts else ():
                if upgrades:
                    upgrades_by_path.setdefault(path, []).extend(upgrades)
                elif updated[path].status != "not-judged":
                    updated[path] = _unchecked(path, change, parts)
        for path, upgrades in upgrades_by_path.items():
            if updated[path].status == "compared" and not updated[path].note:
                updated[path] = UnreadEdits(upgrades=tuple(upgrades)).as_pass(shown_path(path))
        return updated

    def _parts_to_review(self, pin: Inputs) -> tuple[str, ...]:
        """Return the IDs of the unread parts that a source belongs to, or else its own, unless they need no review."""
        path = os.path.realpath(pin.origin.file.name)
        line = {pin.origin.place.line}
        parts = [part for part in self._unread if part.path == path and not part.form and part.has_any(line)]
        if parts and not pin.is_rendered:
            return tuple(part.part_id for part in parts if self._needs_review(part))
        own_id = part_id(path, "source", pin.address.name)
        return () if is_excluded_part(own_id, self._context.request.exclude) else (own_id,)

    def _causes(self, change: SourceChange, verdicts: Mapping[str, FileVerdict]) -> list[str]:
        """Return the changed files that write the new value, or else all that production reads."""
        read = [path for path, verdict in verdicts.items() if verdict.status in ("compared", "not-judged")]
        suspects = read or list(verdicts)
        writers = [path for path in suspects if change.is_written_in(self._new_lines(path))]
        own_file = os.path.realpath(change.head.origin.file.name)
        return [own_file] if own_file in writers else writers or suspects

    def _new_lines(self, path: str) -> list[str]:
        file = self._context.file(path)
        return [file.head[number - 1] for number in file.replaced]


def _unchecked(path: str, change: SourceChange, parts: tuple[str, ...]) -> FileVerdict:
    # The message quotes no address, because that may hold a token.
    is_same_source = all(edit.names[-1] == "version" for edit in change.edits())
    what = "another version of its source" if is_same_source else "another source"
    reason = f"'{change.head.address.name}' now comes from {what}, which archlint can't compare"
    return FileVerdict(shown_path(path), "not-judged", reason, _ADVICE, parts=parts)
