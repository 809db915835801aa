"""Dataclasses that are about ten times as fast to define, which shortens start-up.

`dataclasses` compiles six methods for each class that it makes, which takes half a millisecond, and imports
`inspect`. Here the methods are shared, and `__init__` alone is compiled, when the first instance is made. To the
functions of `dataclasses` (`fields`, `asdict`, `replace`), and to what derives from it, such a class is a dataclass.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from itertools import filterfalse
from operator import attrgetter, ge, gt, le, lt
from types import FunctionType
from typing import Any, NoReturn, TypeVar, dataclass_transform
lazy import dataclasses
lazy from annotationlib import Format, call_annotate_function, get_annotate_from_class_namespace
lazy from dataclasses import FrozenInstanceError

T = TypeVar("T")

_MISSING: Any = sentinel("_MISSING")


class _Field:
    """The declaration of one field."""

    __slots__ = ("annotation", "compare", "default", "factory")

    def __init__(self, default: Any, factory: Any = _MISSING, compare: bool = True) -> None:
        if isinstance(default, (list, dict, set)):  # or all instances would share it
            factory = default.copy
            default = _MISSING
        self.default = default
        self.factory = factory
        self.compare = compare
        self.annotation: Any = None


class _Record:
    """The fields and options of a record class."""

    __slots__ = ("fields", "frozen", "kw_only", "values")

    def __init__(self, fields: dict[str, _Field], frozen: bool, kw_only: bool) -> None:
        self.fields = fields
        self.frozen = frozen
        self.kw_only = kw_only
        self.values = _tuple_getter(list(fields))


class _LazyDataclassAttribute:
    """An attribute that `dataclasses` looks for. It is read from an equivalent real dataclass, made on first use."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __get__(self, instance: object, owner: type) -> Any:
        """Return the attribute of the real dataclass that is equivalent to `owner`."""
        return getattr(_real_dataclass(owner), self._name)


_DATACLASS_ATTRIBUTES = {
    name: _LazyDataclassAttribute(name) for name in ("__dataclass_fields__", "__dataclass_params__")
}


def field(*, default: Any = _MISSING, default_factory: Any = _MISSING, compare: bool = True) -> Any:
    """Declare the options of a field, like `dataclasses.field`."""
    return _Field(default, default_factory, compare)


@dataclass_transform(field_specifiers=(field,))
def dataclass(
    *, frozen: bool = False, slots: bool = True, kw_only: bool = False, order: bool = False, eq: bool = True
) -> Callable[[type[T]], type[T]]:
    """Return a class decorator like `dataclasses.dataclass`, with these options only. It always sets `__slots__`."""
    assert slots

    def decorate(cls: type[T]) -> type[T]:
        return _build_record_class(cls, frozen, kw_only, order, eq)

    return decorate


def replace(record: T, /, **changes: Any) -> T:
    """Return a copy of the record with the given fields changed."""
    cls: Any = type(record)
    declared: _Record = cls.__record__
    values = list(declared.values(record))
    positions = _positions(declared)
    for name, value in changes.items():
        if name not in positions:
            raise TypeError(f"{cls.__qualname__} has no field {name!r}")
        values[positions[name]] = value
    # Python matches each keyword against each parameter, which is slow for the sixty fields of a finding.
    copy: T = cls(**dict(zip(declared.fields, values, strict=True))) if declared.kw_only else cls(*values)
    return copy


@cache
def _positions(record: _Record) -> dict[str, int]:
    return {name: position for position, name in enumerate(record.fields)}


