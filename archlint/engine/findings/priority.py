"""Decides which finding or question comes first: by the kind of harm, then by priority = harm + when + 2 x reach."""

from __future__ import annotations

from enum import IntEnum, auto

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import ReportedFinding
from archlint.plugin import ERROR, WARNING, Broker, Trait
lazy from archlint.analysis.requests.graph import RequestGraph
lazy from archlint.analysis.requests.objectives import Objectives
lazy from archlint.system.elements import Element

LOSS_OF_DATA = 5
"""The harm of lost data."""
MANIFEST_ERROR_PRIORITY = 13
"""An error that keeps a manifest from being checked comes first: no other finding has a higher priority."""
_SLOWER = 2
"""The harm of a risk that causes delays, but stops no flow."""
_OF_LIMITS = frozenset((Trait.OVERLOAD, Trait.PARTITION_LOAD, Trait.SHARED_BUDGET))


class _Harm(IntEnum):
    """The kinds of harm, in the order in which findings of one severity are shown."""

    CONTRADICTION = auto()  # two facts cannot both hold, or a limit is exceeded
    LOST_STORE = auto()
    LOSS_OR_FULL_STOP = auto()
    IRREVERSIBLE = auto()  # a duplicate that is declared or known to be harmful
    KNOWN = auto()  # declared, or known of the technology
    ASSUMED = auto()
    MISSING_PRACTICE = auto()


def reach(element: Element, objectives: Objectives) -> int:
    """Return how much an element matters, from 0 to 2.

    It is 2 on the path of a flow with an objective and for a critical component, 0 for a best-effort component, else 1.
    The path includes messages, their brokers and their consumers if the flow has a completion SLO.
    """
    if objectives.promises.concern(element):
        return 2
    component = element.component
    if component is None:
        return 1
    if getattr(component.spec, "tier", None) == "best-effort":
        return 0
    topics = component.topics.values() if isinstance(component, Broker) else ()
    return 2 if any(objectives.completion(part) is not None for part in (component, *topics)) else 1


def count_dependants(element: Element, requests: RequestGraph) -> int:
    """Return how many other components of the same system fail if the element's component fails."""
    component = element.component
    if component is None or not component.incoming:
        return 0
    return requests.failing.count(component, component.system) - 1


def priority(harm: int, when: int, reach: int) -> int:
    """Return the priority of a finding, from 0 to 13. The highest comes first."""
    return harm + when + 2 * reach


def is_practice(finding: ReportedFinding) -> bool:
    """Return whether the finding is about an optional best practice, and not a mistake, data loss or error."""
    if finding.severity >= ERROR or finding.harm >= LOSS_OF_DATA:
        return False
    # On a named rule the trait is exact. A check without rules may report mistakes as well as practices.
    return Trait.PRACTICE in finding.traits and (bool(finding.rule) or not finding.mistake)


def can_spread(finding: ReportedFinding) -> bool:
    """Return whether the finding is a proven warning or error that can slow down or take down dependent flows."""
    # Only findings from checks of deployment files have an address.
    return finding.severity >= WARNING and finding.harm >= _SLOWER and not finding.unproven and finding.address is None


def is_single_point(finding: ReportedFinding) -> bool:
    return Trait.SINGLE_INSTANCE in finding.traits or Trait.FAILURE_DOMAIN in finding.traits


def loses_data(finding: ReportedFinding) -> bool:
    return finding.loses_store or Trait.LOSES_DATA in finding.traits


def is_data_loss(finding: ReportedFinding) -> bool:
    """Return whether the finding is a warning or an error that risks data, by its traits or by its check's harm."""
    return finding.severity >= WARNING and (finding.harm >= LOSS_OF_DATA or loses_data(finding))


def loses_stored_data(finding: ReportedFinding) -> bool:
    """Return whether the finding risks a store's data, or weakens a safeguard of that data."""
    if Trait.WEAKENING in finding.traits and not {Trait.IRREVERSIBLE, Trait.LOST_VOLUME}.isdisjoint(finding.traits):
        return finding.severity >= WARNING
    return is_data_loss(finding) and Trait.DUPLICATE_WRITE not in finding.traits


def store_of(loss: ReportedFinding) -> tuple[str, str]:
    """Return the system and the name of the datastore or topic whose data a finding risks."""
    return loss.system, loss.component or str(loss.address or loss.path)


def has_known_harm(finding: ReportedFinding) -> bool:
    """Return whether the finding is a duplicate or a data loss whose harm is declared, or known of the technology."""
    return (loses_data(finding) or Trait.IRREVERSIBLE in finding.traits) and Trait.ASSUMED_HARM not in finding.traits


def by_urgency(finding: ReportedFinding) -> tuple[object, ...]:
    """Return the sort key that puts the worst finding first. Exposure only orders findings of the same code."""
    # A finding that is only about the manifest comes last, unless it is an error.
    is_about_manifest = finding.harm == 0 and finding.severity < ERROR
    badness = kind_of_harm(finding), -finding.priority, -finding.harm, finding.is_secondary
    is_reversible = Trait.IRREVERSIBLE not in finding.traits
    tie_breakers = is_reversible, -finding.dependants, finding.code, -(finding.exposure or 0), finding.order
    return is_about_manifest, -finding.severity, finding.is_doubted, *badness, *tie_breakers


def kind_of_harm(finding: ReportedFinding) -> _Harm:
    """Return the category that orders a finding among those of the same severity."""
    # Mistakes come first, because a team already knows about its choices, such as one replica.
    is_over_limit = not finding.assumes and exceeds_a_limit(finding)
    if (finding.mistake and not is_practice(finding)) or finding.code in MANIFEST_ERRORS or is_over_limit:
        return _Harm.CONTRADICTION
    if finding.loses_store:
        return _Harm.LOST_STORE
    # A single datastore node has the only copy of its data, even if no declared call needs it.
    is_single_store = Trait.SINGLE_INSTANCE in finding.traits and finding.path.startswith("datastores")
    if (
        (is_single_store and not finding.is_secondary)
        or Trait.LOSES_DATA in finding.traits
        or Trait.STOPS_ALL in finding.traits
    ):
        return _Harm.LOSS_OR_FULL_STOP
    if Trait.ASSUMED_HARM in finding.traits:
        return _Harm.ASSUMED
    if Trait.IRREVERSIBLE in finding.traits:
        return _Harm.IRREVERSIBLE
    # A missing practice is only an error if it breaks a declared SLO, and then it ranks higher.
    if Trait.PRACTICE in finding.traits and finding.severity < ERROR:
        return _Harm.MISSING_PRACTICE
    return _Harm.KNOWN


def exceeds_a_limit(finding: ReportedFinding) -> bool:
    """Return whether demand is above a limit or a capacity, so requests fail or wait."""
    if finding.harm < _SLOWER or finding.limit_kind in ("near", "recommended"):
        return False
    return (finding.exposure or 0) > 1 and not _OF_LIMITS.isdisjoint(finding.traits)
