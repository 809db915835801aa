"""Turns the requirements into rates and sizes, and records which of them are assumed."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.design.measurements import MEASUREMENTS
from archlint.design.offers import Offers
from archlint.design.quantities import amount
from archlint.design.requirements import Requirements


def _words(text: str) -> frozenset[str]:
    """Return the lower-case words of a text, each without a final `s`."""
    return frozenset(word.removesuffix("s") for word in words_of_name(text, digits="drop", camel_case=False))


STRONG_DOMAINS = _words(
    "financial finance fintech payments billing invoicing payroll accounting banking bank money ledger wallet trading "
    "exchange betting auction inventory stock bookings reservations tickets ticketing orders checkout"
)
"""Domains whose writes must not be lost or done twice, and whose reads must see them."""
PAGE_DOMAINS = _words("news newspaper magazine cms blog wiki publishing documentation website")
"""Domains that show the same pages to all users."""
RELATIONAL_DOMAINS = (
    STRONG_DOMAINS
    | PAGE_DOMAINS
    | _words(
        "saas tenant crm erp collaboration commerce ecommerce shop retail marketplace health healthcare insurance "
        "forum education hr logistics travel delivery government recruiting"
    )
)
"""Domains that join their records, and change several at once."""
SCANNING_DOMAINS = _words("analytics clickstream logging logs observability")
EVENT_DOMAINS = SCANNING_DOMAINS | _words("iot telemetry sensors metrics tracking monitoring")
"""Domains in which nearly all requests bring data."""
_CHAT = _words("chat messaging messenger")
WRITE_HEAVY_DOMAINS = _CHAT | _words("gaming games presence sessions notifications")
"""Domains that write as often as they read."""
KEYED_DOMAINS = (
    (EVENT_DOMAINS - SCANNING_DOMAINS)
    | WRITE_HEAVY_DOMAINS
    | _words("social feed timeline leaderboard ads adtech bidding shortener key location")
)
"""Domains that find their data by a key."""
KNOWN_DOMAINS = (
    RELATIONAL_DOMAINS
    | EVENT_DOMAINS
    | KEYED_DOMAINS
    | _words("search photo video media music streaming files documents catalog")
)
STRONG_NEEDS = frozenset(("LinearizableWrite", "SerializableTransaction", "TotalOrder"))
FRESH_NEEDS = frozenset(("ReadYourWrites", "MonotonicReads", "CausalOrder"))
QUEUE_NEEDS = frozenset(("FullAuditTrail", "AtLeastOnceDelivery", "ExactlyOnceEffect", "PerKeyOrder"))
IMPLIED = {"Confidentiality": ("Authenticity",), "NonRepudiation": ("Authenticity", "Integrity", "FullAuditTrail")}
"""The other capabilities that a capability needs."""

USUAL_DATA = 10e9
GROWTH_MONTHS = 12
"""The months of growth that a design has room for."""
MAX_RECORD_BYTES = 256e3
"""Bytes above which a record is a file (Sears, van Ingen and Gray, "To BLOB or Not To BLOB", 2006)."""
COMPRESSION = 5.0
"""The compression ratio of records that are kept in columns: an estimate."""
MAX_EDGE_HITS = 0.95
"""The highest hit ratio of an edge, because it has many locations: an estimate."""
POPULAR_PAGES = 10_000.0
"""Pages that readers of news or documents ask for at one time: an estimate."""
HIGH, VERY_HIGH = 0.999, 0.9999
YCSB = "YCSB, Cooper et al., 2010"


class Assumption(Struct, frozen=True):
    """An unset requirement: `of` is its key, with the assumed value as text and its source."""

    of: str
    value: str
    source: str


class Workload(Struct, frozen=True):
    """Rates a second at peak, `surge` the factor that must be survived, sizes in bytes.

    `data` and `record_size` are what the database gets. Object storage gets `files`, of `file_size` bytes each, and
    `cold`.
    `distinct_responses`: how many different ones the cacheable reads ask for, each kept for `max_age` seconds.
    `cdn_served_reads`: reads that an edge answers in this design, which are no part of `reads` or `peak`.
    `faults`: nodes of one part that may be down at once. `domain_words` are those of the domain, `needs` the
    capabilities.
    `streamed`: in this design a log takes the writes first. `reads` are requests for the store, without `searches`.
    `queries`: the calls to the store that one read or write makes.
    `key`: what records are grouped by. `hot_key_share`: the share of the requests for its busiest value; 0 if not set.
    `request_cpu_time`, `query_cpu_time`, `transaction_cpu_time`, `search_cpu_time` and `partition_throughput` are the
    `MEASUREMENTS`.
    """

    writes: float
    reads: float
    searches: float
    queries: float
    key: str
    hot_key_share: float
    indexed: float
    mean_share: float
    surge: float
    data: float
    growth: float
    record_size: float
    file_size: float
    files: float
    uploads: float
    downloads: float
    cold: float
    cacheable: float
    distinct_responses: float
    max_age: float
    connections: float
    fan_out: float
    request_cpu_time: float
    query_cpu_time: float
    transaction_cpu_time: float
    search_cpu_time: float
    partition_throughput: float
    faults: int
    copies: int
    domain_words: frozenset[str]
    needs: frozenset[str]
    assumptions: tuple[Assumption, ...]
    streamed: bool = False
    cdn_served_reads: float = 0.0

    @property
    def edge_hits(self) -> float:
        """Return the share of the cacheable reads that an edge answers, at the mean rate."""
        # After a miss, all requests for that answer hit until it expires.
        hits_per_miss = self.reads * self.cacheable * self.mean_share * self.max_age / self.distinct_responses
        return min(MAX_EDGE_HITS, hits_per_miss / (1 + hits_per_miss))

    def behind_edge(self) -> Workload:
        """Return the workload that remains when an edge answers the reads that it can."""
        missed = float(f"{self.reads * (1 - self.cacheable * self.edge_hits):.3g}") if self.cacheable else self.reads
        return replace(self, reads=missed, cdn_served_reads=max(0.0, self.reads - missed))

    @property
    def peak(self) -> float:
        """Return the peak rate of all requests: writes, reads and searches."""
        return self.writes + self.reads + self.searches

    @property
    def store_writes(self) -> float:
        """Return the peak rate of the queries that write."""
        return self.writes * self.queries

    @property
    def store_reads(self) -> float:
        """Return the peak rate of the queries that read, before a cache."""
        return self.reads * self.queries

    @property
    def external_call_rate(self) -> float:
        """Return the rate of the requests that call external services: the writes, if there are any."""
        return self.writes or self.reads or self.searches

    @property
    def yearly_growth_factor(self) -> float:
        """Return the factor by which load and data grow in a year."""
        return max(1.0, (1 + self.growth) ** GROWTH_MONTHS)

    @property
    def sizing_factor(self) -> float:
        """Return the factor on the peak that parts are sized for: the surge or a year's growth, whichever is larger."""
        return max(self.surge, self.yearly_growth_factor)

    @property
    def needs_strong_reads(self) -> bool:
        """Return whether every read must see all earlier writes."""
        return bool(self.domain_words & STRONG_DOMAINS or self.needs & STRONG_NEEDS)

    @property
    def needs_fresh_reads(self) -> bool:
        """Return whether a read must at least see the writes of its own session."""
        return self.needs_strong_reads or bool(self.needs & FRESH_NEEDS)

    @property
    def needs_joins(self) -> bool:
        """Return whether the domain joins its records and changes several at once."""
        return _needs_joins(self.domain_words)

    @property
    def keeps_order(self) -> bool:
        """Return whether the messages of one key must arrive in order."""
        return bool(self.needs & {"PerKeyOrder", "TotalOrder", "CausalOrder"})

    @property
    def needs_scans(self) -> bool:
        """Return whether the domain scans many records in a query, as analytics does."""
        return bool(self.domain_words & SCANNING_DOMAINS)

    @property
    def accesses_by_key(self) -> bool:
        """Return whether the domain finds its data by a key."""
        return bool(self.domain_words & KEYED_DOMAINS)

    @property
    def is_event_stream(self) -> bool:
        """Return whether the domain mostly writes events, as telemetry does, and needs no strong consistency."""
        return bool(self.domain_words & EVENT_DOMAINS) and not self.domain_words & STRONG_DOMAINS and self.writes > 0

    @property
    def may_stream(self) -> bool:
        """Return whether writes may go to a log first, and from there to the store."""
        return self.is_event_stream and not self.needs_fresh_reads and "BoundedStaleness" not in self.needs

    @property
    def publishes_writes(self) -> bool:
        """Return whether each write is also published as a message."""
        return self.streamed or (
            bool(self.needs & QUEUE_NEEDS or self.searches or self.connections) and self.writes > 0
        )


