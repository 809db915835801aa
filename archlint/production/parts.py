"""The content of other tools' files: mappings and lists that know the position of each part, and a way to walk them.

No importer trusts the shape of what it reads. A step into something that is absent, or of another type, gives a part
without a value. Such a part is false, has no items, and has the position of the last part that existed.
A value that a template or a variable hides is `UNKNOWN`. Such a part is true, because it is not absent. It has no text,
no number and no items, and everything below it is unknown too.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import Any, Self, TypeVar

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.records import compare_without
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Place
from archlint.manifest.text.spans import Lines

T = TypeVar("T")
Span = tuple[int, int]
Entry = tuple[str | int, Any, "SourceFile", Span, Span]
"""What a `Part` is made of: name, value, file, the span to point at and that of the value. For walks of large trees."""


@compare_without("gaps")
class Unknown(Struct, frozen=True):
    """The type of `UNKNOWN`. All unknown values are equal, whatever their `gaps`."""

    gaps: tuple[str, ...] = ()


UNKNOWN = Unknown()
UNKNOWN_TEXT = "x0unknown0x"
"""The marker for an unknown piece inside a text. It is a valid name, so it passes through templates and YAML."""


class PartlyKnown(str):
    """A text with the identities of its pieces that are `UNKNOWN_TEXT`, or only assumed."""

    gaps: tuple[str, ...]

    def __new__(cls, text: str, gaps: Iterable[str] = ()) -> Self:
        made = super().__new__(cls, text)
        made.gaps = tuple(gaps)
        return made


class Composed(str):
    """A command line or URL that a template builds. The aliases of its `template` line are the values in it."""

    template: Origin

    def __new__(cls, text: str, template: Origin) -> Self:
        made = super().__new__(cls, text)
        made.template = template
        return made


def gaps_of(*values: object) -> tuple[str, ...]:
    """Return the identity of each unknown piece of these scalars that has one, such as its variable's name."""
    return tuple(gap for value in values for gap in getattr(value, "gaps", ()))


class SourceError(Exception):
    """A file that cannot be read. The message is for the user; `place` is where in `file` (a name)."""

    def __init__(self, file: str, message: str, place: Place | None = None) -> None:
        super().__init__(message)
        self.file = file
        self.place = place

    @property
    def cause(self) -> str:
        """Return the message, preceded by its line if that is known, but without the file's name."""
        return str(self) if self.place is None else f"line {self.place.line}: {self}"

    @property
    def where(self) -> str:
        """Return `file:line:column`, or only the file if the place is not known."""
        return self.file if self.place is None else f"{self.file}:{self.place.line}:{self.place.column}"


class SyntaxFault(SourceError):  # noqa: N818
    """A syntax error that any parser would reject, as opposed to a limitation of archlint."""


class ReadOnce:
    """A file that keeps what each reader has made of it."""

    def read_with(self, reader: Callable[[Self], T]) -> T:
        """Return `reader(self)`, computed only once for each reader. The caller must not change the result."""
        if reader not in self._reader_results:
            self._reader_results[reader] = reader(self)
        result: T = self._reader_results[reader]
        return result

    @cached_property
    def _reader_results(self) -> dict[object, Any]:
        """Return the cache of `read_with`, by reader."""
        return {}


class SourceFile(ReadOnce, ABC):
    """One file under the name that reports use. `path` is None for standard input."""

    def __init__(self, name: str, text: str, path: str | None = None) -> None:
        self.name = name
        self.text = text
        self.path = path

    @cached_property
    def lines(self) -> Lines:
        """Return the index that converts character offsets into lines and columns."""
        return Lines(self.text)

    @property
    @abstractmethod
    def documents(self) -> tuple[Part, ...]:
        """Return the parsed documents of the file, without empty ones. Raises SourceError."""


@compare_without("expression", "composed_at")
class Origin(Struct, frozen=True):
    """The place that a fact of a draft came from. `note` says how it was read, if the place alone does not show that.

    `basis` is empty for a fact that was read there. Otherwise it begins with `default of`, `measured` or `estimated`.
    With `is_absent`, the place is only the nearest one to a key that the file leaves out.
    """

    file: SourceFile
    start: int
    end: int
    note: str = ""
    basis: str = ""
    is_absent: bool = False
    aliases: tuple[Origin, ...] = ()
    """Other places of the same fact, such as the line of the template that prints it. An ignore acts there too."""
    partner: Origin | None = None
    """A second key that has to change with this one: the maximum of an autoscaler whose bounds are one number."""
    absent_key: str = ""
    """The key that the file leaves out, if the fact follows from that of a single key."""
    expression: Origin | None = None
    """The property that reads the value, if this place is a variable or parameter."""
    composed_at: Origin | None = None
    """The `template` of a `Composed` text, if this place is only one of the values in it."""

    @property
    def place(self) -> Place:
        """Return the lines and columns of this origin."""
        return self.file.lines.place(self.start, self.end)

    def noted(self, note: str) -> Origin:
        """Return a copy with this note, from which credentials are removed."""
        return replace(self, note=without_credentials(note), is_absent=False, absent_key="")

    def also_at(self, *aliases: Origin) -> Origin:
        """Return a copy with further places of the same fact."""
        return replace(self, aliases=(*self.aliases, *aliases))

    def without(self, key: str) -> Origin:
        """Return an origin at this location for a fact that follows from `key` being unset."""
        return replace(self.lacking(f"{key} is not set"), absent_key=key)

    def lacking(self, note: str) -> Origin:
        """Return an origin at this place for a fact that follows from something missing. `note` says what."""
        return Origin(self.file, self.start, self.end, note, self.basis, is_absent=True)

    def based_on(self, basis: str) -> Origin:
        """Return an origin at this place for a fact with this basis, such as "default of Kubernetes"."""
        return replace(
            self, basis=" ".join(without_credentials(basis).split()), aliases=(), partner=None, expression=None
        )

    @property
    def stated(self) -> str:
        """Return the text for `origins` of a manifest, such as `default of HikariCP, by pom.xml:12`."""
        return f"{self.basis}, by {self}" if self.file.name and not self.basis.startswith("measured") else self.basis

    def __str__(self) -> str:
        return f"{self.file.name}:{self.file.lines.position(self.start)[0]}"


