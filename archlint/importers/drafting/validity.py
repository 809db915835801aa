"""Makes each draft a valid manifest, so that one invalid value does not cost the whole report."""

from __future__ import annotations

from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.origins import origins_by_holder, with_origins
from archlint.importers.drafting.writing import body
from archlint.manifest.field_paths import format_route
from archlint.manifest.loading import Loaded, load
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at

_ROUNDS = 3
"""Several rounds are needed, because a mapping may become invalid once it has lost a field."""
_INVALID_VALUE = "MAN002"


def made_valid(finished: FinishedDraft, draft: Draft) -> Loaded:
    """Load the draft as a manifest with its `origins`. Drop each field that the schema rejects, with a note."""
    loaded = load(body(with_origins(finished)).encode(), "draft")
    for _ in range(_ROUNDS):
        invalid_values = [problem for problem in loaded.problems if problem.code == _INVALID_VALUE]
        if not invalid_values:
            break
        # `origins` may name a dropped field, so it is rebuilt afterwards.
        for holder in origins_by_holder(finished.origins, finished.data):
            del value_at(finished.data, holder)[ORIGINS]
        for problem in invalid_values:
            _drop_field(problem.path, problem.message, finished, draft)
        loaded = load(body(with_origins(finished)).encode(), "draft")
    return loaded


def _drop_field(path: Path, reason: str, finished: FinishedDraft, draft: Draft) -> None:
    """Remove a component's field from the data and add a note. Ignore other paths, and fields that are gone."""
    holder: object = finished.data
    for step in path[:-1]:
        if isinstance(holder, list) and isinstance(step, int):
            holder = holder[step]
        else:
            holder = holder.get(step) if isinstance(holder, dict) else None
    # A component's field has at least three steps: section, component and field.
    if len(path) < 3 or not isinstance(holder, dict) or path[-1] not in holder:
        return
    route = format_route(path, finished.data)
    message = f"ignored `{route}` because it isn't valid in a manifest ({reason})"
    draft.note(message, finished.origin(path), kind="refused-field", subjects=[route])
    del holder[path[-1]]
    for inner_path in [origin_path for origin_path in finished.origins if origin_path[: len(path)] == path]:
        del finished.origins[inner_path]
