"""Warns about dates in ignore comments. Their authors may expect them to expire, but they never do."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.common.notes import Note
from archlint.system.suppressions import Ignore

_YEAR = r"20\d\d"
_DAY = r"\d\d?(?:st|nd|rd|th|\.)?"
_MONTH = (
    r"(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?"
    r"|nov(?:ember)?|dec(?:ember)?)\.?"
)
_FORMS = (
    rf"{_YEAR}[-/.]\d\d?[-/.]\d\d?",
    rf"{_YEAR}[-/ ]?q[1-4]|{_YEAR}-(?:0[1-9]|1[0-2])",
    rf"(?:\d\d?[-/.]\d\d?[-/.]|(?:0[1-9]|1[0-2])/){_YEAR}",
    rf"(?:{_DAY} )?{_MONTH}(?: {_DAY})?,? {_YEAR}",
    rf"q[1-4][-/ ]?{_YEAR}",
)
_DATE = re.compile(rf"(?<![\w/.-])(?:{'|'.join(_FORMS)})(?![\d/-])", re.IGNORECASE)
_OF_THE_PAST = re.compile(
    r"\b(?:since|as of|(?:accepted|added|agreed|approved|checked|decided|measured|reviewed|tested)"
    r"(?: (?:by|with) \S+)?(?: on| in)?)[ :,]*\Z",
    re.IGNORECASE,
)


def notes_on_dates(ignores: Iterable[Ignore]) -> Iterator[Note]:
    """Yield a note for each ignore whose reason has a date, unless that only says when it was decided."""
    for ignore in ignores:
        dates = _DATE.finditer(ignore.reason)
        end_dates = (date[0] for date in dates if not _OF_THE_PAST.search(ignore.reason, 0, date.start()))
        if end := next(end_dates, None):
            message = f"ignore comments never expire, so this one still applies after {end}; use a waiver with `until`"
            subjects = (*map(str, ignore.path[:2]), *ignore.names)
            yield Note(message, ignore.system.document.name, ignore.place.line, kind="dated-ignore", subjects=subjects)
