"""Alarms that never come, streams that drop or stall, and deliveries that are refused, in the files of AWS."""

from __future__ import annotations

import datetime

import pytest

from archlint.engine.reporting.causes import merge_repeats
from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.queries.drafted import check_from


@pytest.fixture
def found(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def find(name, text, *codes):
        (tmp_path / name).write_text(text)
        request = Request(paths=(".",), today=datetime.date(2026, 11, 20))
        report, imported = check_from([SourceRequest("auto", (".",))], request)
        assert (imported.errors, report.faults) == ((), ())
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        shown = (finding for finding in merge_repeats(report.findings) if finding.code in codes)
        return [f"{finding.severity.label}: {finding.full_message} {finding.remedy}" for finding in shown]

    return find


def says(findings, expected):
    """One finding with these words, or none for None."""
    assert [expected in text for text in findings] == ([True] if expected else []), findings


def block(type, name, *lines):
    return f'resource "{type}" "{name}" {{\n' + "".join(f"  {line}\n" for line in lines) + "}\n"


def alarm(metric, dimensions=None, *more, name="watch", statistic="Sum", threshold=5, side="GreaterThan"):
    namespace, _, metric = metric.rpartition("/")
    return block(
        "aws_cloudwatch_metric_alarm", name, f'namespace = "{namespace}"', f'metric_name = "{metric}"',
        f'statistic = "{statistic}"', f"threshold = {threshold}", f'comparison_operator = "{side}Threshold"',
        f"dimensions = {{ {dimensions} }}" if dimensions else "", *more,
    )  # fmt: skip


REDRIVE = "redrive_policy = jsonencode({ deadLetterTargetArn = aws_sqs_queue.failed.arn, maxReceiveCount = 3 })"
SHOP = "".join(
    (
        'variable "hidden" {}\n',
        block("aws_lb", "web", 'name = "web"', "idle_timeout = 60"),
        block("aws_lb_target_group", "web"),
        block("aws_lambda_function", "mailer", 'function_name = "mailer"', "timeout = 30"),
        block("aws_sqs_queue", "work", 'name = "work"', "message_retention_seconds = 3600", REDRIVE),
        block("aws_sqs_queue", "failed", 'name = "failed"'),
        block("aws_db_instance", "orders", 'identifier = "orders"', 'engine = "postgres"', "allocated_storage = 50"),
    )
)
BALANCER, GROUP = "LoadBalancer = aws_lb.web.arn_suffix", "TargetGroup = aws_lb_target_group.web.arn_suffix"
ERRORS, DISK = "AWS/ApplicationELB/HTTPCode_ELB_5XX_Count", "AWS/RDS/FreeStorageSpace"
DEPTH, SENT = "AWS/SQS/ApproximateNumberOfMessagesVisible", "AWS/SQS/NumberOfMessagesSent"
FUNCTION, DATABASE = 'FunctionName = "mailer"', "DBInstanceIdentifier = aws_db_instance.orders.identifier"
DASHBOARD = block("aws_cloudwatch_dashboard", "all", "dashboard_body = aws_sqs_queue.failed.name")
BY_ID = alarm("AWS/RDS/CPUUtilization", "DBInstanceIdentifier = aws_db_instance.orders.id")


def provider(version):
    return f'terraform {{\n  required_providers {{\n    aws = {{ version = "{version}" }}\n  }}\n}}\n'


def log_filter(*more):
    inner = "\n".join(('name = "Failures"', 'namespace = "Shop"', 'value = "1"', *more))
    return block("aws_cloudwatch_log_metric_filter", "failures", f"metric_transformation {{\n{inner}\n}}")


def notifying(key):
    topic = block("aws_sns_topic", "pager", f"kms_master_key_id = {key}")
    return topic + alarm(ERRORS, BALANCER, "alarm_actions = [aws_sns_topic.pager.arn]")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (alarm(ERRORS, BALANCER), None),
        (alarm(ERRORS), "is only published per `LoadBalancer`"),
        (alarm(ERRORS, None, 'treat_missing_data = "breaching"'), None),
        (alarm(ERRORS, None, "actions_enabled = false"), None),
        (alarm(ERRORS, None, "dimensions = var.hidden"), None),
        (alarm(ERRORS, None, "dimensions = merge(var.hidden, {})"), None),
        (alarm(ERRORS, "(var.hidden) = 1"), None),
        (alarm(ERRORS, "LoadBalancer = null"), None),
        (alarm(ERRORS, "LoadBalancer = var.hidden"), None),
        (alarm(ERRORS, f"{BALANCER}, {GROUP}"), "has no `TargetGroup` dimension"),
        (alarm(ERRORS, "LoadBalancer = aws_lb.web.arn"), "`LoadBalancer` dimension is set to an ARN"),
        (alarm(ERRORS, "LoadBalancer = aws_lb.web.id"), "`LoadBalancer` dimension is set to an ARN"),
        (alarm(ERRORS, "LoadBalancer = aws_lb.web.name"), "`LoadBalancer` dimension is set to a name"),
        (alarm(ERRORS, 'LoadBalancer = "app/web/50dc6c495c0c9188"'), None),
        (alarm(ERRORS, 'LoadBalancer = replace(aws_lb.web.arn, "/.*:loadbalancer./", "")'), None),
        (alarm(ERRORS, 'LoadBalancer = split("loadbalancer/", aws_lb.web.arn)[1]'), None),
        (alarm(ERRORS, 'LoadBalancer = element(split("loadbalancer/", aws_lb.web.arn), 1)'), None),
        (alarm(ERRORS, 'LoadBalancer = regex("app/.*", aws_lb.web.id)'), None),
        (alarm(ERRORS, BALANCER, statistic="Average"), "Use the `Sum` statistic"),
        (alarm(ERRORS, BALANCER, statistic="Average", threshold=0), None),
        (
            alarm("AWS/ApplicationELB/UnhealthyHostCount", f"{BALANCER}, {GROUP}"),
            "metric is named `AWS/ApplicationELB/UnH",
        ),
        (alarm("AWS/ApplicationELB/TargetResponseTime", BALANCER, statistic="p95", threshold=500), "at most 60"),
        (alarm("AWS/Lambda/Errors"), None),
        (alarm("AWS/Lambda/Errors", 'Function = "mailer"'), "has no `Function` dimension,"),
        (alarm("AWS/Lambda/Duration", FUNCTION, statistic="Maximum", threshold=60000), "at most 30,000"),
        (alarm("AWS/Lambda/Duration", FUNCTION, statistic="Maximum", threshold=30000), None),
        (alarm("AWS/States/ExecutionsFailed", 'StateMachineArn = "arn:aws:states:eu-west-1:1:stateMachine:a"'), None),
        (alarm(DEPTH, "QueueName = aws_sqs_queue.work.id"), "`QueueName` dimension is set to a URL"),
        (alarm(SENT, 'QueueName = "failed"'), "doesn't count messages that a redrive policy moves"),
        (alarm(SENT, 'QueueName = "work"'), None),
        (alarm(DISK, DATABASE, threshold=10, side="LessThan"), "only 10 bytes"),
        (alarm(DISK, DATABASE, threshold="10 * 1024 * 1024 * 1024", side="LessThan"), None),
        (alarm(DISK, DATABASE, threshold="var.hidden", side="LessThan"), None),
        (BY_ID + provider("~> 5.40"), "is set to the resource ID"),
        (BY_ID + provider(">= 4.0, < 6"), None),
        (BY_ID, None),
        (log_filter() + alarm("Shop/Failures", None, 'unit = "Count"'), "published without a unit"),
        (log_filter('unit = "Count"') + alarm("Shop/Failures", None, 'unit = "Count"'), None),
        (log_filter() + alarm("Shop/Failures", statistic="Maximum"), "Use the `Sum` statistic"),
        (alarm("Shop/Failures", None, 'unit = "Count"', statistic="Maximum"), None),
        (notifying('"alias/aws/sns"'), "warning: Alarm 'watch' notifies nobody"),
        (notifying("var.hidden"), None),
    ],
)
def test_alarms_of_terraform(found, text, expected):
    says(found("main.tf", SHOP + text, "OPS120"), expected)


