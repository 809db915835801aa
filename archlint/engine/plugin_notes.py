"""Notes on plugin checks that run less often than their author intended. The rest of such a plugin works."""

from __future__ import annotations

import sys
from collections.abc import Iterator

from archlint.engine.registry.registry import Registry, is_built_in
from archlint.engine.running.declared_fields import field_problems, reason_never_run
from archlint.plugin import DECLARED_CHECKS, Check
from archlint.version import BUILT_IN


def plugin_notes(registry: Registry) -> Iterator[str]:
    """Yield a note for each check that wasn't registered, and for each field in `states` that never matches."""
    for check in registry.checks:
        # The runner reports a check that can never run as a fault.
        if not is_built_in(check) and not reason_never_run(check):
            for problem in field_problems(check, "states", check.states):
                yield f"check {check.code} may skip some elements: {problem}"
    # None of a failed plugin's checks are registered, and its fault says why.
    failed = {fault.distribution for fault in registry.faults}
    plugins = [entry for entry in registry.entry_points if entry.distribution != BUILT_IN and entry.label not in failed]
    for check in _declared_checks({entry.package for entry in plugins}):
        if registry.find(check.code) is None:
            yield (
                f"check {check.code} didn't run, because it isn't registered. Give it its own top-level function "
                f"with a unique name, and list `{check.module}` in the plugin's entry point"
            )


def _declared_checks(packages: set[str]) -> Iterator[Check]:
    """Yield every check that `@check` has declared in the imported modules of these packages."""
    for name in sorted(sys.modules):
        if name.partition(".")[0] in packages:
            yield from getattr(sys.modules[name], "__dict__", {}).get(DECLARED_CHECKS, {}).values()
