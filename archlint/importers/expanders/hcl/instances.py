"""The instances of resources and data sources: how many there are, their attributes, and their nested blocks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.drafting.resource_kinds import KINDS
from archlint.importers.drafting.resources import PHYSICAL_NAMES
from archlint.importers.expanders.hcl.deployment import Deployment
from archlint.importers.expanders.hcl.disk import FileReader
from archlint.importers.expanders.hcl.language.collections import index, pairs
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES, Evaluator, Names
from archlint.importers.expanders.hcl.language.limits import MAX_INSTANCES
from archlint.importers.expanders.hcl.language.syntax import Attribute, Block, Name
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    NULL,
    BlockMap,
    Derivation,
    EvaluationError,
    Lazy,
    OpenMap,
    Unknown,
    Value,
    as_flag,
    as_map,
    as_number,
    as_text,
    is_known,
    unknown_from,
)
from archlint.production.parts import Origin

_STEPS_PER_COPY = 100
_ALL_ATTRIBUTES = "all_attributes"
"""In our data on registry modules: a map whose entries are also attributes of the block."""


class BlockCopy(Struct, frozen=True):
    """One instance of a block. If their number is not known, a single copy that is not `is_certain` means all."""

    label: str
    key: int | str | None = None
    names: Names = NO_NAMES
    is_certain: bool = True
    unknown_count: Value | None = None
    """The value of `count`, `for_each` or `enabled`, if the copy is not certain."""


class ModuleEvaluator(FileReader):
    """An evaluator for one module. `calls` lead to it from the root module. `origin` is the place of the last call."""

    def __init__(self, deployment: Deployment, origin: Origin, calls: tuple[BlockCopy, ...]) -> None:
        super().__init__(deployment.budget, deployment.repository, deployment.folders)
        self.deployment = deployment
        self.origin = origin
        self.calls = calls
        self.call_origins: tuple[Origin, ...] = ()
        """The places of the calls that lead to it. A unit of Terragrunt calls its module too."""
        self.is_stand_in = False
        """Whether it is archlint's own stand-in for a remote module."""
        self.is_guess = False
        """Whether the stand-in was guessed from the module's name alone."""


def repetition_of(block: Block) -> dict[str, Attribute]:
    """Return the attribute that decides how many instances a block has, by its name, or nothing."""
    for name in ("count", "for_each"):
        if name in block.attributes:
            return {name: block.attributes[name]}
    lifecycle = next(block.of("lifecycle"), Block()).attributes
    return {"enabled": lifecycle["enabled"]} if "enabled" in lifecycle else {}


def copies_of(block: Block, evaluator: Evaluator) -> list[BlockCopy]:
    """Return the instances that a block's `count`, `for_each` or `enabled` makes, or else one. Raises LimitError.

    If their number is unknown, one uncertain copy stands for all, and keeps the unknown value for tracing.
    """
    label = block.labels[-1]
    repetition = {name: evaluator.once(attribute) for name, attribute in repetition_of(block).items()}
    if "count" in repetition:
        count = _count_value(repetition["count"], evaluator)
        if count is None:
            copies = [BlockCopy(label, None, {"count": Value({"index": NOT_KNOWN})}, is_certain=False)]
        else:
            copies = [BlockCopy(label, number, {"count": Value({"index": Value(number)})}) for number in range(count)]
    elif "for_each" in repetition:
        copies = [
            BlockCopy(label, key.text, {"each": Value({"key": key, "value": item})}, is_certain=not key.is_unknown)
            for key, item in _for_each_pairs(repetition["for_each"], evaluator, has_numbers=False)
        ]
    elif "enabled" in repetition:
        copies = _copies_if_enabled(label, repetition["enabled"])
    else:
        copies = [BlockCopy(label, is_certain=not block.is_open)]
    evaluator.budget.spend(len(copies) * _STEPS_PER_COPY)
    count_value = next(iter(repetition.values()), None)
    return [copy if copy.is_certain else replace(copy, unknown_count=count_value) for copy in copies]


def _copies_if_enabled(label: str, flag: Value) -> list[BlockCopy]:
    try:
        return [BlockCopy(label)] if as_flag(flag) else []
    except EvaluationError:
        return [BlockCopy(label, is_certain=False)]


