"""Messages, pages, docstrings, comments and names avoid retired words. Each is listed with what to write instead."""

from __future__ import annotations

import ast
import io
import re
import tokenize
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import click
import pytest

from archlint.checks.index import MODULES
from archlint.cli.main import group
from archlint.common.name_words import words_of_name
from archlint.engine.registration import registry_of
from archlint.report.findings.code_notes import _CHANGE_TEMPLATES

pytestmark = pytest.mark.tier("lint")

ROOT = Path(__file__).resolve().parent.parent

RETIRED = {
    "held against": "compared with",
    "dearest": "most expensive",
    "gravest": "most severe",
    "most wanted": "hottest",
    "stops the flow": "takes down the 'name' flow",
    "same for every try": "idempotency key",
    "does harm": "is harmful",
    "else state": "if not, set",
    "state (that|it) as": "set, declare",
    "states no": "doesn't set",
    "cannot be shown safe": "can't be verified",
    "take the edits? back": "revert",
    "worth stating": "missing information",
    "full first": "first bottleneck",
    "older commit": "base commit",
    "says why": "for details",
}
NOT_NAMES = {"patience", "conduct", "Held", "Knob", "Judged"}
RETIRED_IN_CODE = {
    r"walls?(?![- ](clock|time))": "limit, bottleneck",
    r"(old|new)(er)? sides?": "base, head",
    r"(un)?judg(e[sd]?|ing)": "check, unchecked",
    r"promis(e[sd]?|ing)": "SLO, guarantee",
    r"figures?(?!\.md)": "value",
    r"(?<!hash )(?<!replication )slots?": "workers, concurrency",
    r"(a|each|one|every|first|last|per|next|all|of|the) tr(y|ies)": "attempt",
    r"(?<!connection )refus(e[sd]?|ing|als?)(?! connection)": "reject",
    r"(un)?stated": "set, declared",
}
RETIRED_IN_NAMES = re.compile(r"walls?|(un)?judge[sd]?|promise[sd]?|figures?|slots|tries|refuse[sd]?|older|newer")
WITH_STANDARD_NAMES = ("queries", "report", "gate")

SOURCES = sorted(path for folder in ("archlint", "checks", "tools") for path in (ROOT / folder).rglob("*.py"))
READMES = [ROOT / folder / "README.md" for folder in (".", "fixtures", "lab")]
PAGES = [*READMES, ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/**/*.md"))]
KNOWLEDGE = ROOT / "archlint" / "knowledge"
DATA = sorted([*KNOWLEDGE.rglob("*.yaml"), *KNOWLEDGE.glob("*.tsv"), *(ROOT / "schemas").glob("*.json")])


def badly_said(text: str) -> list[str]:
    """Return each retired phrase in the text with its context, except in keys and backticks."""
    text = re.sub(r"`[^`\n]{1,60}`|\"\w+\"(?=\s*[:,\]])", "X", text)
    text = re.sub(r"\s+", " ", text)
    matches = re.finditer(rf"\b({'|'.join(RETIRED)})\b", text.lower())
    return [text[max(0, match.start() - 40) : match.end() + 30] for match in matches]


def sentences_of(tree: ast.Module) -> Iterator[str]:
    """Texts as a reader gets them: with a space in them, f-strings joined, docstrings and comments left out."""
    waiting: list[object] = [tree]
    for node in waiting:
        if isinstance(node, ast.JoinedStr):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "X" for part in node.values)
            waiting += [part.value for part in node.values if isinstance(part, ast.FormattedValue)]
        elif isinstance(node, ast.Constant):
            if isinstance(node.value, str):
                yield node.value
        elif isinstance(node, list):
            waiting += node
        elif isinstance(node, ast.AST) and not isinstance(node, ast.Name) and not is_docstring(node):
            waiting += [getattr(node, field) for field in node._fields]


def is_docstring(node: ast.AST) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


def names_of(tree: ast.Module) -> Iterator[str]:
    """What a module calls its functions, classes, arguments and variables."""
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            yield node.name
        elif isinstance(node, ast.arg):
            yield node.arg
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            yield node.id


def is_check(node: ast.AST) -> bool:
    decorators = node.decorator_list if isinstance(node, ast.FunctionDef) else []
    return any(ast.unparse(decorator).startswith("check(") for decorator in decorators)


