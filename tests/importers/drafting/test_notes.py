"""Notes are folded by their kind, whatever their wording."""

import pytest

from archlint.importers.drafting.draft import Draft, Remark
from archlint.importers.drafting.notes import fold_notes
from archlint.importers.reading.files import ParsedFile
from archlint.production.parts import Origin


@pytest.mark.parametrize(
    ("remarks", "folded"),
    [
        ([Remark("note", message, kind="k") for message in "abc"], [2]),
        ([Remark("note", message, kind="k") for message in "ab"], [0, 0]),
        ([Remark("note", "same", kind=kind) for kind in "abc"], [0, 0, 0]),
        ([Remark("note", "same", file) for file in "abc"], [2]),
        ([Remark("note", message) for message in "abc"], [0, 0, 0]),
        ([Remark("error", "same", file) for file in "abc"], [0, 0, 0]),
        ([Remark("note", name, kind="k", label=name) for name in ("web", "a-b", "SealedSecret", "Issuer")], [2, 0]),
    ],
)
def test_which_notes_are_folded(remarks, folded):
    assert [remark.folded for remark in fold_notes(remarks, {"web"})] == folded


def test_a_credential_is_not_kept_as_a_subject():
    draft = Draft(Origin(ParsedFile("", ""), 0, 0), None, "shop")
    draft.note("postgres://app:hunter2@db is unknown", kind="k", subjects=["hunter2"])
    assert "hunter2" not in repr(draft.remarks[0].as_note())
