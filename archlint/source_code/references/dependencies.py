"""Finds the helpers, model methods and constants behind a cited safeguard, and those that differ after a change."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Hashable, Iterable, Iterator, Sequence
from functools import cache, cached_property, lru_cache
from typing import NamedTuple

from archlint.source_code.budget import spend
from archlint.source_code.references.cited_code import ChangedReference, CitedCode, is_common, stem_of
from archlint.source_code.retries.signs import classes_in
from archlint.source_code.syntax.codebase import Codebase, NameUse
from archlint.source_code.syntax.comments import blank_comments
from archlint.source_code.syntax.members import DeclaredField, members_named, outline_without_fields, schema_fields
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode
from archlint.source_code.syntax.statements import outline_of, own_nodes, sources_of, statements_in, variables_in
from archlint.source_code.tracing.terms import CodeLine
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, words_in

_MAX_HOPS = 4
"""The helper that the safeguard calls, two more, and a constant."""
_SHORT_FILE = 4000
"""Characters."""
_REMEMBERED_FILES = 512
_ENUM = re.compile(r"enum\b(?<!\wenum)([^{\[\n]{0,120}+)\s{0,80}+[{\[]([^}\]]{0,9000}+)")
_GO_DEFINITION = re.compile(
    r"\n(?:func (?:\([^()\n]*+\) )?(\w++)|(?:\t|const |var )(\w++)[\w .]*+= |\t([A-Z]\w*+) ++[\w*\[])"
)
_GETTER = re.compile(r"(?:get|is)([A-Z])(\w*+)")
"""Lombok generates `getPaidAt` for the field `paidAt`."""
_ACCESSOR = re.compile(r"^(?:scope|get)(?=[A-Z])|(?<=[a-z])Attribute$")
"""Laravel runs `scopePaid` for `paid()`, and `getIsPaidAttribute` for `is_paid`."""


class Dependency(NamedTuple):
    """What a `name` may mean. Its `outline` ignores comments, layout and logging. Not all have a `definition`."""

    name: str
    outline: Hashable
    place: CodeLine
    definition: CodeDefinition | None


class SearchScope(NamedTuple):
    """The files to search: those `near` the safeguard and the `edited` ones, whose edits define these `names`."""

    near: Sequence[str]
    edited: Sequence[str]
    names: frozenset[str]


def edited_dependencies(cited: CitedCode, old: Dependencies) -> Iterator[ChangedReference]:
    """Yield each dependency that is edited or deleted, and each definition that may now take the place of one.

    Example: `FINAL` for `if order.can_charge()`, if that method calls `is_open()`, which tests `status in FINAL`.
    """
    difference = cited.difference
    home = cited.home
    new_home = cited.successor(home) if old.may_be_edited else None
    if new_home is None:
        return
    new = Dependencies(cited.inputs, new_home, difference.after, old.scope)
    for name, before in old.by_name.items():
        after = new.by_name.get(name, [])
        lost = _only_in(before, after)
        gained = _only_in(after, before)
        if len(lost) == len(gained) == 1 and _differ_in_other_fields(lost[0], gained[0], old, home):
            continue
        # The head may just no longer reach a definition, which is an edit of its user.
        for dependency in lost if name in new.by_name else ():
            yield ChangedReference(dependency.definition, gained[0].place if gained else None)
        if not lost and any(_may_override(dependency, old) for dependency in gained):
            yield ChangedReference(None, gained[0].place)


def _may_override(gained: Dependency, used: Dependencies) -> bool:
    """Return whether it is anything but a field of a class that the safeguard hasn't used."""
    new = gained.definition
    return not isinstance(new, DeclaredField) or any(found.owner == new.owner for found in used.definitions)


def _differ_in_other_fields(old: Dependency, new: Dependency, used: Dependencies, home: CodeDefinition) -> bool:
    """Return whether two versions of a schema only differ in fields that the safeguard's code doesn't name."""
    if old.definition is None or new.definition is None or not schema_fields(old.definition):
        return False
    words = home.words.union(*(found.words for found in used.definitions if found.is_function))
    return outline_without_fields(old.definition, words) == outline_without_fields(new.definition, words)


