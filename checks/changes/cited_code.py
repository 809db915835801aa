"""Reports a change of application code that the manifest doesn't follow."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.phrases import listed, listed_fields, upper_first
from archlint.fix import Alternative, Fix
from archlint.plugin import WARNING, Trait, check, show
from archlint.production.blind_spots import how_to_paste
from archlint.production.cited_code import ChangedCode, UncitedPayment
from archlint.production.findings import FileFinding

_EDITS = {
    "removed": "was removed",
    "weakened": "was weakened",
    "replaced": "has another number",
}


@check("CHG010", "cited-code-changed", severity=WARNING, core=True, harm=3, when=3, traits=(Trait.NOT_IGNORABLE,))
def cited_code_changed(code: ChangedCode) -> Iterator[FileFinding]:
    """A change breaks a safeguard in cited code, or replaces its number.

    What it finds: with `--new-since`, an edit of the code behind an origin such as `read pay.py:54`, while the manifest
    still declares the old value:

    - An idempotency key no longer reaches the write on every path, or differs between attempts.
    - A duplicate check can no longer prevent the write, or its marker is no longer saved.
    - The declared number is replaced by another.
    - The code of another safeguard is deleted or switched off.

    archlint tries the value that the code now implies. It only warns if that adds a warning or an error. Most
    refactoring passes. An edit that archlint can't verify makes the verdict "Needs review".

    Why it matters: the other checks trust the manifest. If it declares a safeguard that the code has lost, they pass a
    system that is at risk.

    At 3 AM: customers are charged twice, although the manifest declares an idempotency key.

    How to fix: restore the code, or update the value in the manifest.

    When it is wrong: the safeguard has moved or is provided in another way. Paste the printed `origins` line at the end
    of the manifest, and run `archlint check --fix`. Ignore comments don't apply.

    Sources: archlint's own

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: cards, access: write, retries: {attempts: 3}, idempotency: {key: order_id}}]
            origins: {"calls[cards].idempotency": "read pay.py:2"}
        externals: {cards: {duplicates: harmful}}
        --- # pay.py, before
        def pay(order):
            return session.post(URL, json=order.data, idempotency_key=order.id)
        --- # pay.py
        def pay(order):
            return session.post(URL, json=order.data)

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: cards, access: write, retries: {attempts: 3}, idempotency: {key: order_id}}]
            origins: {"calls[cards].idempotency": "read pay.py:2"}
        externals: {cards: {duplicates: harmful}}
        --- # pay.py, before
        def pay(order):
            return session.post(URL, json=order.data, idempotency_key=order.id)
        --- # pay.py
        def pay(order):
            return session.post(URL, json=order.details, idempotency_key=order.id)
    """
    values = listed(code.values)
    edit = "changes from {} to {}".format(*code.numbers) if code.numbers else _EDITS[code.edit]
    old_value = "another value" if code.edit == "replaced" else "it"
    summary = code.happening or f"the code for {values} {edit}"
    declared = values if code.happening else old_value
    problem = f"{upper_first(summary)}, but the manifest still declares {declared} ({', '.join(code.declared_at)})"
    yield FileFinding(at=code.at, summary=summary, message=problem + _consequence(code), remedy=_ways_to_match(code))


def _consequence(code: ChangedCode) -> str:
    """Return the sentence, with its leading period, on what happens if the declared value no longer holds."""
    stake = code.stake
    if stake.duplicate and not code.numbers:
        return f". {upper_first(stake.duplicate)}" if code.happening else f". Without it, {stake.duplicate}"
    if not stake.message:
        return ". This adds a risk"
    return f". {stake.message}" if code.numbers else f". If it no longer holds: {stake.message}"


def _ways_to_match(code: ChangedCode) -> Fix:
    """Return the alternative fixes that make the code and the manifest agree again."""
    update = f"set {listed_fields(code.settings)}" if code.settings else "set the new value"
    update = how_to_paste(code.value_lines) if code.value_lines else f"{update} in the manifest"
    condition = "If it moved to FILE:LINE," if code.is_gone else "If the declared value still holds,"
    return Fix(
        (
            Alternative("Restore the code."),
            Alternative(f"{condition} {how_to_paste(code.origin_lines)}."),
            Alternative(f"If it no longer holds, {update}."),  # last, because it keeps the risk
        )
    )


@check("CHG011", "uncited-code", severity=WARNING, core=True, harm=4, when=3, traits=(Trait.DUPLICATE_WRITE,))
def uncited_code(write: UncitedPayment) -> Iterator[FileFinding]:
    """A change lets a retry duplicate a payment, or a write whose idempotency key differs between attempts.

    What it finds: with `--new-since`, a change that makes one of these true, whether it adds the write or the retry:

    - A Stripe or Braintree payment is retried after a lost response, without a stable idempotency key.
    - Any write's idempotency key is generated inside its retry.

    A guard only protects the write if the value that is saved before it makes the next attempt skip it. A guard or a
    job's retry option that archlint can't evaluate makes the verdict "Needs review". The check needs no manifest. If
    one cites code, other new jobs, schedules, retries and provider writes need a review too.

    Why it matters: a lost response looks like a failure, although the write was applied. The provider only recognises
    the next attempt if it has the same key. A key that an SDK generates only covers that SDK's own retries.

    At 3 AM: the provider was slow for ten minutes, and hundreds of customers have paid twice.

    How to fix: derive the idempotency key from the record's ID, and send it on every attempt. End the retries before
    the provider expires the key. If your manifest cites code, add the call with an origin that cites it.

    When it is wrong: the write is protected in a way that archlint can't follow, or the retry never reaches it. Add the
    printed ignore comment, with your reason.

    Sources: the SDKs and retry libraries that archlint/knowledge/retries.yaml cites

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {timeout: 30s}
        --- # fees.py, before
        import stripe
        --- # fees.py
        import stripe
        @app.task(autoretry_for=(stripe.APIConnectionError,))
        def collect(fee):
            stripe.Charge.create(amount=fee.cents)

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {timeout: 30s}
        --- # fees.py, before
        import stripe
        --- # fees.py
        import stripe
        @app.task(autoretry_for=(stripe.APIConnectionError,))
        def collect(fee):
            stripe.Charge.create(amount=fee.cents, idempotency_key=fee.id)
    """
    call = f"This call {write.does}" if write.does else "This call writes"
    related = [(write.retried_at, write.reason)]
    if write.renewed_at:
        summary = "the idempotency key changes with each attempt"
        problem = f"with an idempotency key that changes with each attempt ({write.renewed_at})"
        fix = "Derive the key from the record's ID, or generate it once before the first attempt."
        related.append((write.renewed_at, "the key gets a new value here"))
    else:
        summary = "a retried payment has no idempotency key"
        problem = "without an idempotency key"
        # Each language spells the argument in its own way, so only an unusual name is given.
        name = "" if "idempotency" in write.key else f" (`{write.key}`)"
        fix = f"Derive an idempotency key{name} from the record's ID, and send it on every attempt."
    if write.outlasted_lifetime:
        lifetime = show(write.outlasted_lifetime, "s")
        fix += f" Stop retrying within {lifetime}, because the provider may expire the key after that."
    if write.citation:
        fix += f" Then add the call to the manifest, with `read {write.citation}` for its `idempotency`"
        fix += " under `origins`."
    harm = "pay twice" if write.does else "write twice"
    yield FileFinding(
        at=write.at,
        summary=summary,
        message=f"{call} {problem}, so it may {harm} after a lost response ({write.reason}, {write.retried_at})",
        remedy=fix,
        related=tuple(related),
    )
