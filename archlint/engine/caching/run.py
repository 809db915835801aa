"""Checks a workspace in parts: outlines -> neighbourhoods -> keys -> cached parts -> check the rest -> one report."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import accumulate, chain
from typing import Any

from msgspec.structs import replace

from archlint.engine.caching import workers
from archlint.engine.caching.encoding import from_json_data, to_json_data
from archlint.engine.caching.keys import run_key, settings_keys
from archlint.engine.caching.neighbourhoods import Neighbourhood, find_neighbourhoods, full_neighbourhood
from archlint.engine.caching.outlines import Outline, outline_of
from archlint.engine.caching.parts import ReportPart, join_parts, parts_of
from archlint.engine.linting import answer_trials, check_linked, check_sources, load_catalogue
from archlint.engine.questions.ranking import Questions
from archlint.engine.texts import read_document
from archlint.engine.trials import link_files
from archlint.files.disk_cache import Store, digest, open_store
from archlint.files.log import debug
from archlint.manifest.loading import Loaded, load_document
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.engine.suppression.admission import Admits, Standing
lazy from archlint.files.discovery import Source
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.text.reader import Document

WORTH_A_WORKER = 400_000
"""The bytes of manifests that justify one more process: about a second of work."""


def check_in_parts(
    sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry, admits: Admits
) -> Report:
    """Return the same report as `check_sources`, but faster, by using the cache and several processes."""
    # With plugins, check the whole workspace, because their checks may read any system, any file or a server.
    if not registry.has_plugins and len({source.name for source in sources}) == len(sources):
        run = _PartitionedRun(sources, request, settings_of, registry, admits)
        if run.store is not None or run.processes(range(len(sources))) > 1:
            return run.report()
    return check_sources(sources, request, settings_of, registry, admits)


class _PartitionedRun:
    """One run in parts. A file is identified by its index in the sources."""

    def __init__(
        self, sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry, admits: Admits
    ) -> None:
        self._sources = sources
        self._request = request
        self._settings_of = settings_of
        self._registry = registry
        self._admits = admits
        self._positions = {source.name: index for index, source in enumerate(sources)}
        self._loaded: dict[int, Loaded] = {}
        self.store: Store | None = None
        self._key = ""
        if request.cache:
            with suppress(OSError):
                self._key = run_key(request)
                self.store = open_store(request.places)

    def report(self) -> Report:
        """Return the report of the whole run, joined from its parts, with its questions."""
        parts = self.parts()
        report = join_parts(parts, self._sources, self._request.today, self._settings_of, self._registry)
        gaps = {part.verdict.system: part.verdict.gaps for part in parts if part.verdict is not None}
        questions = Questions(
            list(gaps),
            gaps.__getitem__,
            lambda: answer_trials(report, self._document, self._catalogue, self._settings_of),
        )
        return replace(report, questions=questions)

    def _document(self, name: str) -> Document:
        """Return the parsed document of the manifest with this file name."""
        return self._load_file(self._positions[name]).document

    def parts(self) -> list[ReportPart]:
        """Return the report part of each file: take it from the cache, or check the file and cache the part.

        Systems that a finding ties together are checked in one batch, and cached only together.
        """
        parts = self._cached_parts()
        debug("cache: hit for %d of %d manifests", len(parts), len(self._sources))
        shares = self.shares([index for index in range(len(self._sources)) if index not in parts])
        if len(shares) > 1 and self._is_densely_connected():
            shares = [list(chain(*shares))]
        batches = [set(parts), *map(set, shares)]
        fresh = self._check_in_parallel(shares)
        parts |= {index: from_json_data(ReportPart, data) for index, data in fresh.items()}

        groups = self._tied_groups(parts)
        # Files that turn out to be tied, but were in different batches, are checked again together.
        split_files = [index for index, group in sorted(groups.items()) if not any(group <= batch for batch in batches)]
        if split_files:
            fresh |= self._check_in_parallel([split_files])
            parts |= {index: from_json_data(ReportPart, fresh[index]) for index in split_files}
        for index in fresh:
            # Called for its side effect: it records the ignores and waivers, which a worker only did in its own copy.
            self._is_admitted(parts[index])
        self._store_parts(fresh, parts, groups)
        return [parts[index] for index in range(len(self._sources))]

    def _store_parts(
        self, fresh: Mapping[int, Any], parts: Mapping[int, ReportPart], groups: Mapping[int, set[int]]
    ) -> None:
        """Cache the `fresh` JSON data of each file with the keys of its tied group, unless any check has failed."""
        if not fresh or self.store is None or any(part.faults for part in parts.values()):
            return
        for index, data in fresh.items():
            tied_keys = [self._part_keys[other] for other in sorted(groups[index])]
            self.store.put(self._part_keys[index], [tied_keys, data])
        self.store.trim()

    def processes(self, files: Sequence[int]) -> int:
        """Return how many processes the size of these files justifies, at most the number of cores."""
        size = sum(len(self._sources[index].content) for index in files)
        return max(1, min(self._request.cores or workers.cores(), size // WORTH_A_WORKER))

    def shares(self, files: Sequence[int]) -> list[list[int]]:
        """Split the files into one batch for each process, of about equal size.

        Files stay in order, because adjacent files often have the same neighbours.
        """
        ends = list(accumulate(len(self._sources[index].content) for index in files))
        size = ends[-1] if ends else 0
        count = self.processes(files)
        shares: dict[int, list[int]] = {}
        for index, end in zip(files, ends, strict=True):
            # Cut the total size into `count` equal ranges. A file goes to the range with its last byte.
            batch = end * count // (size + 1)
            shares.setdefault(batch, []).append(index)
        return list(shares.values())

    def _is_densely_connected(self) -> bool:
        """Return whether most systems need most others. Each worker would then repeat the analyses of all of them."""
        reached = sum(len(neighbourhood.files) for neighbourhood in self._neighbourhoods)
        # With rule files every neighbourhood has all files, so its size says nothing about the links.
        return not self._request.rules and reached > len(self._sources) ** 2 * 0.9

    def _cached_parts(self) -> dict[int, ReportPart]:
        """Return the valid cached parts by file index. A part is valid only if all parts tied to it are valid too.

        Parts are tied if a finding involves both files. Each entry lists the keys of its whole tied group.
        """
        if self.store is None:
            return {}
        parts = {}
        tied_keys_of = {}
        for key in self._part_keys:
            entry = self.store.get(key)
            if entry is None:
                continue
            tied_keys, data = entry
            part = from_json_data(ReportPart, data)
            if self._is_admitted(part):
                parts[key] = part
                tied_keys_of[key] = tied_keys
        valid = {}
        for index, key in enumerate(self._part_keys):
            if key not in parts:
                continue
            tied_keys = tied_keys_of[key]
            if all(tied_keys_of.get(other) == tied_keys for other in tied_keys):
                valid[index] = parts[key]
        return valid

    def _is_admitted(self, part: ReportPart) -> bool:
        """Return whether the part's ignores and waivers have the same standing now as when it was checked."""
        admitted = part.verdict.admitted if part.verdict else ()
        return all(self._admits(identity) == standing for identity, standing in admitted)

    def _tied_groups(self, parts: Mapping[int, ReportPart]) -> dict[int, set[int]]:
        """Return for each file the set of files that findings tie it to, directly or not, including itself."""
        groups = {index: {index} for index in parts}
        for index, part in parts.items():
            for other in map(self._positions.__getitem__, part.ties):
                if groups[index] is not groups[other]:
                    merged = groups[index] | groups[other]
                    groups.update(dict.fromkeys(merged, merged))
        return groups

    def _check_in_parallel(self, shares: Sequence[Sequence[int]]) -> dict[int, Any]:
        """Check each batch of files in a separate process, and return the parts as JSON data, by file index."""
        if not shares:
            return {}
        for share in shares:
            self._files_for(share)  # load once, before the workers are forked
        answers = workers.spread(self._check_batch, shares)
        return dict(zip(chain(*shares), chain(*answers), strict=True))

    def _check_batch(self, files: Sequence[int]) -> list[Any]:
        """Check these files with only their neighbourhoods linked, and return their parts as JSON data."""
        linked = link_files(self._files_for(files), self._request, self._catalogue)
        names = {self._sources[index].name for index in files}
        standings: dict[tuple[str, ...], Standing] = {}

        def admits(identity: tuple[str, ...]) -> Standing:
            """Return the standing of an ignore or a waiver, and record it."""
            return standings.setdefault(identity, self._admits(identity))

        report, checker = check_linked(linked, self._request, self._settings_of, self._registry, admits, names)
        parts = parts_of(report, linked, checker, self._settings_of, tuple(standings.items()), names)
        return [to_json_data(part) for part in parts]

    def _files_for(self, files: Iterable[int]) -> list[Loaded]:
        """Return the loaded manifests that must be linked to check these files."""
        neighbourhoods = {self._neighbourhoods[index] for index in files}
        needed: set[int] = set()
        for neighbourhood in neighbourhoods:
            needed |= neighbourhood.files | neighbourhood.witnesses
        return [self._load_file(index) for index in sorted(needed)]

    def _load_file(self, index: int) -> Loaded:
        """Return the loaded manifest at this index. Each is loaded only once."""
        if index not in self._loaded:
            source = self._sources[index]
            self._loaded[index] = load_document(self._request.side.applied_to(read_document(source)))
        return self._loaded[index]

    @cached_property
    def _catalogue(self) -> Catalogue:
        """Return the catalogue of technologies and prices for the request."""
        return load_catalogue(self._request)

    @cached_property
    def _file_keys(self) -> list[str]:
        """Return for each file a digest of the run's key, the file's name and its content."""
        return [digest((self._key, source.name, source.is_other, digest(source.content))) for source in self._sources]

    @cached_property
    def _part_keys(self) -> list[str]:
        """Return the cache key of each file's part: a digest of the file, its settings and its neighbourhood."""
        settings = settings_keys([self._settings_of(source.name) for source in self._sources])
        neighbourhoods = self._get_or_compute(digest(self._file_keys), self._neighbourhood_keys)
        return [digest(key) for key in zip(self._file_keys, settings, neighbourhoods, strict=True)]

    def _neighbourhood_keys(self) -> list[str]:
        """Return for each file a digest of the files and shared facts of its neighbourhood."""
        keys = self._file_keys
        by_files = {
            neighbourhood: digest(([keys[index] for index in sorted(neighbourhood.files)], neighbourhood.facts))
            for neighbourhood in set(self._neighbourhoods)
        }
        return [by_files[neighbourhood] for neighbourhood in self._neighbourhoods]

    @cached_property
    def _neighbourhoods(self) -> list[Neighbourhood]:
        """Return the neighbourhood of each file, from cached or new outlines. With rule files it is all files."""
        count = len(self._sources)
        if self._request.rules:  # a rule can follow any chain of callers and targets
            return [full_neighbourhood(count)] * count
        outlines = [self.store and self.store.get(key) for key in self._file_keys]
        # Loaded here, because workers pass no texts back.
        files = {index: self._load_file(index) for index, data in enumerate(outlines) if data is None}
        if files:
            new_outlines = workers.spread(
                lambda share: [self._outline(index) for index in share], self.shares(list(files))
            )
            for index, data in zip(files, chain(*new_outlines), strict=True):
                outlines[index] = data
        return find_neighbourhoods([from_json_data(Outline, data) for data in outlines])

    def _outline(self, index: int) -> Any:
        """Return the outline of the file at this index as JSON data, from the cache if possible."""
        return self._get_or_compute(
            self._file_keys[index], lambda: to_json_data(outline_of(self._load_file(index), self._catalogue))
        )

    def _get_or_compute(self, key: str, make: Callable[[], Any]) -> Any:
        """Return the cached data for the key. If there is none, call `make` and cache its result."""
        if self.store is None:
            return make()
        data = self.store.get(key)
        if data is None:
            data = make()
            self.store.put(key, data)
        return data
