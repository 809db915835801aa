"""explain and catalog of what is no check: laws, technologies, limits."""

from __future__ import annotations

import json
from itertools import cycle
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from archlint.engine import exit_codes
from archlint.knowledge.catalogue import Catalogue

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

LAWS = [law.id for law in Catalogue().laws()]
TECHNOLOGY = """
slug: acmedb
name: Acme DB
kinds: [datastore]
aliases: [acme]
limits:
  - {id: rows, value: 5, unit: records, scope: table, kind: tested, breaks: it stops, confidence: low,
     source: &s {title: Acme wiki, year: 2026}}
  - {id: size, value: 2, unit: GiB, scope: store, kind: default, breaks: nothing, confidence: low, key: size_limit,
     provenance: framework, error: too large, note: a guess, source: *s}
defaults:
  - {key: wait, of: store, value: 1.5, unit: min, field: timeout, note: often raised, source: *s}
  - {key: durable, of: store, value: true, source: *s}
  - {key: mode, of: store, value: fast, condition: {versions: ">=2"}, source: *s}
  - {key: copies, of: store, value: 3, source: *s}
"""


def explained(archlint: Run, topic: str) -> dict[str, Any]:
    result = archlint("explain", topic, "--format", "json")
    assert (result.code, result.err) == (0, "")
    document: dict[str, Any] = json.loads(result.out)
    return document


