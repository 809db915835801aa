"""The registry: all checks that a run can select, by code and by slug, and the plugin of each."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import partial

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.common.phrases import closest_name
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES, MANIFEST_ERRORS, ManifestError
from archlint.engine.findings.results import Fault, Rule
from archlint.engine.registry.plugins import EntryPoint
from archlint.plugin import Check
from archlint.system.extension import Extension
from archlint.version import BUILT_IN


class Registry(Struct, frozen=True):
    """The available checks, sorted by code, and the plugins that failed to load.

    `extensions` are the `x-` blocks that plugins have a schema for, sorted by name. `owners` gives the plugin for
    each code, slug and block name.
    """

    checks: tuple[Check, ...]
    faults: tuple[Fault, ...] = ()
    entry_points: tuple[EntryPoint, ...] = ()
    _by_key: dict[str, Check] = field(default_factory=dict)
    owners: Mapping[str, EntryPoint] = field(default_factory=dict)
    extensions: tuple[Extension, ...] = ()

    def find(self, key: str) -> Check | None:
        """Return the check with this code or slug, or None."""
        return self._by_key.get(key)

    def find_rule(self, selector: str) -> tuple[Check, str] | None:
        """Return the check and the rule that a selector such as `LIM190/cpu-limit` names, or None.

        The selector may have a slug in place of the code.
        """
        key, _, rule = selector.partition("/")
        check = self.find(key)
        return (check, rule) if check is not None and rule in check.rules else None

    @property
    def has_plugins(self) -> bool:
        return any(entry.distribution != BUILT_IN for entry in self.entry_points) or bool(self.faults)

    @property
    def distributions(self) -> dict[str, str]:
        """Return the name and version of the plugin behind each code and slug that is not built in."""
        return {key: owner.label for key, owner in self.owners.items() if owner.distribution != BUILT_IN}

    def rules(self, checks: Collection[Check]) -> Sequence[Rule]:
        """Return a Rule for each of the checks and for each manifest error (MAN001 to MAN006), sorted by code."""
        # Built lazily, because few output formats list the rules.
        return LazyRows(partial(self._sorted_rules, checks))

    def _sorted_rules(self, checks: Iterable[Check]) -> list[Rule]:
        rules = [Rule(error) for error in MANIFEST_ERRORS.values()]
        for check in checks:
            owner = self.owners.get(check.code)
            rules.append(Rule(check, owner.distribution, owner.version) if owner else Rule(check))
        return sorted(rules, key=lambda rule: rule.definition.code)

    def extended(self, checks: Iterable[Check], owner: EntryPoint) -> Registry:
        """Return a copy of the registry with more checks. Their codes and slugs must not be taken."""
        added = tuple(checks)
        keys = {key: check for check in added for key in (check.code, check.name)}
        return replace(
            self,
            checks=tuple(sorted((*self.checks, *added), key=lambda check: check.code)),
            _by_key=self._by_key | keys,
            owners={**self.owners, **dict.fromkeys(keys, owner)},
        )

    def suggest(self, key: str) -> str | None:
        """Return the code, slug or rule that is most similar to `key`, or None if none is similar."""
        code, slash, rule = key.partition("/")
        if slash and (check := self.find(code) or self.find(code.upper())):
            similar = closest_name(rule, check.rules)
            return f"{check.code}/{similar}" if similar else check.code
        if owner := next((check for check in self.checks if key in check.rules), None):
            return f"{owner.code}/{key}"
        names = [*self._by_key, *MANIFEST_ERROR_NAMES]
        return closest_name(key, names) or closest_name(key.upper(), names)


__all__ = ["MANIFEST_ERRORS", "ManifestError", "Registry"]


def is_built_in(check: Check) -> bool:
    """Return whether the check is part of archlint. Such a check is trusted not to change the model."""
    return check.module.startswith("archlint.")