def dependency_on(name: str, definition: CodeDefinition) -> Dependency:
    if isinstance(definition, DeclaredField):
        outline = definition.outline
    else:
        outline = definition.tokens if definition.is_rejected else outline_of(definition.node)
    return Dependency(name, outline, definition.place, definition)


def _only_in(dependencies: Sequence[Dependency], others: Sequence[Dependency]) -> list[Dependency]:
    outlines = [other.outline for other in others]
    unmatched = []
    for dependency in dependencies:
        if dependency.outline in outlines:
            outlines.remove(dependency.outline)
        else:
            unmatched.append(dependency)
    return unmatched


class Dependencies:
    """What the `nodes` of `home` may use, directly or through helpers, in its imports and in the `scope`."""

    def __init__(self, nodes: Sequence[SyntaxNode], home: CodeDefinition, code: Codebase, scope: SearchScope) -> None:
        self.scope = scope
        self._paths = list(dict.fromkeys((home.module.path, *scope.near, *scope.edited)))
        self._parsed = {home.module}
        self._nodes = nodes
        self._home = home
        self._code = code
        self._in_other_classes: set[CodeDefinition] = set()
        self._lineage = cache(self._find_lineage)
        self._paths_defining = cache(self._find_paths)

    @cached_property
    def by_name(self) -> dict[str, list[Dependency]]:
        """Return what each used name may mean, the nearest names first. May raise UNVERIFIABLE."""
        found: dict[str, list[Dependency]] = {}
        seen = {self._home}
        users = [(self._home, self._nodes)]
        for _ in range(_MAX_HOPS):
            helpers: list[CodeDefinition] = []
            for user, nodes in users:
                for use in _uses_among(nodes, user):
                    known = found.setdefault(use.name, [])
                    meanings = [meaning for meaning in self.meanings(use, user) if meaning not in known]
                    known += meanings
                    helpers += (meaning.definition for meaning in meanings if meaning.definition)
            users = [(helper, nodes_of(helper)) for helper in dict.fromkeys(helpers) if helper not in seen]
            seen.update(helpers)
        return found

    @property
    def may_be_edited(self) -> bool:
        """Return whether an edited file has a part in the result, or may gain one."""
        if not self.scope.names.isdisjoint(name.rstrip("?!") for name in self.by_name):
            return True
        return any(module.path in self.scope.edited for module in self._parsed)

    @property
    def base_classes(self) -> list[str]:
        """Return the names of all that the used classes extend."""
        classes = frozenset().union(*(self._lineage(plain(name)) for name in self.by_name if name[0].isupper()))
        bases = (bases for module in self._parsed for owner, bases in module.bases.items() if plain(owner) in classes)
        return sorted({name for names in bases for name in names})

    @property
    def definitions(self) -> list[CodeDefinition]:
        meanings = (meaning for meanings in self.by_name.values() for meaning in meanings)
        return [meaning.definition for meaning in meanings if meaning.definition]

    def rules_out(self, definition: CodeDefinition | None) -> bool:
        """Return whether a definition only has the name of a member, which is used on an object of another class."""
        return definition not in self.definitions and definition in self._in_other_classes

    def meanings(self, use: SyntaxNode, user: CodeDefinition) -> Iterator[Dependency]:
        receiver = use.children[0] if use.children else EMPTY
        imported = user.module.imports.get(use.name) if receiver.kind == "empty" else None
        name = (imported.name if imported else use.name).rstrip("?!")
        modules = self._modules_defining(name, user, receiver.name or use.name)
        namesakes = [found for module in modules for found in _declarations_of(name, module)]
        if not namesakes and use.kind == "call" and (getter := _GETTER.fullmatch(name)):
            field = getter[1].lower() + getter[2]
            holders = self._modules_defining(field, user, receiver.name)
            namesakes = [found for module in holders for found in members_named(field, module)]
        if receiver.kind == "empty":
            chosen = self._without_receiver(use, user, namesakes)
        else:
            chosen = self._on_receiver(use, user, namesakes)
        for definition in chosen:
            is_in_home = definition.module is self._home.module and definition.lines.start in self._home.lines
            if definition is not self._home and not (is_in_home and definition.owner != self._home.owner):
                yield dependency_on(use.name, definition)
        for module in modules:
            yield from _enum_members(use, receiver, module)
            yield from _getter_blocks(use, module)

    def _modules_defining(self, name: str, user: CodeDefinition, qualifier: str) -> list[ParsedModule]:
        module = user.module
        # A Go package has too many files to read them all.
        imported = () if "shared-folder" in module.grammar.traits else self._code.paths_for(module, qualifier)
        own = (path for path in (module.path, *imported) if _may_define(name, path, self._code.read(path)))
        paths = dict.fromkeys((*own, *self._paths_defining(name, is_direct=user is self._home)))
        modules = list(filter(None, map(self._code.module, paths)))
        self._parsed.update(modules)
        return modules

    def _find_paths(self, name: str, *, is_direct: bool) -> list[str]:
        paths = self._paths if is_direct else self._paths_for_helpers
        spend(len(paths))
        return [path for path in paths if _may_define(name, path, self._code.read(path))]

    @cached_property
    def _paths_for_helpers(self) -> list[str]:
        """Return the files that are short or edited, or that have an edited name. Others cost too much to parse."""

        def is_worth_parsing(path: str) -> bool:
            text = self._code.read(path)
            return len(text) < _SHORT_FILE or path in self.scope.edited or any(map(text.__contains__, self.scope.names))

        return list(filter(is_worth_parsing, self._paths))

    def _without_receiver(
        self, use: SyntaxNode, user: CodeDefinition, namesakes: Sequence[CodeDefinition]
    ) -> list[CodeDefinition]:
        module = user.module
        if not namesakes or _is_package(use.name, module):
            return []
        if scopes := [found for found in namesakes if found.owner == use.name and _is_default_scope(found)]:
            return scopes
        if "implicit-self" in module.grammar.traits and (members := self._members_of([user.owner], namesakes)):
            return members
        paths = frozenset(found.module.path for found in namesakes)
        if resolved := self._code.resolve(NameUse(module.path, user.owner, "", use.name), paths):
            return list(resolved)
        is_imported = use.name in module.imports
        sources = filter(None, map(self._code.module, self._code.paths_for(module, use.name) if is_imported else ()))
        if any(use.name in source.classes or "export default" in source.text for source in sources):
            return []
        # It may be exported again by another file, or come with a wildcard import.
        if is_common(use.name) or not (is_imported or use.kind == "call" or use.name.isupper()):
            return []
        return [found for found in namesakes if found.name and (is_imported or not found.owner)]

    def _on_receiver(
        self, use: SyntaxNode, user: CodeDefinition, namesakes: Sequence[CodeDefinition]
    ) -> list[CodeDefinition]:
        """Return the members of the receiver's class, or if that isn't known, those of any class."""
        receiver = use.children[0]
        if not namesakes or is_named("cancellation", receiver.name):
            return []
        if is_named("self", receiver.name) or receiver.name in ("super", "parent", "base"):
            return self._members_of([user.owner], namesakes)
        types = [receiver.name, *_declared_types(receiver.name, user)]
        hints = [*types, *(node.name for node in sources_of([receiver], user.node) if node.name[:1].isupper())]
        in_module = [found for found in namesakes if not found.owner and _is_exported_by(receiver.name, found, user)]
        if receiver.kind == "name" and _is_package(receiver.name, user.module) and not _is_variable(receiver, user):
            return in_module
        has_class = any(self._lineage(plain(name)) for name in types)
        if members := self._members_of(types, namesakes):
            self._in_other_classes.update(namesakes if has_class else ())
            return members
        if members := in_module or self._members_of(hints, namesakes):
            return members
        members = [found for found in namesakes if found.owner and self._may_be_member(found, user)]
        if is_common(use.name):
            words = {word for hint in hints for word in words_in(hint) if not is_named("no table", word)}
            return [found for found in members if not words.isdisjoint(words_in(found.owner))]
        if user is not self._home and len(words_in(use.name)) == 1:  # far away, a name such as `schema` is no evidence
            texts = (user.module.text, self._home.module.text)
            members = [found for found in members if any(found.owner in text for text in texts)]
        is_library = receiver.name in user.module.imports and not self._code.paths_for(user.module, receiver.name)
        return [found for found in members if found.is_extension or not (is_library or has_class)]

    def _may_be_member(self, member: CodeDefinition, user: CodeDefinition) -> bool:
        """Return whether it is a method, a constant, or a field with a telling name or of a class that is named."""
        words = words_in(member.name)
        if not isinstance(member, DeclaredField) or (len(words) > 1 and not is_named("row id", words[-1])):
            return True
        return any(member.owner in found.module.text for found in (user, self._home))

    def _members_of(self, classes: Iterable[str], namesakes: Sequence[CodeDefinition]) -> list[CodeDefinition]:
        """Return the definitions that these classes have or inherit, and those that override them."""
        names = set(map(plain, classes)) - {""}
        members = [found for found in namesakes if found.owner]
        if not members:
            return []
        inherited = names.union(*map(self._lineage, sorted(names)))
        return [found for found in members if plain(found.owner) in inherited or names & self._lineage_of(found)]

    def _lineage_of(self, definition: CodeDefinition) -> set[str]:
        bases = list(map(plain, definition.module.bases.get(definition.owner, ())))
        return set(bases).union(*map(self._lineage, bases))

    def _find_lineage(self, name: str) -> frozenset[str]:
        """Return the plain names of a class and of all that it extends, or none if no file declares it."""
        lineage: set[str] = set()
        pending = [name]
        for current in pending:
            for path in self._paths_by_class.get(current, ()):
                module = self._code.module(path)
                self._parsed.update(filter(None, [module]))
                bases = module.bases.items() if module else ()
                parents = [plain(parent) for owner, names in bases if plain(owner) == current for parent in names]
                lineage.update((current, *parents))
                pending += (parent for parent in parents if parent not in pending)
        return frozenset(lineage)

    @cached_property
    def _paths_by_class(self) -> dict[str, list[str]]:
        paths: dict[str, list[str]] = {}
        for path in self._paths:
            for name in _classes_in(self._code.read(path)):
                paths.setdefault(plain(name), []).append(path)
        return paths


