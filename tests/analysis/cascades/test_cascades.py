"""Cascades against a simulator that knows nothing of archlint: it walks requests through all states of systems."""

from __future__ import annotations

import datetime
import itertools
import json
import math
import random
from typing import Any

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.cascades.cascade import Cascade, Loss, cascade
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link

pytestmark = pytest.mark.tier("ci")

Data = dict[str, Any]
KNOWLEDGE = Catalogue()
ZONES = ("a", "b", "c")


def random_system(rng: random.Random) -> Data:
    """Services that call later ones, with fallbacks, alternatives, shares, retries, and limits that failures exceed."""
    count = rng.randint(3, 8)
    services: Data = {}
    coins = 5
    for number in range(count):
        calls = []
        later = [f"s{other}" for other in range(number + 1, count)]
        for target in rng.sample(later, min(len(later), rng.choice((0, 1, 1, 2, 3)))):
            call: Data = {"to": target}
            others = [name for name in later if name != target]
            kind = rng.random()
            if kind < 0.15 and others:
                call = {"any_of": [target, rng.choice(others)]}
            elif kind < 0.5 and others:
                chain = [
                    {"use": "alternate", "to": name}
                    for name in rng.sample(others, min(len(others), rng.choice((1, 1, 2))))
                ]
                if rng.random() < 0.2:
                    chain.append({"use": "cached"})
                call["fallback"] = {**chain[0], "then": chain[1:]} if len(chain) > 1 else chain[0]
            elif kind < 0.6:
                call["required"] = False
            if rng.random() < 0.3 and coins:
                coins -= 1
                call["share"] = rng.choice(("20%", "50%"))
            if rng.random() < 0.25:
                call["retries"] = {"attempts": rng.choice((2, 3))}
            calls.append(call)
        replicas = rng.randint(1, 4)
        service: Data = {
            "replicas": replicas,
            "calls": calls,
            "zones": list(rng.sample(ZONES, min(replicas, rng.randint(1, 3)))),
        }
        if rng.random() < 0.8:
            service["capacity"] = {"per_replica": f"{rng.choice((15, 30, 60, 120, 200))}/s"}
            if rng.random() < 0.4 and coins:
                coins -= 1
                service["load_shedding"] = {"policy": "priority"}
        services[f"s{number}"] = service
    flows = {"one": {"entry": "s0", "peak": "100/s"}, "two": {"entry": "s1", "peak": "50/s"}}
    return {"archlint": 1, "system": {"name": "random"}, "services": services, "flows": flows}


def targets_of(call: Data) -> list[str]:
    return call.get("any_of") or [call["to"]]


def nearly_full(rng: random.Random, data: Data) -> None:
    """Capacities of which 60% to 97% are in use, so that most of what a failure moves is too much."""
    loads = Simulator(data, [], []).loads(healthy=True)
    for name, service in data["services"].items():
        if "capacity" in service and loads[name]:
            used = rng.uniform(0.6, 0.97)
            service["capacity"]["per_replica"] = f"{loads[name] / service['replicas'] / used:.4f}/s"


def waiting(rng: random.Random, data: Data) -> None:
    """Time limits of calls and slots of services; nothing is tried again, and every load is known."""
    called = {name for service in data["services"].values() for call in service["calls"] for name in targets_of(call)}
    for name in data["services"].keys() - called - {"s0", "s1"}:
        data["flows"][name] = {"entry": name, "peak": "10/s"}
    for service in data["services"].values():
        service.setdefault("capacity", {"per_replica": "10000/s"})["concurrency"] = rng.choice((8, 16, 32, 64))
        for call in service["calls"]:
            call.pop("retries", None)
            call["timeout"] = f"{rng.choice((100, 300, 1000))}ms"


def percent(text: str | None) -> float:
    return 1.0 if text is None else float(text.removesuffix("%")) / 100


