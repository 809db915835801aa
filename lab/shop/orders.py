"""Flask with OpenTelemetry, under its old and its new names. One of twenty requests fails."""

from __future__ import annotations

import itertools
import os
import time

import requests
from flask import Flask
from opentelemetry import metrics
from opentelemetry.exporter.prometheus import PrometheusMetricReader
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.instrumentation.requests import RequestsInstrumentor
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.semconv._incubating.metrics import db_metrics
from prometheus_client import generate_latest
from psycopg_pool import ConnectionPool

from lab.shop.events import log

os.environ["OTEL_SEMCONV_STABILITY_OPT_IN"] = "http/dup"
metrics.set_meter_provider(MeterProvider([PrometheusMetricReader()]))
app = Flask(__name__)
FlaskInstrumentor().instrument_app(app)
RequestsInstrumentor().instrument()
pool = ConnectionPool(os.environ["POOLER"], open=True, kwargs={"autocommit": True, "prepare_threshold": None})
direct = requests.Session()
visits = itertools.count(1)
direct.trust_env = False  # no proxy

# No library measures the pool of psycopg. The instruments are those of the semantic conventions.
meter = metrics.get_meter(__name__)
named = {"db.client.connection.pool.name": "db"}
db_metrics.create_db_client_connection_max(meter).add(pool.max_size, named)
use_time = db_metrics.create_db_client_connection_use_time(meter)


def order() -> tuple[str, int]:
    began = time.time()
    with pool.connection() as connection:
        taken = time.time()
        query = "select extract(epoch from clock_timestamp() - now()) from pg_sleep(0.1)"
        [(held,)] = connection.execute(query)
        use_time.record(time.time() - taken, named)
    log("db", "held", time.time() - float(held))
    direct.get(f"http://127.0.0.1:{os.environ['TAX']}/tax", timeout=5)
    log("orders", "done", began)
    if next(visits) % 20:
        return "ok", 200
    log("orders", "failed")
    return "fault", 500


app.add_url_rule("/order", "order", order)
app.add_url_rule("/healthz", "healthz", lambda: "ok")
app.add_url_rule("/metrics", "metrics", lambda: (generate_latest(), {"Content-Type": "text/plain; version=0.0.4"}))
