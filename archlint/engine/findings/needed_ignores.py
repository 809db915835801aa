"""The ignores that would suppress a finding, and the sentence that suggests them."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.records import dataclass, replace

PLACEHOLDER = "REASON"
"""The placeholder in the ignore comment that a finding suggests. It does not count as a reason."""


@dataclass(frozen=True, slots=True)
class NeededIgnore:
    """An ignore that would suppress a finding. It goes above `line` of `file`.

    If it names its `subject`, it may stand in any file that the change touches. A deleted subject has no line.
    """

    selectors: tuple[str, ...]
    file: str = ""
    line: int = 0
    subject: str = ""
    reason: str = PLACEHOLDER

    @property
    def comment(self) -> str:
        reason = f"{self.subject}: {self.reason}" if self.subject else self.reason
        return f"# archlint: ignore[{','.join(self.selectors)}] {reason}"

    @property
    def where(self) -> str:
        return "to any changed file" if self.subject else f"above {self.file}:{self.line}"


def merge_ignores(ignores: Sequence[NeededIgnore]) -> tuple[NeededIgnore, ...]:
    """Return one ignore for each place, with the selectors of all that go there."""
    lines = {(ignore.file, ignore.line) for ignore in ignores if not ignore.subject}
    selectors: dict[NeededIgnore, list[str]] = {}
    for ignore in ignores:
        if (ignore.file, ignore.line) in lines:
            place = replace(ignore, selectors=(), subject="")
        else:
            place = NeededIgnore((), subject=ignore.subject)
        selectors.setdefault(place, []).extend(ignore.selectors)
    return tuple(replace(place, selectors=tuple(dict.fromkeys(names))) for place, names in selectors.items())


def suggest_ignores(ignores: Sequence[NeededIgnore]) -> str:
    """Return the sentence that says where to write these ignores, or "" if there are none."""
    comments = ", and ".join(f"this {ignore.where}: `{ignore.comment}`" for ignore in ignores)
    return f"To suppress it, add {comments}." if comments else ""
