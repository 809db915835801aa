"""One package holds a company's policy, and the gate sees what a change disables."""

from __future__ import annotations

import json
import subprocess
import sys
import textwrap

import pytest

pytestmark = pytest.mark.tier("ci")

CHECKS = '''
from archlint.plugin import WARNING, Extension, FileFinding, Finding, Iterator, Resource, Service, Trait, check

PAGER = Extension("x-pager", {"type": "object"})


@check("ACM001", "no-rota", severity=WARNING, traits=(Trait.NOT_IGNORABLE,))
def no_rota(service: Service, analyses: object) -> Iterator[Finding]:
    """A pager has no rota."""
    if (pager := PAGER.of(service)) is None:
        text = f"who is paged for {service.name}?"
        yield Finding(at=service, unstated="x-pager", question=True, message=text, remedy="State its rota.")
    elif "rota" not in pager:
        yield Finding(at=service, field="x-pager.rota", message="no rota", summary="no rota", remedy="State it.")


@check("ACM002", "fixed-disk", severity=WARNING)
def fixed_disk(resource: Resource) -> Iterator[FileFinding]:
    """A disk does not grow."""
    if (grows := resource.get("settings").get("disk_autoresize")).flag() is False:
        yield FileFinding(at=grows.origin, message="fixed", summary="fixed", remedy="Let it grow.")
'''
RULE = """\
rules:
  - {code: CODE, name: NAME, select: Service, condition: instances.least >= 3, message: too few replicas}
"""
MANIFEST = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 2, x-pager: {rota: shop}}
"""
EXTEND = 'extend = "plugin:acme-policy"\n'
SETTINGS = 'rules = "rules.yaml"\nfail-on = "warning"\n'


class Team:
    def __init__(self, root, archlint):
        self.root = root
        self.archlint = archlint

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(textwrap.dedent(text), encoding="utf-8")

    def commit(self):
        for command in ("init -q", "add --all", "-c user.name=test -c user.email=test@example.org commit -qm old"):
            subprocess.run(["git", *command.split()], cwd=self.root, check=True)

    def check(self, *options):
        result = self.archlint("check", "--format", "json", *options)
        self.code = result.code
        self.report = json.loads(result.out)
        return [found for found in self.report["findings"] if not found["suppressed"] and found["severity"] != "info"]

    def gate(self, files):
        self.commit()
        self.write(files)
        return self.check("--new-since", "HEAD", "--allow-new-ignores")


@pytest.fixture
def team(tmp_path, archlint, monkeypatch):
    """A repository that extends the package. Its environment is inside it, and in no commit."""
    team = Team(tmp_path, archlint)
    team.write(
        {
            ".venv/acme_policy-1.2.dist-info/entry_points.txt": "[archlint.checks]\nacme = acme_policy\n",
            ".venv/acme_policy/__init__.py": CHECKS,
            ".venv/acme_policy/archlint.toml": SETTINGS,
            ".venv/acme_policy/rules.yaml": RULE.replace("CODE", "ACM101").replace("NAME", "few"),
            "own.yaml": RULE.replace("CODE", "OWN101").replace("NAME", "own-few"),
            ".gitignore": ".venv\n",
            "archlint.toml": EXTEND,
            "archlint.yaml": MANIFEST,
        }
    )
    monkeypatch.syspath_prepend(tmp_path / ".venv")
    monkeypatch.chdir(tmp_path)
    yield team
    sys.modules.pop("acme_policy", None)


def codes(findings):
    return sorted(finding["code"] for finding in findings)


def test_one_line_takes_the_rules_and_settings(team):
    assert codes(team.check()) == ["ACM101"]
    assert team.code == 1


def test_a_package_needs_no_check_in_python(team):
    team.write({".venv/acme_policy/__init__.py": ""})
    assert codes(team.check()) == ["ACM101"]


def test_lists_add_to_a_package_and_replace_those_of_a_file(team):
    team.write(
        {"base.toml": EXTEND + 'rules = "gone.yaml"\n', "archlint.toml": 'extend = "base.toml"\nrules = "own.yaml"'}
    )
    assert codes(team.check()) == ["ACM101", "OWN101"]


def test_select_adds_to_that_of_a_package(team):
    team.write({".venv/acme_policy/archlint.toml": SETTINGS + 'select = ["ACM"]\n'})
    team.write({"archlint.toml": EXTEND + 'rules = "own.yaml"\nselect = ["OWN"]\n'})
    assert codes(team.check()) == ["ACM101", "OWN101"]
    assert team.report["summary"]["checks"] == 4


def test_the_patterns_of_a_package_are_about_the_repository(team):
    team.write({".venv/acme_policy/archlint.toml": SETTINGS + 'exclude = ["/old"]\n', "old/archlint.yaml": "{["})
    team.write({"archlint.toml": EXTEND + 'exclude = ["/older"]\n', "older/archlint.yaml": "{["})
    assert codes(team.check()) == ["ACM101"]


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("plugin:json", "`json` is not installed"),
        ("plugin:acme-policy>=2", "but 1.2 is installed"),
        ("plugin:archlint", "doesn't include archlint.toml"),
        ("acme-policy", "write `plugin:acme-policy`"),
    ],
)
def test_only_an_installed_plugin_is_extended(team, name, message):
    team.write({"archlint.toml": f'extend = "{name}"\n'})
    result = team.archlint("check")
    assert result.code == 2
    assert message in result.err


def test_the_gate_uses_the_package_and_calls_it_unchanged(team):
    assert codes(team.gate({"archlint.yaml": MANIFEST + "  api: {replicas: 2, x-pager: {rota: a}}\n"})) == ["ACM101"]
    assert "notes" not in team.report


@pytest.mark.parametrize(
    "settings",
    [
        EXTEND + 'ignore = ["ACM001"]',
        EXTEND + 'ignore = ["ACM"]',
        EXTEND + 'select = ["LAW"]',
        EXTEND + 'severity = {no-rota = "info"}',
        EXTEND + 'per-file-ignores = {"*.yaml" = ["ACM001"]}',
        EXTEND + 'exclude = ["archlint.yaml"]',
        EXTEND + 'fail-on = "never"',
        "",
    ],
)
def test_a_required_check_is_not_switched_off_in_silence(team, settings):
    (finding,) = team.gate({"archlint.toml": settings})
    assert (finding["code"], finding["severity"], finding["file"]) == ("ACM001", "warning", "archlint.toml")
    assert "ignore[" not in finding["remedy"]
    assert team.code == 1
    assert team.report["since"]["switched_off"]


def test_only_a_waiver_accepts_that(team):
    ignored = MANIFEST + "# archlint: ignore[ACM001] we have no pager\n"
    assert "ACM001" in codes(team.gate({"archlint.toml": EXTEND + 'ignore = ["ACM001"]', "archlint.yaml": ignored}))
    team.write(
        {"archlint.yaml": MANIFEST + "waivers: [{check: ACM001, owner: sre, until: 2099-01-01, reason: agreed}]"}
    )
    assert team.check("--new-since", "HEAD", "--allow-new-ignores") == []


def test_what_an_adopted_package_sets_stops_nothing(team):
    settings = SETTINGS + 'ignore = ["ACM001"]\nchecks = {MAN020 = {least = 0.9}}\n'
    team.write({".venv/acme_policy/archlint.toml": settings, "archlint.toml": ""})
    assert team.gate({"archlint.toml": EXTEND}) == []
    assert team.report["since"]["switched_off"] == ["This change disables ACM001"]


def test_what_a_team_switches_off_while_it_adopts_a_package_is_stopped(team):
    team.write({"archlint.toml": ""})
    assert codes(team.gate({"archlint.toml": EXTEND + 'ignore = ["ACM001"]'})) == ["ACM001"]


@pytest.mark.parametrize(
    ("file", "old", "new", "sentence"),
    [
        ("archlint.toml", "rules =", 'ignore = ["LAW120", "ACM101"]\nrules =', "disables ACM101 and LAW120"),
        ("archlint.toml", "rules =", 'severity = {LAW120 = "info"}\nrules =', "downgrades LAW120 to info"),
        ("archlint.toml", "rules =", 'ignore = ["LIM190/spread"]\nrules =', "disables LIM190/spread"),
        ("archlint.toml", "rules =", "checks = {MAN020 = {least = 0.1}}\nrules =", "modifies the options of MAN020"),
        ("archlint.toml", "rules =", 'profile = "starter"\nrules =', "lowers `profile` from standard to starter"),
        ("archlint.toml", 'rules = "own.yaml"', "", "disables OWN101"),
        ("own.yaml", ">= 3", ">= 0", "modifies the rule OWN101"),
        ("own.yaml", "select:", "severity: info, select:", "downgrades OWN101 to info"),
        ("own.yaml", "select:", "default: false, select:", "disables OWN101"),
        ("own.yaml", "too few", "not enough", None),
        ("archlint.toml", "rules =", 'severity = {OWN101 = "error"}\nrules =', None),
    ],
)
def test_another_check_is_named_and_stops_nothing(team, file, old, new, sentence):
    team.write({"archlint.toml": EXTEND + 'rules = "own.yaml"\n'})
    assert team.gate({file: (team.root / file).read_text().replace(old, new)}) == []
    assert team.report["since"]["switched_off"] == ([f"This change {sentence}"] if sentence else [])
    for format in ("text", "markdown") if sentence else ():
        shown = team.archlint("check", "--new-since", "HEAD", "--format", format).out
        assert "this change relaxes the checks" in shown
        assert sentence.split()[-1] in shown


def test_a_dropped_plugin_that_is_not_installed_is_not_judged(team):
    team.write({"archlint.toml": 'extend = "plugin:other-policy"\n'})
    team.gate({"archlint.toml": ""})
    assert [file["file"] for file in team.report["since"]["files"] if file["status"] == "not-judged"] == [
        "archlint.toml"
    ]
    assert team.report["since"]["switched_off"] == ["This change no longer requires the plugin 'other-policy'"]


def test_a_plugin_that_is_extended_stays_required(team):
    team.write({"base.toml": EXTEND, "archlint.toml": 'extend = "base.toml"\nrequire-plugins = ["acme-policy"]\n'})
    assert team.gate({"archlint.toml": 'extend = "base.toml"\n'}) == []
    assert team.report["since"]["switched_off"] == []


def test_the_fix_of_a_required_check_advises_no_ignore(team):
    (finding,) = team.gate({"archlint.yaml": MANIFEST.replace("rota: shop", "team: shop")})
    assert (finding["code"], finding["remedy"]) == ("ACM001", "State it. Or revert the edit.")


def test_a_question_of_a_plugin_is_asked(team):
    team.write({"archlint.yaml": MANIFEST.replace(", x-pager: {rota: shop}", "")})
    assert "ACM001" not in codes(team.check())
    (question,) = (question for question in team.report["questions"] if "ACM001" in question["codes"])
    assert question["path"] == "services.web.x-pager"
    assert "Who is paged for web? State its rota.\n    services.web.x-pager\n" in team.archlint("check").out


def test_a_finding_on_a_block_stands_in_the_manifest(team):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nservices:\n  web:\n    x-pager: {team: shop}\n"
    team.write({"archlint.yaml": manifest, "compose.yaml": "services: {web: {image: 'shop/web:1'}}\n"})
    (finding,) = team.check("--select", "ACM001")
    assert (finding["file"], finding["line"]) == ("archlint.yaml", 6)


def test_get_reads_into_a_nested_block(team):
    resource = 'resource "google_sql_database_instance" "a" {\n  settings {\n    disk_autoresize = false\n  }\n}\n'
    team.write({"infra/main.tf": resource})
    (finding,) = team.check("--from", "auto", "infra", "--select", "ACM002")
    assert finding["line"] == 3
