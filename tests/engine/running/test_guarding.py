"""Checks that change the model, or hang: named, undone, and without effect on the other checks."""

from __future__ import annotations

import signal
import threading
import time
from contextlib import suppress
from typing import TYPE_CHECKING

import pytest

from archlint.common.process import without_garbage_collection
from archlint.engine import exit_codes
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.exit_codes import exit_code
from archlint.engine.findings.results import Report
from archlint.engine.linting import check_sources
from archlint.engine.registration import registry_of
from archlint.engine.request import Request
from archlint.engine.running.snapshot import Snapshot
from archlint.engine.running.time_limit import TimedOut
from archlint.files.discovery import Source
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import TODAY
from tests.support.time_limits import run_with_time_limit

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from archlint.engine.registry.registry import Registry
    from archlint.system.elements import System
    from tests.engine.conftest import MakeRegistry, Site

MANIFEST = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, zones: [a, b], load: {peak: 10/s}, calls: [{to: db, access: read}]}
  api: {replicas: 3, zones: [a, b]}
datastores:
  db: {nodes: 3}
"""

WITNESS = '''
@check("ACM900", "witness-of-the-model", severity=INFO)
def witness(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Says what it sees."""
    web = system.services.get("web")
    peak = need(web, analyses.load.requests(web)) if web else None
    seen = (list(system.services), web and web.spec.replicas, web and web.spec.zones, peak, len(web.calls))
    yield Finding(at=system, message=repr(seen))
'''


def mutator(statement: str) -> str:
    return f'''
