"""Explains a finding that only exists under the higher of two possible readings of a call's rate."""

from __future__ import annotations

import math
from collections.abc import Sequence

from msgspec.structs import replace

from archlint.analysis.load.rates.known_load import KnownLoad
from archlint.analysis.load.rates.messages import may_be_for_batch, messages_in_batch
from archlint.analysis.load.rates.pace import calls_per_request
from archlint.analysis.requests.kinds import consumes_causing
from archlint.analysis.values import Known
from archlint.engine.running.outcomes import Raised
from archlint.engine.running.readings import with_assumption
from archlint.fix import Fix, Remedy, as_fix, implied_edit, in_lower_case, manual_step, quoted_edit
from archlint.plugin import INFO, WARNING, Call, Related, Rise, show
from archlint.system.naming import name_targets

_RISE = Rise(6, INFO, WARNING)
"""Older baselines have such a finding as information, whatever its check."""


def explain_with_both_call_rates(raised: Raised, calls: Sequence[Call], least: KnownLoad, most: KnownLoad) -> Raised:
    """Return the finding with both possible rates of the first call, and a fix that declares the lower one."""
    finding = raised.finding
    call = calls[0]
    sends = f"'{call.caller.label}' calls {name_targets(call)}"
    lower = show(_rate(call, least), "/s")
    if may_be_for_batch(call):
        higher = show(_rate(call, most), "/s")
        assumes = f"{sends} once per message ({higher}), not once per batch ({lower})"
        related = Related(call, "may run once per batch", "per_request")
        statement = f"If {sends} once per batch, set " + _once_for_each_batch(call) + " on that call"
    else:
        higher = show(_rate(call, least) + most.at_least(call.caller) * calls_per_request(call.spec), "/s")
        assumes = f"{sends} both on a timer and for a `share` of requests ({higher}, or {lower} on the timer alone)"
        related = Related(call, "sets both a timer and `share`", "share")
        statement = f"If {sends} only on a timer, remove `share` from that call" + implied_edit("share", "", call)
    if len(calls) > 1:
        statement = manual_step(f"{statement} and any similar ones")
    remedy = as_fix(statement + ".")
    if finding.remedy:
        remedy = Fix((*as_fix(finding.remedy).alternatives[:1], *in_lower_case(remedy).alternatives))
    finding = replace(finding, remedy=remedy, related=(*finding.related, related), clears=())
    # Older baselines recorded this finding as info. Declaring the rise lets them still suppress it.
    check = replace(raised.check, rises=(*raised.check.rises, _RISE))
    return replace(raised, check=check, finding=with_assumption(finding, assumes))


def _rate(call: Call, load: KnownLoad) -> float:
    rate = load.of_call(call)
    return rate.value if isinstance(rate, Known) else 0.0


def _once_for_each_batch(call: Call) -> Remedy:
    """Return the `per_request` of a call that is made once for the largest batch of its caller."""
    size = max(map(messages_in_batch, consumes_causing(call)))
    if size == math.inf:
        return manual_step("`per_request` to 1 divided by the batch size")
    # Round 1 / size down to about three significant digits, because only once per batch is known to fit.
    digits = math.ceil(math.log10(size)) + 2
    share = math.floor(10**digits / size) / 10**digits
    return quoted_edit(f"per_request: {share:.{digits}f}".rstrip("0"), call)
