"""A live manifest's components are only paired with deployed ones that they can be."""

import json
from pathlib import Path

import pytest
import yaml

from tests.support.gate.repository import commit, write
from tests.support.pasting import MANIFEST, pasted, printed_lines

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

HEAD = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"


def resource(type, name, *lines):
    return f'resource "{type}" "{name}" {{\n' + "".join(f"  {line}\n" for line in lines) + "}\n"


def bucket(name):
    return resource("aws_s3_bucket", name, f'bucket = "{name}"')


def cdn(name, *lines):
    return resource("aws_cloudfront_distribution", name, *lines)


def function(name, *lines):
    return resource("aws_lambda_function", name, f'function_name = "{name}"', *lines)


def queue(name, *lines):
    return resource("aws_sqs_queue", name, f'name = "{name}"', "visibility_timeout_seconds = 120", *lines)


def trigger(queue_name, function_name):
    source = f"event_source_arn = aws_sqs_queue.{queue_name}.arn"
    target = f"function_name = aws_lambda_function.{function_name}.arn"
    return resource("aws_lambda_event_source_mapping", queue_name, source, target)


def files(manifest, *resources):
    return {MANIFEST: f"{HEAD}{manifest}\n", "main.tf": "".join(resources)}


def compose(**images):
    return {"compose.yaml": yaml.safe_dump({"services": {name: {"image": image} for name, image in images.items()}})}


@pytest.fixture
def run(archlint):
    def output(written, *arguments):
        write(written)
        result = archlint(*arguments)
        assert result.code == 0, result.out + result.err
        return result.out

    return output


@pytest.fixture
def mismatches(archlint):
    def found(written):
        write(written)
        findings = json.loads(archlint("check", "--format", "json").out)["findings"]
        return [finding["code"] for finding in findings if finding["code"] in ("MAN003", "MAN004", "MAN021", "MAN022")]

    return found


@pytest.mark.parametrize(
    ("manifest", "deployed", "codes"),
    [
        ("datastores: {site: {technology: s3}}", cdn("site"), ["MAN022"]),
        ("datastores: {site: {technology: s3, deployed: elsewhere}}", cdn("site"), []),
        ("datastores: {site: {technology: s3}}", function("site"), ["MAN022"]),
        ("services: {site: {technology: express}}", queue("site"), ["MAN022"]),
        ("services: {site: {technology: nextjs}}", cdn("site"), ["MAN022"]),
        ("datastores: {site: {technology: s3, deployed: site}}", cdn("site"), ["MAN021"]),
        ("datastores: {site: {technology: dynamodb}}", bucket("site"), ["MAN021"]),
        ("jobs: {site: {technology: lambda}}", function("site"), []),
    ],
)
def test_a_name_does_not_match_across_kinds(mismatches, manifest, deployed, codes):
    assert mismatches(files(manifest, deployed)) == codes


def test_a_namesake_leaves_the_others_their_choice(run, mismatches):
    manifest = "networks: {cdn: {technology: cloudfront}}\ndatastores: {site: {technology: s3}}"
    site = cdn("site", "origin { domain_name = aws_s3_bucket.origin_files.bucket_regional_domain_name }")
    screen = run(files(manifest, site, cdn("mail_links"), bucket("logs"), bucket("origin_files")), "init", "--live")
    text = Path(MANIFEST).read_text("utf-8")
    assert "deployed" not in text
    lines = printed_lines(screen)
    assert lines == ["networks.cdn.deployed: site", "datastores.site.deployed: origin_files"]
    run({MANIFEST: pasted(text, lines)}, "check", "--fix")
    assert not mismatches({})


def test_a_guess_does_not_settle_another_link(run):
    manifest = f"{HEAD}services: {{front: {{replicas: 4}}, worker: {{}}}}\n"
    services = {name: {"image": "example/app:1"} for name in ("a-worker", "b-worker", "b-site")}
    services["a-site"] = {"image": "example/app:1", "deploy": {"replicas": 4}}
    screen = run({MANIFEST: manifest, "compose.yaml": yaml.safe_dump({"services": services})}, "init", "--live")
    assert "services.worker.deployed: a-worker" in printed_lines(screen)
    assert "deployed" not in Path(MANIFEST).read_text("utf-8")


@pytest.mark.parametrize("deployed", [function("app"), resource("google_cloud_run_v2_service", "app", 'name = "app"')])
@pytest.mark.parametrize(("technology", "codes"), [("express", []), ("python@3.13", []), ("ecs", ["MAN021"])])
def test_a_runtime_does_not_differ_from_its_platform(run, mismatches, deployed, technology, codes):
    assert mismatches(files(f"services: {{app: {{technology: {technology}}}}}", deployed)) == codes
    run({}, "check", "--fix")
    assert technology in Path(MANIFEST).read_text("utf-8")
    assert yaml.safe_load(run({}, "export"))["services"]["app"]["technology"] in ("lambda", "cloud-run")