@pytest.mark.parametrize(("others", "expected"), [(3, "info: Alarm 'watch' notifies nobody"), (2, None)])
def test_an_alarm_without_an_action(found, others, expected):
    paging = (alarm(ERRORS, BALANCER, "alarm_actions = [var.hidden]", name=f"other{at}") for at in range(others))
    says(found("main.tf", SHOP + alarm(ERRORS, BALANCER) + "".join(paging), "OPS120"), expected)


def query(value):
    metric = f"{{Namespace: AWS/SQS, MetricName: NumberOfMessagesDeleted, Dimensions: [{value}]}}"
    return f"{{Id: m, MetricStat: {{Stat: Sum, Metric: {metric}}}}}"


BY_URL, BY_NAME = "{Name: QueueName, Value: !Ref Work}", "{Name: QueueName, Value: !GetAtt Work.QueueName}"


@pytest.mark.parametrize(
    ("metrics", "expected"),
    [
        (query(BY_NAME), None),
        (query(BY_URL), "`QueueName` dimension is set to a URL"),
        (query(""), "is only published per `QueueName`"),
        (query('{Name: QueueName, Value: !Select [5, !Split [":", !GetAtt Work.Arn]]}'), None),
        (query("!ImportValue dimension"), None),
        (f"{query(BY_URL)}, {{Id: e, Expression: m * 2}}", "`QueueName` dimension is set to a URL"),
        (f"{query(BY_URL)}, {query(BY_NAME)}, {{Id: e, Expression: SUM(METRICS())}}", None),
        ("{Id: e, Expression: 'SELECT MAX(Errors) FROM SCHEMA(Shop)'}", None),
    ],
)
def test_alarms_of_a_stack(found, metrics, expected):
    watch = f"{{Type: AWS::CloudWatch::Alarm, Properties: {{Metrics: [{metrics}]}}}}"
    says(
        found("template.yaml", f"Resources:\n  Work: {{Type: AWS::SQS::Queue}}\n  Watch: {watch}\n", "OPS120"), expected
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (alarm(DEPTH, 'QueueName = "failed"'), None),
        (alarm(SENT, 'QueueName = "failed"'), "Same cause: no alert on dead-letter queue 'failed'"),
        (alarm(DEPTH, 'QueueName = "work"') + DASHBOARD, "but has no alert"),
    ],
)  # fmt: skip
def test_only_an_alarm_that_works_watches_dead_letters(found, text, expected):
    says(found("main.tf", SHOP + text, "OPS080", "OPS120"), expected)


