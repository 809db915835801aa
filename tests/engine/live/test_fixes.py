"""A Fix has the keys and the values of the file that it is about, and they work there."""

from __future__ import annotations

import datetime
import re
from pathlib import Path

import pytest

from archlint.engine.findings.results import ReportedFinding
from archlint.engine.live.format_keys import FormatKeys
from archlint.knowledge.parsing import rows_of
from archlint.plugin import WARNING
from archlint.testing import lint

pytestmark = pytest.mark.tier("ci")

LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
TODAY = datetime.date(2026, 11, 20)
CHOICE = re.compile(r"<([^<|]*)\|([^>]*)>")


def risks(text: str) -> list[ReportedFinding]:
    report = lint(LIVE + text, today=TODAY)
    assert not report.faults
    return [finding for finding in report.unsuppressed if finding.severity >= WARNING]


def kubernetes(kind: str, spec: str, version: str = "apps/v1") -> str:
    return f"--- # deploy/web.yaml\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: web}}\nspec: {{{spec}}}\n"


def pod(container: str = "", spec: str = "") -> str:
    return f"template: {{spec: {{containers: [{{name: web, image: 'shop/web:1', {container}}}], {spec}}}}}"


def resource(kind: str, *lines: str, name: str = "db") -> str:
    return "\n".join((f'resource "{kind}" "{name}" {{', *lines, "}\n"))


def terraform(kind: str, *lines: str) -> str:
    return "--- # main.tf\n" + resource(kind, *lines)


def stack(kind: str, properties: str) -> str:
    return f"--- # template.yaml\nResources:\n  db:\n    Type: AWS::{kind}\n    Properties: {{{properties}}}\n"


def probed(fields: str) -> str:
    probes = f"readinessProbe: {{tcpSocket: {{port: 80}}}}, livenessProbe: {{httpGet: {{port: 80}}, {fields}}}"
    return kubernetes("Deployment", pod(probes))


