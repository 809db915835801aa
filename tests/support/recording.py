"""Series that the lab recorded of real programs, with their versions, and the true figures from their logs.

Each part was stopped after the measurement, and none was started again. A test that needs other values takes the
labels from here, by `as_exported`.
"""

import gzip
import json
import re
from functools import cache

from tests.support.paths import ROOT

NOT_RUN = re.compile(
    # Meshes and collectors; Kubernetes and AWS; libraries of Java and gRPC; other stores and brokers
    "(istio|response|envoy|nginx_ingress|traces|calls|duration|kube|container|aws|probe|push|process"
    "|http_(server|client)_requests|hikaricp|grpc|rpc|db_client_(operation|connections)"
    "|kafka|cassandra|consul|elasticsearch|etcd|memcached|mongodb|zk)_.*"
    # Other releases of pgbouncer_exporter than 0.10.2, as collector.go of 0.3.0 and 0.12.1 has the names
    "|pgbouncer_stats_(totals_.*|client_wait_seconds)"
    # Newer releases than those that were run
    "|pg_replication_lag_seconds|mysql_slave_status_seconds_behind_source|redis_stream_group_(lag|entries_read)"
    # A team's own
    "|(shop|hits)_.*"
)
"""The only metrics that tests may make up: the lab does not run their programs.

So are the native histograms and the names with dots in tests/real/test_prometheus_forms.py.
"""
ADDED = {"job", "instance", "exported_job", "service_name", "pod", "namespace", "cluster", "env", "prometheus_replica"}
"""Labels that Prometheus or a collector adds to any series."""


class Recording:
    """Each of `series` is its labels, the time of its first sample, and a value or None for each scrape."""

    def __init__(self, experiment):
        facts = json.loads(gzip.decompress((ROOT / f"fixtures/monitoring/{experiment}.json.gz").read_bytes()))
        self.series = facts["series"]
        self.interval = facts["interval"]
        self.end = facts["end"]
        self.truth = facts["truth"]
        self.stopped = facts["stopped"]
        self.seconds = facts["window"]
        of_lab = ROOT / f"lab/manifests/{experiment}.yaml"
        self.manifest = facts.get("manifest") or of_lab.read_text().partition("system: {name: shop}\n")[2]

    def openmetrics(self, change, end):
        """Moved so that the measurement ends at `end`. `change` gives other labels, or nothing to drop a series."""
        for labels, first, values in self.series:
            if changed := change(labels):
                name = selector(changed)
                start = first + end - self.end
                yield from (
                    f"{name} {v} {start + at * self.interval}\n" for at, v in enumerate(values) if v is not None
                )

    def for_promtool(self, start):
        """As in Prometheus, a series is stale from the first scrape that does not have it."""
        for labels, first, values in self.series:
            words = ["stale" if value is None else f"{value:f}" for value in (*values, None)]
            late = round((first - start) / self.interval)
            yield {"series": selector(labels), "values": " ".join(["_"] * late + words[max(0, -late) :])}


WITH_PROXIES = Recording(23)
WITH_A_POOLER = Recording(24)
IN_ONE_JOB = Recording("pods")
"""Not of the lab: replicas, two stores of a kind, idle parts, other probes, and options of the libraries."""
STATIC = Recording("static")
"""Not of the lab: two databases on a server, short-lived channels, a consumer that hangs, and unshared workers."""


def selector(labels):
    others = ",".join(f"{name}={json.dumps(value)}" for name, value in labels.items() if name != "__name__")
    return f"{labels['__name__']}{{{others}}}"


@cache
def _busiest_first(metric):
    found = [row for row in (*WITH_PROXIES.series, *WITH_A_POOLER.series) if row[0]["__name__"] == metric]
    found = found or [row for row in (*IN_ONE_JOB.series, *STATIC.series) if row[0]["__name__"] == metric]
    return [labels for labels, _, _ in sorted(found, key=lambda row: -max(filter(None, row[2]), default=0))]


def as_exported(metric, **changes):
    """The labels of the recorded series that is nearest to `changes`, with these values. An empty one drops its label.

    Fails for a metric or a label that no real program has exported.
    """
    recorded = {}
    if not NOT_RUN.fullmatch(metric):
        own = {label: value for label, value in changes.items() if label not in ADDED}
        fitting = [labels for labels in _busiest_first(metric) if own.keys() <= labels.keys()]
        assert fitting, f"no recording has {metric} with the labels {sorted(own)}"
        nearest = max(fitting, key=lambda labels: sum(labels[key] == own[key] for key in own if key != "le"))
        recorded = {label: value for label, value in nearest.items() if label not in ADDED}
    return {label: value for label, value in {"__name__": metric, **recorded, **changes}.items() if value}
