"""Finds the keys of `settings` that plugins and rules may read: the texts that their code spells out."""

from __future__ import annotations

import ast
import inspect
import re
import sys
from collections.abc import Iterator
from contextlib import suppress

from archlint.engine.registry.registry import Registry
from archlint.version import BUILT_IN

_SETTINGS = "settings"
_KEY_IN_A_RULE = re.compile(r"""settings\.(\w+)|(?<=["'])([\w.-]+)\\?["']""")


def settings_of_plugins(registry: Registry) -> dict[str, str]:
    """Return each key that a check which is not built in may read, with the plugin or the rule that reads it."""
    readers: dict[str, str] = {}
    packages: dict[str, str] = {}
    for check in registry.checks:
        owner = registry.owners.get(check.code)
        if owner is None or owner.distribution == BUILT_IN:
            continue
        is_python_check = not check.definition  # only a rule from a rule file has one
        if is_python_check:
            packages.setdefault(check.module.partition(".")[0], f"the plugin {owner.distribution}")
        elif _SETTINGS in check.definition:
            keys = (field or quoted for field, quoted in _KEY_IN_A_RULE.findall(check.definition))
            readers |= dict.fromkeys(keys, f"the rule {check.code}")
    # If a plugin's code mentions settings at all, any string literal in it may be a key.
    for package, plugin in packages.items():
        sources = list(_sources_of(package))
        if any(_SETTINGS in source for source in sources):
            readers |= {text: plugin for source in sources for text in _texts_in(source)}
    return readers


def _sources_of(package: str) -> Iterator[str]:
    """Yield the source of each imported module of a package."""
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] == package:
            with suppress(OSError, TypeError):  # an empty or a compiled module
                yield inspect.getsource(module)


def _texts_in(source: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
