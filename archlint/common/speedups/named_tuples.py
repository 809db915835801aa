"""A `typing.NamedTuple` whose classes are faster to define, which shortens start-up.

`typing` compiles each annotation and a `__new__` for each class. Here all tuples of one length share one compilation.
"""

from __future__ import annotations

from collections import namedtuple
from functools import cache
from types import FunctionType
from typing import TYPE_CHECKING, Any
lazy from annotationlib import Format, call_annotate_function, get_annotate_from_class_namespace


class _Methods:
    """The methods of a named tuple that depend on the names of its fields."""

    def _replace(self: Any, /, **changes: Any) -> Any:
        """Return a copy of the tuple with the given fields changed."""
        # For each field, `changes.pop(name, current_value)` picks the value. Only unknown names remain afterwards.
        changed = self._make(map(changes.pop, self._fields, self, strict=False))
        if changes:
            raise ValueError(f"{type(self).__name__} has no field {', '.join(changes)}")
        return changed

    def __repr__(self: Any) -> str:
        values = ", ".join(f"{name}={value!r}" for name, value in self._asdict().items())
        return f"{type(self).__name__}({values})"


@cache
def _template_class(length: int) -> Any:
    """Return the `namedtuple` class with `length` fields, whose code all tuples of that length share."""
    return namedtuple("Template", [f"field{index}" for index in range(length)])


def annotations_of(namespace: dict[str, Any]) -> dict[str, Any]:
    """Return the annotations in the namespace of a class body."""
    if "__annotations__" in namespace:
        return dict(namespace["__annotations__"])
    # Without `from __future__ import annotations`, the body has a function that computes them (PEP 649).
    annotate = get_annotate_from_class_namespace(namespace)
    return call_annotate_function(annotate, Format.FORWARDREF) if annotate else {}


def _build_tuple_class(name: str, namespace: dict[str, Any]) -> type:
    """Return a named tuple class with the fields, defaults and methods of a class body."""
    fields = tuple(annotations_of(namespace))
    defaults = {field: namespace.pop(field) for field in fields if field in namespace}
    last_fields = fields[len(fields) - len(defaults) :]
    without_default = [field for field in last_fields if field not in defaults]
    if without_default:
        raise TypeError(f"{name}: {without_default[0]} has no default, but follows a field that has one")
    # Compiling a `namedtuple` is slow, so reuse one of the same length, and rename its constructor's parameters.
    template = _template_class(len(fields))
    code = template.__new__.__code__.replace(co_varnames=("_cls", *fields), co_qualname=f"{name}.__new__")
    members = {
        **{method: vars(template)[method] for method in ("_make", "_asdict", "__getnewargs__")},
        **{field: getattr(template, f"field{index}") for index, field in enumerate(fields)},
        "__new__": FunctionType(code, template.__new__.__globals__, "__new__", tuple(defaults.values())),
        "__repr__": _Methods.__repr__,
        "__replace__": _Methods._replace,
        "__match_args__": fields,
        "__slots__": (),
        "_replace": _Methods._replace,
        "_fields": fields,
        "_field_defaults": defaults,
    }
    return type(name, (tuple,), members | namespace)


if TYPE_CHECKING:
    from typing import NamedTuple as NamedTuple
else:

    class _NamedTupleMeta(type):
        def __new__(cls, name, bases, namespace):
            """Build a named tuple class for each subclass of `NamedTuple`."""
            return _build_tuple_class(name, namespace) if bases else super().__new__(cls, name, bases, namespace)

    class NamedTuple(metaclass=_NamedTupleMeta):
        """Derive from it as from `typing.NamedTuple`."""