WORK_ALARM = alarm(DEPTH, 'QueueName = "work"')
MONITORS = [
    block("datadog_monitor", "it", 'query = "max(last_5m):max:aws.sqs.visible{queuename:QUEUE} > 0"'),
    block("datadog_monitor", "it", 'for_each = toset(["QUEUE"])', 'query = "queuename:${each.key}"'),
    block("newrelic_nrql_alert_condition", "it", "nrql {", "query = \"FROM Queue WHERE entityName = 'QUEUE'\"", "}"),
    block("signalfx_detector", "it", "program_text = \"data('Visible', filter=filter('QueueName', 'QUEUE'))\""),
    block("grafana_rule_group", "it", "rule {", 'model = jsonencode({ dimensions = { QueueName = "QUEUE" } })', "}"),
    block("pagerduty_event_orchestration_router", "it", "expression = \"event.source matches 'QUEUE'\""),
    'module "datadog" {\n source = "git::https://example.com/checks.git"\n targets = ["QUEUE"]\n}\n',
]
QUEUE_NAMES = [
    ("failed", None),
    ("${aws_sqs_queue.failed.name}", None),
    ("${aws_sqs_queue.failed.arn}", None),
    ("fail*", None),
    ("failed-mail", "but has no alert"),
    ("mail_failed", "but has no alert"),
    ("${aws_sqs_queue.work.name}", "but has no alert"),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("monitor", MONITORS, ids=lambda monitor: monitor.split('"')[1])
@pytest.mark.parametrize(("name", "expected"), QUEUE_NAMES)
def test_a_monitor_of_another_provider_watches_the_queue_that_it_names(found, monitor, name, expected):
    says(found("main.tf", SHOP + WORK_ALARM + monitor.replace("QUEUE", name), "OPS080"), expected)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (block("datadog_monitor", "it", 'query = "max:aws.sqs.visible{*} by {queuename} > 0"'), None),
        (block("datadog_monitor", "it", 'query = "max:aws.sqs.visible{queuename:${var.hidden}} > 0"'), None),
        (block("datadog_monitor", "it", 'query = "avg:cpu{*} * 2 > 1"', 'message = "It failed"'), "but has no alert"),
        (block("datadog_dashboard", "it", "query = aws_sqs_queue.failed.name"), "but has no alert"),
    ],
)
def test_only_the_query_of_a_monitor_counts(found, text, expected):
    says(found("main.tf", SHOP + WORK_ALARM + text, "OPS080"), expected)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("selector", "expected"),
    [('="failed"', None), ('=~"fail.*"', None), ('="failed-mail"', "but has no alert")],
)
def test_a_prometheus_rule_watches_the_queue_that_it_names(found, tmp_path, selector, expected):
    rule = f"  - alert: failed\n    # not failed\n    expr: aws_sqs_visible{{queue_name{selector}}} > 0\n"
    (tmp_path / "rules.yml").write_text(f"groups:\n- name: queues\n  rules:\n{rule}")
    says(found("main.tf", SHOP + WORK_ALARM, "OPS080"), expected)


