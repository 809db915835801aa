"""`--fix` keeps an ignore comment attached to its finding, and prints every comment that it removes."""

import json
from pathlib import Path

import pytest

from archlint.cli.editing.requests import request_of_check
from archlint.cli.main import main
from archlint.editing.project import Project
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.testing import TODAY

pytestmark = pytest.mark.tier("ci")

FILE = Path("archlint.yaml")
HEAD = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 20/s, slo: 99.9%}
externals: {audit: {}, books: {}}
services:
  web:
    replicas: 3
    calls:
"""
REASON = "Finance removes duplicates, until 2030-01-01"
IGNORE = f"# archlint: ignore[PRM070] {REASON}"
FIELDS = "        access: write\n        retries: 2\n"
BLOCK = f"      {IGNORE}\n      - to: audit\n{FIELDS}"
ANSWER = "services.web.calls[audit].idempotency: none\n"
MOVED = f"      - to: audit\n{FIELDS}        {IGNORE}\n        idempotency: none\n"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path(".git").mkdir()


def fixed(text, *options):
    FILE.write_bytes(text.encode())
    main(["check", "--fix", *options])
    return FILE.read_bytes().decode()


def reasons(code="PRM070"):
    """Return the reason that suppresses the finding of each call, or None."""
    findings = [finding for finding in run(Request(TODAY)).findings if finding.code == code]
    return {found.path.split("[")[1].split("]")[0]: found.suppressed and found.suppressed.reason for found in findings}


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("call", [BLOCK, f"      - to: audit  {IGNORE}\n{FIELDS}"])
def test_an_ignore_follows_its_finding(call, newline, capsys):
    after = fixed((HEAD + call + ANSWER).replace("\n", newline))
    assert after == (HEAD + MOVED).replace("\n", newline)
    assert REASON in capsys.readouterr().err
    assert fixed(after) == after


def test_only_the_code_whose_finding_moved_follows():
    after = fixed(f"{HEAD}      - to: audit  # ours {IGNORE.replace('[', '[LAW120, ')}\n{FIELDS}{ANSWER}")
    assert f"- to: audit  # ours # archlint: ignore[LAW120] {REASON}\n" in after
    assert reasons() == reasons("LAW120") == {"audit": REASON}


def test_an_ignore_follows_into_a_wrapped_flow_mapping():
    call = f"      {IGNORE}\n      - {{to: audit, access: write, retries: 2,{' ' * 50}timeout: 1s}}\n"
    assert fixed(HEAD + call + ANSWER).count(IGNORE) == 1
    assert reasons() == {"audit": REASON}


@pytest.mark.parametrize("layout", ["      {ignore}\n      {calls}\n", "      {calls}  {ignore}\n"])
@pytest.mark.parametrize("calls", ["[books, %s]", "[%s, books]"])
def test_an_ignore_does_not_spread_to_a_new_finding_on_its_line(calls, layout):
    own = layout.format(ignore=IGNORE, calls=calls % "{to: audit, access: write, retries: 2}")
    after = fixed(f"{HEAD}{own}services.web.calls[books].access: write\nservices.web.calls[books].retries: 2\n")
    assert reasons() == {"audit": REASON, "books": None}
    assert fixed(after) == after


@pytest.mark.parametrize("bad", ["services.web.capacity: lots\n", "asdf\n"])
def test_a_skipped_line_does_not_detach_an_ignore(bad):
    assert fixed(HEAD + BLOCK + ANSWER + bad) == HEAD + MOVED + bad


def test_an_answer_with_an_unknown_name_does_not_detach_an_ignore():
    after = fixed(f"{HEAD}{BLOCK}{ANSWER}services.web.calls: [ledger]\n")
    fixed(after.replace("ledger", "books"))
    assert reasons() == {"audit": REASON}


def test_an_ignore_above_an_answer_moves_with_it():
    fixed(f"{HEAD}      - to: audit\n{FIELDS}    {IGNORE}\n    {ANSWER}")
    assert reasons() == {"audit": REASON}


def test_each_manifest_keeps_its_own_ignores():
    other = Path("other.archlint.yaml")
    other.write_text((HEAD + BLOCK + ANSWER).replace("shop", "other"))
    Path("broken.archlint.yaml").write_text("archlint: 1\nsystem: [\n")
    assert fixed(HEAD + BLOCK) == HEAD + BLOCK
    assert other.read_text() == (HEAD + MOVED).replace("shop", "other")


def test_a_live_manifest():
    Path("compose.yaml").write_text("services:\n  web: {image: shop/web:1}\n")
    head = "from: auto\n" + HEAD.replace("    replicas: 3\n", "")
    after = fixed(head + BLOCK + ANSWER)
    assert reasons() == {"audit": REASON}
    assert fixed(after) == after


def test_the_editor_moves_the_ignore_too(tmp_path):
    FILE.write_bytes((HEAD + BLOCK + ANSWER).encode())
    (fix,) = Project(request_of_check((str(tmp_path),))).fixes
    assert fix.edit.text == HEAD + MOVED


def test_an_ignore_stays_if_a_corrected_typo_may_have_moved_its_finding(capsys):
    assert fixed(f"{HEAD}{BLOCK}        idempotncy: none\n") == f"{HEAD}{BLOCK}        idempotency: none\n"
    assert "archlint.yaml:14" in capsys.readouterr().err
    assert reasons() == {"audit": None}


@pytest.mark.parametrize("options", [("--format", "json", "--quiet"), ("--format", "sarif")])
def test_the_ignore_of_a_resolved_finding_is_removed_and_printed(options, capsys):
    assert IGNORE not in fixed(HEAD + BLOCK + ANSWER.replace("none", "natural"), *options)
    output = capsys.readouterr()
    assert IGNORE in output.err
    assert json.loads(output.out)


def test_an_ignore_in_a_deployment_file_is_copied_and_a_removed_copy_is_printed(capsys):
    web = "image: shop/web:1\n    deploy: {replicas: 2}\n    environment:\n      DATABASE_URL: postgres://db/shop"
    compose = f"services:\n  web:\n    {web}  {IGNORE}\n  db: {{image: postgres:16}}\n"
    Path("compose.yaml").write_text(compose)
    copy = "replicas: 2  # from compose.yaml:4"
    own = "archlint: 1\nfrom: auto\nsystem: {name: shop}\ndefaults: {call: {access: write, retries: 2}}\n"
    FILE.write_text(own)
    assert reasons() == {"db": REASON}
    after = fixed(f"{own}services:\n  web:\n    {copy}\n{ANSWER.replace('audit', 'db')}")
    assert reasons() == {"db": REASON}
    assert IGNORE in after
    assert copy in capsys.readouterr().err
    assert Path("compose.yaml").read_text() == compose
    assert fixed(after) == after


@pytest.mark.parametrize("options", [("--select", "LAW"), ("--ignore", "PRM070")])
def test_an_ignore_follows_the_finding_of_a_check_that_is_left_out(options):
    assert fixed(HEAD + BLOCK + ANSWER, *options) == HEAD + MOVED


def test_a_number_that_must_be_text_stays_as_typed_until_it_is_quoted(capsys):
    text = HEAD + BLOCK + "services.web.api: {version: 1.10}\n"
    assert fixed(text) == text
    assert "in quotes" in capsys.readouterr().out
    assert "    api: {version: '1.10'}\n" in fixed(text.replace("1.10", "'1.10'"))
