"""The requirements of a system, as its owners write them. Five numbers are enough."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.design.clouds import CLOUDS, Store
from archlint.design.keys import FIELDS, parameter_in, problems_in, values_of
from archlint.design.latencies import MAX_QUERIES
from archlint.knowledge.planning.places import region_of
from archlint.knowledge.planning.regions import provider_at
from archlint.manifest.text import typos
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.reader import Document, read


class External(Struct, frozen=True):
    name: str
    latency_p99: float | None = None
    availability: float | None = None
    rate_limit: float | None = None
    later: bool = False

    @property
    def p99(self) -> float:
        """Return the declared p99 latency in seconds, or else an assumed 250ms."""
        return self.latency_p99 or 0.25


class Requirements(Struct, frozen=True, kw_only=True):
    """The requirements in canonical units. A field is None or empty if it is not set.

    If `reads` is set, `peak` is the rate of writes.
    """

    peak: float
    name: str = "app"
    domain: str | None = None
    reads: float | None = None
    mean: float | None = None
    surge: float | None = None
    users: float | None = None
    data: float | None = None
    growth: float | None = None
    record: float | None = None
    queries_per_request: float | None = None
    partition_key: str | None = None
    busiest_key: float | None = None
    request_time: float | None = None
    query_time: float | None = None
    transaction_time: float | None = None
    search_time: float | None = None
    partition_throughput: float | None = None
    searches: float | None = None
    indexed: float | None = None
    objective: float | None = None
    latency_p99: float | None = None
    rpo: float | None = None
    rto: float | None = None
    regions: tuple[str, ...] = ()
    zones: int | None = None
    requires: tuple[str, ...] = ()
    provider: str = "aws"
    stores: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    home_regions: bool | None = None
    excess: str | None = None
    cacheable: float | None = None
    pages: float | None = None
    max_age: float | None = None
    connections: float | None = None
    fan_out: float | None = None
    files: float | None = None
    file_size: float | None = None
    uploads: float | None = None
    downloads: float | None = None
    cold: float | None = None
    teams: int | None = None
    budget: float | None = None
    externals: tuple[External, ...] = field(default_factory=tuple)

    def without(self, constraint: str) -> Requirements:
        """Return the requirements with one of their `constraints` removed."""
        if constraint.startswith("requires."):
            return replace(
                self,
                requires=tuple(capability for capability in self.requires if f"requires.{capability}" != constraint),
            )
        if constraint == "data":
            return replace(self, data=None, indexed=None, files=None, cold=None)
        return replace(self, **{constraint: () if isinstance(getattr(self, constraint), tuple) else None})

    @property
    def allowed_stores(self) -> list[Store]:
        """Return the provider's stores that `stores` and `exclude` allow."""
        selected = (store for store in CLOUDS[self.provider].stores if not self.stores or store.is_one_of(self.stores))
        return [store for store in selected if not store.is_one_of(self.exclude)]

    @property
    def awaited_externals(self) -> tuple[External, ...]:
        """Return the external services that a request waits for."""
        return tuple(external for external in self.externals if not external.later)

    def parameter_of(self, capability: str) -> float | None:
        """Return the 2 of a required `FaultTolerance(2)` or the seconds of `BoundedStaleness(5s)`, else None."""
        return next((parameter_in(label) for label in self.requires if label.startswith(f"{capability}(")), None)

    @property
    def constraints(self) -> tuple[str, ...]:
        """Return the names of the declared constraints that could be dropped. Each capability is a separate one."""
        names = (name for name in CONSTRAINTS if getattr(self, name) not in (None, ()))
        return (*names, *(f"requires.{capability}" for capability in self.requires))


CONSTRAINTS = (
    "domain", "surge", "objective", "latency_p99", "rpo", "rto", "regions", "zones", "budget", "externals", "stores",
    "exclude", "busiest_key",
)  # fmt: skip


def requirements_of(source: bytes, name: str) -> tuple[Requirements | None, Document]:
    """Parse a requirements file, and return the requirements and the document.

    If the file is invalid, the requirements are None and the document's `problems` say why.
    """
    document = read(source, name)
    if document.data is None and any(problem.lacks_mapping for problem in document.problems):
        message = "requirements must be a YAML mapping; start with your peak request rate, such as `peak: 50/s`"
        document.problems = [replace(document.problems[0], message=message)]
    if document.data is None or document.problems:
        document.problems = [
            typos.with_typos_named([problem], document.text, document.data)[0] if problem.place else problem
            for problem in document.problems
        ]
        return None, document
    problems = list(problems_in(document.data, FIELDS, ()))
    if document.data.keys().isdisjoint(("peak", "writes")):
        problems.append(
            Problem("MAN002", "`peak` is missing; set it to your peak request rate, such as `50/s`", (), "key")
        )
    if not problems:
        problems += _contradictions(dict(values_of(document.data, FIELDS)))
    if problems:
        placed = (replace(problem, place=document.spans.place_of(problem.path, problem.on)) for problem in problems)
        document.problems = sorted(
            typos.with_typos_named(placed, document.text, document.data),
            key=lambda problem: problem.place or document.spans.place_of((), "key"),
        )
        return None, document
    return _requirements(dict(values_of(document.data, FIELDS)), name), document


