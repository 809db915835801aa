"""Random manifests in which everything has a limit, and load does not grow in proportion to the flows.

Autoscaling, rate limits, jobs, timers and slow consumers all bend the way from today's load to a wall.
"""

from __future__ import annotations

from collections.abc import Iterator
from random import Random

LAYERS = 5
"""Services call those of the next layer."""


def busy(services: int, seed: int = 0, *, cycles: bool = False) -> str:
    """With `cycles`, some services of the last layer call back into the second."""
    return _Busy(services, Random(seed), cycles).text()


class _Busy:
    def __init__(self, services: int, chance: Random, cycles: bool) -> None:
        self.chance = chance
        self.number = chance.randint
        self.cycles = cycles
        self.tenth = max(1, services // 10)
        self.serving = services - self.tenth
        self.layers = [range(self.serving * n // LAYERS, self.serving * (n + 1) // LAYERS) for n in range(LAYERS)]

    def text(self) -> str:
        some = range(self.tenth)
        sections = {
            "services": [*self.services(), *map(self.worker, some)],
            "datastores": map(self.store, some),
            "caches": map(self.cache, some),
            "externals": map(self.external, some),
            "networks": map(self.network, some),
            "jobs": map(self.job, some),
            "locks": map(self.lock, some),
            "brokers": map(self.broker, range(0, self.tenth, 10)),
            "flows": map(self.flow, self.layers[0]),
        }
        budget = f"budget: {self.number(1000, 2500) * self.tenth} USD/month"
        head = f"archlint: 1\nas_of: 2026-11-15\nsystem: {{name: busy, growth: 4%/month, {budget}}}\n"
        return head + "".join(f"{name}:\n" + "".join(f"  {one}\n" for one in lines) for name, lines in sections.items())

    def one(self, *texts: object) -> str:
        return str(self.chance.choice(texts))

    def some(self, kind: str) -> str:
        return f"{kind}-{self.chance.randrange(self.tenth)}"

    def topic(self) -> str:
        number = self.chance.randrange(self.tenth)
        return f"bus-{number // 10 * 10}/topic-{number}"

    def zones(self) -> str:
        return self.one("", "zones: [a, b], ", "zones: [a, b, c], ", "zones: [a, b, c], ")

    def services(self) -> Iterator[str]:
        for depth, layer in enumerate(self.layers):
            for number in layer:
                calls = ", ".join(self.calls(depth))
                body = self.size() + self.zones() + self.limits() + self.publishes()
                yield f"service-{number}: {{{body}calls: [{calls}]}}"

    def size(self) -> str:
        number = self.number
        one = self.one
        scales = f"{{min: {number(1, 6)}, max: {number(7, 30)}}}"
        following = f"{scales}, autoscaling: {{target: {number(40, 90)}%}}"
        rate = f"per_replica: {number(40, 300)}/s"
        slots = f"concurrency: {number(8, 40)}"
        time = f"{number(40, 200)}ms"
        capacity = one(
            f"{{{rate}{one('', '', ', serial_fraction: 4%', ', usl: {alpha: 0.03, beta: 0.0002}')}}}",
            f"{{{slots}, service_time: {time}}}",
            f"{{{rate}, {slots}, service_time: {time}}}",
            f"{{{rate}, {slots}}}, latency: {{{one('mean', 'p50')}: {time}}}",
        )
        return f"replicas: {one(number(2, 12), scales, following, following)}, capacity: {capacity}, "

    def limits(self) -> str:
        number = self.number
        return self.one(
            *[""] * 3,
            *[f"rate_limit: {{rate: {number(150, 1500)}/s}}, "] * 3,
            f"memory: {{working_set: 1GB, per_request: {number(20, 200)}MB, limit: 2GB}}, ",
            f"load: {{peak: {number(50, 400)}/s}}, ",
            f"ceilings: [{{name: threads, max: 1000, use: {number(100, 700)}, at: 200/s, grows_with: load}}], ",
        )

    def publishes(self) -> str:
        rate = self.one(f"share: {self.number(10, 60)}%", "rate: 90/s", "rate: 90/s, mean: 30/s")
        return self.one(*[""] * 6, f"publishes: [{{to: {self.topic()}, {rate}, size: {self.number(1, 20)}kB}}], ")

    def calls(self, depth: int) -> Iterator[str]:
        number = self.number
        one = self.one
        following = self.layers[depth + 1] if depth + 1 < LAYERS else range(0)
        for target in self.chance.sample(following, min(len(following), number(1, 3))):
            how = one(
                "",
                "",
                "",
                ", every: 1s",
                ", connections: {reuse: false}",
                f", bulkhead: {{max_concurrent: {number(2, 20)}}}",
            )
            share = f", share: {number(20, 70)}%"
            if "every" in how:
                share = ""  # next to a timer, it has two readings
            yield f"{{to: service-{target}{share}{how}}}"
        if self.cycles and depth == LAYERS - 1 and self.layers[1] and number(0, 3) == 0:
            yield f"{{to: service-{self.chance.choice(self.layers[1])}, share: {number(5, 30)}%}}"
        yield one(
            f"{{to: {self.some('db')}, access: {one('read', 'write')}, "
            f"pool: {{size: {number(2, 20)}, hold: {number(5, 80)}ms}}}}",
            f"{{to: {self.some('db')}, access: {one('read', 'write')}}}",
            f"{{to: {self.some('cache')}, access: read}}",
            f"{{to: {self.some('partner')}, share: {number(10, 90)}%}}",
        )

    def worker(self, n: int) -> str:
        more = self.one("", f"instances: {self.number(1, 12)}, ") + self.one("", "max_lag: 10m, ")
        consumes = f"{{from: {self.topic()}, {more}{self.one('', 'group: g, ')}per_instance: {self.number(20, 200)}/s}}"
        calls = f"{{to: {self.some('db')}, access: write}}, {self.some('partner')}"
        return f"worker-{n}: {{replicas: {self.number(1, 7)}, {self.zones()}consumes: [{consumes}], calls: [{calls}]}}"

    def store(self, n: int) -> str:
        number = self.number
        one = self.one
        capacity = f"capacity: {{reads: {number(500, 5000)}/s, writes: {number(500, 5000)}/s}}"
        hot = f"partition_key: {{name: tenant, hottest: {number(10, 60)}%}}"
        nodes = f"nodes: {number(3, 6)}, {self.zones()}reads_from: {one('primary', 'replicas', 'any')}"
        connections = f"{one('connections: {max', 'settings: {max_connections')}: {number(60, 600)}}}"
        kind = one(
            *[f"technology: postgresql, {nodes}, replication: {{mode: async}}, {capacity}, {connections}"] * 3,
            f"technology: dynamodb, mode: on-demand, size: 120GB, records: 80M, {hot}",
            f"shards: {number(4, 8)}, {capacity}, {hot}",
        )
        return f"db-{n}: {{{kind}}}"

    def cache(self, n: int) -> str:
        keys = self.one("", f"hottest_key: {self.number(50, 900)}/s, ", "keys: 1000, zipf: 1.2, ")
        backing = f"backed_by: {self.some('db')}, hit_ratio: {self.number(60, 95)}%"
        return f"cache-{n}: {{nodes: 6, {keys}{backing}, capacity: {{reads: {self.number(500, 9000)}/s}}}}"

    def external(self, n: int) -> str:
        return f"partner-{n}: {{rate_limit: {self.number(200, 3000)}/s}}"

    def network(self, n: int) -> str:
        return f"lb-{n}: {{nodes: {self.number(3, 5)}, {self.zones()}capacity: {{rate: {self.number(300, 3000)}/s}}}}"

    def job(self, n: int) -> str:
        target = f"service-{self.chance.randrange(self.serving)}"
        return f"job-{n}: {{every: 1m, calls: [{{to: {target}, per_request: {self.number(600, 6000)}}}]}}"

    def lock(self, n: int) -> str:
        return f"lock-{n}: {{scope: row, rate: {self.number(5, 60)}/s, hold: 20ms}}"

    def broker(self, first: int) -> str:
        numbers = range(first, min(first + 10, self.tenth))
        topics = ", ".join(f"topic-{n}: {{partitions: {self.number(2, 12)}, retention: 2d}}" for n in numbers)
        kafka = f"technology: kafka@3.9, nodes: 3, disk: {{size: {self.number(1, 4)}TB}}"
        kind = self.one(f"{kafka}, capacity: {{partition_throughput: 1MB/s}}", "technology: kinesis")
        return f"bus-{first}: {{{kind}, topics: {{{topics}}}}}"

    def flow(self, n: int) -> str:
        peak = self.number(80, 500)
        rates = f"peak: {peak}/s, mean: {peak // 3}/s"
        return f"flow-{n}: {{entry: service-{n}, through: [{self.some('lb')}], {rates}, slo: 99.9%}}"