FUNCTION = resource("aws_lambda_function", 'function_name = "job"', "timeout = 60", name="job")
MAPPING = resource(
    "aws_lambda_event_source_mapping",
    "event_source_arn = aws_sqs_queue.db.arn",
    "function_name = aws_lambda_function.job.arn",
)
CRON = f"schedule: '*/5 * * * *', concurrencyPolicy: <Allow|Forbid>, jobTemplate: {{spec: {{{pod()}}}}}"
SLEEP = pod("lifecycle: {preStop: {sleep: {seconds: 60}}}", "terminationGracePeriodSeconds: <30|90>")
AURORA = '--- # main.tf\nmodule "db" {\nsource = "cloudposse/rds-cluster/aws"\nengine = "aurora-postgresql"\n'
ENTRY = "flows: {buy: {entry: db}}\n"
SLOW_START = "services: {web: {startup: 2m}}\n"
FIXES = [
    (
        "PRM074",
        "`concurrencyPolicy: Forbid`). Or",
        "jobs: {web: {duration_max: 20m}}\n" + kubernetes("CronJob", CRON, "batch/v1"),
    ),
    (
        "PRM074",
        "`visibility_timeout_seconds` to 360 (",
        terraform("aws_sqs_queue", "visibility_timeout_seconds = <30|360>") + FUNCTION + MAPPING,
    ),
    ("KUB003", "`terminationGracePeriodSeconds` to 90", kubernetes("Deployment", SLEEP)),
    ("OPS025", "`failureThreshold: 24`", SLOW_START + probed("failureThreshold: <3|24>")),
    ("OPS025", "`initialDelaySeconds` to 240.", SLOW_START + probed("initialDelaySeconds: <5|240>")),
    (
        "OPS025",
        "`timeoutSeconds` to 10 and `failureThreshold` to 3",
        probed("timeoutSeconds: <1|10>, failureThreshold: <1|3>"),
    ),
    ("OPS103", "`nodejs24.x`", terraform("aws_lambda_function", 'runtime = "nodejs<18|24>.x"')),
    (
        "LAW120",
        "`spec.kafka.replicas` to 3",
        kubernetes("Kafka", "kafka: {replicas: <1|3>}", "kafka.strimzi.io/v1beta2"),
    ),
    ("LAW120", "`cluster_size` to 2", AURORA + "cluster_size = <1|2>\n}\n"),
    ("LAW120", "`multi_az` to `true`", terraform("aws_db_instance", 'engine = "postgres"', "multi_az = <false|true>")),
    ("LAW120", "`tier` to `STANDARD_HA`", terraform("google_redis_instance", 'tier = "<BASIC|STANDARD_HA>"')),
    ("LAW120", "`sku_name` to `Standard`", terraform("azurerm_redis_cache", 'sku_name = "<Basic|Standard>"')),
    (
        "LAW120",
        "`on_error: pass-through` in the manifest",
        "<|caches: {db: {on_error: pass-through}}>\n"
        + terraform("aws_elasticache_cluster", 'engine = "memcached"', "num_cache_nodes = 1"),
    ),
    *(
        ("LAW120", f"`{key}` to 1 or", terraform(kind, f"{shards} = {count}", f"{key} = <0|1>", more))
        for count in (1, 3)
        for kind, shards, key, more in (
            ("google_memorystore_instance", "shard_count", "replica_count", ""),
            ("google_redis_cluster", "shard_count", "replica_count", ""),
            ("aws_memorydb_cluster", "num_shards", "num_replicas_per_shard", ""),
            (
                "aws_elasticache_replication_group",
                "num_node_groups",
                "replicas_per_node_group",
                "<|automatic_failover_enabled = true>",
            ),
        )
    ),
    ("LAW120", "`NumReplicasPerShard` to 1", stack("MemoryDB::Cluster", "NumShards: 1, NumReplicasPerShard: <0|1>")),
    (
        "LAW120",
        "`DeploymentMode` to",
        stack("AmazonMQ::Broker", "EngineType: RABBITMQ, DeploymentMode: <SINGLE_INSTANCE|CLUSTER_MULTI_AZ>"),
    ),
    (
        "LAW120",
        "`NumberOfNodes` to 2",
        stack("Redshift::Cluster", "ClusterType: <single-node|multi-node, NumberOfNodes: 2>"),
    ),
    ("LAW120", "`count` to 2", ENTRY + terraform("aws_instance", "<|count = 2>")),
    ("LAW120", "`count` to 2", ENTRY + terraform("google_compute_instance", "<|count = 2>")),
    ("LAW120", "`count` to 2", ENTRY + terraform("azurerm_linux_virtual_machine", "<|count = 2>")),
    *(
        ("LAW121", f"`{key}`", ENTRY + terraform(kind, size, f'{key} = ["a"<|, "b">]'))
        for kind, size, key in (
            ("aws_autoscaling_group", "min_size = 4\nmax_size = 4", "availability_zones"),
            ("aws_elasticache_replication_group", "num_cache_clusters = 2", "preferred_cache_cluster_azs"),
            ("google_compute_region_instance_group_manager", "target_size = 4", "distribution_policy_zones"),
            ("azurerm_linux_virtual_machine_scale_set", "instances = 4", "zones"),
        )
    ),
    (
        "LAW121",
        "to another zone. Set `zone` on each machine",
        "flows: {buy: {entry: web}}\nservices: {web: {deployed: elsewhere, calls: [{any_of: [db, twin]}]}}\n"
        + terraform("google_compute_instance", 'zone = "a"')
        + resource("google_compute_instance", 'zone = "<a|b>"', name="twin"),
    ),
    (
        "LIM170",
        "`partition_key.split: 7`",  # 5,000/s, and 800/s for each key
        "datastores: {db: {load: {writes: 10000/s}, partition_key: {hottest: 50%<|, split: 7>}}}\n"
        + terraform("aws_dynamodb_table"),
    ),
]
"""The check, words of its Fix, and files in which `<old|new>` is the edit that follows them."""


@pytest.mark.parametrize(("code", "words", "files"), FIXES, ids=[words for _, words, _ in FIXES])
def test_the_key_and_value_of_a_fix_clear_it_in_the_file(code: str, words: str, files: str) -> None:
    before = risks(CHOICE.sub(r"\1", files))
    (finding,) = (risk for risk in before if risk.code == code)
    assert words in finding.remedy
    assert {risk.code for risk in risks(CHOICE.sub(r"\2", files))} <= {risk.code for risk in before} - {code}


