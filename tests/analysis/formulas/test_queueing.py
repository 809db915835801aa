from __future__ import annotations

import math
from fractions import Fraction
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from archlint.analysis.formulas.queueing import FLUID, MOST_SERVERS, MMc, erlang_b, erlang_c, littles_concurrency
from tests.support.queueing import mean_wait, wait_exceeds

SERVERS = st.integers(1, 300)
UTILISATIONS = st.floats(0.0, 0.99)
SHARES = st.floats(0.0, 0.999)


def erlang_sum(servers: int, load: Fraction) -> Fraction:
    return sum((load**k / math.factorial(k) for k in range(servers + 1)), Fraction(0))


@pytest.mark.parametrize("servers", [1, 2, 7, 40, 150])
@pytest.mark.parametrize("load", ["1/1000", "1/2", "39/10", "40", "149", "500"])
def test_erlang_agrees_with_exact_fractions(servers: int, load: str) -> None:
    a = Fraction(load)
    last = a**servers / math.factorial(servers)
    assert erlang_b(servers, float(a)) == pytest.approx(float(last / erlang_sum(servers, a)), rel=1e-13)
    if a < servers:
        waiting = last * servers / (servers - a)
        everything = erlang_sum(servers - 1, a) + waiting
        queue = MMc(float(a), 1.0, servers)
        assert queue.wait_probability == pytest.approx(float(waiting / everything), rel=1e-12)


def solved_chain(servers: int, load: float, states: int) -> list[float]:
    """State probabilities of the birth-death chain, cut off after so many states, by detailed balance."""
    weights = [1.0]
    for n in range(1, states):
        weights.append(weights[-1] * load / min(n, servers))
    whole = math.fsum(weights)
    return [weight / whole for weight in weights]


@pytest.mark.parametrize(("servers", "load"), [(1, 0.9), (3, 2.5), (8, 7.2), (20, 12.0)])
def test_waits_agree_with_the_solved_markov_chain(servers: int, load: float) -> None:
    chain = solved_chain(servers, load, states=1000)
    queue = MMc(load / 0.25, 0.25, servers)
    assert queue.wait_probability == pytest.approx(math.fsum(chain[servers:]))
    queue_length = math.fsum(max(0, n - servers) * p for n, p in enumerate(chain))
    assert littles_concurrency(queue.arrival_rate, mean_wait(queue)) == pytest.approx(queue_length)


def test_one_server_has_the_known_closed_forms() -> None:
    queue = MMc(8.0, 0.1)
    assert queue.wait_quantile(0.99) == pytest.approx(math.log(80) / 2)
    assert queue.wait_quantile(0.2) == 0.0


def test_an_idle_queue_only_serves() -> None:
    queue = MMc(0.0, 0.1, 4)
    assert (queue.utilisation, queue.wait_probability, queue.wait_quantile(0.99)) == (0, 0, 0)


@pytest.mark.parametrize("rate", [30.0, 31.0, 1e300])
def test_an_overloaded_queue_grows_without_end(rate: float) -> None:
    queue = MMc(rate, 0.1, 3)
    assert not queue.stable
    assert queue.utilisation == pytest.approx(rate / 30)
    assert queue.wait_probability == 1.0
    assert queue.wait_quantile(0.5) == math.inf


def test_service_without_time_never_waits() -> None:
    queue = MMc(1e6, 0.0)
    assert (queue.wait_probability, queue.wait_quantile(0.99)) == (0.0, 0.0)


def test_a_hundred_thousand_servers_are_no_trouble() -> None:
    queue = MMc(99_900.0, 1.0, 100_000)
    step_by_step = 1.0
    for k in range(1, 100_001):
        step_by_step = 99_900.0 * step_by_step / (k + 99_900.0 * step_by_step)
    assert erlang_b(100_000, 99_900.0) == pytest.approx(step_by_step, rel=1e-10)
    assert 0 < queue.wait_probability < 1
    assert queue.wait_quantile(0.99) > 0


def test_the_largest_counts_are_answered() -> None:
    assert erlang_b(MOST_SERVERS, 2.0 * MOST_SERVERS) == pytest.approx(0.5)
    assert erlang_c(MOST_SERVERS, 1.0) == 0.0
    assert erlang_b(10**9, FLUID) == pytest.approx(math.sqrt(2 / math.pi / FLUID), rel=1e-4)


