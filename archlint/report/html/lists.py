"""Shows the open questions, the claims to prove, and the dates on which something ends."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence

from archlint.common.phrases import counted
from archlint.engine.findings.results import Question
from archlint.knowledge.questions import shared_questions
from archlint.queries.obligations.answer import ObligationRow, group_by_experiment
from archlint.queries.obligations.model import State
from archlint.queries.review import Review
from archlint.report.findings.question_choice import choose_questions
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import format_date, section, sentence, table, with_code
from archlint.report.pages.obligations import WORDS, other_claims_text, proof_verdict

CHECKS = 3
PROOFS = 8
SOON = 366


def questions_section(review: Review) -> Html | str:
    """Return the section with the most important open questions, or "" if there are none."""
    asked = choose_questions(review.report)
    if not asked.groups:
        return ""
    rows = (_question_cells(group, asked.most_answers, review) for group in asked.groups)
    lead = "Answer these questions in the manifest to enable more checks."
    note = "`archlint check` asks as many as fit beside its findings, and `--show-unknown` lists all."
    questions = table(("Question", "Field", "Checks"), rows, "ask")
    return section("questions", "Missing information", lead, questions, tag("p", with_code(note), class_="note"))


def _question_cells(group: Sequence[Question], most_fields: int, review: Review) -> Iterator[Html]:
    """Yield the cells of a question about one or more fields: its text, the fields, and the checks that need them."""
    first = group[0]
    text = shared_questions()[first.kind].text if group[1:] else first.in_full
    yield tag("th", with_code(sentence(text, review.names)), scope="row")
    fields = (
        tag("div", tag("code", question.path), " ", _example(question.example)) for question in group[:most_fields]
    )
    omitted = len(group[most_fields:])
    yield tag("td", fields, f"and {counted(omitted, 'more field')}" if omitted else "")
    codes = dict.fromkeys(code for question in group for code in question.codes)
    yield tag("td", ", ".join(list(codes)[:CHECKS]), class_="soft")


def _example(text: str) -> Html | str:
    """Return "for example" with the text as code, or "" for an empty text."""
    return tag("span", "for example ", tag("code", text), class_="soft") if text else ""


def proofs_section(review: Review) -> Html | str:
    """Return the section with the unproven claims, grouped by experiment, or "" if there are none."""
    unproven = [group for group in group_by_experiment(review.obligations) if group[0].state is not State.PROVEN]
    if not unproven:
        return ""
    rows = (_experiment_cells(group, review) for group in unproven[:PROOFS])
    lead = proof_verdict(review.obligations)
    more = tag("p", with_code(f"Run `archlint obligations` for the other {len(unproven) - PROOFS}."), class_="note")
    return section(
        "proofs", "Claims to test", lead, table(("Claim", "Status", "Test", "Effort"), rows, "ask"),
        more if len(unproven) > PROOFS else "",
    )  # fmt: skip


def _experiment_cells(group: list[ObligationRow], review: Review) -> Iterator[Html]:
    """Yield the cells of an experiment: its first claim, state, method and hours of work."""
    first = group[0].obligation
    also = tag("p", other_claims_text(group), class_="soft") if len(group) > 1 else ""
    yield tag("th", sentence(first.claim, review.names), also, scope="row")
    yield tag("td", WORDS[group[0].state], class_="bad" if group[0].state is State.FAILED else None)
    method = with_code(sentence(first.method, review.names))
    yield tag("td", method, tag("p", f"Pass criteria: {first.passes}", class_="soft"))
    yield tag("td", f"{first.trial.hours}h", class_="n")


def dates_section(review: Review) -> Html | str:
    """Return the section with the deadlines, the earliest first, or "" if there are none."""
    today = review.report.today
    deadlines = sorted(_deadlines(review, today), key=lambda row: (row[0], row[1]))
    if not deadlines:
        return ""
    rows = (
        (tag("td", format_date(date), class_="bad" if date <= today else None), tag("td", with_code(text)))
        for date, text in deadlines
    )
    return section("dates", "Deadlines", "", table(("Date", "Event"), rows, "dates"))


def _deadlines(review: Review, today: datetime.date) -> Iterator[tuple[datetime.date, str]]:
    """Yield a date and a text for each waiver that ends, and for disks that fill and proofs that expire in a year."""
    for waiver in review.waivers:
        if waiver.until is not None:
            where = f" at `{waiver.path}`" if waiver.path else ""
            owner = f" ({waiver.owner})" if waiver.owner else ""
            reason = waiver.reason or "none given"
            yield waiver.until, f"The waiver for {waiver.check}{where} expires. Reason: {reason}{owner}"
    waived = {waiver.until for waiver in review.waivers}
    for finding in review.report.findings:
        until = finding.suppressed and finding.suppressed.until
        if until and (date := datetime.date.fromisoformat(until)) not in waived:
            yield date, f"The suppression of {finding.code} at `{finding.path}` expires"
    for disk in review.headroom.disks:
        forecast = disk.forecast
        if forecast.date and (forecast.date - today).days < SOON:
            yield forecast.date, f"'{disk.component}' is {forecast.projected_to('run', 'run')} out of disk space"
    for row in review.obligations:
        if row.ends is not None and row.state is not State.FAILED and (row.ends - today).days < SOON:
            yield row.ends, f"Retest due: {row.obligation.claim}"
