"""`--output` of every command, in every format, keeps a user's file. The cases come from the command line's options."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

import click
import pytest
import yaml
from jsonschema import Draft202012Validator

from archlint.cli.main import group
from archlint.cli.overwrite_guard.marks import mark_of, marked
from archlint.cli.schema import KINDS
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, calls: [db]}
datastores:
  db: {technology: postgresql, nodes: 2, failover: {automatic: true, time: 20s}}
flows:
  buy: {entry: web, peak: 10/s, slo: 99.9%}
"""
INPUTS = {
    "archlint.yaml": SHOP,
    "compose.yaml": "services: {web: {image: nginx}}\n",
    "requirements.yaml": "peak: 5/s\n",
    ".archlint-baseline.json": '{"version": 1, "findings": []}\n',
}
BY_HAND = "# Gebühr\ngroups:\n- name: ours\n  rules: [{alert: DiskFull, expr: disk_free < 1}]\n"
FINDINGS_REPORTS = ("check", "gate")
"""These replace the file that `-o` names: see tests/cli/test_reports.py."""
ARGUMENTS = {
    "impact": "--down db",
    "design": "requirements.yaml",
    "explain": "LAW020",
    "import": "compose compose.yaml",
    "drift": "archlint.yaml --against compose compose.yaml",
}
FORMATS_WITHOUT_OPTION = {"report": "html", "schema": "json", "export": "yaml"}
ENDINGS = {"openslo": "yaml", "prometheus": "yaml", "markdown": "md", "mermaid": "mmd", "text": "txt", "full": "txt"}
SAVED_FORMS = {
    "BOM": lambda text: text.encode("utf-8-sig"),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "UTF-16": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "no final newline": lambda text: text.rstrip().encode(),
}


@dataclass(frozen=True)
class Writer:
    """A command line, the value of its `-o`, and a file that it writes there."""

    words: tuple[str, ...]
    output: str
    file: Path

    def __str__(self) -> str:
        return " ".join(self.words)

    @property
    def command(self) -> tuple[str, ...]:
        return (*self.words, "-o", self.output)


def writer_of(name, format, format_words=()):
    words = (*name.split(), *ARGUMENTS.get(name, "").split(), *format_words)
    if (name, format) == ("runbook", "markdown"):
        return Writer(words, "pages", Path("pages/alerts.yaml"))
    is_manifest = name == "design" or (name, format) == ("import", "text")
    file = f"out.{'yaml' if is_manifest else ENDINGS.get(format, format)}"
    return Writer(words, file, Path(file))


def writers_in(commands, prefix=""):
    for name in commands.list_commands(None):
        command = commands.get_command(None, name)
        options = {flag: parameter for parameter in command.params for flag in parameter.opts}
        if isinstance(command, click.Group):
            yield from writers_in(command, f"{name} ")
        elif "--output" not in options or prefix + name in FINDINGS_REPORTS:
            continue
        elif "--format" in options:
            for format in options["--format"].type.choices:
                yield writer_of(prefix + name, format, ("--format", format))
        else:
            yield writer_of(name, FORMATS_WITHOUT_OPTION[name])


WRITERS = list(writers_in(group))
every_writer = pytest.mark.parametrize("writer", WRITERS, ids=str)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("ARCHLINT_CONFIG", raising=False)
    (tmp_path / ".git").mkdir()
    (tmp_path / "pages").mkdir()
    for name, text in INPUTS.items():
        Path(name).write_text(text)


def files():
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


def write(archlint, writer, *options):
    """Run a command that must succeed, and return the text of its file."""
    result = archlint(*writer.command, *options)
    assert result.code in (0, 1), result.err
    text = writer.file.read_text(encoding="utf-8")
    assert mark_of(text).is_intact
    return text


def assert_refused(archlint, command, reason):
    before = files()
    result = archlint(*command)
    assert result.code == 2
    assert f"{reason}. Choose another path, or overwrite it with --force" in result.err
    assert files() == before


def change_inputs():
    Path("archlint.yaml").write_text(SHOP.replace("99.9%", "99.5%").replace("web", "front"))
    Path("compose.yaml").write_text(INPUTS["compose.yaml"].replace("web", "www"))
    Path("requirements.yaml").write_text("peak: 7/s\n")


@every_writer
def test_a_hand_written_file_is_only_replaced_with_force(writer, archlint):
    writer.file.write_bytes(BY_HAND.encode())
    assert_refused(archlint, writer.command, "may have been written by hand")
    assert "DiskFull" not in write(archlint, writer, "--force")


