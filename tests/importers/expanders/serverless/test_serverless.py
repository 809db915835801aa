"""serverless.yml, and production's parameters of CloudFormation templates."""

from __future__ import annotations

import json

import pytest

from archlint.importers.importing import SourceRequest, import_sources

SERVICE = """\
service: album
provider:
  name: aws
  stage: ${opt:stage, 'dev'}
  iam:
    role:
      statements:
        - {Effect: Allow, Action: [dynamodb:PutItem], Resource: "${cf:store-${sls:stage}.TableArn}"}
params:
  default: {seconds: 11}
  prod: {seconds: 12}
stages:
  prod: {params: {long: 13}}
custom:
  stage: ${self:provider.stage}
  seconds: {dev: 1, prod: 14}
  settings: ${file(config/${sls:stage}.yml)}
functions:
  resize:
    handler: resize.run
    timeout: TIMEOUT
    events:
      - sqs: {arn: !GetAtt Pictures.Arn, batchSize: 5}
      - schedule: {rate: rate(1 hour), enabled: false}
  show:
    handler: show.run
    events:
      - http: {path: /, method: get, authorizer: check}
      - sns: news
      - iot: {sql: select}
  check: {handler: check.run}
resources:
  - ${file(queues.yml)}
"""
FILES = {
    "album/config/prod.yml": "limits:\n  seconds: 15\n",
    "album/queues.yml": "Resources:\n  Pictures:\n    Type: AWS::SQS::Queue\n    Properties: {VisibilityTimeout: 30}\n",
    "store/serverless.yml": """\
service: store
provider: {name: aws}
resources:
  Resources: {Photos: {Type: AWS::DynamoDB::Table, Condition: IsLive}}
  Conditions: {IsLive: !Equals ["${sls:stage}", prod]}
  Outputs: {TableArn: {Value: !GetAtt Photos.Arn}}
""",
}


def album(searched, timeout="20", **choice):
    return searched({"album/serverless.yml": SERVICE.replace("TIMEOUT", timeout), **FILES}, **choice)


def test_a_service_is_drafted_as_the_template_that_it_deploys(searched):
    imported = album(searched)
    data = imported.finished.data
    resize = data["services"]["resize"]
    show = data["services"]["show"]
    assert [(item["from"], item["batch"], item["lease"]) for item in resize["consumes"]] == [
        ("Pictures/Pictures", 5, "30s")
    ]
    assert resize["calls"] == [{"to": "Photos"}]  # the role of all functions does not show who writes
    assert (show["settings"], show["memory"]) == ({"Timeout": 6, "Runtime": "nodejs20.x"}, {"limit": "1GiB"})
    assert [item["from"] for item in show["consumes"]] == ["news/news"]
    assert data["networks"]["album-api"]["depends_on"] == [{"on": "check"}]
    assert data["flows"]["use-show"]["through"] == ["album-api"]
    assert "jobs" not in data
    assert any("(iot)" in remark.message for remark in imported.remarks)
    assert "# from album/queues.yml:4" in imported.text()


@pytest.mark.parametrize(
    ("timeout", "seconds", "place"),
    [
        ("${param:seconds}", 12, "serverless.yml:11"),
        ("${param:long}", 13, "serverless.yml:13"),
        ("${self:custom.seconds.${self:custom.stage}}", 14, "serverless.yml:16"),
        ("${self:custom.settings.limits.seconds}", 15, "config/prod.yml:2"),
        ("${file(config/prod.yml):limits.seconds}", 15, "config/prod.yml:2"),
        ("${env:SECONDS, ssm:/a/b, 16}", 16, "serverless.yml:21"),
        ("${self:custom.missing, '${param:long}'}", 13, "serverless.yml:13"),
    ],
)
def test_a_variable_has_the_value_of_production_at_its_place(searched, timeout, seconds, place):
    assert f"Timeout: {seconds}  # from album/{place}\n" in album(searched, timeout).text()


@pytest.mark.parametrize(
    "timeout", ["${env:SECONDS}", "${ssm:/a}", "${self:custom.seconds.${env:X}, 3}", "${file(a.js):b}", "${self:a"]
)
def test_what_cannot_be_resolved_is_unknown_and_no_default(searched, monkeypatch, timeout):
    monkeypatch.setenv("SECONDS", "99")
    assert "Timeout" not in album(searched, timeout).finished.data["services"]["resize"]["settings"]


