"""Recognises the calls of a payment provider, and those that move money again when they are repeated."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from functools import cache, lru_cache

from archlint.knowledge.retries import PaymentMethod, PaymentProvider, retry_facts
from archlint.source_code.readers.arguments import values_reaching
from archlint.source_code.readers.sent_key import is_free_data
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.conditions import NEVER
from archlint.source_code.tracing.terms import NOTHING, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_word, plain, words_in

_REMEMBERED_FILES = 64
_AROUND_RESOURCE = re.compile(r"^(?:v1|stripe|braintree)|s?(?:service|(?:create|capture)?(?:params|options))?$")
"""`V1Charges`, `ChargeService` and `ChargeCreateOptions` all name the resource `charge`."""


def method_name(name: str) -> str:
    return property_name(name).removesuffix("async")


def is_one_of(name: str, names: Iterable[str]) -> bool:
    return method_name(name) in map(method_name, names)


def may_pay(definition: CodeDefinition, code: ApplicationCode) -> bool:
    """Return whether a definition has the text of a payment. Only False is certain."""
    providers = retry_facts().providers
    payments = [payment for provider in providers for payment in provider.payments]
    has_host = any(provider.host and provider.host in definition.module.text for provider in providers)
    if has_host and any(f"/{payment.resource}s" in definition.text for payment in payments):
        return True
    methods = tuple(name for payment in payments for name in payment.methods)
    for receiver, method in _method_calls(methods).findall(definition.text):
        resources = {plain(payment.resource) for payment in payments if is_one_of(method, payment.methods)}
        names = _possible_classes(receiver, definition, code) if method != "new" else ()
        if any(_AROUND_RESOURCE.sub("", method_name(name)) in resources for name in names):
            return True
    return False


@cache
def _method_calls(methods: tuple[str, ...]) -> re.Pattern[str]:
    """Return a pattern for the last name of the receiver, and the method, in a call of one of these methods."""
    receiver = r"\b(\w++)(?:\([\w.$ ]*+\))?\s*+(?:\??\.|::|->)\s*+"
    return re.compile(rf"(?i){receiver}(?=((?:{'|'.join(methods)})(?:_?async)?)\b)")


def _possible_classes(name: str, definition: CodeDefinition, code: ApplicationCode) -> Iterator[str]:
    """Yield a receiver's name, its declared types, and the words of what is imported or assigned under that name."""
    module = definition.module
    yield module.imports[name].name if name in module.imports else name
    yield from code.types_of(module.path, name)
    for value in re.findall(rf"{name} :?= (.*)", module.text):
        yield from re.findall(r"\w+", value)


def provider_of(call: Term, code: ApplicationCode) -> PaymentProvider | None:
    """Return the provider whose SDK a call belongs to, or None."""
    if call.kind not in ("call", "member") or call.receiver is NOTHING or not call.place[0]:
        return None
    return next((provider for provider in retry_facts().providers if _is_of(provider, call, code)), None)


def _is_of(provider: PaymentProvider, call: Term, code: ApplicationCode) -> bool:
    resource, *owners = (term for term in call.receiver.chain() if term is call.receiver or plain(term.name) != "v1")
    if not owners:
        return _is_class_of(provider.id, resource, call, code)
    client = owners[0]
    if client.name == "call":  # `require("stripe")(key)`
        return any(argument.name == provider.id for argument in client.receiver.arguments)
    if resource.name[:1].isupper() and _import_of(client, code).startswith("./"):
        # A local module may pass the SDK on, or only share its name.
        statement = f"import {provider.id}"
        return any(statement in code.read(path).split("\n") for path in code.having(statement))
    for name in _names_of(client, code):
        words = [word for word in words_in(name) if not has_word("sdk client", word)]
        if words[-1:] == [provider.id] or (name and not words and _is_mentioned(provider, call, code)):
            return True
    return False


def _is_mentioned(provider: PaymentProvider, call: Term, code: ApplicationCode) -> bool:
    """Return whether the call's file names the provider. For a method that only it has, any file is enough."""
    if is_one_of(call.name, provider.own_methods):
        return bool(code.having(provider.id) or code.having(provider.id.capitalize()))
    return provider.id in code.read(call.place[0]).lower()


def _is_class_of(provider: str, resource: Term, call: Term, code: ApplicationCode) -> bool:
    """Return whether a receiver such as `Charge` or `_chargeService` comes from the SDK, and not the application."""
    if path := _import_of(resource, code):
        return re.match(rf"(?:com/|github\.com/)?{provider}", path.lower()) is not None
    if resource.name.lower().startswith(f"{provider}_") and resource.name[0].isupper():  # PHP before namespaces
        return not code.having(f"class {resource.name}")
    if f"{provider}\\{resource.name.lower()}" in code.line_at(resource.place).lower():
        return True
    if not _imports_all_classes(provider, code.read(call.place[0])):
        return False
    classes = [name for name in _names_of(resource, code) if re.match("[A-Z][a-z]", name)]
    declarations = (f"{keyword} {name}{end}" for name in classes for keyword in ("class", "interface") for end in " \n")
    is_own = any(has_word("data access", name) for name in classes) or any(map(code.having, declarations))
    return bool(classes) and not is_own


@lru_cache(_REMEMBERED_FILES)
def _imports_all_classes(provider: str, text: str) -> bool:
    return bool(
        re.search(rf"using {provider};|import com\.{provider}[\w.]*\*|new {provider}\.\w+service", text.lower())
    )


