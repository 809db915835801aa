"""Links spans into traces. A span whose parent is in another service is a call between the two."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.observed import is_outside
from archlint.importers.sources.jaeger.spans import Key, Span

_MAX_SPANS_PER_ID = 4
"""A client span and its server span may share one id."""


class Traces:
    """All spans of an import. Services are named as they name themselves, without the namespace that Istio adds."""

    def __init__(self, spans: Iterable[Span]) -> None:
        self.spans = [span for span in spans if as_name(span.service)]
        self._by_key: dict[Key, list[Span]] = {}
        for span in self.spans:
            same_id = self._by_key.setdefault(span.key, [])
            if len(same_id) < _MAX_SPANS_PER_ID:
                same_id.append(span)
        self._short_names = self._names_without_namespace()
        self._name_by_spelling: dict[str, str] = {}
        for service in dict.fromkeys(span.service for span in self.spans):
            name = self._short_names.get(service) or as_name(service)
            self._name_by_spelling.setdefault(_normalise_name(service), name)
            self._name_by_spelling.setdefault(_normalise_name(name), name)

    def name(self, span: Span) -> str:
        """Return the component name of the span's service."""
        return self._short_names.get(span.service) or as_name(span.service)

    def _names_without_namespace(self) -> dict[str, str]:
        """Return each service's name without its Istio namespace, where that short name is unique."""
        short_names: dict[str, str | None] = {}
        for span in self.spans:
            namespace = span.tags.get("istio.namespace")
            has_namespace = namespace is not None and span.service.endswith(f".{namespace}")
            short_names[span.service] = as_name(span.service.removesuffix(f".{namespace}")) if has_namespace else None
        name_counts = Counter(short or as_name(service) for service, short in short_names.items())
        return {service: short for service, short in short_names.items() if short and name_counts[short] == 1}

    def parent(self, span: Span) -> Span | None:
        """Return the span that caused this one, or None. If client and server share an id, return the client's."""
        if span.shared or span.kind == "server":
            for other in self._by_key[span.key]:
                if other.kind == "client" and other is not span:
                    return other
        candidates = self._by_key.get(span.parent, []) if span.parent is not None else []
        # If a client and a server span share the parent's ID, prefer the one in this span's service.
        return next(
            (other for other in candidates if other.service == span.service), candidates[0] if candidates else None
        )

    def crossings(self) -> Iterator[tuple[Span, Span]]:
        """Yield each (parent, span) pair whose two spans are in different services."""
        for span in self.spans:
            parent = self.parent(span)
            if parent is not None and parent.service != span.service:
                yield parent, span

    def find(self, host_or_name: str | None) -> str | None:
        """Return the name of the traced service with this name or host, or None."""
        if not host_or_name:
            return None
        name = self._name_by_spelling.get(_normalise_name(host_or_name))
        if name is None and not is_outside(host_or_name):
            name = self._name_by_spelling.get(_normalise_name(host_or_name.split(".")[0]))
        return name


def _normalise_name(name: str) -> str:
    return name.lower().split(".svc.")[0].replace("_", "-")
