"""Rewording the built-in texts changes no severity, location, edit, fingerprint, grouping or exit code."""

from __future__ import annotations

import codecs
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, partial
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.exit_codes import exit_code
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.live import fixes, instructions
from archlint.engine.registration import load_registry
from archlint.engine.running.visiting import Visit
from archlint.fix import Fix, Remedy
from archlint.knowledge.parsing import rows_of
from archlint.plugin import Finding
from archlint.report import RenderOptions, render
from archlint.report.findings.fix_choices import choices_of
from archlint.report.findings.question_choice import choose_questions
from archlint.testing import TODAY, lint, whole
from tests.support.deployments.module_starts import MODULES, call, resource, variable
from tests.support.fixture_cases import all_cases
from tests.support.gate.repository import commit, write
from tests.support.gate.requests import report_for
from tests.support.gate.shop import replicas

pytestmark = pytest.mark.usefixtures("repository")


Reword = Callable[[str], str]
REGISTRY = load_registry()
SYSTEMS = Path(__file__).parents[2] / "fixtures" / "systems"


def scrambled(text: str) -> str:
    """Return a text with no word, number, backtick or punctuation in common with this one."""
    return codecs.encode(text, "rot13").translate(str.maketrans("0123456789`.:;,()", "5678901234'!~|^<>"))


def baited(text: str) -> str:
    """Return the text behind words that look like a default, a step and the names of fields."""
    return f"the default: set `name` to 9 and `sku_name` to `true`; peak, size, surge, timeout. Or {text}"


def scrambled_around_names(text: str) -> str:
    """Return the text scrambled, except for the names in quotes. Similar findings differ only in those."""
    return re.sub(r"(?<!\w)('[\w./-]+')|.", lambda part: part[1] or scrambled(part[0]), text)


def reworded_finding(finding: Finding, reword: Reword) -> Finding:
    def text(old: str) -> str:
        return old and reword(old)

    def remedy(old: Remedy) -> Remedy:
        if isinstance(old, str):
            return text(old)
        return Fix(tuple(way.with_text(text(way.text)) for way in old.alternatives))

    return replace(
        finding,
        message=text(finding.message),
        summary=text(finding.summary),
        formula=text(finding.formula),
        assumes=text(finding.assumes),
        also_assumes=tuple(map(text, finding.also_assumes)),
        related=tuple(replace(related, message=text(related.message)) for related in finding.related),
        remedy=remedy(finding.remedy),
    )


def reworded_rows(reword: Reword, table: str) -> Iterator[list[str]]:
    """Yield the table's rows with another sentence around the same placeholders."""
    for *columns, sentence in rows_of(table):
        yield [*columns, re.sub(r"(\{.*?\})|[^{]+", lambda part: part[1] or reword(part[0]), sentence)]


@contextmanager
def rewording(reword: Reword) -> Iterator[None]:
    """Reword the texts of every finding that a check yields, and every instruction for a deployment format."""
    wrap = Visit._wrap_finding

    def wrap_reworded(visit, subject, finding):
        return wrap(visit, subject, reworded_finding(finding, reword))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Visit, "_wrap_finding", wrap_reworded)
        patch.setattr(instructions, "rows_of", partial(reworded_rows, reword))
        patch.setattr(fixes, "format_fixes", cache(instructions.format_fixes.__wrapped__))
        yield


def decided(finding: ReportedFinding) -> dict[str, object]:
    names = ("selector", "severity", "file", "place", "path", "fingerprint", "priority", "causes", "origins")
    names += ("excerpt", "ignorable_at", "suppressed", "edits", "needed_ignores")
    facts = {name: getattr(finding, name) for name in names}
    return facts | {"fix": [replace(way, text="") for way in finding.alternatives], "choices": len(choices_of(finding))}


def assert_same_decisions(check: Callable[[], Report]) -> Report:
    """Run the check with the original texts and with each rewording, and return the original report."""
    original = check()
    expected = list(map(decided, original.findings))
    for reword in (scrambled, baited):
        with rewording(reword):
            report = check()
            assert list(map(decided, report.findings)) == expected
        assert report.summary == original.summary
        for fail_on in ("error", "warning"):
            assert exit_code(report, fail_on) == exit_code(original, fail_on)
    return original


def layout(report: Report) -> dict[str, object]:
    """Return the questions, and for each format the file positions that each of its lines names."""
    result: dict[str, object] = {"questions": [question.path for question in choose_questions(report).questions]}
    for name in ("text", "full", "concise", "markdown"):
        lines = render(report, name, RenderOptions(columns=10_000)).splitlines()
        result[name] = [positions for line in lines if (positions := re.findall(r"\.yaml:(\d+)", line))]
    return result


