"""Marks the findings that depend on a technology's default."""

from __future__ import annotations

from archlint.plugin import Trait


def default_trait_if(is_default: bool) -> tuple[Trait, ...]:
    """Return `ASSUMED_DEFAULT` if the finding's `assumes` names a default, and no trait otherwise."""
    return (Trait.ASSUMED_DEFAULT,) if is_default else ()
