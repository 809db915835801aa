"""Follows an imported name through default exports, aliases and re-exports, to its definition."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from typing import NamedTuple

from archlint.source_code.syntax.exports import DEFAULT, ImportedName, exports_in
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule

_ALIAS = re.compile(r"[\w$.]{1,200}\s{0,9}[=:]\s{0,9}([A-Za-z_$][\w$]{0,200})")


class _Search(NamedTuple):
    """Only the files that may lead to `targets` are parsed, and `depth` more re-exports are followed."""

    targets: frozenset[str] | None = None
    depth: int = 5

    def deeper(self) -> _Search:
        return self._replace(depth=self.depth - 1)


_ANYWHERE = _Search()


class ImportResolver:
    """The imports of one revision. `paths_of` returns the files that an import may refer to."""

    def __init__(
        self,
        read: Callable[[str], str],
        module: Callable[[str], ParsedModule | None],
        paths_of: Callable[[ParsedModule, ImportedName], Sequence[str]],
    ) -> None:
        self._read = read
        self._module = module
        self._paths_of = paths_of
        self._exported = cache(self._find_exported)

    def definitions_of(
        self, module: ParsedModule, name: str, visible: frozenset[str] | None = None, member: str = ""
    ) -> Sequence[CodeDefinition]:
        """Return the definitions behind an imported `name` or `name.member`, in the `visible` files or else in any."""
        paths = self._paths_towards(module, name, visible)
        candidates = (
            self._exported(path, member or _exported_name(module.imports[name]), _Search(visible)) for path in paths
        )
        definitions = next(filter(None, candidates), ())
        return [found for found in definitions if visible is None or found.module.path in visible]

    def through(self, module: ParsedModule, paths: frozenset[str]) -> dict[str, Sequence[CodeDefinition]]:
        """Return the definitions behind each imported name of a file that may come from or through one of `paths`."""
        names = (name for name in module.imports if any(self._paths_towards(module, name, paths)))
        visible = None if any(map(self._may_reexport, paths)) else paths
        return {name: self.definitions_of(module, name, visible) for name in names}

    def names_for(self, definition: CodeDefinition, module: ParsedModule) -> set[str]:
        """Return the names under which a file imports a definition, also as `export default retrying(request)`."""
        home = definition.module
        imported = self.through(module, frozenset({home.path}))
        names = {name for name, found in imported.items() if definition in found}
        line = exports_in(home.text).default_line
        exported = () if line is None else home.definitions_at(range(line, line + 1))
        if any(not other.is_function and other.mentions(definition.name) for other in exported):
            defaults = (name for name in imported if module.imports[name].is_default)
            names.update(name for name in defaults if home.path in self._paths_of(module, module.imports[name]))
        return names

    def _paths_towards(self, module: ParsedModule, name: str, targets: frozenset[str] | None) -> Iterator[str]:
        """Yield the files of an import that are among the `targets`, or may pass on their names. None means any."""
        if name not in module.imports or "exports" not in module.grammar.traits:
            return
        if targets is not None and targets <= {module.path}:
            return
        for path in self._paths_of(module, module.imports[name]):
            if self._may_lead_to(path, targets):
                yield path

    def _may_lead_to(self, path: str, targets: frozenset[str] | None) -> bool:
        return targets is None or path in targets or self._may_reexport(path)

    def _may_reexport(self, path: str) -> bool:
        exports = exports_in(self._read(path))
        is_index = posixpath.basename(path).partition(".")[0] in ("index", "__init__")
        return is_index or bool(exports.whole) or any(source.path for source in exports.renamed.values())

    def _find_exported(self, path: str, name: str, search: _Search) -> Sequence[CodeDefinition]:
        """Return what a file exports under a name. It may define that under another name, or import it."""
        text = self._read(path)
        exports = exports_in(text)
        may_have_name = name in text or (name == DEFAULT and exports.default_line is not None)
        is_needed = search.depth and self._may_lead_to(path, search.targets)
        module = self._module(path) if is_needed and (may_have_name or exports.whole) else None
        if module is None:
            return ()
        source = exports.renamed.get(name, ImportedName("", name))
        if source.path:
            return self.imported(module, source, search)
        if local := self._in_module(module, source.name, search):
            return local
        if name == DEFAULT and exports.default_line is not None:  # a function without a name
            on_line = module.definitions_at(range(exports.default_line, exports.default_line + 1))
            if functions := [found for found in on_line if found.is_function and not found.owner]:
                return functions[:1]
        whole = (source._replace(name=name) for source in reversed(exports.whole.values()))
        return next(filter(None, (self.imported(module, source, search) for source in whole)), ())

    def _in_module(self, module: ParsedModule, name: str, search: _Search) -> Sequence[CodeDefinition]:
        """Return the definitions that a name means at the top of a file."""
        if own := [found for found in module.by_name.get(name, ()) if not found.owner]:
            return self.behind_alias(own, search)
        return self.imported(module, module.imports[name], search) if name in module.imports else ()

    def imported(
        self, module: ParsedModule, source: ImportedName, search: _Search = _ANYWHERE
    ) -> Sequence[CodeDefinition]:
        candidates = (
            self._exported(path, _exported_name(source), search.deeper()) for path in self._paths_of(module, source)
        )
        return next(filter(None, candidates), ())

    def behind_alias(
        self, definitions: Sequence[CodeDefinition], search: _Search = _ANYWHERE
    ) -> Sequence[CodeDefinition]:
        """Return the function that `send = request` or `exports.send = request` names, or else the definitions."""
        last = definitions[-1]
        alias = None if last.is_function or last.owner or not search.depth else _ALIAS.fullmatch(last.text)
        if alias is None:
            return definitions
        if alias[1] == last.name and definitions[:-1]:
            return definitions[:-1]
        return [
            found for found in self._in_module(last.module, alias[1], search.deeper()) if found.is_function
        ] or definitions


def _exported_name(imported: ImportedName) -> str:
    return DEFAULT if imported.is_default else imported.name
