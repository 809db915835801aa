"""The backoff of a job library or broker counts towards the time for which a key must be kept."""

import json
import re
import subprocess
import sys

import pytest

from archlint.knowledge.catalogue import Catalogue
from archlint.testing import lint

HOUR = 3600
DAY = 24 * HOUR


def manifest(library="python", broker="redis", consume="", settings="", call="", queue_settings="") -> str:
    return f"""\
archlint: 1
system: {{name: shop}}
services:
  worker:
    technology: {library}
    settings: {{{settings}}}
    consumes: [{{from: queues/charges, {consume}}}]
    calls: [{{to: cards, access: write, idempotency: {{key: invoice_id{call}}}}}]
brokers: {{queues: {{technology: {broker}, settings: {{{queue_settings}}}, topics: {{charges: {{}}}}}}}}
externals: {{cards: {{technology: stripe}}}}
"""


def expiries(text: str) -> list:
    report = lint(text, select=("PRM071",))
    assert not report.faults
    assert {finding.code for finding in report.findings} <= {"PRM071"}
    return list(report.findings)


def seconds_of_retries(**parts) -> float:
    (finding,) = expiries(manifest(call=", ttl: 1ms", **parts))
    return finding.evidence[1].value


def edits_of(finding) -> list:
    return [(edit.path, edit.value) for edit in finding.alternatives[0].values]


TOTALS = [
    # Sidekiq publishes 20d 10h 17m with 5s of jitter a step, and the most is 10s: 5 x (1 + ... + 25) more.
    ({"library": "sidekiq"}, 26, 20 * DAY + 10 * HOUR + 17 * 60 + 5 * 325),
    ({"library": "sidekiq"}, 14, 17 * HOUR + 2 * 60 + 40 + 5 * 91),  # published: 17h 2m 40s
    ({"library": "dramatiq"}, 21, 30 * (2**15 - 1) + 5 * 7 * DAY),  # twice 15s, doubled up to 7d
    ({"library": "celery"}, 4, 3 * 180),
    ({"library": "temporal"}, 10, 127 + 2 * 100),
    ({"library": "inngest"}, 5, 15 + 30 + 60 + 120 + 4 * 30),
    ({"library": "symfony"}, 4, 1.1 * 7),
    ({"library": "cloudflare-workflows"}, 6, 310),
    ({"broker": "cloud-tasks"}, 100, 0.1 * (2**16 - 1) + 83 * HOUR),
    ({"broker": "event-grid"}, 7, 10 + 30 + 60 + 300 + 600 + 1800),
    ({"broker": "event-grid"}, 30, DAY),  # its time to live ends them
    ({"broker": "rocketmq"}, 17, 4 * HOUR + 46 * 60 - 20),  # published as 4h 46m
    ({"broker": "nsq"}, 5, 90 * (1 + 2 + 3 + 4) + 5 * 60),  # each delivery may use up its lease
    ({"broker": "pulsar"}, 4, 3 * 60),
    ({"broker": "activemq"}, 7, 6),
]


@pytest.mark.parametrize(("parts", "deliveries", "seconds"), TOTALS)
def test_the_default_backoff_is_added_up(parts, deliveries, seconds):
    assert seconds_of_retries(consume=f"max_deliveries: {deliveries}", **parts) == pytest.approx(seconds)


def test_each_backoff_in_the_catalogue_has_a_total():
    catalogue = Catalogue()
    tested = {slug for parts, _, _ in TOTALS for slug in parts.values()}
    technologies = map(catalogue.technology, catalogue.slugs())
    assert {entry.slug for entry in technologies if entry.backoffs and not entry.variant_of} == tested


