"""Recognises variables and flags that say where telemetry is sent. No request waits for such an address."""

from __future__ import annotations

from archlint.common.name_words import words_of_name

_CERTAIN = frozenset({"otel", "otlp", "opentelemetry", "statsd", "dogstatsd", "pushgateway", "tracing"})
_LIKELY = frozenset(
    {
        "dd", "datadog", "jaeger", "zipkin", "loki", "sentry", "traceloop", "apm", "fluent", "fluentd", "fluentbit",
        "logstash", "syslog", "graphite", "xray", "pyroscope", "metrics", "metric", "trace", "traces", "exporter",
        "telemetry",
    }
)  # fmt: skip
"""Products give these names to their own variables too: `SENTRY_REDIS_HOST` is Sentry's cache, `DD_DB_HOST` a store."""
_RECEIVER_WORDS = frozenset(
    {
        "host", "hosts", "hostname", "addr", "address", "url", "urls", "uri", "endpoint", "server", "service", "dsn",
        "port", "base", "baseurl", "agent", "collector", "daemon", "gateway", "sink", "receiver", "reporter", "sender",
        "sampler", "sampling", "manager", "push", "ingest", "intake", "remote", "write", "http", "grpc", "udp", "tcp",
        "thrift", "log", "logs", "config", "cluster", "profiling", "bit",
    }
)  # fmt: skip


def is_telemetry(name: str) -> bool:
    """Return whether a variable or flag of this name holds the address of a receiver of metrics, traces or logs."""
    words = words_of_name(name)
    if not _CERTAIN.isdisjoint(words) or {"metrics", "export"} <= set(words):
        return True
    # An ambiguous word counts only if the words after it describe a receiver: `SENTRY_DSN`, not `SENTRY_REDIS_HOST`.
    last = max((index for index, word in enumerate(words) if word in _LIKELY), default=None)
    return last is not None and _RECEIVER_WORDS.issuperset(words[last + 1 :])


def scrapes(text: str) -> bool:
    """Return whether a text is a Prometheus configuration with targets to scrape."""
    return "scrape_configs:" in text
