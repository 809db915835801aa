"""What a component runs: the technology behind a name, and the technologies that it is a variant of."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple


class Named(NamedTuple):
    """What a name means: the technology's slug, and the mode or the engine that the name includes."""

    slug: str
    mode: str | None = None
    engine: str | None = None


class Engines(NamedTuple):
    """The technologies that a variant runs: `usual` where nothing else is said, others by the mode that names them."""

    usual: str | None = None
    others: tuple[tuple[str | None, str], ...] = ()


Names = Mapping[str, tuple[Any, ...]]
"""The fields of `Named`, by name. Plain tuples, because a run loads all and uses few."""

Variants = Mapping[str, tuple[Any, ...]]
"""By slug, the fields of `Engines`."""


class Running(NamedTuple):
    """A technology as a component runs it.

    `lineage` begins with its own slug and continues with what it is a variant of: `("rds", "postgresql")`. What is
    known of a later one holds where an earlier one says nothing else.
    """

    slug: str
    version: str | None = None
    mode: str | None = None
    lineage: tuple[str, ...] = ()


def run_as(written_name: str, mode: str | None, names: Names, variants: Variants) -> Running:
    """Return the slug, version, mode and lineage that a technology's name and mode mean.

    The name is a slug or an alias, with or without `@version`. An unknown name becomes its own slug.
    """
    name, _, version = written_name.partition("@")
    name = name.strip().lower()
    mode = mode and plain_mode(mode)
    meaning = named_by(name, names)
    engines = _engines(meaning.slug, variants)
    has_choice_of_engines = bool(engines.others)
    if has_choice_of_engines:
        mode, engine = _mode_and_engine(meaning, mode, engines, names)
    else:
        mode = mode or meaning.mode
        engine = engines.usual

    # The lineage lists what each technology is built on, such as ("rds", "postgresql").
    lineage = [meaning.slug]
    while engine is not None and engine not in lineage:
        lineage.append(engine)
        engine = _engines(engine, variants).usual
    return Running(meaning.slug, version or None, mode, tuple(lineage))


def plain_mode(mode: str) -> str:
    """Return a mode as the catalogue writes it. Providers write `FIFO` and `ON_DEMAND`."""
    return mode.lower().replace("_", "-")


def named_by(name: str, names: Names) -> Named:
    """Return the slug, mode and engine that a name means. An unknown name is its own slug."""
    return Named(*names[name]) if name in names else Named(name)


def _engines(slug: str, variants: Variants) -> Engines:
    """Return the engines that a technology is a variant of; none if it is not a variant."""
    return Engines(*variants[slug]) if slug in variants else Engines()


def _mode_and_engine(
    meaning: Named, declared_mode: str | None, engines: Engines, names: Names
) -> tuple[str | None, str | None]:
    """Return the mode of a variant, and the engine that runs in that mode.

    A manifest may declare the engine as the mode, by any of its names: `mode: postgres` of Amazon RDS.

    Otherwise, what the technology's name implies (`meaning`) wins over the declared mode and the usual engine.
    """
    if declared_mode is not None:
        declared_meaning = named_by(declared_mode.lower(), names)
        declared_engine = declared_meaning.engine or declared_meaning.slug
        for mode, engine in engines.others:
            names_this_mode = mode is not None and declared_mode == plain_mode(mode)
            if names_this_mode or engine == declared_engine:
                return mode, engine
        if meaning.mode is None:
            return declared_mode, meaning.engine or engines.usual
    return meaning.mode, meaning.engine or engines.usual