@pytest.mark.parametrize(
    ("files", "words"),
    [
        (
            kubernetes("Deployment", pod("command: [celery, -A, shop, beat]")),
            "'web', because only one instance may be active",
        ),
        (
            "--- # compose.yaml\nservices: {web: {image: 'shop:1', command: celery worker -B}}\n",
            "'web', because only one instance may be active",
        ),
        (
            "--- # compose.yaml\nservices: {web: {image: 'shop:1', ports: ['80:80']}}\n",
            "Compose can't run replicas on multiple hosts",
        ),
    ],
    ids=["beat", "worker with beat", "one host"],
)
def test_no_count_is_advised_where_a_second_replica_does_not_help(files: str, words: str) -> None:
    (finding,) = lint(LIVE + files, select=("LAW120",)).findings
    assert words in finding.remedy
    assert not finding.advised


def test_a_wrong_dimension_is_reported_at_its_name_and_ignored_at_its_value_too() -> None:
    metric = "Namespace: AWS/Lambda, MetricName: Throttles, AlarmActions: [page]"
    files = stack("CloudWatch::Alarm", metric + ", Dimensions: [{\n      Name: Job,\n      Value: job\n      }]")
    files += "  job: {Type: 'AWS::Lambda::Function'}\n"
    (risk,) = risks(files)
    assert (risk.code, risk.place.column, risk.place.end_column) == ("OPS120", 7, 7 + len("Name"))
    assert risks(files.replace("Value: job", "Value: job  # archlint: ignore[OPS120] unused")) == []


def test_a_fix_names_the_key_of_the_balancer_too() -> None:
    files = """services: {web: {idle_timeout: 5s}}
--- # deploy/entry.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/ssl-redirect: "true"}}
spec: {defaultBackend: {service: {name: web}}}
--- # deploy/service.yaml
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}}
"""
    files += kubernetes("Deployment", pod().replace("{spec:", "{metadata: {labels: {app: web}}, spec:"))
    (finding,) = (risk for risk in risks(files) if risk.code == "LAW026")
    assert finding.remedy.startswith("Set `idle_timeout` on 'web' to 75s")
    assert "`upstream-keepalive-timeout`" in finding.remedy


@pytest.mark.parametrize(("rate", "words"), [(8, "{maximumThroughputUnits: 10}"), (36, "Move to a higher tier")])
@pytest.mark.parametrize("load", ["rate: {}00/s, size: 10kB", "rate: {}000/s, size: 100B"])
def test_no_more_units_are_advised_than_the_tier_has(load: str, rate: int, words: str) -> None:
    text = "archlint: 1\nsystem: {name: shop}\n"
    text += "brokers: {hub: {technology: event-hubs, settings: {tier: standard}, topics: {sales: {}}}}\n"
    text += f"services: {{web: {{publishes: [{{to: hub/sales, {load.format(rate)}}}]}}}}\n"
    (finding,) = lint(text, select=("LIM170",)).findings
    assert words in finding.remedy


def test_no_word_of_a_manifest_is_printed_under_the_key_of_a_file() -> None:
    """Each `field: word` that a check quotes, under each key of that field."""
    texts = (path.read_text("utf-8") for path in (Path(__file__).parents[3] / "checks").rglob("*.py"))
    quoted = {pair for text in texts for pair in re.findall(r"`([\w.]+): ([a-z{][^`\n]*)`", text)}
    assert ("overlap", "false") in quoted
    for source, technology, field, key, _ in rows_of("format_keys.tsv"):
        for word in (word for name, word in quoted if name == field != key):
            assert FormatKeys(source, technology).assignment(field, word, key) != f"{key}: {word}"


def test_a_missing_dead_letter_queue_is_reported_at_the_queue_and_ignored_at_either_end() -> None:
    ignore = "# archlint: ignore[OPS080] messages expire\n"
    queue = resource("aws_sqs_queue")

    def files_of_findings(of_queue: str, of_function: str) -> list[str]:
        found = lint(f"{LIVE}--- # queue.tf\n{of_queue}--- # job.tf\n{of_function}").unsuppressed
        return [Path(risk.file).name for risk in found if risk.code in ("OPS080", "MAN014")]

    assert files_of_findings(queue, FUNCTION + MAPPING) == ["queue.tf"]
    assert files_of_findings(ignore + queue, FUNCTION + MAPPING) == []
    assert files_of_findings(queue, FUNCTION + ignore + MAPPING) == []


