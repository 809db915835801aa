"""The steps of a fix decide which keys and module variables it names."""

from __future__ import annotations

import re

import pytest

from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.live.instructions import format_fixes
from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint
from tests.support.deployments.module_starts import CACHE, call, resource, variable

DEFAULTS = {"wanted": "null", "second": "null", "size": '"large"', "on": "true", "off": "false", "zero": "0"}
AZURE = "azurerm_postgresql_flexible_server"
CLOUD_SQL = "google_sql_database_instance"
DYNAMIC = 'dynamic "high_availability" {; for_each = var.off ? [1] : []; content {; mode = "ZoneRedundant"; }; }'


def findings_in_module(body: str, code: str, inputs: str = "", **options) -> tuple[ReportedFinding, ...]:
    variables = "".join(variable(name, default) for name, default in DEFAULTS.items())
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
    text = f"{manifest}--- # main.tf\n{call('./db', inputs)}--- # db/db.tf\n{variables}{body}"
    return lint(text, select=(code,), **options).findings


def advised_variables(finding: ReportedFinding) -> list[str]:
    """Return the variables that the finding names at the module call. It has none if it stays in the module."""
    return re.findall(r"`(\w+)`", finding.related[0].message) if finding.file.endswith("main.tf") else []


@pytest.mark.parametrize(
    ("kind", "body", "code", "variables"),
    [
        (AZURE, "sku_name = var.size", "LAW120", []),
        (AZURE, f"sku_name = var.size; {DYNAMIC}", "LAW120", ["off"]),
        (CLOUD_SQL, "settings {; tier = var.size; availability_type = var.wanted; }", "LAW120", ["wanted"]),
        (CLOUD_SQL, "settings {; final_backup_config {; enabled = var.on; }; }", "OPS010", []),
        (CACHE, "num_cache_clusters = var.wanted; automatic_failover_enabled = var.on", "LAW120", ["wanted"]),
        (CACHE, "num_cache_clusters = var.wanted; automatic_failover_enabled = var.off", "LAW120", ["wanted", "off"]),
        ("aws_instance", "subnet_id = var.size", "LAW120", []),
        ("aws_instance", "count = var.on ? 1 : 0", "LAW120", []),
        ("aws_instance", "count = false ? 0 : 1 + var.zero", "LAW120", ["zero"]),
        ("aws_instance", "count = var.off ? 2 : 1", "LAW120", ["off"]),
    ],
)
def test_a_fix_names_only_the_variables_of_its_steps(kind: str, body: str, code: str, variables: list[str]) -> None:
    (finding,) = findings_in_module(resource(kind, body), code)
    assert advised_variables(finding) == variables


def test_a_step_that_is_done_is_dropped() -> None:
    cache = resource(CACHE, "num_cache_clusters = 1; automatic_failover_enabled = true")
    (finding,) = findings_in_module(cache, "LAW120")
    assert finding.alternatives[0].steps == (FixStep("num_cache_clusters", "2", holds_field=True),)
    assert "automatic_failover_enabled" not in finding.remedy


def test_a_block_is_not_named_as_the_source_of_a_value() -> None:
    (finding,) = findings_in_module(resource(CLOUD_SQL, 'settings {; tier = "db-custom-4-16384"; }'), "LAW120")
    assert re.findall(r"`(.*?)`", finding.remedy) == ["availability_type", "REGIONAL"]


def test_an_input_with_the_name_of_its_block_is_named_as_the_source() -> None:
    name = "point_in_time_recovery"
    table = resource("aws_dynamodb_table", f'name = "orders"; {name} {{; enabled = var.{name}; }}')
    (finding,) = findings_in_module(variable(name) + table, "OPS010", f"{name} = false")
    assert re.findall(r"`(.*?)`", finding.remedy)[-2:] == ["enabled", name]


@pytest.mark.parametrize(("second", "count"), [("wanted", 1), ("second", 2)])
def test_findings_at_one_call_merge_only_for_the_same_variable(second: str, count: int) -> None:
    database = resource("aws_db_instance", 'engine = "postgres"; multi_az = var.wanted')
    other = database.replace('"this"', '"other"').replace("wanted", second)
    assert len(distinct_findings(findings_in_module(database + other, "LAW120"))) == count


def test_the_plain_fix_of_a_plugin_still_finds_its_variable(registry_from) -> None:
    registry = registry_from('''
        @check("ACM001", "unencrypted", severity=WARNING)
        def unencrypted(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
            """A database is not encrypted."""
            yield Finding(at=store, message="it is not encrypted", field="owner", remedy="Set `kms_key_id`.")
    ''')
    database = resource("aws_db_instance", 'engine = "postgres"; instance_class = var.size; kms_key_id = var.wanted')
    (finding,) = findings_in_module(database, "ACM001", registry=registry)
    assert advised_variables(finding) == ["wanted"]


def test_each_instruction_has_the_steps_that_it_prints() -> None:
    for instruction in format_fixes().values():
        placeholders = set(re.findall(r"\{(.*?)\}", instruction.template))
        assert placeholders <= {"steps", "keys", "value"}
        assert instruction.steps or not placeholders
        assert instruction.needs_value or "value" not in placeholders
        assert all(step.value for step in instruction.steps) or "steps" not in placeholders