def assert_same_layout(check: Callable[[], Report]) -> None:
    # A comment is cut at a size limit. This rewording keeps each text's length, but Markdown escapes more of it.
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("archlint.report.findings.markdown.ROOM_FOR_A_LIST", 20_000)
        expected = layout(check())
        with rewording(scrambled_around_names):
            assert layout(check()) == expected


def check_files(**options) -> Report:
    return report_for(today=TODAY, paths=("archlint.yaml",), tries_fixes=True, registry=REGISTRY, **options)


LIVE = {"archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"}
DEFAULT_LEASE = whole("""
services:
  mail:
    replicas: 2
    consumes: [{from: bus/jobs}]
    latency: {mean: 40s, p99: 50s}
    origins: {latency: estimated}
brokers: {bus: {technology: sqs, topics: {jobs: {}}}}
""")
AZURE_DATABASE = resource("azurerm_postgresql_flexible_server", 'name = "orders"; sku_name = var.wanted')


def local_module(body: str, default: str) -> dict[str, str]:
    return LIVE | {"main.tf": call("./modules/db"), "modules/db/main.tf": variable("wanted", default) + body}


LOCAL_MODULES = {
    **{name: local_module(*MODULES[name]) for name in ("count", "standby", "cache", "failover", "tasks")},
    **{f"null {name}": local_module(MODULES[name][0], "null") for name in ("standby", "backup", "cache")},
    "unrelated variable": local_module(AZURE_DATABASE, '"GP_Standard_D4s_v3"'),
}


def manifest(replicas: int, nodes: int) -> dict[str, str]:
    text = f"""
services:
  web: {{replicas: {replicas}, capacity: {{per_replica: 10/s}}, calls: [{{to: db, pool: 20}}]}}
datastores:
  db: {{nodes: {nodes}, backup: none, connections: {{max: 200}}}}
flows: {{buy: {{entry: web, peak: 30/s, slo: 99.9%}}}}
"""
    return {"archlint.yaml": whole(text)}


CHANGES = {
    "manifest": (manifest(replicas=6, nodes=3), manifest(replicas=2, nodes=1)),
    "module": (local_module(MODULES["standby"][0], "true"), LOCAL_MODULES["null standby"]),
    "chart": (LIVE | replicas(6), LIVE | replicas(1)),
}


def test_the_rewording_reaches_the_report() -> None:
    write(LOCAL_MODULES["unrelated variable"])
    with rewording(str.upper):
        finding = next(finding for finding in check_files().findings if finding.code == "LAW120")
    assert finding.message.isupper()
    assert finding.summary.isupper()
    assert finding.alternatives[0].text.isupper()
    assert "HIGH_AVAILABILITY" in finding.remedy


def test_an_estimate_against_a_default() -> None:
    report = assert_same_decisions(partial(lint, DEFAULT_LEASE, select=("PRM074",), registry=REGISTRY))
    assert [finding.severity.label for finding in report.findings] == ["info"]


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("code", sorted({case.code for case in all_cases() if case.fires}))
def test_the_fixtures_of_each_check(code: str) -> None:
    for case in all_cases():
        if case.code == code and case.fires:
            options = {"today": case.today, "profile": case.profile, "select": case.select, "registry": REGISTRY}
            assert assert_same_decisions(partial(lint, case.manifest.read_bytes(), **options)).findings


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ["payments-risky", "sock-shop"])
def test_a_whole_manifest(name: str) -> None:
    write({"archlint.yaml": (SYSTEMS / f"{name}.archlint.yaml").read_text(encoding="utf-8")})
    assert assert_same_decisions(check_files).findings
    assert_same_layout(check_files)


@pytest.mark.tier("ci")
def test_similar_findings_stay_folded() -> None:
    call = "{to: bank, access: write, timeout: 1s, retries: 2, idempotency: none}"
    services = "".join(f"  web{number}: {{replicas: 1, slo: 99.9%, calls: [{call}]}}\n" for number in range(12))
    write({"archlint.yaml": whole(f"services:\n{services}externals: {{bank: {{}}}}")})
    assert max(map(len, layout(check_files())["markdown"])) == 11
    assert_same_layout(check_files)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("module", LOCAL_MODULES)
def test_a_terraform_module(module: str) -> None:
    write(LOCAL_MODULES[module])
    assert any(finding.module_call for finding in assert_same_decisions(check_files).findings)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("is_harmful", [True, False], ids=["blocks", "passes"])
def test_the_gate(change: str, is_harmful: bool) -> None:
    safer, riskier = CHANGES[change]
    commit(safer if is_harmful else riskier)
    write(riskier if is_harmful else safer)
    report = assert_same_decisions(partial(check_files, new_since="HEAD"))
    assert exit_code(report, "warning") == int(is_harmful)