@pytest.mark.parametrize(
    ("parts", "seconds"),
    [
        ({"library": "sidekiq", "consume": "max_deliveries: 26, retry_delay: 1m"}, 25 * 60),
        ({"library": "sidekiq", "settings": "retry: 25", "consume": "retry_delay: 1m"}, 25 * 60),
        ({"library": "sidekiq", "consume": "retry_delay: 1m"}, 25 * 60),
        ({"library": "sidekiq", "settings": "retry: 2, sidekiq_retry_in: 60"}, 70 + 80),
        ({"library": "dramatiq", "settings": "max_retries: 3, min_backoff: 1000, max_backoff: 5000"}, 2 + 4 + 5),
        ({"library": "celery", "settings": "max_retries: 3, default_retry_delay: 1h"}, 3 * HOUR),
        ({"library": "celery", "settings": "max_retries: 12, retry_backoff: true"}, 1023 + 2 * 600),
        ({"library": "celery", "settings": "max_retries: 3, retry_backoff: 60, retry_backoff_max: 200"}, 380),
        ({"library": "temporal", "settings": "maximum_attempts: 10, initial_interval: 1m"}, 60 * 327),
        ({"library": "temporal", "settings": "maximum_attempts: 4, backoff_coefficient: 3"}, 13),
        ({"library": "temporal", "settings": "schedule_to_close_timeout: 2h"}, 2 * HOUR),
        ({"broker": "cloud-tasks", "queue_settings": "maxAttempts: 4, minBackoff: 10s, maxBackoff: 30s"}, 60),
        ({"broker": "event-grid", "queue_settings": "event_time_to_live: 30"}, 1800),
    ],
)
def test_a_declared_delay_replaces_the_default(parts, seconds):
    assert seconds_of_retries(**parts) == pytest.approx(seconds)


def tasks(settings: str) -> dict:
    return {"broker": "cloud-tasks", "queue_settings": settings}


def activemq(settings: str) -> dict:
    return {"broker": "activemq", "queue_settings": settings}


def workflows(settings: str) -> dict:
    return {"library": "cloudflare-workflows", "settings": settings}


SHAPES = [
    # The example of the Cloud Tasks API: 10s, 20s, 40s, 80s, 160s, 240s, 300s, 300s.
    (tasks("max_attempts: 9, min_backoff: 10s, max_backoff: 300s, max_doublings: 3"), 1150),
    (tasks("max_attempts: 5, min_backoff: 10s, retry_config.max_doublings: 0"), 10 + 20 + 30 + 40),
    # Attempts fail after 0s, 10s, 30s, 70s and 150s.
    (tasks("max_attempts: 2, min_backoff: 10s, max_retry_duration: 100s"), 150),
    (tasks("max_attempts: 6, min_backoff: 10s, maxRetryDuration: 100s"), 310),
    (tasks("max_attempts: -1, min_backoff: 10s, task_age_limit: 100s"), 150),
    (tasks("max_attempts: 3, min_backoff: 10s, max_retry_duration: 0s"), 30),
    (tasks("max_attempts: 2, min_backoff: 1s, max_backoff: 1s, max_retry_duration: 5000s"), 5001),
    # Without jitter, the third attempt fails after 15s + 16s. It then waits 31s, and up to 30s of jitter.
    ({"library": "sidekiq", "settings": "retry_for: 40"}, 40 + 61),
    ({"library": "sidekiq", "settings": "retry: 0, retry_for: 40.seconds"}, 40 + 61),
    ({"library": "sidekiq", "settings": "retry: 25, retry_for: 1 minute"}, 60 + 61),
    ({"library": "sidekiq", "settings": "retry_for: 90s", "consume": "retry_delay: 1m"}, 120),
    (activemq("useExponentialBackOff: true"), 1 + 5 + 25 + 125 + 625 + 3125),
    (activemq("useExponentialBackOff: true, maximumRedeliveries: 3, maximumRedeliveryDelay: -1"), 31),
    (activemq("useExponentialBackOff: true, maximumRedeliveries: 4, maximumRedeliveryDelay: 10000"), 26),
    (activemq("useExponentialBackOff: true, backOffMultiplier: 2, initialRedeliveryDelay: 500"), 31.5),
    (activemq("jms.redeliveryPolicy.useExponentialBackOff: true, redeliveryPolicy.maximumRedeliveries: 2"), 6),
    (activemq("useExponentialBackOff: false, backOffMultiplier: 2"), 6),
    (workflows("retries.limit: 4, retries.backoff: constant"), 40),
    (workflows("retries.limit: 4, retries.backoff: linear, retries.delay: 1 minute"), 600),
    (workflows("retries.limit: 4, retries.backoff: exponential"), 150),
    ({"broker": "nsq", "settings": "max_attempts: 4, default_requeue_delay: 1s"}, 1 + 2 + 3 + 4 * 60),
    ({"broker": "nsq", "settings": "MaxAttempts: 4, DefaultRequeueDelay: 10m"}, 600 + 900 + 900 + 4 * 60),
    ({"broker": "nsq", "settings": "max_attempts: 13, max_requeue_delay: 1h"}, 90 * 78 + 13 * 60),
]


@pytest.mark.parametrize(("parts", "seconds"), SHAPES)
def test_settings_change_the_shape_and_the_end_of_the_backoff(parts, seconds):
    assert seconds_of_retries(**parts) == pytest.approx(seconds)


