"""An `x-` key that looks like a component gets a note, and is still not read."""

from __future__ import annotations

import pytest

from archlint.manifest.text.reader import read
from archlint.manifest.unread_parts import notes_on_unread_parts
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"


@pytest.mark.parametrize(
    "text",
    [
        "services: {x-ray: {replicas: 2}}",
        "services: {x-ray: {replicas: 2, replcas: 3}}",
        "externals: {x-ray: {}}",
        "flows: {x-ray: {entry: web}}",
        "brokers: {bus: {topics: {x-ray: {partitions: 3}}}}",
    ],
)
def test_a_key_that_looks_like_a_part_is_named(text):
    (note,) = lint(HEAD + text, name="a.yaml").notes
    assert note.startswith("a.yaml:3: 'x-ray' under")


@pytest.mark.parametrize(
    "text",
    [
        "services: {x-base: &base {replicas: 2}}",
        "services:\n  x-base: &base\n    replicas: 2\n  web: *base",
        "services: {x-base: {calls: &calls [db]}}",
        "services: {x-links: {wiki: a, chat: b}}",
        "services: {x-note: text}",
        "services: {web: {x-ray: {replicas: 2}}}",
        "x-ray: {replicas: 2}",
        "services: {x-known: {owner: a}}",
    ],
)
def test_anchors_and_other_blocks_are_not(text):
    assert list(notes_on_unread_parts(read((HEAD + text).encode(), "a.yaml"), {"x-known"})) == []