def _classes_in(text: str) -> list[str]:
    return [name for name in classes_in(text) if name[0].isupper()]


def nodes_of(definition: CodeDefinition) -> list[SyntaxNode]:
    is_opaque = definition.is_rejected or isinstance(definition, DeclaredField)
    statements = () if is_opaque else statements_in(definition.node)
    return [node for statement in statements for node in own_nodes(statement)]


def _uses_among(nodes: Sequence[SyntaxNode], user: CodeDefinition) -> Iterator[SyntaxNode]:
    """Yield the calls, members and names, without the user's own variables and the names of arguments."""
    for node in nodes:
        has_name = node.kind in ("call", "new", "member", "name") and node.name and not node.name.isdigit()
        if has_name and not _is_variable(node, user):
            yield node


def _is_variable(node: SyntaxNode, user: CodeDefinition) -> bool:
    return node.kind == "name" and (node.name in _variables_of(user) or is_named("self", node.name))


@lru_cache(_REMEMBERED_FILES)
def _variables_of(user: CodeDefinition) -> set[str]:
    parameters = user.node.children[0].children if user.node.kind == "function" else ()
    patterns = (parameter.children[0] if parameter.kind == "assign" else parameter for parameter in parameters)
    return variables_in(user.node).union(node.name for pattern in patterns for node in pattern.walk())


