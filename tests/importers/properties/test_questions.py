"""The questions that a draft leaves open: by where a person answers them."""

from __future__ import annotations

import datetime

import pytest

from archlint.editing.questions import _route, _route_with_wildcards, ask, check_draft, first_questions

TEXT = """\
archlint: 1
system: {name: s}
services:
  web: {replicas: 2, calls: [{to: stock}, {to: bill}]}
  stock: {replicas: 2, calls: [{to: db}]}
  bill: {replicas: 2}
datastores: {db: {technology: postgresql}}
"""


@pytest.mark.parametrize(
    ("component", "field", "route", "pattern"),
    [
        ("services.web", "queue", "services.web.queue", "services.*.queue"),
        ("services.web.calls[db]", "timeout", "services.web.calls[db].timeout", "services.*.calls[*].timeout"),
        ("services.web", "services.*.calls.*.timeout", "services.*.calls[*].timeout", "services.*.calls[*].timeout"),
        ("datastores.db", "services.*.calls.payload", "services.*.calls[*].payload", "services.*.calls[*].payload"),
        ("services.web", "consumes.processing.mean",
         "services.web.consumes[*].processing.mean", "services.*.consumes[*].processing.mean"),
        ('brokers.b.topics["a.b"]', "partitions",
         'brokers.b.topics["a.b"].partitions', "brokers.*.topics.*.partitions"),
        ("services.web.operations.buy.calls[db]", "timeout",
         "services.web.operations.buy.calls[db].timeout", "services.*.operations.*.calls[*].timeout"),
        ("system", "system.growth", "system.growth", "system.growth"),
    ],
)  # fmt: skip
def test_a_field_has_a_route(component: str, field: str, route: str, pattern: str) -> None:
    assert _route(component, field) == route
    assert _route_with_wildcards(route) == pattern


def test_fields_of_several_components_are_one_question() -> None:
    questions = ask(TEXT, "archlint.yaml", datetime.date(2026, 1, 1))
    asked = {question.route: question for question in questions}
    assert len(asked) == len(questions)
    assert set(asked["services.*.calls[*].timeout"].components) >= {
        "services.web.calls[stock]", "services.web.calls[bill]", "services.stock.calls[db]",
    }  # fmt: skip
    assert "datastores.db.load.writes" in asked


def test_the_heading_of_a_draft_asks_in_words() -> None:
    lines = first_questions(check_draft(TEXT, "archlint.yaml", datetime.date(2026, 1, 1)), limit=3)
    assert lines[0].startswith(
        "  flows: Which user flows matter most, and what are their entry points and SLOs? Without an SLO, "
    )
    assert len(lines) == 3
    assert all(line.count("?") == 1 and line.endswith(".") for line in lines)


def _asks_about_nodes(text: str) -> bool:
    paths = {question.path for question in check_draft(text, "archlint.yaml", datetime.date(2026, 1, 1)).questions}
    return any(path.endswith(("db.nodes", "db.failover", "db.shards")) for path in paths)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("technology", "terraform", "cloudformation", "has_nodes"),
    [
        ("opensearch-serverless", "aws_opensearchserverless_collection", "OpenSearchServerless::Collection", False),
        ("redshift-serverless", "aws_redshiftserverless_workgroup", "RedshiftServerless::Workgroup", False),
        ("elasticache-serverless", "aws_elasticache_serverless_cache", "ElastiCache::ServerlessCache", False),
        ("timestream", "aws_timestreamwrite_database", "Timestream::Database", False),
        ("neptune", "aws_neptune_cluster", "Neptune::DBCluster", True),
    ],
)
def test_only_a_store_with_nodes_is_asked_for_them(searched, technology, terraform, cloudformation, has_nodes) -> None:
    flow = "flows: {buy: {entry: web, slo: {availability: 99.9%}}}\n"
    assert _asks_about_nodes(TEXT.replace("postgresql", technology) + flow) == has_nodes
    files = {
        "main.tf": f'resource "{terraform}" "db" {{}}\n',
        "template.yaml": f"Resources:\n  db:\n    Type: AWS::{cloudformation}\n",
    }
    for source in ("terraform", "cloudformation"):
        text = searched(files, source).body + "services: {web: {calls: [{to: db}]}}\n" + flow
        assert _asks_about_nodes(text) == has_nodes


def test_a_serverless_mode_has_no_nodes_or_shards() -> None:
    assert not _asks_about_nodes(TEXT.replace("postgresql", "opensearch, mode: serverless"))
