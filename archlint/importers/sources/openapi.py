"""OpenAPI documents, versions 2 (Swagger) and 3: a service and the interface that it offers."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator

from archlint.importers.drafting.addresses import named_hosts
from archlint.importers.drafting.contracts import draft_application
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.notes import first_subjects, join_names
from archlint.importers.drafting.sources import Sources
from archlint.production.parts import Part, SourceFile

_VERSION = re.compile(r"3\.\d+(\.\d+)?\S*")
_METHODS = ("get", "put", "post", "delete", "options", "head", "patch", "trace")
_MAX_SHOWN = 5


def recognises(file: SourceFile) -> bool:
    return any(map(_is_openapi_document, file.documents))


def _is_openapi_document(part: Part) -> bool:
    has_version = _VERSION.fullmatch(part["openapi"].text() or "") or part["swagger"].text() == "2.0"
    return bool(has_version) and any(
        part[key].is_mapping for key in ("paths", "webhooks", "components", "definitions", "info")
    )


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for document in filter(_is_openapi_document, file.documents):
            _draft_service(document, draft)


def _draft_service(document: Part, draft: Draft) -> None:
    stem = os.path.splitext(os.path.basename(document.file.name))[0]
    component = draft_application(draft, document, stem, tuple(_hosts(document)))
    _note_deprecated_operations(document, component, draft)
    _note_callbacks(document, component, draft)


def _hosts(document: Part) -> Iterator[str]:
    """Yield the hosts of the service, without the example hosts of documentation."""
    for text in (document["host"].text() or "", *map(_server_url, document["servers"].each())):
        yield from (address.host for address in named_hosts(text))


def _server_url(server: Part) -> str:
    """Return the URL of a server, with each variable replaced by its default."""

    def variable_default(match: re.Match[str]) -> str:
        return server["variables"][match[1]]["default"].text() or match[0]

    return re.sub(r"\{([^{}]+)\}", variable_default, server["url"].text() or "")


def _operations(document: Part) -> Iterator[tuple[str, Part]]:
    """Yield each operation with its name, such as `GET /orders`."""
    for path, path_item in document["paths"].items():
        for method in _METHODS:
            if path_item[method].is_mapping:
                yield f"{method.upper()} {path}", path_item[method]


def _note_deprecated_operations(document: Part, component: Component, draft: Draft) -> None:
    deprecated = [(name, part) for name, part in _operations(document) if part["deprecated"].flag()]
    if deprecated:
        names = join_names([name for name, _ in deprecated], _MAX_SHOWN)
        message = (
            f"'{component.name}' has deprecated operations ({names}), "
            "but the document doesn't say how long they will be supported (`api.deprecation_window`)"
        )
        subjects = [component.name, *first_subjects([name for name, _ in deprecated], _MAX_SHOWN)]
        draft.note(message, deprecated[0][1]["deprecated"].origin, kind="deprecated-operations", subjects=subjects)


def _note_callbacks(document: Part, component: Component, draft: Draft) -> None:
    """Add a note that callbacks and webhooks are left out, because callers choose their addresses."""
    callbacks = [part["callbacks"] for _, part in _operations(document) if any(part["callbacks"].items())]
    callbacks += [document[key] for key in ("webhooks", "x-webhooks") if any(document[key].items())]
    if callbacks:
        message = f"ignored callbacks or webhooks from '{component.name}' because its callers supply the addresses"
        draft.note(message, callbacks[0].origin, kind="callbacks", subjects=[component.name])


IMPORTER = Importer(
    title="an OpenAPI document",
    recognises=recognises,
    draft_from=draft_from,
    is_partial=True,
)