def _is_package(name: str, module: ParsedModule) -> bool:
    return name in module.imports and "shared-folder" in module.grammar.traits


def _may_define(name: str, path: str, text: str) -> bool:
    """Return whether a file has a name other than after a dot, or in that of a Laravel scope or accessor."""
    if path.endswith(".go"):  # each struct literal has the names of its fields
        return name in _go_names(text)
    camel_case = "".join(map(str.capitalize, words_in(name)))
    if path.endswith(".php") and (f"scope{camel_case}(" in text or f"get{camel_case}Attribute(" in text):
        return True
    pattern = rf"{re.escape(name)}\b(?:(?<![\w.>].{{{len(name)}}})|(?<=def self\..{{{len(name)}}})|(?= =))"
    return re.search(pattern, text) is not None


@lru_cache(_REMEMBERED_FILES)
def _go_names(text: str) -> frozenset[str]:
    return frozenset(map("".join, _GO_DEFINITION.findall(text)))


def _declarations_of(name: str, module: ParsedModule) -> Iterator[CodeDefinition]:
    """Yield the definitions of a name, also by a macro such as `scope :paid`. A class stands for its default scope."""
    members = members_named(name, module)
    yield from members
    fields = {found.owner for found in members if isinstance(found, DeclaredField)}
    for definition in module.definitions:
        if definition.name == name and definition.owner in fields and _is_column(definition):
            continue
        if definition.owner == name:
            is_declared = _is_default_scope(definition)
        elif definition.name:
            is_accessor = module.path.endswith(".php") and plain(_ACCESSOR.sub("", definition.name)) == plain(name)
            is_declared = definition.name.rstrip("?!") == name or is_accessor
        else:
            head = definition.text.partition("\n")[0].partition("->")[0]
            is_macro = bool(definition.owner) and not has_verb("declares no member", head)
            is_declared = is_macro and re.search(rf"[ (]:{re.escape(name)}\b", head) is not None
        if is_declared:
            yield definition


