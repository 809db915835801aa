"""The one diff of deployment values gives each edit its path, both values and its line."""

from __future__ import annotations

import pytest

from archlint.importers.reading.files import ParsedFile
from archlint.production.value_edits import single_edits


def edits(before: str, after: str):
    (old,) = ParsedFile("old.yaml", before).documents
    (new,) = ParsedFile("new.yaml", after).documents
    return single_edits(old, new)


def summary(before: str, after: str):
    return [(".".join(map(str, edit.path)), edit.before.value, edit.after.value) for edit in edits(before, after)]


@pytest.mark.parametrize(
    "variables",
    [
        "{POOL: '@', MODE: a}",
        "[{name: POOL, value: '@'}, {name: MODE, value: a}]",
        "[{Name: POOL, Value: '@'}, {Name: MODE, Value: a}]",
        "[{ParameterKey: POOL, ParameterValue: '@'}]",
        "[POOL=@, MODE=a]",
    ],
)
def test_each_way_to_write_a_variable_gives_the_same_edit(variables):
    text = f"env: {variables}"
    assert summary(text.replace("@", "5"), text.replace("@", "50")) == [("env.POOL", "5", "50")]


def test_named_items_are_paired_by_name_and_others_in_order():
    before = "pods: [{name: a, size: 1}, {name: b, size: 2}]\nzones: [x, y]"
    after = "pods: [{name: b, size: 3}]\nzones: [x, z]"
    assert summary(before, after) == [("pods.a.size", 1, None), ("pods.b.size", 2, 3), ("zones.1", "y", "z")]


def test_a_null_differs_from_an_absent_key():
    (edit,) = edits("a: 1", "a: 1\nprobe: null")
    assert (edit.path, edit.is_added, edit.is_deleted) == (("probe",), True, False)


def test_a_new_order_of_keys_is_no_edit_but_one_of_items_is():
    assert not edits("{a: 1, b: 2}", "{b: 2, a: 1}")
    assert [edit.path for edit in edits("files: [a, b]", "files: [b, a]")] == [("files",)]


def test_adjacent_edits_have_their_own_lines():
    found = edits("a: 1\nb: 1\nc: 1\n", "new: 0\na: 2\nb: 2\nc: 2\n")
    lines = {edit.path: edit.after.origin.place.line for edit in found}
    assert lines == {("new",): 1, ("a",): 2, ("b",): 3, ("c",): 4}
