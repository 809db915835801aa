"""Waivers and ignore comments that suppress nothing."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.checks.summaries import fitting
from archlint.phrases import listed
from archlint.plugin import WARNING, Finding, Ignore, Iterator, Options, Trait, Waiver, check, either
from archlint.records import dataclass


@check("MAN011", "unused-waiver", severity=WARNING, harm=0, when=1, traits=(Trait.UNUSED_ACCEPTANCE,))
def unused_waiver(waiver: Waiver, analyses: Analyses) -> Iterator[Finding]:
    """A waiver suppresses nothing.

    What it finds: an entry of `waivers` whose check finds nothing at its route or below. Also an entry that can never
    suppress anything: no check or limit has the name, the check cannot be waived, or the path is not a route. Also a
    name under `productions` that the system does not have. The check reports nothing if the other check did not run or
    had not enough data, if a production that was not read may need the waiver, and under `--set` and `--scale-load`.
    MAN013 reports incomplete waivers, and MAN012 expired ones.

    Why it matters: the risk is gone, but the waiver is still there. If a change brings the risk back, no one sees it.

    At 3 AM: the list of accepted risks has fifteen entries, of which four exist, and no one knows which.

    How to fix: remove the entry. If the finding has moved, update `path` to match.

    When it is wrong: the manifest is checked under several profiles, and only one of them has the finding.

    Sources: archlint's own; ISO/IEC 27005:2022, Guidance on managing information security risks (accepted risks
    are reviewed), https://www.iso.org/standard/80585.html.

    Risky:
        archlint: 1
        system: {name: shop}
        waivers:
          - check: PRM092
            path: services.checkout.calls[ledger]
            reason: the ledger's client has a limit of its own
            owner: payments
            until: 2027-03-31
        services:
          checkout: {calls: [{to: ledger, timeout: 200ms}]}
        datastores:
          ledger: {nodes: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        waivers:
          - check: PRM092
            path: services.checkout.calls[ledger]
            reason: the ledger's client has a limit of its own
            owner: payments
            until: 2027-03-31
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}
    """
    if waiver.expired:
        return
    if waiver.mistake is not None:
        yield Finding(
            at=waiver,
            field=waiver.mistake.field,
            message=f"The waiver has no effect. {waiver.mistake.message}",
            summary=f"the waiver for `{waiver.name}` has no effect",
            remedy=waiver.mistake.remedy,
        )
    elif waiver.unknown_productions:
        names = _join_fields(waiver.unknown_productions, "or")
        yield Finding(
            at=waiver,
            field="productions",
            message=f"The waiver for `{waiver.name}` refers to an unknown production environment: {names}",
            summary=f"unknown environment in `{waiver.name}` waiver",
            remedy=either("Use the environment name that `archlint check` prints", "Remove the name"),
        )
    elif waiver.unused and not waiver.missing:
        path = waiver.spec.path
        where = f"at `{path}`" if path else "in this manifest"
        moved_hint = " If the finding has moved, update `path` to match." if path else ""
        yield Finding(
            at=waiver,
            message=f"The waiver for `{waiver.name}` matches no finding {where}",
            summary=f"the waiver for `{waiver.name}` has no effect",
            remedy=f"Remove the waiver.{moved_hint}",
        )


@check("MAN012", "expired-waiver", severity=WARNING, harm=0, when=1)
def expired_waiver(waiver: Waiver, analyses: Analyses) -> Iterator[Finding]:
    """A waiver has expired, and its findings are reported again.

    What it finds: an entry of `waivers` whose `until` is before today. It is valid through that day.

    Why it matters: someone accepted a risk until that day, and promised to decide again.

    At 3 AM: the risk that was accepted for three months has been there for two years.

    How to fix: fix the cause and remove the entry. Or ask its owner to set a new date.

    When it is wrong: the clock of the machine is wrong. Set the date with `--today`.

    Sources: archlint's own; ISO/IEC 27005:2022, Guidance on managing information security risks (acceptance of a risk
    may be limited in time), https://www.iso.org/standard/80585.html.

    Risky:
        archlint: 1
        system: {name: shop}
        waivers:
          - check: PRM092
            path: services.checkout.calls[ledger]
            reason: the ledger's client has a limit of its own
            owner: payments
            until: 2026-09-30
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        waivers:
          - check: PRM092
            path: services.checkout.calls[ledger]
            reason: the ledger's client has a limit of its own
            owner: payments
            until: 2027-03-31
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}
    """
    until = waiver.spec.until
    if waiver.expired and until is not None:
        yield Finding(
            at=waiver,
            field="until",
            message=(
                f"The waiver for `{waiver.name}` expired on {until.isoformat()}, {_days_ago_text(until, analyses)}, "
                + ("so its finding is reported again" if waiver.matches else "and matches no finding")
            ),
            summary=f"the waiver for `{waiver.name}` expired {_days_ago_text(until, analyses)}",
            remedy=(
                either("Fix the cause and remove the waiver", "Ask its owner to set a new date in `until`")
                if waiver.matches
                else "Remove the waiver."
            ),
        )


def _days_ago_text(until: object, analyses: Analyses) -> str:
    days = (analyses.today - until).days  # type: ignore[operator]
    return "1 day ago" if days == 1 else f"{days:,} days ago"


@check("MAN013", "waiver-incomplete", severity=WARNING, harm=0, when=1)
def waiver_incomplete(waiver: Waiver, analyses: Analyses) -> Iterator[Finding]:
    """A waiver without owner, reason or end date suppresses nothing.

    What it finds: an entry of `waivers` without `owner`, `reason` or `until`.

    Why it matters: an accepted risk needs an owner. Without a reason, no one can decide later whether it still holds.
    Without an end date, no one will ask.

    At 3 AM: the page says "known, waived", and no one is named who can explain it.

    How to fix: add all three fields, or remove the entry. For one line, an ignore comment is enough:
    `# archlint: ignore[CODE] reason`.

    When it is wrong: never.

    Sources: archlint's own; ISO/IEC 27005:2022, Guidance on managing information security risks (risk owners approve
    what is accepted, with the justification), https://www.iso.org/standard/80585.html.

    Risky:
        archlint: 1
        system: {name: shop}
        waivers:
          - {check: PRM092, path: "services.checkout.calls[ledger]"}
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        waivers:
          - check: PRM092
            path: services.checkout.calls[ledger]
            reason: the ledger's client has a limit of its own
            owner: payments
            until: 2027-03-31
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}
    """
    if waiver.missing and not waiver.expired:
        yield Finding(
            at=waiver,
            field=waiver.missing[0],
            message=f"The waiver for `{waiver.name}` has no {_join_fields(waiver.missing, 'or')}, "
            f"so it suppresses nothing",
            summary=f"the waiver for `{waiver.name}` is incomplete",
            remedy=f"Add {_join_fields(waiver.missing, 'and')}, or remove the waiver.",
        )


def _join_fields(fields: Iterable[str], conjunction: str) -> str:
    """Return the fields as a phrase in backticks, with `conjunction` before the last."""
    return listed([f"`{field}`" for field in fields], conjunction)


@check("MAN014", "unused-ignore", severity=WARNING, harm=0, when=1, traits=(Trait.UNUSED_ACCEPTANCE,))
def unused_ignore(ignore: Ignore, analyses: Analyses) -> Iterator[Finding]:
    """An ignore comment suppresses nothing.

    What it finds: a check or limit in `# archlint: ignore[...]` that finds nothing on its line. Each name counts on its
    own. A comment alone on its line acts on the next line that is neither blank nor a comment. The check reports
    nothing if the other check did not run or had not enough data, and under `--set` and `--scale-load`.

    Why it matters: the comment describes a problem that no longer exists. If it returns on that line, no one sees it.

    At 3 AM: the comment says that the missing timeout is known, and everyone looks elsewhere.

    How to fix: remove the name, or the comment if it was the only name. Or move the comment to the line of the finding.

    When it is wrong: the manifest is checked under several profiles, and only one of them has the finding.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: ledger
                timeout: 200ms  # archlint: ignore[PRM092] the client has a limit of its own
        datastores:
          ledger: {nodes: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: ledger  # archlint: ignore[PRM092] the client has a limit of its own
        datastores:
          ledger: {nodes: 3}
    """
    for name in ignore.unused:
        problem = (
            "has no following line to apply to" if ignore.line is None else f"matches no finding on line {ignore.line}"
        )
        removal = "the comment" if ignore.unused == ignore.names else f"`{name}` from the comment"
        yield Finding(
            at=ignore,
            message=f"The ignore comment for `{name}` {problem}",
            summary=fitting(f"unused ignore comment for `{name}`", f"unused ignore for `{name}`"),
            remedy=either(f"Remove {removal}", "Move the comment to the line of the finding"),
            key=name,
        )


@dataclass(frozen=True, slots=True)
class MalformedIgnore(Options):
    """`require-reason`: report an ignore without a reason; it still suppresses."""

    require_reason: bool = False


@check("MAN016", "malformed-ignore", severity=WARNING, options=MalformedIgnore, harm=0, when=1)
def malformed_ignore(ignore: Ignore, analyses: Analyses, options: MalformedIgnore) -> Iterator[Finding]:
    """archlint does not understand a part of an ignore comment.

    What it finds: `# archlint:` followed by anything but `ignore[...]`; missing or empty brackets; a space before the
    brackets; a misspelt `archlint:`; a prefix such as `LAW`, where each check must be named; a name that is no check or
    limit; and a check that cannot be ignored (MAN001 to MAN006 and MAN011 to MAN016). With the option `require-reason`,
    also an ignore without a reason.

    Why it matters: the part suppresses nothing, but looks as if it did. archlint does not guess, because a wrong guess
    would hide findings that no one has read.

    At 3 AM: the finding that everyone thought was ignored was the real one.

    How to fix: write `# archlint: ignore[CODE, ...] reason`, with codes or slugs of checks, or IDs of limits.

    When it is wrong: the check belongs to a plug-in that is not installed here. Install it.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: ledger  # archlint: ignore[PRM] the client has a limit of its own
        datastores:
          ledger: {nodes: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: ledger  # archlint: ignore[PRM092] the client has a limit of its own
        datastores:
          ledger: {nodes: 3}
    """
    for mistake in ignore.mistakes:
        yield Finding(
            at=ignore,
            message=mistake.message,
            summary=f"the ignore comment on line {ignore.place.line} is malformed",
            remedy=mistake.remedy,
            key=mistake.text,
        )
    if options.require_reason and ignore.names and not ignore.reason:
        yield Finding(
            at=ignore,
            message=f"The ignore comment for {', '.join(f'`{name}`' for name in ignore.names)} gives no reason",
            summary=f"the ignore comment on line {ignore.place.line} has no reason",
            remedy="Add a reason after the brackets.",
            key="reason",
        )
