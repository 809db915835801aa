"""Checks, analyses and queries ask the catalogue for a property, and keep no list of the technologies that have it."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.words import words_by_kind

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = ("checks", "archlint/analysis", "archlint/queries")
GENERATED = ROOT / "checks/index.py"
EXCEPTIONS = ROOT / "fixtures/sweeps/technology_lists.tsv"
SHORTEST_LIST = 3


def words_in(expression: ast.AST) -> Iterator[str]:
    """Yield each string in the expression, and the words of those that it splits."""
    for node in ast.walk(expression):
        match node:
            case ast.Constant(value=str(text)):
                yield text
            case ast.Attribute(value=ast.Constant(value=str(text)), attr="split" | "splitlines"):
                yield from re.findall(r"[\w-]+", text)


def lists_in(node: ast.AST) -> Iterator[str]:
    """Yield the sorted slugs of each whole expression that names three technologies or more."""
    if not isinstance(node, ast.expr | ast.pattern):
        for child in ast.iter_child_nodes(node):
            yield from lists_in(child)
        return
    slugs = {NAMES[word][0] for word in words_in(node) if word in NAMES}
    if len(slugs) >= SHORTEST_LIST:
        yield " ".join(sorted(slugs))


def lists_in_folder(folder: str) -> Iterator[tuple[str, str]]:
    for file in set((ROOT / folder).rglob("*.py")) - {GENERATED}:
        for slugs in lists_in(ast.parse(file.read_text(encoding="utf-8"))):
            yield file.relative_to(ROOT).as_posix(), slugs


@pytest.mark.tier("ci")
def test_each_list_has_a_reason_and_each_reason_a_list():
    lines = EXCEPTIONS.read_text(encoding="utf-8").splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    allowed = sorted((file, slugs) for file, slugs, reason in rows if reason)
    found = sorted(entry for folder in FOLDERS for entry in lists_in_folder(folder))
    assert found == allowed, f"Replace a new list with a behaviour, and delete unused rows from {EXCEPTIONS.name}"


@pytest.mark.parametrize(
    "code",
    [
        "STORES = ('s3', 'gcs', 'minio')",
        "STORES = frozenset({'amazon-s3', 'gcs', 'minio'})",
        "STORES = {'s3': 1, 'gcs': 2, 'minio': 3}",
        "STORES = [Row('s3', 1), Row('gcs', 2), Row('minio', 3)]",
        "STORES = 's3, gcs, minio'.split(', ')",
        "def is_bucket(store): return runs(store, 's3', 'gcs', 'minio')",
        "runs(store, 's3', 'gcs') or runs(store, 'minio')",
        "match slug:\n  case 's3' | 'gcs' | 'minio': pass",
    ],
)
def test_each_way_to_write_a_list_is_found(code):
    assert list(lists_in(ast.parse(code))) == ["gcs minio s3"]


@pytest.mark.parametrize("code", ["('s3', 'amazon-s3', 'gcs', 'shelf')", "'such as s3, gcs or minio'"])
def test_a_pair_or_a_sentence_is_no_list(code):
    assert list(lists_in(ast.parse(code))) == []


@pytest.mark.parametrize(("behaviour", "names"), words_by_kind("uncatalogued").items())
def test_a_product_with_a_file_declares_its_behaviours_there(behaviour, names):
    assert behaviour in BEHAVIOURS
    assert list(filter(Catalogue().recognises, names)) == []
