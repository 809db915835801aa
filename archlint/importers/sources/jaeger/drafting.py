"""Turns traces into a draft: calls, messages, and latencies where there are enough samples."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from archlint.common.phrases import counted
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.observed import ObservedGraph, is_outside
from archlint.importers.drafting.quantities import duration
from archlint.importers.sources.jaeger.naming import PeerNames
from archlint.importers.sources.jaeger.peers import Message, Peer, message_of, peer_of, protocol_of, writes
from archlint.importers.sources.jaeger.spans import Span
from archlint.importers.sources.jaeger.tracing import Traces

MIN_TRACES = 100
PERCENTILES = ((0.5, "p50", MIN_TRACES), (0.95, "p95", MIN_TRACES), (0.99, "p99", 1000))
"""Each percentile with its field, and the number of traces of a component that it needs."""


class Tracing:
    """A reader that turns the spans of all files into components, calls and messages."""

    def __init__(self, spans: Sequence[Span], graph: ObservedGraph, draft: Draft) -> None:
        self._traces = Traces(spans)
        self._graph = graph
        self._draft = draft
        self._handled_span_ids: set[int] = set()
        self._messages: list[tuple[Span, Message]] = []
        self._brokers: list[str] = []
        """The broker's name for each entry of `_messages`."""
        self._durations: dict[str, list[float]] = {}
        self._trace_ids: dict[str, set[str]] = {}
        """By component: the IDs of the traces that its durations come from."""

    def read(self) -> None:
        """Add the services, peers, brokers, calls and latencies that the spans show to the graph."""
        for span in self._traces.spans:
            self._graph.add(self._traces.name(span), span.origin)
            if span.kind == "server":
                self._record_duration(self._traces.name(span), span)
        self._add_calls_between_services()
        self._skip_nested_client_spans()
        peers = list(self._untraced_peers())
        names = PeerNames({source for source, _ in self._graph.calls})
        for _, peer in peers:
            names.collect(peer)
        for span, peer in peers:
            self._add_call_to_peer(span, peer, names)
        for _, message in self._messages:
            names.collect(message.broker)
        for span, message in self._messages:
            broker = names.name(message.broker)
            self._brokers.append(self._graph.add(broker, span.origin, "brokers", message.broker.technology))
        self._add_latency_percentiles()

    def draft_messages(self) -> None:
        """Draft the topics with their publishers and consumers. Call this after the brokers are drafted."""
        for name, (span, message) in zip(self._brokers, self._messages, strict=True):
            broker = self._draft.find(name)
            component = self._draft.find(self._traces.name(span))
            topic = as_name(message.topic)
            if broker is None or broker.section != "brokers" or component is None or not topic:
                continue
            origin = span.origin if topic == message.topic else span.origin.noted(f"its name is {message.topic}")
            broker.topic(topic, origin)
            _state_publish_or_consume(component, f"{broker.name}/{topic}", span, message)

    def _add_calls_between_services(self) -> None:
        """Add a call for each span whose parent is in another service, unless a broker lies between them."""
        for parent, span in self._traces.crossings():
            source = self._traces.name(parent)
            target = self._traces.name(span)
            self._handled_span_ids.add(id(parent))
            is_message = span.kind == "consumer" or parent.kind == "producer"
            if is_message and self._is_via_broker(parent, span):
                continue
            call = self._graph.call(source, target, span.origin, protocol_of(span) or protocol_of(parent))
            if is_message or span.follows:
                call.facts.setdefault("async", True)
            elif writes(span):
                call.facts["access"] = "write"

    def _is_via_broker(self, producer: Span, consumer: Span) -> bool:
        """Return whether a broker lies between the two spans, and record a publish that the producer does not name."""
        sent = message_of(producer)
        received = message_of(consumer)
        # A producer that names no topic sent to the topic that was consumed.
        if sent is None and received is not None and producer.kind == "producer":
            self._messages.append((producer, Message(received.broker, received.topic, publishes=True, group=None)))
        return sent is not None or received is not None

    def _skip_nested_client_spans(self) -> None:
        """Mark the less informative of two nested client spans, such as a library's in a driver's, to be skipped."""
        for span in self._traces.spans:
            parent = self._traces.parent(span) if span.kind == "client" else None
            if parent is not None and parent.kind in ("client", "producer") and parent.service == span.service:
                parent_peer = peer_of(parent)
                parent_says_more = message_of(parent) is not None or (
                    parent_peer is not None and parent_peer.kind == "store"
                )
                self._handled_span_ids.add(id(span if parent_says_more else parent))

    def _untraced_peers(self) -> Iterator[tuple[Span, Peer]]:
        """Yield each outgoing span that no service answered with a span, with its peer. Also collect the messages."""
        unnamed: list[Span] = []
        for span in self._traces.spans:
            message = message_of(span)
            if message is not None:
                self._messages.append((span, message))
            elif id(span) not in self._handled_span_ids and _is_outgoing(span):
                peer = peer_of(span)
                if peer is not None:
                    yield span, peer
                elif span.kind == "client":
                    unnamed.append(span)
        if unnamed:
            note = f"ignored {counted(len(unnamed), 'call')} with no target host, datastore or service"
            self._draft.note(note, unnamed[0].origin, kind="unnamed-calls", subjects=[])

    def _add_call_to_peer(self, span: Span, peer: Peer, names: PeerNames) -> None:
        """Add the call of an outgoing span. If its target isn't a traced service, add a component for that too.

        A peer of the kind "other" is neither a datastore nor a broker, so it may be a service or an external.
        """
        source = self._traces.name(span)
        target = None
        if peer.kind == "other":
            target = self._traces.find(peer.name) or self._traces.find(peer.host)
        if target is None:
            section = peer.section
            if peer.kind == "other" and peer.host is not None and is_outside(peer.host):
                section = "externals"
            target = self._graph.add(names.name(peer), span.origin.noted("sends no spans"), section, peer.technology)
            self._record_duration(target, span)
        if not target:
            return
        call = self._graph.call(source, target, span.origin, protocol_of(span) if peer.kind == "other" else None)
        if writes(span):
            call.facts["access"] = "write"

    def _record_duration(self, name: str, span: Span) -> None:
        """Record the duration of a successful span for the component `name`."""
        if span.seconds is not None and not span.failed:
            self._durations.setdefault(name, []).append(span.seconds)
            trace_id, _ = span.key
            self._trace_ids.setdefault(name, set()).add(trace_id)

    def _add_latency_percentiles(self) -> None:
        for name, times in self._durations.items():
            component = self._graph.components.get(name)
            traces = len(self._trace_ids[name])
            if component is None or traces < MIN_TRACES:
                continue
            times.sort()
            note = f"based on {len(times)} responses in {traces} traces, not necessarily at peak"
            for share, field, min_traces in PERCENTILES:
                if traces >= min_traces:
                    seconds = times[math.ceil(share * len(times)) - 1]
                    component.facts[f"latency.{field}"] = (
                        duration(_round_seconds(seconds)),
                        component.origin.noted(note),
                    )


def _is_outgoing(span: Span) -> bool:
    return span.kind in ("client", "producer", "consumer") or (not span.kind and "db.type" in span.tags)


def _state_publish_or_consume(component: Component, topic: str, span: Span, message: Message) -> None:
    if message.publishes:
        component.item("publishes", topic, span.origin)
        return
    consumed = component.item("consumes", topic, span.origin)
    if consumed.stated("group") is None:
        consumed.state("group", message.group, span.origin)


def _round_seconds(seconds: float) -> float:
    """Round to three significant digits, but no finer than a microsecond."""
    if seconds <= 0:
        return 0.0
    return round(seconds, max(0, min(6, 2 - math.floor(math.log10(seconds)))))
