"""Caches the rendering of a release for the same templates and values, across revisions and runs."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Any

from msgspec import Struct, field

from archlint.files.import_cache import Memory
from archlint.files.log import debug
from archlint.importers.expanders.helm.budget import Budget, text_key
from archlint.importers.expanders.helm.builtin_objects import text_of
from archlint.importers.expanders.helm.chart import SCHEMA, Chart
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.packing import Packer
from archlint.production.parts import Part


class Outcome(Struct):
    """All that the templates of a release give."""

    documents: list[Part] = field(default_factory=list)
    hidden: list[Part] = field(default_factory=list)
    """The template lines and values of safeguards under undecided conditions."""
    lacks_library: bool = False
    """Whether a template gave nothing, because the helper that prints its objects is missing."""
    misses_helper: bool = False
    lost: list[str] = field(default_factory=list)
    """The name and the text of each template that was not read."""
    undecided: list[str] = field(default_factory=list)
    """The texts of autoscalers, budgets and routes that may or may not be there."""
    unread: list[tuple[str, str, str, str, bool]] = field(default_factory=list)
    """For the inventory: path, form, reason, advice, and whether Helm rejects it too."""
    secrets: list[tuple[str, str]] = field(default_factory=list)
    """The name and the reason of each required value that only the pipeline has."""
    only_asks_for_values: bool = False
    """Whether Helm stops only where the chart asks for a value, as with `required`."""
    files: dict[tuple[Chart, str], str] = field(default_factory=dict)
    """What `.Files` gave, in the order of asking."""
    is_cut_short: bool = False
    """Whether a limit was reached, which may depend on what was rendered before."""


def cached_rendering(
    memory: Memory, budget: Budget, charts: Sequence[Chart], values: Part, facts: object, render: Callable[[], Outcome]
) -> Outcome:
    """Return the outcome of a release from the cache, or else call `render` and cache its outcome.

    `facts` are all that `render` knows besides the files of the `charts` and the `values`.
    """
    files = [(name, chart.file(name)) for chart in charts for name in (*chart.loaded, "Chart.yaml", SCHEMA)]
    packer = Packer(file for _, file in files if file)
    parts = [
        values,
        *(chart.metadata for chart in charts),
        *(placed(None, chart.anchor) for chart in charts if chart.anchor),
    ]
    release_identity = (
        facts,
        [(chart.path, chart.names, chart.anchor is None) for chart in charts],
        [file.name for _, file in files if file],
    )
    serialised_values = packer.described(parts)
    file_hashes = [(name, file and text_key(file.text)) for name, file in files]
    release_key = memory.key((release_identity, file_hashes, serialised_values))

    def texts(requested_texts: Sequence[str]) -> Iterator[str]:
        """Yield all texts that a cache entry is made from, so that their words can be blanked on disk."""
        yield str(release_identity)
        yield "\n".join(map(str, dict.fromkeys(fact for fact in serialised_values if isinstance(fact, str | int))))
        yield from (file.text for _, file in files if file)
        yield from requested_texts

    # A lookup takes two steps: one entry lists the files that `.Files` read, and their contents key the result.
    requested_files = memory.get(release_key, texts(()))
    if requested_files is not None:
        requested_texts = [text_of(charts[index], name) for index, name in requested_files]
        result_key = memory.key((release_key, requested_files, requested_texts))
        entry = memory.get(result_key, texts(requested_texts))
        if entry is not None:
            work, documents, hidden, *other_fields = entry
            fits_budget = budget.repeat(*work)
            if fits_budget:
                debug("cache: hit for a release of %s", charts[-1].path or ".")
                return Outcome(packer.unpacked(documents), packer.unpacked(hidden), *other_fields)
    debug("cache: miss for a release of %s", charts[-1].path or ".")
    budget_mark = budget.mark()
    outcome = render()
    with suppress(LookupError, ValueError):  # an origin that can't be packed, or a number too long for JSON
        if not outcome.is_cut_short:
            requested_files = [[charts.index(chart), name] for chart, name in outcome.files]
            requested_texts = list(outcome.files.values())
            memory.put(
                memory.key((release_key, requested_files, requested_texts)),
                _cache_entry(outcome, budget.work(budget_mark), packer),
                texts(requested_texts),
            )
            memory.put(release_key, requested_files, texts(()) if requested_files else None)
    return outcome


def _cache_entry(outcome: Outcome, work: object, packer: Packer) -> list[Any]:
    """Return an outcome and the work that it took as data for JSON."""
    other_fields = outcome.lacks_library, outcome.misses_helper, outcome.lost, outcome.undecided, outcome.unread
    stop_fields = outcome.secrets, outcome.only_asks_for_values
    return [work, packer.packed(outcome.documents), packer.packed(outcome.hidden), *other_fields, *stop_fields]
