"""Looks up in `knowledge/` when the support of a version ends, what follows, and which images are gone."""

from __future__ import annotations

import datetime
import re
from functools import cache

from msgspec import Struct

from archlint.knowledge.dates import date_of
from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.parsing import rows_of

Release = tuple[int, ...]
_TABLES = ("support.tsv", "support_by_hand.tsv")
_RUNTIME = re.compile(r"([a-z-]{1,20})@?(\d{1,4}(?:\.\d{1,3}){0,2})?(?:\.x)?")
_OFFICIAL = re.compile(r"^(?:.{0,200}/)?(?:library|bitnami|bitnamilegacy)/")
_DOCKER_HUB = re.compile(r"^(?:registry-1\.|index\.)?docker\.io/")


class Withdrawal(Struct, frozen=True):
    """Images under `prefix` were gone by `date`. Copies are under `successor`."""

    prefix: str
    date: datetime.date
    successor: str


def withdrawal_of(image: str) -> Withdrawal | None:
    """Return the withdrawal that removed the image from its registry, or None. A tag of `*` is an unknown version."""
    for prefix, rest, day, successor in rows_of("withdrawn_images.tsv"):
        if re.fullmatch(re.escape(prefix) + rest, _DOCKER_HUB.sub("", image)):
            return Withdrawal(prefix, datetime.date.fromisoformat(day), successor)
    return None


class Support(Struct, frozen=True):
    """The end of support of a version. Standard support had ended by `end`.

    After `last`, `provider` no longer runs the version or rejects updates. `follows` is a word of `support_terms.tsv`;
    it and `provider` are empty if only the fixes stop. `is_announced` means that `end` was still ahead when the table
    was made, and such dates often move.
    """

    end: datetime.date
    last: datetime.date | None
    provider: str
    follows: str
    is_of_all_versions: bool
    is_announced: bool = False
    technology: str = ""
    engine: str = ""
    release: Release = ()


def technologies_with_support() -> list[str]:
    """Return the slugs of the technologies that have an end of support in the tables."""
    return sorted({row[0] for name in _TABLES for row in rows_of(name)} & NAMES.keys())


def support_of(technology: str, engine: str = "", release: Release = ()) -> Support | None:
    """Return when the support of a release ends, or None if that is not known.

    None also results if the release is too vague to decide, as Redis 7 is. A release before the oldest row gets that
    row.
    """
    rows = _support_rows(technology, engine)
    if not rows:
        return None
    oldest_release, oldest_support = rows[0]
    # Compare only the version parts that both releases have.
    if release[: len(oldest_release)] < oldest_release[: len(release)]:
        return oldest_support
    for version, support in rows:
        # An unlisted minor version ended no later than the next listed one, which comes before its major's row.
        is_earlier_minor = len(release) >= len(version) > 1 and release[0] == version[0] and release < version
        if release[: len(version)] == version or is_earlier_minor:
            return support
    return None


def later_versions(support: Support) -> dict[str, datetime.date]:
    """Return the later versions of the same product with the ends of their support, the oldest first."""
    # A function platform's runtime has its version in its name, such as `python3.9`.
    if not support.release:
        return _later_runtimes(support.technology, support.engine)
    ends = {release: row.end for release, row in _support_rows(support.technology, support.engine)}
    summary_releases = {release[:-1] for release in ends}  # the row of MySQL 8 only sums up those of 8.0 to 8.4
    later = sorted(
        release for release in ends.keys() - summary_releases if release[: len(support.release)] > support.release
    )
    return {".".join(map(str, release)): ends[release] for release in later}


def _later_runtimes(host: str, runtime: str) -> dict[str, datetime.date]:
    """Return the host's later runtimes of the same language, by the host's names, with their ends of support."""
    language, version = _split_runtime(runtime)
    rows = [row for table in _TABLES for row in rows_of(table)]
    names = dict.fromkeys(name for technology, name, *_ in rows if technology == host)
    # Lambda spells its Node.js runtimes like `nodejs20.x`.
    suffix = ".x" if (host, language) == ("lambda", "nodejs") else ""
    later = {}
    for name in sorted(names, key=_split_runtime):
        other_language, other_version = _split_runtime(name)
        if other_language == language and other_version > version:
            _, support = _support_rows(host, name)[0]
            later[name + suffix] = support.end
    return later


