"""The products of each provider for each part of a design. Prices, capacities and limits are in the catalogue."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

ANY_REGIONS = 99


class Store(Struct, frozen=True):
    """A kind of store. It takes `writes` at the `leader` of a shard, by a `majority` of all copies, or `anywhere`.

    `care`: the share of an engineer that it takes; none where its provider runs it. `regions`: the most that it spans.
    `failover`: seconds until it serves again without a node or zone, by `source`. `promotion_time`: the same without a
    region, where other regions get writes later. `variant`: a setting that chooses other prices. `strong_read_setting`:
    the setting with which a read sees the last write. `lacks_same_zone_standby`: in one zone it has no standby, and
    counts with its SLA. `units`: the most request units a second. `unpriced`: what a design uses of it that has no
    price.
    """

    name: str
    technology: str
    model: Literal["relational", "key-value", "time-series"]
    writes: Literal["leader", "majority", "anywhere"]
    machines: tuple[str, ...] = ()
    sold_by: Literal["machines", "nodes", "requests", "units"] = "machines"
    care: float = 0.0
    regions: int = 1
    failover: float = 10.0
    source: str = "clients switch nodes after two failed health checks; test it"
    promotion_time: float | None = None
    variant: tuple[str, str] | None = None
    strong_read_setting: tuple[str, str | bool] | None = None
    lacks_same_zone_standby: bool = False
    units: float = math.inf
    unpriced: str | None = None

    @property
    def managed(self) -> bool:
        """Return whether the provider operates the store, so that it takes none of your engineers' time."""
        return not self.care

    @property
    def has_leader(self) -> bool:
        """Return whether all writes of a shard go to one leader."""
        return self.writes == "leader"

    @property
    def is_postgresql(self) -> bool:
        """Return whether this is PostgreSQL, the only relational store with a leader that designs use."""
        return self.has_leader and self.model == "relational"

    @property
    def is_aurora(self) -> bool:
        return self.technology == "aurora"

    @property
    def is_managed_table(self) -> bool:
        """Return whether the store is sold by requests or request units, with no nodes that its users see."""
        return self.sold_by in ("requests", "units")

    @property
    def priced_as(self) -> str | None:
        """Return the value of the setting that selects the prices of this variant, or None for the usual prices."""
        if self.variant is None:
            return None
        _, setting_value = self.variant
        return setting_value

    @property
    def names(self) -> tuple[str, ...]:
        """Return the names by which requirements can refer to this store."""
        names = [self.technology]
        if self.is_postgresql:
            names.append("postgresql")
        if not self.managed:
            names.append("self-hosted")
        return tuple(names)

    def is_one_of(self, names: Collection[str]) -> bool:
        return any(name in names for name in self.names)


class Product(Struct, frozen=True):
    """A cloud product. `machines` are its sizes, `care` the share of an engineer it takes, `settings` those it needs.

    `billed_as` is its name in the price list, if that is not its technology.
    """

    name: str
    technology: str
    machines: tuple[str, ...] = ()
    care: float = 0.0
    settings: tuple[tuple[str, str], ...] = ()
    billed_as: str | None = None

    @property
    def price_list_name(self) -> str | None:
        """Return the product's name in the price list, or None if it runs on plain machines."""
        is_self_hosted = bool(self.care)  # only a self-hosted product takes engineers' time
        if is_self_hosted:
            return None
        return self.billed_as or self.technology


class Broker(Struct, frozen=True):
    """A queue that is paid by use and takes `max_rate` messages a second, or a log on `machines`."""

    name: str
    technology: str
    machines: tuple[str, ...] = ()
    care: float = 0.0
    max_rate: float = math.inf

    @property
    def is_log(self) -> bool:
        """Return whether the broker is a log on machines, such as Kafka, and not a queue that is paid by use."""
        return bool(self.machines)

    @property
    def price_list_name(self) -> str | None:
        """Return the broker's name in the price list, or None if it runs on plain machines."""
        is_self_hosted = bool(self.care)  # only a self-hosted product takes engineers' time
        if is_self_hosted:
            return None
        return self.technology


class Cloud(Struct, frozen=True):
    """The products of one provider.

    In the name of a machine, `*` or an empty part between dots means all sizes.
    `regions` are taken in this order where none is asked for; `closest` are those with the shortest round trips.
    `gateway` is what functions need in front of them. `cold` is the setting of a bucket for data that is seldom read.
    """

    name: str
    regions: tuple[str, ...]
    closest: tuple[tuple[str, ...], ...]
    machines: tuple[str, ...]
    stores: tuple[Store, ...]
    brokers: tuple[Broker, ...]
    balancer: Product
    router: str
    cdn: Product
    functions: Product
    gateway: Product | None
    objects: Product
    cold: tuple[str, str]
    cache: Product
    search: Product


