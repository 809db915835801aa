"""Says which harm a finding assumes, and names the line that denies it. Each function returns `also_assumes`.

Where the manifest states the harm or the tier, nothing is assumed.
"""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.primitives.message_loss import must_be_kept
from archlint.plugin import Component, Datastore, Topic, Trait, stated

_BEST_EFFORT = "`tier: best-effort`"


def traits_for(assumed_harm: tuple[str, ...]) -> tuple[Trait, ...]:
    """Return `ASSUMED_HARM` if a function of this module has returned an assumption."""
    return (Trait.ASSUMED_HARM,) if assumed_harm else ()


def assume_data_matters(store: Component) -> tuple[str, ...]:
    """Return that the data of a store, or the messages of a broker, must not be lost."""
    if stated(store.spec, "tier") is not None or must_be_kept(store):
        return ()
    denial = _BEST_EFFORT
    if isinstance(store, Datastore):
        denial += ", or a projection with `rebuildable: true`"
    return (f"what {store.label} holds must not be lost (else state {denial})",)


def assume_messages_matter(*topics: Topic | None) -> tuple[str, ...]:
    known = list(filter(None, topics))
    if not known or must_be_kept(*known) or any(topic.spec.delivery is not None for topic in known):
        return ()
    where = known[0].short_label if len(known) == 1 else "each topic"
    return (f"a lost message does harm (else state `delivery: at-most-once` on {where})",)


def assume_outage_matters(component: Component, analyses: Analyses) -> tuple[str, ...]:
    if stated(component.spec, "tier") is not None or analyses.promises.concern(component):
        return ()
    return (f"a failure of {component.label} does harm (else state {_BEST_EFFORT})",)


def assume_duplicate_matters(targets: str) -> tuple[str, ...]:
    return (f"a second write to {targets} does harm (else state `duplicates: harmless` on the call)",)
