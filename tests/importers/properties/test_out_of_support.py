"""Versions out of support and withdrawn images, however a repository states them. Today is 2026-11-20."""

from __future__ import annotations

import datetime

import pytest

from archlint.analysis.operations.support import runtime_in
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest, import_sources
from archlint.queries.drafted import check_from
from archlint.report.findings.ranking import rank_findings


@pytest.fixture
def check(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        report, imported = check_from(
            [SourceRequest("auto", (".",))], Request(paths=(".",), today=datetime.date(2026, 11, 20))
        )
        assert (imported.errors, report.faults) == ((), ())
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        return report

    return run


def assert_says(report, expected, code="OPS103"):
    """One finding that has these words, its severity and place among them; none without words."""
    said = [
        f"{own.severity.label} {own.file}:{own.place.line} {own.message}" for own in report.findings if own.code == code
    ]
    assert len(said) == bool(expected), said
    assert all(words in said[0] for words in expected), said


def deployment(image="shop/web:1.2", version="apps/v1", name="web"):
    pod = f"{{metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: {name}, image: '{image}'}}]}}}}"
    return f"apiVersion: {version}\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {pod}}}\n"


def resource(type, *attributes, name="shop"):
    return f'resource "{type}" "{name}" {{\n' + "\n".join(attributes) + "\n}\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("node:18.20-alpine3.19", "node@18"),
        ("public.ecr.aws/docker/library/python:3.9-slim@sha256:ab", "python@3.9"),
        ("docker.io/library/ruby:3.1.4", "ruby@3.1"),
        ("gcr.io/distroless/nodejs20-debian12:nonroot", "node@20"),
        ("mcr.microsoft.com/dotnet/aspnet:6.0-alpine", "dotnet@6"),
        ("mcr.microsoft.com/dotnet/core/aspnet:3.1", "dotnet@3.1"),
        ("dunglas/frankenphp:1.2-php8.1", "php@8.1"),
        ("ghcr.io/astral-sh/uv:0.5.1-python3.9-bookworm", "python@3.9"),
        ("openjdk:17-jdk-slim", "openjdk-image"),
        ("64bit Amazon Linux 2 v5.8.0 running Node.js 18", "amazon-linux@2"),
        ("64bit Amazon Linux 2023 v6.1.0 running Docker", None),
        ("AL2023_x86_64_STANDARD", None),
        ("openjdk:26-ea-jdk", None),
        ("python:3-slim", None),
        ("python:3.13", "python@3.13"),
        ("python:3.99", None),
        ("node:lts", None),
        ("mcr.microsoft.com/dotnet/aspnet:10.0", "dotnet@10"),
        ("calico/node:v3.26", None),
        ("chain/node:10.1", None),
        ("registry.access.redhat.com/ubi9/python-39", None),
        ('"node": ">=18"', None),
        ("cflinuxfs4", None),
    ],
)
def test_what_shows_a_runtime(text, expected):
    assert runtime_in(text) == expected


@pytest.mark.parametrize(
    ("dockerfile", "pipeline", "expected"),
    [
        (
            "FROM node:24 AS build\nFROM node:18-slim\n",
            "",
            ["warning Dockerfile:2 'web' runs Node.js 18", "2025-04-30"],
        ),
        ("FROM node:18 AS base\nFROM base AS build\nFROM base\n", "", ["Dockerfile:1"]),
        ("FROM node:18 AS build\nFROM nginx:1.29\n", "", []),
        ("FROM node:24 AS prod\nCMD node a\nFROM node:18 AS test\nCMD node t\n", "", []),
        ("FROM python:3.10\n", "", ["info"]),
        ("ARG NODE_VERSION=18\nFROM node:${NODE_VERSION}\n", "docker build .", ["Node.js 18"]),
        ("ARG NODE_VERSION=18\nFROM node:${NODE_VERSION}\n", "docker build --build-arg NODE_VERSION=24 .", []),
        ("FROM openjdk:11-jre\n", "", ["the image openjdk, which was retired"]),
    ],
)
def test_the_runtime_that_a_service_is_built_on(check, dockerfile, pipeline, expected):
    files = {"k8s/web.yaml": deployment(), "Dockerfile": dockerfile, "package.json": "{}", "deploy.sh": pipeline}
    assert_says(check(files), expected)


def test_the_remedy_does_not_take_an_image_for_a_key(check):
    report = check({"k8s/web.yaml": deployment(), "Dockerfile": "FROM node:18\n", "package.json": "{}"})
    [remedy] = [finding.remedy for finding in report.findings if finding.code == "OPS103"]
    assert remedy == "Upgrade to `24` (supported until 2028-04-30) or later. Run your tests on the new version first."