def _needs_joins(words: frozenset[str]) -> bool:
    """Return whether a domain with these words needs joins and transactions."""
    # In "shop analytics" the second word decides.
    is_relational = words & RELATIONAL_DOMAINS and not words & (KEYED_DOMAINS | EVENT_DOMAINS)
    return bool(words & STRONG_DOMAINS or is_relational)


def _usual_key(words: frozenset[str], has_writes: bool) -> str:
    """Return the name of the key by which records are usually grouped and ordered in a domain."""
    if words & _CHAT:
        return "channel"
    if _needs_joins(words) and not words & PAGE_DOMAINS:
        return "customer"
    return "source" if words & EVENT_DOMAINS and not words & STRONG_DOMAINS and has_writes else "id"


def objective_of(requirements: Requirements) -> float | None:
    """Return the required availability, at least 99.9% if HighAvailability is required, or None."""
    return (
        max(requirements.objective or 0.0, HIGH)
        if "HighAvailability" in requirements.requires
        else requirements.objective
    )


def workload_of(requirements: Requirements, offers: Offers) -> Workload:
    """Return the workload of the requirements, with an assumed value for each key that they don't set."""
    assumed: list[Assumption] = []

    def or_assume(key: str, default: float, default_text: str, source: str = "") -> float:
        """Return the declared value of a key, or else record an assumption and return `default`."""
        value: float | None = getattr(requirements, key)
        if value is None:
            assumed.append(Assumption(key, default_text, source or f"{default_text} (a guess); set `{key}`"))
        return default if value is None else value

    def measured(key: str) -> float:
        """Return the declared value of a capacity key, or else the catalogue's value, recorded as an assumption."""
        measurement = MEASUREMENTS[key]
        value = measurement.until_answered(offers)
        if not offers.capacity(*measurement.capacity).ask:  # the user's own catalogue has the value
            return getattr(requirements, key) or value
        best, _, worst = map(measurement.shown, measurement.published(offers))
        source = f"{measurement.shown(value)} until you set `{key}`; {best} to {worst} in `archlint catalog capacities`"
        return or_assume(key, value, measurement.shown(value), source)

    request_cpu, query_cpu, transaction_cpu, search_cpu, partition_throughput = map(measured, MEASUREMENTS)
    words = _words(requirements.domain or "")
    write_share, source = _share_of_writes(words)
    if requirements.reads is None:  # leave enough reads for the searches
        write_share = min(write_share, 1 - (requirements.searches or 0.0) / requirements.peak)
    reads = or_assume(
        "reads", requirements.peak * (1 - write_share), f"{100 * (1 - write_share):.3g}% of the peak", source
    )
    writes = requirements.peak * write_share if requirements.reads is None else requirements.peak
    mean = or_assume("mean", (writes + reads) / 3, "a third of the peak")

    record = or_assume("record", 1000.0, "1kB", f"{YCSB}: ten fields of 100 bytes")
    # A large record is stored as a file, with a 1kB row in the database.
    row = 1000.0 if record > MAX_RECORD_BYTES else record
    warm_data = or_assume("data", USUAL_DATA, "10GB") - (requirements.cold or 0.0)
    if record > MAX_RECORD_BYTES:
        data = max(row, warm_data * row / record)
        file_size, files, uploads, downloads = (record, warm_data, writes, reads)
    else:
        data = max(row, warm_data - (requirements.files or 0.0))
        file_size, files, uploads, downloads = _file_workload(requirements, writes, reads, or_assume)

    searches = min(
        reads, or_assume("searches", reads, "all reads") if "search" in words else requirements.searches or 0.0
    )
    needs = [label.partition("(")[0] for label in requirements.requires]
    faults = int(requirements.parameter_of("FaultTolerance") or 1)
    may_lag = not words & STRONG_DOMAINS and (STRONG_NEEDS | FRESH_NEEDS | {"BoundedStaleness"}).isdisjoint(needs)
    cacheable = (
        or_assume("cacheable", 0.9, "90% of reads")
        if words & PAGE_DOMAINS and may_lag
        else requirements.cacheable or 0.0
    )
    if words & PAGE_DOMAINS:
        page_count = POPULAR_PAGES
        page_count_text = "10,000"
    else:
        page_count = data / row
        page_count_text = f"all {amount(page_count)} records, read evenly"

    return Workload(
        writes=writes,
        reads=round(reads - searches, 9),
        searches=searches,
        queries=or_assume("queries_per_request", 1.0, "1"),
        key=requirements.partition_key or _usual_key(words, writes > 0),
        hot_key_share=requirements.busiest_key or 0.0,
        indexed=or_assume("indexed", data, "all data") if searches else 0.0,
        mean_share=min(1.0, mean / (writes + reads)),
        surge=1.0 if requirements.excess else max(1.0, requirements.surge or 1.0),
        data=data,
        growth=or_assume("growth", 0.0, "none"),
        record_size=row,
        file_size=file_size,
        files=files,
        uploads=uploads,
        downloads=downloads,
        cold=(requirements.cold or 0.0) / (1.0 if file_size else COMPRESSION),
        cacheable=cacheable,
        distinct_responses=or_assume("pages", page_count, page_count_text) if cacheable else 1.0,
        max_age=or_assume("max_age", 60.0, "1m") if cacheable else 0.0,
        connections=requirements.connections or 0.0,
        fan_out=or_assume("fan_out", 2.0, "2") if requirements.connections else 0.0,
        request_cpu_time=request_cpu,
        query_cpu_time=query_cpu,
        transaction_cpu_time=transaction_cpu,
        search_cpu_time=search_cpu,
        partition_throughput=partition_throughput,
        faults=faults,
        # At four nines, a failure during maintenance must not stop it either.
        copies=max(faults + 1, 3 if (requirements.objective or 0.0) >= VERY_HIGH - 1e-12 else 2),
        domain_words=words,
        needs=frozenset(needs).union(*(IMPLIED.get(need, ()) for need in needs)),
        assumptions=tuple(assumed),
    )