@pytest.mark.parametrize(
    ("deployed", "kind", "codes"),
    [(resource("aws_lb", "edge", 'name = "edge"'), "gateway", []), (cdn("edge"), "balancer", ["MAN021"])],
)
def test_a_gateway_does_not_differ_from_a_balancer(mismatches, deployed, kind, codes):
    assert mismatches(files(f"networks: {{edge: {{kind: {kind}}}}}", deployed, function("app"))) == codes


@pytest.mark.parametrize(
    ("name", "image", "guess"),
    [
        ("shop-csv-exporter", "example/csv-exporter:1", "shop-csv-exporter"),
        ("shop-redis-exporter", "example/app:1", "elsewhere"),
        ("shop-exporter", "prometheuscommunity/postgres-exporter:1", "elsewhere"),
    ],
)
def test_an_exporter_may_be_the_teams_own(run, name, image, guess):
    manifest = f"{HEAD}services: {{web: {{}}, exporter: {{}}}}\n"
    screen = run({MANIFEST: manifest} | compose(web="example/web:1", **{name: image}), "init", "--live")
    assert printed_lines(screen) == [f"services.exporter.deployed: {guess}"]


@pytest.mark.parametrize(("user", "is_linked"), [("shop-audit", True), ("billing-audit", False)])
def test_a_store_belongs_to_the_application_of_its_users(run, user, is_linked):
    manifest = "services: {api: {}}\ndatastores: {reports: {technology: s3}}"
    uses = function(user, "environment { variables = { BUCKET = aws_s3_bucket.audit_reports.bucket } }")
    run(files(manifest, function("shop-api"), uses, bucket("audit_reports"), bucket("logs")), "init", "--live")
    assert ("deployed: audit_reports" in Path(MANIFEST).read_text("utf-8")) is is_linked


ONE_TOPIC = """\
services: {app: {consumes: [jobs/audit]}}
brokers: {jobs: {deployed: prod-audit, topics: {audit: {}}}}"""
AUDIT = function("app") + queue("prod-audit", "message_retention_seconds = 3600")


@pytest.mark.parametrize("shown", ["", trigger("prod-audit", "app")], ids=["declared", "imported"])
def test_a_linked_queue_has_one_topic(run, shown):
    system = yaml.safe_load(run(files(ONE_TOPIC, AUDIT, shown), "export"))
    assert {name: topic["retention"] for name, topic in system["brokers"]["jobs"]["topics"].items()} == {"audit": "1h"}
    [consumer] = system["services"]["app"]["consumes"]
    assert (consumer["from"], consumer["lease"]) == ("jobs/audit", "2m")


def test_a_renamed_topic_can_be_misread(run):
    manifest = ONE_TOPIC.replace("topics:", "misread: [topics.audit.retention], topics:")
    system = yaml.safe_load(run(files(manifest, AUDIT), "export"))
    assert "retention" not in system["brokers"]["jobs"]["topics"]["audit"]


def test_a_reference_to_the_deployed_topic_stays_valid(mismatches):
    assert not mismatches(files(ONE_TOPIC.replace("[jobs/audit]", "[jobs/audit, jobs/prod-audit]"), AUDIT))


def test_the_gate_compares_a_renamed_topic(archlint):
    unnamed = "brokers: {jobs: {deployed: prod-audit}}"
    commit(files(unnamed, AUDIT, trigger("prod-audit", "app")))
    named = files(unnamed.replace("}}", ", topics: {audit: {}}}}"), AUDIT, trigger("prod-audit", "app"))
    write(named)
    assert archlint("gate", "HEAD").code == 0
    commit(named)
    write({"main.tf": function("app")})
    assert archlint("gate", "HEAD").code == 1


def test_topics_of_a_cluster_stay_apart(run):
    kafka = {"image": "wurstmeister/kafka:2.13-2.8.1", "environment": {"KAFKA_CREATE_TOPICS": "orders:1:1"}}
    manifest = f"{HEAD}brokers: {{kafka: {{topics: {{audit: {{}}}}}}}}\n"
    written = {MANIFEST: manifest, "compose.yaml": yaml.safe_dump({"services": {"kafka": kafka}})}
    assert yaml.safe_load(run(written, "export"))["brokers"]["kafka"]["topics"].keys() == {"audit", "orders"}


@pytest.mark.parametrize("others", ["", queue("prod-second") + trigger("prod-second", "mailer")], ids=["one", "two"])
def test_a_broker_with_several_topics_gets_a_queue_for_each(run, others):
    manifest = """\
services: {mailer: {consumes: [sqs/mail]}}
brokers: {sqs: {technology: sqs, topics: {audit: {}, mail: {}}}}"""
    redrive = "redrive_policy = jsonencode({deadLetterTargetArn = aws_sqs_queue.audit-dlq.arn, maxReceiveCount = 3})"
    deployed = (function("mailer"), queue("audit-dlq"), queue("prod-audit", redrive), others)
    screen = " ".join(run(files(manifest, *deployed), "init", "--live").split())
    assert "deployed" not in Path(MANIFEST).read_text("utf-8")
    assert "brokers.sqs.deployed" not in screen
    assert "sqs-audit: {deployed: prod-audit, topics: {audit: {}}}" in screen
    assert ("sqs-mail: {deployed: prod-second," in screen) is bool(others)
