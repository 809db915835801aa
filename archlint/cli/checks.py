"""Loads the checks for commands. A plugin that fails to load is reported, and the others still work."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.cli.output import to_stderr
from archlint.engine import exit_codes
lazy from archlint.cli.settings import nearest, rules_of
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.report.footer import fault_line


def known_checks(rules: Sequence[str] = ()) -> tuple[Registry, int]:
    """Return the registry of checks, and the exit code for plugins that failed to load.

    The registry has the rules of these files, or else those of the configuration.
    """
    registry = load_registry(rules=rules or rules_of(nearest()))
    for fault in registry.faults:
        to_stderr(fault_line(fault))
    return registry, exit_codes.USAGE if registry.faults else exit_codes.CLEAN
