"""Finds the edits of what cited code uses: its imports, its wrappers, and the helpers that provide its value."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.source_code.references.cited_code import ChangedReference, CitedCode, root_of, stem_of
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.statements import has_same_statements


def edited_imports(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each cited call whose name now comes from another module, or has no import and so means a global."""
    old = cited.home.module
    head = cited.difference.after.module(old.path)
    if head is None:
        return
    moved = {name for definition in cited.difference.added for name in (definition.name, definition.owner)}
    edited = {name for name in old.imports if _source_of(name, old) != _source_of(name, head)} - moved
    new = cited.successor(cited.home) if any(map(cited.home.mentions, edited)) else None
    if new is None:
        return
    names = edited.intersection(map(root_of, cited.calls))
    calls = (node for node in new.node.walk() if node.kind == "call" and root_of(node) in names)
    yield from (ChangedReference(None, (old.path, call.line)) for call in calls)


def _source_of(name: str, module: ParsedModule) -> str | None:
    imported = module.imports.get(name)
    return stem_of(imported.path.removeprefix("node:")) if imported else None


def edited_helpers(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each function or constant that provides the value, and each wrapper that now mentions it less often."""
    home = cited.home
    for old in cited.difference.removed:
        aliases = _imported_as(old, home.module) | cited.difference.before.imports.names_for(old, home.module)
        if old is home or not (aliases or home.mentions(old.name)):
            continue
        names = {old.name, *aliases} - {""}
        uses = [node for node in cited.providers if node.name in names]
        is_called = any(call.name in names for call in cited.calls)
        new = cited.successor(old) if uses or is_called else None
        if new is None:
            continue
        if any(aliases or cited.may_mean(use, old, home.module) for use in uses):
            is_affected = not has_same_statements(old.node, new.node)
        else:
            is_affected = old.is_function and _count_signs(new, cited) < _count_signs(old, cited)
        if is_affected:
            yield ChangedReference(old, new.place)


def _imported_as(definition: CodeDefinition, user: ParsedModule) -> set[str]:
    """Return the names under which a file may import a definition. A default export is named like its file."""
    is_default = definition.name == stem_of(definition.module.path)
    return {
        alias
        for alias, imported in user.imports.items()
        if imported.name == definition.name or (is_default and definition.name == stem_of(imported.path))
    }


def _count_signs(definition: CodeDefinition, cited: CitedCode) -> int:
    return sum(cited.has_sign(node) for node in definition.node.walk() if node.kind != "text")
