"""Identifies container images that are partly unknown by the inputs that they are computed from."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.expanders.hcl.language.limits import MAX_NESTING
from archlint.importers.expanders.hcl.language.values import GAP, Unknown, Value
from archlint.importers.expanders.hcl.provenance import feeds_of
from archlint.production.parts import Origin
from archlint.production.provenance import feed_at

_IMAGE_IN_JSON = re.compile(r'"image"\s{0,9}:\s{0,9}"([^"\n]{0,2000})"', re.IGNORECASE)


def image_expressions(value: Value, origin: Origin, depth: int = 0) -> Iterator[str]:
    """Yield the image of each container in a value, with a fingerprint in place of each unknown part.

    A part whose inputs can't be traced stays a `GAP`.
    """
    data = (value.encodes or value).data
    if depth > MAX_NESTING:
        return
    if isinstance(data, Unknown):  # container definitions from a heredoc or `templatefile`
        if data.pieces:
            yield from _IMAGE_IN_JSON.findall(_with_fingerprints(value, origin))
    elif isinstance(data, dict) and "image" in data:
        yield _with_fingerprints(data["image"], origin)
    elif isinstance(data, dict | list):
        for child in data.values() if isinstance(data, dict) else data:
            yield from image_expressions(child, origin, depth + 1)


def _with_fingerprints(value: Value, origin: Origin, depth: int = 0) -> str:
    """Return a value as text. Each unknown part becomes a fingerprint of its inputs, or `GAP` if it has none."""
    data = value.data
    if not isinstance(data, Unknown):
        return str(data)
    if GAP not in data.text or depth > MAX_NESTING:
        return data.text
    if data.pieces:
        return "".join(_with_fingerprints(piece, origin, depth + 1) for piece in data.pieces)
    inputs = [feed.fingerprint for feed in feeds_of([value], origin)]
    if data.derivation is None:
        return GAP
    untraceable_input = feed_at(origin, GAP).fingerprint
    if untraceable_input in inputs:
        return GAP
    combined_fingerprint = feed_at(origin, (inputs, value.links)).fingerprint
    return f"${{{combined_fingerprint}}}"
