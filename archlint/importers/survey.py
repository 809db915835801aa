"""Finds what a production reads and installs, faster than an import: it drafts nothing."""

from __future__ import annotations

from collections.abc import Sequence, Set

from msgspec import Struct

from archlint.files.inventory import Contents
from archlint.files.reads import Recording
from archlint.files.tree import Tree
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.gathering import Search
from archlint.importers.importing import AUTO, Imported, importer_of, sources_in_order
from archlint.importers.reading.files import ParsedFile
from archlint.importers.selection.files import Files
from archlint.importers.selection.productions import choose_production
from archlint.importers.selection.record import Inventory
from archlint.importers.selection.repository import Repository
from archlint.importers.sources import gitops
from archlint.importers.spelling import spell_values, spell_without_name
from archlint.production.parts import Origin

_SOURCES_OF_OBJECTS = frozenset({"kubernetes", "helm", "kustomize", "istio"})


class Surveyed(Struct, frozen=True):
    """One production at one revision. `deployed` spells out its objects, and the values of its releases."""

    contents: Contents
    deployed: tuple[str, ...]
    has_other_formats: bool
    """Whether it also deploys what is not spelled out, such as the resources of Terraform."""


def reads_charts_as_releases(imported: Imported) -> bool:
    """Return whether all paths were folders that were searched for charts, so no chart was read as plain files."""
    assert imported.question is not None
    sources, _environment_choice = imported.question  # what the import was asked to read
    has_only_folders = all(imported.reads.is_folder(path) for source in sources for path in source.paths)
    # The GitOps expander is the step that finds charts and renders their releases.
    return has_only_folders and all(gitops.expand in repository.expanded for repository in imported.repositories)


def reads_only_objects(imported: Imported) -> bool:
    """Return whether the import has found only Kubernetes objects. Other sources compute values while they draft."""
    has_only_objects = bool(imported.sources) and imported.sources.keys() <= _SOURCES_OF_OBJECTS
    return has_only_objects and reads_charts_as_releases(imported)


class Survey:
    """Surveys the productions in the folders that an import has searched, at the revision `tree`."""

    def __init__(self, imported: Imported, tree: Tree) -> None:
        """Prepare to repeat an import's search, with the same sources and options, in the revision `tree`."""
        assert imported.question is not None
        self._asked, self._choice = imported.question
        self._repositories = imported.repositories
        self._opened = Files(None, Recording(tree), imported.memory, imported.files)

    def of(self, name: str, names: Sequence[str], rendered_files: Set[str]) -> Surveyed:
        """Return what the releases, overlays and root modules of the production `name` read and install.

        `names` are all productions. A release is only rendered if it may deploy others, or reads one of
        `rendered_files`.
        """
        deployed: list[str] = []
        has_other_formats = False
        inventory = Inventory(choose_production(self._choice, name, names))
        for searched in self._repositories:
            repository = Repository(searched.named_as, self._opened, inventory, searched.exclude)
            repository.rendered_files = rendered_files
            expanded = {expander: repository.expand(expander) for expander in searched.expanded}
            # Only the output of charts and overlays is serialised. For other formats, it is enough that they exist.
            deployed += spell_values(expanded.pop(gitops.expand), repository.production)
            has_other_formats |= any(expanded.values())
        return Surveyed(inventory.contents(has_deployment=True, decided={}), tuple(deployed), has_other_formats)

    def without_name(self, name: str, names: Sequence[str]) -> tuple[str, ...]:
        """Render one production fully, and return the importers' serialised input with its name blanked out."""
        inventory = Inventory(choose_production(self._choice, name, names))
        unused_draft = Draft(Origin(ParsedFile("", ""), 0, 0))
        search = Search(unused_draft, inventory, self._opened, self._repositories[0].exclude)
        # Each step has an importer, its paths, and whether its format is detected automatically.
        steps = [(importer_of(source), ask.paths, ask.source == AUTO) for source, ask in sources_in_order(self._asked)]
        for step in steps:
            search.expand(*step)
        files = dict.fromkeys(file for step in steps for file in search.gather(*step, "deploys").files)
        contents = inventory.contents(has_deployment=True, decided={})
        productions = [repository.production for repository in search.repositories]
        return spell_without_name(list(files), productions, contents, name)
