"""Finds the commit that wrote each citation of a manifest, and reads the files of old commits."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache, cached_property, partial
from typing import NamedTuple

from archlint.files.discovery import READ_AT_MOST
from archlint.files.errors import UsageError
from archlint.files.git import Repository
from archlint.manifest.citations import PLACE, CitedValue, CodeCitation, citation_of
from archlint.manifest.text.decoding import decode
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.source_files import MAX_BYTES, CodeFile, Unreadable

_KEY_OR_PLACE = re.compile(
    r"""# from\b|(?<![^\s{,"'])(?P<key>[^\s{,"':]++)["']?:\s*+["'>|-]*+\s*+(?=read|default)|""" + PLACE.pattern
)
_MANIFEST_SUFFIXES = (".yaml", ".yml", ".json")
_COMMENT = "#"
"""The key of a citation in a `# from` comment."""


class ManifestVersion(NamedTuple):
    """The manifest as one commit left it. `path` is its path in that commit."""

    commit: str
    path: str
    content: bytes


class Anchor(NamedTuple):
    """The versions of the manifest that have a citation, newest first. The last of them wrote it.

    Without `is_complete`, a shallow clone ends there, so the citation may be older.
    """

    versions: tuple[ManifestVersion, ...]
    is_complete: bool


class Mention(NamedTuple):
    """A citation in a manifest's raw text: its `key` under `origins`, and its `place` with any fingerprint."""

    key: str
    place: str


def mentions_of(values: Iterable[CitedValue], manifest: str) -> dict[CitedValue, Mention]:
    """Return the key and place by which each citation can be recognised in the manifest's raw text."""
    places = _places_by_key(manifest)
    mentions = {}
    for value in values:
        # The scan of the raw text only sees the part of a key after its last space, quote or separator.
        key = _COMMENT if value.comment_line else re.split(r"""[\s{,"':]""", value.route)[-1]
        place = _comparable(value.citation)
        if place not in places.get(key, ()):  # with a YAML alias, the text is under another key
            key = next((other for other in places if place in places[other]), key)
        mentions[value] = Mention(key, place)
    return mentions


class Commits:
    """The files of a repository's commits. `load` reads many with one call of git."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.snapshot = cache(self._snapshot_at)
        self._files: dict[tuple[str, str], CodeFile] = {}

    def load(self, names: Iterable[tuple[str, str]]) -> None:
        """Read the files, each given as a commit and a path."""
        missing = [name for name in dict.fromkeys(names) if name not in self._files]
        self._files |= {(commit, path): CodeFile(path, Unreadable.MISSING) for commit, path in missing}
        # Git reads one name per line, and rejects a path that leaves the repository.
        wanted = [
            (commit, path) for commit, path in missing if path.isprintable() and not path.startswith(("../", "/"))
        ]
        wanted = [(commit, path) for commit, path in wanted if path not in (".", "..")]
        contents = self.repository.files_in_commits(wanted, MAX_BYTES + 1)
        for (commit, path), content in zip(wanted, contents, strict=True):
            if content is not None:
                self._files[commit, path] = CodeFile(path, content)

    def file(self, commit: str, path: str) -> CodeFile:
        if (commit, path) not in self._files:
            self.load([(commit, path)])
        return self._files[commit, path]

    def _snapshot_at(self, commit: str) -> Snapshot:
        return partial(self.file, commit)


class ManifestHistory:
    """The versions of the manifest at `path` up to a commit, also under its earlier names."""

    def __init__(self, repository: Repository, commit: str, path: str) -> None:
        self._repository = repository
        self._commit = commit
        self._path = path
        self._places_in = cache(self._find_places)
        self._renamed_from = cache(self._find_former_files)

    def anchor(self, mention: Mention) -> Anchor | None:
        """Return the versions that have the citation, or None if the newest one doesn't."""
        commit = next(iter(self._parents), None)
        if commit is None or not self._has(commit, mention):
            return None
        versions = [self._versions[commit]]
        while parent := next((parent for parent in self._parents[commit] if self._has(parent, mention)), None):
            commit = parent
            versions.append(self._versions[commit])
        if self._parents[commit]:
            return Anchor(tuple(versions), is_complete=True)
        # This commit added the manifest, so continue in the files that it may have been renamed from.
        former_files = self._renamed_from(commit)
        for former in former_files or ():
            if earlier := former.anchor(mention):
                return Anchor((*versions, *earlier.versions), earlier.is_complete)
        return Anchor(tuple(versions), is_complete=former_files is not None)

    @cached_property
    def _parents(self) -> dict[str, list[str]]:
        """Map each commit that changed the manifest to its parents in that history, newest first."""
        # Git reads one name per line, so a path with control characters can't be looked up.
        return self._repository.file_history(self._commit, self._path) if self._path.isprintable() else {}

    @cached_property
    def _versions(self) -> dict[str, ManifestVersion]:
        contents = self._repository.files_in_commits([(commit, self._path) for commit in self._parents], READ_AT_MOST)
        return {
            commit: ManifestVersion(commit, self._path, content or b"")
            for commit, content in zip(self._parents, contents, strict=True)
        }

    def _has(self, commit: str, mention: Mention) -> bool:
        """Return whether a version cites the same place for the same value."""
        places = self._places_in(commit)
        if mention.key in places:
            return mention.place in places[mention.key]
        # After a rename, `calls[db].timeout` may be `calls[store].timeout`, so compare only `.timeout`.
        field = mention.key.rpartition("]")[2]
        return any(mention.place in places[key] for key in places if key.endswith(field))

    def _find_places(self, commit: str) -> dict[str, set[str]]:
        """Return the cited locations in a commit's version of the manifest, by their key under `origins`."""
        return _places_by_key(decode(self._versions[commit].content)[0]) if commit in self._versions else {}

    def _find_former_files(self, commit: str) -> list[ManifestHistory] | None:
        """Return the history of each manifest that this one may have been renamed from in `commit`.

        Return None if a shallow clone lacks the commit's parent.
        """
        histories: list[ManifestHistory] = []
        for parent in self._repository.recorded_parents(commit):
            try:
                paths = [path for path in self._repository.changed_between(parent, commit) if path != self._path]
            except UsageError:
                return None
            paths = [path for path in paths if path.endswith(_MANIFEST_SUFFIXES) and path.isprintable()]
            contents = self._repository.files_in_commits([(parent, path) for path in paths], READ_AT_MOST)
            texts = (decode(content or b"")[0] for content in contents)
            manifests = (path for path, text in zip(paths, texts, strict=True) if "archlint" in text)
            histories += (ManifestHistory(self._repository, parent, path) for path in manifests)
        return histories


def _places_by_key(manifest: str) -> dict[str, set[str]]:
    """Return the citations in a manifest by the key of their origin. Parsing each old version would be too slow."""
    places: dict[str, set[str]] = {}
    key = ""
    for match in _KEY_OR_PLACE.finditer(" ".join(manifest.split())):
        if match["file"]:
            places.setdefault(key, set()).add(_comparable(citation_of(match)))
        else:
            key = match["key"] or _COMMENT
    return places


def _comparable(citation: CodeCitation) -> str:
    """Return the part of a citation that is the same in a manifest's text and in its parsed value."""
    # In raw YAML, a backslash may be doubled, and quotes or other words may precede the file name.
    with_slashes = citation.file.replace("\\", "/").replace("//", "/")
    file = re.split(r"""[\s;"'(]""", with_slashes)[-1]
    return f"{file}:{citation.first}-{citation.last} {citation.fingerprint}"
