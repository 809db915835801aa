"""Imports Backstage catalogues: systems, components and resources, with their owners, APIs and dependencies."""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.backstage.catalogue import Catalogue, is_entity
from archlint.production.parts import SourceFile
lazy from archlint.importers.sources.backstage.drafting import BackstageDrafter


def recognises(file: SourceFile) -> bool:
    return any(is_entity(part) for part in file.documents)


def draft_from(sources: Sources, draft: Draft) -> None:
    BackstageDrafter(Catalogue(draft).read(sources), draft).run()


IMPORTER = Importer(
    title="a Backstage catalogue",
    recognises=recognises,
    draft_from=draft_from,
)
