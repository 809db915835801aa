"""Checks of habits that pay off only for some teams. They are off unless selected."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import is_unchecked
from archlint.analysis.replication.counts import members_of
from archlint.analysis.replication.members import replicates_itself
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
from archlint.time_units import MONTH


@check("PRF040", "test-pyramid-inverted", severity=INFO, default=False, harm=1, when=3)
def test_pyramid_inverted(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Most tests need the whole system, so a fix waits for slow tests that fail for other reasons.

    What it finds: `verification.tests` with more tests of the whole system (`e2e`) than of single units (`unit`), and
    more than `integration` tests.

    Why it matters: a test of the whole system takes seconds or minutes, and names no cause. In an incident, the fix
    waits for all of them.

    At 3 AM: the fix is ready, and the pipeline needs an hour, or fails at a test that nobody trusts. Deploy the last
    good version instead.

    How to fix: write each bug down as a unit test first, and delete the slow test that says the same. Google suggests
    about 70% unit tests, 20% integration tests and 10% of the whole system.

    When it is wrong: the system is mostly wiring between services of others, where units have nothing to test.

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
    """A budget is set, and nobody knows what a request costs.

    What it finds: `operations.cost_per_transaction: none` in a system with a `budget` and flows. If their mean load is
    known, it shows what the budget allows for 1,000 requests.

    Why it matters: the bill grows with the load, which is good, or with each request, which is not. Only the cost of a
    request tells them apart.

    At 3 AM: nothing. The bill arrives a month later.

    How to fix: divide the bill of each day by the requests of that day, and look at the curve after each release.

    When it is wrong: nearly all costs are fixed, such as machines of your own.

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
    tracked, budget = stated(system.manifest.operations, "cost_per_transaction"), system.spec.budget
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

    What it finds: `verification.formal_spec: none`, and a store with three nodes or more and no known `technology`,
    whose nodes must agree: it has a quorum, or is `linearizable` or `serializable`. PRF080 looks at tests.

    A language or an embedded engine such as RocksDB is no known database. A proof whose `on` names only other stores
    counts as `none`.

    Why it matters: such protocols fail in rare sequences of events that tests miss.
    A model checker tries them all.

    At 3 AM: two nodes disagree, and each log looks right.

    How to fix: describe the protocol in TLA+ or Alloy, some hundred lines, and let the checker look for a state that
    breaks your rule. Or use a database that has such a proof.

    When it is wrong: it is a known database. Name it as `technology`.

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
