"""Certificates that expire."""

from __future__ import annotations

import datetime
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.checks.summaries import fitting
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
from archlint.time_units import DAY

RENEWAL_DAYS = 30.0
"""Days before the expiry at which programs renew a certificate, and people still have time to renew it."""
URGENT_DAYS = 7
"""With fewer days left, a warning that waits for next week's review comes too late."""


@check("OPS052", "certificate-expiry", severity=ERROR, mentions=("certificates",), harm=5, when=2)
def certificate_expiry(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A certificate expires, and nothing renews it.

    What it finds: certificates under `operations.certificates` that are not renewed automatically, and expire within
    30 days (or `alert_before`, if that is longer), or have expired. It is also a warning if no alert comes before a
    certificate expires (`alert_before: none`), whatever its date. In its last week and after it, it is an error.

    An automatic renewal can stop too. Such a certificate is a warning in its last week, if less than `alert_before` is
    left or that is `none`.

    Why it matters: at its last second, every client refuses the certificate, in all regions at once. Restarts and
    replicas do not help. Certificates that live for years are the worst: nobody remembers how the last one was made.

    At 3 AM: all connections fail with "certificate has expired" since a full minute or hour. Issue a new one with the
    same names, and install it wherever the old one is. `openssl s_client -connect HOST:443` shows which one is served.

    How to fix: renew automatically, a month before the end. Until then, list all certificates, also those between
    services and those that sign code, and alert 30 days before.

    When it is wrong: the certificate was renewed since. Update `expires`.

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
        notice_days = max(RENEWAL_DAYS, float(alert_before) / DAY) if alert_before not in (None, NONE) else RENEWAL_DAYS
        if certificate.renewal == "automatic":
            if alert_before == NONE and days_left is not None and 0 <= days_left < URGENT_DAYS:
                yield _unwatched_renewal_finding(place, certificate.expires)
            elif (
                isinstance(alert_before, float)
                and days_left is not None
                and 0 <= days_left < min(URGENT_DAYS, alert_before // DAY)
            ):
                yield _stalled_renewal_finding(place, certificate.expires)
        elif days_left is not None and days_left <= notice_days:
            yield _expiry_finding(place, certificate.expires, days_left)
        elif alert_before == NONE:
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
        summary=fitting(f"certificate '{place.name}' {state}", f"a certificate {state}"),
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
    """Return the finding for a certificate that is so near its expiry that its automatic renewal may have stopped."""
    return Finding(
        at=place,
        field="expires",
        severity=WARNING,
        when=4,
        message=f"Certificate '{place.name}' expires soon ({end}), so its automatic renewal may have stopped",
        summary=fitting(f"certificate '{place.name}' expires on {end}", f"a certificate expires on {end}"),
        remedy="Check that the certificate was renewed, then update or remove `expires`.",
        key=place.name,
    )