def test_no_servers_refuse_everybody() -> None:
    assert erlang_b(0, 0.0) == erlang_b(0, 5.0) == 1.0
    assert erlang_b(3, 0.0) == erlang_c(3, 0.0) == 0.0


@pytest.mark.parametrize("bad", [-1.0, math.nan, math.inf])
def test_bad_quantities_are_refused_by_name(bad: float) -> None:
    with pytest.raises(ValueError, match="arrival_rate must be at least 0 and finite"):
        MMc(bad, 0.1)
    with pytest.raises(ValueError, match="service_time"):
        MMc(1.0, bad)
    with pytest.raises(ValueError, match="offered_load"):
        erlang_b(3, bad)
    with pytest.raises(ValueError, match="offered_load"):
        erlang_c(3, bad)
    with pytest.raises(ValueError, match="time"):
        littles_concurrency(1.0, bad)
    with pytest.raises(ValueError, match="q must lie from 0 to 1"):
        MMc(1.0, 0.1).wait_quantile(bad)


@pytest.mark.parametrize("bad", [0, -1, 2.5, math.nan, MOST_SERVERS + 1])
def test_bad_counts_are_refused_by_name(bad: Any) -> None:
    with pytest.raises(ValueError, match="servers must be a whole number from 1"):
        MMc(1.0, 0.1, bad)
    with pytest.raises(ValueError, match="servers must be a whole number from 1"):
        erlang_c(bad, 1.0)


@given(SERVERS, UTILISATIONS, UTILISATIONS)
def test_more_load_never_shortens_the_wait(servers: int, one: float, other: float) -> None:
    low, high = (MMc(u * servers, 1.0, servers) for u in sorted((one, other)))
    assert low.utilisation <= high.utilisation
    assert low.wait_probability <= high.wait_probability * (1 + 1e-9)
    assert low.wait_quantile(0.99) <= high.wait_quantile(0.99) + 1e-9


@pytest.mark.tier("ci")
@given(SERVERS, st.integers(1, 50), UTILISATIONS, SHARES)
def test_more_servers_never_lengthen_the_wait(servers: int, more: int, utilisation: float, q: float) -> None:
    few, many = (MMc(utilisation * servers, 1.0, count) for count in (servers, servers + more))
    assert many.wait_probability <= few.wait_probability * (1 + 1e-9)
    assert many.wait_quantile(q) <= few.wait_quantile(q) + 1e-9


@given(SERVERS, UTILISATIONS, SHARES)
def test_quantiles_invert_the_tails(servers: int, utilisation: float, q: float) -> None:
    queue = MMc(utilisation * servers / 0.02, 0.02, servers)
    wait = queue.wait_quantile(q)
    assert wait_exceeds(queue, wait) <= 1 - q + 1e-9
    if wait > 0:
        assert wait_exceeds(queue, wait) == pytest.approx(1 - q)


EXTREMES = st.one_of(st.floats(0, allow_infinity=False), st.floats(0, 2e9), st.sampled_from([0.0, 5e-324, 1e308]))


@settings(deadline=None)  # a billion servers take a tenth of a second
@given(EXTREMES, EXTREMES, st.one_of(SERVERS, st.integers(1, MOST_SERVERS)), st.floats(0, 1))
def test_every_valid_queue_has_an_answer(rate: float, service: float, servers: int, q: float) -> None:
    queue = MMc(rate, service, servers)
    assert queue.utilisation >= 0
    assert queue.wait_quantile(q) >= 0
    assert 0 <= queue.wait_probability <= 1


@pytest.mark.tier("ci")
@given(SERVERS, UTILISATIONS, SHARES, st.floats(1e-6, 1e6))
def test_a_change_of_unit_changes_times_alone(servers: int, utilisation: float, q: float, factor: float) -> None:
    """Seconds or hours: rates fall as times rise, shares and counts stay."""
    plain = MMc(utilisation * servers, 1.0, servers)
    other = MMc(utilisation * servers / factor, factor, servers)
    assert other.wait_probability == pytest.approx(plain.wait_probability, rel=1e-9, abs=1e-300)
    assert other.wait_quantile(q) == pytest.approx(plain.wait_quantile(q) * factor, rel=1e-6, abs=1e-9 * factor)