@pytest.mark.parametrize(
    ("stack", "files", "expected"),
    [
        ("cflinuxfs3", {}, ["manifest.yml:3", "cflinuxfs 3"]),
        ("cflinuxfs4", {"requirements.txt": "flask", "runtime.txt": "python-3.9.x"}, ["runtime.txt:1", "Python 3.9"]),
        ("cflinuxfs4", {"Gemfile": 'gem "rails"\nruby "3.1.2"\n'}, ["Gemfile:2", "Ruby 3.1"]),
        ("cflinuxfs4", {"package.json": '{"engines": {\n"node": "^18.2"\n}}'}, ["package.json:2", "Node.js 18"]),
        ("cflinuxfs4", {"requirements.txt": "flask", "package.json": '{"engines": {\n"node": "18"\n}}'}, []),
        ("cflinuxfs4", {"Dockerfile": "FROM python:3.8\n"}, []),
    ],
)
def test_the_runtime_of_a_buildpack(check, stack, files, expected):
    assert_says(
        check({"manifest.yml": f"applications:\n- name: web\n  stack: {stack}\n  memory: 1G\n", **files}), expected
    )


AL2 = 'data "aws_ssm_parameter" "ami" { name = "/aws/service/ecs/optimized-ami/amazon-linux-2/recommended/image_id" }\n'
AKS = 'kubernetes_version = "1.30"'


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (resource("aws_eks_cluster", 'version = "1.34"'), []),
        (
            resource("aws_eks_cluster", 'version = "1.31"'),
            ["warning", "charges for extended support", "upgrade after 2026-11-26"],
        ),
        (resource("aws_eks_cluster", 'version = "1.30"'), ["warning", "2026-07-23", "may not match what is running"]),
        (resource("aws_eks_cluster", 'version = "1.30"') + resource("aws_eks_cluster", name="new"), ["info"]),
        (resource("aws_eks_cluster", 'version = "1.30"', "lifecycle { ignore_changes = [version] }"), []),
        (
            resource("aws_eks_cluster", 'name = "shop"')
            + resource("aws_eks_node_group", "cluster_name = aws_eks_cluster.shop.name", 'ami_type = "AL2_ARM_64"'),
            ["Amazon Linux 2"],
        ),
        (
            AL2
            + resource("aws_launch_template", "image_id = data.aws_ssm_parameter.ami.value")
            + resource("aws_autoscaling_group", "max_size = 2", "launch_template { id = aws_launch_template.shop.id }"),
            ["main.tf:1", "Amazon Linux 2"],
        ),
        (resource("aws_elastic_beanstalk_environment", 'solution_stack_name = "64bit Amazon Linux 2 v3"'), ["Linux 2"]),
        (resource("azurerm_kubernetes_cluster", AKS), ["warning", "2025-08-22"]),
        (resource("azurerm_kubernetes_cluster", AKS, 'automatic_upgrade_channel = "stable"'), []),
        (resource("azurerm_kubernetes_cluster", AKS, 'support_plan = "AKSLongTermSupport"'), []),
        (resource("aws_db_instance", 'engine = "postgres"', 'engine_version = "9.6"'), ["forces an upgrade"]),
        (
            resource("aws_db_instance", 'engine = "mariadb"', 'engine_version = "10.5"'),
            ["warning", "will force an upgrade"],
        ),
        (resource("aws_db_instance", 'engine = "mariadb"', 'engine_version = "10.6"'), []),
        (
            resource("aws_rds_cluster", 'engine = "aurora-mysql"', 'engine_version = "5.7.mysql_aurora.2.12"'),
            ["charges for extended support"],
        ),
        (resource("aws_rds_cluster", 'engine = "aurora-mysql"', 'engine_version = "8.0.mysql_aurora.3.08"'), []),
        (resource("aws_docdb_cluster", 'engine_version = "3.6.0"'), ["2026-03-30"]),
        (resource("aws_docdb_cluster", 'engine_version = "4.0.0"'), []),
        (resource("aws_msk_cluster", 'kafka_version = "3.7.x"'), ["warning", "Amazon MSK will force an upgrade"]),
        (resource("aws_msk_cluster", 'kafka_version = "3.9.x"'), []),
        (resource("aws_mq_broker", 'engine_type = "ActiveMQ"', 'engine_version = "5.17.6"'), ["2025-06-16"]),
        (resource("aws_mq_broker", 'engine_type = "ActiveMQ"', 'engine_version = "5.18"'), []),
        (resource("aws_elasticache_cluster", 'engine = "memcached"', 'engine_version = "1.6.22"'), []),
        (
            resource("google_sql_database_instance", 'database_version = "POSTGRES_9_6"'),
            ["Cloud SQL charges for extended support"],
        ),
        (resource("google_sql_database_instance", 'database_version = "POSTGRES_14"'), []),
        (resource("aws_lambda_function", 'runtime = "provided.al2"'), ["will block", "2027-03-03"]),
        (resource("aws_lambda_function", 'runtime = "nodejs12.x"'), ["Lambda blocks"]),
        (resource("aws_lambda_function", 'runtime = "java8.al2"'), []),
        ('module "f" {\nsource = "terraform-aws-modules/lambda/aws"\nruntime = "dotnet8"\n}\n', ["warning main.tf:3"]),
        (resource("google_cloudfunctions_function", 'runtime = "python39"'), ["Google blocks"]),
        (resource("google_cloudfunctions2_function", 'build_config { runtime = "python310" }'), ["will block"]),
        (resource("google_cloudfunctions2_function", 'build_config { runtime = "python313" }'), []),
    ],
)
def test_what_a_provider_does_to_an_old_version(check, text, expected):
    assert_says(check({"main.tf": text}), expected)


