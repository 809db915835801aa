"""Recognises a change of a YAML file that no reader can notice, because only its comments differ."""

from __future__ import annotations

from pathlib import PurePath

import yaml

from archlint.common.yaml_loader import LOADER
from archlint.files.errors import UsageError
from archlint.gate.diff.lines import TEMPLATE_CODE, without_comment
from archlint.manifest.text.comments import may_have_directives
from archlint.manifest.text.decoding import decode_text
lazy from archlint.files.revision import Revision

_FOLDERS_OF_TEXTS = frozenset({"templates", "files"})
"""A chart prints the files in these as they stand, with their comments."""


def changes_only_comments(path: str, revision: Revision) -> bool:
    """Return whether a YAML file has the same data in both revisions, and no comment for archlint."""
    if not path.endswith((".yaml", ".yml")) or _FOLDERS_OF_TEXTS.intersection(PurePath(revision.from_root(path)).parts):
        return False
    if not is_edited(path, revision):
        return False
    try:
        base, head = _texts_of(path, revision)
        if may_have_directives(base) or may_have_directives(head):
            return False
        # Lines alone do not tell: in a block of text, `#` starts no comment.
        return _code_lines(base) == _code_lines(head) and _events(base) == _events(head)
    except OSError, UsageError, yaml.YAMLError:
        return False


def may_suppress_findings(path: str, revision: Revision) -> bool:
    """Return whether a file may have a comment for archlint in one of the revisions."""
    return any(map(may_have_directives, _texts_of(path, revision)))


def is_edited(path: str, revision: Revision) -> bool:
    """Return whether a changed path is a file, and no link, in both revisions."""
    if revision.tree.real(path) != revision.now.real(path):  # a folder above it is a link now, or was one
        return False
    return all(tree.is_file(path) and not tree.is_link(path) for tree in (revision.tree, revision.now))


def _texts_of(path: str, revision: Revision) -> list[str]:
    """Return a file's text in the base and in the head. Raises OSError and UsageError."""
    return [decode_text(tree.content(path))[0] for tree in (revision.tree, revision.now)]


def _code_lines(text: str) -> list[str]:
    """Return the lines without comments and without blank lines. A line with the code of a template stays whole."""
    lines = (line if TEMPLATE_CODE.search(line) else without_comment(line).rstrip() for line in text.splitlines())
    return list(filter(None, lines))


def _events(text: str) -> list[object]:
    """Return the parser's events, with styles, anchors and tags, but without their positions. Raises YAMLError."""
    events = yaml.parse(text, LOADER)
    return [(type(event), vars(event) | {"start_mark": None, "end_mark": None}) for event in events]
