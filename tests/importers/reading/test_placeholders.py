"""One placeholder costs one value."""

import pytest

from archlint.importers.reading.files import ParsedFile
from archlint.importers.reading.placeholders import has_placeholders, read_template
from archlint.importers.reading.rewritten import embedded
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, SourceError


def read(text):
    return read_template(ParsedFile("a.yaml", text))


@pytest.mark.parametrize(
    "tag",
    ["{{ a|join(',') }}", '"{{ .A }}"', "<%= ENV['A'] %>", "${{ vars.a }}", "{% if a %}1{% else %}2{% endif %}"],
)
@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_a_placeholder_is_one_unknown_value_and_the_rest_keeps_its_place(tag, end):
    (document,) = read(f"a: {tag}{end}b: {{c: 3}}{end}")
    assert document.value == {"a": UNKNOWN, "b": {"c": 3}}
    place = document["b"]["c"].origin.place
    assert (place.line, place.column) == (2, 5)
    assert not document["absent"]


def test_a_placeholder_inside_a_text_leaves_the_rest():
    assert read("image: shop:{{ tag }}\n")[0].value == {"image": f"shop:{UNKNOWN_TEXT}"}


@pytest.mark.parametrize(
    ("opens", "branches", "closes"),
    [("{% if a %}", "{% else %}", "{% endif %}"), ("<% if a %>", "<% else %>", "<% end %>"),
     ("{{- if .A }}", "{{- else }}", "{{- end }}")],
)  # fmt: skip
def test_what_a_condition_decides_is_unknown(opens, branches, closes):
    (document,) = read(f"spec:\n{opens}\n  replicas: 5\n{branches}\n  replicas: 1\n{closes}\n  paused: false\nb: 1\n")
    assert document.value == {"spec": {"replicas": UNKNOWN, "paused": False}, "b": 1}
    (whole,) = read(f"{opens}\na: 1\nb: 2\n{closes}\n")
    assert whole.value == {"a": 1, "b": 2}


def test_a_placeholder_on_its_own_line_opens_what_it_may_add_to():
    (document,) = read("a:\n  b:\n    {{ x }}\n  c: [1]\n  d:\n  - 1\n  {% include 'y' %}\n  e: {f: 1}\ng: 1\n")
    assert document["a"].value == {"b": UNKNOWN, "c": [1], "d": [1, UNKNOWN], "e": {"f": 1}}
    assert document["a"]["other"].is_unknown
    assert not document["a"]["e"]["other"]
    assert not document["other"]


def test_statements_and_comments_add_nothing():
    (document,) = read('<% require "dotenv"; Dotenv.load %>\n{# why #}\n{% set a = 1 %}\na: 1\n')
    assert document.value == {"a": 1}
    assert not document["other"]
    assert not has_placeholders("a: {b: {c: 1}}\n# {{ old }}\n")


def test_an_error_quotes_nothing():
    with pytest.raises(SourceError, match=r"^it isn't valid YAML$"):
        read("a: {{ b }}\n  password: [hunter2\n")


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_yaml_in_a_literal_block_keeps_its_lines(end):
    text = "a: 1\nvalues: |\n  b:\n\n    c: 2\nquoted: 'd: 3'\n".replace("\n", end)
    (document,) = ParsedFile("a.yaml", text).documents
    place = embedded(document["values"])[0]["b"]["c"].origin.place
    assert (place.line, place.column) == (5, 5)
    assert embedded(document["quoted"])[0]["d"].origin.place.line == 6
