"""Finds which manifests refer to each other. A text is parsed only if its words show that it may."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property

from archlint.engine.reporting.building import system_name_in
from archlint.engine.texts import load_copy
from archlint.files.discovery import SUFFIXES, Source
from archlint.manifest.loading import Loaded, load
from archlint.manifest.text.decoding import decode
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.workspace import link

_NAME = r"[A-Za-z0-9][A-Za-z0-9._-]*+"
_SYSTEM_NAME_IN_TEXT = re.compile(rf"\nsystem: *+(?:\{{ *+name: ++|\r?\n ++name: ++)?({_NAME})(?: *+[,}}\r\n]| ++#)")
_BEFORE_SLASH = re.compile(rf"[\s\[{{,\"']({_NAME})/[A-Za-z0-9]")
_REFERENCE = re.compile(rf"({_NAME})(?:/{_NAME}){{1,2}}")
_FREE_FIELDS = frozenset({"description", "tags", "settings", "origins", "reason"})
_QUANTITY = re.compile(r"[\d.]+[A-Za-z]{0,3}|USD")
_BROKERS = re.compile(r"\nbrokers:.*?(?=\n[A-Za-z]|\Z)", re.DOTALL)
_KEY = re.compile(rf"[\s{{,]({_NAME}):")
_COMMENT = re.compile(r"\n *+#.*| # [^\n\"'#]*+(?=\n)")


class DescribedSystem:
    """One manifest, with the name of its system and the systems that it refers to."""

    def __init__(self, source: Source) -> None:
        self.source = source
        self.file = source.name
        self.twins: Sequence[DescribedSystem] = ()
        """The other files of its folder that describe the same system."""

    @cached_property
    def text(self) -> str:
        """Return the decoded manifest between two line breaks, so that patterns can match its first and last line."""
        text, _ = decode(self.source.content)
        return f"\n{text}\n"

    @cached_property
    def loaded(self) -> Loaded:
        return load_copy(self.source) if self.source.is_other else load(self.source.content, self.file)

    @cached_property
    def stated_name(self) -> str | None:
        """Return the name of the system, or None if it cannot be read."""
        # A text search finds the name in a typical manifest without parsing it.
        match = _SYSTEM_NAME_IN_TEXT.search(self.text)
        return match[1] if match else system_name_in(self.loaded.document.data)

    @cached_property
    def name(self) -> str:
        """Return the name of the system. For a broken file, that is the name of the file or else of its folder."""
        if self.stated_name is not None:
            return self.stated_name
        return self.name_of_file or os.path.basename(os.path.dirname(os.path.abspath(self.file)))

    @property
    def name_of_file(self) -> str:
        """Return `shop` for `shop.archlint.yaml`, and "" for `archlint.yaml`."""
        name = os.path.basename(self.file)
        for suffix in SUFFIXES:
            name = name.removesuffix(suffix)
        return name.rstrip(".")

    @property
    def is_ambiguous(self) -> bool:
        """Return whether its folder has several files for its system, and the names do not say which one counts."""
        # Among the files for one system (`twins`), the one named after it wins, unless another is named so too.
        is_named_after_system = self.name_of_file == self.name
        if is_named_after_system:
            return any(twin.name_of_file == self.name for twin in self.twins)
        return bool(self.twins)

    @cached_property
    def mentioned(self) -> frozenset[str]:
        """Return the words in front of a slash. Each system that the manifest refers to is among them."""
        return frozenset(_BEFORE_SLASH.findall(_COMMENT.sub("", self.text)))

    def may_refer_beyond(self, known: Iterable[str]) -> bool:
        """Return whether the text may refer to a system that is not among the known ones."""
        # A word before a slash names a system, unless it is a quantity (`100/s`) or a broker (`events/orders`).
        words = (word for word in self.mentioned.difference(known) if not _QUANTITY.fullmatch(word))
        return any(word not in self._keys_in_brokers for word in words)

    @cached_property
    def _keys_in_brokers(self) -> frozenset[str]:
        """Return the keys in the section `brokers`, as that is usually written."""
        section = _BROKERS.search(self.text)
        return frozenset(_KEY.findall(section[0]) if section else ())

    @cached_property
    def references(self) -> frozenset[str] | None:
        """Return the values that may name a part of another system, or None if the YAML does not parse."""
        data = self.loaded.document.data
        if data is None:
            return None
        own_names = self.component_names | {self.name}
        return frozenset(text for text in _references_in(data) if text.partition("/")[0] not in own_names)

    @cached_property
    def referred(self) -> frozenset[str]:
        """Return the names of the systems that the manifest refers to. For an invalid one, those that it may mean."""
        if self.loaded.manifest is not None:
            # When the manifest is linked alone, every other system that it refers to is absent.
            return frozenset(link([self.loaded]).absent)
        if self.references is None:  # the YAML doesn't parse
            return self.mentioned - {self.name}
        return frozenset(reference.partition("/")[0] for reference in self.references)

    @property
    def component_names(self) -> frozenset[str]:
        sections = ((self.loaded.document.data or {}).get(section) for section in COMPONENT_SECTIONS)
        return frozenset(name for section in sections if isinstance(section, dict) for name in section)

    def refers_to(self, name: str) -> bool:
        """Return whether the manifest refers to the named system. If several files describe its own, any counts."""
        if self.is_ambiguous and any(twin.refers_to(name) for twin in self.twins):
            return True
        # The two text searches come first, because `referred` has to parse the manifest.
        return f"{name}/" in self.text and name in self.mentioned and name in self.referred

    def mentions(self, name: str) -> bool:
        """Return whether the manifest may refer to the system. This parses nothing."""
        return name in self.mentioned and name != self.name


def _references_in(value: object) -> Iterator[str]:
    """Yield each nested string of the form `system/component`, except in free-text fields.

    All other keys are searched, because a newer archlint may have more fields with references.
    """
    if isinstance(value, dict):
        for key in value.keys() - _FREE_FIELDS:
            yield from _references_in(value[key])
    elif isinstance(value, list):
        for item in value:
            yield from _references_in(item)
    elif isinstance(value, str) and (match := _REFERENCE.fullmatch(value)):
        before_slash = match[1]
        if not _QUANTITY.fullmatch(before_slash):  # `100/s` has the same form
            yield value


def one_of_each_system(manifests: Iterable[DescribedSystem]) -> Iterator[DescribedSystem]:
    """Yield one manifest for each system of each folder, with the others as its `twins`.

    The file that is named after its system counts.
    """
    by_system: dict[tuple[str, str], list[DescribedSystem]] = {}
    for manifest in manifests:
        by_system.setdefault((os.path.dirname(manifest.file), manifest.name), []).append(manifest)
    for twins in by_system.values():
        chosen = min(twins, key=lambda twin: twin.name_of_file != twin.name)
        chosen.twins = [twin for twin in twins if twin is not chosen]
        yield chosen


def all_stand_alone(sources: Sequence[Source]) -> bool:
    """Return whether the texts show that these manifests refer to no system but their own."""
    manifests = list(map(DescribedSystem, sources))
    own_names = {match[1] for manifest in manifests if (match := _SYSTEM_NAME_IN_TEXT.search(manifest.text))}
    return not any(manifest.may_refer_beyond(own_names) for manifest in manifests)


def joined_with(
    start: Sequence[DescribedSystem],
    candidates: Sequence[DescribedSystem],
    refers: Callable[[DescribedSystem, str], bool],
) -> list[DescribedSystem]:
    """Return the candidates that are connected to `start` by references, in either direction and transitively."""
    reached = list(start)
    waiting = [candidate for candidate in candidates if candidate not in start]
    for known in reached:
        neighbours = [other for other in waiting if refers(known, other.name) or refers(other, known.name)]
        reached += neighbours
        waiting = [other for other in waiting if other not in neighbours]
    joined = set(reached[len(start) :])
    return [candidate for candidate in candidates if candidate in joined]


def renamed_systems(
    old: Sequence[DescribedSystem], new: Sequence[DescribedSystem], copies: Sequence[DescribedSystem]
) -> Iterator[tuple[str, str]]:
    """Yield the old and new name of each system that another team seems to have renamed.

    That is so if our manifests (`old` and `new`) switch from one of the `copies` to another with the same components.
    """
    old_files = {manifest.file for manifest in old}
    referred_before: set[str] = set()
    for manifest in old:
        referred_before |= manifest.referred
    referred_after: set[str] = set()
    for manifest in new:
        if manifest.file in old_files:
            referred_after |= manifest.referred
    dropped = [copy for copy in copies if copy.name in referred_before - referred_after]
    adopted = [copy for copy in copies if copy.name in referred_after - referred_before]
    for old_copy in dropped:
        for new_copy in adopted:
            if old_copy.component_names == new_copy.component_names:
                yield old_copy.name, new_copy.name


def first_of_each_name(manifests: Iterable[DescribedSystem], taken: Iterable[str]) -> Iterator[DescribedSystem]:
    """Yield the first manifest of each system, except for the systems whose names are taken."""
    names = set(taken)
    for manifest in manifests:
        if manifest.name not in names:
            names.add(manifest.name)
            yield manifest
