"""Compares the memory that a program's settings allow with the limit at which it is killed."""

from __future__ import annotations

import json
import math
import re

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import memory_limit
from archlint.analysis.settings.configuration import Setting, named_setting, size
from archlint.analysis.settings.meanings import bytes_in, is_name_for, settings_for
from archlint.analysis.settings.memory_sizes import MIB, advice_for, in_notation_of
from archlint.plugin import (
    WARNING,
    Broker,
    Cache,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Job,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Unknown,
    check,
    edit,
    either,
    implied_edit,
    show,
    stated,
)

_NUMERIC_OPTION = re.compile(r"""(-Xm[sx]|[\w-]{1,80}[= ]{1,9}["']?)(\d[\w.]*)""")

FULL_SHARE = 0.9
"""A rule of thumb: a setting at or above this share of the memory limit leaves too little for overhead."""
ENOUGH_FREE_BYTES = 256 * 2**20
"""More free memory than this is enough at any share of the limit."""


@check(
    "OPS095",
    "memory-setting-above-limit",
    severity=WARNING,
    states=("settings",),
    mentions=("settings",),
    hides=("LIM130",),
    harm=4,
    when=4,
)
def memory_setting_above_limit(
    component: Service | Datastore | Cache | Broker | Job, analyses: Analyses
) -> Iterator[Finding]:
    """A process is configured to use more memory than its container allows.

    What it finds: a memory setting that, multiplied by `processes`, reaches or exceeds `memory.limit` (or
    `scheduling.limits.memory`). Processes also need memory beyond that setting, so 90% of the limit is reported too if
    it leaves 256 MiB or less. These settings are checked:

    - Redis and Valkey: `maxmemory`
    - Memcached: `-m`
    - Java: `-Xmx` and `MaxRAMPercentage`
    - Go: `GOMEMLIMIT`
    - Node.js: `max-old-space-size`
    - Celery: `max-memory-per-child`
    - databases: `shared_buffers`, `innodb_buffer_pool_size` and `wiredTigerCacheSizeGB`

    An Elasticsearch or OpenSearch heap is reported above half of the limit, because the node needs the rest for
    off-heap buffers and the filesystem cache. So is a MySQL buffer pool, if it leaves 512 MiB or less.

    Why it matters: the process evicts entries or collects garbage only as it approaches its own setting. It is
    OOM-killed before then, with no error message or heap dump. It can run for weeks before the data grows that large.

    At 3 AM: the container restarts with "OOMKilled" or exit code 137, and logs nothing. A datastore that loads its data
    on startup is killed again. Raise the limit first.

    How to fix: lower the setting to about 75% of the limit, or raise the limit. Use 50% for Elasticsearch,
    OpenSearch and MongoDB, and 25% for PostgreSQL, because they also need the filesystem cache. Below a 5GiB limit,
    give an InnoDB buffer pool at most 50%, and leave MySQL over 512 MiB. In a Java service, replace `-Xmx` with
    `-XX:MaxRAMPercentage` so that the heap follows the limit automatically.

    When it is wrong: the data never grows to the limit. In that case, lowering the setting costs nothing.

    Sources: Kubernetes API reference, `ResourceRequirements`, https://github.com/kubernetes/api; and the documents that
    `archlint explain TECHNOLOGY` names.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          carts: {technology: redis, memory: {limit: 512MiB}, settings: {maxmemory: 2gb}}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          carts: {technology: redis, memory: {limit: 512MiB}, settings: {maxmemory: 384mb}}
    """
    sizes: list[tuple[float, Setting]] = []
    for setting in settings_for("memory-ceiling", component):
        amount = bytes_in(setting) or 0
        if amount > 0:
            sizes.append((amount, setting))
    # A percentage of the limit applies only without an absolute size. `bytes_in` reads it as a plain number.
    percentages = []
    if not sizes:
        percentages = [setting for setting in settings_for("memory-share", component) if bytes_in(setting)]
    if not sizes and not percentages:
        raise NotApplicable

    limit_field, limit = memory_limit(component)
    if limit is None:
        raise Unknown("memory.limit")
    sizes += [(limit * (bytes_in(candidate) or 0) / 100, candidate) for candidate in percentages]
    seen: set[tuple[str, float]] = set()
    for per_process, setting in sorted(sizes, key=lambda pair: pair[0], reverse=True):
        if (setting.field, per_process) not in seen:
            seen.add((setting.field, per_process))
            yield from _setting_findings(
                component, setting, per_process, limit_field, limit, is_percentage=bool(percentages)
            )


