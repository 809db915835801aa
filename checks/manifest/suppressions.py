"""Waivers and ignore comments that suppress nothing."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.common.phrases import listed
from archlint.plugin import WARNING, Finding, Ignore, Iterator, Options, Trait, Waiver, check, either


@check("MAN011", "unused-waiver", severity=WARNING, harm=0, when=1, traits=(Trait.UNUSED_ACCEPTANCE,))
def unused_waiver(waiver: Waiver, analyses: Analyses) -> Iterator[Finding]:
    """A waiver doesn't suppress any finding.

    What it finds: a `waivers` entry that has no effect, for one of these reasons:

    - Its check reports nothing at or below its `path`.
    - It refers to an unknown check or limit, or to a check that can't be waived.
    - Its `path` is invalid.
    - It lists an unknown production environment under `productions`.

    Nothing is reported if the waived check didn't run or lacked data, or if the waiver may be needed by a production
    environment that wasn't read. Runs with `--set` or `--scale-load` are exempt too. MAN013 reports incomplete waivers,
    and MAN012 reports expired ones.

    Why it matters: the risk is gone, but the waiver is still there. If a change brings the risk back, the waiver will
    hide it.

    At 3 AM: only four of the fifteen accepted risks still exist, and no one knows which four.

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
    """A waiver has expired, so its findings are reported again.

    What it finds: a `waivers` entry whose `until` date has passed. A waiver is still valid on that date itself.

    Why it matters: the risk was only accepted until that date, so it is due for review.

    At 3 AM: a risk that was accepted for three months is still there two years later.

    How to fix: fix the underlying problem and remove the waiver. Or ask its owner to extend it.

    When it is wrong: the system clock is wrong. Set the date with `--today`.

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
    """A waiver is missing its owner, reason or expiry date, so it has no effect.

    What it finds: a `waivers` entry that is missing `owner`, `reason` or `until`.

    Why it matters: an accepted risk needs an owner. Without a reason, no one can tell later whether the waiver is still
    justified. Without an expiry date, no one will review it.

    At 3 AM: you are paged for a known, waived risk, and there is no owner to ask about it.

    How to fix: set all three fields, or remove the entry. To suppress a finding on a single line, you can use an ignore
    comment instead: `# archlint: ignore[CODE] reason`.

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
    """An ignore comment doesn't suppress any finding.

    What it finds: a check or limit listed in `# archlint: ignore[...]` that has no finding on that line. Each name in
    the list is checked separately. A comment on its own line applies to the next line that isn't blank or a comment.

    Nothing is reported if the ignored check didn't run or lacked data, or in runs with `--set` or `--scale-load`.

    Why it matters: the comment describes a problem that no longer exists. If the problem returns on that line, the
    comment will hide it.

    At 3 AM: a stale comment marks the missing timeout as a known issue, so everyone looks elsewhere.

    How to fix: remove the unused name, or the whole comment if it lists no others. Or move the comment to the line with
    the finding.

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
            summary=f"unused ignore comment for `{name}`",
            remedy=either(f"Remove {removal}", "Move the comment to the line of the finding"),
            key=name,
        )


@dataclass(frozen=True, slots=True)
class MalformedIgnore(Options):
    """`require-reason`: report an ignore without a reason; it still suppresses."""

    require_reason: bool = False


@check("MAN016", "malformed-ignore", severity=WARNING, options=MalformedIgnore, harm=0, when=1)
def malformed_ignore(ignore: Ignore, analyses: Analyses, options: MalformedIgnore) -> Iterator[Finding]:
    """An ignore comment is malformed or refers to an invalid check.

    What it finds: an ignore comment with any of these mistakes:

    - `# archlint:` followed by anything other than `ignore[...]`
    - missing or empty brackets, or a space before them
    - a misspelt `archlint:`
    - a prefix such as `LAW` instead of individual checks
    - an unknown check or limit
    - a check that can't be ignored (MAN001 to MAN006 and MAN011 to MAN016)
    - no reason, if the `require-reason` option is enabled

    Why it matters: the invalid part looks as if it suppresses a finding, but it doesn't. archlint won't guess what you
    meant, because a wrong guess would hide findings that no one has reviewed.

    At 3 AM: a finding that everyone thought was suppressed turns out to be a real problem.

    How to fix: use the form `# archlint: ignore[CODE, ...] reason`. The brackets can contain check codes, check names
    or limit IDs.

    When it is wrong: the check comes from a plugin that isn't installed here. Install the plugin.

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
