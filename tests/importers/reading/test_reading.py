"""What other tools write, read with its places; and what hostile files do."""

from __future__ import annotations

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from archlint.importers.reading.files import ParsedFile, decode
from archlint.production.parts import Fields, Items, Part, SourceError


def read(text: str) -> tuple[Part, ...]:
    return ParsedFile("a.yaml", text).documents


def test_an_invisible_character_is_named() -> None:
    with pytest.raises(SourceError, match="no-break space"):
        read("apiVersion:\u00a0v1\nkind: Pod\n")


def test_several_documents_and_empty_ones() -> None:
    parts = read("---\n# nothing\n---\na: 1\n---\nb: 2\n")
    assert [part.value for part in parts] == [{"a": 1}, {"b": 2}]


def test_a_part_points_at_its_key_and_an_item_at_its_name() -> None:
    (part,) = read("kind: List\nitems:\n- kind: Pod\n  name: web\n- image: x\n")
    assert (part["items"].origin.place.line, part["items"].origin.place.column) == (2, 1)
    assert part["items"][0].origin.place.line == 4
    assert str(part["items"][1].origin) == "a.yaml:5"
    assert part["items"][1]["image"].value_origin.place.column == 10


def test_steps_into_what_is_not_there_are_safe() -> None:
    (part,) = read("a: [1, {b: 2}]\n")
    assert not part["x"]["y"][3]
    assert not part["a"]["b"]
    assert not part["a"][7]
    assert list(part["a"].items()) == []
    assert list(part.each()) == []
    assert part["a"][0]["b"].text() is None
    assert part["x"]["y"].origin.place == part.origin.place


@pytest.mark.parametrize(
    ("text", "integer", "number", "shown", "flag"),
    [
        ("3", 3, 3.0, "3", None),
        ("'3'", 3, 3.0, "3", None),
        ("2.5", None, 2.5, "2.5", None),
        (".nan", None, None, "nan", None),
        (".inf", None, None, "inf", None),
        ("true", None, None, "true", True),
        ("'yes'", None, None, "yes", True),
        ("''", None, None, None, None),
        ("[]", None, None, None, None),
        ("~", None, None, None, None),
    ],
)
def test_scalars(text: str, integer: int | None, number: float | None, shown: str | None, flag: bool | None) -> None:
    value = read(f"a: {text}\n")[0]["a"]
    assert value.integer() == integer
    assert value.number() == number
    assert value.text() == shown
    assert value.flag() == flag


def test_tags_are_kept_as_mappings_of_one_key() -> None:
    (part,) = read("a: !Ref Table\nb: !Sub [x, {y: 1}]\nc: !!str 12\n")
    assert part.value == {"a": {"!Ref": "Table"}, "b": {"!Sub": ["x", {"y": 1}]}, "c": "12"}


def test_merge_keys_bring_in_what_is_not_stated() -> None:
    (part,) = read("x: &x {a: 1, b: 2}\ny:\n  <<: *x\n  b: 3\n")
    assert part["y"].value == {"b": 3, "a": 1}
    assert part["y"]["a"].origin.place.line == 1


def test_keys_that_are_no_text_keep_what_is_written() -> None:
    assert read("on: 1\n8080: x\ntrue: y\n")[0].value == {"on": 1, "8080": "x", "true": "y"}


def test_an_alias_bomb_is_refused_with_its_place() -> None:
    levels = "\n".join(f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * 10)}]" for n in range(1, 9))
    with pytest.raises(SourceError, match="aliases expand to more than 100000 nodes") as caught:
        read(f"a0: &a0 [x, x, x]\n{levels}\n")
    assert caught.value.place is not None
    assert caught.value.place.line > 4


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("a: &x [*x]", "is used inside its own anchor"),
        ("a: *x", "a.yaml"),
        ("[" * 5000, "deeper|closed|nest"),
        ("- " * 200 + "x", "nested more than 100 levels deep"),
        ("a: [", ""),
        ("a: 'x", "missing closing quote"),
        ("{\n" + '"a": ' * 3, ""),
    ],
)
def test_what_is_no_yaml_is_refused(text: str, message: str) -> None:
    with pytest.raises(SourceError) as caught:
        read(text)
    assert caught.value.file == "a.yaml"
    assert caught.value.place is not None or "levels deep" in str(caught.value)


def test_bytes_that_are_no_text_are_refused() -> None:
    for source in (b"\xff\xfea\x00b", b"caf\xe9: 1", b"a\x00b\x00c\x00"):
        with pytest.raises(SourceError):
            decode("a.yaml", source)
    assert decode("a.yaml", b"\xef\xbb\xbfa: 1") == "a: 1"
    assert decode("a.yaml", "a: 1".encode("utf-16")) == "a: 1"


def test_json_with_places() -> None:
    file = ParsedFile("a.json", '{\n  "a": [1, {"name": "w\\u00e9"}],\n  "b": {"c": "\\/x\\ud83d\\ude00"}\n}\n')
    (part,) = file.documents
    assert part.value == {"a": [1, {"name": "wé"}], "b": {"c": "/x😀"}}
    assert part["a"][1].origin.place.line == 2
    assert part["b"]["c"].origin.place == part["b"].value_origin.file.lines.place(
        file.text.index('"c"'), file.text.index('"c"') + 3
    )


def test_json_lines_are_documents() -> None:
    assert [part.value for part in ParsedFile("a", '{"a": 1}\n{"a": 2}\n').documents] == [{"a": 1}, {"a": 2}]


def test_json_holds_numbers_of_any_length() -> None:
    part = read('{"a": ' + "1" * 5000 + ', "b": [2]}')[0]
    assert part["a"].integer() is None
    assert part["b"].value == [2]


def test_yaml_in_braces_is_no_json() -> None:
    assert ParsedFile("a", "{a: 1, b: [x]}").documents[0].value == {"a": 1, "b": ["x"]}


def test_json_that_is_none_says_where() -> None:
    with pytest.raises(SourceError, match="invalid JSON") as caught:
        read('{"a": 1,\n "b": }}\n')
    assert caught.value.place is not None
    assert caught.value.place.line == 2


_JSON = st.recursive(
    st.none()
    | st.booleans()
    | st.integers(-(2**53), 2**53)
    | st.floats(allow_nan=False, allow_infinity=False)
    | st.text(),
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(st.text(), inner, max_size=4),
    max_leaves=20,
)


@pytest.mark.tier("ci")
@given(st.dictionaries(st.text(), _JSON, min_size=1, max_size=4))
def test_json_is_read_as_the_standard_library_reads_it(value: dict[str, object]) -> None:
    text = json.dumps(value, indent=1)
    (part,) = ParsedFile("a.json", text).documents
    assert part.value == json.loads(text)
    _assert_placed(part.value)


def _assert_placed(value: object) -> None:
    if isinstance(value, Fields):
        assert value.keys() == value.keys_at.keys() == value.values_at.keys()
        for inner in value.values():
            _assert_placed(inner)
    elif isinstance(value, Items):
        assert len(value) == len(value.values_at)


@pytest.mark.needs("symlinks")
def test_what_programs_keep_beside_a_file_is_not_read(tmp_path):
    from archlint.importers.importing import SourceRequest, import_sources

    (tmp_path / "compose.yaml").write_text("services: {web: {image: web}}\n")
    (tmp_path / "._compose.yaml").write_bytes(b"\x00\x05\x16\x07")
    (tmp_path / ".#compose.yaml").symlink_to("me@laptop.1234:1766066400")
    imported = import_sources([SourceRequest("auto", (str(tmp_path),))])
    assert (list(imported.finished.data["services"]), imported.errors) == (["web"], ())
