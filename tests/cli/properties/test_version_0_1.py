"""What version 0.1 accepted is still accepted, and each key that it wrote is still written.

The folder `version_0.1` was recorded with that version, which accepts all of it.
"""

import json
from pathlib import Path

import click
import pytest
import yaml

from archlint.cli.main import group
from archlint.manifest.text.reader import read
from archlint.manifest.validation import validate

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[3]
RECORDED = Path(__file__).with_name("version_0.1")
HEAD = {"archlint": 1, "system": {"name": "shop"}}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    """Of a user, with each file that the recorded commands name."""
    for name in ("manifest.yaml", "compose.yaml", "rules.yaml"):
        (tmp_path / name).write_text((RECORDED / name).read_text("utf-8"), "utf-8")
    (tmp_path / "FILE").touch()
    (tmp_path / "technologies").mkdir()
    (tmp_path / "baseline.json").write_text(BASELINE, "utf-8")
    monkeypatch.chdir(tmp_path)
    return tmp_path


BASELINE = """\
{"version": 1, "findings": [
  {"fingerprint": "v1:8e470aaa9f683e14", "code": "LAW121", "system": "shop", "route": "services.web.zones",
   "exposure": null, "severity": "info", "reason": null}]}
"""


def parsed(line):
    """The command of a line with its options converted, as click calls it; an error says what is not accepted."""
    command = group
    arguments = line.split()
    context = click.Context(group, info_name="archlint")
    while isinstance(command, click.Group):
        name, command, arguments = command.resolve_command(context, arguments)
        context = command.make_context(name, list(arguments), parent=context)
        arguments = [*context._protected_args, *context.args]
    return command


def test_each_command_and_option_is_accepted():
    refused = {}
    for line in (RECORDED / "commands.txt").read_text("utf-8").splitlines():
        try:
            assert parsed(line).callback is not None
        except click.ClickException as error:
            refused[line] = error.format_message()
    assert refused == {}


def test_each_field_of_a_manifest_is_accepted():
    refused = {}
    for line in (RECORDED / "fields.txt").read_text("utf-8").splitlines():
        text = json.dumps(HEAD | yaml.safe_load(f"{{{line}}}"))
        manifest, problems = validate(read(text.encode(), "archlint.yaml"))
        if manifest is None or problems:
            refused[line] = [problem.message for problem in problems]
    assert refused == {}


def test_each_key_of_a_configuration_and_of_a_rule_file_is_accepted(archlint, folder):
    text = (RECORDED / "configuration.toml").read_text("utf-8")
    (folder / "archlint.toml").write_text(text, "utf-8")
    (folder / "base.toml").write_text('profile = "starter"\n', "utf-8")
    run = archlint("check", "manifest.yaml")
    assert (run.code, run.err) == (0, "")
    report = json.loads((folder / "report.json").read_text("utf-8"))
    assert "ACM101" in {finding["code"] for finding in report["findings"]}


def test_the_action_takes_each_input_and_each_hook_is_there():
    action = yaml.safe_load((ROOT / "action.yml").read_text("utf-8"))
    hooks = yaml.safe_load((ROOT / ".pre-commit-hooks.yaml").read_text("utf-8"))
    assert action["inputs"].keys() >= {"args", "plugins", "sarif", "working-directory"}
    assert not [name for name, given in action["inputs"].items() if given.get("required")]
    assert {hook["id"] for hook in hooks} >= {"archlint", "archlint-files", "archlint-drift"}


def written(value, at="-"):
    """The keys of each object, by the path to it."""
    if isinstance(value, dict):
        yield at, set(value)
        for key, inner in value.items():
            yield from written(inner, key if at == "-" else f"{at}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from written(inner, "[]" if at == "-" else f"{at}[]")


def recorded_keys():
    """Each command with the keys that it wrote."""
    found = {}
    for line in (RECORDED / "keys.txt").read_text("utf-8").splitlines():
        if line.startswith("archlint "):
            keys = found.setdefault(line.removeprefix("archlint "), {})
        else:
            at, _, names = line.strip().rpartition(": ")
            keys[at] = set(names.split(", "))
    return found


@pytest.mark.parametrize(("line", "keys"), recorded_keys().items())
def test_each_key_of_a_machine_format_is_written(archlint, monkeypatch, line, keys):
    monkeypatch.setenv("ARCHLINT_TODAY", "2026-11-20")
    found = {}
    for at, names in written(json.loads(archlint(*line.split()).out)):
        found.setdefault(at, set()).update(names)
    assert {at: missing for at, names in keys.items() if (missing := names - found.get(at, set()))} == {}


PACKED = """\
releases:
  - name: sql
    chart: https://charts.example/mariadb-10.5.0.tgz
    values: [{image: {repository: bitnami/mariadb, tag: 10.5.15}, primary: {resources: {limits: {memory: 1Gi}}}}]
  - name: search
    chart: https://charts.example/elasticsearch-19.10.2.tgz
    values: [{image: {repository: bitnami/elasticsearch, tag: 7.10.2}, master: {replicaCount: 3},
      data: {replicaCount: 2}}]
"""
BY_VALUES = {"search-data": "5bf9c39484e61a0f", "search-master": "2b370731cf2456d9", "sql": "0f1c66d108d3e139"}
"""The entries that version 0.1 wrote: it did not know a chart by the address of its archive."""


@pytest.mark.parametrize(("release", "code"), [("sql", 0), ("sql-2", 1)])
def test_a_baseline_matches_a_release_under_its_former_names(archlint, tmp_path, monkeypatch, release, code):
    monkeypatch.chdir(tmp_path)
    entry = {"code": "OPS103", "system": "shop", "exposure": None, "severity": "warning", "reason": None}
    entries = [
        entry | {"fingerprint": f"v1:{mark}", "route": f"datastores.{name}.technology"}
        for name, mark in BY_VALUES.items()
    ]
    Path(".archlint-baseline.json").write_text(json.dumps({"version": 1, "findings": entries}))
    Path("helmfile.yaml").write_text(PACKED.replace("name: sql", f"name: {release}"))
    assert archlint("baseline", "check", "--from", "auto", ".", "--select", "OPS103").code == code