@every_writer
def test_own_output_is_replaced_until_somebody_edits_it(writer, archlint):
    writer.file.touch()
    first = write(archlint, writer)
    writer.file.write_bytes(first.replace("\n", "\r\n").encode())
    change_inputs()
    second = write(archlint, writer)
    assert b"\r" not in writer.file.read_bytes()
    for edited in (second + "# mine\n", second.replace("\n", " x\n", 1)):
        writer.file.write_bytes(edited.encode())
        assert_refused(archlint, writer.command, "was edited after archlint wrote it")


@every_writer
def test_a_failed_run_leaves_the_file(writer, archlint):
    writer.file.write_bytes(BY_HAND.encode())
    assert archlint(*writer.command, "--force", "--no-such-option").code == 2
    for name in INPUTS:
        Path(name).write_text("[")
    Path("archlint.toml").write_text("[")
    archlint(*writer.command)
    assert writer.file.read_bytes() == BY_HAND.encode()


def test_a_failed_run_leaves_generated_alert_rules(archlint):
    writer = writer_of("slo", "prometheus", ("--format", "prometheus"))
    rules = write(archlint, writer)
    Path("archlint.yaml").write_text("[")
    assert archlint(*writer.command).code != 0
    assert writer.file.read_text(encoding="utf-8") == rules


@pytest.mark.parametrize("writer", [writer for writer in WRITERS if writer.file.suffix == ".json"], ids=str)
def test_json_stays_valid_and_gains_only_the_mark(writer, archlint):
    printed = json.loads(archlint(*writer.words).out)
    Path(".archlint-baseline.json").write_text(INPUTS[".archlint-baseline.json"])
    document = json.loads(write(archlint, writer))
    if writer.words[0] in ("impact", "slo", "headroom", "cost", "graph"):
        Draft202012Validator(json.loads((ROOT / "schemas/answers.schema.json").read_bytes())).validate(document)
    del document["$comment" if writer.words[0] == "schema" else "x-archlint"]
    assert document == printed


@pytest.mark.parametrize("kind", KINDS)
def test_each_schema_is_marked(kind, archlint):
    write(archlint, Writer(("schema", kind), "out.json", Path("out.json")))


@pytest.mark.parametrize(
    ("format", "parse"),
    [
        ("slo --format prometheus", lambda text: list(yaml.safe_load_all(text))),
        ("slo --format openslo", lambda text: list(yaml.safe_load_all(text))),
        ("export", yaml.safe_load),
        ("graph --format svg", ElementTree.canonicalize),
        ("impact --down db --format svg", ElementTree.canonicalize),
        ("graph --format mermaid", lambda text: re.sub(r"(?m)^%% .*\n", "", text)),
        ("graph --format dot", lambda text: re.sub(r"(?m)^// .*\n", "", text)),
        ("report", lambda text: re.sub(r"(?m)^<!-- .* -->\n", "", text).partition("<body>")[2]),
    ],
)
def test_the_mark_is_a_comment_and_not_on_standard_output(format, parse, archlint):
    printed = archlint(*format.split()).out
    assert mark_of(printed) is None
    assert parse(write(archlint, Writer(tuple(format.split()), "out", Path("out")))) == parse(printed)


@pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool")
def test_promtool_accepts_marked_rules(archlint):
    archlint("slo", "--format", "prometheus", "-o", "rules.yaml")
    subprocess.run(["promtool", "check", "rules", "rules.yaml"], check=True, capture_output=True)


@pytest.mark.parametrize("form", SAVED_FORMS)
@pytest.mark.parametrize("name", ["slo --format prometheus", "graph --format json", "export"])
def test_saving_in_another_form_is_no_edit(name, form, archlint):
    writer = Writer(tuple(name.split()), "out.yaml", Path("out.yaml"))
    text = write(archlint, writer)
    change_inputs()
    writer.file.write_bytes(SAVED_FORMS[form](text + "# mine\n"))
    assert_refused(archlint, writer.command, "was edited after archlint wrote it")
    writer.file.write_bytes(SAVED_FORMS[form](text))
    assert "front" in write(archlint, writer)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-32", "latin-1"])
@pytest.mark.parametrize("name", ["slo --format prometheus", "graph --format json", "report", "export"])
def test_a_hand_written_file_is_kept_in_any_encoding(name, encoding, archlint):
    Path("out.yaml").write_bytes(BY_HAND.encode(encoding))
    assert_refused(archlint, (*name.split(), "-o", "out.yaml"), "may have been written by hand")


@pytest.mark.parametrize("writer", [writer for writer in WRITERS if writer.words[0] != "design"], ids=str)
def test_redirected_output_is_replaced_only_in_formats_that_people_do_not_edit(writer, archlint):
    printed = archlint(*writer.words).out
    if writer.file.suffix in (".json", ".html") or writer.words[0] == "export":
        writer.file.write_bytes(printed.encode())
        change_inputs()
        write(archlint, writer)
    else:
        writer.file.write_bytes(f"# edited\n{printed}".encode())
        assert_refused(archlint, writer.command, "may have been written by hand")


