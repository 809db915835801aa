"""Evaluates Python modules: constants, settings classes, imports and the arguments of calls."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cached_property, lru_cache

from msgspec import Struct

from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment
from archlint.source_code.settings.code_text import CodeText, statements_of
from archlint.source_code.settings.holders import merge_of, written_key
from archlint.source_code.settings.scripts import Script
from archlint.source_code.settings.values import ANY_KEY, Evaluated, Name, merged
from archlint.source_code.syntax.nodes import SyntaxNode

Arguments = Mapping[str, Evaluated] | None
"""A call's arguments by keyword or position, or None if they can't be parsed."""
_Functions = tuple[SyntaxNode, ...]

_MAX_MODULES = 60
_DJANGO = "django.conf.settings"
_SETTINGS_NAME = re.compile("setting|config", re.IGNORECASE)
_CHANGES_A_SESSION = re.compile(r"\.mount\(|\.(?:request|send) =")
_NOT_DEPLOYED = re.compile("dev|test|local|staging", re.IGNORECASE)


class Settings(Struct, frozen=True):
    """A settings class, an instance of it, or a function that returns one."""

    fields: Mapping[str, Evaluated]
    reads_variables: bool = False


@lru_cache(maxsize=256)
def _calls_in(tree: SyntaxNode) -> list[tuple[SyntaxNode, _Functions]]:
    """Return the calls and the unparsed code of a module in order, each with its enclosing functions."""
    calls = []
    waiting: list[tuple[SyntaxNode, _Functions]] = [(tree, ())]
    while waiting:
        node, functions = waiting.pop()
        if node.kind in ("call", "unparsed"):
            calls.append((node, functions))
        inner = (*functions, node) if node.kind == "function" and node.name else functions
        waiting += ((child, inner) for child in node.children)
    return sorted(calls, key=lambda pair: pair[0].start)


class Modules(ABC):
    """The modules of one application, each evaluated once for its variables."""

    def __init__(self, environment: Environment) -> None:
        self.environment = environment
        self._modules: dict[CodeText, Module] = {}
        self._files: dict[tuple[str, CodeText | None], CodeText | None] = {}

    @abstractmethod
    def file_of(self, dotted: str, importer: CodeText | None) -> CodeText | None:
        """Return the file that an import refers to, or None. Only a relative import has an `importer`."""

    @cached_property
    @abstractmethod
    def django_settings(self) -> Module | None: ...

    def of(self, text: CodeText) -> Module:
        """Return the evaluated module of a file."""
        if text not in self._modules:
            module = Module(text, self)
            self._modules[text] = module  # before it runs, because imports may be circular
            module.run(module.tree)
        return self._modules[text]

    def named(self, dotted: str, importer: CodeText | None = None) -> Module | None:
        """Return the evaluated module that an import refers to, or None if it is not found or too many were read."""
        key = dotted, importer if dotted.startswith(".") else None
        if key not in self._files:
            self._files[key] = self.file_of(*key)
        text = self._files[key]
        return (
            self.of(text) if text is not None and (text in self._modules or len(self._files) < _MAX_MODULES) else None
        )


class Module(Script):
    """One evaluated module. `is_open`: it may have unknown names. `attributes` has assignments such as `app.conf.x`."""

    def __init__(self, text: CodeText, modules: Modules) -> None:
        super().__init__(modules.environment, None)
        self.text = text
        self._modules = modules
        self.tree = statements_of(text, "py")
        self.is_open = text.text == UNKNOWN_TEXT
        self.attributes: dict[str, Evaluated] = {}
        self._imports: dict[str, tuple[str, str]] = {}

    def place(self, node: SyntaxNode) -> Origin:
        """Return the origin of a node. It covers the name of a keyword or variable, and is empty for other nodes."""
        return self.text.origin(node.start, node.start + (len(node.name) if node.kind in ("name", "text") else 0))

    def named(self, name: str) -> Evaluated:
        """Return the value of a name. An imported constant is evaluated only now, when it is used."""
        if name in self._imports and name.isupper():
            dotted, imported_name = self._imports[name]
            module = self._modules.named(dotted, self.text)
            return module.names.get(imported_name, Evaluated()) if module else Evaluated()
        return super().named(name)

    def member(self, owner: Name, name: str) -> Evaluated:
        """Evaluate `owner.name`, including the constants of settings modules and of Django's settings."""
        if name.isupper() and owner.dotted.endswith(("settings", "config", "constants")):
            is_django = owner.dotted == _DJANGO
            module = self._modules.django_settings if is_django else self._modules.named(owner.dotted)
            return module.names.get(name, Evaluated()) if module else Evaluated()
        return super().member(owner, name)

    def _of_member(self, node: SyntaxNode) -> Evaluated:
        """Evaluate `a.b`, including `self.b` and the fields of settings classes."""
        if _is_on_self(node):
            return self.of(assigned) if (assigned := self._instance_attributes.get(node.name)) else Evaluated()
        owner = self._as_settings(node.children[0])
        return owner.fields.get(node.name, Evaluated()) if owner else super()._of_member(node)

    @cached_property
    def _instance_attributes(self) -> dict[str, SyntaxNode | None]:
        """Return the expression assigned to each `self.x`: None if it is set twice or depends on a parameter."""
        expressions: dict[str, SyntaxNode | None] = {}
        parameters = {"self", *_parameters_in(self.tree)}
        for target, value in (node.children for node in self.tree.walk() if node.kind == "assign"):
            if _is_on_self(target):
                is_fixed = parameters.isdisjoint(inner.name for inner in value.walk() if inner.kind == "name")
                expressions[target.name] = value if is_fixed and target.name not in expressions else None
        return expressions

    def _of_call(self, node: SyntaxNode) -> Evaluated:
        """Evaluate a call, including the creation of a settings object or of a plain `requests.Session`."""
        # A session that isn't customised behaves like the `requests` module itself.
        if self.called(node) == "requests.Session" and not _CHANGES_A_SESSION.search(self.text.code):
            return Evaluated(Name("requests"))
        receiver, *arguments = node.children
        callee = SyntaxNode("name" if receiver.kind == "empty" else "member", node.name, (receiver,))
        settings = None if arguments else self._as_settings(callee)
        return Evaluated(settings) if settings else super()._of_call(node)

    def _as_settings(self, node: SyntaxNode) -> Settings | None:
        """Return the settings class or instance that an expression refers to, even in another module, or None."""
        target = self.of(node).value
        if isinstance(target, Settings):
            return target
        if not isinstance(target, Name):
            return None
        # An unresolved dotted name, such as `app.config.settings`, is looked up in the module that it comes from.
        parent, _, last_name = target.dotted.rpartition(".")
        if not _SETTINGS_NAME.search(last_name):
            return None
        module_name, imported_name = self._imports.get(_leftmost_name(node), (parent, last_name))
        if imported_name != last_name:  # `from app import config`, then `config.settings`
            module_name = f"{module_name.removesuffix('.')}.{imported_name}"
        module = self._modules.named(module_name, self.text)
        imported = module.names.get(last_name, Evaluated()).value if module else None
        return imported if isinstance(imported, Settings) else None

    def _settings_of_class(self, node: SyntaxNode) -> Settings:
        """Evaluate the fields of a settings class. Variables override the defaults of pydantic's `BaseSettings`."""
        listed_bases, body = node.children
        bases = [base for base in map(self._as_settings, listed_bases.children) if base]
        # Run the class body in a copy of the scope. The names that it binds are its fields.
        outer_names = self.names
        self.names = dict(self.names)
        self.run(body)
        own_fields = {name: value for name, value in self.names.items() if value is not outer_names.get(name)}
        self.names = outer_names
        if any(base.reads_variables for base in bases):
            return Settings({}, reads_variables=True)  # the prefix and the fields may be inherited
        if any(base.name.endswith("BaseSettings") for base in listed_bases.children):
            return Settings(self._pydantic_fields(node, own_fields), reads_variables=True)
        return Settings({name: value for base in reversed(bases) for name, value in base.fields.items()} | own_fields)

    def _pydantic_fields(self, node: SyntaxNode, defaults: Mapping[str, Evaluated]) -> dict[str, Evaluated]:
        """Return the fields of a `BaseSettings` class, or none if their variables' names are unknown."""
        bindings = (inner.children for inner in node.walk() if inner.kind in ("assign", "pair"))
        prefix = next((self.of(value).text for key, value in bindings if written_key(key) == "env_prefix"), "")
        if UNKNOWN_TEXT in prefix or any(inner.name.endswith("customise_sources") for inner in node.walk()):
            return {}
        names = [statement.children[0].name for statement in node.children[1].children if statement.kind == "assign"]
        return {
            name: self._pydantic_field(f"{prefix}{name}".upper(), defaults.get(name, Evaluated()), node)
            for name in names
        }

    def _pydantic_field(self, variable: str, default: Evaluated, node: SyntaxNode) -> Evaluated:
        """Return the value of a `BaseSettings` field: its environment variable, or else its default."""
        evaluated = self.variable(variable, default, node)
        # Point at the field's default rather than at its class.
        if variable not in self.environment.variables and default.origin is not None:
            return Evaluated(evaluated.value, self.environment.without(variable, default.origin))
        is_small_integer = evaluated.text.isdecimal() and len(evaluated.text) < 10
        return Evaluated(int(evaluated.text), evaluated.origin) if is_small_integer else evaluated

    def run_other(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        if statement.kind == "import":
            self._run_import(statement, is_certain=is_certain)
        elif statement.kind == "call":
            self._run_dict_update(statement, is_certain=is_certain)
        elif statement.kind == "class" and _SETTINGS_NAME.search(statement.name) and is_certain:
            self.names[statement.name] = Evaluated(self._settings_of_class(statement))
        elif statement.kind == "function" and _SETTINGS_NAME.search(statement.name):  # get_settings()
            for last in statement.children[1].children[-1:]:
                if last.kind == "exit" and (settings := self._as_settings(last.children[0])):
                    self.names[statement.name] = Evaluated(settings)

    def _run_import(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        source = statement.name
        for name, _, alias in (imported.name.partition(" as ") for imported in statement.children):
            if not source:
                top = name.partition(".")[0]
                self.names[alias or top] = Evaluated(Name(name if alias else top))
            elif name != "*":
                self.names[alias or name] = Evaluated(Name(f"{source.lstrip('.')}.{name}"))
                self._imports[alias or name] = source, name
            else:
                self._import_all(statement, is_certain=is_certain)

    def _import_all(self, statement: SyntaxNode, *, is_certain: bool) -> None:
        """Apply `import *`. A module that isn't read may have any name, and replace the values before it."""
        module = self._modules.named(statement.name, self.text)
        self.is_open |= module is None or module.is_open
        if module:
            imports = dict(module._imports)  # it may be this module
            self._bind_all(module.names, is_certain=is_certain)
            self._imports |= {name: source for name, source in imports.items() if is_certain or not name.isupper()}
        elif not self._is_optional(statement):
            self._bind_all({ANY_KEY: Evaluated()})

    def _is_optional(self, statement: SyntaxNode) -> bool:
        """Return whether an import is in a `try`, as that of a developer's file is, which a build doesn't have."""
        return any(node.kind == "try" and statement in node.children[0].walk() for node in self.tree.walk())

    def _bind_all(self, names: Mapping[str, Evaluated], *, is_certain: bool = True) -> None:
        """Bind names over the earlier ones. Imported modules, classes and functions keep their meaning."""
        kept = {name: old for name, old in self.names.items() if _is_import(name, old) and name not in names}
        bound = {
            name: new if is_certain or self.names.get(name) is new or _is_import(name, new) else Evaluated()
            for name, new in names.items()
        }
        self.names = merged([self.names, bound]) | kept
        replaced = [name for name in self._imports if name in names or (ANY_KEY in names and name not in kept)]
        for name in replaced:
            del self._imports[name]

    def assign(self, target: SyntaxNode, evaluated: Evaluated) -> None:
        """Record the value that is assigned to a name, an attribute or a key."""
        if target.kind == "name":
            self.names[target.name] = evaluated
            self._imports.pop(target.name, None)
        elif target.kind == "member":
            self.attributes[target.name] = evaluated
        elif target.kind == "index":
            owner, key = target.children
            # An unknown key may be any, as in `for key in extra: options[key] = extra[key]`.
            name = self.of(key).text
            if name != ANY_KEY:
                self._update(owner, {name: evaluated})
            elif _is_scope(owner) or isinstance(self.of(owner).value, dict):
                self._update(owner, {ANY_KEY: Evaluated()})

    def _run_dict_update(self, call: SyntaxNode, *, is_certain: bool) -> None:
        """Apply a call that may change a dict: `update`, `setdefault`, or a function that gets it and more."""
        receiver, *nodes = call.children
        merge = merge_of(call)
        if merge and merge.is_method and merge.is_in_place:
            self._update(receiver, self.merged_operands(nodes, merge), is_certain=is_certain)
        elif call.name == "setdefault":
            owner = self.of(receiver).value
            # Positional arguments are keyed by their index: "0", "1".
            arguments = self.arguments(nodes)
            if isinstance(owner, dict) and arguments and arguments.keys() == {"0", "1"}:
                is_absent = is_certain and ANY_KEY not in owner
                owner.setdefault(arguments["0"].text, arguments["1"] if is_absent else Evaluated())
        elif nodes[1:] and nodes[0].kind in ("name", "index") and isinstance(self.of(nodes[0]).value, dict):
            self._update(nodes[0], {ANY_KEY: Evaluated()})

    def _update(self, target: SyntaxNode, entries: dict[str, Evaluated], *, is_certain: bool = True) -> None:
        entries = entries if is_certain else dict.fromkeys(entries, Evaluated())
        owner = self.of(target).value
        if _is_scope(target):
            self._bind_all(entries)
        elif isinstance(owner, dict):
            owner |= merged([owner, entries])
        elif ANY_KEY in entries:
            self.assign(target, Evaluated())
        else:  # an object such as `app.conf`
            self.attributes |= entries

    def calls(self, names: tuple[str, ...]) -> Iterator[tuple[SyntaxNode, Arguments]]:
        """Yield each call of a function whose dotted name ends with one of `names`, with its evaluated arguments."""
        endings = tuple(f".{name}" for name in names)
        short_names = {name.rpartition(".")[2] for name in names}
        short_names |= {alias for alias, (_, imported_name) in self._imports.items() if imported_name in short_names}
        for node, functions in _calls_in(self.tree):
            if node.kind == "unparsed":
                if any(f"{name}(" in node.name for name in short_names):
                    yield node, None
            # Rule out most calls by name alone. `self.get()` and `request.get()` aren't a library's functions.
            elif node.name in short_names and _root_of_call(node) not in ("", "self", "request"):
                yield from self._call_if_named(node, functions, endings)

    def _call_if_named(
        self, call: SyntaxNode, functions: _Functions, endings: tuple[str, ...]
    ) -> list[tuple[SyntaxNode, Arguments]]:
        """Return a call and its evaluated arguments if its resolved name has one of the endings, or else nothing."""
        # Work on a copy of the module's scope, so that local names don't leak into it.
        module_scope = self.names, self._imports
        self.names = dict(self.names)
        self._imports = dict(self._imports)

        matches_globally = f".{self.called(call)}".endswith(endings)
        if matches_globally or _root_of_call(call) not in self.names:
            for function in functions:
                self._enter_function(function)
        matches_locally = f".{self.called(call)}".endswith(endings)
        matches = [(call, self._arguments_with_decorators(call, functions))] if matches_locally else []

        self.names, self._imports = module_scope
        return matches

    def _arguments_with_decorators(self, call: SyntaxNode, functions: _Functions) -> Arguments:
        """Return a call's arguments, plus those of enclosing decorators under keys like `@tenacity.retry.stop`."""
        arguments = self.arguments(call.children[1:])
        for decorator in (modifier for function in functions for modifier in function.children[2].children):
            if arguments is not None and decorator.kind == "call":
                options = self.arguments(decorator.children[1:]) or {}
                arguments |= {f"@{self.called(decorator)}.{key}": evaluated for key, evaluated in options.items()}
        return arguments

    def _enter_function(self, function: SyntaxNode) -> None:
        """Add a function's local names to the scope. Parameters and reassigned variables are unknown."""
        body = function.children[1]
        stored = Counter(name for node in body.walk() if node.kind in ("assign", "each") for name in _targets_of(node))
        self.names |= dict.fromkeys((*_parameters_in(function), *stored), Evaluated())
        self.run(body)
        self.names |= {name: Evaluated() for name, count in stored.items() if count > 1}

    def assigned(self, name: str, holders: tuple[str, ...]) -> list[Evaluated]:
        """Return the values assigned to a setting: by the module, or else in its production nodes of these kinds.

        Example: `app.config["POOL_SIZE"] = 5` in the function `create_app`, but not in `create_test_app`.
        """
        if evaluated := self.names.get(name) or self.attributes.get(name):
            return [evaluated]
        values = []
        for assignment in self._production_assignments(holders):
            target, value = assignment.children
            if written_key(target).endswith(name):
                values.append(self.of(value))
        return values or [Evaluated()]

    def _production_assignments(self, holders: tuple[str, ...]) -> Iterator[SyntaxNode]:
        """Yield the assignments directly in the nodes of these kinds, unless a node has a name such as `TestConfig`."""
        for node in self.tree.walk():
            if node.kind in holders and not _NOT_DEPLOYED.search(node.name):
                body = node.children[1]
                yield from (statement for statement in body.children if statement.kind == "assign")

    def keywords(self, name: str) -> Iterator[Evaluated]:
        """Yield the value of each keyword argument of this name in the module. Inside functions, it is unknown."""
        for call, functions in _calls_in(self.tree):
            for argument in call.children:
                if argument.kind == "pair" and argument.children[0].name == name:
                    yield Evaluated() if functions else self.of(argument)


def _is_import(name: str, evaluated: Evaluated) -> bool:
    return isinstance(evaluated.value, Name) and not name.isupper()


def _is_scope(node: SyntaxNode) -> bool:
    return node.kind == "call" and node.name in ("globals", "locals", "vars") and not node.children[1:]


def _is_on_self(node: SyntaxNode) -> bool:
    return node.kind == "member" and node.children[0].name == "self"


def _leftmost_name(node: SyntaxNode) -> str:
    """Return `a` for the expression `a.b.c`, or "" if it does not start with a name."""
    while node.kind == "member":
        node = node.children[0]
    return node.name if node.kind == "name" else ""


def _root_of_call(call: SyntaxNode) -> str:
    return call.name if call.children[0].kind == "empty" else _leftmost_name(call.children[0])


def _targets_of(node: SyntaxNode) -> list[str]:
    """Return the variables that an assignment, a loop or a parameter binds."""
    if node.kind in ("assign", "each"):
        return _targets_of(node.children[0])
    if node.kind in ("collection", "spread"):
        return [name for item in node.children for name in _targets_of(item)]
    return [node.name] if node.kind == "name" else []


def _parameters_in(tree: SyntaxNode) -> list[str]:
    return [name for node in tree.walk() if node.kind == "function" for name in _targets_of(node.children[0])]
