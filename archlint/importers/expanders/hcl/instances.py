"""The instances of resources and data sources: `count`, `for_each`, attributes, and blocks that may be `dynamic`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cached_property

from archlint.importers.drafting.resource_kinds import KINDS
from archlint.importers.drafting.resources import PHYSICAL_NAMES
from archlint.importers.expanders.hcl.deployment import Deployment
from archlint.importers.expanders.hcl.disk import FileReader
from archlint.importers.expanders.hcl.language.collections import index, pairs
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES, Evaluator, Names
from archlint.importers.expanders.hcl.language.limits import MAX_INSTANCES
from archlint.importers.expanders.hcl.language.syntax import Block, Name
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    NULL,
    BlockMap,
    EvaluationError,
    Lazy,
    OpenMap,
    Unknown,
    Value,
    as_map,
    as_number,
    as_text,
    is_known,
    unknown_from,
)
from archlint.production.parts import Origin
from archlint.records import dataclass

_STEPS_OF_A_COPY = 100
_TAKEN_FROM = "all_attributes"
"""In our data on the modules of registries: a map whose entries the block has as attributes too."""


@dataclass(frozen=True, slots=True)
class Copy:
    """One instance of a block. Where their number is not known, one that is not `is_certain` stands for all."""

    label: str
    key: int | str | None = None
    names: Names = NO_NAMES
    is_certain: bool = True


class ModuleEvaluator(FileReader):
    """`calls` lead to the module from the root module. `origin` is the place of the last call."""

    def __init__(self, deployment: Deployment, origin: Origin, calls: tuple[Copy, ...]) -> None:
        super().__init__(deployment.budget, deployment.repository, deployment.folders)
        self.deployment, self.origin, self.calls = deployment, origin, calls
        self.is_guess = self.is_stand_in = False
        """Whether it stands for a module that is elsewhere, and is known by its name alone."""


def copies_of(block: Block, evaluator: Evaluator) -> list[Copy]:
    """Raises LimitError."""
    label = block.labels[-1]
    if "count" in block.attributes:
        count = _count(evaluator.once(block.attributes["count"]), evaluator)
        numbers = [None] if count is None else range(count)
        found = [(at, {"count": Value({"index": NOT_KNOWN if at is None else Value(at)})}) for at in numbers]
        copies = [Copy(label, at, names, at is not None) for at, names in found]
    elif "for_each" in block.attributes:
        copies = [
            Copy(label, key.text, {"each": Value({"key": key, "value": item})}, not key.is_unknown)
            for key, item in _each(evaluator.once(block.attributes["for_each"]), evaluator, has_numbers=False)
        ]
    else:
        copies = [Copy(label, is_certain=not block.is_open)]
    evaluator.budget.spend(len(copies) * _STEPS_OF_A_COPY)
    return copies


def _count(value: Value, evaluator: Evaluator) -> int | None:
    try:
        count = int(as_number(value))
    except EvaluationError:
        return None
    return None if _is_too_many(count, evaluator) else count


def _each(source: Value, evaluator: Evaluator, *, has_numbers: bool) -> list[tuple[Value, Value]]:
    """Keys and items; one unknown key if they are not known."""
    try:
        listed = [] if source.data is None else pairs(source)
    except EvaluationError:
        return [(NOT_KNOWN, NOT_KNOWN)]
    if listed is None or _is_too_many(len(listed), evaluator):
        return [(NOT_KNOWN, index(source, NOT_KNOWN))]
    return [(key if has_numbers or not is_known(key) else _as_key(key), item) for key, item in listed]


def _as_key(key: Value) -> Value:
    return NOT_KNOWN if key.data is None or isinstance(key.data, list | dict) else key.holding(as_text(key))


def _is_too_many(count: int, evaluator: Evaluator) -> bool:
    if count > MAX_INSTANCES:
        evaluator.budget.exceeded[f"a block has more than {MAX_INSTANCES:,} instances"] = None
    return count > MAX_INSTANCES


def collection(block: Block, copies: Sequence[Copy], values: Sequence[Value]) -> Value:
    """All instances of a block, as expressions see them."""
    if "count" not in block.attributes and "for_each" not in block.attributes:
        return values[0]
    if not all(copy.is_certain for copy in copies):
        return unknown_from(*values, item=values[0] if len(values) == 1 else None)
    if "count" in block.attributes:
        return Value(list(values))
    return Value({str(copy.key): value for copy, value in zip(copies, values, strict=True)})


class Instance(Lazy):
    """One instance of a resource or data source."""

    def __init__(self, scope: ModuleEvaluator, block: Block, copy: Copy) -> None:
        self.scope, self.block, self.copy = scope, block, copy
        steps = [(own.label, own.key) for own in (*scope.calls, copy)]
        self.type, self.id = block.labels[0], scope.deployment.id_of((block.type, block.labels[0], steps))
        self.origin = block.origin or scope.origin
        self.value = Value(self, None, (self.id,))
        self.body = Body(scope, block, copy.names)

    @property
    def is_certain(self) -> bool:
        return all(copy.is_certain for copy in (*self.scope.calls, self.copy))

    def computed(self, name: str) -> Value:
        """What the provider sets."""
        return Value(Unknown(f"${{{self.id}.{name if name.isidentifier() else 'id'}}}"), None, (self.id,))

    def get(self, name: str) -> Value:
        if (self.type, name) == ("template_file", "rendered"):
            variables = self.body.get("vars")
            return self.scope.rendered(self.body.get("template"), Value({}) if variables.data is None else variables)
        if (self.type, name) == ("terraform_remote_state", "outputs"):
            return self.scope.deployment.remote_state(self.body.get("config"))
        if self.type.endswith("cloudinit_config"):
            return unknown_from(self.body.get("part"))
        value = self.body.get(name)
        # A data source looks a resource up: what it is given is no fact of that resource, but for the name.
        if value.data is None or (self.block.type == "data" and name not in PHYSICAL_NAMES):
            return self.computed(name)
        is_own_name = self.type in KINDS and name in PHYSICAL_NAMES
        links = (self.id,) if is_own_name else tuple(dict.fromkeys((self.id, *value.links)))
        data = self.computed(name).data if is_own_name and value.is_unknown and not value.is_filled else value.data
        return Value(data, value.origin, links, value.encodes)

    def entries(self) -> dict[str, Value]:
        return OpenMap((name, self.get(name)) for name in ("id", "arn", "name"))


class Body:
    """The attributes and nested blocks of a block. A kind of nested block is a list under its type, as in a plan."""

    def __init__(self, evaluator: Evaluator, block: Block, names: Names) -> None:
        self._evaluator, self._block, self._names = evaluator, block, names
        self._values: dict[str, Value] = {}

    @property
    def is_open(self) -> bool:
        return self._block.is_open or isinstance(self._taken, OpenMap)

    def names(self) -> list[str]:
        names = (*self._block.attributes, *map(_type_of, self._block.blocks), *self._taken)
        return [name for name in dict.fromkeys(names) if name != _TAKEN_FROM]

    def get(self, name: str) -> Value:
        """Null for what is not set. Raises LimitError."""
        if name not in self._values:
            self._values[name] = NOT_KNOWN
            self._values[name] = self._value(name)
        return self._values[name]

    @cached_property
    def _taken(self) -> dict[str, Value]:
        if _TAKEN_FROM not in self._block.attributes:
            return {}
        try:
            return as_map(self.get(_TAKEN_FROM))
        except EvaluationError:
            return OpenMap()

    def _value(self, name: str) -> Value:
        if name in self._block.attributes:
            return self._evaluator.value_of(self._block.attributes[name], self._names)
        blocks = [block for block in self._block.blocks if _type_of(block) == name]
        if not blocks:
            return self._taken.get(name, NOT_KNOWN if self.is_open else NULL)
        items = [item for block in blocks for item in self._items(block)]
        if items and all(item.is_unknown for item in items):
            return unknown_from(*items).at(blocks[0].origin)
        return Value(items, blocks[0].origin) if items else NULL

    def _items(self, block: Block) -> Iterator[Value]:
        if block.type != "dynamic":
            yield self._content(block, self._names)
            return
        content = next(block.of("content"), Block())
        iterator = block.attributes["iterator"].expression if "iterator" in block.attributes else None
        name = iterator.name if isinstance(iterator, Name) else _type_of(block)
        each = block.attributes.get("for_each")
        source = self._evaluator.value_of(each, self._names) if each else NOT_KNOWN
        for key, item in _each(source, self._evaluator, has_numbers=True):
            value = self._content(content, {**self._names, name: Value({"key": key, "value": item})})
            yield value if isinstance(source.data, list) or not key.is_unknown else unknown_from(value)

    def _content(self, block: Block, names: Names) -> Value:
        body = Body(self._evaluator, block, names)
        self._evaluator.budget.spend(5 + len(block.attributes))
        entries = ((name, body.get(name)) for name in body.names())
        return Value((OpenMap if body.is_open else BlockMap)(entries), block.origin)


def _type_of(block: Block) -> str:
    return block.labels[0] if block.type == "dynamic" and block.labels else block.type
