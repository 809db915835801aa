"""Checks of habits that pay off only for some teams. They are off unless selected."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import is_unchecked
from archlint.analysis.replication.counts import members_of
from archlint.analysis.replication.members import replicates_itself
from archlint.common.time_units import MONTH
from archlint.plugin import (
    INFO,
    NONE,
    Datastore,
    Element,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Related,
    System,
    Unknown,
    check,
    either,
    show,
    stated,
)


@check("PRF040", "test-pyramid-inverted", severity=INFO, default=False, harm=1, when=3)
def test_pyramid_inverted(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Most tests are end-to-end tests, so fixes have to wait for a slow, flaky test suite.

    What it finds: `verification.tests` where end-to-end tests (`e2e`) outnumber `unit` tests, and also outnumber
    `integration` tests.

    Why it matters: an end-to-end test takes seconds or minutes, and doesn't tell you why it failed. During an incident,
    the fix has to wait for all of them.

    At 3 AM: the fix is ready, but the pipeline takes an hour or fails on a flaky test. Deploy the last good version
    instead.

    How to fix: reproduce each bug in a unit test first, and delete any slow test that covers the same case. Google
    suggests about 70% unit, 20% integration and 10% end-to-end tests.

    When it is wrong: the system is mostly glue code between third-party services, with nothing to unit test.

    Sources: M. Wacker, "Just Say No to More End-to-End Tests", Google Testing Blog, 2015,
    https://testing.googleblog.com/2015/04/just-say-no-to-more-end-to-end-tests.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 2}}
        verification: {tests: {unit: 40, integration: 30, e2e: 190}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 2}}
        verification: {tests: {unit: 2100, integration: 540, e2e: 190}}
    """
    tests = stated(system.manifest.verification, "tests")
    if tests is None:
        raise NotApplicable
    missing = [f"verification.tests.{name}" for name in ("unit", "e2e") if getattr(tests, name) is None]
    if missing:
        raise Unknown(*missing)
    if tests.e2e <= max(tests.unit, tests.integration or 0):
        return
    yield Finding(
        at=Element(system, "tests", ("verification", "tests"), tests),
        field="unit",
        message=(
            f"End-to-end tests ({show(tests.e2e)}) outnumber unit tests ({show(tests.unit)}), so every fix has to "
            "wait for a slow test suite"
        ),
        summary=f"more end-to-end tests ({show(tests.e2e)}) than unit tests ({show(tests.unit)})",
        exposure=tests.e2e / tests.unit if tests.unit else None,
        evidence=(Evidence("tests of the whole system", tests.e2e), Evidence("unit tests", tests.unit)),
        remedy="Write a unit test for each bug, and delete any end-to-end test that it makes redundant.",
    )