@check("ACM001", "changes-the-model", severity=WARNING)
def changes(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Changes what it was only to look at."""
    if service.name == "web":
        {statement}
        analyses.load.requests(service)
    yield Finding(at=service, message="seen")
'''


def checked(registry: Registry, timeout: float = 30.0) -> Report:
    request = Request(today=TODAY, check_timeout=timeout)
    source = Source("shop.archlint.yaml", MANIFEST.encode())
    return check_sources([source], request, uniform_settings(registry.checks), registry)


def said(report: Report, code: str) -> list[str]:
    return [finding.message for finding in report.findings if finding.code == code]


CHANGES = {
    "a field of a spec": "vars(service.spec)['replicas'] = 99",
    "a new field of a spec": "vars(service.spec)['tags'] = ['x']",
    "a field of a spec, by force": "object.__setattr__(service.spec, 'replicas', 99)",
    "a part of a spec": "vars(service.spec.load)['peak'] = 1e6",
    "a list in a spec": "service.spec.zones.append('c')",
    "an item of a list": "service.spec.zones[0] = 'c'",
    "the order of a list": "service.spec.zones.reverse()",
    "an element": "service.name = 'other'",
    "the calls of a service": "service.calls.clear()",
    "the services of a system": "del service.system.services['web']",
    "the order of services": "service.system.services['web'] = service.system.services.pop('web')",
    "the dependencies": "service.outgoing[0].hard = not service.outgoing[0].hard",
    "the text as it was read": "service.system.document.data['services'].clear()",
    "the document": "service.system.document.data = {}",
    "the manifest": "object.__setattr__(service.system.manifest, 'services', {})",
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_check_that_changes_the_model_is_named_and_its_change_undone(
    registry_from: MakeRegistry, change: str
) -> None:
    report = checked(registry_from(mutator(CHANGES[change]) + WITNESS))
    assert said(report, "ACM900") == ["(['web', 'api'], 3, ['a', 'b'], 10.0, 1)"]
    assert said(report, "ACM001") == []
    (fault,) = report.faults
    assert (fault.kind, fault.name) == ("check", "ACM001")
    assert fault.message.startswith("modified the model: ")
    assert fault.message.endswith("The change was reverted and its findings dropped")
    assert exit_code(report) == exit_codes.INTERNAL


def test_figures_that_were_computed_from_a_changed_model_are_forgotten(registry_from: MakeRegistry) -> None:
    report = checked(registry_from(mutator("vars(service.spec.load)['peak'] = 1e6") + WITNESS))
    (message,) = said(report, "ACM900")
    assert "10.0" in message


def test_what_cannot_be_set_is_a_check_that_fails(registry_from: MakeRegistry) -> None:
    (fault,) = checked(registry_from(mutator("service.spec.replicas = 99"))).faults
    assert "a manifest is never changed: `replicas` of ServiceSpec" in fault.message


def test_a_check_that_only_looks_keeps_its_findings(registry_from: MakeRegistry) -> None:
    report = checked(registry_from(mutator("pass") + WITNESS))
    assert said(report, "ACM001") == ["seen", "seen"]
    assert report.faults == ()


HANGING = '''
import time
@check("ACM001", "hangs-for-ever", severity=WARNING)
def hangs(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Never comes to an end."""
    yield Finding(at=service, message="seen")
    while True:
        {statement}
'''


@pytest.fixture
def short_limit(site: Site) -> Iterator[None]:
    """Keep a first import and the collector of cycles out of the time of a check: each can take more than 0.05 s."""
    checked(registry_of(site.module("warming_up", WITNESS)))
    with without_garbage_collection():
        yield


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("short_limit")
@pytest.mark.parametrize(
    "statement", ["pass", pytest.param("time.sleep(60)", marks=pytest.mark.needs("timers")), "sum(range(10**6))"]
)
def test_a_check_that_hangs_is_stopped_and_named(registry_from: MakeRegistry, statement: str) -> None:
    report = checked(registry_from(HANGING.format(statement=statement) + WITNESS), timeout=0.05)
    (fault,) = report.faults
    assert (fault.name, fault.message) == ("ACM001", "took longer than 0.05 s and was stopped")
    assert len(said(report, "ACM900")) == 1
    assert said(report, "ACM001") == ["seen"]
    assert exit_code(report) == exit_codes.INTERNAL


@pytest.mark.tier("ci")
@pytest.mark.needs("timers")
def test_a_check_that_catches_everything_is_stopped_all_the_same(registry_from: MakeRegistry) -> None:
    statement = "\n        ".join(("try:", "    time.sleep(60)", "except Exception:", "    pass"))
    (fault,) = checked(registry_from(HANGING.format(statement=statement)), timeout=0.05).faults
    assert fault.name == "ACM001"


def wait() -> None:
    while True:
        time.sleep(0.01)


def count() -> None:
    while True:
        pass


@pytest.mark.tier("ci")
@pytest.mark.parametrize("action", [wait, count])
def test_outside_the_main_thread_a_check_is_stopped_too(action: Callable[[], None]) -> None:
    outcome: list[str] = []

    def run() -> None:
        try:
            run_with_time_limit(0.1, action)
        except TimedOut:
            outcome.append("stopped")

    thread = threading.Thread(target=run)
    thread.start()
    thread.join(30)
    assert outcome == ["stopped"]


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("short_limit")
def test_time_in_which_others_use_the_processor_does_not_count() -> None:
    def waits_longer_than_it_may_run() -> None:
        time.sleep(0.3)

    run_with_time_limit(0.1, waits_longer_than_it_may_run)
    outcome: list[int] = []

    def run() -> None:
        run_with_time_limit(0.1, waits_longer_than_it_may_run)
        outcome.append(1)

    thread = threading.Thread(target=run)
    thread.start()
    thread.join(30)
    assert outcome == [1]


def test_a_limit_that_was_swallowed_has_passed_all_the_same() -> None:
    def swallow() -> None:
        with suppress(TimedOut):
            count()

    with pytest.raises(TimedOut):
        run_with_time_limit(0.05, swallow)
    run_with_time_limit(30, lambda: None)


def test_code_that_swallows_the_limit_is_interrupted_again(monkeypatch: pytest.MonkeyPatch) -> None:
    def swallow_twice() -> None:
        for _ in range(2):  # once for each timer
            with suppress(TimedOut):
                count()
        count()

    monkeypatch.setattr("archlint.engine.running.time_limit._REPEAT_SECONDS", 0.05)
    with pytest.raises(TimedOut):
        run_with_time_limit(0.05, swallow_twice)


def test_no_limit_lets_everything_end() -> None:
    done: list[int] = []
    run_with_time_limit(0, lambda: done.append(1))
    run_with_time_limit(30, lambda: done.append(2))
    assert done == [1, 2]


@pytest.mark.parametrize("names", [("ITIMER_REAL", "SIGALRM"), ("ITIMER_PROF", "SIGPROF")])
@pytest.mark.needs("timers")
def test_a_timer_that_was_set_before_runs_on(names: tuple[str, str]) -> None:
    timer, number = (getattr(signal, name) for name in names)
    before = signal.getsignal(number)
    signal.setitimer(timer, 500)
    try:
        run_with_time_limit(30, lambda: None)
        assert 400 < signal.getitimer(timer)[0] <= 501  # a timer of the processor is rounded up
    finally:
        signal.setitimer(timer, 0)
    assert signal.getsignal(number) == before


def systems() -> list[System]:
    return list(link([load(MANIFEST.encode(), "shop.archlint.yaml")]).systems.values())


def test_a_snapshot_says_what_has_changed() -> None:
    (system,) = systems()
    snapshot = Snapshot([system])
    assert snapshot.restore() is None
    system.services["web"].calls.clear()
    assert snapshot.restore() == "a list (length 1, now 0)"
    vars(system.services["web"].spec)["replicas"] = 7
    assert snapshot.restore() == "a ServiceSpec (`replicas`)"
    system.services["web"].name = "other"
    assert snapshot.restore() == "service `other` (`name`)"
    assert snapshot.restore() is None
    assert system.services["web"].spec.replicas == 3