@pytest.mark.parametrize(("name", "expected"), [("Failed", None), ("Failed-Mail", "but has no alert")])
def test_a_monitor_in_a_stack_watches_the_queue_that_it_names(found, name, expected):
    text = f"""\
Resources:
  Failed: {{Type: AWS::SQS::Queue, Properties: {{QueueName: Failed}}}}
  Work: {{Type: AWS::SQS::Queue, Properties: {{RedrivePolicy: {{deadLetterTargetArn: !GetAtt Failed.Arn}}}}}}
  Busy: {{Type: AWS::CloudWatch::Alarm, Properties: {{Namespace: AWS/EC2, MetricName: CPUUtilization}}}}
  Full: {{Type: Datadog::Monitors::Monitor, Properties: {{Type: metric alert, Query: "queuename:{name.lower()}"}}}}
"""
    says(found("template.yaml", text, "OPS080"), expected)


SCALES = "alarm_actions = [aws_autoscaling_policy.up.arn]\nthreshold ="
OTHERS = "".join(alarm(ERRORS, BALANCER, name=f"other{at}") for at in range(3))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (SHOP + OTHERS, "warning: 'orders' has no disk space alert and no storage autoscaling"),
        (SHOP + alarm(ERRORS, BALANCER), None),
        (SHOP.replace("allocated_storage = 50", "allocated_storage = 50\nmax_allocated_storage = 99") + OTHERS, None),
        (SHOP + OTHERS + alarm(DISK, DATABASE, threshold=5e9, side="LessThan"), None),
        (SHOP + OTHERS + alarm(DISK, "DBInstanceIdentifier = var.hidden", threshold=5e9, side="LessThan"), None),
        (
            SHOP + OTHERS + alarm(DISK, DATABASE, threshold=5, side="LessThan"),
            "Same cause: 'orders' has no disk space alert",
        ),
        (SHOP + block("aws_autoscaling_policy", "up") + OTHERS.replace("threshold =", SCALES), None),
        (SHOP + OTHERS + block("aws_db_event_subscription", "all"), None),
    ],
)
def test_a_disk_that_neither_grows_nor_has_an_alarm(found, text, expected):
    says(found("main.tf", text, "OPS040", "OPS120"), expected)


