"""Four systems of a public fault-injection corpus: what stops them, and how available they are.

Facts from filibuster-testing/filibuster-corpus (Apache-2.0): who calls whom, and what each `app.py` does when a call
fails. The expected figures are those of an enumeration over all states, made apart from archlint.
"""

from __future__ import annotations

import datetime
import itertools
import json
from typing import Any

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link

Data = dict[str, Any]
KNOWLEDGE = Catalogue()


def to(name: str, **more: Any) -> Data:
    return {"to": name, **more}


def instead(first: str, *then: str) -> Data:
    chain = [{"use": "alternate", "to": name} for name in then]
    return {"use": "alternate", "to": first, **({"then": chain} if chain else {})}


NETFLIX: dict[str, list[Data]] = {
    "mobile-client": [to("api-gateway")],
    "api-gateway": [
        to("user-profile"),
        to("bookmarks", fallback=instead("trending")),
        to("my-list"),
        to("user-recommendations", fallback=instead("global-recommendations", "trending")),
        to("ratings"),
        to("telemetry", required=False),
    ],
    **{
        name: []
        for name in (
            "trending",
            "user-profile",
            "bookmarks",
            "my-list",
            "ratings",
            "user-recommendations",
            "global-recommendations",
            "telemetry",
        )
    },
}
EXPEDIA: dict[str, list[Data]] = {
    "api-gateway": [to("review-ml", fallback=instead("review-time"))],
    "review-ml": [],
    "review-time": [],
}
# If the mapping or both databases fail, the original address comes back: an answer, but not the one that was asked for.
ORIGINAL: Data = {"use": "default"}
MAILCHIMP: dict[str, list[Data]] = {
    "load-balancer": [to("app-server")],
    "app-server": [
        to("requestmapper", fallback=ORIGINAL),
        to("db-primary", fallback={"use": "alternate", "to": "db-secondary", "then": [ORIGINAL]}),
    ],
    "requestmapper": [],
    "db-primary": [],
    "db-secondary": [],
}
AUDIBLE: dict[str, list[Data]] = {
    "audible-app": [to("content-delivery-engine"), to("content-delivery-service")],
    "content-delivery-service": [to("audible-download-service"), to("asset-metadata"), to("audio-assets")],
    "audible-download-service": [to("ownership"), to("activation"), to("stats", required=False)],
    **{
        name: []
        for name in ("content-delivery-engine", "asset-metadata", "audio-assets", "ownership", "activation", "stats")
    },
}


def analyses_of(calls: dict[str, list[Data]], works: float, **more: Any) -> Analyses:
    own = {"own": {"availability": f"{works:.6%}"}}
    data = {
        "archlint": 1,
        "system": {"name": "corpus"},
        "services": {name: {**own, "calls": made} for name, made in calls.items()},
        "flows": {"ask": {"entry": next(iter(calls)), "slo": "99.9%"}},
        **more,
    }
    loaded = load(json.dumps(data).encode(), "corpus.archlint.yaml")
    assert loaded.problems == ()
    workspace = link([loaded])
    assert workspace.problems == {"corpus.archlint.yaml": []}
    return Analyses(workspace.systems, KNOWLEDGE, datetime.date(2026, 11, 15))


def flow(calls: dict[str, list[Data]], works: float, *, fully: bool = False, **more: Any) -> FlowAvailability:
    run = analyses_of(calls, works, **more)
    of = run.availability.of_full_answers if fully else run.availability.of
    return of(run.promises.flows[0])


@pytest.mark.parametrize(("works", "expected"), [(0.999, 0.9950090), (0.9, 0.5840537)])
def test_a_component_that_backs_up_two_others_counts_once(works: float, expected: float) -> None:
    assert flow(NETFLIX, works).at("usual").low == pytest.approx(expected, abs=5e-8)


@pytest.mark.parametrize(("works", "expected"), [(0.999, 0.9989990), (0.9, 0.891)])
def test_one_fallback(works: float, expected: float) -> None:
    assert flow(EXPEDIA, works).at("usual").low == pytest.approx(expected, abs=5e-8)


@pytest.mark.parametrize(("works", "expected"), [(0.999, 0.9920279), (0.9, 0.4304672)])
def test_a_call_whose_failure_is_ignored_costs_nothing(works: float, expected: float) -> None:
    assert flow(AUDIBLE, works).at("usual").low == pytest.approx(expected, abs=5e-8)


@pytest.mark.parametrize(("works", "answered", "full"), [(0.999, 0.998001, 0.997002), (0.9, 0.81, 0.72171)])
def test_a_reduced_answer_is_an_answer(works: float, answered: float, full: float) -> None:
    assert flow(MAILCHIMP, works).at("usual").low == pytest.approx(answered, abs=5e-8)
    assert flow(MAILCHIMP, works, fully=True).at("usual").low == pytest.approx(full, abs=5e-8)


def enumerated(calls: dict[str, list[Data]], works: float) -> float:
    """By all states of all components."""
    names = list(calls)
    total = 0.0
    for state in itertools.product((True, False), repeat=len(names)):
        up = dict(zip(names, state, strict=True))

        def answers(name: str, up: dict[str, bool] = up) -> bool:
            return up[name] and all(made(call) for call in calls[name] if call.get("required", True))

        def made(call: Data) -> bool:
            fallback = call.get("fallback")
            others = [fallback, *fallback.get("then", [])] if fallback else []
            return answers(call["to"]) or any("to" not in one or answers(one["to"]) for one in others)

        if answers(names[0]):
            total += works ** sum(state) * (1 - works) ** (len(names) - sum(state))
    return total


@pytest.mark.parametrize("calls", [NETFLIX, EXPEDIA, MAILCHIMP, AUDIBLE])
def test_enumeration_agrees(calls: dict[str, list[Data]]) -> None:
    assert flow(calls, 0.9).at("usual").low == pytest.approx(enumerated(calls, 0.9), abs=1e-12)


def test_a_chain_that_ends_in_a_cached_answer_never_fails() -> None:
    fallback = {**instead("b"), "then": [{"use": "cached", "max_age": "1h"}]}
    calls = {"web": [to("a", fallback=fallback)], "a": [], "b": []}
    assert flow(calls, 0.9).at("usual").low == pytest.approx(0.9)
    assert flow(calls, 0.9, fully=True).at("usual").low == pytest.approx(0.9 * 0.99)


def test_two_figures_of_a_component_give_its_availability() -> None:
    own = {"failures": "4/year", "repair": "20m"}
    found = flow({"web": []}, 0.9, services={"web": {"own": own}})
    assert found.at("usual").low == pytest.approx(1 - 4 * 20 / (365.25 * 24 * 60), abs=1e-12)