def _contradictions(values: Mapping[str, Any]) -> Iterator[Problem]:
    """Yield a problem for each declared value that contradicts another, or that needs a key which is missing."""
    requirements = _requirements(dict(values), "")
    peak_requests = requirements.peak + (requirements.reads or 0.0)
    if not peak_requests:
        yield Problem("MAN002", "`writes` or `reads` must be greater than 0", ("writes",))
    for key, limit in (
        ("mean", peak_requests),
        ("searches", peak_requests),
        ("writes", values.get("peak", peak_requests)),
    ):
        if values.get(key, 0.0) > limit:
            yield Problem("MAN002", f"`{key}` can't exceed the peak request rate", (key,))
    if requirements.reads is not None and peak_requests >= (requirements.searches or 0.0) > requirements.reads:
        yield Problem("MAN002", "`searches` can't exceed `reads`, because searches count as reads", ("searches",))
    if len({external.name for external in requirements.externals}) < len(requirements.externals):
        yield Problem("MAN002", "two externals have the same name", ("externals",))
    if len({region_of(place) == place for place in requirements.regions}) > 1:
        yield Problem("MAN002", "`regions` must list either regions or zones, not both", ("regions",))
    if (requirements.files or 0.0) + (requirements.cold or 0.0) > (requirements.data or 0.0):
        key = "files" if requirements.files else "cold"
        yield Problem("MAN002", "`files` and `cold` are separate parts of `data`, so their sum can't exceed it", (key,))
    if not requirements.peak and (
        requirements.connections or any(external.later for external in requirements.externals)
    ):
        yield Problem("MAN002", "`connections` and `later: true` only apply to writes, but `writes` is 0", ("writes",))
    if not 1 <= values.get("queries_per_request", 1) <= MAX_QUERIES:
        yield Problem("MAN002", f"`queries_per_request` must be between 1 and {MAX_QUERIES}", ("queries_per_request",))
    for key, needed in _NEEDS.items():
        if key in values and needed not in values:
            yield Problem("MAN002", f"`{key}` requires `{needed}`", (key,))
    yield from _provider_problems(requirements)


_NEEDS = {
    "excess": "surge", "fan_out": "connections", "file_size": "files", "uploads": "files", "downloads": "files",
}  # fmt: skip


def _provider_problems(requirements: Requirements) -> Iterator[Problem]:
    """Yield a problem for a region or store that the provider does not have, or if no store is left."""
    cloud = CLOUDS[requirements.provider]
    if foreign := [place for place in requirements.regions if provider_at(region_of(place)) != requirements.provider]:
        yield Problem(
            "MAN002", f"`{foreign[0]}` is not on {cloud.name}, and a design can use only one provider", ("regions",)
        )
    known = sorted({name for store in cloud.stores for name in store.names})
    if unknown := [name for name in requirements.stores if name not in known]:
        message = f"archlint can't size `{unknown[0]}` on {cloud.name}; choose the closest of {', '.join(known)}"
        yield Problem("MAN002", message, ("stores",))
    elif not requirements.allowed_stores:
        yield Problem("MAN002", "`exclude` rules out every datastore", ("exclude",))


def _valid_name(text: str) -> str:
    """Return the text with the characters that a name in a manifest may not have replaced by dashes."""
    return re.sub(r"[^A-Za-z0-9._]+", "-", text).strip("-._")


def _external(values: dict[str, Any]) -> External:
    """Return the External of the declared fields, with a name that clashes with no component of the design."""
    name = _valid_name(values.pop("name")) or "external"
    is_taken = name in _RESERVED_NAMES or name.startswith("x-")  # such a key of a manifest is an extension
    return External(f"external-{name}" if is_taken else name, **values)


_RESERVED_NAMES = frozenset((
    "users", "edge", "cdn", "api", "worker", "retrier", "store", "files", "archive", "cache", "log", "search-index",
    "token-issuer", "pages", "cold", "gateway", "listeners", "mover",
))  # fmt: skip
"""Names that a design gives to its own components."""


def _requirements(values: dict[str, Any], file: str) -> Requirements:
    """Return the Requirements of parsed values, with the name and the provider filled in."""
    writes = values.pop("writes", None)
    peak = values.get("peak")
    # Next to `reads`, `peak` means the writes. If only `writes` and `peak` are set, the rest of the peak are reads.
    if writes is not None:
        values["peak"] = writes
        values.setdefault("reads", max(0.0, peak - writes) if peak is not None else 0.0)
    name_match = re.search(r"(?<![^/\\])([^/\\]{1,255})\.requirements\.\w+$", file)
    name_in_file = name_match[1] if name_match else ""  # `shop` in `docs/shop.requirements.yaml`
    values["name"] = _valid_name(values.get("name") or values.get("domain") or name_in_file) or "app"
    values["externals"] = tuple(_external(dict(external)) for external in values.get("externals", ()))
    values.setdefault("provider", provider_at(region_of(values["regions"][0])) if "regions" in values else "aws")
    return Requirements(**values)