def _file_workload(
    requirements: Requirements, writes: float, reads: float, or_assume: Callable[[str, float, str], float]
) -> tuple[float, float, float, float]:
    """Return the bytes of one file and of all files, and the uploads and downloads a second. All 0 without files."""
    if not requirements.files:
        return 0.0, 0.0, 0.0, 0.0
    uploads = or_assume("uploads", float(f"{writes / 10:.3g}"), "10% of writes")
    downloads = or_assume("downloads", float(f"{reads / 100:.3g}"), "1% of reads")
    return or_assume("file_size", 500e3, "500kB"), requirements.files, uploads, downloads


def _share_of_writes(words: frozenset[str]) -> tuple[float, str]:
    """Return the assumed share of requests that write in a domain with these words, and its source."""
    if words & EVENT_DOMAINS and not words & STRONG_DOMAINS:
        return 0.999, "one query per 1,000 events (a guess); set `reads`"
    if words & PAGE_DOMAINS and not words & (STRONG_DOMAINS | WRITE_HEAVY_DOMAINS):
        return 0.005, "one write per 200 page views (a guess); set `reads`"
    return (
        (0.5, f"{YCSB}: workload A")
        if words & (STRONG_DOMAINS | WRITE_HEAVY_DOMAINS)
        else (0.05, f"{YCSB}: workload B")
    )