class Simulator:
    """The same questions, asked of the plain data."""

    def __init__(self, data: Data, down: list[str], zones: list[str], *, slow: bool = False) -> None:
        self.services = data["services"]
        self.flows = data["flows"]
        self.slow = slow
        self.down = set(down)
        self.zones = set(zones)
        self.refused: dict[str, float] = {}
        self.overloaded: set[str] = set()
        self.out_of_slots: set[str] = set()

    def left(self, name: str) -> int:
        spec = self.services[name]
        zones = spec["zones"]
        each, rest = divmod(spec["replicas"], len(zones))
        return sum(each + (number < rest) for number, zone in enumerate(zones) if zone not in self.zones)

    def dead(self, name: str) -> bool:
        return name in self.down or self.refused.get(name, 0) >= 1 or not self.left(name)

    def able(self, call: Data) -> list[str] | None:
        """Who can do the work; None where it can be left undone."""
        if not call.get("required", True):
            return None
        found = targets_of(call)
        fallback = call.get("fallback")
        chain = [fallback, *fallback.get("then", [])] if fallback else []
        return None if any("to" not in one for one in chain) else [*found, *(one["to"] for one in chain)]

    def fails(self, *names: str) -> float:
        """The share of requests that none of them answers, over all states of the shares and refusals."""
        below = set(names)
        waiting = list(names)
        for name in waiting:
            for call in self.services[name]["calls"]:
                new = [other for other in self.able(call) or () if other not in below]
                below.update(new)
                waiting.extend(new)
        coins = [
            (("call", name, position), percent(call.get("share")))
            for name in sorted(below)
            for position, call in enumerate(self.services[name]["calls"])
            if "share" in call
        ]
        coins += [
            (("refuse", name, 0), share) for name, share in self.refused.items() if 0 < share < 1 and name in below
        ]
        total = 0.0
        for sides in itertools.product((True, False), repeat=len(coins)):
            state = {key: side for (key, _), side in zip(coins, sides, strict=True)}
            known: dict[str, bool] = {}

            def answers(name: str, state: dict[Any, bool] = state, known: dict[str, bool] = known) -> bool:
                if name not in known:
                    known[name] = not self.dead(name) and not state.get(("refuse", name, 0), False)
                    for position, call in enumerate(self.services[name]["calls"]):
                        able = self.able(call)
                        if able is not None and state.get(("call", name, position), True):
                            known[name] = known[name] and any(answers(other) for other in able)
                return known[name]

            if not any(answers(name) for name in names):
                total += math.prod(share if side else 1 - share for (_, share), side in zip(coins, sides, strict=True))
        return total

    def loads(self, *, healthy: bool, shed: dict[str, float] | None = None) -> dict[str, float]:
        """Requests a second at each service: callers come first. `shed` has the shares rejected in this round."""
        refused = self.refused | (shed or {})
        self.standing_in = set[str]()
        found = dict.fromkeys(self.services, 0.0)
        for flow in self.flows.values():
            found[flow["entry"]] += float(flow["peak"].removesuffix("/s"))
        for name, spec in self.services.items():
            if not healthy and self.dead(name):
                continue
            handled = found[name] * (1.0 if healthy else 1 - refused.get(name, 0.0))
            for call in spec["calls"]:
                made = handled * percent(call.get("share"))
                targets = targets_of(call)
                up = targets if healthy else [other for other in targets if not self.dead(other)]
                tries = call.get("retries", {}).get("attempts", 1)
                for other in up:
                    again = 0.0 if healthy else self.fails(other) * (tries - 1)
                    found[other] += made / len(up) * (1 + again)
                fallback = call.get("fallback")
                if healthy or not fallback:
                    continue
                asked = list(up or targets)
                for one in (fallback, *fallback.get("then", [])):
                    left = self.fails(*asked)
                    if "to" not in one or left < 1e-12:
                        break
                    asked.append(one["to"])
                    if not self.dead(one["to"]):
                        found[one["to"]] += made * left
                        if one["to"] not in targets:
                            self.standing_in.add(one["to"])
        return found

    def times(self, name: str) -> list[tuple[float, float]]:
        """Every way that a request to the service can go: the seconds that it waits, and how likely it is."""
        found = [(0.0, 1.0)]
        for call in self.services[name]["calls"]:
            limit = float(call["timeout"].removesuffix("ms")) / 1000
            made = percent(call.get("share"))
            up = [other for other in targets_of(call) if not self.dead(other)]
            ways = [(min(time, limit), made * p / len(up)) for other in up for time, p in self.times(other)]
            ways = [*(ways or [(limit, made)]), (0.0, 1 - made)]
            found = [(time + more, p * q) for time, p in found for more, q in ways if q]
        return found

    def without_slots(self, name: str, rate: float) -> float:
        """The share of requests that find no slot, because others wait for what does not answer."""
        spec = self.services[name]
        held = rate * sum(seconds * share for seconds, share in self.times(name))
        slots = spec["capacity"]["concurrency"] * spec["replicas"]
        if held <= slots * (1 + 1e-9):
            return 0.0
        return 1 - slots / held if "load_shedding" in spec else 1.0

    def run(self) -> None:
        before = self.loads(healthy=True)
        for _ in range(200):
            now = self.loads(healthy=False)
            more = {}
            for name, spec in self.services.items():
                each = spec.get("capacity")
                if each is None or self.dead(name):
                    continue
                rate = float(each["per_replica"].removesuffix("/s"))
                limit = rate * self.left(name)
                # An overload that was there before is no excuse for failing requests that only now arrive.
                excused = 1 if name in self.standing_in else max(1, before[name] / rate / spec["replicas"])
                if now[name] > limit * excused * (1 + 1e-9):
                    share = 1 - limit / now[name] if "load_shedding" in spec else 1.0
                    if share > self.refused.get(name, 0.0) + 1e-6:
                        more[name] = share
                        # Services only call later ones, which never see what this one rejects.
                        now = self.loads(healthy=False, shed={key: part for key, part in more.items() if part < 1})
            left = [name for name in self.services if not self.dead(name) and more.get(name, 0.0) < 1]
            shares = {name: self.without_slots(name, now[name]) for name in left if self.slow}
            known = self.refused | more
            stuck = {name: share for name, share in shares.items() if share > known.get(name, 0.0) + 1e-6}
            if not more and not stuck:
                return
            self.refused.update(more | stuck)
            self.overloaded.update(more)
            self.out_of_slots.update(stuck)


