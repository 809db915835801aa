"""Files as people type and paste them: the message names the slip, and what was meant."""

import pytest

from archlint.design.requirements import requirements_of
from archlint.manifest.loading import load
from archlint.manifest.text.typos import without_comma

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def problems(text):
    return [(p.code, p.place.line, p.place.column, p.message) for p in load(text.encode(), "a.yaml").problems]


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ("1,000/s", ["1000/s"]),
        ("1,000,000/day", ["1000000/day"]),
        ("1,234.5/s", ["1234.5/s"]),
        ("1,500/s", ["1500/s", "1.500/s"]),
        ("99,9%", ["99.9%"]),
        ("99,999%", ["99.999%"]),
        ("0,5s", ["0.5s"]),
        ("0,250s", ["0.250s"]),
        ("1,00,000/s", ["100000/s"]),
        ("1.000,5/s", ["1000.5/s"]),
    ],
)
def test_numbers_with_commas_are_answered_with_what_was_meant(text, meant):
    assert list(without_comma(text)) == meant
    (found,) = problems(f"{HEAD}services:\n  web: {{load: {{peak: {text}, mean: 1/s}}}}\n")
    assert found[:3] == ("MAN005", 4, 22)
    assert found[3] == f"`{text}` contains a comma; write {' or '.join(meant)}"


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("slo: 99,95%", "write 99.95%"),
        ('load: {peak: "1,000/s"}', "write 1000/s"),
        ("load: {peak:100/s}", "missing space after `peak:`"),
        ("tier: \u202acritical", "U+202A"),
    ],
)
def test_slips_are_named_in_short_forms_quotes_and_braces(line, said):
    (found,) = problems(f"{HEAD}services:\n  web:\n    {line}\n")
    assert said in found[3]


@pytest.mark.parametrize(
    ("line", "said"),
    [("peak: 15.000/s", "15000/s or 15/s"), ("peak: 15,000/s", "write 15000/s"), ("peak:15/s", "missing space")],
)
def test_slips_are_named_in_requirements(line, said):
    _, document = requirements_of(f"name: shop\n{line}\nobjective: 99.950%\n".encode(), "r.yaml")
    (found,) = document.problems
    assert said in found.message


def test_a_comma_in_a_number_outside_of_braces_is_named_too():
    (found,) = problems(f"{HEAD}services:\n  web:\n    load:\n      peak: 1,000/s\n")
    assert found == ("MAN005", 6, 13, "`1,000/s` contains a comma; write 1000/s")


@pytest.mark.parametrize("character", ["\u00a0", "\u200b", "\u2003"])
@pytest.mark.parametrize("line", ["    replicas:{}3\n", "    replicas{}: 3\n", "{}   replicas: 3\n"])
def test_characters_that_nobody_sees_are_named(character, line):
    found = problems(f"{HEAD}services:\n  web:\n{line.format(character)}    tier: critical\n")
    (named,) = (message for code, at, _, message in found if (code, at) == ("MAN001", 5))
    assert f"invisible character U+{ord(character):04X}" in named


@pytest.mark.parametrize("character", ["\u00a0", "\u200b"])
@pytest.mark.parametrize("entry", ["tier: >-\n      {}critical", "zones:\n      -{}a\n      - b"])
def test_an_invisible_character_is_named_in_a_value_below_its_key(character, entry):
    ((code, line, _, message),) = problems(f"{HEAD}services:\n  web:\n    {entry.format(character)}\n")
    assert (code, line) == ("MAN001", 6)
    assert f"invisible character U+{ord(character):04X}" in message


def test_a_missing_space_after_a_colon_is_named():
    for text in ("services:\n  web:\n    replicas:3\n", "services:\n  web:\n    replicas:3\n    tier: critical\n"):
        assert problems(HEAD + text) == [("MAN001", 5, 5, "missing space after `replicas:`")]


def test_a_missing_space_after_a_colon_is_named_in_braces_too():
    for text in ("services: {web: {replicas:3}}", "services: {web: {tier: critical, replicas:3 }}"):
        ((code, line, _, message),) = problems(f"{HEAD}{text}\n")
        assert (code, line, message) == ("MAN001", 3, "missing space after `replicas:`")
    ((code, _, _, message),) = problems(f"{HEAD}services: {{web: {{replicas: }}}}\n")
    assert (code, "missing space" in message) == ("MAN002", False)


@pytest.mark.parametrize(
    ("text", "meant"),
    [("1 000/s", "1000/s"), ("1'000/s", "1000/s"), ("12 500 000/day", "12500000/day"), ("1.000.000/s", "1000000/s")],
)
def test_numbers_whose_thousands_are_parted_are_answered_with_what_was_meant(text, meant):
    for line in (f"  web: {{load: {{peak: {text}, mean: 1/s}}}}\n", f"  web:\n    load:\n      peak: {text}\n"):
        ((code, _, _, message),) = problems(f"{HEAD}services:\n{line}")
        assert (code, message) == ("MAN005", f"`{text}` has a thousands separator; write {meant}")


def test_the_conflict_of_a_merge_is_named():
    text = "services:\n<<<<<<< HEAD\n  web: {}\n=======\n  api: {}\n>>>>>>> branch\n"
    assert problems(HEAD + text) == [
        ("MAN001", 4, 1, "unresolved merge conflict; keep one side and remove the conflict markers")
    ]


def test_what_is_right_is_left_alone():
    text = f"{HEAD}services:\n  web:\n    x-note: '1,000 users\u00a0and more'\n    replicas: 3\n"
    assert problems(text) == []
    ((code, line, _, message),) = problems(text.replace("3\n", "many\n"))
    assert (code, line, "invisible" in message) == ("MAN005", 6, False)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-32"])
@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_a_file_with_a_byte_order_mark_is_read(encoding, end):
    text = f"{HEAD}services:\n  café: {{replicas: 3}}\n".replace("café", "cafe").replace("\n", end)
    loaded = load(text.encode(encoding), "a.yaml")
    assert loaded.problems == ()
    assert loaded.manifest.services["cafe"].replicas == 3