@pytest.fixture
def own_technology(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A project whose configuration names a folder with a technology of its own."""
    (tmp_path / "technologies").mkdir()
    (tmp_path / "technologies" / "acmedb.yaml").write_text(TECHNOLOGY)
    (tmp_path / "archlint.toml").write_text('technologies = ["technologies"]\n')
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize("law_id", LAWS)
def test_each_law_is_explained_in_each_format(archlint: Run, law_id: str) -> None:
    law = Catalogue().law(law_id)
    assert law is not None
    for format, mark in (("text", "\n"), ("markdown", "\n## ")):
        text = archlint("explain", law_id, "--format", format).out
        for heading in ("Formula", "Worked example", "Detection", "Mitigation", "Consequences", "Sources"):
            assert f"{mark}{heading}\n" in text
        flat = " ".join(text.split())
        for part in (law.formula, law.example, law.detect, law.costs, *law.mitigate, *law.corrections):
            assert " ".join(part.split()) in flat
        assert all(source.title in flat and str(source.year) in flat for source in law.sources)
    document = explained(archlint, law_id)
    assert (document["version"], document["kind"], document["item"]["id"]) == (1, "law", law_id)


@pytest.mark.parametrize("topic", ["little", "Little's law", "LITTLES-LAW"])
def test_a_law_is_explained_by_its_other_names(archlint: Run, topic: str) -> None:
    text = archlint("explain", topic).out
    assert text.startswith("Little's law (littles-law)\n\nIn a stable system, the mean number of requests in flight")


def test_a_law_tells_the_checks_that_stand_on_it(archlint: Run) -> None:
    text = archlint("explain", "littles-law").out
    assert "\nChecks\n" in text
    assert "  - LAW020 concurrency-below-littles-law (error): Peak load needs more concurrency than a service's" in text
    checks = explained(archlint, "littles-law")["item"]["checks"]
    assert {"id", "name", "severity", "summary"} == set(checks[0])
    assert "LAW020" in [check["id"] for check in checks]
    assert "LAW130" not in [check["id"] for check in checks]


def test_a_law_tells_where_the_framework_errs(archlint: Run) -> None:
    text = " ".join(archlint("explain", "usl").out.split())
    assert "archlint follows the formula and the primary source" in text
    assert "the framework puts the optimum for alpha 0.03 and beta 0.0001 near 20 nodes; the formula gives 98" in text


def test_a_check_names_its_law(archlint: Run) -> None:
    assert "\nbased on  Little's law (littles-law)\n" in archlint("explain", "LAW020").out
    assert "- **based on**: Little's law (littles-law)\n" in archlint("explain", "LAW020", "--format", "markdown").out
    assert explained(archlint, "LAW020")["item"]["laws"] == ["littles-law"]
    assert "based on" not in archlint("explain", "MAN010").out
    assert explained(archlint, "MAN010")["item"]["laws"] == []


def test_the_catalog_of_laws_lists_each_with_its_checks(archlint: Run) -> None:
    document = json.loads(archlint("catalog", "laws", "--format", "json").out)
    assert (document["version"], document["kind"]) == (1, "laws")
    assert [item["id"] for item in document["items"]] == LAWS
    assert len(LAWS) >= 15  # a released law stays
    for item in document["items"]:
        assert {"id", "name", "formula", "example", "detect", "mitigate", "sources", "checks"} <= set(item)
    laws = {item["id"]: item["checks"] for item in document["items"]}
    checks = json.loads(archlint("catalog", "checks", "--format", "json").out)["items"]
    for check in checks:
        assert check["laws"] == [law_id for law_id in LAWS if check["id"] in laws[law_id]]


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("kind", ["capabilities", "primitives", "patterns", "system-patterns"])
def test_each_building_block_has_a_page(archlint: Run, kind: str) -> None:
    items = json.loads(archlint("catalog", kind, "--format", "json").out)["items"]
    for item, format in zip(items, cycle(("text", "markdown")), strict=False):
        name = f"{item['layer']}/{item['id']}"
        text = " ".join(archlint("explain", name, "--format", format).out.split())
        assert all(source["title"] in text for source in item["sources"])
        assert item["definition"] in text
        assert explained(archlint, name) == {"version": 1, "kind": item["layer"], "item": item}


def test_a_building_block_names_its_checks_or_why_there_is_none(archlint: Run) -> None:
    assert "  - PRM070 retry-without-idempotency (error): A retried write" in archlint("explain", "P7").out
    assert "not who has access." in archlint("explain", "Authenticity").out


def test_a_technology_tells_its_limits_and_its_defaults(archlint: Run) -> None:
    text = " ".join(archlint("explain", "Apache-Kafka").out.split())
    assert text.startswith("Apache Kafka (kafka) Known limits of Apache Kafka.")
    assert "modes zookeeper in versions <4.0, kraft in versions >=2.8" in text
    assert (
        "partitions_per_cluster: at most 200,000 partitions per cluster (recommended, mode zookeeper); KIP-578" in text
    )
    assert "message_size: at most 1,048,588 bytes per topic (default of `message.max.bytes`); " in text
    assert "2020; confidence high" in text
    assert "log.retention.hours (topic, field `retention`): 168 h; " in text
    item = explained(archlint, "kafka")["item"]
    assert [limit["id"] for limit in item["limits"]] == [limit.name for limit in Catalogue().limits("kafka")]
    retention = next(default for default in item["defaults"] if default["key"] == "log.retention.hours")
    assert (retention["value"], retention["unit"], retention["field"]) == (168, "h", "retention")


def test_a_limit_tells_the_figure_of_the_source_and_that_of_the_framework(archlint: Run) -> None:
    text = " ".join(archlint("explain", "kafka/partitions_per_cluster").out.split())
    for part in (
        "At most 200,000 partitions (recommended, mode zookeeper) ",
        "At most 2,000,000 partitions (tested, mode kraft) ",
        "At most 200,000 partitions (recommended, a rule of thumb) ",
        "- confidence: medium ",
        "- provenance: confirmed by the source ",
        '- source: "KIP-578: Add configuration to limit number of partitions", 2020, https://',
        "A rule of thumb says at most 200,000 partitions, but the sources say at most 200,000 partitions (recommended, "
        "mode zookeeper), at most 2,000,000 partitions (tested, mode kraft). Checks use only the sourced values.",
    ):
        assert part in text
    document = explained(archlint, "kafka/partitions_per_cluster")
    assert (document["kind"], document["item"]["measure"]) == ("limit", "partitions_per_cluster")
    assert [entry["provenance"] for entry in document["item"]["entries"]] == ["source", "source", "framework"]


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("slug", sorted(Catalogue().slugs()))
def test_each_limit_and_technology_can_be_explained(archlint, tmp_path, monkeypatch, slug):
    """Each technology in every format, its limits in one each: no format knows more of one limit than of another."""
    monkeypatch.chdir(tmp_path)  # where no configuration has to be read each time
    catalogue = Catalogue()
    formats = ("text", "markdown", "json")
    limits = dict.fromkeys(limit.name for limit in catalogue.limits(slug))
    asked = [(slug, format) for format in formats] + list(zip(limits, cycle(formats), strict=False))
    for topic, format in asked:
        result = archlint("explain", topic, "--format", format)
        assert (result.code, result.err) == (0, ""), topic


def test_the_technology_of_an_organisation_is_explained(archlint: Run, own_technology: Path) -> None:
    assert archlint("explain", "acme").out == (
        "Acme DB (acmedb)\n\n"
        "archlint doesn't check any Acme DB limits. `archlint check` lists components that use it as not\n"
        "checked.\n\n"
        "kinds        datastore\n"
        "also called  acme\n\n"
        "Limits\n"
        "  - rows: at most 5 records per table (tested); Acme wiki, 2026; confidence low\n"
        "  - size: at most 2 GiB per store (default of `size_limit`, a rule of thumb); Acme wiki, 2026;\n"
        "    confidence low\n\n"
        "Defaults\n"
        "  - wait (datastore, field `timeout`): 1.5 min; often raised; Acme wiki, 2026\n"
        "  - durable (datastore): true; Acme wiki, 2026\n"
        "  - mode (datastore): fast (version >=2); Acme wiki, 2026\n"
        "  - copies (datastore): 3; Acme wiki, 2026\n"
    )
    assert [default["value"] for default in explained(archlint, "acmedb")["item"]["defaults"]] == [1.5, True, "fast", 3]


@pytest.mark.parametrize(
    ("topic", "parts"),
    [
        ("etcd/database_size", ("- set by: quota-backend-bytes; 0 means the default ",)),
        ("nginx/body_size", ("- set by: client_max_body_size; 0 means no limit ",)),
        ("lambda/environment_concurrency", ("At most 1 request (default) ",)),
        ("bigtable/row_key_size", ("- provenance: unverified, so never reported as an error ",)),
        ("sqs/sla", ("Amazon SQS SLA. ", "99.9% guaranteed (sla) - per: region and month - when missed: ")),
        ("s3/egress_price", ("Amazon S3 price. ", " 0.09 USD/GB (price) ", "- effect: the bill grows ")),
    ],
)
def test_a_limit_is_told_in_the_words_of_its_kind(archlint: Run, topic: str, parts: tuple[str, ...]) -> None:
    text = " ".join(archlint("explain", topic).out.split())
    assert [part for part in parts if part not in text] == []


def test_a_figure_that_only_the_framework_has_makes_no_error(archlint: Run, own_technology: Path) -> None:
    assert archlint("explain", "acmedb/size").out == (
        "acmedb/size\n\n"
        "Acme DB limit. It isn't checked against the manifest.\n\n"
        "technology  Acme DB (acmedb)\n\n"
        "At most 2 GiB (default, a rule of thumb)\n"
        "  - per: store\n"
        "  - set by: size_limit\n"
        "  - when exceeded: nothing\n"
        "  - error: too large\n"
        "  - note: a guess\n"
        "  - confidence: low\n"
        "  - provenance: a rule of thumb without a primary source\n"
        '  - source: "Acme wiki", 2026\n\n'
        "Which value applies\n"
        "  A rule of thumb says at most 2 GiB. No source confirms this, so exceeding it is never an error.\n"
    )


def test_a_broken_technology_of_an_organisation_leaves_the_checks_explained(
    archlint: Run, own_technology: Path
) -> None:
    (own_technology / "technologies" / "acmedb.yaml").write_text("slug: other\n")
    assert archlint("explain", "LAW020").code == 0
    for arguments in (("explain", "acmedb"), ("explain", "nonsense"), ("catalog", "limits")):
        result = archlint(*arguments)
        assert result.code == exit_codes.USAGE
        assert "`slug` must be `acmedb`" in result.err


def test_the_limits_of_one_technology(archlint: Run) -> None:
    for name in ("postgresql", "pg"):
        items = json.loads(archlint("catalog", "limits", name, "--format", "json").out)["items"]
        assert {item["technology"] for item in items} == {"postgresql"}
        assert list(items[0])[:6] == ["id", "technology", "kind", "value", "unit", "source"]
    assert archlint("catalog", "limits", "postgresql").out.startswith("postgresql/")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("limits", "kafkaa"), "unknown technology `kafkaa`; did you mean `kafka`?"),
        (("limits", "xyzzy"), "unknown technology `xyzzy`; run `archlint catalog technologies` for a list"),
        (("laws", "kafka"), "unexpected argument `kafka`; only `catalog limits` takes a technology, and only one"),
    ],
)
def test_what_no_list_is_of_is_wrong_usage(archlint: Run, arguments: tuple[str, ...], message: str) -> None:
    result = archlint("catalog", *arguments)
    assert (result.code, result.out, result.err) == (exit_codes.USAGE, "", f"error: {message}\n")


def test_a_technology_of_which_only_the_name_is_known(archlint: Run) -> None:
    assert "archlint doesn't check any Django limits." in archlint("explain", "django").out
    result = archlint("catalog", "limits", "django")
    assert (result.code, result.out) == (exit_codes.USAGE, "")
    assert result.err == "error: the catalogue has no limits for `django`\n"


def test_a_technology_tells_what_it_runs_and_how_it_behaves(archlint: Run) -> None:
    text = " ".join(archlint("explain", "aurora").out.split())
    assert "based on postgresql in mode postgresql, mysql in mode mysql modes postgresql, mysql Behaviour - " in text
    assert "failover loses no acknowledged writes; Amazon Aurora user guide: High availability, 2026" in text
    item = explained(archlint, "elasticache")["item"]
    assert item["variant_of"] == ["redis", "valkey", "memcached in mode memcached"]
    assert {"promotes-a-replica", "keeps-in-memory"} <= {behaviour["does"] for behaviour in item["behaviours"]}


@pytest.mark.parametrize("topic", ["", "/", "kafka/", "../kafka", "KAFKA/NONE"])
def test_what_is_nearly_a_topic_is_none(archlint: Run, topic: str) -> None:
    assert archlint("explain", topic).code == exit_codes.USAGE


def test_the_selector_core_leads_to_the_guide_on_codes(archlint: Run) -> None:
    assert explained(archlint, "CORE") == explained(archlint, "codes")