def analyses_of(data: Data) -> Analyses:
    loaded = load(json.dumps(data).encode(), "random.archlint.yaml")
    assert loaded.problems == ()
    workspace = link([loaded])
    return Analyses(workspace.systems, KNOWLEDGE, datetime.date(2026, 11, 15))


def followed(
    data: Data, down: list[str], zones: list[str], *, follow: bool = True, slow: bool = False
) -> tuple[Cascade, dict[str, float]]:
    run = analyses_of(data)
    system = run.systems["random"]
    domains = frozenset(Domain("zone", zone) for zone in zones)
    loss = Loss(tuple(system.components[name] for name in down), domains, slow=slow)
    found = cascade(run.outages, loss, follow=follow)
    return found, {name: found.answers.failing(flow) for name, flow in system.flows.items()}


def random_loss(rng: random.Random, data: Data) -> tuple[list[str], list[str]]:
    names = [name for name in data["services"] if name != "s0"]
    down = rng.sample(names, min(len(names), rng.choice((0, 1, 1, 2))))
    return down, list(rng.sample(ZONES, 0 if down and rng.random() < 0.6 else rng.choice((1, 1, 2))))


def agree(data: Data, down: list[str], zones: list[str], seed: int, *, slow: bool = False) -> Simulator:
    simulator = Simulator(data, down, zones, slow=slow)
    simulator.run()
    found, failing = followed(data, down, zones, slow=slow)
    assert {one.name for one in found.overloaded} == simulator.overloaded, (seed, down, zones)
    assert {one.name for one in found.out_of_slots} == simulator.out_of_slots, (seed, down, zones)
    expected = {name: simulator.fails(flow["entry"]) for name, flow in data["flows"].items()}
    assert failing == pytest.approx(expected, abs=1e-6), (seed, down, zones)
    return simulator


@pytest.mark.parametrize("part", range(10))
def test_cascades_end_as_in_the_simulator(part: int) -> None:
    """500 systems, every second one with little room: about 100 losses overload what is left."""
    cascades = 0
    for seed in range(50 * part, 50 * part + 50):
        rng = random.Random(seed)
        data = random_system(rng)
        if seed % 2:
            nearly_full(rng, data)
        cascades += bool(agree(data, *random_loss(rng, data), seed).overloaded)
    assert cascades > 5


def test_calls_for_the_only_flow_move_load_as_all_calls_do() -> None:
    """The simulator does not know `in`: with one flow it must change nothing."""
    cascades = 0
    for seed in range(100):
        rng = random.Random(seed)
        data = random_system(rng)
        del data["flows"]["two"]
        nearly_full(rng, data)
        for call in (call for service in data["services"].values() for call in service["calls"]):
            call.update({"in": ["one"]} if "share" in call or rng.random() < 0.5 else {})
        cascades += bool(agree(data, *random_loss(rng, data), seed).overloaded)
    assert cascades > 10


def test_callers_run_out_of_slots_as_in_the_simulator() -> None:
    stuck = 0
    for seed in range(150):
        rng = random.Random(seed)
        data = random_system(rng)
        waiting(rng, data)
        nearly_full(rng, data)
        down = rng.sample([name for name in data["services"] if name != "s0"], 1)
        stuck += bool(agree(data, down, [], seed, slow=True).out_of_slots)
    assert stuck > 20


def test_without_cascades_a_fallback_less_never_shrinks_and_a_copy_more_never_grows_an_impact() -> None:
    for seed in range(100):
        rng = random.Random(seed)
        data = random_system(rng)
        down, zones = random_loss(rng, data)
        _, before = followed(data, down, zones, follow=False)
        poorer = json.loads(json.dumps(data))
        richer = json.loads(json.dumps(data))
        for service in poorer["services"].values():
            for call in service["calls"]:
                call.pop("fallback", None)
        for service in richer["services"].values():
            service["replicas"] += 1
            service["zones"].append("d")
        _, without = followed(poorer, down, zones, follow=False)
        _, more = followed(richer, down, zones, follow=False)
        assert all(without[name] >= before[name] - 1e-9 for name in before)
        assert all(more[name] <= before[name] + 1e-9 for name in before)
