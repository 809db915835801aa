"""A plugin gives the answer to its question as plain text."""

from itertools import pairwise

import pytest

from archlint.plugin import WARNING, Finding, Iterator, Service, check
from archlint.report import RenderOptions
from archlint.report.findings.question_choice import choose_questions
from archlint.report.findings.questions import question_lines
from archlint.testing import lint
from tests.support.plugin_api import plug_in

MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices: {web: {}, api: {}}\n"


def printed(remedy, **options):
    @check("ACM001", "no-rota", severity=WARNING)
    def no_rota(service: Service, analyses: object) -> Iterator[Finding]:
        """A pager has no rota."""
        yield Finding(at=service, unstated="x-pager", question=True, message="who is paged?", remedy=remedy)

    report = lint(MANIFEST, registry=plug_in(no_rota))
    options = RenderOptions(**options)
    return question_lines(report, choose_questions(report), options)


@pytest.mark.parametrize(
    ("remedy", "explanation", "value"),
    [
        ("`{rota: a}` its rota: one (or `none`).", " `{rota: a}` its rota: one (or `none`).", ": {rota: a}"),
        ("`{rota: a}`", "", ": {rota: a}"),
        ("`{rota: a}`, or `none`.", " `{rota: a}`, or `none`.", ": {rota: a}"),
        ("Set `rota` to a team.", " Set `rota` to a team.", ""),
    ],
)
def test_a_value_is_read_only_from_the_start_of_the_remedy(remedy, explanation, value):
    lines = printed(remedy)
    assert (f"  Who is paged?{explanation}", f"    services.web.x-pager{value}") in pairwise(lines)


def test_the_full_list_has_a_question_about_several_services():
    lines = printed("Set its rota.", show_unknown=True)
    assert "  Who is paged? Set its rota.\n    services.web.x-pager\n" in "\n".join(lines)
