"""What a run is asked to do."""

from __future__ import annotations

import datetime
import os
from pathlib import Path
from typing import Any

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.common.records import compare_without
from archlint.engine.findings.other_systems import NO_OTHERS, OtherSystems
from archlint.engine.registry.selection import Layer, split_selectors, validate_selectors
from archlint.engine.running.time_limit import CHECK_TIMEOUT
from archlint.files.discovery import STANDARD_INPUT, Source, searched_paths
from archlint.files.tree import DISK, Tree
lazy from archlint.engine.configuration.search import Configurations
lazy from archlint.engine.configuration.settings import CommandLine, SettingsFinder, verify, verify_required_plugins
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.files.gitignore import Rules
lazy from archlint.files.inventory import EnvironmentPair
lazy from archlint.files.revision import Revision
lazy from archlint.importers.importing import Imported, SourceRequest
lazy from archlint.importers.selection.record import Choice
lazy from archlint.manifest.text.reader import Document, OriginOverride

STAND_IN_MANIFEST = b"archlint: 1\nfrom: auto\n"
"""The live manifest that a run with `--from` uses. It declares nothing, and is in no file."""


class FromFiles(Struct, frozen=True):
    """The deployment files and options that `--from` and `--with` ask for."""

    asked: tuple[SourceRequest, ...]
    objective: str | None
    choice: Choice


class Imports(Struct):
    """The deployment files that were read so far. All copies of a request share this, so nothing is read twice."""

    by_question: dict[tuple[FromFiles, Tree], Imported] = field(default_factory=dict)
    last: dict[str, Imported] = field(default_factory=dict)
    """By the name of the manifest."""
    joined: dict[str, object] = field(default_factory=dict)
    """The last `JoinedManifest` of each manifest, reused when fixes are tried. The type is in a higher layer."""
    may_read: bool = True
    """If false, a manifest is joined with what was last read for it. An editor reads no files at a keystroke."""


class Side(Struct, frozen=True):
    """How to read one revision of a comparison, so that its report is comparable with the other's."""

    revision: Revision | None = None
    """The base revision, on both sides. The request's `configurations` are read from it."""
    may_choose_inputs: bool = True
    """Whether a change may add paths to `others`, or take files out of the check. `gate` doesn't let a fork."""
    environments: tuple[EnvironmentPair, ...] = ()
    """The environments to read in place of the default one."""
    entries: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """By the name of a manifest, the components at which its drafted flows start, in place of the draft's choice."""
    unapplied: tuple[str, ...] = ()
    """The paths that a root applies only in the other revision."""
    default_slo: str | None = None
    """As in `Document`."""
    first_manifests: tuple[str, ...] = ()
    """The manifests that a change adds. They describe what already runs, so a default must not make that a new risk."""
    origin_overrides: tuple[OriginOverride, ...] = ()
    """As in `Document`, for all manifests."""
    before: Tree | None = None
    """The files that the checks of changes compare the request's `tree` with."""
    drafts_before: tuple[tuple[str, object], ...] = ()
    """The `JoinedManifest` of each manifest in `before`, by name. It shows where declared traffic went then."""

    def default_slo_of(self, manifest: str) -> str | None:
        return None if manifest in self.first_manifests else self.default_slo

    def applied_to(self, document: Document) -> Document:
        """Return the document with the default SLO and the origins that this side checks it with."""
        overrides = tuple(override for override in self.origin_overrides if override.file == document.name)
        return replace(document, default_slo=self.default_slo_of(document.name), origin_overrides=overrides)


NO_COMPARISON = Side()


