"""A report on things that are named like secrets is the same as with neutral names."""

from types import SimpleNamespace

import pytest

from archlint.engine.reporting.building import _with_subject
from archlint.report.findings.excerpt import Sources
from archlint.testing import lint

MANIFEST = """\
archlint: 1
system: {name: library, description: "token: hunter2"}
flows:
  use-NAME: {entry: web, peak: 20/s, slo: 99.9%}
services:
  web: {replicas: 3, calls: [{to: NAME, access: read}]}
  NAME: {replicas: 1}
"""


def texts(name, manifest=MANIFEST):
    report = lint(manifest.replace("NAME", name), select=("PRM092", "LAW120"), profile="strict")
    assert {finding.code for finding in report.findings} == {"PRM092", "LAW120"}
    for finding in report.findings:
        yield from (finding.message, finding.summary, finding.assumes, finding.remedy)
        yield from (related.message for related in finding.related)
        yield from (row.text for row in finding.evidence)
        yield from (line for _, line in Sources(report.sources).around(finding))


@pytest.mark.parametrize("name", ["auth", "password", "api-key"])
def test_a_name_changes_nothing_else(name):
    neutral = "q" * len(name)
    assert list(texts(name)) == [text.replace(neutral, name) for text in texts(neutral)]


@pytest.mark.parametrize("field", ["owner: 'auth: hunter2'", "settings: {auth: hunter2}", "x-db: {auth: hunter2}"])
def test_a_secret_under_the_name_of_a_component_is_hidden(field):
    assert "hunter2" not in str(list(texts("auth", MANIFEST.replace("replicas: 1", f"replicas: 1, {field}"))))


def test_setting_a_whole_component_is_no_secret(archlint, tmp_path):
    file = tmp_path / "archlint.yaml"
    file.write_text(MANIFEST.replace("NAME", "auth"))
    result = archlint("check", file, "--select", "LAW120", "--set", "services.auth={settings: {auth: hunter2}}")
    assert "services.auth = {settings: {auth: ***}}" in result.out


@pytest.mark.parametrize(
    ("message", "label"),
    [("auth waits", ""), ("'auth' waits", ""), ("calls 'auth', twice", ""), ("'auth-db' waits", "auth: ")],
)
def test_a_related_note_names_its_subject_once(message, label):
    related = SimpleNamespace(at=SimpleNamespace(component=None, name="auth"), message=message)
    assert _with_subject(related) == label + message


def test_a_missing_path_is_no_secret(archlint):
    assert "***" not in archlint("check", "auth").err
    assert "hunter2" not in archlint("check", "auth: hunter2").err
