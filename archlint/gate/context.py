"""What all stages of the gate share."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache, cached_property
from typing import Final, Generic, TypeVar

from archlint.common.records import replace
from archlint.files.base_manifests import read_base_manifests
from archlint.files.discovery import Source, shown_path
from archlint.gate.diff.lines import ChangedFile
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.request import Request
lazy from archlint.files.inventory import ProductionPair
lazy from archlint.files.revision import Difference, Revision

SnapshotInput = tuple["Request", Sequence["Source"]]
_Base_co = TypeVar("_Base_co", bound="Difference", covariant=True)


class GateContext(Generic[_Base_co]):
    """A base revision, and the request and manifests of the head. `file` returns a changed file by its name.

    The base is a git `Revision`, except in the fixtures of checks, which only have a `Difference` in memory.
    """

    def __init__(
        self,
        revision: _Base_co,
        request: Request,
        sources: Sequence[Source],
        settings_of: SettingsOf,
        file: Callable[[str], ChangedFile] | None = None,
    ) -> None:
        self.revision: Final = revision
        self.request: Final = request
        self.sources: Final = sources
        self.settings_of: Final = settings_of
        self.file: Final = file or cache(lambda name: ChangedFile(name, revision))

    @cached_property
    def changed(self) -> list[str]:
        """Return the names of the changed files."""
        return [shown_path(path) for path in self.revision.changed]

    @property
    def is_primary(self) -> bool:
        """Return whether the primary environment is compared. Manifests and code only describe that one."""
        return all(pair.is_first for pair in self.request.productions)

    def with_input(self, request: Request, sources: Sequence[Source]) -> GateContext[_Base_co]:
        """Return the context for another request and other manifests, with the same base."""
        return GateContext(self.revision, request, sources, self.settings_of, self.file)

    def for_environments(self, pairs: Sequence[ProductionPair], sources: Sequence[Source]) -> GateContext[_Base_co]:
        """Return the context that compares these environments, or the default one if there are none."""
        request = replace(self.request, productions=tuple(pairs))
        if not all(pair.is_first for pair in pairs):
            # `--set` and `--scale-load` are about the primary environment.
            request = replace(request, allow_empty=True, overrides=(), scale_load=None)
        return self.with_input(request, sources)

    def against(self, base: Revision) -> GateContext[Revision]:
        """Return the context in which the checks of changes compare the head with this base."""
        request = replace(self.request, revision=base, before=base.tree)
        file = self.file if base is self.revision else None
        return GateContext(base, request, self.sources, self.settings_of, file)


def input_for_base(revision: Revision, sources: Sequence[Source], request: Request) -> SnapshotInput:
    """Return the request and the manifests for checking the base revision, given those for the head."""
    # Before the first commit, or with the stand-in manifest of `--from`, git has no base manifests to read.
    if revision.commit and request.stand_in is None:
        own_names = [source.name for source in sources if not source.is_other]
        committed = read_base_manifests(revision, request.places, request.exclude, own_names)
        base_manifests = [source for source in committed if source.name not in request.others.replaced]
        sources = [*base_manifests, *request.others.copies]
    # An additional environment, such as another region, is only checked for the manifests that have it.
    additional_manifests: set[str] = set()
    for pair in request.productions:
        if not pair.is_first:
            additional_manifests.update(pair.manifests)
    if additional_manifests:
        sources = [source for source in sources if source.name in additional_manifests]
    # `--set` and `--scale-load` only apply to the head, so the findings that they cause count as new.
    plain_request = replace(request, overrides=(), scale_load=None)
    return replace(plain_request, revision=revision, tree=revision.tree, allow_empty=True), sources
