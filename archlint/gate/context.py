"""What all stages of the gate share."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache, cached_property
from typing import Final, Generic, TypeVar

from msgspec.structs import replace

from archlint.files.discovery import Source, shown_path
from archlint.gate.diff.lines import ChangedFile
from archlint.gate.request import DEFAULT_OPTIONS, GateOptions
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.engine.suppression.baseline import Baseline
lazy from archlint.files.inventory import EnvironmentPair
lazy from archlint.files.revision import Difference, Revision

_Base_co = TypeVar("_Base_co", bound="Difference", covariant=True)


class GateContext(Generic[_Base_co]):
    """A base revision, the head's request and manifests, and the options. `file` returns a changed file by its name.

    The base is a git `Revision`, except in the fixtures of checks, which only have a `Difference` in memory.
    """

    def __init__(
        self,
        revision: _Base_co,
        request: Request,
        sources: Sequence[Source],
        settings_of: SettingsOf,
        registry: Registry,
        options: GateOptions = DEFAULT_OPTIONS,
        baselines: Sequence[Baseline] = (),
        file: Callable[[str], ChangedFile] | None = None,
    ) -> None:
        self.revision: Final = revision
        self.request: Final = request
        self.sources: Final = sources
        self.settings_of: Final = settings_of
        self.registry: Final = registry
        self.options: Final = options
        self.baselines: Final = baselines
        self.file: Final = file or cache(lambda name: ChangedFile(name, revision))

    @cached_property
    def changed(self) -> list[str]:
        """Return the names of the changed files."""
        return [shown_path(path) for path in self.revision.changed]

    @property
    def is_primary(self) -> bool:
        """Return whether the primary environment is compared. Manifests and code only describe that one."""
        return all(pair.is_primary for pair in self.request.side.environments)

    def with_input(self, request: Request, sources: Sequence[Source]) -> GateContext[_Base_co]:
        """Return the context for another request and other manifests, with the same base."""
        return self._copy(self.revision, request, sources)

    def for_environments(self, pairs: Sequence[EnvironmentPair], sources: Sequence[Source]) -> GateContext[_Base_co]:
        """Return the context that compares these environments, or the default one if there are none."""
        request = self.request.with_side(environments=tuple(pairs))
        if not all(pair.is_primary for pair in pairs):
            # `--set` and `--scale-load` are about the primary environment.
            request = replace(request, allow_empty=True, overrides=(), scale_load=None)
        return self.with_input(request, sources)

    def with_base(self, base: Revision) -> GateContext[Revision]:
        """Return the context for another version of the base, such as one with corrected manifests."""
        return self._copy(base, self.request.with_side(revision=base), self.sources)

    def against(self, base: Revision) -> GateContext[Revision]:
        """Return the context in which the checks of changes compare the head with this base."""
        return self._copy(base, self.request.with_side(revision=base, before=base.tree), self.sources)

    def _copy[Base: Difference](self, base: Base, request: Request, sources: Sequence[Source]) -> GateContext[Base]:
        file = self.file if base is self.revision else None
        return GateContext(base, request, sources, self.settings_of, self.registry, self.options, self.baselines, file)
