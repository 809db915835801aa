"""What archlint asks of each field that a manifest does not set, in words written for that field."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.parsing import rows_of

NO_WORDS = "-"
KNOWERS = ("code", "monitoring", "provider", "person")
"""Who knows an answer. Code includes configuration; a provider its console and contract."""
EXAMPLE = "{example}"
"""Stands for the example among the values of a question."""
DEFAULT_WORK = "request"
YES_OR_NO = "If not, write `{1}`. If so:"
"""The explanation that the table abbreviates as `yes/no`."""
_SAME_AS = "="
_VARIANT = "@"


class FieldQuestion(Struct, frozen=True):
    """The words for one field. `found` says where the answer is usually found.

    `kind` identifies the question whatever its wording. Several fields may share one.
    If the usual place needs Kubernetes or Kafka (`found_needs`), other components get `found_elsewhere`.
    `stake` is the sentence that follows the question: what the worst answer would break.
    `harm` and `when` are those of the worst answer, on the scales of `archlint.plugin.check`.
    `values` are what to type. The screen has the `explanation`, with `{1}` and `{2}` in it, and then the first.
    """

    kind: str
    text: str
    found: str
    example: str
    stake: str
    harm: int
    when: int
    who: str
    explanation: str = ""
    values: tuple[str, ...] = (EXAMPLE,)
    found_needs: str = ""
    found_elsewhere: str = ""

    def about(self, name: str, target: str = "its target", key: str = "key", work: str = DEFAULT_WORK) -> str:
        """Return the question with these names in it."""
        # Not `format`: the text may have a name with braces in it.
        text = self.text.replace("{work}", work)
        return text.replace("{key}", key).replace("{target}", target).replace("{name}", name)

    def at_stake(self, work: str = DEFAULT_WORK) -> str:
        """Return the sentence on what a bad answer would break. `work` is what the component handles: "request"."""
        return self.stake.replace("{work}", work)

    def in_full(self, name: str) -> str:
        """Return the question and what is at stake, as sentences."""
        question = self.about(name)
        return f"{question[:1].upper()}{question[1:]} {self.at_stake()}"


class JointQuestion(Struct, frozen=True):
    """Asks for one fact of several components, whose `{names}` are joined by the `conjunction`.

    One that `is_asked_once` leaves the screen as soon as any component has an answer.
    One that `is_routine` fits almost any system, so the screen asks it after those that decide a risk.
    """

    text: str
    conjunction: str
    is_asked_once: bool
    is_routine: bool


class SharedQuestion(Struct, frozen=True):
    """The wording for several questions of these `kinds`. It names no component, because the answer lines do."""

    text: str
    kinds: tuple[str, ...]


RISKS = ("duplicates", "single point", "partition")
"""The topics that archlint is installed for: their questions come first."""


class OrdinaryAnswer(Struct, frozen=True):
    """What many teams would answer for a field of some kinds of element, as YAML, and the checks that read it.

    It is tried where one of these checks missed the field, or always; with `technologies`, only on those.
    One that `is_paired` and the answer before it are tried only together. One question asks for a whole `group`.
    `raised_by` is `own`, `most`, `any`, `some` or `few`: see the head of the table. `stake` is the template of the
    sentence that follows the question. `risky_side` is "above" or "below" if the question names a threshold.
    `variant` selects a special wording of the field's question, such as the one for buckets.
    """

    topic: str
    raised_by: str
    group: str | None
    subject: str
    field: str
    value: str
    codes: tuple[str, ...]
    is_always_tried: bool
    is_paired: bool
    risky_side: str | None
    stake: str
    technologies: tuple[str, ...]
    variant: str = ""

    @property
    def is_asked_once(self) -> bool:
        return self.group is not None and joint_questions()[self.group].is_asked_once

    @property
    def is_routine(self) -> bool:
        return self.group is not None and joint_questions()[self.group].is_routine

    @property
    def is_typical_risk(self) -> bool:
        """Return whether this is a common answer on a main risk, such as duplicates, and its question isn't routine."""
        # The question arises from the system's own structure, or in most or all systems, as opposed to some or few.
        is_widespread = self.raised_by in ("own", "most", "any")
        return self.topic in RISKS and is_widespread and not self.is_routine