def test_redirected_output_that_is_still_current_is_replaced(archlint):
    writer = writer_of("slo", "prometheus", ("--format", "prometheus"))
    writer.file.write_bytes(archlint(*writer.words).out.encode())
    write(archlint, writer)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("headroom --format json", '{"version": 1}'),
        ("headroom --format json", "{}"),
        ("headroom --format json", "[1]"),
        ("headroom --format json", '{"version": 1, "kind": "headroom", "tool": {}, "notes": "ask Ann"}'),
        ("schema", '{"$schema": "https://json-schema.org/draft/2020-12/schema", "$id": "urn:ours", "title": "ours"}'),
        ("report", '<!doctype html>\n<html lang="en"><head><title>shop: architecture review</title></head></html>'),
    ],
)
def test_similar_json_and_html_is_kept(name, text, archlint):
    Path("out").write_text(text)
    assert_refused(archlint, (*name.split(), "-o", "out"), "may have been written by hand")


def test_json_that_a_script_edited_is_kept(archlint):
    writer = writer_of("headroom", "json", ("--format", "json"))
    document = json.loads(write(archlint, writer))
    writer.file.write_text(json.dumps(document | {"assumptions": ["ours"]}))
    assert_refused(archlint, writer.command, "may have been written by hand")


def test_a_page_that_embeds_a_diagram_is_kept(archlint):
    writer = Writer(("graph", "--format", "mermaid"), "ARCHITECTURE.md", Path("ARCHITECTURE.md"))
    writer.file.write_text(f"# Shop\n\n```mermaid\n{write(archlint, writer)}```\n", encoding="utf-8")
    assert_refused(archlint, writer.command, "was edited after archlint wrote it")


def test_answers_share_a_file_but_replace_no_runbook_page(archlint):
    assert [archlint(name, "-o", "out.txt").code for name in ("slo", "headroom", "cost")] == [0, 0, 0]
    archlint("runbook", "--format", "json", "-o", "pages/all.json")
    assert "all.json" not in archlint("runbook", "-o", "pages").err
    assert_refused(archlint, ("slo", "-o", "pages/alerts.yaml"), "may have been written by hand")


def test_an_export_of_another_system_is_kept(archlint):
    archlint("export", "-o", "out.yaml")
    Path("archlint.yaml").write_text(SHOP.replace("shop", "blog"))
    assert_refused(archlint, ("export", "-o", "out.yaml"), "is an export of 'shop'")


def test_force_replaces_openslo_documents_but_no_deployment_file(archlint):
    command = ("slo", "--format", "openslo", "-o", "slos.yaml")
    openslo = "apiVersion: openslo/v1\nkind: SLO\nmetadata: {name: ours}\n"
    Path("slos.yaml").write_text(f"{openslo}---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\n")
    assert "it is an input to this run" in archlint(*command, "--force").err
    Path("slos.yaml").write_text(openslo)
    assert_refused(archlint, command, "may have been written by hand")
    assert archlint(*command, "--force").code == 0


def test_a_refusal_comes_before_other_files_are_written(archlint):
    Path("notes.md").write_text("# Notes\n")
    assert_refused(archlint, ("obligations", "--write", "proofs", "-o", "notes.md"), "may have been written by hand")


def test_the_schema_of_init_is_replaced_until_somebody_edits_it(archlint):
    Path("new").mkdir()
    assert archlint("init", "new").code == 0
    writer = Writer(("schema", "--draft", "7"), "new/archlint.schema.json", Path("new/archlint.schema.json"))
    original = writer.file.read_text(encoding="utf-8")
    assert write(archlint, writer) == original
    writer.file.write_text(original.replace('"object"', '"array"'), encoding="utf-8")
    assert_refused(archlint, writer.command, "was edited after archlint wrote it")


def test_a_step_summary_keeps_its_other_parts(archlint, monkeypatch, tmp_path_factory):
    summary = tmp_path_factory.mktemp("runner") / "summary"
    summary.write_text("## Capacity\n")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(summary))
    assert [archlint(name, "-o", summary).code for name in ("slo", "headroom")] == [0, 0]
    assert summary.read_text(encoding="utf-8") == "## Capacity\n" + archlint("slo").out + archlint("headroom").out


@pytest.mark.skipif(not os.path.exists("/dev/stdout"), reason="needs /dev/stdout")
def test_a_stream_gets_no_mark(archlint):
    words = ("graph", "--format", "mermaid")
    piped = subprocess.check_output([sys.executable, "-m", "archlint", *words, "-o", "/dev/stdout"], encoding="utf-8")
    assert piped == archlint(*words).out


def test_a_name_that_is_not_valid_unicode_is_no_edit():
    assert mark_of(marked("caf\udce9 →\n", "slo", "text").encode().decode()).is_intact
