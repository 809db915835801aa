"""Builds `also_assumes` notes, which say what harm a finding assumes and how to declare otherwise.

Where the manifest declares the harm or the tier, nothing is assumed.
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
    """Return the assumption that a store's data, or a broker's messages, must not be lost."""
    if stated(store.spec, "tier") is not None or must_be_kept(store):
        return ()
    denial = _BEST_EFFORT
    if isinstance(store, Datastore):
        denial += ", or declare it as a projection with `rebuildable: true`"
    return (f"losing the data in '{store.label}' is harmful. If not, set {denial}",)


def assume_messages_matter(*topics: Topic | None) -> tuple[str, ...]:
    known = list(filter(None, topics))
    if not known or must_be_kept(*known) or any(topic.spec.delivery is not None for topic in known):
        return ()
    where = f"'{known[0].short_label}'" if len(known) == 1 else "each topic"
    return (f"losing a message is harmful. If not, set `delivery: at-most-once` on {where}",)


def assume_outage_matters(component: Component, analyses: Analyses) -> tuple[str, ...]:
    if stated(component.spec, "tier") is not None or analyses.promises.concern(component):
        return ()
    return (f"a failure of '{component.label}' is harmful. If not, set {_BEST_EFFORT}",)


def assume_duplicate_matters(targets: str) -> tuple[str, ...]:
    """Return the assumption that duplicate writes are harmful. The names in `targets` are already quoted."""
    return (f"duplicate writes to {targets} are harmful. If not, set `duplicates: harmless` on the call",)