class Fields(dict[str, Any]):
    """A mapping. `keys_at` and `values_at` hold the span of each key and value, as indexes of characters.

    `files` has the file of each entry that `put` added; other entries stand in the file of the mapping. With `is_open`
    the mapping is only a part of the whole, such as a patch, and a key that it does not have is unknown. `repeated` are
    the keys that stand twice, with different values. `templates` has the line that writes a key, where the entry has
    the place of its value: a chart value, variable or parameter.
    """

    __slots__ = ("files", "is_open", "keys_at", "repeated", "templates", "values_at")

    def __init__(self) -> None:
        super().__init__()
        self.keys_at: dict[str, Span] = {}
        self.values_at: dict[str, Span] = {}
        self.files: dict[str, SourceFile] | None = None
        self.is_open = False
        self.repeated: tuple[str, ...] = ()
        self.templates: dict[str, Origin] | None = None

    def put(self, key: str, part: Part) -> None:
        """Set an entry to a part from any file. The entry keeps the part's position."""
        self[key] = part.value
        self.keys_at[key] = part._span
        self.values_at[key] = part._value_span
        if self.files is None:
            self.files = {}
        self.files[key] = part.file

    def delete(self, key: str) -> None:
        """Remove an entry with its spans."""
        del self[key], self.keys_at[key], self.values_at[key]

    def copied_from(self, file: SourceFile) -> Fields:
        """Return a shallow copy whose entries keep their positions in any file. `file` is the file of the mapping."""
        copy = Fields()
        copy.update(self)
        copy.keys_at = dict(self.keys_at)
        copy.values_at = dict(self.values_at)
        copy.files = dict.fromkeys(self, file) | (self.files or {})
        copy.is_open = self.is_open
        return copy

    def entries(self, file: SourceFile) -> list[Entry]:
        """Return the key, value, file and spans of each entry. `file` is the file of the mapping."""
        files = self.files or {}
        keys = self.keys_at
        values = self.values_at
        return [(key, value, files.get(key, file), keys[key], values[key]) for key, value in self.items()]


class Items(list[Any]):
    """A list. `values_at` holds the span of each item, `places` the parts that `add` added, by their index."""

    __slots__ = ("places", "values_at")

    def __init__(self) -> None:
        super().__init__()
        self.values_at: list[Span] = []
        self.places: dict[int, Part] | None = None

    def add(self, part: Part) -> None:
        """Append a part from any file. The item keeps the part's position."""
        if self.places is None:
            self.places = {}
        self.places[len(self)] = part
        self.append(part.value)
        self.values_at.append(part._value_span)

    def entries(self, file: SourceFile) -> list[Entry]:
        """Return the index, value, file and spans of each item. `file` is the file of the list."""
        no_span = (0, 0)
        whole_list = Part(file, self, no_span, no_span)
        return [item.entry for item in whole_list.each()]


def pointed_at(value: Any, span: Span) -> Span:
    """Return the span to highlight for a list item. For a mapping, that is its name or first key."""
    if isinstance(value, Fields) and value:
        name_span = value.values_at.get("name")
        if name_span is not None and isinstance(value["name"], str):
            return name_span
        return next(iter(value.keys_at.values()))
    if isinstance(value, Fields | Items):  # a nested list or an empty mapping has no key to highlight
        start, _ = span
        return start, start
    return span


