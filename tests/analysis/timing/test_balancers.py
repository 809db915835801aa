"""The model of a balancer, from fields, settings and defaults. The lab holds it to running servers."""

import math

import pytest

from archlint.analysis.formulas.queueing import MMc
from archlint.analysis.formulas.utilisation import spread_wait
from archlint.analysis.limits.configured_fields import fill_from_settings
from archlint.analysis.timing.balancers import as_balancer, method_before
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link


def system(network, through="[edge]"):
    text = f"""
        archlint: 1
        system: {{name: shop}}
        networks: {{edge: {{{network}}}}}
        services: {{web: {{replicas: 4}}}}
        flows: {{a: {{entry: web, through: [edge]}}, b: {{entry: web, through: {through}}}}}
    """
    loaded = load(text.encode(), "shop.archlint.yaml")
    assert not loaded.problems
    shop = link([loaded]).systems["shop"]
    fill_from_settings(shop.networks.values(), Catalogue())
    return shop


def balancer(network):
    return as_balancer(system(network).networks["edge"])


@pytest.mark.parametrize(
    ("settings", "fields"),
    [
        (
            "technology: nginx",
            "balancing: round-robin, retries: {attempts: unlimited, on: [connect, reset, timeout], writes: false},"
            "outlier_ejection: {on: [connect, reset, timeout], failures: 1, ejection_time: 10s}",
        ),
        (
            "technology: nginx, settings: {least_conn: true, max_fails: 0, proxy_next_upstream_tries: 2,"
            "proxy_next_upstream: error http_503 non_idempotent}",
            "balancing: least-connections, retries: {attempts: 2, on: [connect, reset, 5xx]}",
        ),
        (
            "technology: ingress-nginx",
            "balancing: round-robin, retries: {attempts: 3, on: [connect, reset, timeout], writes: false}",
        ),
        ("technology: haproxy@3.3", "balancing: random, retries: {attempts: 4, on: [connect], to: same}"),
        (
            "technology: haproxy, settings: {option redispatch: true, retries: 1, balance: leastconn}",
            "balancing: least-connections, retries: {attempts: 2, on: [connect]}",
        ),
        ("technology: envoy", "balancing: round-robin"),
        (
            "technology: envoy, settings: {lb_policy: RING_HASH, retry_on: connect-failure, max_ejection_percent: 50}",
            "balancing: hash, retries: {attempts: 2, on: [connect]},"
            "outlier_ejection: {failures: 5, ejection_time: 30s, max_ejected: 50%}",
        ),
        (
            "technology: alb, settings: {load_balancing_algorithm_type: least_outstanding_requests}",
            "balancing: least-connections",
        ),
    ],
)
def test_settings_and_defaults_say_what_fields_say(settings, fields):
    def facts(found):
        ejection = found.ejection and (
            found.ejection.on,
            found.ejection.failures,
            found.ejection.time,
            found.ejection.max_share,
        )
        return found.method, found.attempts, found.retried, found.repeats_writes, found.changes_instance, ejection

    assert facts(balancer(settings)) == facts(balancer(fields))


def test_a_pooler_is_no_balancer():
    assert balancer("technology: pgbouncer") is None


@pytest.mark.parametrize(
    ("network", "loss", "share"),
    [
        ("kind: balancer", {}, 2 / 4),
        ("retries: {attempts: 2}", {}, 2 / 4 * 1 / 3),
        ("retries: {attempts: 2, to: same}", {}, 2 / 4),
        ("retries: {attempts: 2, failed: 2026-01-01}", {}, 2 / 4),
        ("outlier_ejection: {max_ejected: 25%}", {}, 1 / 3),
        ("technology: nginx", {}, 0),
        ("technology: nginx", {"hangs": True, "deadline": 3}, 2 / 4),
        ("technology: nginx, timeout: 1s", {"hangs": True, "deadline": 3}, 0),
        ("technology: nginx, timeout: 1s, outlier_ejection: none", {"hangs": True, "writes": True}, 2 / 4),
        ("technology: nginx, timeout: 2s, outlier_ejection: none", {"hangs": True, "deadline": 3}, 2 / 4 * 1 / 3),
    ],
)
def test_requests_that_fail_with_two_of_four_instances(network, loss, share):
    assert balancer(network).failing_share(4, 2, **loss) == pytest.approx(share)


def test_more_failing_requests_never_eject_for_less_time():
    found = balancer("technology: nginx, timeout: 1s, settings: {max_fails: 3}")
    shares = [found.ejected_share(4, rate) for rate in (0, 0.01, 0.1, 1, 10, math.e**9)]
    assert shares == sorted(shares)
    assert shares[1] < 0.01 < 0.9 < shares[-1] < 1


def test_the_method_counts_only_if_all_requests_come_that_way():
    def method(network, through="[edge]"):
        return method_before(system(network, through).services["web"])

    assert method("nodes: 1, balancing: least-connections") == "least-connections"
    assert method("nodes: 3, balancing: least-connections") == "round-robin"
    assert method("nodes: 1, balancing: least-connections", "[]") is None


def test_round_robin_lies_between_random_and_least_connections():
    one = MMc(8, 0.1)
    random = math.log(0.8 / 0.01) * 0.1 / 0.2
    assert spread_wait(one, 8, None, 0.99) == pytest.approx(random)
    assert spread_wait(one, 8, "round-robin", 0.99) == pytest.approx(random * 9 / 16)
    assert spread_wait(one, 8, "least-connections", 0.99) == pytest.approx(0.239, abs=0.001)