def destination(arn):
    return f"destination_config {{\non_failure {{ destination_arn = {arn} }}\n}}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "source", ["aws_dynamodb_table.carts.stream_arn", "aws_kinesis_stream.clicks.arn", "var.hidden"]
)
@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ((), "warning: 'mailer' retries a bad stream record until the record expires"),
        (("maximum_retry_attempts = 2",), "after 3 failed attempts"),
        (("maximum_record_age_in_seconds = 600",), "once it is too old"),
        (("maximum_retry_attempts = var.hidden",), None),
        (("maximum_record_age_in_seconds = var.hidden",), None),
        (("maximum_retry_attempts = 2", destination("aws_sqs_queue.failed.arn")), None),
        (("maximum_retry_attempts = 2", destination("var.hidden")), None),
        ((destination("var.hidden"),), None),
        (("enabled = false",), None),
    ],
)
def test_records_of_a_stream_that_fail(found, source, lines, expected):
    ends = (f"event_source_arn = {source}", "function_name = aws_lambda_function.mailer.arn")
    text = block("aws_lambda_event_source_mapping", "poll", *ends, 'starting_position = "LATEST"', *lines)
    text += block("aws_dynamodb_table", "carts") + block("aws_kinesis_stream", "clicks")
    says(found("main.tf", SHOP + text, "OPS080"), expected)


def test_a_stream_whose_function_is_in_other_files(found):
    ends = ("event_source_arn = aws_dynamodb_table.carts.stream_arn", 'function_name = "theirs"')
    text = block("aws_dynamodb_table", "carts") + block("aws_lambda_event_source_mapping", "poll", *ends)
    says(found("main.tf", text, "OPS080"), "`destination_config` at it, and set `maximum_retry_attempts: 5`")


@pytest.mark.parametrize(
    ("more", "expected"),
    [("", "after 1 failed attempt and"), (', destination_arn_on_failure = "arn:aws:s3:::lost"', None)],
)
def test_a_stream_of_the_module_for_functions(found, more, expected):
    poll = f"{{ event_source_arn = aws_kinesis_stream.clicks.arn, maximum_retry_attempts = 0{more} }}"
    text = (
        f'module "count" {{\nsource = "terraform-aws-modules/lambda/aws"\nevent_source_mapping = {{ a = {poll} }}\n}}\n'
    )
    says(found("main.tf", text + block("aws_kinesis_stream", "clicks"), "OPS080"), expected)


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ("maximumRecordAgeInSeconds: 60", "once it is too old"),
        ("maximumRetryAttempts: 2, destinations: {onFailure: 'arn:aws:sqs:eu-west-1:1:lost'}", None),
    ],
)
def test_a_stream_of_serverless(found, more, expected):
    stream = f"{{type: dynamodb, arn: '${{ssm:/carts}}', {more}}}"
    text = f"service: shop\nprovider: {{name: aws}}\nfunctions:\n  sync: {{handler: a.b, events: [stream: {stream}]}}\n"
    says(found("serverless.yml", text, "OPS080"), expected)


def queue(*lines):
    return block("aws_sqs_queue", "mails", *lines), "aws_sqs_queue.mails.arn"


def queue_module(more):
    return f'module "mails" {{\nsource = "terraform-aws-modules/sqs/aws"\n{more}\n}}\n', "module.mails.queue_arn"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("subscriber", "policy_of", "expected"),
    [
        (queue(), None, "has no policy"),
        (queue(), "aws_sqs_queue.work.id", "has no policy"),
        (queue(), "aws_sqs_queue.mails.id", None),
        (queue(), "var.hidden", None),
        (queue("policy = var.hidden"), None, None),
        (queue('kms_master_key_id = "alias/aws/sqs"'), "aws_sqs_queue.mails.id", "is encrypted with a key"),
        (queue_module(""), None, "has no policy"),
        (queue_module("create_queue_policy = true"), None, None),
    ],
)
def test_a_queue_that_its_topic_may_not_fill(found, subscriber, policy_of, expected):
    text, arn = subscriber
    text += block("aws_sns_topic", "news")
    text += block("aws_sns_topic_subscription", "mails", "topic_arn = aws_sns_topic.news.arn", f"endpoint = {arn}")
    text += block("aws_sqs_queue_policy", "send", f"queue_url = {policy_of}") if policy_of else ""
    says(found("main.tf", SHOP + text, "OPS121"), expected)


