"""Lists the writes that a retried call, a redelivered message or a second run duplicates, at any depth."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.detection import RepeatedMessage, duplicates_of_consume
from archlint.analysis.duplicates.harm import Harm, exposed_behind, harm_at_targets, stated_harm
from archlint.analysis.duplicates.second_runs import is_scheduled_call
from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.widest import Closures, Edges
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.rates.send_counts import count_per_request
from archlint.analysis.primitives.guards import is_guarded
from archlint.analysis.primitives.repeats import Sent
from archlint.analysis.primitives.unsafe_writes import is_exposed
from archlint.analysis.requests.units import NO_FLOW, causes_of
from archlint.analysis.values import unless_undecided
from archlint.system.elements import NONE, Call, Caller, Consume, Element, External


class RepeatedWrites:
    """The duplicated writes of a workspace. Calls that lead to the same services share one search."""

    def __init__(self, analyses: Analyses) -> None:
        self._analyses = analyses
        self._bits = Bits[Call]()
        self._harmful_bits = 0
        self._downstream_writes = Closures[Sent](_next_sends, self._register)

    def all_of(self, repeated: Element) -> list[Call]:
        """Return the unprotected writes that happen again when the call or the consumer's work is repeated."""
        direct_writes = self._first_writes(repeated)
        write_bits = self._downstream_writes.of(direct_writes)
        return _of_same_flows(self._bits.named(write_bits), direct_writes)

    def harmful_of(self, repeated: Element) -> list[Call]:
        """Return the writes, at any depth, that repeating the element duplicates with known harm."""
        direct_writes = self._first_writes(repeated)
        write_bits = self._downstream_writes.of(direct_writes)
        harmful_bits = write_bits & self._harmful_bits
        if isinstance(repeated, Consume) and stated_harm(repeated) == "harmful":
            # The consumer declares harm, so blame its writes of unknown harm, unless a write behind them explains it.
            for write in direct_writes:
                if harm_at_targets(write) is not Harm.UNKNOWN:
                    continue
                leads_to_harmful_write = self._downstream_writes.of([write]) & self._harmful_bits
                if not leads_to_harmful_write:
                    harmful_bits |= self._bits.of(write)
        return _of_same_flows(self._bits.named(harmful_bits), direct_writes)

    def serious_of(self, repeated: Element) -> list[Call]:
        """Return the harmful writes, and the declared writes whose duplicates are assumed to be harmful."""
        direct_writes = self._first_writes(repeated)
        # A write further downstream may be safe in ways that the manifest doesn't show, so it needs a known risk.
        writes = (write for write in self.all_of(repeated) if write in direct_writes or _is_known_risk(write))
        return list(dict.fromkeys((*self.harmful_of(repeated), *filter(_is_assumed_harmful, writes))))

    def counts_of(self, repeated: Element) -> Mapping[Sent, float]:
        """Return how often one repeat makes each call and publish on average, summed over all paths to it."""
        direct_writes = self._first_writes(repeated)
        arriving: dict[Sent, float] = defaultdict(float, dict.fromkeys(direct_writes, 1.0))
        counts: dict[Sent, float] = {}
        for sent in reversed(postorder(list(arriving), exposed_behind)):
            counts[sent] = 1.0 if sent is repeated else arriving[sent] * count_per_request(sent)
            for following in dict.fromkeys(exposed_behind(sent)):
                arriving[following] += counts[sent]
        return counts

    def _first_writes(self, repeated: Element) -> list[Call]:
        """Return the unprotected writes that a repeated call, scheduled run or message makes directly."""
        if isinstance(repeated, Caller):
            scheduled = (call for call in repeated.calls if call.may_write and is_scheduled_call(call))
            return [call for call in scheduled if is_exposed(call) and not is_guarded(call)]
        if isinstance(repeated, Call):
            return [repeated]
        if not isinstance(repeated, Consume):
            return []
        duplicates = []
        with unless_undecided():
            duplicates = list(duplicates_of_consume(repeated, self._analyses))
        writes: list[Call] = []
        for duplicate in duplicates:
            if isinstance(duplicate, RepeatedMessage):
                writes += duplicate.writes
        return writes

    def _register(self, sent: Sent) -> int:
        """Return the bit of a call, and record whether its duplicates are harmful."""
        if not isinstance(sent, Call):
            return 0
        bit = self._bits.of(sent)
        if harm_at_targets(sent) is Harm.HARMFUL:
            self._harmful_bits |= bit
        return bit


def _is_known_risk(write: Call) -> bool:
    return write.spec.idempotency == NONE or any(isinstance(target, External) for target in write.targets)


def _is_assumed_harmful(call: Call) -> bool:
    """Return whether the call is a declared write that may do harm itself, and isn't just a hop to other writes."""
    is_write = call.writes or call.spec.idempotency is not None
    is_hop = any(isinstance(sent, Call) and sent.writes and _is_known_risk(sent) for sent in exposed_behind(call))
    return is_write and harm_at_targets(call) > Harm.NOTICE and not is_hop


def _next_sends(sent: Sent) -> Edges[Sent]:
    """Return the graph edges, all of weight 1, to the calls and publishes that a duplicate of `sent` repeats."""
    return ((1.0, following) for following in exposed_behind(sent))


def _of_same_flows(writes: list[Call], direct_writes: Sequence[Call]) -> list[Call]:
    """Return the writes without those that a shared service makes only for other flows."""
    flow_bits = 0
    for call in direct_writes:
        flow_bits |= causes_of(call).origins or NO_FLOW
    # Work that belongs to no flow may cause any of the writes.
    return writes if flow_bits & NO_FLOW else [write for write in writes if causes_of(write).origins & flow_bits]
