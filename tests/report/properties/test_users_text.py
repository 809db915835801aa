"""An owner is the same, and is shown as typed, in each answer that names one."""

import json
import re

import pytest
import yaml
from markdown_it import MarkdownIt

from archlint.cli.main import main
from archlint.report import FORMATS
from tests.support.gate.repository import commit, write

pytestmark = pytest.mark.tier("ci")

TEXTS = [
    "R&D", "&amp; &#35; #quot;", '%%{init: {"theme": "dark"}}%% ops', "direction TB", "<b>x</b>", "`code`",
    "**bold** _it_ __x__", "~~old~~", "1. first", "2) second", "- dash", "+ plus", "# head", "---", "===", "a\\nb",
    "$$x^2$$", "[a](b)", "a|b;c", "Zahlung 💳 支付", ":smile:", "fa:fa-user",
]  # fmt: skip


@pytest.fixture
def answer(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(manifest, *arguments):
        text = yaml.safe_dump({"archlint": 1, "system": {"name": "shop"}, **manifest}, allow_unicode=True)
        (tmp_path / "archlint.yaml").write_text(text, encoding="utf-8")
        assert main(list(arguments)) == 0
        return capsys.readouterr().out

    return run


def test_mermaid_gets_entities_for_all_of_its_syntax(answer):
    services = {f"s{number}": {"owner": text} for number, text in enumerate(TEXTS)}
    labels = re.findall(r'subgraph g\d+\["(.*)"\]', answer({"services": services}, "graph", "--format", "mermaid"))
    assert sorted(re.sub(r"#(\d+);", lambda code: chr(int(code[1])), label) for label in labels) == sorted(TEXTS)
    for label in labels:
        assert not re.search(r'["%&<>`*#;:$\\\[|~]|direction\s|^[-+_]|^\d[.)] ', re.sub(r"#\d+;", "X", label))


@pytest.mark.parametrize(("calls", "is_noted"), [(500, False), (501, True)])
def test_a_graph_that_mermaid_refuses_has_a_note(answer, calls, is_noted):
    pairs = [(caller, target) for caller in range(33) for target in range(caller + 1, 33)][:calls]
    services = {f"s{one}": {"calls": [f"s{b}" for a, b in pairs if a == one]} for one in range(33)}
    assert ("--around" in answer({"services": services}, "graph", "--format", "mermaid")) == is_noted


def test_markdown_shows_the_text_also_at_the_start_of_a_line(answer):
    services = {f"s{number}": {"owner": text, "description": text} for number, text in enumerate(TEXTS)}
    pages = answer({"services": services}, "runbook", *(f"--of={name}" for name in services))
    tokens = MarkdownIt().enable(["table", "strikethrough"]).parse(pages)
    paragraphs = [token.children for token in tokens if token.type == "inline" and token.level == 3]
    shown = {part.content for parts in paragraphs for part in parts if part.type == "text"}
    for start in ("{}.", "Escalate to: {}."):
        assert [text for text in TEXTS if not any(line.startswith(start.format(text)) for line in shown)] == []


@pytest.mark.parametrize(("name", "team"), [("web", "shop"), ("night", "shop"), ("db", "data"), ("psp", "pay")])
def test_all_answers_name_the_same_team(answer, name, team):
    manifest = {
        "system": {"name": "shop", "owner": "shop"},
        "services": {"web": {"calls": ["db", "till"]}, "till": {"owner": "pay", "calls": ["psp"]}},
        "jobs": {"night": {"every": "1d", "calls": ["db"]}},
        "datastores": {"db": {"owner": "data"}},
        "externals": {"psp": {}},
    }
    assert f"Escalate to: {team}." in answer(manifest, "runbook", "--of", name)
    assert json.loads(answer(manifest, "impact", "--of", name, "--format", "json"))["call"] == [team]
    parts = json.loads(answer(manifest, "graph", "--format", "json"))["parts"]
    assert name == "psp" or [part["group"] for part in parts if part["name"] == name] == [team]


@pytest.mark.parametrize("format", ["dot", "mermaid", "svg", "json"])
def test_no_control_character_reaches_a_graph(answer, format):
    services = {"desk": {"owner": "blue\x1b[2J\r\x9b\u202eteam"}, "till": {"owner": "red"}}
    drawn = answer({"services": services}, "graph", "--format", format)
    assert "blue" in drawn
    assert not re.search(r"[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]", drawn)


RISKY = "archlint: 1\nsystem: {name: a}\nservices: {till: {calls: [{to: b, access: write, retries: 3}]}, b: {}}"
RUNS = [
    *(["check", "--format", format] for format in FORMATS if format != "github"),
    ["check", "--show-files"],
    ["check", "--from", "compose"],
    ["slo"],
    ["runbook"],
    ["baseline", "write"],
]


@pytest.mark.needs("names")
@pytest.mark.parametrize("name", ["::error::x.yaml", " ::error::x.yaml", "a\r::error::\n::error::##[error]x.yaml"])
@pytest.mark.parametrize("text", [RISKY, "archlint: 1\nservices: 3"], ids=["risky", "invalid"])
def test_no_file_name_is_a_command_of_a_runner(tmp_path, monkeypatch, capsys, name, text):
    monkeypatch.chdir(tmp_path)
    (tmp_path / name).write_text(text)
    for arguments in RUNS:
        main([*arguments, name])
    main(["check", name, "-o", "report.txt"])
    printed = "\n".join([*capsys.readouterr(), (tmp_path / "report.txt").read_text()])
    assert "x.yaml" in printed
    assert [line for line in printed.splitlines() if line.lstrip().startswith("::") or "##[" in line] == []


TEXT_BLOCKS = """\
archlint: 1
system: {name: museum}
flows:
  enter: {entry: gate, slo: 99.9%}
services:
  gate:
    replicas: 1
    owner: >
      front
      desk
    description: |
      Opens the
      turnstiles.
waivers:
  - check: LAW120
    path: services.gate
    owner: visitors
    until: 2027-03-15
    reason: |
      A server arrives after the winter

      break.
"""
GATE = "check --new-since HEAD --allow-new-ignores --format"


@pytest.mark.parametrize(
    ("command", "words"),
    [
        *((f"{GATE} {format}", "winter break.") for format in ("text", "full", "concise", "markdown")),
        ("check --show-accepted", "winter break."),
        ("report -o -", "winter break."),
        ("runbook --of gate", "Opens the turnstiles."),
        ("impact --of gate", "front desk"),
        ("graph --format svg", "gate"),
    ],
)
def test_a_text_block_is_shown_as_a_sentence(archlint, repository, command, words):
    commit({"archlint.yaml": TEXT_BLOCKS.replace("03-15", "02-01")})
    write({"archlint.yaml": TEXT_BLOCKS})
    shown = " ".join(archlint(*command.split(), "--today", "2027-01-01").out.split())
    assert words in shown
    assert not re.search(r"(break\.|turnstiles\.|desk )[.']|(break\.|turnstiles\.) \.|\w\.?\\+n", shown)


def test_json_keeps_the_line_breaks_of_a_text_block(archlint, repository):
    write({"archlint.yaml": TEXT_BLOCKS})
    assert "winter\\n\\nbreak.\\n" in archlint("check", "--format", "json", "--today", "2027-01-01").out
