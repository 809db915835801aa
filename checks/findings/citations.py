"""Cites the document that a limit comes from."""

from __future__ import annotations

from archlint.plugin import Citation
lazy from archlint.analysis.limits.stated_limits import Limit


def cite_limit(limit: Limit, *, is_verified: bool) -> Citation:
    """Return the citation of a limit. An amount that the manifest sets can be verified although the limit is not."""
    return Citation(limit.source.title, limit.source.year, limit.name, is_verified)
