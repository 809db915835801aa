"""Finds when a control was last shown to work or to fail: from its own dates, and from the system's tests."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from archlint.analysis.memo import once
from archlint.manifest.field_paths import key_route
from archlint.system.elements import NONE, Component, Element, Item, Path, System, stated
lazy from archlint.knowledge.generated.known_names import NAMES
lazy from archlint.manifest.origins import unused_origin_routes

REHEARSALS = ("chaos", "game_day")
"""Parts of `verification` whose `scenarios` show that controls work."""

_LOSS_WORDS = r"loss|lost|kill|fail(?!.?over)|down|outage|crash|stop|terminat|delet|unavailab|black.?hole|error|block"
_SCENARIO_PATTERNS = {
    "zone-loss": r"zon(e|al)|\b(az|dc|site)\b|data.?cent|region.*(loss|lost|outage|down|failure|evac)",
    "region-loss": r"region|disaster|\bdr\b",
    "instance-loss": rf"monkey|(?=.*\b(instance|pod|node|host|vm|container|server)s?\b).*({_LOSS_WORDS})",
    "failover": rf"^(?!.*\b(dns|cdn)\b).*(fail|switch).?over|(?=.*(primary|leader|master)).*({_LOSS_WORDS})",
    "dependency-latency": r"latency|slow|delay|timeout",
    "dependency-loss": rf"(?=.*(dependenc|downstream|upstream|third.?party)).*({_LOSS_WORDS})",
    "database-loss": rf"(?=.*\b(database|db|data.?store|shard)s?\b).*({_LOSS_WORDS})",
    "overload": r"overload|shedding",
    "cold-cache": r"(?=.*cache).*(cold|flush|empty)",
    "restore": r"restor|pitr|point in time|backup.*recover",
}
"""Patterns for the names that people give each scenario, because `scenarios` takes any name."""

_SCENARIO_OF_CONTROL = {
    "failover": "failover",
    "backup": "restore",
    "load_shedding": "overload",
    "circuit_breaker": "dependency-latency",
    "bulkhead": "dependency-latency",
    "fallback": "dependency-loss",
}
"""The scenario that shows whether a control works."""

_UNIFORM = r"^(?!.*(zipf|skew|replay|record|hot|non.?uniform)).*(uniform|random|round.?robin|sequential|^constant$)"
_PAST_DATE_FIELDS = frozenset({"proven", "failed", "as_of"})
_ISO_DATE = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")


class Evidence(Struct, frozen=True):
    """The last dates on which something worked and failed.

    `by` is the route of the field with the later date. `fingerprint` identifies the claims that were tested; it is
    empty for a date that was set by hand.
    """

    proven: datetime.date | None = None
    failed: datetime.date | None = None
    by: str = ""
    fingerprint: str = ""

    @property
    def last(self) -> datetime.date | None:
        """Return the date of the latest test, passed or failed, or None if there is none."""
        return max((date for date in (self.proven, self.failed) if date is not None), default=None)

    @property
    def holds(self) -> bool:
        """Return whether the latest test passed. If one passed and one failed on the same day, the failure counts."""
        return self.proven is not None and (self.failed is None or self.failed < self.proven)


def of_control(control: Any, by: str) -> Evidence:
    """Return the `proven` and `failed` dates of a control, such as a `failover` or `backup` block.

    `by` is the control's field path. `none` and short forms declare no dates.
    """
    if control is None or control == NONE:
        return Evidence()
    proven = getattr(control, "proven", None)
    # A fingerprint starts with its test's date. It no longer applies once somebody edits `proven` by hand.
    test_date, _, fingerprint = (getattr(control, "fingerprint", None) or "").rpartition("-")
    if test_date != str(proven):
        fingerprint = ""
    return Evidence(proven, getattr(control, "failed", None), by, fingerprint)


def of_rehearsals(system: System, scenario: str, target: Component | None) -> Iterator[Evidence]:
    """Yield the evidence of the chaos tests, game days and experiments that ran this scenario on the target."""
    verification = system.manifest.verification
    for kind in REHEARSALS:
        rehearsal = stated(verification, kind)
        if rehearsal is None or rehearsal == NONE:
            continue
        if not any(plays(name, scenario, target) for name in rehearsal.scenarios or ()):
            continue
        targets = getattr(rehearsal, "targets", None)
        if targets is None or target is None or target.name in targets:
            yield of_control(rehearsal, f"verification.{kind}")
    if stated(verification, "experiments"):
        experiment = of_experiment(system, experiment_name(scenario, (target or system).name))
        if experiment.last is not None:
            yield experiment


@once
def plays(name: str, scenario: str, target: Component | None = None) -> bool:
    """Return whether a drill's free-form `name` describes this scenario for the target.

    For example, `redis-failover` shows nothing about PostgreSQL.
    """
    if name == scenario:
        return True
    words = _spaced_words(name)
    describes_loss = scenario in ("dependency-loss", "database-loss") and re.search(_LOSS_WORDS, words)
    if describes_loss and target is not None and _is_mentioned(target, words):
        return True
    # A drill that only slows a zone or region down doesn't test losing it.
    if scenario in ("zone-loss", "region-loss") and re.search(r"latency|slow|delay|packet|time.?zone", words):
        return False
    if scenario not in _SCENARIO_PATTERNS or not re.search(_SCENARIO_PATTERNS[scenario], words):
        return False
    # A drill that names no component covers all of them.
    return target is None or _is_mentioned(target, words) or not _mentions_any_component(target.system, words)


@once
def _mentions_any_component(system: System, words: str) -> bool:
    return any(_is_mentioned(component, words) for component in system.components.values())


@once
def _spaced_words(name: str) -> str:
    """Return the name as lower-case words with a space between them and at both ends."""
    return f" {re.sub(r'[^a-z0-9]+', ' ', name.lower())} "


def _is_mentioned(component: Component, words: str) -> bool:
    """Return whether the words contain the name of the component or of its technology."""
    technology = (getattr(component.spec, "technology", None) or "").partition("@")[0]
    if any(_spaced_words(name) in words for name in (component.name, technology) if name):
        return True
    # Also match other names for the same technology.
    return technology in NAMES and any(NAMES.get(word) == NAMES[technology] for word in words.split())


def experiment_name(scenario: str, target: str) -> str:
    """Return the key of an experiment under `verification.experiments`."""
    return re.sub(r"[^A-Za-z0-9._-]+", "-", f"{scenario}-{target}").rstrip("-")


def of_experiment(system: System, name: str) -> Evidence:
    """Return the evidence that `verification.experiments` records under this name."""
    results = stated(system.manifest.verification, "experiments") or {}
    return of_control(results.get(name), key_route("verification", "experiments", name))


def of_protection(holder: Element, field: str) -> Evidence:
    """Return the latest evidence for the control `field` of a component or call, from its dates and from tests."""
    evidence = [of_control(stated(holder.spec, field), field)]
    # Drills name a call's first target, or the component itself.
    target = next(iter(getattr(holder, "targets", ())), holder.component)
    if field in _SCENARIO_OF_CONTROL:
        evidence += of_rehearsals(holder.system, _SCENARIO_OF_CONTROL[field], target)
    if field == "circuit_breaker":  # a dependency that is down opens it too
        evidence += of_rehearsals(holder.system, "dependency-loss", target)
    if field == "backup" and target is not None:
        evidence.append(of_control(verification_of(target, "restore_test"), "verification.restore_test"))
    return latest(*evidence)


def is_uniform(profile: str | None) -> bool:
    """Return whether a load test's profile spreads requests evenly over the keys."""
    return profile is not None and re.search(_UNIFORM, profile.lower()) is not None