def test_the_queue_of_one_route_does_not_limit_the_other_routes() -> None:
    files = terraform("aws_api_gateway_rest_api") + resource("aws_sqs_queue", name="inbox") + FUNCTION
    for name, target in (("a", "aws_sqs_queue.inbox"), ("b", "aws_lambda_function.job")):
        api = "rest_api_id = aws_api_gateway_rest_api.db.id"
        files += resource("aws_api_gateway_integration", api, f"uri = {target}.arn", name=name)
    report = lint(LIVE.replace("99.9%", "99.99%") + files, select=("LAW100", "LAW102"))
    assert report.findings
    assert not any("inbox" in finding.message for finding in report.findings)


def test_a_redis_with_sentinels_is_known_to_be_no_single_point_of_failure() -> None:
    files = kubernetes("RedisReplication", "clusterSize: 3, sentinel: {size: 3}", "redis.redis.opstreelabs.in/v1beta2")
    report = lint(LIVE + files, select=("LAW120",))
    assert (report.findings, report.not_evaluated) == ((), ())


def test_each_advised_version_is_supported() -> None:
    fields = {"lambda": "technology: lambda, settings: {{Runtime: {}}}", "node": "settings: {{Runtime: node@{}}}"}
    fields |= {name: f"technology: {name}@{{}}" for name in ("postgresql", "mysql", "mariadb", "mongodb", "eks")}
    old = [(name, engine or version) for name, engine, version, *_ in rows_of("support.tsv") if name in fields]

    def findings(versions: list[tuple[str, str]]) -> dict[int, ReportedFinding]:
        lines = (f"  s{at}: {{{fields[name].format(version)}}}\n" for at, (name, version) in enumerate(versions))
        text = "archlint: 1\nsystem: {name: shop}\nservices:\n" + "".join(lines)
        return {int(found.component[1:]): found for found in lint(text, today=TODAY, select=("OPS103",)).findings}

    advised = {old[at]: re.findall(r"to `(.+?)`", finding.remedy) for at, finding in findings(old).items()}
    assert advised["postgresql", "12"] == ["16"]  # 15 ends within a year
    assert advised["mysql", "5.7"] == ["8.4"]
    assert advised["lambda", "python3.9"] == ["python3.12"]
    assert findings([(name, version) for (name, _), versions in advised.items() for version in versions]) == {}


def test_an_excerpt_has_the_drafted_value_that_the_finding_is_about() -> None:
    files = stack("Lambda::Function", "Runtime: nodejs16.x, Description: hunter2")
    assert [risk.excerpt for risk in risks(files) if risk.code == "OPS103"] == ["Runtime: nodejs16.x"]


SERVERLESS = """--- # serverless.yml
service: shop
provider: {name: aws, runtime: nodejs24.x}
functions:
  work: {handler: app.work, %s}
resources:
  Resources:
    Jobs: {Type: AWS::SQS::Queue}
    Log: {Type: AWS::Kinesis::Stream, Properties: {ShardCount: 1}}
    %s
"""
PLAIN_MAPPING = (
    "Mapping: {Type: AWS::Lambda::EventSourceMapping, Properties: "
    "{FunctionName: !Ref WorkLambdaFunction, EventSourceArn: !GetAtt Log.Arn, StartingPosition: LATEST}}"
)


@pytest.mark.parametrize(
    ("function", "resources", "keys"),
    [
        (
            "events: [{stream: {type: kinesis, arn: !GetAtt Log.Arn}}]",
            "",
            {"destinations.onFailure", "maximumRetryAttempts"},
        ),
        ("events: [{sqs: {arn: !GetAtt Jobs.Arn}}]", "", {"RedrivePolicy", "functionResponseType"}),
        ("timeout: 60, memorySize: 20000, events: [{http: GET work}]", "", {"timeout", "memorySize"}),
        ("", PLAIN_MAPPING, {"DestinationConfig.OnFailure", "MaximumRetryAttempts"}),
    ],
)
def test_only_the_resources_of_serverless_yml_have_cloudformation_keys(
    function: str, resources: str, keys: set[str]
) -> None:
    findings = lint(LIVE + SERVERLESS % (function, resources), today=TODAY).findings
    assert keys <= {key for finding in findings for key in re.findall(r"`([\w.]+)", finding.remedy)}