@compare_without("imports")
class Request(Struct, frozen=True):
    """The input and the options for checking one revision.

    `today` is the date that ages and horizons count from. `baseline` is a file, `technologies` are folders, and
    `prices` are files. If `configurations` is None, no manifest has a configuration. If `profile` is None, the
    configuration of each manifest decides.
    `exclude` has the patterns that a search leaves out; with `force_exclude` they also apply to named files. Manifests
    and deployment files are read from `tree`. With `from_files`, `stand_in` replaces all manifests. `unsaved` are the
    texts of an editor: each replaces its file, or is read in addition. `environment` is the one that all live manifests
    read, whatever their `from` says.
    `cache` allows the run to read and write the user's cache. `cores` is how many processes may run checks at once;
    None means all cores.
    """

    today: datetime.date
    paths: tuple[str, ...] = ()
    select: tuple[str, ...] = ()
    extend_select: tuple[str, ...] = ()
    ignore: tuple[str, ...] = ()
    block: tuple[str, ...] = ()
    """The selectors of the checks whose findings can fail the run. Empty means all."""
    profile: str | None = None
    overrides: tuple[str, ...] = ()
    scale_load: str | None = None
    workspace: bool = False
    allow_empty: bool = False
    stdin: bytes | None = None
    stdin_filename: str | None = None
    baseline: str | None = None
    takes_project_baselines: bool = False
    """Whether each manifest also gets the baseline that its own configuration names, as in an editor."""
    rules: tuple[str, ...] = ()
    check_timeout: float = CHECK_TIMEOUT
    configurations: Configurations | None = None
    exclude: tuple[Rules, ...] = ()
    force_exclude: bool = False
    overrides_exclude: bool = False
    """Whether the command line keeps the configuration's `exclude` from applying."""
    technologies: tuple[Path, ...] = ()
    prices: tuple[Path, ...] = ()
    other_paths: tuple[str, ...] = ()
    """The paths of `--others`. If there are none, the configurations name them."""
    others: OtherSystems = NO_OTHERS
    """The other teams' systems, once they are read."""
    from_files: FromFiles | None = None
    environment: str | None = None
    imports: Imports = field(default_factory=Imports)
    stand_in: Source | None = None
    tree: Tree = DISK
    side: Side = NO_COMPARISON
    unsaved: tuple[Source, ...] = ()
    tries_fixes: bool = False
    """Whether to try the values that remedies name, for a report that shows them."""
    lists_accepted: bool = False
    """Whether the report must have all accepted risks, as for an export."""
    audits_origins: bool = False
    """Whether an audit lists stale citations."""
    cache: bool = False
    cores: int | None = 1

    @property
    def places(self) -> list[str]:
        """Return the paths in which the run looks for manifests."""
        return searched_paths(self.paths, self.stdin_filename)

    @property
    def folders(self) -> list[str]:
        """Return the `places`, with each file replaced by its folder."""
        return [place if os.path.isdir(place) else os.path.dirname(place) or os.curdir for place in self.places]

    @property
    def is_what_if(self) -> bool:
        """Return whether `--set` or `--scale-load` overrides manifest values."""
        return bool(self.overrides) or self.scale_load is not None

    @property
    def revision(self) -> Revision | None:
        """Return the base revision of the comparison, or None in an audit."""
        return self.side.revision

    @property
    def is_base(self) -> bool:
        """Return whether the request reads the base revision of a comparison."""
        return self.side.revision is not None and self.tree is self.side.revision.tree

    def with_side(self, **changes: Any) -> Request:
        return replace(self, side=replace(self.side, **changes))


def with_files(request: Request, files: FromFiles) -> Request:
    """Return the request changed to read these deployment files in place of manifests."""
    # The stand-in manifest gets the folder of the files, so that their configuration is found.
    path = next(
        (path for source_option in files.asked for path in source_option.paths if path != STANDARD_INPUT), os.curdir
    )
    folder = path if os.path.isdir(path) else os.path.dirname(path)
    return replace(request, from_files=files, stand_in=Source(os.path.join(folder, "archlint.yaml"), STAND_IN_MANIFEST))


def settings_finder(request: Request, registry: Registry) -> SettingsFinder:
    """Return the object that finds each manifest's settings, from the command line and the configuration files.

    Raises UsageError if the command line names an unknown selector or profile, or if a required plugin is missing.
    """
    if request.configurations is not None:
        verify_required_plugins(request.configurations.of_run(), registry)
    layer = Layer(
        select=split_selectors(request.select) if request.select else None,
        extend_select=split_selectors(request.extend_select),
        ignore=split_selectors(request.ignore),
    )
    if request.block:
        if request.configurations is not None:
            verify(request.configurations.of_run(), registry)  # first, because its message has the file and line
        validate_selectors(request.block, registry)
    command_line = CommandLine(layer, request.profile)
    return SettingsFinder(registry, command_line, request.configurations, request.others.settings_from)