class Part:
    """A value in a file, with the span to highlight: its key in a mapping, or the value itself in a list.

    `name` is its key or index in its parent.
    """

    __slots__ = ("_span", "_value_span", "file", "name", "value")

    def __init__(self, file: SourceFile, value: Any, span: Span, value_span: Span, name: str | int = "") -> None:
        self.file = file
        self.value = value
        self.name = name
        self._span = span
        self._value_span = value_span

    def __bool__(self) -> bool:
        """Return whether the value is present. An unknown value is present."""
        return self.value is not None

    def __getitem__(self, key: str | int) -> Part:
        """Return the part under a key or index. If there is none, return an absent or unknown part at this place."""
        value = self.value
        if isinstance(value, Fields) and isinstance(key, str) and key in value:
            # A merged mapping records which file each entry came from.
            file = self.file if value.files is None else value.files.get(key, self.file)
            return Part(file, value[key], value.keys_at[key], value.values_at[key], key)
        if isinstance(value, Items) and isinstance(key, int) and -len(value) <= key < len(value):
            # An item that was appended from elsewhere keeps its original position.
            appended_by_index = value.places
            original = None if appended_by_index is None else appended_by_index.get(key % len(value))
            if original is not None:
                return Part(original.file, value[key], original._span, original._value_span, key)
            span = value.values_at[key]
            return Part(self.file, value[key], pointed_at(value[key], span), span, key)
        # An open mapping, such as a patch, shows only some of its keys.
        is_unknown = isinstance(value, Unknown) or (isinstance(value, Fields) and value.is_open)
        return Part(self.file, UNKNOWN if is_unknown else None, self._span, self._value_span, key)

    def written_key(self, key: str) -> Origin:
        """Return where a key of this mapping is written, possibly in a template. Its value may be from another file."""
        return (self.value.templates or {}).get(key) or self[key].origin

    def made_at(self, key: str) -> Origin:
        """Return where the value under `key` is set, or the template line if a template computed it."""
        origin = self[key].value_origin
        source_text = origin.file.text[origin.start : origin.end].strip("\"'")
        is_computed = source_text != self[key].text()
        return self.written_key(key) if is_computed else self[key].origin

    def with_value(self, value: Any) -> Part:
        """Return a part with a different value at the same location."""
        return Part(self.file, value, self._span, self._value_span, self.name)

    def at(self, *keys: str | int) -> Part:
        """Return the part at a path of keys and indexes."""
        part = self
        for key in keys:
            part = part[key]
        return part

    def first(self, *keys: str) -> Part:
        """Return the part under the first of these keys that has a value. A known value wins over an unknown one."""
        stated = [part for key in keys if (part := self[key])]
        return min(stated, key=lambda part: part.is_unknown, default=self[keys[0]])

    def items(self) -> Iterator[tuple[str, Part]]:
        """Yield each key and part of a mapping, or nothing if this isn't a mapping."""
        if isinstance(self.value, Fields):
            for key in self.value:
                yield key, self[key]

    def values(self) -> Iterator[Part]:
        """Yield a mapping's values, or nothing if this isn't a mapping."""
        if isinstance(self.value, Fields):
            for key in self.value:
                yield self[key]

    def each(self) -> Iterator[Part]:
        """Yield a list's items, or nothing if this isn't a list."""
        if isinstance(self.value, Items):
            for index in range(len(self.value)):
                yield self[index]

    @property
    def entry(self) -> Entry:
        """Return the name, value, file and both spans as a tuple."""
        return self.name, self.value, self.file, self._span, self._value_span

    @property
    def origin(self) -> Origin:
        """Return the location to highlight: the key in a mapping, or the value itself in a list."""
        if type(self.value) is Composed:
            return Origin(self.file, *self._span, composed_at=self.value.template)
        return Origin(self.file, *self._span)

    @property
    def value_origin(self) -> Origin:
        """Return the location of the value rather than its key."""
        return Origin(self.file, *self._value_span)

    @property
    def is_unknown(self) -> bool:
        return isinstance(self.value, Unknown)

    @property
    def is_mapping(self) -> bool:
        return isinstance(self.value, Fields)

    @property
    def is_list(self) -> bool:
        return isinstance(self.value, Items)

    def text(self) -> str | None:
        """Return a scalar as text, as it would be written; None if it is empty or not a scalar."""
        if isinstance(self.value, bool):
            return "true" if self.value else "false"
        if isinstance(self.value, int | float):
            return str(self.value)
        if isinstance(self.value, str):
            return self.value.strip() or None
        return None

    def integer(self) -> int | None:
        """Return the value as a whole number, even if it is written as text; None if it is not one."""
        number = self.number()
        return int(number) if number is not None and number == int(number) else None

    def number(self) -> float | None:
        """Return the value as a finite number, even if it is written as text; None if it is not one."""
        if isinstance(self.value, bool) or not isinstance(self.value, int | float | str):
            return None
        try:
            number = float(self.value)
        except ValueError, OverflowError:
            return None
        return number if abs(number) < 1e300 else None  # the comparison is also false for NaN

    def flag(self) -> bool | None:
        """Return the value as a boolean, even if it is written as text such as "yes"; None if it is not one."""
        if isinstance(self.value, str):
            return {"true": True, "yes": True, "false": False, "no": False}.get(self.value.strip().lower())
        return self.value if isinstance(self.value, bool) else None


def nested_mappings(part: Part) -> Iterator[Part]:
    """Yield the mappings at or below a part."""
    if part.is_mapping:
        yield part
    for child in (*part.values(), *part.each()):
        yield from nested_mappings(child)