def verification_of(component: Component, kind: str) -> Any:
    """Return the system's test of this kind under `verification`, or None if it does not cover the component.

    A test that names no components covers all.
    """
    test = stated(component.system.manifest.verification, kind)
    tested_names = getattr(test, "on", None)
    if tested_names is None:
        return test
    component_names = {component.name, f"{component.system.name}/{component.name}"}
    return test if component_names & set(tested_names) else None


def shown_at(system: System, path: Path) -> Evidence:
    """Return the latest test results for the control at a path such as `datastores.db.failover`.

    They are empty unless the control is a direct field of a component or call.
    """
    component = holder_of(system, path).component
    if component is None:
        return Evidence()
    parent_path = path[:-1]
    for holder in (component, *getattr(component, "calls", ())):
        if holder.path == parent_path:
            return of_protection(holder, field=str(path[-1]))
    return Evidence()


def latest(*found: Evidence) -> Evidence:
    """Return the evidence with the latest date. Of a success and a failure on the same day, return the failure."""
    if len(found) == 1:
        return found[0]
    # All kinds of test are equally good evidence, so only the date decides.
    return max(found, key=lambda evidence: (evidence.last or datetime.date.min, not evidence.holds), default=Evidence())


def dated_fields(system: System) -> Iterator[tuple[Path, datetime.date]]:
    """Return the path and date of every `proven`, `failed` and `as_of` in the manifest."""
    dates: list[tuple[Path, datetime.date]] = []
    _collect_dates(system.document.data, (), dates)
    return iter(dates)


def _collect_dates(data: Any, path: Path, dates: list[tuple[Path, datetime.date]]) -> None:
    """Append the path and date of each `proven`, `failed` and `as_of` below `data` to `dates`."""
    for key, value in data.items() if isinstance(data, dict) else enumerate(data):
        if type(value) is str:
            if key in _PAST_DATE_FIELDS and _ISO_DATE.fullmatch(value):
                dates.append(((*path, key), datetime.date.fromisoformat(value)))
        elif isinstance(value, (dict, list)):
            _collect_dates(value, (*path, key), dates)


def holder_of(system: System, path: Path) -> Element:
    """Return an element for the path, which belongs to the component that contains the path if there is one."""
    # A path inside a component starts with its section and name, such as ("services", "api").
    component = system.components.get(str(path[1])) if len(path) > 1 else None
    if component is not None and path[: len(component.path)] == component.path:
        return Item(component, component.name, path, None)
    return Element(system, str(path[0]) if path else system.name, path, None)


def is_unchecked(store: Component, kind: str) -> bool:
    """Return whether `verification` declares this kind of test as `none`, or only for other stores."""
    return stated(store.system.manifest.verification, kind) is not None and verification_of(store, kind) in (None, NONE)


def unused_origins(system: System) -> Iterator[tuple[Path, str]]:
    """Yield the `origins` entries that refer to no value, each as its element's path and its route."""
    return unused_origin_routes(system.document)