def retired_words_in_code(source: str) -> list[str]:
    """Return the retired words in comments and docstrings, outside backticks. A check's page follows `RETIRED`."""
    nodes = list(ast.walk(ast.parse(source)))
    pages = {node.body[0] for node in nodes if is_check(node)}
    texts = [str(node.value.value) for node in nodes if is_docstring(node) and node not in pages]
    tokens = tokenize.generate_tokens(io.StringIO(source).readline)
    texts += [token.string for token in tokens if token.type == tokenize.COMMENT]
    prose = " | ".join(re.sub("`[^`]*`", "X", " ".join(text.split())) for text in texts)
    return [match[0] for match in re.finditer(rf"\b({'|'.join(RETIRED_IN_CODE)})\b", prose.lower())]


def commands(path: str, command: click.Command, context: click.Context) -> Iterator[tuple[str, str]]:
    yield path, command.get_help(context)
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            inner = command.get_command(context, name)
            assert inner is not None
            yield from commands(f"{path} {name}", inner, click.Context(inner, info_name=name, parent=context))


def test_messages_remedies_and_descriptions_use_plain_words() -> None:
    trees = ((path, ast.parse(path.read_text("utf-8"))) for path in SOURCES)
    found = {
        str(path.relative_to(ROOT)): said
        for path, tree in trees
        if (said := [row for text in sentences_of(tree) if " " in text for row in badly_said(text)])
    }
    assert found == {}


def test_ordinary_english_is_allowed() -> None:
    assert badly_said("'db' lacks a backup, so you can't undo a delete") == []
    assert badly_said("db states no backup") == ["db states no backup"]


@pytest.mark.parametrize("path", [*PAGES, *DATA], ids=lambda path: path.name)
def test_pages_knowledge_and_schemas_use_plain_words(path: Path) -> None:
    assert badly_said(path.read_text("utf-8")) == []


def test_the_pages_of_checks_use_plain_words() -> None:
    checks = registry_of(*map(import_module, MODULES)).checks
    texts = {check.code: f"{check.name.replace('-', ' ')}\n{check.function.__doc__}" for check in checks}
    assert {code: said for code, text in texts.items() if (said := badly_said(text))} == {}


def test_the_help_of_all_commands_uses_plain_words() -> None:
    texts = dict(commands("archlint", group, click.Context(group, info_name="archlint")))
    assert len(texts) > 8
    assert {path: said for path, text in texts.items() if (said := badly_said(text))} == {}


def test_retired_words_are_found_in_docstrings_and_comments_only() -> None:
    source = '"""The first wall, by `stated`."""\nkey = "figure"  # a hash slot is refused\n'
    assert retired_words_in_code(source) == ["wall", "refused"]


def test_docstrings_and_comments_use_plain_words() -> None:
    installed = [path for path in SOURCES if not path.is_relative_to(ROOT / "tools")]
    found = {str(path.relative_to(ROOT)): retired_words_in_code(path.read_text("utf-8")) for path in installed}
    assert {path: words for path, words in found.items() if words} == {}


@pytest.mark.parametrize("package", WITH_STANDARD_NAMES)
def test_a_package_has_no_retired_name(package: str) -> None:
    trees = [ast.parse(path.read_text("utf-8")) for path in (ROOT / "archlint" / package).rglob("*.py")]
    names = {name for tree in trees for name in names_of(tree) if not name.startswith("__")}
    assert names
    assert {name for name in names if any(map(RETIRED_IN_NAMES.fullmatch, words_of_name(name)))} == set()


def test_names_in_code_use_plain_words() -> None:
    found = {
        str(path.relative_to(ROOT)): names
        for path in SOURCES
        if re.search("|".join(NOT_NAMES), path.read_text("utf-8"))
        if (names := {name for name in names_of(ast.parse(path.read_text("utf-8"))) if name.strip("_") in NOT_NAMES})
    }
    assert found == {}


# docs/gate.md lists the eight terms that the gate may use.
JARGON = re.compile(
    r"\b(origins?|cit(e[sd]?|ations?)|fingerprints?|drafts?|live manifest|blanks?|documented|new work|roles? is"
    r"|(this|these \S+) parts?|base version|successors?)\b",
    re.IGNORECASE,
)
GATE_SOURCES = [
    *(ROOT / "archlint/gate").rglob("*.py"),
    *(ROOT / "checks/changes").rglob("*.py"),
    *(
        ROOT / "archlint/report/findings" / f"{name}.py"
        for name in (
            "gate_summary",
            "gate_text",
            "gate_comment",
            "edit_blocks",
            "edit_fixes",
            "markdown",
            "changed_files",
        )
    ),
]


def test_the_gate_prints_no_internal_terms() -> None:
    texts = [text for path in GATE_SOURCES for text in sentences_of(ast.parse(path.read_text(encoding="utf-8")))]
    sentences = [re.sub("`[^`]*`", "X", text) for text in (*texts, *_CHANGE_TEMPLATES.values()) if " " in text]
    assert [sentence for sentence in sentences if JARGON.search(sentence)] == []
