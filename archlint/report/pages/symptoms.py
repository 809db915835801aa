"""Finds the pages of problems, limits and checks for an error text or a few words of a symptom."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.engine.registry.documentation import page_of
from archlint.knowledge.problems.building import problems
from archlint.knowledge.problems.errors import common_errors_in
from archlint.report.pages.explanation import Explanation
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.plugin import Check

SECTION = "At 3 AM"
SHOWN = 6
RARE = 14
"""A word with at least this many letters is the name of a specific error."""
QUOTED = 0.9
"""The score of an error text that is part of a longer text."""
ENOUGH = 0.6
"""The share of a symptom's words that a text must have."""
_COMMON = re.compile(
    r"a|already|an|and|are|as|at|be|by|can|error|fatal|for|from|in|is|it|no|not|of|on|or|sorry|the|to|was|were|with"
)
_SYNONYMS = {"client": "connection", "saturated": "full", "rejected": "refused"}
"""Words that errors use for one thing: PostgreSQL has too many clients where MySQL has too many connections."""
_VERB_ENDING = re.compile(r"(?<=...)(?:ing|ed|e)$")


class SymptomMatch(Struct, frozen=True):
    """A page that matches a symptom. `name` is its topic for `explain`, and `says` is the matching line.

    `is_own` is false for a service that runs another technology.
    """

    name: str
    says: str
    means: str
    score: float
    is_own: bool = True


def explanation_of_symptom(text: str, catalogue: Catalogue, checks: Iterable[Check]) -> Explanation | None:
    """Return a page that lists the errors, problems, limits and checks that match a symptom, or None.

    A match is a common error, or has most words of the symptom. A single word must be a common error.
    """
    errors = common_errors_in(text)
    common = [SymptomMatch(error.topic, error.text, error.cause, QUOTED) for error in errors]
    words = _search_words(text)
    limits = list[SymptomMatch]()
    pages = list[SymptomMatch]()
    known_problems = list[SymptomMatch]()
    if words and " " in text:
        limits = _best_matches(_limit_matches(text, words, catalogue))
        pages = _best_matches(_check_matches(text, words, checks))
        known_problems = _best_matches(_problem_matches(text, words))
    matches = [*common, *known_problems, *limits, *pages]
    if not matches:
        return None
    sections = {
        heading: "\n".join(f"- {match.name}: {match.says}\n  - {match.means}" for match in group)
        for heading, group in (
            ("Common causes", common),
            ("Problems with similar symptoms", known_problems),
            ("Limits with this error", limits),
            ("Related checks", pages),
        )
        if group
    }
    items = [{"name": match.name, "text": match.says, "meaning": match.means} for match in matches]
    best = _most_relevant(matches, limits, common, common_origin=errors[0].origin if errors else "")
    title = f'"{text}"'
    summary = f"Read more: archlint explain {best.name}"
    return Explanation("symptom", title, summary, {}, sections, {}, {"id": text, "matches": items})


def _most_relevant(
    matches: list[SymptomMatch], limits: list[SymptomMatch], common: list[SymptomMatch], *, common_origin: str
) -> SymptomMatch:
    """Return the match to read first. `common_origin` is the technology that prints the first `common` error."""
    # A score above 1 is an exact match. Services that only run another technology repeat its errors, so skip them.
    has_one_exact_limit = sum(match.is_own and match.score > 1 for match in limits) == 1
    if common:
        # A common error wins, unless that exact match is a limit of the same technology.
        if has_one_exact_limit and limits[0].name.startswith(f"{common_origin.lower()}/"):
            return limits[0]
        return common[0]
    # The error of one technology says more than the problem that it belongs to.
    if has_one_exact_limit:
        return limits[0]
    return max(matches, key=lambda match: match.score)


def _limit_matches(text: str, words: frozenset[str], catalogue: Catalogue) -> Iterator[SymptomMatch]:
    """Yield a scored match for each distinct error text of a technology's limits."""
    for slug in catalogue.slugs():
        seen = set()
        technology = catalogue.technology(slug)
        # A service that runs another technology, as RDS runs PostgreSQL, only repeats that technology's errors.
        is_own = technology is None or not (
            technology.variant_of or any(variant.runs for variant in technology.variants)
        )
        for limit in catalogue.limits(slug):
            if limit.error and limit.error not in seen:
                seen.add(limit.error)
                yield SymptomMatch(
                    f"{slug}/{limit.id}", limit.error, limit.breaks, _score(text, words, limit.error), is_own
                )


def _problem_matches(text: str, words: frozenset[str]) -> Iterator[SymptomMatch]:
    """Yield a scored match for the symptom, the name and each alias of every known problem."""
    for problem in problems():
        for line in (problem.looks, problem.name, *problem.aliases):
            yield SymptomMatch(problem.id, problem.looks, problem.says, _score(text, words, line))


def _check_matches(text: str, words: frozenset[str], checks: Iterable[Check]) -> Iterator[SymptomMatch]:
    """Yield a scored match for each sentence in the section "At 3 AM" of every check."""
    for check in checks:
        page = page_of(check)
        for sentence in re.split(r"(?<=\.) ", " ".join(page.sections.get(SECTION, "").split())):
            yield SymptomMatch(check.code, sentence, page.summary, _score(text, words, sentence))


def _best_matches(matches: Iterable[SymptomMatch]) -> list[SymptomMatch]:
    """Return the best match of each page that scores enough, the highest first, at most `SHOWN`."""
    best: dict[str, SymptomMatch] = {}
    for match in matches:
        if match.score >= ENOUGH and match.score > (best[match.name].score if match.name in best else 0):
            best[match.name] = match
    ranked = sorted(best.values(), key=lambda match: (-match.score, not match.is_own, len(match.says), match.name))
    return ranked[:SHOWN]


def _score(text: str, words: frozenset[str], line: str) -> float:
    """Return the share of the symptom's words that a line has, or 2 if it has the exact text.

    A distinctive line whose words are all in the symptom scores at least `QUOTED`.
    """
    if text.lower() in line.lower():
        return 2.0
    line_words = _search_words(line)
    # A line of a log has much more than the error: the time, the class, the caller.
    is_distinctive = (
        len(line_words) > 2
        or any(len(word) >= RARE for word in line_words)
        or (len(line_words) > 1 and line.lower() in text.lower())
    )
    shared_fraction = len(words & line_words) / len(words)
    if is_distinctive and line_words <= words:
        return max(QUOTED, shared_fraction)
    return shared_fraction


def _search_words(text: str) -> frozenset[str]:
    """Return the word stems of a text in lower case, without numbers and common words."""
    words = re.findall(r"[a-z][a-z_]+", text.lower())
    singular = (word.removesuffix("s") for word in words if not _COMMON.fullmatch(word))
    return frozenset(_stem(_SYNONYMS.get(word, word)) for word in singular)


def _stem(word: str) -> str:
    """Remove a verb ending, so that "time", "timed" and "timing" match. An error name stays whole."""
    return word if len(word) >= RARE else _VERB_ENDING.sub("", word)
