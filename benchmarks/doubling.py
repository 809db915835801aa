"""How much more time twice as much takes, for systems in which much is joined: `python -m benchmarks.doubling`.

Workspaces whose systems call each other in a ring or in layers, a hub that all call and that calls all, a store and a
topic that all use, and a complete graph. The time is the processor's, the least of some rounds; a ratio to the growth
of the files, which have an edge for each call. No limit of time ends a check here.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from benchmarks.shape_manifests import PLACED, call, flow, name, sections, service
from benchmarks.shapes import seconds

MOST = 1.3
"""Times the growth of the files that the time may grow."""

SERVICES_OF_ONE = 5
SLOTS = "capacity: {per_replica: 100/s, concurrency: 20}, latency: {mean: 50ms, p99: 400ms}"


def ring(systems: int) -> dict[str, str]:
    """Each system needs three others, and through them all."""
    return {f"system-{i:04}": _system(i, _others(i, systems)) for i in range(systems)}


def _others(number: int, systems: int) -> Iterable[int]:
    return dict.fromkeys(other % systems for other in (number + 1, number + systems // 2, 7 * number + 3))


def layers(systems: int) -> dict[str, str]:
    """Each system needs up to three of those behind it."""
    return {
        f"system-{i:04}": _system(i, [i + step for step in (1, 3, 7) if i + step < systems]) for i in range(systems)
    }


def _system(number: int, others: Iterable[int]) -> str:
    last = SERVICES_OF_ONE - 1
    beyond = [call(f"system-{other:04}/{name(0)}") for other in others if other != number]
    steps = [service(i, PLACED, call(name(i + 1))) for i in range(last)]
    text = sections(services=[*steps, service(last, PLACED, *beyond)], flows=[flow(0, 0)])
    return text.replace("{name: shaped}", f"{{name: system-{number:04}}}")


def hub(
    services: int,
    inward: str = "timeout: 1s, retries: {attempts: 2}",
    outward: str = "access: read, timeout: 100ms",
    body: str = PLACED,
) -> dict[str, str]:
    """One half calls the hub, which calls the other half. The texts are the fields of the calls and the services."""
    half = services // 2
    callers = [service(i, body, call("hub", inward)) for i in range(half)]
    called = [service(i, body) for i in range(half, services)]
    middle = f"  hub: {{{body}, calls: [{', '.join(call(name(i), outward) for i in range(half, services))}]}}\n"
    return {"hub": sections(services=[*callers, middle, *called], flows=[flow(i, i) for i in range(half)])}


def writing_hub(services: int) -> dict[str, str]:
    """A hub whose callers retry writes, and whose own retried writes nothing recognises."""
    inward = "access: write, timeout: 1s, retries: {attempts: 3}"
    return hub(services, inward, "access: write, timeout: 100ms, idempotency: none, retries: {attempts: 2}")


def hanging_hub(services: int) -> dict[str, str]:
    """An overloaded hub with few slots, in which no call has a timeout."""
    return hub(services, "timeout: none, pool: 10", "timeout: none, retries: {attempts: 3}", f"{PLACED}, {SLOTS}")


def store(services: int) -> dict[str, str]:
    """Each is the entry of a flow, retries writes to a single store with too few connections, and asks one cache."""
    calls = call("db", "access: write, timeout: 1s, retries: {attempts: 3}, pool: 20"), call("cache")
    text = sections(
        services=[service(i, PLACED, *calls) for i in range(services)],
        datastores=["  db: {technology: postgresql, nodes: 1, connections: {max: 100}}\n"],
        caches=["  cache: {technology: redis, nodes: 1}\n"],
        flows=[flow(i, i) for i in range(services)],
    )
    return {"store": text}


def topic(services: int) -> dict[str, str]:
    """One half writes a store and publishes to a topic. The other half consumes it, and charges twice."""
    half = services // 2
    publishes, consumes = "publishes: [bus/orders]", "consumes: [{from: bus/orders, dedupe: none}]"
    publishers = [service(i, f"{PLACED}, {publishes}", call("db", "access: write")) for i in range(half)]
    consumers = [service(i, f"{PLACED}, {consumes}", call("bank", "access: write")) for i in range(half, services)]
    text = sections(
        services=[*publishers, *consumers],
        datastores=["  db: {nodes: 3}\n"],
        brokers=["  bus: {technology: kafka, nodes: 1, topics: {orders: {partitions: 3, replication_factor: 1}}}\n"],
        externals=["  bank: {duplicates: harmful}\n"],
        flows=[flow(i, i) for i in range(half)],
    )
    return {"topic": text}


def complete(services: int) -> dict[str, str]:
    """Each calls all others, and is the entry of a flow."""
    lines = [
        service(i, PLACED, *(call(name(other)) for other in range(services) if other != i)) for i in range(services)
    ]
    return {"complete": sections(services=lines, flows=[flow(i, i) for i in range(services)])}


KINDS: Mapping[str, tuple[Callable[[int], dict[str, str]], int]] = {
    "ring": (ring, 100),
    "layers": (layers, 100),
    "hub": (hub, 1000),
    "large-hub": (hub, 4000),
    "writing-hub": (writing_hub, 2000),
    "hanging-hub": (hanging_hub, 2000),
    "store": (store, 2000),
    "topic": (topic, 2000),
    "complete": (complete, 60),
}
"""What makes the manifests, and the smaller of the two sizes."""


@dataclass(frozen=True, slots=True)
class Doubled:
    """Bytes and seconds at one size and at twice that size."""

    size: tuple[int, int]
    time: tuple[float, float]

    @property
    def ratio(self) -> float:
        return (self.time[1] / self.time[0]) / (self.size[1] / self.size[0])


def measure(kind: str, rounds: int, folder: Path) -> Doubled:
    make, least = KINDS[kind]
    sizes, times = [], []
    for count in (least, 2 * least):
        place = folder / f"{kind}-{count}"
        place.mkdir()
        texts = make(count)
        for title, text in texts.items():
            (place / f"{title}.archlint.yaml").write_text(text, encoding="utf-8")
        sizes.append(sum(map(len, texts.values())))
        times.append(min(seconds(place, "check", "--format", "json", "--check-timeout", "0") for _ in range(rounds)))
    return Doubled((sizes[0], sizes[1]), (times[0], times[1]))


def main() -> int:
    parser = argparse.ArgumentParser(description="measure how much more time twice as much takes")
    parser.add_argument("kinds", nargs="*", metavar="KIND", help=f"of {', '.join(KINDS)}; all if none")
    parser.add_argument("--rounds", type=int, default=2)
    parser.add_argument("--check", action="store_true", help=f"exit 1 where the time grows over {MOST:g} times as much")
    options = parser.parse_args()
    if unknown := [kind for kind in options.kinds if kind not in KINDS]:
        parser.error(f"no kind `{unknown[0]}`")
    print("| kind | files | s | s, twice as much | growth of time / of files |")
    print("|---|--:|--:|--:|--:|")
    met = True
    with tempfile.TemporaryDirectory() as folder:
        for kind in options.kinds or KINDS:
            found = measure(kind, options.rounds, Path(folder))
            (small, large) = found.size
            (before, after) = found.time
            verdict = "" if found.ratio <= MOST else f" **over {MOST:g}**"
            sizes = f"{small / 1000:.0f} kB, {large / 1000:.0f} kB"
            print(f"| {kind} | {sizes} | {before:.2f} | {after:.2f} | {found.ratio:.2f}{verdict} |", flush=True)
            met = met and found.ratio <= MOST
    return 0 if met or not options.check else 1


if __name__ == "__main__":
    sys.exit(main())