@pytest.mark.parametrize(("queues", "expected"), [("!Ref Other", "has no policy"), ("!Ref Other, !Ref Mails", None)])
def test_a_queue_of_a_stack_that_its_topic_may_not_fill(found, queues, expected):
    text = f"""\
Resources:
  Mails: {{Type: AWS::SQS::Queue}}
  Other: {{Type: AWS::SQS::Queue}}
  News: {{Type: AWS::SNS::Topic, Properties: {{Subscription: [{{Protocol: sqs, Endpoint: !GetAtt Mails.Arn}}]}}}}
  Send: {{Type: AWS::SQS::QueuePolicy, Properties: {{Queues: [{queues}]}}}}
"""
    says(found("template.yaml", text, "OPS121"), expected)


@pytest.mark.parametrize(
    ("policies", "properties", "expected"),
    [
        ("DeletionPolicy: Retain", "", "warning: 'Carts' is retained when removed from its stack"),
        ("DeletionPolicy: Retain", "PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}", "info: "),
        ("DeletionPolicy: Retain", "DeletionProtectionEnabled: true", None),
        ("DeletionPolicy: Retain, UpdateReplacePolicy: Retain", "", None),
        ("DeletionPolicy: Delete", "", None),
    ],
)
def test_a_table_that_is_kept_only_when_it_is_removed(found, policies, properties, expected):
    text = f"Resources:\n  Carts: {{Type: AWS::DynamoDB::Table, {policies}, Properties: {{{properties}}}}}\n"
    says(found("template.yaml", text, "OPS036"), expected)


@pytest.mark.parametrize(("timeout", "expected"), [(28, None), (30, "info: "), (300, "info: ")])
def test_a_function_that_may_run_longer_than_its_gateway_waits(found, timeout, expected):
    function = f"{{handler: a.b, timeout: {timeout}, events: [http: GET /]}}"
    says(
        found("serverless.yml", f"service: shop\nprovider: {{name: aws}}\nfunctions: {{api: {function}}}\n", "LIM180"),
        expected,
    )


@pytest.mark.parametrize(("repository", "expected"), [("shop-site", "closes idle connections after 5s"), ("a", None)])
def test_the_repository_of_an_image_names_its_folder(found, tmp_path, repository, expected):
    (tmp_path / "site").mkdir()
    (tmp_path / "site/Dockerfile").write_text('FROM node:22\nCOPY . .\nCMD ["npx", "next", "start"]\n')
    (tmp_path / "site/package.json").write_text('{"dependencies": {"next": "15.1.0"}}')
    containers = 'container_definitions = jsonencode([{ image = "${aws_ecr_repository.own.repository_url}:1" }])'
    group = "{ target_group_arn = aws_lb_target_group.web.arn }"
    text = block("aws_ecr_repository", "own", f'name = "{repository}"')
    text += block("aws_lb_listener", "web", "load_balancer_arn = aws_lb.web.arn", f"default_action {group}")
    text += block("aws_ecs_task_definition", "app", containers)
    text += block(
        "aws_ecs_service", "app", "task_definition = aws_ecs_task_definition.app.arn", f"load_balancer {group}"
    )
    says(found("main.tf", SHOP + text, "LAW026"), expected)


def test_an_alarm_that_a_parameter_switches_on_may_watch_dead_letters(found):
    text = """\
Parameters: {Topic: {Type: String, Default: ""}}
Conditions: {HasTopic: !Not [!Equals [!Ref Topic, ""]]}
Resources:
  Failed: {Type: AWS::SQS::Queue}
  Work: {Type: AWS::SQS::Queue, Properties: {RedrivePolicy: {deadLetterTargetArn: !GetAtt Failed.Arn}}}
  Busy: {Type: AWS::CloudWatch::Alarm, Properties: {Namespace: AWS/EC2, MetricName: CPUUtilization}}
"""
    says(found("template.yaml", text, "OPS080"), "but has no alert")
    says(found("template.yaml", text + "  Full: {Type: AWS::CloudWatch::Alarm, Condition: HasTopic}\n", "OPS080"), None)
