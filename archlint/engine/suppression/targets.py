"""Resolves the names in ignores and waivers: a check by its code or slug, one of its rules, or a limit by its id."""

from __future__ import annotations

import re

from msgspec import Struct

from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.between_systems import may_affect_other_systems
from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.registry.registry import Registry
from archlint.engine.running.subjects import ACCEPTANCE_SUBJECTS, CHANGE_SUBJECTS
from archlint.engine.suppression.undecided import UnevaluatedPlaces
from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import Check, Trait
from archlint.system.elements import System
from archlint.system.suppressions import Mistake

_PREFIX = re.compile(r"[A-Z]{1,3}[0-9]{0,2}|ALL|.*\*.*")
_LIMIT = re.compile(r"(?:([a-z0-9]+(?:-[a-z0-9]+)*)/)?([a-z0-9]+(?:_[a-z0-9]+)*)")
_DOCUMENTED_LIMITS = ("hard", "quota", "recommended")
_MAX_TEXT_LENGTH = 60


class Target(Struct, frozen=True):
    """What an ignore or a waiver names: a check by `code`, one `rule` of that check, or a `limit`.

    A limit is `technology/id`, or an id of any technology.
    """

    code: str = ""
    limit: str = ""
    rule: str = ""

    def is_of(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is of this check, rule or limit."""
        if self.code:
            return finding.code == self.code and self.rule in ("", finding.rule)
        # A finding on a limit has the key `technology/id`. The target may omit the technology.
        technology, _, limit = finding.key.rpartition("/")
        return bool(technology) and self.limit in (finding.key, limit)


class Targets:
    """Resolves the names in ignores and waivers, and knows whether the run could have found what they name."""

    def __init__(
        self, registry: Registry, catalogue: Catalogue, settings_of: SettingsOf, linked: System | None = None
    ) -> None:
        """Create the resolver. For the comments of deployment files, `linked` is the system that these describe."""
        self._linked = linked
        self._registry = registry
        self._catalogue = catalogue
        self._settings_of = settings_of
        self._unevaluated_by_codes: dict[frozenset[str], UnevaluatedPlaces] = {}

    def ignored(self, name: str) -> Target | Mistake | None:
        """Return the target of a name in an ignore, or the mistake if the name is unknown or cannot be ignored.

        Return None if the name is a check of changes, or may belong to a plugin that did not load.
        """
        target = self._resolve(name)
        check = self._registry.find(target.code) if isinstance(target, Target) else None
        if name in MANIFEST_ERROR_NAMES or (check is not None and not _can_be_ignored(check)):
            waivable = check is not None and check.subject not in ACCEPTANCE_SUBJECTS
            remedy = f"Fix the problem that `{name}` reports." + (" Or use a waiver." if waivable else "")
            return Mistake(f"`{name}` can't be ignored", remedy, name)
        return None if _is_check_of_changes(check) else target

    def waived(self, name: str) -> Target | Mistake | None:
        """Return the target of the name in a waiver, or the mistake if the name is unknown or cannot be waived.

        Return None if the name is a check of changes, or may belong to a plugin that did not load.
        """
        target = self._resolve(name)
        check = self._registry.find(target.code) if isinstance(target, Target) else None
        if name in MANIFEST_ERROR_NAMES or (check is not None and check.subject in ACCEPTANCE_SUBJECTS):
            return Mistake(
                f"`{name}` can't be waived",
                f"Fix the problem that `{name}` reports and remove the waiver.",
                name,
                "check",
            )
        if isinstance(target, Mistake):
            return target._replace(field="check")
        return None if _is_check_of_changes(check) else target

    def would_have_reported(self, target: Target, system: System, route: str, report: Report) -> bool:
        """Return whether the run would have reported the target's finding at or below the route, if there were one.

        That is not so if its checks did not run or failed, if the manifest has errors, or if a subject there was not
        evaluated. It is also not so under assumptions, which may have removed the finding. Nor is it so where the gate
        may move a finding of another system.
        """
        codes = self._codes(target)
        completed_codes = {check.code for check in self._settings_of(system.document.name).checks}
        completed_codes -= {fault.name for fault in report.faults}
        has_valid_manifest = system.name in report.scope.systems
        if report.assumptions or not codes <= completed_codes or not has_valid_manifest:
            return False
        if may_affect_other_systems(self._linked or system, route):
            return False
        if codes not in self._unevaluated_by_codes:
            self._unevaluated_by_codes[codes] = UnevaluatedPlaces(
                (name, route) for _, name, route in report.scope.undecided(codes)
            )
        return not self._unevaluated_by_codes[codes].touches(system.name, route)

    def _codes(self, target: Target) -> frozenset[str]:
        """Return the codes of the checks that can find what the target names."""
        if target.code:
            return frozenset((target.code,))
        # The target is a limit. Besides the general limit checks, those for single technologies can report it.
        # They are in the same family, which is the first three letters of a code.
        checks = self._registry.checks
        families = tuple(check.code[:3] for check in checks if check.limit_kind in _DOCUMENTED_LIMITS)
        return frozenset(check.code for check in checks if check.code.startswith(families))

    def _resolve(self, name: str) -> Target | Mistake | None:
        """Return the check, rule or limit of a name, or a mistake. Return None if a failed plugin may define it."""
        check = self._registry.find(name)
        if check is not None:
            return Target(code=check.code)
        if check_and_rule := self._registry.find_rule(name):
            check, rule = check_and_rule
            return Target(code=check.code, rule=rule)
        if _PREFIX.fullmatch(name):
            return Mistake(f"`{name}` is a prefix, not a single check", "List each check by its code or name.", name)
        limit = self._find_limit(name)
        if limit:
            return Target(limit=limit)
        return None if self._registry.faults else self._unknown_name_mistake(name)

    def _find_limit(self, name: str) -> str:
        """Return the name of the catalogue's limit that `name` means, or "" if there is none."""
        match = _LIMIT.fullmatch(name)
        if match is None:
            return ""
        technology = match[1]  # a name is `technology/id`, or a bare id of any technology
        if technology:
            limits = self._catalogue.limits(name)
            return limits[0].name if limits else ""
        return name if any(self._catalogue.limits(f"{slug}/{name}") for slug in self._catalogue.slugs()) else ""

    def _unknown_name_mistake(self, name: str) -> Mistake:
        suggestion = self._registry.suggest(name)
        remedy = f"Did you mean `{suggestion}`?" if suggestion else "Use a code or name from `archlint catalog checks`."
        return Mistake(f"Unknown check or limit `{shortened(name)}`", remedy, name)


def _is_check_of_changes(check: Check | None) -> bool:
    """Return whether the check's subject is a change of deployment files.

    An ignore or a waiver of such a check holds for one change only (`gate/suppression/`), and is never unused.
    """
    return check is not None and check.subject in CHANGE_SUBJECTS


def _can_be_ignored(check: Check) -> bool:
    """Return whether an ignore can suppress the check. It cannot suppress a check of ignores or waivers."""
    return check.subject not in ACCEPTANCE_SUBJECTS and Trait.NOT_IGNORABLE not in check.traits


def shortened(text: str) -> str:
    """Return the text cut to 60 characters, with an ellipsis if it was longer."""
    return text if len(text) <= _MAX_TEXT_LENGTH else f"{text[: _MAX_TEXT_LENGTH - 1]}…"