@check("PRF070", "cost-per-transaction-untracked", severity=INFO, default=False, harm=1, when=1)
def cost_per_transaction_untracked(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The system has a budget, but cost per request isn't tracked.

    What it finds: `operations.cost_per_transaction: none` in a system with a `budget` and flows. If their average load
    is known, the finding shows the budget per 1,000 requests.

    Why it matters: a growing bill is fine if traffic is growing, but not if each request is getting more expensive. You
    need the cost per request to tell the difference.

    At 3 AM: nothing happens. The bill arrives a month later.

    How to fix: divide each day's bill by its request count, and review the trend after each release.

    When it is wrong: nearly all your costs are fixed, for example because you own the hardware.

    Sources: FinOps Foundation, "Unit Economics", https://www.finops.org/framework/capabilities/unit-economics/.

    Risky:
        archlint: 1
        system: {name: shop, budget: 40000 USD/month}
        services: {web: {replicas: 9, load: {mean: 300/s}}}
        flows: {buy: {entry: web}}
        operations: {cost_per_transaction: none}

    Safe:
        archlint: 1
        system: {name: shop, budget: 40000 USD/month}
        services: {web: {replicas: 9, load: {mean: 300/s}}}
        flows: {buy: {entry: web}}
        operations: {cost_per_transaction: tracked}
    """
    tracked = stated(system.manifest.operations, "cost_per_transaction")
    budget = system.spec.budget
    entries = {flow.entry for flow in system.flows.values() if flow.entry is not None}
    if tracked is None or budget is None or not entries:
        raise NotApplicable
    if tracked != NONE:
        return
    rates = [analyses.load.mean_of(entry) for entry in entries]
    known_rates = [rate.value for rate in rates if isinstance(rate, Known)]
    if len(known_rates) < len(rates) or not sum(known_rates):
        yield Finding(
            at=Element(system, "operations", ("operations",), system.manifest.operations),
            field="cost_per_transaction",
            message=f"The budget is {show(float(budget))} USD per month, but cost per request isn't tracked",
            summary="cost per request isn't tracked",
            remedy="Divide each day's bill by its request count, and review the result after each release.",
        )
        return
    requests = sum(known_rates) * MONTH
    allowed = float(budget) / requests * 1000
    yield Finding(
        at=Element(system, "operations", ("operations",), system.manifest.operations),
        field="cost_per_transaction",
        message=(
            f"The budget allows {allowed:.3g} USD per 1,000 requests (at {show(requests / 1e6)}M requests per month), "
            "but the actual cost per request isn't tracked"
        ),
        summary="cost per request isn't tracked",
        evidence=(Evidence("USD for 1,000 requests", allowed), Evidence("requests a month", requests)),
        formula="budget / requests per month",
        remedy="Divide each day's bill by its request count, and review the result after each release.",
    )


@check("PRF081", "formal-spec-missing", severity=INFO, default=False, harm=2, when=1)
def formal_spec_missing(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A custom replication protocol has no formal specification.

    What it finds: `verification.formal_spec: none` when a datastore has three or more nodes, has no known `technology`,
    and needs consensus (it has a quorum, or is `linearizable` or `serializable`). PRF080 checks for tests.

    A programming language or an embedded engine such as RocksDB doesn't count as a known database. A specification
    whose `on` lists only other datastores is treated as `none`.

    Why it matters: replication protocols fail on rare sequences of events that tests miss. A model checker explores
    every sequence.

    At 3 AM: two nodes disagree, but both logs look correct.

    How to fix: specify the protocol in TLA+ or Alloy (a few hundred lines), and run the model checker to find states
    that violate your invariant. Or use a database whose protocol has been verified this way.

    When it is wrong: if it is a known database, set `technology`.

    Sources: C. Newcombe and others, "How Amazon Web Services Uses Formal Methods", Communications of the ACM 58(4),
    2015, https://cacm.acm.org/research/how-amazon-web-services-uses-formal-methods/.

    Risky:
        archlint: 1
        system: {name: tickets}
        datastores: {seats: {nodes: 3, consistency: linearizable}}
        verification: {formal_spec: none}

    Safe:
        archlint: 1
        system: {name: tickets}
        datastores: {seats: {nodes: 3, consistency: linearizable}}
        verification: {formal_spec: {proven: 2026-05-01, tool: TLC}}
    """
    is_custom = members_of(store) > 2 and replicates_itself(store, analyses.knowledge)
    uses_consensus = store.spec.consensus is not None or stated(store.spec, "replication.mode") == "quorum"
    if not is_custom or not (uses_consensus or store.spec.consistency in ("linearizable", "serializable")):
        raise NotApplicable
    if not is_unchecked(store, "formal_spec"):
        return
    yield Finding(
        at=store,
        field="consistency",
        message=(
            f"The {members_of(store)} nodes of '{store.label}' use a custom consensus protocol that hasn't been "
            "model-checked"
        ),
        summary=f"'{store.label}' protocol isn't model-checked",
        remedy=either(
            "Specify the protocol in TLA+ or Alloy, and run a model checker", "Use a database with a verified protocol"
        ),
        related=tuple(
            Related(flow, "depends on it") for flow in analyses.promises.flows if flow.system is store.system
        )[:1],
    )
