"""Validates the values of a chart against its `values.schema.json`. What is unknown fits, and nothing is fetched."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any

from jsonschema import Draft7Validator, ValidationError
from jsonschema.exceptions import UnknownType
from jsonschema.validators import extend, validator_for
from referencing import Registry
from referencing.exceptions import Unresolvable

from archlint.importers.expanders.helm.budget import Budget, LimitError
from archlint.importers.expanders.helm.functions import call
from archlint.importers.expanders.helm.stops import Cause, HelmStop
from archlint.importers.expanders.helm.traced import Table, is_placeholder

_NEEDING_KNOWN_VALUES = frozenset({"not", "oneOf", "if", "contains", "unevaluatedItems"})
"""Keywords that can fail because a value fits a schema, which an unknown value is only assumed to do."""
_NEEDING_ALL_KEYS = frozenset({"required", "minProperties", "dependencies", "dependentRequired"})
_COMPARING = frozenset({"enum", "const", "uniqueItems"})
_MATCHING_KEYS = frozenset({"patternProperties", "additionalProperties"})
_STEPS_OF_KEYWORD = 4
_MAX_STOPS = 100


def schema_stops(text: str, values: Mapping[str, object], prefix: str, budget: Budget) -> list[HelmStop]:
    """Return why Helm rejects these values for the schema in `text`. `prefix` is their path. Raises LimitError."""
    try:
        schema = json.loads(text)
    except ValueError:
        return [HelmStop("isn't valid JSON", Cause.TEMPLATE)]
    except RecursionError:
        raise LimitError("it is nested too deeply") from None
    try:
        errors = zip(range(_MAX_STOPS), _Validation(budget).errors(schema, values), strict=False)
        return [stop for _, error in errors for stop in _stops_of(error, prefix)]
    except UnknownType, TypeError, AttributeError, ValueError, ArithmeticError, RecursionError:
        # jsonschema assumes a valid schema, and checking that first would take longer than the rendering.
        raise LimitError("it isn't a schema that archlint can apply") from None


def _stops_of(error: ValidationError, prefix: str) -> Iterator[HelmStop]:
    """Yield the stops for a violation. They name keys, but no value, which may be a secret."""
    path = prefix + "".join(f"{step}." for step in error.absolute_path)
    instance: Any = error.instance
    rule: Any = error.validator_value
    if error.validator == "required":
        for key in rule:
            if key not in instance:
                reason = f"requires `{path}{key}`, which has no value"
                yield HelmStop(reason, Cause.MISSING_VALUE, f"{path}{key}", error.message)
        return
    key = path.removesuffix(".")
    subject = f"`{key}`" if key else "the values"
    # An empty default often stands for a value that the pipeline supplies.
    cause = Cause.MISSING_VALUE if instance in (None, "") else Cause.WRONG_VALUE
    yield HelmStop(f"rejects {subject} with its `{error.validator or 'false'}` rule", cause, key, error.message)


class _Validation:
    """One run of jsonschema, in which each keyword counts its steps and skips what it can't decide."""

    def __init__(self, budget: Budget) -> None:
        self._budget = budget
        self._skipped = 0

    def errors(self, schema: Any, values: Any) -> Iterator[ValidationError]:
        draft = validator_for(schema, default=Draft7Validator)
        keywords = {**draft.VALIDATORS, "pattern": self._pattern}
        guarded = {name: partial(self._apply, name, keyword) for name, keyword in keywords.items()}
        # Helm reads every number as a float, which older drafts don't count as an integer.
        validator = extend(draft, guarded, type_checker=Draft7Validator.TYPE_CHECKER)  # type: ignore[no-untyped-call]
        yield from validator(_without_drafts(schema), registry=Registry()).iter_errors(values)

    def _apply(
        self, name: str, keyword: Callable[..., Any], validator: object, rule: Any, value: Any, schema: Any
    ) -> list[ValidationError]:
        """Return the certain violations of one keyword."""
        self._budget.spend(_STEPS_OF_KEYWORD)
        if not self._can_decide(name, value):
            self._skipped += 1
            return []
        skipped = self._skipped
        if name in _MATCHING_KEYS and "patternProperties" in schema and isinstance(value, dict):
            schema = {**schema, "patternProperties": self._as_literals(schema["patternProperties"], value)}
            rule = schema[name]
        try:
            errors = list(keyword(validator, rule, value, schema) or ())
        except Unresolvable:  # a `$ref` to another file or a URL
            self._skipped += 1
            return []
        return [] if name in _NEEDING_KNOWN_VALUES and self._skipped > skipped else errors

    def _can_decide(self, name: str, value: Any) -> bool:
        """Return whether enough of a value is known for a keyword."""
        if name == "unevaluatedProperties":  # it matches patterns with Python's engine, whose time has no limit
            return False
        if name in _COMPARING:
            self._budget.spend_on(value)
            return _is_known(value)
        if name in _NEEDING_ALL_KEYS and isinstance(value, Table):
            return not (value.is_open or value.lacks_defaults)
        return not is_placeholder(value)

    def _as_literals(self, schemas: Mapping[str, object], keys: Iterable[str]) -> dict[str, object]:
        """Return `patternProperties` with one literal pattern for each key that matches, so Python can't backtrack."""
        literals: dict[str, object] = {}
        for key in keys:
            results = [(self._matches(pattern, key), schema) for pattern, schema in schemas.items()]
            if any(matches is not False for matches, _ in results):
                literals[rf"\A{re.escape(key)}\Z"] = {"allOf": [schema for matches, schema in results if matches]}
        return literals

    def _pattern(self, _validator: object, pattern: str, value: object, _schema: object) -> Iterator[ValidationError]:
        matches = self._matches(pattern, value) if isinstance(value, str) else True
        if matches is None:
            self._skipped += 1
        elif not matches:
            yield ValidationError("it doesn't match the pattern")

    def _matches(self, pattern: str, text: str) -> bool | None:
        """Return whether a Go regular expression matches, or None if it is invalid or takes too long."""
        result = call("mustRegexMatch", [pattern, text], self._budget)
        return result if isinstance(result, bool) else None


def _is_known(value: object) -> bool:
    if isinstance(value, dict | list):
        return all(map(_is_known, value.values() if isinstance(value, dict) else value))
    return not is_placeholder(value)


def _without_drafts(schema: Any) -> Any:
    """Return a schema without `$schema` at any depth, because there jsonschema would return to its own keywords."""
    if isinstance(schema, dict):
        return {key: _without_drafts(child) for key, child in schema.items() if key != "$schema"}
    return list(map(_without_drafts, schema)) if isinstance(schema, list) else schema
