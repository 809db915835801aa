"""Declared facts that nothing uses. `analysis/no_effect/` finds them."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.no_effect.model import NoEffect
from archlint.analysis.no_effect.rows import all_rows, facts_with_a_row
from archlint.checks.manifest.no_effect import no_effect_finding
from archlint.plugin import WARNING, Finding, Iterator, System, check
lazy from archlint.analysis.no_effect.limit_keys import unused_limits
lazy from archlint.analysis.no_effect.misplaced_settings import misplaced_settings
lazy from archlint.analysis.no_effect.overridden_settings import overridden_settings

_MENTIONS = tuple(sorted({"limits", "settings", *(word for row in all_rows() for word in row.mentions)}))


@check("MAN019", "fact-without-effect", severity=WARNING, mentions=_MENTIONS, harm=0, when=1)
def fact_without_effect(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A value in the manifest has no effect, so it is never checked.

    What it finds: a value that is valid in the manifest, but that no check uses in that position:

    - a reference to the wrong kind of component for the field, or a name that matches nothing
    - a key under `limits` that isn't one of the technology's limits
    - a value under `settings` that isn't one of the technology's settings, and belongs under `limits` or in a field
    - a field that applies only to other kinds of component, or only together with another field
    - a field or setting that another one overrides with a different value
    - a load that isn't propagated to a downstream limit, or a limit that no load is propagated to

    This is a warning if the value affects a load, limit, guarantee, duplicate or single point of failure. Otherwise, it
    is reported as info. Imported values are not checked. MAN015, MAN017, MAN018 and MAN023 report the same problem for
    `technology`, `origins`, misspelt `settings` and `misread`.

    Why it matters: an ignored value looks just like one that passed its checks. The run succeeds, but production still
    hits the limit.

    At 3 AM: both the load and the limit are in the manifest, but no check ever compared them.

    How to fix: move the value to the field suggested in the finding, or remove it.

    When it is wrong: the value is meant as a note. Move it to `description`, or to a key that begins with `x-`.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        externals:
          mail: {technology: ses, limits: {request_rate: 14/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        externals:
          mail: {technology: ses, limits: {sending_rate: 14/s}}
    """
    for fact in (*facts_with_a_row(system, analyses), *_facts_of_technologies(system)):
        yield no_effect_finding(fact)


def _facts_of_technologies(system: System) -> Iterator[NoEffect]:
    """Yield the `limits` and `settings` without effect. Their modules are imported only if these are set."""
    for component in system.components.values():
        if getattr(component.as_written, "limits", None):
            yield from unused_limits(component)
        if getattr(component.as_written, "settings", None):
            yield from misplaced_settings(component)
            yield from overridden_settings(component)
