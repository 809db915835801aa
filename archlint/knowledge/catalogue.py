"""The knowledge base: technologies, laws, building blocks and failure rates. Each file is read on first use.

The code that reads them is imported on first use too, so a manifest that names no technology pays for none of it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property, reduce
from os.path import lexists
from pathlib import Path
from typing import Any, NoReturn
lazy from difflib import get_close_matches

from archlint.knowledge.errors import CatalogueError
from archlint.knowledge.running import Names, Running, Variants, run_as
lazy from archlint.knowledge.behaviours import BehaviourName, Behaviours, does
lazy from archlint.knowledge.blocks.block import Block, Layer
lazy from archlint.knowledge.blocks.building import build_block
lazy from archlint.knowledge.blocks.names import CAPABILITIES
lazy from archlint.knowledge.building import build_technology
lazy from archlint.knowledge.combining import as_variant, extended
lazy from archlint.knowledge.compiling import compiled
lazy from archlint.knowledge.conditions import Setting
lazy from archlint.knowledge.facts import FailureRate, Law, spelled
lazy from archlint.knowledge.facts_building import build_failure_rate, build_law
lazy from archlint.knowledge.generated.known_keys import SETTING_NAMES
lazy from archlint.knowledge.generated.known_names import BEHAVIOURS, NAMES, VARIANTS
lazy from archlint.knowledge.parsing import rows_of
lazy from archlint.knowledge.planning.building import Planning, built_in_capacities, planning_data
lazy from archlint.knowledge.planning.capacity import Capacity
lazy from archlint.knowledge.planning.latency import Latency
lazy from archlint.knowledge.planning.listed import listed_prices
lazy from archlint.knowledge.planning.price import PriceList
lazy from archlint.knowledge.reading import CatalogueFile
lazy from archlint.knowledge.tables import behaviours_of, engines_of, names_of, setting_names
lazy from archlint.knowledge.technology import Limit, Technology

__all__ = ["SLUG", "Catalogue", "CatalogueError", "catalogue_with"]

SLUG = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")

_BUILT_IN = Path(__file__).parent
_BLOCK_FILES: dict[Layer, str] = {
    "capability": "capabilities.yaml",
    "primitive": "primitives.yaml",
    "pattern": "patterns.yaml",
    "system-pattern": "system_patterns.yaml",
}


class Catalogue:
    """Built-in knowledge, and above it the technologies of an organisation's own folders.

    A file of a later folder replaces the technology of its slug; with `extends: true` it adds to it.
    Every method that opens a file raises CatalogueError, with the place, when it cannot be used.
    """

    def __init__(self, folders: Iterable[Path] = (), prices: Iterable[Path] = ()) -> None:
        """Create a catalogue. `folders` hold technologies; `prices` are files of prices and capacities."""
        self._custom_folders = tuple(folders)
        self._custom_prices = tuple(prices)
        self._folders = (_BUILT_IN / "technologies", *self._custom_folders)
        self._loaded: dict[str, Technology | None] = {}
        self._running: dict[tuple[str, str | None], Running] = {}
        self._does: dict[tuple[Running, str, str | None], bool | None] = {}
        self._as_run: dict[tuple[str, ...], Technology | None] = {}

    def slugs(self) -> tuple[str, ...]:
        """Return the sorted slugs of all technologies, without opening any file."""
        return tuple(sorted({file.stem for folder in self._folders for file in _yaml_files(folder)}))

    def verify(self) -> None:
        """Read all custom technologies and prices. Raises CatalogueError for an invalid file or an alias in use."""
        for file in (file for folder in self._custom_folders for file in _yaml_files(folder)):
            self._technology(file.stem)
        if self._custom_folders:
            self._names  # noqa: B018 - loading it validates the aliases
        if self._custom_prices:
            self._planning  # noqa: B018 - loading it validates the files

    def technology(self, name: str) -> Technology | None:
        """Return the technology of a slug or alias, with or without `@version`; None if nothing is known of it."""
        slug = self.resolve(name)
        return None if slug is None else self._technology(slug)

    def as_run(self, running: Running) -> Technology | None:
        """Return a technology merged with the engines that it is built on, such as RDS with PostgreSQL. Cached."""
        if running.lineage not in self._as_run:
            technologies = [
                technology for slug in running.lineage if (technology := self._technology(slug)) is not None
            ]
            self._as_run[running.lineage] = reduce(as_variant, technologies) if technologies else None
        return self._as_run[running.lineage]

    def resolve(self, name: str) -> str | None:
        """Return the slug that a slug or alias means, or None. No built-in technology is opened for this."""
        entry = self._names.get(name.partition("@")[0].strip().lower())
        return None if entry is None else entry[0]

    def running(self, name: str, mode: str | None = None) -> Running:
        """Return what a component with this `technology` and `mode` runs. An unknown name becomes its own slug."""
        key = name, mode
        if key not in self._running:
            self._running[key] = run_as(name, mode, self._names, self._variants)
        return self._running[key]

    @cached_property
    def setting_names(self) -> tuple[frozenset[str], tuple[str, ...]]:
        """Return the names of the settings of all technologies as they are compared, and the prefixes of variables."""
        rows = list(SETTING_NAMES.values())
        if self._custom_folders:
            rows += map(setting_names, self._custom_technologies())
        names = frozenset(name for names, _ in rows for name in names.split())
        return names, tuple(sorted({prefix for _, prefixes in rows for prefix in prefixes.split()}))

    def is_custom(self, name: str) -> bool:
        """Return whether a file of the organisation defines or changes the technology of this name."""
        return self.resolve(name) in self._custom_slugs

    def recognises(self, name: str) -> bool:
        """Return whether a technology of this name is known, with or without limits."""
        return self.resolve(name) is not None

    def does(self, running: Running, behaviour: BehaviourName, tier: str | None = None) -> bool | None:
        """Return whether a technology, run this way, has a behaviour; None if mode, version or tier would decide."""
        key = running, behaviour, tier
        if key not in self._does:
            setting = Setting(running.mode, running.version, tier)
            self._does[key] = does(behaviour, running.lineage, setting, self._behaviours)
        return self._does[key]

    def possible_behaviours(self, running: Running) -> set[str]:
        """Return the behaviours that a technology may have, in any mode, version or tier."""
        return {behaviour for slug in running.lineage for behaviour in self._behaviours.get(slug, ())}

    def passes_on(self, name: str) -> bool:
        """Return whether a broker forwards messages at once, so that none waits in it."""
        return self.does(self.running(name), "passes-on") is True

    def similar(self, name: str) -> tuple[str, ...]:
        """Return up to three slugs that a name contains, or that it may mean if misspelt; the most likely first."""
        # An entry with more than a slug names a variant, such as `rds-postgresql`.
        plain_names = sorted(known_name for known_name, entry in self._names.items() if len(entry) == 1)
        close = get_close_matches(name.partition("@")[0].lower(), plain_names, n=6, cutoff=0.8)  # some may be aliases
        matches = (*close, *self.names_in(name))
        slugs = [self._names[match][0] for match in matches]  # each entry starts with its slug
        return tuple(dict.fromkeys(slugs))[:3]

    def names_in(self, name: str) -> list[str]:
        """Return the known names that are whole words of this one: the longest first, and a vendor's last."""
        words = re.split(r"[^a-z0-9]+", name.partition("@")[0].lower())
        ends = range(len(words) + 1)
        phrases = ("-".join(words[start:end]) for end in ends for start in range(end))
        known = [phrase for phrase in phrases if phrase in self._names]
        # In `heroku-kafka`, the first word says who sells the product.
        return sorted(known, key=lambda phrase: (-phrase.count("-"), phrase == words[0]))

    def limits(self, name: str) -> tuple[Limit, ...]:
        """Return all entries of the limit `technology/limit_id`, or all limits of a technology; empty if unknown."""
        slug, _, limit_id = name.partition("/")
        technology = self.technology(slug)
        if technology is None:
            return ()
        return technology.limits_named(limit_id) if limit_id else technology.limits

    def laws(self) -> tuple[Law, ...]:
        return _load_laws()

    def law(self, name: str) -> Law | None:
        """Return the law with this id, alias or name, or None."""
        return next((law for law in _load_laws() if law.is_called(name)), None)

    def blocks(self, layer: Layer) -> tuple[Block, ...]:
        """Return the building blocks of a layer, in the order of the catalogue."""
        return _load_blocks(layer)

    def block(self, name: str) -> Block | None:
        """Return the block with this id (`P7`, `saga`, `system-pattern/cqrs`), else with this name; or None."""
        all_blocks = [block for layer in _BLOCK_FILES for block in self.blocks(layer)]
        exact = (block for block in all_blocks if name.lower() in (block.id.lower(), block.qualified.lower()))
        return next(exact, None) or next((block for block in all_blocks if block.is_called(name)), None)

    def similar_capability(self, name: str) -> str | None:
        """Return the capability that a misspelt name may mean, or None."""
        by_spelling = {spelled(capability).replace("-", ""): capability for capability in CAPABILITIES}
        close = get_close_matches(spelled(name).replace("-", ""), by_spelling, n=1, cutoff=0.6)
        return by_spelling[close[0]] if close else None

    def failure_rates(self) -> tuple[FailureRate, ...]:
        return _load_failure_rates()

    def failure_rate(self, element: str) -> FailureRate | None:
        """Return how often an element such as `host` or `zone` fails, and for how long; None if unknown."""
        return next((rate for rate in _load_failure_rates() if rate.element == element), None)

    @cached_property
    def prices(self) -> PriceList:
        """Return the providers' list prices, overridden by an organisation's own."""
        return self._planning.prices if self._custom_prices else listed_prices()

    @property
    def capacities(self) -> tuple[Capacity, ...]:
        """Return how much one unit of each technology serves, as ranges for a first sizing."""
        return self._planning.capacities if self._custom_prices else built_in_capacities()

    @property
    def latencies(self) -> Mapping[str, Latency]:
        """Return how long each technology takes to answer within a region, by slug."""
        return self._planning.latencies

    @cached_property
    def _planning(self) -> Planning:
        """Load the prices, capacities and latencies, with the custom price files applied."""
        return planning_data(self._custom_prices)

    @cached_property
    def _names(self) -> Names:
        """Return the table of all slugs and aliases, built-in and custom. Raises CatalogueError if aliases clash."""
        # Built-in names are in one table, so that looking up a name opens no other technology.
        if not self._custom_folders:
            return NAMES
        names: dict[str, tuple[Any, ...]] = {**NAMES, **{slug: (slug,) for slug in self._custom_slugs}}
        for technology in self._custom_technologies():
            self._reject_alias_clashes(technology, names)
            names |= names_of(technology)
        return names

    @cached_property
    def _variants(self) -> Variants:
        """Return the table of the engines that each variant runs, built-in and custom."""
        if not self._custom_folders:
            return VARIANTS
        custom = ((technology.slug, engines_of(technology)) for technology in self._custom_technologies())
        return {**VARIANTS, **{slug: engines for slug, engines in custom if engines is not None}}

    @cached_property
    def _behaviours(self) -> Behaviours:
        """Return the table of behaviours. A custom file's statements replace the built-in ones for that behaviour."""
        if not self._custom_folders:
            return BEHAVIOURS
        custom = {technology.slug: behaviours_of(technology) for technology in self._custom_technologies()}
        return {
            **BEHAVIOURS,
            **{slug: {**BEHAVIOURS.get(slug, {}), **statements} for slug, statements in custom.items()},
        }

    @cached_property
    def _custom_slugs(self) -> frozenset[str]:
        return frozenset(file.stem for folder in self._custom_folders for file in _yaml_files(folder))

    def _custom_technologies(self) -> Iterator[Technology]:
        technologies = (self._technology(slug) for slug in sorted(self._custom_slugs))
        return (technology for technology in technologies if technology is not None)

    def _reject_alias_clashes(self, technology: Technology, names: Names) -> None:
        """Raise CatalogueError if an alias already names another custom technology, or is a reserved name."""
        for alias in technology.aliases:
            current_owner = names[alias][0] if alias in names else technology.slug
            # A built-in technology's alias may be taken over, unless it is reserved. That file has one name per row.
            is_taken = current_owner in self._custom_slugs or [alias] in rows_of("reserved_names.txt")
            if current_owner != technology.slug and is_taken:
                reason = (
                    "is already a technology name"
                    if current_owner == alias
                    else f"is already used by `{current_owner}`"
                )
                self._fail(technology.slug, f"the alias `{alias}` {reason}", "aliases")

    def _fail(self, slug: str, message: str, name: str) -> NoReturn:
        """Raise CatalogueError at the field `name` in the last custom file of this slug."""
        files = [file for folder in self._custom_folders for file in _yaml_files(folder) if file.stem == slug]
        CatalogueFile(files[-1]).root().fail(message, name)

    def _technology(self, slug: str) -> Technology | None:
        """Return the technology of a slug, loaded on first use; None if it has no file."""
        if slug not in self._loaded:
            self._loaded[slug] = self._load(slug)
        return self._loaded[slug]

    def _load(self, slug: str) -> Technology | None:
        """Load a technology, or return None if it is unknown.

        Later custom folders take precedence. A file with `extends` is merged onto the definition in an earlier folder
        or the built-in one; a file without it replaces them.
        """
        additions: list[Technology] = []
        for folder in reversed(self._custom_folders):
            file = folder / f"{slug}.yaml"
            if not lexists(file):
                continue
            root = CatalogueFile(file).root()
            technology, extends = build_technology(root, slug)
            additions.append(technology)
            if not extends:
                return _combine_extensions(additions)
        if (built_in := _built_in_technology(slug)) is not None:
            return _combine_extensions([*additions, built_in])
        if additions:
            root.fail(f"`extends`: unknown technology `{slug}`{self._did_you_mean(slug)}", "extends")
        return None

    def _did_you_mean(self, slug: str) -> str:
        """Return "; did you mean `slug`?" for a similar technology, or an empty text."""
        # This runs while a technology is read, so it must open none.
        alias_target = [NAMES[slug][0]] if slug in NAMES else []
        names = (*alias_target, *get_close_matches(slug, self.slugs(), n=2, cutoff=0.6))
        return next((f"; did you mean `{name}`?" for name in names if name != slug), "")


