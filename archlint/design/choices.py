"""The choices of a design: places, store, cache, broker, and machines or functions. They are few enough to try all."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator

from msgspec import Struct

from archlint.common.phrases import counted
from archlint.design.clouds import CLOUDS, MEMORYDB, RDS_CLUSTER, Broker, Store
from archlint.design.requirements import Requirements
from archlint.design.workload import Workload
from archlint.knowledge.planning.places import region_of, zones_in

MAX_FUNCTIONS_RATE = 300.0
"""Requests a second up to which functions are tried."""


class RegionLayout(Struct, frozen=True):
    """The regions of a design and the names of all their zones. All regions serve, and the first one leads."""

    regions: tuple[str, ...]
    all_zones: tuple[str, ...]

    @property
    def zones(self) -> int:
        """Return the number of zones in each region."""
        return len(self.all_zones) // len(self.regions)

    @property
    def is_multi_region(self) -> bool:
        return len(self.regions) > 1

    @property
    def failure_domains(self) -> int:
        """Return the number of failure domains that share the load: regions if there are several, otherwise zones."""
        # At most three: the users of a lost region go to the two nearest regions, not to all.
        return min(3, len(self.regions)) if self.is_multi_region else self.zones

    @property
    def outage_scope(self) -> str:
        """Return the word for the part that may be lost: `region` or `zone`."""
        return "region" if self.is_multi_region else "zone"

    def zones_for_nodes(self, nodes: int) -> list[str]:
        """Return the zones in which this many nodes are placed, or all zones if `nodes` is 0."""
        # Take every region's first zone, then every region's second zone, and so on.
        zones = sorted(self.all_zones, key=lambda zone: self.zones_of(region_of(zone)).index(zone))
        return zones[:nodes] if nodes else zones

    def zones_of(self, region: str) -> list[str]:
        return [place for place in self.all_zones if region_of(place) == region]


READS = {"store": "no cache", "replicas": "read replicas", "cache": "a cache", "both": "a cache and read replicas"}


class KeyHandling(Struct, frozen=True):
    """How a design handles a declared busiest key. The store and the cache divide it into `split` keys.

    With `sized_for_hot_key`, shards are sized for it, and a topic that it would fill does not place its messages by
    key.
    """

    name: str
    sized_for_hot_key: bool = False
    split: int = 1


_UNSPLIT = (KeyHandling("nothing special for the busiest key"), KeyHandling("room for the busiest key", True))
_SPLITS = tuple(KeyHandling("a split of the busiest key", True, parts) for parts in (10, 100, 1000, 10_000))


class Choice(Struct, frozen=True):
    """One design, before it is sized. `reads` is a key of `READS`.

    `has_home_regions`: each record has one region that serves it. `edge`: a CDN gets all reads first. `serverless`:
    functions run the code. `keys` is None if the requirements set no busiest key. `extra_standby`: the store has a
    standby that neither the layout nor a capability calls for.
    """

    layout: RegionLayout
    store: Store
    reads: str = "store"
    broker: Broker | None = None
    streamed: bool = False
    has_home_regions: bool = False
    edge: bool = False
    serverless: bool = False
    keys: KeyHandling | None = None
    extra_standby: bool = False

    @property
    def sized_for_hot_key(self) -> bool:
        """Return whether the parts are sized for the busiest key."""
        return self.keys is not None and self.keys.sized_for_hot_key

    @property
    def split(self) -> int:
        """Return the number of keys into which the busiest one is split."""
        return 1 if self.keys is None else self.keys.split

    @property
    def cached(self) -> bool:
        """Return whether a cache answers reads."""
        return self.reads in ("cache", "both")

    @property
    def from_replicas(self) -> bool:
        """Return whether read replicas answer reads."""
        return self.reads in ("replicas", "both")

    @property
    def is_strong(self) -> bool:
        """Return whether every read can see all earlier writes, wherever they were made."""
        # A leader or a quorum orders all writes. A managed table such as DynamoDB does so only within one region.
        has_one_order = self.store.writes != "anywhere" or (
            self.store.is_managed_table and not self.layout.is_multi_region
        )
        return has_one_order and self.reads == "store"

    @property
    def has_cross_region_lag(self) -> bool:
        """Return whether other regions get a write only after it was acknowledged."""
        if not self.layout.is_multi_region:
            return False
        has_async_replicas = bool(self.store.promotion_time)  # only those need promoting after a region is lost
        return self.has_home_regions or has_async_replicas or self.store.writes == "anywhere"

    @property
    def replicates_async(self) -> bool:
        """Return whether acknowledged writes can be lost with a zone or region."""
        # Bigtable waits for no other cluster, even within one region.
        return self.has_cross_region_lag or (
            self.store.sold_by == "nodes" and self.store.writes == "anywhere" and self.layout.zones > 1
        )

    @property
    def store_zones(self) -> int:
        """Return the number of zones with nodes of a store that has no leader."""
        layout = self.layout
        # One zone in each region, if no region may hold a majority.
        return len(layout.regions if layout.is_multi_region and self.store.writes == "majority" else layout.all_zones)

    def named(self) -> tuple[tuple[str, str], ...]:
        """Return each part of the choice as a pair of its kind and its description, such as ("zones", "3 zones")."""
        parts = [
            ("regions", counted(len(self.layout.regions), "region")),
            ("zones", counted(self.layout.zones, "zone")),
            ("store", self.store.name),
            ("cache", READS[self.reads]),
            ("code", "functions" if self.serverless else "machines"),
        ]
        if self.broker:
            parts.append(("queue", self.broker.name))
        if self.has_home_regions:
            parts.append(("homes", "a home region for each record"))
        if self.edge:
            parts.append(("edge", "a CDN for pages"))
        if self.keys:
            parts.append(("keys", self.keys.name))
        return tuple(parts)


def choices(requirements: Requirements, load: Workload) -> Iterator[Choice]:
    """Yield every choice that can be built in the required places, whether or not it meets the other requirements."""
    cloud = CLOUDS[requirements.provider]
    needs_queue = load.publishes_writes or (requirements.externals and load.writes)
    # Each option is a broker, and whether writes are streamed through it before they reach the datastore.
    queue_options = [(broker, False) for broker in (cloud.brokers if needs_queue else (None,))]
    queue_options += [(broker, True) for broker in cloud.brokers if load.may_stream]
    for layout, store, reads, (broker, streamed) in itertools.product(
        layouts(requirements), requirements.allowed_stores, READS, queue_options
    ):
        if reads == "store" or (load.reads and _supports_reads(store, reads)):
            options = _options_to_try(requirements, load, layout, store, reads)
            for homed, edge, serverless, keys, standby in options:
                yield Choice(layout, store, reads, broker, streamed, homed, edge, serverless, keys, standby)


def _options_to_try(
    requirements: Requirements, load: Workload, layout: RegionLayout, store: Store, reads: str
) -> Iterator[tuple[bool, bool, bool, KeyHandling | None, bool]]:
    """Return each possible combination of home regions, CDN, serverless, hot key handling and extra standby."""
    may_use_homes = layout.is_multi_region and may_have_homes(requirements, load) and store.writes != "majority"
    has_waiting_room = requirements.excess == "wait"
    needs_cdn = (requirements.cacheable and load.edge_hits >= 0.5) or has_waiting_room
    cdn_options = (True,) if needs_cdn else _flag_options(load.cacheable > 0)
    may_be_serverless = (
        is_small_enough_for_functions(load) and not layout.is_multi_region and reads == "store" and store.managed
    )
    # Only an SLO can make a standby worth its price, and a read replica already serves as one.
    may_add_standby = (
        requirements.objective is not None
        and may_run_on_one_node(store, layout, load)
        and not store.lacks_same_zone_standby
        and reads in ("store", "cache")
    )
    return itertools.product(
        _flag_options(may_use_homes),
        cdn_options,
        _flag_options(may_be_serverless),
        _key_options(store, load),
        _flag_options(may_add_standby),
    )


def _key_options(store: Store, load: Workload) -> tuple[KeyHandling | None, ...]:
    """Return the ways to handle the busiest key in this store, the simplest first."""
    if not load.hot_key_share:
        return (None,)
    # Joins, transactions and strong reads need all records of a key in one place.
    can_split = store.model == "key-value" and not load.needs_strong_reads
    return (*_UNSPLIT, *_SPLITS) if can_split else _UNSPLIT


def _flag_options(is_open: bool) -> tuple[bool, ...]:
    """Return the values to try for an option: off and on if it is available (`is_open`), otherwise only off."""
    return (False, True) if is_open else (False,)


def may_run_on_one_node(store: Store, layout: RegionLayout, load: Workload) -> bool:
    """Return whether a shard of the store may have a leader and no standby."""
    return store.managed and store.has_leader and len(layout.all_zones) == 1 and "FaultTolerance" not in load.needs


def may_have_homes(requirements: Requirements, load: Workload) -> bool:
    """Return whether each record may have one home region that serves it."""
    if not requirements.regions:
        return False
    if requirements.home_regions is not None:
        return requirements.home_regions
    # With strong consistency, users in two regions may update the same record, so the user must opt in.
    return not load.needs_strong_reads


def is_small_enough_for_functions(load: Workload) -> bool:
    """Return whether the load has no open connections and is low enough for functions, not counting edge hits."""
    edge_hit_rate = load.reads * load.cacheable * load.edge_hits
    highest_rate = (load.peak - edge_hit_rate) * load.sizing_factor
    return highest_rate <= MAX_FUNCTIONS_RATE and not load.connections


def _supports_reads(store: Store, reads: str) -> bool:
    """Return whether the store can be combined with this way of reading: a cache, read replicas, or both."""
    if reads == "cache":
        return store is not MEMORYDB and store.model != "time-series"
    return store.is_postgresql


def layouts(requirements: Requirements) -> Iterator[RegionLayout]:
    """Yield the layouts to try: the required regions, else one to three, each with one to three allowed zones.

    A constraint only removes layouts, so a design never costs more without it.
    """
    required_regions = tuple(dict.fromkeys(map(region_of, requirements.regions)))
    cloud = CLOUDS[requirements.provider]
    default_regions = [cloud.regions[:count] for count in (1, 2, 3)]
    default_regions += cloud.closest if requirements.latency_p99 is not None else ()
    region_options = [required_regions] if required_regions else default_regions
    for regions in region_options:
        allowed = [_allowed_zones(region, requirements) for region in regions]
        max_zones = min(3, requirements.zones or 3, *map(len, allowed))
        for count in range(1, max_zones + 1):
            yield RegionLayout(regions, tuple(zone for zones in allowed for zone in zones[:count]))


def _allowed_zones(region: str, requirements: Requirements) -> list[str]:
    """Return the zones of the region that the requirements name, or else its first three."""
    named_zones = [place for place in requirements.regions if region_of(place) == region and place != region]
    return named_zones or zones_in(region)


def why_unfit(choice: Choice, load: Workload) -> str | None:
    """Return why a choice cannot be built at any cost, or None if it can."""
    store = choice.store
    regions = len(choice.layout.regions)
    if regions > store.regions and not (choice.has_home_regions and store.is_postgresql and store is not RDS_CLUSTER):
        return f"supports only {counted(store.regions, 'region')}, not {regions}"
    if store.model == "time-series" and not choice.streamed:
        return "ingests batches of 1,000 events from a log, not single records"
    if store is RDS_CLUSTER and choice.layout.zones < 3:
        return "needs 3 zones for its 3 nodes"
    if load.searches and choice.layout.zones == 2:
        return "the search engine loses quorum if 1 of 2 zones fails"
    if store.writes == "majority" and regions == 2 and not store.managed:
        return "loses quorum if 1 of 2 regions fails"
    if store.machines and not store.has_leader and choice.layout.zones == 2:
        return "needs 3 zones for its 3 replicas"
    if choice.broker and choice.broker.is_log and choice.layout.zones == 2:
        return "Kafka needs 3 zones for its 3 replicas"
    return _why_provider_cannot(choice, load)


def _why_provider_cannot(choice: Choice, load: Workload) -> str | None:
    """Return why the provider does not sell this choice, or not at this size, or None if it does."""
    store = choice.store
    broker = choice.broker
    if (
        store.sold_by == "nodes"
        and store.writes == "majority"
        and not choice.layout.is_multi_region
        and choice.layout.zones < 3
    ):
        return "needs 3 zones for its 3 replicas"
    if store.technology == "cosmos-db" and choice.layout.zones == 2:
        return "runs in either 1 or 3 zones"
    if request_units(load.store_writes, load.store_reads, load.record_size) * load.sizing_factor > store.units:
        return f"allows at most {store.units:,.0f} request units per second"
    if choice.serverless and store.technology in ("rds", "aurora", "memorydb"):
        return "each Lambda instance opens its own database connections"
    if choice.serverless and ((broker and broker.is_log) or load.searches):
        return "archlint doesn't combine functions with a Kafka or search cluster"
    if choice.serverless and store.is_managed_table and choice.layout.zones < 3:
        return "functions and tables always run in all zones of a region"
    return None


def request_units(writes: float, reads: float, record: float) -> float:
    """Return the request units of Cosmos DB for these operations: 1 for a read of 1 kB, about 5 for a write."""
    return (5 * writes + reads) * math.ceil(record / 1024)