def test_old_stores_come_after_the_loss_of_data(check):
    databases = (
        resource("aws_db_instance", 'engine = "postgres"', 'engine_version = "11"', name=name)
        for name in ("orders", "carts", "users")
    )
    unguarded = resource("aws_db_instance", 'engine = "postgres"', "skip_final_snapshot = true")
    ranked = rank_findings(distinct_findings(check({"main.tf": "".join(databases) + unguarded}).findings))
    order = [finding.code for finding in ranked if finding.code in ("OPS036", "OPS103")]
    assert order == ["OPS036", "OPS103", "OPS103", "OPS103"]


@pytest.mark.parametrize(
    ("chart", "version", "values", "expected"),
    [
        ("keycloak", "21.0.0", "replicaCount: 2", ["bitnami/keycloak (at the version set by its chart)"]),
        ("keycloak", "21.0.0", "image: {tag: 24.0.1}", ["bitnami/keycloak:24.0.1"]),
        ("keycloak", "25.3.0", "replicaCount: 2", []),
        ("keycloak", "21.0.0", "image: {repository: bitnamilegacy/keycloak}", []),
        ("keycloak", "21.0.0", "image: {registry: mirror.example}", []),
        ("keycloak", "21.0.0", "global: {imageRegistry: mirror.example}", []),
        (
            "redis",
            "17.0.0",
            "image: {registry: public.ecr.aws}",
            ["public.ecr.aws/bitnami/redis (at the", "2026-06-10"],
        ),
        ("redis", "17.0.0", "image: {registry: public.ecr.aws, repository: docker/library/redis}", []),
    ],
)
def test_the_default_image_of_a_chart(check, chart, version, values, expected):
    needs = f"[{{name: {chart}, version: {version}, repository: 'https://charts.bitnami.com/bitnami'}}]"
    files = {
        "Chart.yaml": f"apiVersion: v2\nname: shop\ndependencies: {needs}\n",
        "values.yaml": f"{chart}:\n  {values}",
    }
    assert_says(check(files), expected, "OPS105")


def test_the_image_of_an_init_container(check):
    init = "initContainers: [{name: prepare, image: 'public.ecr.aws/bitnami/nginx:latest'}], containers:"
    assert_says(check({"k8s/web.yaml": deployment().replace("containers:", init)}), ["2026-06-10"], "OPS105")


def test_the_image_of_a_task(check):
    containers = 'jsonencode([{name = "web", image = "public.ecr.aws/bitnami/nginx:latest"}])'
    text = resource("aws_ecs_task_definition", f"container_definitions = {containers}")
    text += resource("aws_ecs_service", "task_definition = aws_ecs_task_definition.shop.arn")
    assert_says(check({"main.tf": text}), ["2026-06-10"], "OPS105")


def test_a_file_that_kubernetes_refuses_is_read(check):
    old = deployment("postgres:9.6", "extensions/v1beta1", "db")
    assert_says(check({"k8s/db.yaml": old, "k8s/web.yaml": deployment(version="apps/v1")}), ["PostgreSQL 9.6"])


@pytest.mark.parametrize(
    ("stated", "runtime"),
    [('frameworkVersion: "3"', "nodejs16.x"), ("frameworkVersion: 4", "nodejs20.x"), ("", "nodejs20.x")],
)
def test_a_function_without_a_runtime_has_that_of_the_framework(stated, runtime, tmp_path):
    text = f"service: thumbs\n{stated}\nprovider: {{name: aws}}\nfunctions: {{resize: {{handler: main.run}}}}\n"
    (tmp_path / "serverless.yml").write_text(text)
    services = import_sources([SourceRequest("auto", (str(tmp_path),))]).finished.data["services"]
    assert [service["settings"]["Runtime"] for service in services.values()] == [runtime]
