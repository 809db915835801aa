"""Imports a built-in check only when a run needs it. Most manifests need only a third of the checks.

What a run must know about each check before the import is in `checks/index.py`, which `make schemas` writes.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any

from archlint.plugin import Check, Rise, Severity, Trait

INDEX = "archlint.checks.index"


class Deferred:
    """A placeholder for the function of a check whose module is not imported yet."""

    __slots__ = ("module", "name")

    def __init__(self, module: str, name: str) -> None:
        self.module = module
        self.name = name

    def check(self) -> Check:
        """Import the module and return the real check."""
        real_check: Check = getattr(import_module(self.module), self.name).check
        return real_check

    def __call__(self, *arguments: Any) -> Any:
        """Import the real check and call its function."""
        return self.check().function(*arguments)

    @property
    def __doc__(self) -> str | None:  # type: ignore[override]
        """Import the real check and return the docstring of its function."""
        return self.check().function.__doc__


def load_check(check: Check) -> Check:
    """Return the real check. If the given check is deferred, import its module first."""
    return check.function.check() if isinstance(check.function, Deferred) else check


def deferred_checks() -> dict[str, Check]:
    """Return the built-in checks by code, without importing their modules."""
    return {check.code: check for check in map(_check_from_index_row, import_module(INDEX).CHECKS)}


FIELDS = (
    "module", "code", "name", "severity", "subject", "needs", "states", "subsumes", "status", "since", "default",
    "absence", "harm", "when", "mentions", "causes", "rules", "hides", "traits", "limit_kind", "asks", "purpose",
    "rises", "core", "applies", "function",
)  # fmt: skip
"""The columns of a row in the index. For `applies` it stores whether there is one, for `function` the name."""


def index_row(check: Check) -> tuple[object, ...]:
    """Return the row of a check in the index. It has only plain values."""
    plain = {
        "severity": int(check.severity),
        "traits": tuple(trait.value for trait in check.traits),
        "rises": tuple((rise.release, int(rise.before), int(rise.most)) for rise in check.rises),
        "applies": bool(check.applies),
        "function": check.function.__name__,
    }
    return tuple(plain.get(name, getattr(check, name)) for name in FIELDS)


def _check_from_index_row(row: tuple[Any, ...]) -> Check:
    fields = dict(zip(FIELDS, row, strict=True))
    fields["severity"] = Severity(fields["severity"])
    fields["traits"] = tuple(map(Trait, fields["traits"]))
    fields["rises"] = tuple(Rise(number, Severity(before), Severity(most)) for number, before, most in fields["rises"])
    # The index only says whether there is a predicate. `bool` is a placeholder until the check is imported.
    fields["applies"] = bool if fields["applies"] else None
    fields["function"] = Deferred(fields["module"], fields["function"])
    return Check(**fields)