def _count_value(value: Value, evaluator: Evaluator) -> int | None:
    """Return the value of `count` as a number, or None if it is unknown, invalid or too large."""
    try:
        count = int(as_number(value))
    except EvaluationError:
        return None
    return None if _is_too_many(count, evaluator) else count


def _for_each_pairs(source: Value, evaluator: Evaluator, *, has_numbers: bool) -> list[tuple[Value, Value]]:
    """Return the (key, item) pairs of a `for_each`, or one pair with an unknown key if they are unknown.

    Keys become strings, unless `has_numbers` allows list indexes, as in a `dynamic` block.
    """
    try:
        known_pairs = [] if source.data is None else pairs(source)
    except EvaluationError:
        return [(NOT_KNOWN, NOT_KNOWN)]
    if known_pairs is None or _is_too_many(len(known_pairs), evaluator):
        return [(NOT_KNOWN, index(source, NOT_KNOWN))]
    if has_numbers:
        return known_pairs
    return [(_as_key(key) if is_known(key) else key, item) for key, item in known_pairs]


def _as_key(key: Value) -> Value:
    """Return a key as a text, or an unknown value if it is null or a collection."""
    return NOT_KNOWN if key.data is None or isinstance(key.data, list | dict) else key.holding(as_text(key))


def _is_too_many(count: int, evaluator: Evaluator) -> bool:
    """Return whether a count is above MAX_INSTANCES, and if so record that in the budget."""
    if count > MAX_INSTANCES:
        evaluator.budget.exceeded[f"a block has more than {MAX_INSTANCES:,} instances"] = None
    return count > MAX_INSTANCES


def collection(block: Block, copies: Sequence[BlockCopy], values: Sequence[Value]) -> Value:
    """Return all instances of a block as expressions see them: one value or null, a list for `count`, or a map."""
    if "count" not in block.attributes and "for_each" not in block.attributes:
        return values[0] if values else NULL
    if not all(copy.is_certain for copy in copies):
        return unknown_from(*values, item=values[0] if len(values) == 1 else None)
    if "count" in block.attributes:
        return Value(list(values))
    return Value({str(copy.key): value for copy, value in zip(copies, values, strict=True)})


class Instance(Lazy):
    """One instance of a resource or data source."""

    def __init__(self, scope: ModuleEvaluator, block: Block, copy: BlockCopy) -> None:
        self.scope = scope
        self.block = block
        self.copy = copy
        self.may_be_null = not copy.is_certain
        steps = [(step.label, step.key) for step in (*scope.calls, copy)]
        self.type = block.labels[0]
        self.id = scope.deployment.id_of((block.type, block.labels[0], steps))
        self.origin = block.origin or scope.origin
        self.value = Value(self, None, (self.id,))
        self.body = Body(scope, block, copy.names)

    @property
    def is_certain(self) -> bool:
        """Return whether this instance and all module calls above it are known to exist."""
        return all(copy.is_certain for copy in (*self.scope.calls, self.copy))

    def computed(self, name: str) -> Value:
        """Return the unknown value of an attribute that the provider sets, linked to this instance."""
        attribute = name if name.isidentifier() else "id"
        placeholder = "${" + f"{self.id}.{attribute}" + "}"
        return Value(Unknown(placeholder, derivation=Derivation(name, (self.value,))), links=(self.id,))

    def get(self, name: str) -> Value:
        """Return an attribute as other expressions see it, linked to this instance. It is unknown if it is not set."""
        # These three data sources compute their result from their arguments.
        if (self.type, name) == ("template_file", "rendered"):
            variables = self.body.get("vars")
            return self.scope.rendered(self.body.get("template"), Value({}) if variables.data is None else variables)
        if (self.type, name) == ("terraform_remote_state", "outputs"):
            return self.scope.deployment.remote_state(self.body.get("config"))
        if self.type.endswith("cloudinit_config"):
            return unknown_from(self.body.get("part"))
        value = self.body.get(name)
        # A data source's arguments are search criteria, so only the name describes the resource that it finds.
        if value.data is None or (self.block.type == "data" and name not in PHYSICAL_NAMES):
            return self.computed(name)
        # A component's name links to that component alone, not to the resources that the name was built from.
        is_own_name = self.type in KINDS and name in PHYSICAL_NAMES
        if not is_own_name:
            links = tuple(dict.fromkeys((self.id, *value.links)))
            return Value(value.data, value.origin, links, value.encodes)
        is_wholly_unknown = value.is_unknown and not value.is_filled
        data = self.computed(name).data if is_wholly_unknown else value.data
        return Value(data, value.origin, (self.id,), value.encodes)

    def entries(self) -> dict[str, Value]:
        """Return the `id`, `arn` and `name` of the instance, as a map that may have more keys."""
        return OpenMap((name, self.get(name)) for name in ("id", "arn", "name"))