def _with_largest(*families: str) -> tuple[str, ...]:
    """Return the machine families, each followed by its sizes 24xlarge and 48xlarge."""
    # A primary grows as far as it can before it is split.
    return tuple(family + size for family in families for size in ("", "24xlarge", "48xlarge"))


def _self_hosted_stores(machines: tuple[str, ...], largest: tuple[str, ...]) -> tuple[Store, ...]:
    """Return the stores that you run yourself on `machines`. PostgreSQL runs on the `largest`."""
    patroni = "Patroni's leader lock expires after 30s, then it promotes a replica"
    return (
        Store(
            "PostgreSQL, run by you", "postgresql", "relational", "leader", largest,
            care=0.75, regions=2, failover=45.0, source=patroni,
        ),
        Store("CockroachDB", "cockroachdb", "relational", "majority", machines, care=1.0, regions=ANY_REGIONS),
        Store("ScyllaDB", "scylladb", "key-value", "anywhere", machines, care=1.0, regions=ANY_REGIONS),
        Store("Cassandra", "cassandra", "key-value", "anywhere", machines, care=1.0, regions=ANY_REGIONS),
        Store("ClickHouse", "clickhouse", "time-series", "anywhere", machines, care=0.5, regions=ANY_REGIONS),
    )  # fmt: skip


PROMOTION = 600.0
"""Seconds that are assumed for your own automation to promote a replica in another region."""

_GRAVITON = ("m8g.", "r8g.")
RDS = Store(
    "Amazon RDS for PostgreSQL", "rds", "relational", "leader",
    ("db.t4g.small", "db.t4g.medium", *_with_largest("db.m8g.", "db.r8g.")),
    failover=120.0, source="Amazon RDS user guide: 60 to 120s", promotion_time=PROMOTION, lacks_same_zone_standby=True,
)  # fmt: skip
RDS_CLUSTER = Store(
    "Amazon RDS Multi-AZ cluster", "rds", "relational", "leader", ("db.m6gd.",), failover=35.0,
    source="Amazon RDS user guide: typically under 35s", variant=("tier", "multi-az-cluster"),
    lacks_same_zone_standby=True,
)  # fmt: skip
_AURORA = Store(
    "Amazon Aurora PostgreSQL", "aurora", "relational", "leader", _with_largest("db.r8g."),
    regions=10, failover=60.0, source="Amazon Aurora user guide: less than 60s", promotion_time=120.0,
)  # fmt: skip
MEMORYDB = Store(
    "Amazon MemoryDB", "memorydb", "key-value", "leader", ("db.r6g.",), failover=30.0, source="a guess; test it"
)
_AWS = Cloud(
    name="AWS",
    regions=("us-east-1", "us-east-2", "us-west-1"),
    closest=(("eu-west-3", "eu-west-2"), ("eu-west-3", "eu-west-2", "eu-central-1")),
    machines=("m8g.medium", "m8g."),
    stores=(
        RDS,
        RDS_CLUSTER,
        _AURORA,
        replace(_AURORA, name="Amazon Aurora I/O-Optimized", variant=("storage_type", "aurora-iopt1")),
        Store(
            "Amazon DynamoDB", "dynamodb", "key-value", "anywhere",
            sold_by="requests", regions=ANY_REGIONS, strong_read_setting=("ConsistentRead", True),
        ),
        MEMORYDB,
        *_self_hosted_stores(_GRAVITON, _with_largest(*_GRAVITON)),
    ),
    brokers=(Broker("Amazon SQS", "sqs"), Broker("Kafka (Amazon MSK)", "msk", ("kafka.m7g.",))),
    balancer=Product("AWS Application Load Balancer", "alb"),
    router="Route 53",
    cdn=Product("CloudFront", "cloudfront"),
    functions=Product("AWS Lambda", "lambda", settings=(("architecture", "arm64"),)),
    gateway=Product("Amazon API Gateway", "api-gateway"),
    objects=Product("Amazon S3", "s3"),
    cold=("storage_class", "STANDARD_IA"),
    cache=Product("Amazon ElastiCache for Valkey", "elasticache", ("cache.r7g.",), settings=(("engine", "valkey"),)),
    search=Product("Amazon OpenSearch Service", "amazon-opensearch", ("m8g..search", "r8g..search")),
)  # fmt: skip

