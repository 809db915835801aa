"""Certificates that expire."""

from __future__ import annotations

import datetime
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.common.time_units import DAY
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    System,
    check,
    quoted_edit,
    show,
    stated,
)

RENEWAL_DAYS = 30.0
"""Days before the expiry at which programs renew a certificate, and people still have time to renew it."""
URGENT_DAYS = 7
"""With fewer days left, a warning that waits for next week's review comes too late."""


@check("OPS052", "certificate-expiry", severity=ERROR, mentions=("certificates",), harm=5, when=2)
def certificate_expiry(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A certificate may expire without being renewed.

    What it finds: certificates in `operations.certificates` that aren't renewed automatically, and have expired or will
    expire within 30 days (or `alert_before`, if longer). One with no expiry alert (`alert_before: none`) is a warning
    whatever its date. The finding is an error in the last week before expiry, and afterwards.

    Automatic renewal can fail too. An auto-renewed certificate gets a warning in its last week, if less than
    `alert_before` remains or `alert_before` is `none`.

    Why it matters: the moment a certificate expires, every client in every region rejects it. Restarts and replicas
    don't help. Certificates that last for years are the riskiest, because nobody remembers how the last one was issued.

    At 3 AM: all connections started failing with "certificate has expired", exactly on the minute or hour. Issue a new
    certificate for the same names, and install it everywhere the old one is used. `openssl s_client -connect HOST:443`
    shows which one is being served.

    How to fix: automate renewal, and run it a month before expiry. Until then, keep an inventory of all certificates,
    including service-to-service and code-signing ones, and alert 30 days before each expires.

    When it is wrong: if the certificate has already been renewed, update `expires`.

    Sources: Mozilla, "Add-ons Outage Post-Mortem Result", 2019,
    https://hacks.mozilla.org/2019/07/add-ons-outage-post-mortem-result/; Let's Encrypt, "Integration Guide",
    https://letsencrypt.org/docs/integration-guide/ (renew with a third of the lifetime left).

    Risky:
        archlint: 1
        system: {name: shop}
        operations:
          certificates: [{name: payments-client, expires: 2026-11-28, renewal: manual}]

    Safe:
        archlint: 1
        system: {name: shop}
        operations:
          certificates: [{name: payments-client, expires: 2026-11-28, renewal: automatic}]
    """
    certificates = stated(system.manifest.operations, "certificates")
    if not certificates:
        raise NotApplicable
    for index, certificate in enumerate(certificates):
        place = Element(system, certificate.name, ("operations", "certificates", index), certificate)
        days_left = None if certificate.expires is None else (certificate.expires - analyses.today).days
        alert_before = NONE if certificate.alert_before == 0 else certificate.alert_before
        if certificate.renewal == "automatic":
            if days_left is None or not 0 <= days_left < URGENT_DAYS:
                continue
            if alert_before == NONE:
                yield _unwatched_renewal_finding(place, certificate.expires)
            elif isinstance(alert_before, float) and days_left < alert_before // DAY:
                yield _stalled_renewal_finding(place, certificate.expires)
            continue

        # A manual renewal is due a month ahead, or when its alert fires if that is earlier.
        notice_days = RENEWAL_DAYS
        if alert_before not in (None, NONE):
            notice_days = max(RENEWAL_DAYS, float(alert_before) / DAY)
        if days_left is not None and days_left <= notice_days:
            yield _expiry_finding(place, certificate.expires, days_left)
        if alert_before == NONE:
            yield _no_alert_finding(place, certificate)


def _expiry_finding(place: Element, end: datetime.date, days_left: int) -> Finding:
    """Return the finding for a manually renewed certificate that expires soon or has expired."""
    state = "has expired" if days_left < 0 else f"expires on {end}"
    when = f"expired on {end}" if days_left < 0 else f"expires on {end} (in {show(days_left * DAY, 's')})"
    return Finding(
        at=place,
        field="expires",
        severity=ERROR if days_left < URGENT_DAYS else WARNING,
        when=4,
        message=(
            f"Certificate '{place.name}' {when} and isn't renewed automatically. All clients reject an expired "
            "certificate"
        ),
        summary=f"certificate '{place.name}' {state}",
        evidence=(Evidence("time left", days_left * DAY, "s"),),
        remedy=manual_step(
            "Renew it now, and set `expires` to the new date. Then automate renewal (`renewal: automatic`)."
        ),
        key=place.name,
    )


def _no_alert_finding(place: Element, certificate: Any) -> Finding:
    """Return the finding for a manually renewed certificate without an alert before its expiry."""
    date_text = f" on {certificate.expires}" if certificate.expires is not None else ""
    return Finding(
        at=place,
        field="alert_before",
        severity=WARNING,
        message=f"Certificate '{place.name}' is renewed manually, and no alert fires before it expires{date_text}",
        summary=f"no expiry alert on certificate '{place.name}'",
        remedy=(
            "Automate renewal ("
            + quoted_edit("renewal: automatic")
            + "), and alert 30 days before expiry ("
            + quoted_edit("alert_before: 30d")
            + ")."
        ),
        key=place.name,
    )


def _unwatched_renewal_finding(place: Element, end: datetime.date) -> Finding:
    """Return the finding for an automatically renewed certificate that expires soon and has no alert."""
    return Finding(
        at=place,
        field="alert_before",
        severity=WARNING,
        when=4,
        message=(
            f"Certificate '{place.name}' expires on {end} and has no expiry alert, so a failed automatic renewal "
            "would go unnoticed"
        ),
        summary=f"no expiry alert on certificate '{place.name}'",
        remedy=(
            "Check that the certificate was renewed, and update `expires`. Add an alert for overdue renewals ("
            + quoted_edit("alert_before: 14d")
            + ")."
        ),
        key=place.name,
    )


def _stalled_renewal_finding(place: Element, end: datetime.date) -> Finding:
    """Return the finding for a certificate that expires so soon that automatic renewal may have failed."""
    return Finding(
        at=place,
        field="expires",
        severity=WARNING,
        when=4,
        message=f"Certificate '{place.name}' expires soon ({end}), so its automatic renewal may have stopped",
        summary=f"certificate '{place.name}' expires on {end}",
        remedy="Check that the certificate was renewed, then update or remove `expires`.",
        key=place.name,
    )
