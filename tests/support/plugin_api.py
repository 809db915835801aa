"""Registers checks as a plugin."""

from __future__ import annotations

from archlint.engine.registration import load_registry
from archlint.engine.registry.plugins import EntryPoint
from archlint.engine.registry.registry import Registry


def plug_in(*functions, built_in=()):
    """Return a registry with these checks of a plug-in, and the built-in checks of these codes."""
    others = [load_registry().find(code) for code in built_in]
    registry = Registry(()).extended(others, EntryPoint("archlint", "", "built-in", ""))
    return registry.extended([function.check for function in functions], EntryPoint("acme", "1", "acme", "acme"))