def test_another_stage_is_taken_when_it_is_asked_for(searched):
    data = album(searched, "${param:seconds}", environment="dev").finished.data
    assert (data["services"]["resize"]["settings"]["Timeout"], "datastores" in data) == (11, False)


def test_a_variable_reads_no_file_outside(searched, tmp_path_factory):
    outside = tmp_path_factory.mktemp("outside") / "a.yml"
    outside.write_text("seconds: 77\n")
    for path in (outside, f"../../{outside.parent.name}/a.yml"):
        resize = album(searched, f"${{file({path}):seconds}}").finished.data["services"]["resize"]
        assert "Timeout" not in resize["settings"]


@pytest.mark.parametrize("custom", [{"v0": "${self:custom.v0}"}, {"v0": "${self:custom.v1}${self:custom.v1}"}])
def test_variables_that_never_end_are_refused(searched, monkeypatch, custom):
    monkeypatch.setattr("archlint.importers.expanders.serverless.variables.MAX_STEPS", 2000)
    doubling = {f"v{at}": f"${{self:custom.v{at + 1}}}" * 2 for at in range(1, 30)}
    service = {"service": "a", "provider": {"name": "aws"}, "functions": "${self:custom.v0}"}
    imported = searched({"serverless.json": json.dumps({**service, "custom": custom | doubling})})
    assert "variables are circular" in imported.inventory.of("unread")[0].reason


def test_a_service_can_be_named(searched):
    album(searched)
    imported = import_sources([SourceRequest("serverless", ("album/serverless.yml",))])
    assert set(imported.finished.data["brokers"]) == {"Pictures", "news"}


TEMPLATE = """\
Parameters:
  Env: {Type: String, Default: dev}
  Count: {Type: Number, Default: 1}
Mappings:
  Sizes:
    dev: {Seconds: 3}
    prd: {Seconds: 30}
Conditions:
  IsLive: !Equals [!Ref Env, prd]
Resources:
  Web: {Type: AWS::ECS::Service, Properties: {DesiredCount: !Ref Count}}
  Work: {Type: AWS::Lambda::Function, Properties: {Timeout: !FindInMap [Sizes, !Ref Env, Seconds]}}
  Audit: {Type: AWS::DynamoDB::Table, Condition: IsLive}
"""


def test_conditions_and_mappings_follow_the_parameter_of_the_environment(searched):
    imported = searched({"template.yaml": TEMPLATE})
    assert "{Timeout: 30}  # from template.yaml:7" in imported.text()
    assert "Audit" in imported.finished.data["datastores"]
    assert "{Timeout: 3}  # from template.yaml:12" in searched({}, "cloudformation").text()


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("params/ENV.json", '[{"ParameterKey": "Count", "ParameterValue": "COUNT"}]'),
        ("config-ENV.json", '{"Parameters": {"Count": COUNT}}'),
        ("ENV.yaml", "Count: COUNT"),
        ("ENV-parameters.json", '["Count=COUNT"]'),
    ],
)
def test_a_file_of_parameters_is_that_of_production(searched, name, text):
    files = {name.replace("ENV", env): text.replace("COUNT", count) for env, count in (("dev", "2"), ("prod", "4"))}
    drafted = searched({"template.yaml": TEMPLATE, **files}).text()
    assert f"replicas: 4  # from {name.replace('ENV', 'prod')}:1" in drafted


@pytest.mark.parametrize(
    ("config", "count"),
    [
        ('[default.deploy.parameters]\nparameter_overrides = "Env=dev Count=2"', 1),
        ("[default.deploy.parameters]\nparameter_overrides = 'Count=\"2\"'", 2),
        ('[default.deploy.parameters]\nparameter_overrides = "Count=2"\n'
         '[prod.deploy.parameters]\nparameter_overrides = ["Env=prd", "Count=4"]', 4),
    ],
)  # fmt: skip
def test_samconfig_gives_parameters_unless_they_are_for_another_environment(searched, config, count):
    data = searched({"template.yaml": TEMPLATE, "samconfig.toml": config}).finished.data
    assert (data["services"]["Web"]["replicas"], "datastores" in data) == (count, True)


def test_the_bootstrap_template_of_the_cdk_is_no_system(searched):
    resources = {"CdkBootstrapVersion": {"Type": "AWS::SSM::Parameter"}, "Assets": {"Type": "AWS::S3::Bucket"}}
    assert searched({"bootstrap.json": json.dumps({"Resources": resources})}).components == 0
