"""Imports AsyncAPI documents: an application, its brokers, and the topics it publishes to and consumes from.

Across a system's documents, brokers are matched by host and topics by address.
"""

from __future__ import annotations

import re

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.references import References
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.asyncapi.documents import read_document
from archlint.importers.sources.asyncapi.drafting import AsyncApiDrafter
from archlint.production.parts import Part, SourceFile

_VERSION = re.compile(r"\d+\.\d+(\.\d+)?\S*")
_SUPPORTED_VERSIONS = ("2.", "3.")


def recognises(file: SourceFile) -> bool:
    return any(map(_is_asyncapi_document, file.documents))


def _is_asyncapi_document(part: Part) -> bool:
    version = part["asyncapi"].text() or ""
    return bool(_VERSION.fullmatch(version)) and any(part[key].is_mapping for key in ("info", "channels", "topics"))


def draft_from(sources: Sources, draft: Draft) -> None:
    references = References(sources, draft)
    drafting = AsyncApiDrafter(draft, references)
    for file in sources.files:
        for part in filter(_is_asyncapi_document, file.documents):
            version = part["asyncapi"]
            if (version.text() or "").startswith(_SUPPORTED_VERSIONS):
                drafting.add(read_document(part, references))
            else:
                draft.error(f"AsyncAPI version {version.text()} isn't supported; use version 2 or 3", version.origin)
    drafting.draft()


IMPORTER = Importer(
    title="an AsyncAPI document",
    recognises=recognises,
    draft_from=draft_from,
    is_partial=True,
)