@pytest.mark.parametrize(
    ("parts", "edits"),
    [
        ({"library": "sidekiq", "settings": "retry: 5, retry_for: 3d"}, {"retry_for": "15h"}),
        (tasks("max_attempts: 5, max_retry_duration: 259200s"), {"max_retry_duration": "64800s"}),
        (tasks("max_attempts: -1, max_retry_duration: 3d"), {"max_retry_duration": "18h"}),
        (tasks("max_attempts: 99, max_retry_duration: 3d"), {"max_attempts": "39", "max_retry_duration": "18h"}),
        (tasks("max_attempts: 99, max_retry_duration: 1h"), {"max_attempts": "39"}),
        (activemq("useExponentialBackOff: true, maximumRedeliveries: -1"), {"maximumRedeliveries": "7"}),
    ],
)
def test_the_fix_lowers_each_setting_that_outlasts_the_key(parts, edits):
    (finding,) = expiries(manifest(**parts))
    assert {field.rpartition(".")[2]: str(value) for field, value in edits_of(finding)} == edits
    text = manifest(**parts)
    for key, value in edits.items():
        text = re.sub(rf"{key}: [-\w]+", f"{key}: {value}", text)
    assert not expiries(text)


@pytest.mark.parametrize(
    ("library", "settings", "repeats"),
    [
        ("sidekiq", "retry: 0", False),
        ("sidekiq", "retry: 0, retry_for: 1h", True),
        ("sidekiq", "retry: false, retry_for: 1h", False),
        ("dramatiq", "max_retries: None", True),
    ],
)
def test_a_job_without_a_count_may_still_repeat_its_write(library, settings, repeats):
    text = manifest(library, settings=settings).replace(", idempotency: {key: invoice_id}", "")
    text = text.replace("    consumes: [{from: queues/charges, }]\n", "")
    assert bool(lint(text, select=("PRM070", "PRM072")).findings) == repeats


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("retry_config", "count"),
    [
        ("max_attempts = 5", 0),
        ('max_attempts = 5\nmax_retry_duration = "259200s"', 1),
        ('max_backoff = "60s"', 0),
        ("max_attempts = 100\nmax_doublings = 2", 0),
        ("", 1),
    ],
)
def test_the_retry_config_of_a_terraform_queue_counts(tmp_path, retry_config, count):
    queue = (
        f'resource "google_cloud_tasks_queue" "charges" {{\nname = "charges"\nretry_config {{\n{retry_config}\n}}\n}}\n'
    )
    (tmp_path / "main.tf").write_text(queue)
    (tmp_path / "archlint.yaml").write_text(
        "archlint: 1\nsystem: {name: shop}\nfrom: auto\nexternals: {cards: {technology: stripe}}\nservices:\n"
        "  worker:\n    consumes: [{from: charges/charges}]\n"
        "    calls: [{to: cards, access: write, idempotency: {key: invoice_id}}]\n"
    )
    command = [sys.executable, "-m", "archlint", "check", "--select", "PRM071", "--format", "json"]
    report = json.loads(subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout)
    assert [finding["code"] for finding in report["findings"]] == ["PRM071"] * count


@pytest.mark.parametrize(
    ("parts", "place", "name", "most"),
    [
        ({"library": "sidekiq"}, "consume", "max_deliveries", 14),
        ({"library": "sidekiq"}, "settings", "retry", 13),
        ({"library": "sidekiq"}, "settings", "max_retries", 13),
        ({"library": "dramatiq"}, "consume", "max_deliveries", 12),  # 13 fit only with little jitter
        ({"library": "dramatiq"}, "settings", "max_retries", 11),
        ({"library": "celery"}, "settings", "max_retries", 480),
        ({"library": "temporal"}, "settings", "maximum_attempts", 870),  # 127s + 862 x 100s
        ({"library": "inngest"}, "settings", "retries", 19),  # 8,325s + 10 x 2h, and 30s each
        ({"broker": "cloud-tasks"}, "queue_settings", "max_attempts", 39),  # 6,553.5s + 22 x 1h
        ({"broker": "rocketmq"}, "settings", "maxReconsumeTimes", 25),  # 4h 46m + 9 x 2h
    ],
)
def test_the_fix_names_the_largest_safe_count(parts, place, name, most):
    assert not expiries(manifest(**parts, **{place: f"{name}: {most}"}))
    (finding,) = expiries(manifest(**parts, **{place: f"{name}: {most + 1}"}))
    ((field, value),) = edits_of(finding)
    assert name in field
    assert str(value) == str(most)