_AXION = ("c4a-standard-*", "c4a-highmem-*")
_CUSTOM = tuple(f"db-custom-{cpu}-{cpu * mib}" for mib in (3840, 6656) for cpu in (1, 2, 4, 8, 16, 32, 48, 64, 96))
_GOOGLE = Cloud(
    name="Google Cloud",
    regions=("us-central1", "us-east4", "us-east5"),
    closest=(("europe-west9", "europe-west2"), ("europe-west9", "europe-west2", "europe-west3")),
    machines=("c4a-standard-1", "c4a-standard-*"),
    stores=(
        Store(
            "Cloud SQL for PostgreSQL", "cloud-sql", "relational", "leader", _CUSTOM, regions=3, failover=60.0,
            source="Cloud SQL documentation: about 60s", promotion_time=PROMOTION, variant=("edition", "ENTERPRISE"),
            lacks_same_zone_standby=True,
        ),
        Store("Spanner", "spanner", "relational", "majority", sold_by="nodes", regions=ANY_REGIONS),
        Store("Firestore", "firestore", "key-value", "anywhere", sold_by="requests"),
        Store("Bigtable", "bigtable", "key-value", "anywhere", sold_by="nodes", regions=8),
        *_self_hosted_stores(_AXION, _AXION),
    ),
    brokers=(Broker("Pub/Sub", "pubsub"), Broker("Kafka, run by you", "kafka", _AXION[:1], care=0.5)),
    balancer=Product("Cloud Load Balancing", "cloud-load-balancing"),
    router="one global address",
    cdn=Product("Cloud CDN", "cloud-load-balancing", billed_as="cloud-cdn"),
    functions=Product("Cloud Run functions", "cloud-functions"),
    gateway=None,
    objects=Product("Cloud Storage", "gcs"),
    cold=("storage_class", "COLDLINE"),
    cache=Product("Memorystore for Redis Cluster", "memorystore", ("REDIS_HIGHMEM_MEDIUM", "REDIS_HIGHMEM_XLARGE")),
    search=Product("OpenSearch, run by you", "opensearch", _AXION, care=0.5),
)  # fmt: skip

_COBALT = ("Standard_D*ps_v6", "Standard_E*ps_v6")
_COSMOS = Store(
    "Azure Cosmos DB", "cosmos-db", "key-value", "anywhere",
    sold_by="units", regions=ANY_REGIONS, strong_read_setting=("consistency_level", "Strong"),
    unpriced="point-in-time backups, billed per GB in each region",
)  # fmt: skip
_AZURE = Cloud(
    name="Azure",
    regions=("eastus2", "centralus", "westus3"),
    closest=(("francecentral", "uksouth"), ("francecentral", "uksouth", "germanywestcentral")),
    machines=_COBALT[:1],
    stores=(
        Store(
            "Azure Database for PostgreSQL", "azure-postgresql", "relational", "leader",
            ("B_Standard_B1ms", "GP_Standard_D*ds_v5", "MO_Standard_E*ds_v4"), regions=3, failover=120.0,
            source="Azure documentation: 60 to 120s", promotion_time=PROMOTION,
        ),
        _COSMOS,
        replace(
            _COSMOS, name="Azure Cosmos DB serverless",
            sold_by="requests", regions=1, variant=("capacity_mode", "serverless"), units=5000.0,
        ),
        *_self_hosted_stores(_COBALT, _COBALT),
    ),
    brokers=(
        Broker("Azure Service Bus", "service-bus", max_rate=300.0),  # 1,000 operations a second in the standard tier
        Broker("Kafka, run by you", "kafka", _COBALT[:1], care=0.5),
    ),
    balancer=Product("Azure Application Gateway", "application-gateway", settings=(("sku", "Standard_v2"),)),
    router="Traffic Manager",
    cdn=Product("Azure Front Door", "azure-front-door"),
    functions=Product("Azure Functions", "azure-functions"),
    gateway=None,
    objects=Product("Azure Blob Storage", "azure-blob", settings=(("account_replication_type", "ZRS"),)),
    cold=("access_tier", "Cool"),
    cache=Product("Azure Cache for Redis", "azure-cache", ("Premium_P1", "Premium_P2", "Premium_P3")),
    search=Product("OpenSearch, run by you", "opensearch", _COBALT, care=0.5),
)  # fmt: skip

CLOUDS: Mapping[str, Cloud] = {"aws": _AWS, "gcp": _GOOGLE, "azure": _AZURE}
