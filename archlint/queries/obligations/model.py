"""An obligation: a claim of a manifest, how to prove it, and the results of its tests."""

from __future__ import annotations

import datetime
from collections.abc import Mapping
from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.evidence import Evidence, experiment_name, latest, of_experiment
from archlint.engine.findings.priority import priority
from archlint.manifest.field_paths import key_route
from archlint.queries.obligations.limits import PassCriteria
from archlint.system.elements import Element


class State(Enum):
    """The test status of an obligation, from most to least urgent."""

    FAILED = "failed"
    NEVER = "never"
    STALE = "stale"
    PROVEN = "proven"


class Trial(Struct, frozen=True):
    """A kind of experiment. `hours` of work for the first run, `days` for which its result counts.

    `harm` and `when` are those of the failure that it looks for, on the scales of `archlint.plugin.check`.
    """

    name: str
    hours: int
    days: int
    harm: int
    when: int


QUARTER, HALF_YEAR = 91, 182

TRIALS: Mapping[str, Trial] = {
    trial.name: trial
    for trial in (
        Trial("restore", 4, QUARTER, harm=5, when=2),
        Trial("failover", 2, HALF_YEAR, harm=5, when=2),
        Trial("duplicate-messages", 2, HALF_YEAR, harm=5, when=3),
        Trial("linearizability", 24, HALF_YEAR, harm=5, when=1),
        Trial("load", 8, HALF_YEAR, harm=3, when=4),
        Trial("overload", 4, HALF_YEAR, harm=3, when=4),
        Trial("instance-loss", 1, HALF_YEAR, harm=3, when=3),
        Trial("zone-loss", 8, HALF_YEAR, harm=3, when=1),
        Trial("dependency-latency", 2, HALF_YEAR, harm=3, when=2),
        Trial("dependency-loss", 1, HALF_YEAR, harm=3, when=2),
        Trial("region-loss", 24, HALF_YEAR, harm=3, when=1),
        Trial("restart", 1, HALF_YEAR, harm=3, when=3),
        Trial("partition", 8, HALF_YEAR, harm=5, when=1),
        Trial("cold-cache", 2, HALF_YEAR, harm=4, when=2),
        Trial("autoscaling", 2, HALF_YEAR, harm=3, when=2),
        Trial("cell-loss", 4, HALF_YEAR, harm=3, when=2),
        Trial("duplicate-requests", 2, HALF_YEAR, harm=5, when=2),
        Trial("outbox", 3, HALF_YEAR, harm=5, when=2),
        Trial("transaction", 8, HALF_YEAR, harm=5, when=2),
        Trial("fencing", 3, HALF_YEAR, harm=5, when=2),
        Trial("rebuild", 4, HALF_YEAR, harm=4, when=1),
        Trial("invariant", 2, HALF_YEAR, harm=5, when=1),
        Trial("rollback", 1, QUARTER, harm=3, when=3),
        Trial("alert", 1, QUARTER, harm=2, when=3),
        Trial("emergency-access", 1, QUARTER, harm=4, when=1),
        Trial("capability", 8, HALF_YEAR, harm=4, when=2),
        Trial("pattern", 4, HALF_YEAR, harm=3, when=2),
    )
}


class Obligation(Struct, frozen=True):
    """A claim that only a test can prove. The manifest makes it in `field` of the element `at`.

    `dated` is the route of its test date, if that is another field. `changed` says why old evidence no longer counts.
    `target` names the experiment, and `hits` lists the zones or components that it disrupts. `missing` lists fields
    that would put a number into `passes`. `limits` has those numbers if a tool can check them, and `rate` is the
    claimed load. `fingerprint` changes whenever any claim of the experiment does.
    """

    claim: str
    method: str
    passes: str
    trial: Trial
    target: str
    at: Element
    field: str
    reach: int
    evidence: Evidence = Evidence()
    changed: str = ""
    missing: tuple[str, ...] = ()
    hits: tuple[str, ...] = ()
    dated: str = ""
    limits: PassCriteria | None = None
    rate: float = 0.0
    fingerprint: str = ""

    @property
    def experiment(self) -> str:
        """Return the name of the experiment. Obligations with the same name are proven together."""
        return experiment_name(self.trial.name, self.target)

    @property
    def priority(self) -> int:
        """Return the priority of the failure that the test looks for, on the scale of findings."""
        return priority(self.trial.harm, self.trial.when, self.reach)

    def state(self, today: datetime.date) -> State:
        """Return whether the claim was never tested, has failed, has an outdated proof, or is proven."""
        if self.evidence.last is None:
            return State.NEVER
        if not self.evidence.holds:
            return State.FAILED
        is_expired = (today - self.evidence.last).days > self.trial.days
        return State.STALE if is_expired or self.changed else State.PROVEN


def with_experiment_dates(claim: Obligation) -> Obligation:
    """Return the obligation with the test results that `verification.experiments` records for it.

    Use it for a claim that has no field of its own for a test date, such as `failover.proven`.
    """
    recorded = of_experiment(claim.at.system, claim.experiment)
    dated = key_route("verification", "experiments", claim.experiment, "proven")
    return replace(claim, evidence=latest(recorded, claim.evidence), dated=dated)
