"""Reads from its text under which names a file passes on its own definitions and those of other files."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import NamedTuple

DEFAULT = "default"
_LISTED = re.compile(
    r"""^export\s{0,9}\{([^{}]{0,8000})\}(?:\s{0,9}from\s{0,9}["']([^"'\n]{1,300})["'])?""", re.MULTILINE
)
_ITEM = re.compile(r"(?<![\w$])([\w$]{1,200})(?:\s{1,9}as\s{1,9}([\w$]{1,200}))?")
_DEFAULT = re.compile(
    r"^(?:export default|export =|module\.exports =)\s{0,9}(?:async\b ?)?(?:function\b\*? ?|class )?([\w$]{0,200})",
    re.MULTILINE,
)
_ALL = re.compile(
    r"""^(?:export \* from |module\.exports = require\()["']([^"'\n]{1,300})["']"""
    r"|^[ \t]{0,40}from ([\w.]{1,300}) import \*",
    re.MULTILINE,
)


class ImportedName(NamedTuple):
    """The `name` that is imported from the module or package at `path`, which has slashes and no suffix.

    If it `is_default`, the importer has chosen the name.
    """

    path: str
    name: str
    is_default: bool = False


class Exports(NamedTuple):
    """What a file exports under another name, or from another file. An empty path is the file itself.

    It also passes on all names of the modules in `whole`, by their lines. Its default export is on `default_line`.
    """

    renamed: dict[str, ImportedName]
    whole: dict[int, ImportedName]
    default_line: int | None


@lru_cache(maxsize=256)
def exports_in(text: str) -> Exports:
    renamed = {}
    default = _DEFAULT.search(text)
    if default and default[1]:
        renamed[DEFAULT] = ImportedName("", default[1])
    for listed in _LISTED.finditer(text):
        renamed |= {alias or name: ImportedName(listed[2] or "", name) for name, alias in _ITEM.findall(listed[1])}
    whole = {
        text.count("\n", 0, match.start()): ImportedName(match[1] or module_path(match[2]), "")
        for match in _ALL.finditer(text)
    }
    return Exports(renamed, whole, text.count("\n", 0, default.start()) if default else None)


def module_path(dotted: str) -> str:
    """Return the path for a name such as `..billing.cards`."""
    name = dotted.lstrip(".")
    levels = len(dotted) - len(name)
    return ("./" + "../" * (levels - 1) if levels else "") + name.replace(".", "/")