class Body:
    """The attributes and nested blocks of a block. A kind of nested block is a list under its type, as in a plan."""

    def __init__(self, evaluator: Evaluator, block: Block, names: Names) -> None:
        self._evaluator = evaluator
        self._block = block
        self._names = names
        self._values: dict[str, Value] = {}

    @property
    def is_open(self) -> bool:
        """Return whether the block may have attributes that are not known."""
        return self._block.is_open or isinstance(self._extra_attributes, OpenMap)

    @property
    def evaluated(self) -> dict[str, Value]:
        """Return the attributes and nested blocks that were evaluated so far."""
        return dict(self._values)

    def names(self) -> list[str]:
        """Return the names of the block's attributes and the types of its nested blocks."""
        names = (*self._block.attributes, *map(_type_of, self._block.blocks), *self._extra_attributes)
        return [name for name in dict.fromkeys(names) if name != _ALL_ATTRIBUTES]

    def get(self, name: str) -> Value:
        """Return the cached value of an attribute or nested block, or null if it is not set. Raises LimitError."""
        if name not in self._values:
            self._values[name] = NOT_KNOWN  # ends the recursion if it refers to itself
            self._values[name] = self._evaluate(name)
        return self._values[name]

    @cached_property
    def _extra_attributes(self) -> dict[str, Value]:
        """Return the entries of the block's `all_attributes` map, which count as attributes too."""
        if _ALL_ATTRIBUTES not in self._block.attributes:
            return {}
        try:
            return as_map(self.get(_ALL_ATTRIBUTES))
        except EvaluationError:
            return OpenMap()

    def _evaluate(self, name: str) -> Value:
        """Return the value of an attribute, or the list of the nested blocks of that type."""
        if name in self._block.attributes:
            return self._evaluator.value_of(self._block.attributes[name], self._names)
        blocks = [block for block in self._block.blocks if _type_of(block) == name]
        if not blocks:
            return self._extra_attributes.get(name, NOT_KNOWN if self.is_open else NULL)
        items = [item for block in blocks for item in self._block_values(block)]
        # Only `dynamic` blocks with an unknown `for_each` remain, so the list may even be empty.
        if items and all(item.is_unknown for item in items):
            return unknown_from(*items).at(blocks[0].origin).derived("", candidates=items)
        return Value(items, blocks[0].origin) if items else NULL

    def _block_values(self, block: Block) -> Iterator[Value]:
        """Yield the value of a nested block, or one value for each item of a `dynamic` block."""
        if block.type != "dynamic":
            yield self._block_as_map(block, self._names)
            return
        content = next(block.of("content"), Block())
        iterator = block.attributes["iterator"].expression if "iterator" in block.attributes else None
        name = iterator.name if isinstance(iterator, Name) else _type_of(block)
        for_each = block.attributes.get("for_each")
        source = self._evaluator.value_of(for_each, self._names) if for_each else NOT_KNOWN
        for key, item in _for_each_pairs(source, self._evaluator, has_numbers=True):
            value = self._block_as_map(content, {**self._names, name: Value({"key": key, "value": item})})
            is_certain = isinstance(source.data, list) or not key.is_unknown
            yield value if is_certain else unknown_from(value).derived("dynamic", source, candidates=[value])

    def _block_as_map(self, block: Block, names: Names) -> Value:
        """Return the attributes and nested blocks of a block as a map, evaluated with these names."""
        body = Body(self._evaluator, block, names)
        self._evaluator.budget.spend(5 + len(block.attributes))
        entries = ((name, body.get(name)) for name in body.names())
        return Value((OpenMap if body.is_open else BlockMap)(entries), block.origin)


def _type_of(block: Block) -> str:
    """Return the type of a block, or the type that a `dynamic` block generates."""
    return block.labels[0] if block.type == "dynamic" and block.labels else block.type