def _is_default_scope(definition: CodeDefinition) -> bool:
    return is_named("default scope", definition.name or definition.text.partition(" ")[0])


def _is_column(definition: CodeDefinition) -> bool:
    """Return whether it only declares how a field is stored, as `state = CharField(max_length=20)` does."""
    if definition.is_function or not definition.owner or definition.is_rejected:
        return False
    if definition.text.startswith("@") and has_word("column", definition.text):
        return True
    values = definition.node.children[1:] if definition.node.kind in ("assign", "declare") else ()
    return any(value.kind == "call" and has_word("column", value.name) for value in values)


def _declared_types(variable: str, user: CodeDefinition) -> list[str]:
    """Return the types that the user, or else its file, declares for a variable or a field."""
    name = re.escape(variable.lstrip("_"))
    pattern = rf"\b([A-Z]\w*+)\?? ++[$_]?{name}\b|\b_?{name}[?!]?:? ++\*?(?:\w++\.)*+([A-Z]\w*+)"
    for text in (user.source, user.module.text) if name else ():
        lines = "\n".join(line for line in text.split("\n") if variable.lstrip("_") in line)
        if types := re.findall(pattern, lines):
            return list(dict.fromkeys(map("".join, types)))
    return []


def _is_exported_by(qualifier: str, definition: CodeDefinition, user: CodeDefinition) -> bool:
    """Return whether `rules` in `rules.is_open` may be the file or the package of a definition."""
    imported = user.module.imports.get(qualifier)
    path = definition.module.path
    names = (imported.name, stem_of(imported.path)) if imported else ()
    return stem_of(path) in names or posixpath.basename(posixpath.dirname(path)) in names


@lru_cache(_REMEMBERED_FILES)
def _enums_in(module: ParsedModule) -> list[re.Match[str]]:
    return list(_ENUM.finditer(blank_comments(module.path, module.text))) if _ENUM.search(module.text) else []


def _enum_members(use: SyntaxNode, receiver: SyntaxNode, module: ParsedModule) -> Iterator[Dependency]:
    """Yield the value of `Status.Paid`, or of Rails' `paid?`. Without one, its position counts."""
    for enum in _enums_in(module):
        is_meant = use.name.endswith("?") or receiver.name in re.findall(r"\w+", enum[1])
        member = re.search(rf"\b{re.escape(use.name.rstrip('?'))}\b(\s*+[=:(][^,;\n]*+)?", enum[2])
        if is_meant and member:
            value = re.sub(r"""[\s'"]""", "", member[1] or "") or len(re.findall(r"\w+", enum[2][: member.start()]))
            yield Dependency(
                use.name, value, (module.path, enum.string.count("\n", 0, enum.start(2) + member.start())), None
            )


def _getter_blocks(use: SyntaxNode, module: ParsedModule) -> Iterator[Dependency]:
    """Yield the text of a C# property such as `IsPaid { get { return State > 1; } }`, whose tree has no body."""
    pattern = rf"\b{re.escape(use.name)}\s*+\{{\s*+get\s*+(?:=>[^;]*+|\{{(?:[^{{}}]|\{{[^{{}}]*+\}})*+)"
    if module.grammar.name == "csharp" and re.search(pattern, module.text):
        text = blank_comments(module.path, module.text)
        for getter in re.finditer(pattern, text):
            place = module.path, text.count("\n", 0, getter.start())
            yield Dependency(use.name, "".join(getter[0].split()), place, None)
