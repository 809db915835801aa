"""Collects the words that archlint itself can put into a cached Helm release or Terraform root module.

The cache rejects an entry with a word that is neither in this list nor in the user's files.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

from archlint import production
from archlint.files.blanking import EXPANDER_WORDS_FILE, possible_credentials
from archlint.importers import reading, selection
from archlint.importers.expanders import hcl, helm
from archlint.knowledge import modules
from archlint.manifest import text as yaml_reading

PACKAGES = (hcl, helm, reading, selection, modules, production, yaml_reading)
"""The packages whose messages, placeholders, templates and stand-in modules end up in such entries."""


def collect_words() -> list[str]:
    words: set[str] = set()
    for package in PACKAGES:
        for text in _texts_below(Path(package.__path__[0])):
            words.update(possible_credentials(text))
    return sorted(words)


def write() -> None:
    Path(EXPANDER_WORDS_FILE).write_text("\n".join(collect_words()) + "\n", "utf-8")


def _texts_below(folder: Path) -> Iterator[str]:
    for file in folder.rglob("*"):
        if file.suffix == ".py":
            yield from _string_literals(file.read_text("utf-8"))
        elif file.suffix in (".hcl", ".tpl"):
            yield file.read_text("utf-8")


def _string_literals(source: str) -> Iterator[str]:
    """Yield the strings and the fixed parts of f-strings in Python source, without docstrings."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node.value