def _setting_findings(
    component: Component, setting: Setting, per_process: float, limit_field: str, limit: float, *, is_percentage: bool
) -> Iterator[Finding]:
    """Yield a finding if the setting, which allows `per_process` bytes, leaves too little of the memory limit."""
    processes = stated(component.spec, "processes") or 1
    total = per_process * processes
    name = component.label
    advice = advice_for(component, setting)
    has_headroom = exceeds(limit * FULL_SHARE, total) or exceeds(limit - total, ENOUGH_FREE_BYTES)
    if not has_headroom:
        consequence = _describe_overhead(total, limit)
        formula = "processes x setting >= limit - min(10% of the limit, 256MiB)"
    elif advice.is_above_maximum(total, limit):
        consequence = (
            f"A heap above {advice.share:.0%} of the limit leaves too little for off-heap buffers and the filesystem "
            "cache, so the node slows down and may be OOM-killed"
        )
        formula = f"heap > {advice.share:.0%} of the limit"
    elif advice.lacks_overhead(total, limit):
        consequence = (
            f"With default settings, recent versions need about {advice.overhead}MiB on top, so it may be OOM-killed"
        )
        formula = f"setting > 50% of the limit, and setting + {advice.overhead}MiB >= limit"
    else:
        return

    processes_text = f"{processes} processes x " if processes > 1 else ""
    total_text = _binary_size_text(total)
    limit_text = _binary_size_text(limit)
    if is_percentage:
        remedy = _lower_setting(component, setting, str(math.floor(100 * advice.share / processes))) + "."
    else:
        remedy = _remedy(component, setting, processes, limit_field, limit)
    yield Finding(
        at=component,
        field=setting.field,
        message=(
            f"'{name}' is configured to use up to {total_text} ({processes_text}`{setting.key}` {setting.value}), and "
            f"its memory limit is {limit_text}. {consequence}"
        ),
        summary=f"'{name}' may use {total_text} with a {limit_text} memory limit",
        mistake=True,
        exposure=total / limit if limit else None,
        evidence=(Evidence("memory by its settings", total, "B"), Evidence("limit", limit, "B")),
        formula=formula,
        remedy=remedy,
        related=(Related(component, f"has a memory limit of {limit_text}", limit_field),),
        explains=("refuses",),
        cause=f"`{setting.key}` too high for the memory limit",
    )


def _remedy(component: Component, setting: Setting, processes: int, limit_field: str, limit: float) -> Remedy:
    """Return the advice to lower the memory setting or to raise the limit, with the values that would fit."""
    advice = advice_for(component, setting)
    needed = advice.limit_for((bytes_in(setting) or 0) * processes)
    higher_limit = f"`{limit_field}` to " + edit(limit_field, f"{needed}MiB")
    fitting_size = advice.size_for(limit / processes)
    if fitting_size is None:
        return "Raise " + higher_limit + "."
    lower_setting = _lower_setting(component, setting, in_notation_of(setting, fitting_size))
    if setting.key == "maxmemory":  # lowering it evicts keys, so suggest that second
        return either("Raise " + higher_limit, lower_setting)
    return either(lower_setting, "Raise " + higher_limit)


def _lower_setting(component: Component, setting: Setting, value: str) -> Remedy:
    """Return the instruction to lower a setting. A JVM doesn't start with an initial heap above the maximum."""
    written = str(stated(component.spec, "settings")[setting.key])
    # The setting is one of several options in a single string, so the whole string has to be rewritten.
    if written != str(setting.value):
        options = _with_lower_option(written, setting, value)
        return f"Set `{setting.key}` to `" + edit(setting.field, json.dumps(options)) + "`"
    instruction = f"Lower `{setting.key}` to " + edit(setting.field, value)
    if setting.key.lstrip("-").lower() != "xmx":
        return instruction
    initial = named_setting(component, "Xms")
    if initial is not None and (bytes_in(initial) or 0) > (size(value) or 0):
        instruction += implied_edit(initial.field, value)
    return instruction + ", along with `-Xms` if that is higher"


def _with_lower_option(options: str, setting: Setting, value: str) -> str:
    """Return an option string such as `-Xms4g -Xmx4g` with the setting lowered to `value`.

    An initial heap size (`-Xms`) above the new value is lowered too.
    """

    def lower(option: re.Match[str]) -> str:
        prefix, old = option.groups()
        name = prefix.rstrip("=\"' ")
        if name == "-Xms":
            new_bytes = size(value) or 0
            is_byte_size = new_bytes >= MIB  # a smaller value is a percentage
            is_lowered = is_byte_size and (size(old) or 0) > new_bytes
        else:
            is_memory = is_name_for("memory-ceiling", name) or is_name_for("memory-share", name)
            is_lowered = is_memory and old == str(setting.value)
        return prefix + (value if is_lowered else old)

    return _NUMERIC_OPTION.sub(lower, options)


def _describe_overhead(total: float, limit: float) -> str:
    if exceeds(limit, total):
        return f"That leaves only {_binary_size_text(limit - total)} for overhead before it is OOM-killed"
    return "That leaves no room for overhead, so it would be OOM-killed before reaching the configured size"


def _binary_size_text(size: float) -> str:
    """Return a number of bytes as MiB or GiB, the units that containers and memory settings use."""
    mebibytes = round(size / 2**20)
    return f"{mebibytes // 1024}GiB" if mebibytes and mebibytes % 1024 == 0 else f"{show(mebibytes)}MiB"