def _import_of(term: Term, code: ApplicationCode) -> str:
    module = code.module(term.place[0]) if term.kind == "name" else None
    return module.imports[term.name].path if module and term.name in module.imports else ""


def _names_of(term: Term, code: ApplicationCode) -> Iterator[str]:
    """Yield a term's name without an alias, and its declared types."""
    module = code.module(term.place[0])
    is_imported = module is not None and term.kind == "name" and term.name in module.imports
    yield module.imports[term.name].name if module and is_imported else term.name
    if module and term.kind in ("name", "input", "member") and not is_imported:
        yield from sorted(code.types_of(module.path, term.name))


def payment_method(call: Term, provider: PaymentProvider, code: ApplicationCode) -> PaymentMethod | None:
    resources = {_AROUND_RESOURCE.sub("", plain(name)) for name in _names_of(call.receiver, code)}
    methods = (payment for payment in provider.payments if is_one_of(call.name, payment.methods))
    return next((payment for payment in methods if plain(payment.resource) in resources), None)


def payment_at(url: str) -> tuple[PaymentProvider, PaymentMethod] | None:
    """Return the payment that a plain POST to this URL makes, or None.

    Example: `https://api.stripe.com/v1/charges`.
    """
    for provider in retry_facts().providers:
        for payment in provider.payments:
            if url.endswith(f"//{provider.host}/v1/{payment.resource}s"):
                return provider, payment
    return None


def moves_money(write: Step, payment: PaymentMethod, trace: CodeTrace) -> bool:
    """Return whether a call has the arguments with which repeating it pays twice."""
    if payment.only_with_false:
        return any(value.name == "false" for value in _values_named(payment.only_with_false, write, trace))
    if not payment.only_with:
        return True
    values = _values_named(payment.only_with, write, trace)
    if payment.position:
        positional = write.term.arguments[payment.position :][:1]
        values += (value for value in positional if all(term.kind != "pair" for term in value.walk()))
    if any(trace.conditions.both(write.condition, trace.truth(value)) != NEVER for value in values):
        return True
    # An intent that the same attempt confirms is a new payment too.
    later = (step.term for step in trace.steps[write.order + 1 :] if step.term.kind == "call")
    return any(method_name(call.name) == payment.only_with and write.term in call.walk() for call in later)


def refunds_everything(write: Step, provider: PaymentProvider, payment: PaymentMethod, trace: CodeTrace) -> bool | None:
    """Return whether a refund's amount is that of the charge itself, or None if it is our own record's copy of it.

    Example: `stripe.Refund.create(charge=charge.id, amount=charge.amount)` refunds everything.
    """
    if payment.only_with != "amount":
        return False
    amount = _amount_of(write, provider, payment, trace)
    is_full_amount = amount.kind == "member" and is_one_of(amount.name, provider.full_amounts)
    if not is_full_amount:
        return False
    charge = amount.receiver
    if _refers_to(charge, write, trace):
        return True
    return None if _is_named_like_payment(charge, trace) else False


def _amount_of(refund: Step, provider: PaymentProvider, payment: PaymentMethod, trace: CodeTrace) -> Term:
    """Return a refund's amount before earlier refunds are subtracted, or NOTHING if it has none or several."""
    amounts = _values_named("amount", refund, trace) or refund.term.arguments[payment.position :][:1]
    if len(amounts) != 1:
        return NOTHING
    amount = amounts[0]
    if amount.kind == "operation" and is_one_of(amount.parts[-1].name, provider.lookups):
        return amount.parts[0]  # `charge.amount - charge.amount_refunded`
    return amount


def _refers_to(charge: Term, refund: Step, trace: CodeTrace) -> bool:
    """Return whether a refund gets `charge.id`, or the ID by which the charge was looked up."""
    references = [passed.value for passed in values_reaching(refund, trace) if not is_free_data(passed)]
    lookup_ids = _lookup_ids(charge)
    return any(_is_id_of(charge, value) or value.spelling in lookup_ids for value in references)


def _is_id_of(charge: Term, value: Term) -> bool:
    is_field = value.kind == "member" and value.receiver.identity == charge.identity
    return is_field and property_name(value.name) == "id"


def _lookup_ids(charge: Term) -> set[int]:
    """Return the spellings of the IDs by which a charge is fetched from the provider: `Charge.retrieve(charge_id)`."""
    lookups = [call for call in charge.chain() if is_one_of(call.name, ["retrieve", "get", "find"]) and call.arguments]
    is_from_provider = any(has_word("payment record", call.receiver.name) for call in lookups)
    if not is_from_provider:
        return set()
    return {call.arguments[0].spelling for call in lookups}


def _is_named_like_payment(record: Term, trace: CodeTrace) -> bool:
    """Return whether a record, or a variable that holds it, has a name such as `payment` or `charge`."""
    variables = [name for name, _ in trace.variables.get(record, ())]
    return any(has_word("payment record", name) for name in (record.name, *variables))


def _values_named(name: str, write: Step, trace: CodeTrace) -> list[Term]:
    passed = (value for value in values_reaching(write, trace) if not is_free_data(value))
    values = [value.value for value in passed if value.name == plain(name)]
    # Go needs pointers, as in `stripe.Bool(false)`.
    return [value.arguments[0] if value.name == "Bool" and value.arguments else value for value in values]
