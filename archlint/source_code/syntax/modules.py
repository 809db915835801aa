"""Parses a file, and lists its definitions and imports. A definition is only converted once it is needed."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterator, Sequence
from functools import cache, cached_property, lru_cache
from typing import NamedTuple

from tree_sitter import Node

from archlint.knowledge.grammars import Grammar, roles_of
from archlint.source_code.budget import spend
from archlint.source_code.syntax.exports import DEFAULT, ImportedName, module_path
from archlint.source_code.syntax.lowering import Lowering, error_lines, field_of, last_name, text_of
from archlint.source_code.syntax.nodes import SyntaxNode, UnverifiableError
from archlint.source_code.syntax.parsing import parse_in_parts
from archlint.source_code.syntax.tokens import statement_hashes, token_hashes
from archlint.source_code.vocabulary import is_named, plain

_REQUIRE = re.compile(r"""([^=]*)=\s*require\(["']([^"']+)["']\)(?:\.(\w{1,200}))?$""")
_IMPORTED_NAME = re.compile(r"([\w.\\$*]+)(?:\s*(?:\bas\b|:)\s*([\w$]+))?")
_IMPORT_KEYWORDS = re.compile(r"\b(?:import|from|static|type|function|const)\s|(?:#|//).*")
_DEFINE = re.compile(r"""define\(\s*["'](\w+)["']""")
_MIXIN = re.compile(r"(?:include|extend|prepend|use)\s+([A-Z].*)")
_HERITAGE = re.compile("super|base|heritage|interface_clause|^argument")
_CLASS_NAME = re.compile(r"(?:::)?\b[A-Z](?:\w|::|\\)*")
_REMEMBERED_FILES = 1024
_CHARACTERS_PER_STEP = 8
_MAX_DEPTH = 50
"""A block or class that is nested deeper counts as one statement."""


class DeclaredClass(NamedTuple):
    """A class whose name is on `line`. `parents` are its mixins and then its supertypes, as they are written."""

    full_name: str
    line: int
    parents: list[str]


class CodeDefinition:
    """A function, a variable or another statement, at the top of a file or in the class `owner`."""

    def __init__(self, module: ParsedModule, raw: Node, owner: str, name: str, *, is_function: bool = False) -> None:
        self.module = module
        self.owner = owner
        self.name = name
        self.is_function = is_function
        self._raw = raw

    @property
    def full_name(self) -> str:
        return f"{self.owner}.{self.name}" if self.owner and self.name else self.name

    @property
    def is_constructor(self) -> bool:
        if not self.is_function or not self.owner:
            return False
        return self.name == self.owner or is_named("constructor", self.name)

    @property
    def is_extension(self) -> bool:
        """Return whether it is a C# extension method, whose first parameter is the receiver."""
        return "(this " in self.text.partition(")")[0]

    @property
    def is_setup(self) -> bool:
        """Return whether it can affect code that doesn't name it, as a constructor or a statement does."""
        return not self.name or self.is_constructor or self.name.startswith("New")

    @cached_property
    def lines(self) -> range:
        """Return its lines, including its decorators."""
        return range(min(raw.start_point[0] for raw in (self._raw, *self._decorators)), self.last_line + 1)

    @property
    def place(self) -> tuple[str, int]:
        return self.module.path, self.lines.start

    @property
    def last_line(self) -> int:
        return self._raw.end_point[0]

    @cached_property
    def text(self) -> str:
        return text_of(self._raw)

    @cached_property
    def source(self) -> str:
        """Return its text with its decorators."""
        above = self._raw.prev_named_sibling
        if above is None or not self.is_function or self.module.lowering.role(above) not in ("decorator", "skip"):
            return self.text
        return "\n".join((*map(text_of, self.module.lowering.decorators(self._raw)), self.text))

    @cached_property
    def words(self) -> frozenset[str]:
        return frozenset(re.findall(r"\w+", self.source))

    @cached_property
    def tokens(self) -> Hashable:
        """Return what identifies its code and its decorators, regardless of formatting and comments."""
        return tuple(token_hashes(raw, self.module.lowering)[raw.id] for raw in (self._raw, *self._decorators))

    def statements(self, lines: Sequence[int] | None = None) -> list[Hashable]:
        """Return what identifies each of its statements and their order, or only those on these lines."""
        is_decorator_chosen = lines is None or any(line < self._raw.start_point[0] for line in lines)
        return [
            *statement_hashes(self._raw, self.module.lowering, lines),
            *([self.tokens] if is_decorator_chosen else []),
        ]

    @cached_property
    def _decorators(self) -> list[Node]:
        return self.module.lowering.decorators(self._raw) if self.is_function else []

    def mentions(self, name: str) -> bool:
        word = name.rstrip("?!")
        return word in self.source and word in self.words

    @cached_property
    def is_rejected(self) -> bool:
        """Return whether the grammar rejects more of it than single statements in its body."""
        return self._raw.has_error and self.module.lowering.is_rejected(self._raw)

    @cached_property
    def node(self) -> SyntaxNode:
        """Return its tree. Raises UnverifiableError if it `is_rejected`."""
        if self.is_rejected:
            raise UnverifiableError((self.module.path, error_lines(self._raw)[0]))
        node = self.module.lowering.lower(self._raw)
        return node.children[1] if self.is_function and node.kind != "function" else node


class ParsedModule:
    """One version of a file."""

    def __init__(self, path: str, text: str, grammar: Grammar) -> None:
        self.path = path
        self.text = text
        self.grammar = grammar
        self.lowering = Lowering(roles_of(grammar))
        self.imports: dict[str, ImportedName] = {}
        self.classes: dict[str, DeclaredClass] = {}
        self._roles = roles_of(grammar)
        spend(len(text) // _CHARACTERS_PER_STEP)
        self.roots = parse_in_parts(path, f"{text}\n".encode(errors="replace"), grammar)
        self.error_lines = [line for root in self.roots for line in error_lines(root)]
        self.definitions = [found for root in self.roots for found in self._definitions_in(root, "")]
        self.mentioning = cache(self._find_mentions)
        self.by_name: dict[str, list[CodeDefinition]] = {}
        for definition in self.definitions:
            self.by_name.setdefault(definition.name, []).append(definition)

    @cached_property
    def bases(self) -> dict[str, list[str]]:
        """Return the names of the classes that each class extends or includes, and of their namespaces."""
        return {name: re.findall(r"\w+", " ".join(declared.parents)) for name, declared in self.classes.items()}

    def _find_mentions(self, name: str) -> list[CodeDefinition]:
        return [definition for definition in self.definitions if definition.mentions(name)]

    def definitions_at(self, lines: range) -> Iterator[CodeDefinition]:
        for definition in self.definitions:
            if definition.last_line >= lines.start:
                if definition.lines.start >= lines.stop:
                    return
                yield definition

    def constructors_of(self, owner: str) -> Iterator[CodeDefinition]:
        """Yield a class's constructors, and factories such as Go's `NewClient`."""
        for definition in self.definitions:
            is_factory = definition.is_function and plain(definition.name) in ("new", f"new{plain(owner)}")
            if (is_factory and not definition.owner) or (definition.owner == owner and definition.is_constructor):
                yield definition

    def _definitions_in(self, parent: Node | None, owner: str, depth: int = 0) -> Iterator[CodeDefinition]:
        for raw in self.lowering.parts(parent):
            role = self._roles.get(raw.type)
            if role == "import":
                self._add_import(raw)
                if raw.children and raw.children[-1].type == "wildcard_import":  # it may replace what is above it
                    yield CodeDefinition(self, raw, owner, "")
            elif role in ("group", "block") and depth < _MAX_DEPTH:
                yield from self._definitions_in(raw, owner, depth + 1)
            elif role == "class" and depth < _MAX_DEPTH:
                yield from self._members_of(raw, owner, depth + 1)
            elif role == "function":
                if field_of(raw, "body"):
                    receiver_type = last_name(field_of(raw, "receiver"))
                    name = last_name(field_of(raw, "name"))
                    yield CodeDefinition(self, raw, receiver_type or owner, name, is_function=True)
            elif role in ("assign", "declare"):
                yield from self._variable(raw, owner)
            elif owner and (mixin := _MIXIN.match(text_of(raw))):
                self.classes[owner].parents[:0] = _CLASS_NAME.findall(mixin[1])
            elif (
                role not in ("decorator", "string") and raw.named_child_count and raw != field_of(parent or raw, "type")
            ):
                constant = _DEFINE.match(text_of(raw))
                yield CodeDefinition(self, raw, owner, constant[1] if constant else "")

    def _members_of(self, raw: Node, outer: str, depth: int) -> Iterator[CodeDefinition]:
        name = last_name(field_of(raw, "name")) or outer
        written = field_of(raw, "name") or raw
        if name not in self.classes:
            full_name = f"{self.classes[outer].full_name}::{text_of(written)}" if outer else text_of(written)
            self.classes[name] = DeclaredClass(full_name, written.start_point[0], [])
        heritage = (part for part in raw.named_children if _HERITAGE.search(part.type))
        self.classes[name].parents.extend(_CLASS_NAME.findall(" ".join(map(text_of, heritage))))
        return self._definitions_in(field_of(raw, "body"), name, depth)

    def _variable(self, raw: Node, owner: str) -> Iterator[CodeDefinition]:
        text = text_of(raw)
        if required := _REQUIRE.match(text):
            names, path, member = required.groups()
            is_one_member = member and "{" not in names
            self._add_script_names(path, f"{{{member} as {names}}}" if is_one_member else names)
        elif "=" in text:
            parts = self.lowering.parts(raw)
            target = text_of(field_of(raw, "left", "name", "property") or parts[0])
            if target == "module.exports" and self.lowering.role(parts[-1]) == "collection":
                yield from self._exported_members(parts[-1])
                return
            name = re.fullmatch(r"(?:[$#]|(?:module\.)?exports\.)?(\w+)", target)
            is_function = self.lowering.role(parts[-1]) in ("function", "computed")
            exported = last_name(field_of(parts[-1], "name")) if is_function and target == "module.exports" else ""
            yield CodeDefinition(self, raw, owner, name[1] if name else exported, is_function=is_function)

    def _exported_members(self, literal: Node) -> Iterator[CodeDefinition]:
        for member in self.lowering.parts(literal):
            name = last_name(field_of(member, "key", "name"))
            value = field_of(member, "value") or member
            if name and text_of(value) != name:
                yield CodeDefinition(self, member, "", name, is_function=self.lowering.role(value) == "function")

    def _add_import(self, raw: Node) -> None:
        if package := field_of(raw, "path"):  # Go imports a whole folder
            folder, _, name = text_of(package).strip('"').rpartition("/")
            self.imports[text_of(field_of(raw, "name")) or name] = ImportedName(folder, name)
            return
        source = text_of(field_of(raw, "source", "module_name"))
        names = _IMPORT_KEYWORDS.sub(" ", text_of(raw)).replace(source, " ", 1)
        if source.startswith(("'", '"')):
            self._add_script_names(source[1:-1], names)
            return
        self._add_names(module_path(source), names)

    def _add_script_names(self, path: str, names: str) -> None:
        """Add JavaScript's `a, {b as c}`. A name outside the braces stands for the default export."""
        outside, _, inside = names.partition("{")
        self._add_names(path, outside, is_default=True)
        self._add_names(path, inside)

    def _add_names(self, path: str, names: str, *, is_default: bool = False) -> None:
        for qualified, alias in _IMPORTED_NAME.findall(names):
            *packages, name = re.split(r"[.\\]", qualified)
            imported = alias if name in ("*", DEFAULT) else name
            source = path or "/".join(packages)
            self.imports[alias or name] = ImportedName(source, imported, is_default or name == DEFAULT)


@lru_cache(_REMEMBERED_FILES)  # most files are the same in both revisions
def parsed_module(path: str, text: str, grammar: Grammar) -> ParsedModule:
    return ParsedModule(path, text, grammar)