@pytest.mark.parametrize(
    ("parts", "is_too_long"),
    [
        ({"library": "sidekiq"}, True),
        ({"library": "sidekiq", "settings": "retry: true"}, True),
        ({"library": "sidekiq", "settings": "retry: false"}, False),
        ({"library": "sidekiq", "consume": "max_deliveries: unlimited"}, True),
        ({"library": "sidekiq", "consume": "max_deliveries: 1000000000"}, True),
        ({"library": "sidekiq", "consume": "max_deliveries: 14, retry_delay: 331791s"}, False),  # as it is imported
        ({"library": "dramatiq"}, True),
        ({"library": "temporal", "settings": "maximum_attempts: 0"}, True),
        ({"library": "inngest"}, False),
        ({"library": "celery"}, False),
        ({"broker": "cloud-tasks"}, True),
        ({"broker": "event-grid"}, False),
        ({"broker": "rocketmq", "settings": "maxReconsumeTimes: -1"}, False),
        ({"library": "celery", "settings": "max_retries: None"}, True),
        ({"library": "celery", "settings": "max_retries: -1"}, False),
        ({"library": "dramatiq", "settings": "max_retries: None"}, True),
        ({"library": "sidekiq", "settings": "retry: false, retry_for: 3d"}, False),
        ({"library": "sidekiq", "settings": "retry_for: 20h"}, True),  # the 14th retry comes after 25h
        (activemq("maximumRedeliveries: -1"), True),
        (activemq("maximumRedeliveries: 0"), False),
        (activemq("maximumRedeliveries: 5000, useExponentialBackOff: true"), True),
        (workflows("retries.limit: Infinity, retries.backoff: constant"), True),
        ({"settings": "max_retries: 25"}, False),  # no library is known to read it
    ],
)
def test_default_and_extreme_counts(parts, is_too_long):
    assert bool(expiries(manifest(**parts))) == is_too_long


def test_the_backoff_is_named_as_a_default():
    (finding,) = expiries(manifest("sidekiq", consume="max_deliveries: 26"))
    assert "default retry backoff of Sidekiq" in str(finding.assumes)


def test_the_retries_follow_the_key_through_a_service():
    text = manifest("sidekiq", consume="max_deliveries: 26").replace("to: cards", "to: payments")
    payments = "  payments: {calls: [{to: cards, access: write, idempotency: {key: invoice_id}}]}\n"
    (finding,) = expiries(text.replace("brokers:", payments + "brokers:"))
    assert finding.path.startswith("services.payments")
    assert [str(value) for _, value in edits_of(finding)] == ["14"]


@pytest.mark.parametrize(("ttl", "count"), [("7d", 1), ("30d", 0)])
def test_stored_message_ids_must_outlast_the_backoff(ttl, count):
    text = manifest("sidekiq", consume=f"max_deliveries: 26, dedupe: {{by: invoice_id, ttl: {ttl}}}")
    assert len(expiries(text.replace("technology: stripe", ""))) == count


@pytest.mark.parametrize(("library", "values"), [("dramatiq", ["event_id", "12"]), ("inngest", ["event_id"])])
def test_the_fix_that_adds_a_key_also_ends_the_retries_in_time(library, values):
    text = manifest(library).replace(", idempotency: {key: invoice_id}", "")
    (finding,) = lint(text, select=("PRM072",)).findings
    assert [value for _, value in edits_of(finding)] == values


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("retries", "count"), [(14, 1), (13, 0)])
def test_an_imported_count_has_the_backoff_of_its_library(tmp_path, retries, count):
    (tmp_path / "config").mkdir()
    (tmp_path / "config" / "sidekiq.yml").write_text(f":max_retries: {retries}\n")
    (tmp_path / "Procfile").write_text("worker: sidekiq\n")
    (tmp_path / "Gemfile").write_text('gem "sidekiq"\n')
    (tmp_path / "archlint.yaml").write_text(
        "archlint: 1\nsystem: {name: shop}\nfrom: auto\nexternals: {cards: {technology: stripe}}\n"
        "services: {worker: {calls: [{to: cards, access: write, idempotency: {key: invoice_id}}]}}\n"
    )
    command = [sys.executable, "-m", "archlint", "check", "--select", "PRM071", "--format", "json"]
    report = json.loads(subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout)
    assert [finding["code"] for finding in report["findings"]] == ["PRM071"] * count