def _build_record_class(cls: type[T], frozen: bool, kw_only: bool, order: bool, eq: bool) -> type[T]:
    """Return a new slotted class like `cls`, with the methods of a dataclass."""
    namespace = {name: value for name, value in vars(cls).items() if name not in ("__dict__", "__weakref__")}
    declared = _pop_declared_fields(namespace)
    parent: _Record | None = getattr(cls, "__record__", None)
    inherited = parent.fields if parent else {}
    fields = {**inherited, **declared}
    namespace |= {
        "__qualname__": cls.__qualname__,
        "__slots__": tuple(filterfalse(inherited.__contains__, declared)),
        "__record__": _Record(fields, frozen, kw_only),
        **_DATACLASS_ATTRIBUTES,
        "__match_args__": () if kw_only else tuple(fields),
        "__replace__": replace,
    }
    namespace.setdefault("__repr__", _repr)
    if eq:
        _add_comparisons(namespace, fields, frozen, order)
    if frozen:
        namespace |= {
            "__setattr__": _raise_frozen_error,
            "__delattr__": _raise_frozen_error,
            "__getstate__": _pickle_state,
            "__setstate__": _restore_state,
        }
    metaclass: Any = type(cls)
    record_class = metaclass(cls.__name__, cls.__bases__, namespace)
    if "__init__" not in namespace:
        record_class.__init__ = _lazy_init(record_class)
    return record_class  # type: ignore[no-any-return]


def _pop_declared_fields(namespace: dict[str, Any]) -> dict[str, _Field]:
    """Return the fields that a class body declares, and remove their defaults from the namespace."""
    declared: dict[str, _Field] = {}
    for name, annotation in _annotations_of(namespace).items():
        text = str(annotation)
        is_class_variable = "ClassVar" in text and text.partition("[")[0].endswith("ClassVar")
        if not is_class_variable:
            # An entry in `__slots__` replaces the default.
            default = namespace.pop(name, _MISSING)
            declared[name] = default if isinstance(default, _Field) else _Field(default)
            declared[name].annotation = annotation
    return declared


def _annotations_of(namespace: dict[str, Any]) -> dict[str, Any]:
    """Return the annotations in the namespace of a class body."""
    if "__annotations__" in namespace:
        return dict(namespace["__annotations__"])
    # Without `from __future__ import annotations`, the body has a function that computes them (PEP 649).
    annotate = get_annotate_from_class_namespace(namespace)
    return call_annotate_function(annotate, Format.FORWARDREF) if annotate else {}


def _lazy_init(cls: Any) -> Callable[..., None]:
    """Return an `__init__` that compiles the real `__init__` on its first call, and installs it."""

    # A run makes no instance of most classes.
    def __init__(self: Any, /, *args: Any, **values: Any) -> None:  # noqa: N807
        """Compile and install the real `__init__` of the class, then run it."""
        cls.__init__ = _compile_init(cls)
        cls.__init__(self, *args, **values)

    return __init__


def _compile_init(cls: Any) -> Callable[..., None]:
    """Return the `__init__` of a record class."""
    record: _Record = cls.__record__
    scope: dict[str, Any] = {"_MISSING": _MISSING}
    instance = "__instance" if "self" in record.fields else "self"
    parameters = [instance, "*", *record.fields] if record.kw_only else [instance, *record.fields]
    lines = []
    for name, declared in record.fields.items():
        value = name
        if declared.factory is not _MISSING:
            scope[f"__new_{name}"] = declared.factory
            value = f"__new_{name}() if {name} is _MISSING else {name}"
        if record.frozen:  # the descriptor's setter bypasses the frozen `__setattr__`
            scope[f"__set_{name}"] = getattr(cls, name).__set__
            lines.append(f"__set_{name}({instance}, {value})")
        else:
            lines.append(f"{instance}.{name} = {value}")
    if hasattr(cls, "__post_init__"):
        lines.append(f"{instance}.__post_init__()")
    exec("\n    ".join([f"def __init__({', '.join(parameters)}):", *(lines or ["pass"])]), scope)
    init: FunctionType = scope["__init__"]
    init.__qualname__ = f"{cls.__qualname__}.__init__"
    return _set_defaults(init, record)


