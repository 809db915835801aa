"""Writes YAML for other tools, so that every YAML reader reads a string as a string."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import yaml

_NEEDS_NO_QUOTES = re.compile(r"[A-Za-z(]\S.*")
"""Strings that no YAML version reads as a number or a boolean, except the words that PyYAML quotes itself."""


if TYPE_CHECKING or not yaml.__with_libyaml__:
    from yaml import SafeDumper
else:
    from yaml import CSafeDumper as SafeDumper  # writes a large file of rules in a tenth of the time


class _Dumper(SafeDumper):
    def ignore_aliases(self, data: object) -> bool:
        return True


def _represent_string(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    """Return the YAML node of a string: a block if it has line breaks, quoted if it could be misread."""
    style = None
    if "\n" in text:
        style = "|"
    elif not _NEEDS_NO_QUOTES.fullmatch(text):
        style = '"'
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style=style)


_Dumper.add_representer(str, _represent_string)


def as_yaml(data: object) -> str:
    return yaml.dump(data, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=1 << 30)
