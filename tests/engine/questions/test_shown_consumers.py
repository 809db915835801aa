"""Nobody is asked who consumes a topic if the deployment files show it."""

import re
from pathlib import Path

import pytest

from archlint.testing import lint

pytestmark = pytest.mark.tier("ci")

LIVE = "archlint: 1\nsystem: {name: shop}\nfrom: auto\n"


def resource(type, name, *lines):
    return f'resource "{type}" "{name}" {{\n  name = "{name}"\n' + "".join(f"  {line}\n" for line in lines) + "}\n"


def terraform(*resources):
    return "--- # main.tf\n" + resource("aws_lambda_function", "web") + "".join(resources)


def deployment(name, variables="", more=""):
    container = f"{{name: app, image: 'shop/app:1', env: [{variables}]}}"
    return f"""--- # {name}.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec: {{template: {{spec: {{containers: [{container}]}}}}}}
{more}"""


def variable(name, value):
    return f"{{name: {name}, value: '{value}'}}"


QUEUE = resource("aws_sqs_queue", "orders")
URL = "https://sqs.eu-west-1.amazonaws.com/123456789012/orders"
SNS = resource("aws_sns_topic", "orders")
TO_SNS = "topic_arn = aws_sns_topic.orders.arn"
MAPPING = "aws_lambda_event_source_mapping", "m", "event_source_arn = aws_sqs_queue.orders.arn", 'function_name = "x"'
PUBSUB = resource("google_pubsub_topic", "orders")
SUBSCRIPTION = "google_pubsub_subscription", "billing", "topic = google_pubsub_topic.orders.id"
SCALER = f"""--- # scaler.yaml
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {{name: billing}}
spec:
  scaleTargetRef: {{name: billing}}
  triggers: [{{type: aws-sqs-queue, metadata: {{queueURL: "{URL}"}}}}]
"""
SHOWN = {
    "queue on a topic": terraform(
        SNS,
        resource("aws_sqs_queue", "mails"),
        resource("aws_sns_topic_subscription", "s", TO_SNS, "endpoint = aws_sqs_queue.mails.arn"),
    ),
    "webhook": terraform(SNS, resource("aws_sns_topic_subscription", "s", TO_SNS, 'endpoint = "https://example.org"')),
    "function of another repository": terraform(QUEUE, resource(*MAPPING)),
    "delivery stream": terraform(resource("aws_kinesis_firehose_delivery_stream", "orders")),
    "export": terraform(PUBSUB, resource(*SUBSCRIPTION, 'bigquery_config { table = "a.b.c" }')),
    "pulled subscription": terraform(PUBSUB, resource(*SUBSCRIPTION))
    + deployment("app", variable("PUBSUB_SUBSCRIPTION", "billing")),
    "scaler": terraform(QUEUE) + deployment("billing") + SCALER,
    "input variable": terraform(QUEUE) + deployment("billing", variable("INPUT_QUEUE_URL", URL)),
    "worker": terraform(QUEUE) + deployment("billing-worker", variable("QUEUE_URL", URL)),
}
NOT_SHOWN = {
    "no subscription": terraform(SNS),
    "disabled mapping": terraform(QUEUE, resource(*MAPPING, "enabled = false")),
    "subscription without a reader": terraform(PUBSUB, resource(*SUBSCRIPTION)),
    "scaler of another queue": terraform(QUEUE) + deployment("billing") + SCALER.replace("/orders", "/mails"),
    "only the address": terraform(QUEUE) + deployment("billing", variable("QUEUE_URL", URL)),
    "output of a worker": terraform(QUEUE) + deployment("billing-worker", variable("OUTPUT_QUEUE_URL", URL)),
    "worker with two queues": terraform(QUEUE, resource("aws_sqs_queue", "mails"))
    + deployment("worker", variable("A_QUEUE", URL) + ", " + variable("B_QUEUE", URL.replace("orders", "mails"))),
}


def is_asked(files):
    questions = lint(LIVE + files, select=None).questions
    return any(one.kind == "consumes orders/orders" or one.path.endswith("orders.consumers") for one in questions)


@pytest.mark.parametrize("name", SHOWN)
def test_a_consumer_in_the_files_is_not_asked_for(name):
    assert not is_asked(SHOWN[name])


@pytest.mark.parametrize("name", NOT_SHOWN)
def test_a_near_miss_is_still_asked(name):
    assert is_asked(NOT_SHOWN[name])


def test_a_shown_consumer_that_writes_is_asked_how_it_deduplicates(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in re.findall(r"(?s)--- # (\S+)\n(.*?)(?=--- #|\Z)", SHOWN["scaler"]):
        Path(name).write_text(text, "utf-8")
    manifest = LIVE + "services:\n  billing:\n    calls: [{to: pay, access: write}]\nexternals: {pay: {}}\n"
    Path("archlint.yaml").write_text(manifest, "utf-8")
    (line,) = re.findall(r"services\.billing\.consumes: .+", archlint("check").out)
    Path("archlint.yaml").write_text(manifest + re.sub("dedupe: .+", "dedupe: none}]\n", line), "utf-8")
    archlint("check", "--fix")
    assert "PRM072" in archlint("check").out