@cache
def ordinary_answers() -> tuple[OrdinaryAnswer, ...]:
    """Return the answers in their order: of two that give equally bad findings, the earlier is asked first."""
    answers = []
    for answer in map(_ordinary_answer, rows_of("ordinary_answers.tsv")):
        # A row with the value `X, rarely Y` gives two answers, and only few systems give the second.
        typical, _, rare = answer.value.partition(", rarely ")
        if rare:
            answers += [replace(answer, value=typical), replace(answer, value=rare, raised_by="few")]
        else:
            answers.append(answer)
    return tuple(answers)


def _ordinary_answer(row: list[str]) -> OrdinaryAnswer:
    """Parse a row of `ordinary_answers.tsv`: an answer that archlint tries for an unset field.

    `when` says when to try it: where a check `missed` the field, `always`, or `paired` with the row above.
    """
    topic, raised_by, group, subject, field, value, codes, when, risky_side, stake, *technologies = row
    field, _, variant = field.partition(_VARIANT)
    return OrdinaryAnswer(
        topic=topic,
        raised_by=raised_by,
        group=None if group == NO_WORDS else group,
        subject=subject,
        field=field,
        value=value,
        codes=tuple(codes.split()),
        is_always_tried=when != "missed",
        is_paired=when == "paired",
        risky_side=None if risky_side == NO_WORDS else risky_side,
        stake=stake,
        technologies=tuple(technologies),
        variant=variant,
    )


@cache
def checks_of_risks() -> frozenset[str]:
    """Return the codes of the checks on duplicates, single points of failure and partitions.

    They come from the table of typical answers, without the rows that are limited to certain technologies.
    """
    answers = (answer for answer in ordinary_answers() if answer.topic in RISKS and not answer.technologies)
    return frozenset(code for answer in answers for code in answer.codes)


@cache
def checks_of_risks_alone() -> frozenset[str]:
    """Return those of `checks_of_risks` that no answer on another topic, such as slow calls, leads to."""
    of_other_topics = (answer for answer in ordinary_answers() if answer.topic not in RISKS)
    return checks_of_risks().difference(code for answer in of_other_topics for code in answer.codes)


@cache
def joint_questions() -> dict[str, JointQuestion]:
    """Return the questions that ask several components for one fact, by the name of their group."""
    rows = rows_of("joint_questions.tsv")
    return {
        group: JointQuestion(text, conjunction, asked == "once", rank == "routine")
        for group, text, conjunction, asked, rank in rows
    }


@cache
def shared_questions() -> dict[str, SharedQuestion]:
    """Return the wording that asks several components at once, by kind of question."""
    questions = (SharedQuestion(text, tuple(kinds)) for text, *kinds in rows_of("shared_questions.tsv"))
    return {kind: question for question in questions for kind in question.kinds}


def field_questions(variant: str = "") -> dict[str, FieldQuestion]:
    """Return the question for each field, by route with `*` for names: `datastores.*.backup`."""
    return questions_by_variant()[variant]


@cache
def questions_by_variant() -> dict[str, dict[str, FieldQuestion]]:
    """Return the questions by route: the usual ones under "", and special wordings under their names."""
    rows = list(rows_of("questions.tsv"))
    texts = {row[0]: row[1] for row in rows}
    questions: dict[str, dict[str, FieldQuestion]] = {}
    for row in rows:
        route, _, variant = row[0].partition(_VARIANT)
        questions.setdefault(variant, {})[route] = _field_question(row, texts)
    return questions


def _field_question(row: Sequence[str], texts: Mapping[str, str]) -> FieldQuestion:
    """Parse a row of the question table. `texts` maps routes to wording, so that rows can share one question."""
    route, text, place, example, stake, harm, when, who, *optional = row
    explanation, *values = optional or [""]
    if explanation == "yes/no":
        explanation = YES_OR_NO
    # A text of the form `=ROUTE` reuses the question of that route.
    kind = text.removeprefix(_SAME_AS) if text.startswith(_SAME_AS) else route
    question = FieldQuestion(
        kind, texts[kind], place, example, stake, int(harm), int(when), who, explanation, tuple(values or [EXAMPLE])
    )
    if not place.startswith("["):
        return question
    # The column has the form `[NEEDS] USUAL PLACE | OTHER PLACE`.
    needs, _, places = place[1:].partition("] ")
    usual, _, elsewhere = places.partition(" | ")
    return replace(question, found=usual, found_needs=needs, found_elsewhere=elsewhere)