def _split_runtime(name: str) -> tuple[str, Release]:
    """Return a runtime's language and version: `python` and (3, 9) for `python3.9`. .NET Core counts as .NET."""
    language = re.split(r"[\d.]", name)[0].removesuffix("core")
    return language, tuple(map(int, re.findall(r"\d+", name)))


def is_release(technology: str, version: str) -> bool:
    """Return whether the support table has a row for this version of the technology."""
    for listed, _ in _support_rows(technology, ""):
        # A row matches by prefix, so that of 8.0 covers 8.0.36.
        if listed and _parse_release(version)[: len(listed)] == listed:
            return True
    return False


def support_of_runtime(host: str, runtime: str) -> tuple[str, Support] | None:
    """Return the display name and the support of a runtime such as `nodejs18.x` or `python@3.9`, or None."""
    # A function platform such as Lambda has its own deprecation dates, which override the language's.
    terms = rows_of("support_terms.tsv")
    if any(technology == host and consequence == "freeze" for technology, _, _, consequence in terms):
        support = support_of(host, runtime.replace("@", "").removesuffix(".x"))
        return (runtime, support) if support else None
    if (match := _RUNTIME.fullmatch(runtime)) is None:
        return None
    language, version = match.groups(default="")
    slug = NAMES[language][0] if language in NAMES else language  # resolve an alias
    name = next((name for row_slug, name, _ in rows_of("runtimes.tsv") if row_slug == slug), None)
    support = support_of(slug, release=_parse_release(version))
    return (f"{name} {version}".strip(), support) if name and support else None


def is_runtime(slug: str) -> bool:
    """Return whether a technology is a runtime, such as `node`."""
    return any(row[0] == slug for row in rows_of("runtimes.tsv"))


def runtime_in(text: str) -> str | None:
    """Return the runtime of an image, such as `node@18` for `node:18-alpine`; None if its support is unknown."""
    short_name = _OFFICIAL.sub("", _DOCKER_HUB.sub("", text))
    for slug, _, pattern in rows_of("runtimes.tsv"):
        match = re.match(pattern, short_name)
        if match is None:
            continue
        version = match[1]
        if support_of(slug, release=_parse_release(version)):
            return f"{slug}@{version}".removesuffix("@")
    return None


def withdrawn_chart(name: str) -> tuple[str, str]:
    """Return the last version of a Bitnami chart whose default images are gone, and its main image, or "" each."""
    for chart, version, image in rows_of("withdrawn_charts.tsv"):
        if chart == name:
            return version, image.strip("-")  # "-" marks an empty cell
    return "", ""


def removal_of(version: str, kind: str) -> tuple[str, str] | None:
    """Return the Kubernetes release that removed this API version of a kind, and the successor (or ""), or None."""
    for api_version, kinds, release, successor in rows_of("removed_apis.tsv"):
        if api_version == version and kind in kinds.split():
            return release, "" if successor == "none" else successor
    return None


def kubernetes_release_date(release: str) -> datetime.date:
    """Return the date of a Kubernetes release, to within about six weeks.

    1.22 came on 2021-08-04, and there are three releases a year (KEP-2572).
    """
    return datetime.date(2021, 8, 4) + datetime.timedelta(days=122 * (_parse_release(release)[1] - 22))


def _parse_release(version: str) -> Release:
    return tuple(map(int, version.split("."))) if version else ()


@cache
def _support_rows(technology: str, engine: str) -> list[tuple[Release, Support]]:
    """Return each release of the technology and engine in the support tables, with its support."""
    provider, consequence = _support_terms(technology, engine)
    rows = []
    for table in _TABLES:
        for row_technology, row_engine, version, *days in rows_of(table):
            if row_technology != technology or row_engine != engine:
                continue
            end, *shutdown_dates = map(datetime.date.fromisoformat, days)
            release = _parse_release(version)
            support = Support(
                end=end,
                last=shutdown_dates[0] if shutdown_dates else None,
                provider=provider,
                follows=consequence,
                is_of_all_versions=not engine and not version,
                is_announced=end > date_of(table),
                technology=technology,
                engine=engine,
                release=release,
            )
            rows.append((release, support))
    return rows


def _support_terms(technology: str, engine: str) -> tuple[str, str]:
    """Return the provider and what it does after standard support ends, such as "upgrade", or "" for both."""
    terms = {}
    for row_technology, row_engine, provider, consequence in rows_of("support_terms.tsv"):
        if row_technology == technology:
            terms[row_engine] = (provider, consequence)
    terms_for_any_engine = terms.get("", ("", ""))
    return terms.get(engine) or terms_for_any_engine
