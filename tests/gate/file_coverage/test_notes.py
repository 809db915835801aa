"""The gate shows new notes only, and no wording decides which notes are kept, folded or shown."""

import hashlib
import json
import re
from pathlib import Path

import pytest

from archlint.common.notes import Note
from archlint.importers.drafting.draft import Draft
from tests.support.gate.reasons import server
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", "--new-since", "HEAD", "--select", "OPS093")
DATED = (
    "archlint: 1\nsystem: {name: %s}\nservices:\n  web: {replicas: 1}  # archlint: ignore[LAW120] until 2031-01-01\n"
)


def objects(*kinds: str) -> str:
    """Return objects of unknown kinds. The nth starts on line 2n."""
    template = "---\n{apiVersion: example.org/v1, kind: %s, metadata: {name: n%d}}\n"
    return "".join(template % (kind, number) for number, kind in enumerate(kinds))


@pytest.fixture(params=["as written", "reworded"])
def shown(request, monkeypatch, archlint):
    """Return a function that runs a command, and gives the place and the folded count of each printed note."""

    def reword(message: str) -> str:
        # All notes start alike, seem to have a place, and differ only in digits.
        return f"other.yaml:1: the same six words each time {int(hashlib.sha256(message.encode()).hexdigest()[:8], 16)}"

    if request.param == "reworded":
        add = Draft.note
        monkeypatch.setattr(Draft, "note", lambda draft, text, *rest, **data: add(draft, reword(text), *rest, **data))
    monkeypatch.setattr(Note, "text", property(lambda note: f"<{note.where} +{note.folded}>"))

    def run(*arguments: str) -> list[str]:
        return re.findall(r"<(.* \+\d+)>", archlint(*arguments).err)

    return run


@pytest.mark.parametrize(
    ("base", "head", "new_notes"),
    [
        pytest.param(objects("Gadget"), "\n\n" + objects("Gadget"), [], id="line"),
        pytest.param(objects(*["Gadget"] * 2), objects(*["Gadget"] * 3), [], id="count"),
        pytest.param(objects("A1", "A2", "A3"), objects("A1", "A2", "A3", "A4"), [], id="count of a fold"),
        pytest.param(objects("A1", "A2"), objects("A1", "A2", "A3"), ["a.yaml:2 +2"], id="new fold"),
        pytest.param(objects("Gadget"), objects("Gadget", "Widget"), ["a.yaml:4 +0"], id="new subject"),
        pytest.param(objects("Gadget1"), objects("Gadget1", "Gadget2"), ["a.yaml:4 +0"], id="other digit in a name"),
    ],
)
def test_only_a_new_note_is_shown(shown, base, head, new_notes):
    commit({"web.yaml": server("web"), "a.yaml": base})
    write({"a.yaml": head})
    assert shown(*GATE, *FILES) == new_notes


def test_a_note_follows_its_renamed_component_to_another_file(shown):
    commit({"web.yaml": server("web")})
    Path("web.yaml").unlink()
    write({"site.yaml": server("shop-web")})
    assert shown(*GATE, *FILES, "--format", "full")
    assert shown(*GATE, *FILES) == []


def test_the_same_note_on_a_second_file_is_new(shown):
    commit({"a.archlint.yaml": DATED % "a"})
    write({"a.archlint.yaml": "\n" + DATED % "a", "b.archlint.yaml": DATED % "b"})
    assert shown(*GATE) == ["b.archlint.yaml:4 +0"]


def test_the_same_note_on_a_second_component_is_new(shown):
    commit({"a.archlint.yaml": DATED % "a"})
    write({"a.archlint.yaml": DATED % "a" + "  api: {replicas: 1}  # archlint: ignore[LAW120] until 2031-01-01\n"})
    assert shown(*GATE, "--allow-new-ignores") == ["a.archlint.yaml:5 +0"]


def test_an_audit_shows_notes_on_lines_only_in_full_also_from_the_cache(shown):
    write({"web.yaml": server("web"), "a.yaml": objects("A1", "A2", "A3", "Gadget"), "x.tfvars": ""})
    for _ in range(2):
        assert shown("check", *FILES, "--select", "OPS093", "--var-file", "x.tfvars") == [" +0"]
    assert "a.yaml:2 +2" in shown("check", "--from", "auto", ".", "--select", "OPS093", "--format", "full")


@pytest.mark.needs("names")
@pytest.mark.parametrize(("edited", "code"), [("k:a.yaml", 0), ("k:b.yaml", 1)])
def test_a_broken_file_excuses_only_itself(archlint, edited, code):
    broken = objects("Gadget") + "---\nx: [\n"
    files = {"web.yaml": server("web"), "k:a.yaml": broken, "k:b.yaml": objects("Widget")}
    commit(files)
    write({edited: "\n" + broken})
    result = archlint(*GATE, "--format", "json", "--from", "kubernetes", *files)
    assert result.code == code
    assert any(note.startswith("k:a.yaml:") for note in json.loads(result.out)["notes"])
