"""Drafts what a design keeps in object storage: files, cold data, and the archive of changes."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.time_units import YEAR
from archlint.design.assumed import Assumed
from archlint.design.drafting.fields import (
    DATA_TEAM,
    MEASURE,
    Fields,
    even_key_fields,
    growth_field,
    mark_if_assumed,
    mean_value,
    owner,
    product_fields,
)
from archlint.design.plan import BATCH, Plan
from archlint.design.quantities import written
from archlint.design.sizing import ceil_to_multiple
from archlint.design.storage import HIT_RATIO

PREFIX_WRITE_RATE = 700.0
"""Writes a second, or five times as many reads, for one prefix: 70% of Cloud Storage's initial limit."""


def buckets(plan: Plan) -> Iterator[tuple[str, Fields]]:
    """Yield the name and manifest fields of each bucket that the plan needs: `files`, `cold` and `archive`."""
    load = plan.load
    if load.file_size:
        size = {"size": mark_if_assumed(plan, written(load.files, "bytes"), "data")} | growth_field(plan, load.files)
        yield (
            "files",
            _bucket(plan, "Files, served via signed URLs", load.uploads, load.downloads * (1 - HIT_RATIO)) | size,
        )
    if load.cold:
        cold = Assumed(written(load.cold, "bytes"), "uncompressed files, columnar compression for records; measure it")
        setting, storage_class = plan.cloud.cold
        fields = product_fields(plan.cloud.objects, **{setting: storage_class})
        fields |= {"size": cold} | growth_field(plan, load.cold)
        yield "cold", _bucket(plan, "Cold data that requests never read", writes=1 / 3600, reads=0.0) | fields
    if plan.worker is not None and "FullAuditTrail" in load.needs:
        size_of_year = Assumed(
            written(load.writes * load.mean_share * load.record_size * YEAR, "bytes"),
            "one year of retention (PCI DSS 10.5.1)",
        )
        archive = _bucket(plan, "Audit log, protected from deletion (Object Lock)", load.writes / BATCH, 0.0)
        yield "archive", archive | {"size": size_of_year}


def jobs(plan: Plan) -> Fields:
    """Return the manifest's `jobs` section: the job that moves cold data, or nothing without cold data."""
    if not plan.load.cold:
        return {}
    move = {"to": "cold", "access": "write", "timeout": "10m", "retries": "none", "idempotency": "natural"}
    mover = {
        "description": "Moves cold data to object storage",
        "owner": owner(plan, DATA_TEAM),
        "every": "1h",
        "jitter": "5m",
        "overlap": False,
        "duration_max": Assumed("10m", MEASURE),
        "cost": Assumed("none", "runs alongside 'api'"),
        "calls": [move | {"payload": "100MB", "response": "100B"}],
    }
    return {"mover": mover}


def _bucket(plan: Plan, description: str, writes: float, reads: float) -> Fields:
    """Return the manifest fields of a bucket that gets these writes and reads a second at peak."""
    reads_without_cdn = reads / (1 - HIT_RATIO)
    write_equivalents = writes + reads_without_cdn / 5  # a prefix serves five times as many reads as writes
    prefixes = ceil_to_multiple(write_equivalents * plan.load.sizing_factor / PREFIX_WRITE_RATE)
    no_reads = {} if reads else {"reads": "0/s"}
    capacity = written(max(3500.0, 2 * max(plan.load.peak, plan.load.downloads) * plan.load.sizing_factor), "rate")
    return {
        "description": description,
        "owner": owner(plan, DATA_TEAM),
        **product_fields(plan.cloud.objects),
        "model": "object",
        "consistency": "linearizable",
        "on_partition": "reject",
        "capacity": Assumed({"reads": capacity, "writes": capacity}, "partitions are added as load grows"),
        **({"shards": Assumed(prefixes, "key prefixes, each with its own rate limit")} if prefixes > 1 else {}),
        "partition_key": even_key_fields(plan, "object"),
        "load": {"reads_mean": mean_value(plan, reads), "writes_mean": mean_value(plan, writes)} | no_reads,
        "delete": {"mode": "soft", "retention": "35d"},
    }
