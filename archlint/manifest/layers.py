"""Records which values of a joined document came from the live manifest, and which from the deployment files."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct, field

from archlint.manifest.text.problems import Path
lazy from archlint.manifest.text.writing import scalar

FROM = "from"
DEPLOYED = "deployed"
MISREAD = "misread"
ELSEWHERE = "elsewhere"


class CopiedValue(Struct, frozen=True):
    """A value set by both the manifest and the files, as written. They only differ where the files take precedence.

    `path` is in the joined tree, `written` in the manifest. `by` leads to the files' value: to `path`, or to a setting.
    `field` and `misread` are the routes of `path` and of `by` below their component. `line` is the answer that sets the
    field to `deployed`, the files' value as YAML; it is empty if that can't be printed.
    """

    path: Path
    written: Path
    by: Path
    stated: str
    drafted: str
    is_same: bool
    field: str = ""
    misread: str = ""
    deployed: str = ""
    line: str = ""
    is_overridden: bool = False
    """Whether the files' value is used. Otherwise it is only a default or a guess, or the team decides the field."""


class Orphan(Struct, frozen=True):
    """A component of the manifest whose `name` the files do not have. `route` leads to its `deployed` field.

    `likely` is the best guess for its name in the files, if any, and `signs` say what that rests on. With
    `is_certain`, no other name fits. If the files have one broker for each of its topics, `queues` has each topic
    with the best guess for its broker.
    """

    path: Path
    name: str
    route: str
    likely: str = ""
    signs: tuple[str, ...] = ()
    is_certain: bool = False
    is_left_out: bool = False
    queues: tuple[tuple[str, str], ...] = ()

    @property
    def line(self) -> str:
        """Return the answer that says where the component is deployed."""
        return f"{self.route}: {scalar(self.likely or ELSEWHERE)}"


class Deployment(Struct, frozen=True):
    """The format and the resource type that deploy a component, and whether a Kubernetes operator runs it."""

    format: str
    type: str
    is_operated: bool


class DeployedNames(Struct, frozen=True):
    """What a component is called where it runs. A name is empty if the deployment files don't determine it."""

    name: str = ""
    host: str = ""
    namespace: str = ""
    autoscaler: str = ""
    is_scaled_by_keda: bool = False


class Layers(Struct, frozen=True):
    """Where the values of a joined document came from.

    `drafted` maps each path of the joined tree that the files contribute to its path in the draft. `origins` has the
    drafted values that are defaults, estimates or measurements; `places` says where the others were read. `configured`
    are the components from a source that can declare settings. `unread` are the parts of the repository that deploy
    something and were not read. `idle` are the entries of `misread` that drop nothing. `shared` are the manifest's
    paths of the mappings and lists that the files have too. `deployed_in` lists what contains each drafted component in
    the files, outermost first: a namespace and a folder, or the folders of a root module and its module calls.
    """

    drafted: Mapping[Path, Path] = field(default_factory=dict)
    origins: Mapping[Path, str] = field(default_factory=dict)
    places: Mapping[Path, str] = field(default_factory=dict)
    configured: frozenset[str] = frozenset()
    unread: tuple[str, ...] = ()
    copies: tuple[CopiedValue, ...] = ()
    orphans: tuple[Orphan, ...] = ()
    unclaimed: tuple[tuple[str, str], ...] = ()
    """If there are orphans, the name and kind of each deployed component that none of them is likely to be."""
    shared: frozenset[Path] = frozenset()
    idle: tuple[tuple[Path, str], ...] = ()
    deployed_in: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    deployed_as: Mapping[str, Deployment] = field(default_factory=dict)
    deployed_names: Mapping[str, DeployedNames] = field(default_factory=dict)
    declared_links: Mapping[Path, Path] = field(default_factory=dict)
    """The links that only the manifest has, each with the path of its imported settings in the draft."""
    overridden_leases: frozenset[Path] = frozenset()
    """Each `lease` on such a link that overrides one which a deployment file sets."""
    renewed_leases: frozenset[Path] = frozenset()
    """The consumers whose imported `lease` is extended by their client library."""
    is_written: bool = True
    """False under `--from`, whose manifest is in no file."""
    has_entries: bool = True
    """Whether the files show where requests start."""
    is_exported: bool = False
    """True for the export of a live manifest. Its text has both layers, and does not tell them apart."""

    @property
    def is_all_imported(self) -> bool:
        """Return whether no value is known to be hand-written."""
        # An export doesn't tell imported values from others, and under `--from` there is no manifest file.
        return self.is_exported or not self.is_written

    def line_of(self, path: Path) -> tuple[str, int] | None:
        """Return the deployment file and line from which the path, or its nearest ancestor, was read; else None."""
        place = next((self.places[path[:end]] for end in range(len(path), 0, -1) if path[:end] in self.places), "")
        file, _, line = place.rpartition(":")
        return (file, int(line)) if file else None
