"""Fingerprints of claims: a result counts only for the claims that its experiment was written for."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.queries.obligations.model import Obligation
from archlint.system.elements import Flow


def with_fingerprints(claims: Iterable[Obligation]) -> Iterator[Obligation]:
    """Yield the claims of one system, each with the fingerprint of its experiment.

    A proof that was recorded with another fingerprint no longer counts.
    """
    claims = list(claims)
    texts_by_experiment: dict[str, set[str]] = {}
    for claim in claims:
        texts_by_experiment.setdefault(claim.experiment, set()).add(_fingerprint_text(claim))
    digests = {}
    for experiment, texts in texts_by_experiment.items():
        lines = sorted({experiment, *texts} - {""})
        digests[experiment] = hashlib.sha256("\n".join(lines).encode()).hexdigest()[:8]
    for claim in claims:
        fingerprint = digests[claim.experiment]
        is_outdated = claim.evidence.holds and claim.evidence.fingerprint not in ("", fingerprint)
        changed = claim.changed or ("the claim has changed since the last test" if is_outdated else "")
        yield replace(claim, fingerprint=fingerprint, changed=changed)


def _fingerprint_text(claim: Obligation) -> str:
    """Return the targets and limits of a claim as the text from which its fingerprint is computed.

    Manifests store the digest, so the text has no wording that may change between versions. The rate of a load test is
    left out: it is recorded as a number.
    """
    limits = claim.limits
    if limits is None:
        return ""
    numbers = [limits.success, int(limits.may_fail), limits.after, limits.outage or 0, limits.delay]
    for percentile, seconds in limits.latencies:
        numbers += [percentile, seconds]
    flow_name = claim.at.name if isinstance(claim.at, Flow) else ""
    disrupted = sorted(claim.hits)
    return " ".join([flow_name, *disrupted, *(f"{number:.9g}" for number in numbers)])
