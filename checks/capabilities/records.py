"""Requirements on records: an audit trail of their changes, and encryption."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.limits.partitioned_logs import is_compacted
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.technology import runs
from archlint.checks.capabilities.breaches import Breach
from archlint.checks.fixes.outboxes import advise_instead_of_drop
from archlint.common.time_units import DAY
from archlint.plugin import ERROR, Component, Datastore, Related, Service, Topic, Unknown, show, stated

_SERVER_TLS_SETTINGS = ("ssl", "sslmode", "tls", "TransitEncryptionEnabled")
_DRIVER_TLS_SETTINGS = ("sslmode", "PGSSLMODE")
_DISK_ENCRYPTION_SETTINGS = ("StorageEncrypted", "AtRestEncryptionEnabled")
AUDIT_RETENTION = 365 * DAY
"""The shortest time, in seconds, for which PCI DSS 4.0 (10.5.1) requires an audit trail to be kept."""


def full_audit_trail(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of FullAuditTrail if audit messages can be dropped, or no topic or store keeps the changes."""
    yield from _dropped_audit_breach(journey)
    dead_letter_topics = analyses.dead_letters.topics
    places = [
        *(topic for topic in journey.topics if topic not in dead_letter_topics),
        *sorted(journey.written(), key=_name),
    ]
    without_history = [(place, reason) for place in places if (reason := _why_history_is_lost(place)) is not None]
    if not places or len(without_history) < len(places):
        return
    place, (field, explanation) = without_history[0]
    yield Breach(
        at=place,
        field=field,
        message=f"'{place.label}' {explanation}, and nothing else in the flow keeps the change history",
        summary=f"'{place.label}' discards change history",
        remedy="Write every change to a dedicated, uncompacted log, and retain it for as long as audits require.",
        severity=ERROR,
    )


def _name(component: Component) -> str:
    return component.name


def _why_history_is_lost(place: Component) -> tuple[str, str] | None:
    """Return (field, explanation) if a topic or datastore discards past changes, or None."""
    if isinstance(place, Topic):
        if place.spec.cleanup in ("compact", "compact-delete"):
            return "cleanup", f"keeps only the latest message per key (`cleanup: {place.spec.cleanup}`)"
        if is_compacted(place):
            return "settings", "keeps only the latest message per key (`cleanup.policy`)"
        retention = setting.value if (setting := retention_of(place)) else place.spec.retention
        if isinstance(retention, int | float) and retention < AUDIT_RETENTION:
            return "retention", f"retains messages for only {show(retention, 's')}"
    elif isinstance(place, Datastore) and stated(place.spec, "delete.mode") == "hard":
        return "delete.mode", "deletes records permanently (`mode: hard`)"
    return None


def _dropped_audit_breach(journey: Journey) -> Iterator[Breach]:
    """Yield a breach if each publish to a topic that keeps history drops its messages while the broker is down."""
    audit_publishes = [
        (publish, topic)
        for publish in journey.publishes
        if (topic := publish.topic) is not None
        and topic.spec.retention not in (None, "none")
        and not _why_history_is_lost(topic)
    ]
    if audit_publishes and all(publish.spec.on_failure == "drop" for publish, _ in audit_publishes):
        publish, topic = audit_publishes[0]
        yield Breach(
            at=publish,
            field="on_failure",
            message=f"Changes made by '{publish.publisher.label}' while the broker is down are never recorded in "
            f"'{topic.label}'",
            summary=f"'{topic.label}' can miss audit events",
            remedy=advise_instead_of_drop(publish),
            severity=ERROR,
            related=(Related(topic, "holds the audit trail", "retention"),),
        )


def confidentiality(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of Confidentiality for each setting of a component that turns encryption off."""
    # A sidecar or proxy on the way may encrypt in place of the target.
    proxied = {target for call in journey.calls if call.through for target in call.targets}
    sql_calls = (call for call in journey.calls if any(runs(target, "postgresql", "mysql") for target in call.targets))
    direct_clients = {call.caller for call in sql_calls if not call.through}
    for component in journey.components:
        # Check the driver's TLS settings on a direct SQL client, and the server's on anything but a service.
        server_keys = () if component in proxied or isinstance(component, Service) else _SERVER_TLS_SETTINGS
        tls_keys = _DRIVER_TLS_SETTINGS if component in direct_clients else server_keys
        for key in (*tls_keys, *_DISK_ENCRYPTION_SETTINGS):
            setting = named_setting(component, key)
            if setting is not None and flag(setting.value) is False:
                where = "at rest" if key in _DISK_ENCRYPTION_SETTINGS else "in transit"
                yield Breach(
                    at=component,
                    field=setting.field,
                    message=f"'{component.label}' doesn't encrypt data {where} (`{setting.key}` is off)",
                    summary=f"'{component.label}' has no encryption {where}",
                    remedy=f"Enable encryption (`{setting.key}`).",
                )
