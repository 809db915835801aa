"""Systems in which one analysis could take far longer than all others; each gives the same bytes every time."""

from __future__ import annotations

from random import Random

from tools.wheel import ROOT

HEAD = (
    "archlint: 1\nas_of: 2026-11-15\nsystem: {name: cliff}\ntopology: {regions: {r: {zones: [a, b, c]}}}\nservices:\n"
)


def cached(services: int, ages: int = 48) -> str:
    """Five layers; each call has a cached answer, with so many different `max_age`."""
    chance = Random(1)
    width = max(2, services // 5)
    lines = []
    for at in range(services):
        below = range((at // width + 1) * width, min(services, (at // width + 2) * width))
        calls = [
            _call(target, f", fallback: {{use: cached, max_age: {1 + chance.randrange(48) % ages}m}}")
            for target in chance.sample(below, min(3, len(below)))
        ]
        lines.append(_service(at, "", calls))
    return _manifest(lines, range(2, width, 3), "availability: 99.99%")


def impatient(services: int) -> str:
    """A tree of calls. Each service has an objective, and retries for longer than its caller waits: many findings."""
    call = "{{to: s{}, access: read, timeout: 300ms, retries: {{attempts: 3, backoff: exponential, jitter: full}}}}"
    fields = (
        "replicas: 3, zones: [a, b, c], load: {peak: 900/s}, capacity: {per_replica: 500/s}, "
        "latency: {p50: 10ms, p99: 90ms}, slo: {availability: 99.95%, latency_p99: 300ms}"
    )
    lines = []
    for at in range(services):
        calls = [call.format(target) for target in (2 * at + 1, 2 * at + 2) if target < services]
        lines.append(f"  s{at}: {{owner: team-{at % 40}, {fields}, calls: [{', '.join(calls)}]}}\n")
    return HEAD + "".join(lines)


def tangled(services: int, *, shares: bool = True) -> str:
    """Each calls three of the next twenty, each with another `share`. None states its latency, so all are followed."""
    chance = Random(1)
    lines = []
    for at in range(services):
        below = range(at + 1, min(services, at + 21))
        targets = chance.sample(below, min(3, len(below)))
        calls = [_call(target, f", share: {chance.uniform(5, 60):.2f}%" * shares) for target in targets]
        lines.append(_service(at, "capacity: {concurrency: 64, service_time: 10ms}, ", calls))
    return _manifest(lines, range(0, services, 10), "availability: 99.9%, latency_p99: 500ms")


def priced(services: int) -> str:
    """For `cost`: a flow for each ten services, which all end at one store."""
    lines = []
    for at in range(services):
        calls = [_call(target) for target in range(at + 1, min(at + 3, at // 10 * 10 + 10))]
        lines.append(_service(at, "settings: {instance_type: m8g.large}, ", calls or ["db"]))
    return _manifest(lines, range(0, services, 10), "availability: 99%") + "datastores: {db: {nodes: 2}}\n"


def ring_of_copies(systems: int) -> dict[str, str]:
    """Copies of a rich manifest, by name; each calls the next one and one far away."""
    text = (ROOT / "fixtures/systems/parcels.archlint.yaml").read_text("utf-8")
    place = "      - {to: quote-cache,"
    assert place in text
    found = {}
    for at in range(systems):
        others = sorted({(at + 1) % systems, (at * 7 + 3) % systems} - {at})
        links = (f"      - {{to: copy-{other}/pricing, access: read, share: 5%, timeout: 250ms}}\n" for other in others)
        found[f"copy-{at}"] = text.replace("name: parcels\n", f"name: copy-{at}\n").replace(
            place, "".join(links) + place
        )
    return found


def _call(target: int, more: str = "") -> str:
    return f"{{to: s{target}, access: read, timeout: 100ms{more}}}"


def _service(at: int, more: str, calls: list[str]) -> str:
    count = 1 + at % 3
    return f"  s{at}: {{replicas: {count}, zones: [{', '.join('abc'[:count])}], {more}calls: [{', '.join(calls)}]}}\n"


def _manifest(services: list[str], entries: range, objective: str) -> str:
    flows = (f"  f{at}: {{entry: s{at}, peak: 10/s, slo: {{{objective}, window: 30d}}}}\n" for at in entries)
    return f"{HEAD}{''.join(services)}flows:\n{''.join(flows)}"