def catalogue_with(folders: Sequence[Path] = (), prices: Sequence[Path] = ()) -> Catalogue:
    """Return a new catalogue with an organisation's files, which may change, or else the shared built-in one."""
    return Catalogue(folders, prices) if folders or prices else _shared_catalogue()


# Built-in files do not change while archlint runs: all catalogues of a process share what was read of them.


@cache
def _shared_catalogue() -> Catalogue:
    return Catalogue()


@cache
def _built_in_technology(slug: str) -> Technology | None:
    """Return the built-in technology of a slug; None if it has no file."""
    file = _BUILT_IN / "technologies" / f"{slug}.yaml"
    return build_technology(CatalogueFile(file, compiled).root(), slug)[0] if lexists(file) else None


@cache
def _load_blocks(layer: Layer) -> tuple[Block, ...]:
    return tuple(build_block(row, layer) for row in CatalogueFile(_BUILT_IN / "blocks" / _BLOCK_FILES[layer]).rows())


@cache
def _load_laws() -> tuple[Law, ...]:
    return tuple(build_law(row) for row in CatalogueFile(_BUILT_IN / "laws.yaml").rows())


@cache
def _load_failure_rates() -> tuple[FailureRate, ...]:
    return tuple(build_failure_rate(row) for row in CatalogueFile(_BUILT_IN / "failure_rates.yaml", compiled).rows())


def _combine_extensions(additions: list[Technology]) -> Technology | None:
    """Return the last technology of the list, extended by each earlier one in turn; None for an empty list."""
    if not additions:
        return None
    base = additions.pop()
    while additions:
        base = extended(base, additions.pop())
    return base


def _yaml_files(folder: Path) -> list[Path]:
    """Return a folder's `.yaml` files, sorted. Raises CatalogueError if it is no folder or has a `.yml` file."""
    if not folder.is_dir():
        raise CatalogueError(folder, "not a folder")
    for file in sorted(folder.glob("*.yml")):
        raise CatalogueError(file, "technology files must have the .yaml extension")
    return sorted(folder.glob("*.yaml"))