def _set_defaults(init: FunctionType, record: _Record) -> FunctionType:
    """Set the defaults of the record's fields on `init`, and return `init`."""
    defaults = {}
    for name, declared in record.fields.items():
        if declared.default is not _MISSING or declared.factory is not _MISSING:
            defaults[name] = declared.default
        elif defaults and not record.kw_only:
            raise TypeError(f"{init.__qualname__}: {name} has no default, but follows a field that has one")
    if record.kw_only:
        init.__kwdefaults__ = defaults
    else:
        init.__defaults__ = tuple(defaults.values())
    return init


def _add_comparisons(namespace: dict[str, Any], fields: dict[str, _Field], frozen: bool, order: bool) -> None:
    """Add `__eq__` and `__hash__` to the class namespace and, with `order`, the ordering methods."""
    values = _tuple_getter([name for name, declared in fields.items() if declared.compare])
    has_hash = namespace.get("__hash__") is not None
    if "__eq__" not in namespace:
        namespace["__eq__"] = lambda self, other: (
            values(self) == values(other) if self.__class__ is other.__class__ else NotImplemented
        )
    if not has_hash:
        namespace["__hash__"] = _hash_method(values, fields) if frozen else None
    if order:
        for compare in (lt, le, gt, ge):
            namespace[f"__{compare.__name__}__"] = _ordering_method(values, compare)


def _hash_method(values: Callable[[Any], Any], fields: dict[str, _Field]) -> Callable[[Any], int]:
    """Return a `__hash__` that hashes the tuple of the compared fields."""
    names = [name for name, declared in fields.items() if declared.compare]
    if len(names) == 1:  # the same result as below, but it saves a Python call
        get_value = attrgetter(*names)
        return lambda self: hash((get_value(self),))
    return lambda self: hash(values(self))


def _ordering_method(values: Callable[[Any], Any], compare: Callable[[Any, Any], bool]) -> Callable[[Any, Any], Any]:
    """Return a method such as `__lt__` that applies `compare` to the field values of two records of one class."""
    return lambda self, other: (
        compare(values(self), values(other)) if self.__class__ is other.__class__ else NotImplemented
    )


def _tuple_getter(names: list[str]) -> Callable[[Any], Any]:
    """Return a function that gives the named attributes of an object, always as a tuple."""
    if len(names) > 1:
        return attrgetter(*names)
    if names:
        get_value = attrgetter(*names)
        return lambda self: (get_value(self),)
    return lambda self: ()


def _repr(self: Any) -> str:
    """Return `Class(field=value, ...)`; this is the `__repr__` of all records."""
    values = ", ".join(f"{name}={getattr(self, name)!r}" for name in self.__record__.fields)
    return f"{type(self).__qualname__}({values})"


def _raise_frozen_error(self: object, name: str, value: object = None) -> NoReturn:
    raise FrozenInstanceError(f"cannot change {name!r} of {type(self).__qualname__}")


def _pickle_state(self: Any) -> list[Any]:
    """Return the field values of a frozen record, for `pickle` and `copy`."""
    return [getattr(self, name) for name in self.__record__.fields]


def _restore_state(self: Any, state: list[Any]) -> None:
    """Set the fields of a frozen record from its pickled values."""
    for name, value in zip(self.__record__.fields, state, strict=True):
        object.__setattr__(self, name, value)


@cache
def _real_dataclass(cls: Any) -> type:
    """Return a standard-library dataclass with the same fields and options as the record class."""
    record: _Record = cls.__record__
    namespace: dict[str, Any] = {
        "__annotations__": {name: declaration.annotation for name, declaration in record.fields.items()}
    }
    for name, declaration in record.fields.items():
        options: dict[str, Any] = {"compare": declaration.compare}
        if declaration.factory is not _MISSING:
            options["default_factory"] = declaration.factory
        elif declaration.default is not _MISSING:
            options["default"] = declaration.default
        namespace[name] = dataclasses.field(**options)
    plain_class = type(cls.__name__, (), namespace)
    return dataclasses.dataclass(frozen=record.frozen, kw_only=record.kw_only)(plain_class)
