"""Keeps released names and formats working for plugins. The built-in checks don't use this package.

`moved.py` maps old modules, names and class members to their replacements. The import hooks below read it.
The `plain_*` modules parse the fixes, messages and questions that a plugin gives as plain text.
The other modules hold released functions that archlint no longer needs. They are only imported by plugins.
"""

from __future__ import annotations

import sys
from functools import partial
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

from archlint.compat.moved import FORMER_PACKAGES, MEMBERS, MOVED, MOVED_PACKAGES, RENAMED

_WITH_OLD_NAMES = ("archlint.analysis", "archlint.checks", "archlint.system")


def install() -> None:
    """Install the import hooks that serve the old paths and names of modules."""
    sys.meta_path.append(_Finder)
    sys.modules["archlint"].__class__ = _Package


class _Finder:
    """An import finder for the old paths of modules. Python asks it last, for modules that no other finder knows."""

    @classmethod
    def find_spec(cls: Any, name: str, *_: object) -> ModuleSpec | None:
        """Return a spec if `name` is the old path of a module or a package, or else None."""
        if name in FORMER_PACKAGES:
            return ModuleSpec(name, None, is_package=True)
        if name in MOVED:
            return ModuleSpec(name, cls)
        if not name.startswith("archlint.") or (new_path := _new_path(name)) == name:
            return None
        from importlib.util import find_spec

        new_spec = find_spec(new_path)
        if new_spec is None:
            return None
        return ModuleSpec(name, cls, is_package=new_spec.submodule_search_locations is not None)

    @staticmethod
    def create_module(_: ModuleSpec) -> None: ...

    @staticmethod
    def exec_module(module: ModuleType) -> None:
        """Make an old module path an alias of today's module, or a copy of it with its old names added."""
        path = module.__name__
        current = import_module(_new_path(path))
        if "__path__" in vars(module):
            # An alias would share the package's search path, so Python would load each submodule a second time.
            vars(module).update({name: getattr(current, name) for name in getattr(current, "__all__", ())})
        elif path in RENAMED:
            # A copy, because today's module may use an old name for something else.
            vars(module).update(vars(current), **{old: _import_object(new) for old, new in RENAMED[path].items()})
        else:
            sys.modules[path] = current


def _new_path(path: str) -> str:
    """Return the path that a module or package has moved to, or `path` if it hasn't moved."""
    if listed := MOVED.get(path) or MOVED_PACKAGES.get(path):
        return listed
    for old in sorted(MOVED_PACKAGES, key=len, reverse=True):
        if path.startswith(f"{old}."):
            return MOVED_PACKAGES[old] + path.removeprefix(old)
    return path


class _Package(ModuleType):
    """A package that adds the old names to each submodule when Python sets that submodule as its attribute.

    So today's modules do not mention the old names, and mypy rejects their use.
    """

    def __setattr__(self, name: str, value: Any) -> None:
        """Set the attribute. If it is a newly imported submodule, add its old names to it."""
        super().__setattr__(name, value)
        path = f"{self.__name__}.{name}"
        if type(value) is ModuleType and value.__name__ == path and path.startswith(_WITH_OLD_NAMES):
            _add_old_names(value)


def _add_old_names(module: ModuleType) -> None:
    """Make the old names of a module, and the old members of its classes, available again."""
    path = module.__name__
    if "__path__" in vars(module):
        module.__class__ = _Package
    if path in RENAMED or path in MOVED:
        vars(module)["__getattr__"] = partial(_resolve_old_name, path)
    for old, new in MEMBERS.get(path, {}).items():
        owner, _, member = old.partition(".")
        setattr(getattr(module, owner), member, _OldMember(new))


def _resolve_old_name(path: str, name: str) -> Any:
    """Return the object that replaces an old name of the module at `path`, or raise AttributeError."""
    if name in RENAMED.get(path, ()):
        return _import_object(RENAMED[path][name])
    if path in MOVED:  # a module whose path is now a package
        return getattr(import_module(MOVED[path]), name)
    raise AttributeError(f"module {path!r} has no attribute {name!r}")


class _OldMember:
    """A descriptor that forwards an old member to a new member, or to a function given by its dotted name."""

    def __init__(self, new: str) -> None:
        self._new = new

    def __get__(self, instance: object, owner: type) -> Any:
        if "." in self._new:  # a function, which is bound like a method
            return _import_object(self._new).__get__(instance, owner)
        return getattr(owner if instance is None else instance, self._new, self)


def _import_object(dotted: str) -> Any:
    path, _, name = dotted.rpartition(".")
    return getattr(import_module(path), name)
