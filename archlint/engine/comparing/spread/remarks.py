"""Describes the new harm of an existing finding."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.phrases import listed

if TYPE_CHECKING:
    from archlint.engine.comparing.spread.newly_affected import Affected

_MAX_NAMES = 5


def remarks_on(affected: Sequence[Affected]) -> Iterator[str]:
    """Yield one sentence for the newly affected flows, and one for the writes."""
    if flows := _quoted(flow for flow in affected if not flow.is_write):
        yield f"This now also affects the {listed(flows, most=_MAX_NAMES)} {'flow' if len(flows) == 1 else 'flows'}"
    if targets := _quoted(write for write in affected if write.is_write):
        yield f"This may now also duplicate a new write to {listed(targets, most=_MAX_NAMES)}"
    if not affected:  # the only other kind of new harm
        yield "The harm is known here, but was only assumed for the component that this one replaces"


def _quoted(affected: Iterable[Affected]) -> list[str]:
    return list(dict.fromkeys(f"'{entry.name}'" for entry in affected))
