"""`explain` fits its text to the terminal, and loses no word."""

import pytest
from msgspec.structs import replace

from archlint.cli.main import main
from archlint.engine.registration import load_registry
from archlint.report.pages.explanation import explanation_of, render_explanation
from archlint.report.pages.prose import fitted_lines

TABLE = "| severity | when |\n|---|---|\n| error | it is full today |"


@pytest.mark.parametrize(
    ("markdown", "width", "lines"),
    [
        ("one two\nthree four\n\nfive", 13, ["one two three", "four", "", "five"]),
        ("so:\n- one two three\n  four\n- five", 10, ["so:", "- one two", "  three", "  four", "- five"]),
        ("1. one two three\n   - four", 10, ["1. one two", "   three", "   - four"]),
        ("run\n    df  -h /var/lib", 8, ["run", "    df  -h /var/lib"]),
        ("```\na:  1\n\n- b\n```\none\ntwo", 8, ["```", "a:  1", "", "- b", "```", "one two"]),
        (TABLE, 40, ["severity  when", "error     it is full today"]),
        ("| no table", 40, ["| no table"]),
        (TABLE, 20, ["error", "  when: it is full", "    today"]),
    ],
)
def test_each_kind_of_block_is_fitted(markdown, width, lines):
    assert list(fitted_lines(markdown, width)) == lines


def test_the_text_of_every_check_fits_80_columns_and_keeps_its_words():
    for check in load_registry().checks:
        page = replace(explanation_of(check), examples={})  # a manifest is printed as it is
        text = render_explanation(page, "text", 80)
        too_long = [line for line in text.splitlines() if len(line) > 80 and len(line.split()) > 2]
        assert too_long == [], check.code
        sections = [*page.sections.values(), *page.details.values()]
        prose = [line for section in sections for line in section.splitlines() if not line.startswith("|")]
        flat = " ".join(text.split())
        assert [line for line in prose if " ".join(line.split()) not in flat] == [], check.code


def test_explain_takes_the_width_of_the_terminal(monkeypatch, capsys):
    monkeypatch.setenv("COLUMNS", "60")
    assert main(["explain", "LAW022"]) == 0
    why_it_matters = capsys.readouterr().out.split("\n\n")[2]
    assert 50 < max(map(len, why_it_matters.splitlines())) <= 60
