"""Evaluates Python modules: constants, settings classes, imports and calls. Calls of functions are not followed."""

from __future__ import annotations

import ast
import posixpath
import re
from collections.abc import Iterator, Mapping
from functools import cached_property, lru_cache

from archlint.importers.sources.applications.application import Application
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats.expressions import Evaluated, Evaluator, Name, parse
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import Origin
from archlint.records import dataclass

Function = ast.FunctionDef | ast.AsyncFunctionDef

_MAX_MODULES = 60
_DJANGO = "django.conf.settings"
_SETTINGS_NAME = re.compile("setting|config", re.IGNORECASE)
_CHANGES_A_SESSION = re.compile(r"\.mount\(|\.(?:request|send) =")
_NOT_DEPLOYED = re.compile("dev|test|local|staging", re.IGNORECASE)
_PREFIX = re.compile(r"env_prefix\W{1,4}'(\w{1,80})'")


@dataclass(frozen=True, slots=True)
class Settings:
    """A settings class, an instance of it, or a function that returns one."""

    fields: Mapping[str, Evaluated]
    reads_variables: bool = False


@lru_cache(maxsize=256)
def _parse_module(text: Text) -> ast.Module | None:
    """Return the syntax tree of a file, or None. It is cached, because workloads share files."""
    tree: ast.Module | None = parse(text.text) if text.is_known else None
    return tree


@lru_cache(maxsize=256)
def _calls_in(tree: ast.Module) -> list[tuple[ast.Call, tuple[Function, ...]]]:
    """Return all calls in a module in line order, each with its enclosing functions."""
    calls = []
    waiting: list[tuple[ast.AST, tuple[Function, ...]]] = [(tree, ())]
    while waiting:
        node, functions = waiting.pop()
        if isinstance(node, ast.Call):
            calls.append((node, functions))
        inner = (*functions, node) if isinstance(node, Function) else functions
        waiting += ((child, inner) for child in ast.iter_child_nodes(node))
    return sorted(calls, key=lambda pair: pair[0].lineno)


def module_file(code: Code | None, dotted: str, importer: Text | None, level: int) -> Text | None:
    """Return the file that an import refers to, or None. `level` counts the dots of a relative import in `importer`."""
    path = dotted.replace(".", "/")
    if code is None:
        return None
    if level and importer is not None:
        folder = posixpath.join(posixpath.dirname(importer.name), *[".."] * (level - 1), path)
        candidates = [code.files.at("", f"{folder}{end}") for end in (".py", "/__init__.py")]
    else:
        tops = (posixpath.join(code.folder, top) for top in ("", "src", "app"))
        candidates = [code.files.at(top, f"{path}{end}") for top in tops for end in (".py", "/__init__.py")]
        if "." in dotted and not any(candidates):
            candidates += code.ending(f"{path}.py", f"{path}/__init__.py")
    return next(filter(None, candidates), None)


class Modules:
    """The modules of one application, each evaluated once for its variables."""

    def __init__(self, application: Application) -> None:
        self.application = application
        self._modules: dict[Text, Module] = {}
        self._files: dict[tuple[str, Text | None, int], Text | None] = {}

    def of(self, text: Text) -> Module:
        """Return the evaluated module of a file."""
        if text not in self._modules:
            module = Module(text, self)
            self._modules[text] = module  # before it runs, because imports may be circular
            module.run(module.tree.body if module.tree else [], is_certain=True)
        return self._modules[text]

    def named(self, dotted: str, importer: Text | None = None, level: int = 0) -> Module | None:
        """Return the evaluated module that an import refers to, or None if it is not found or too many were read."""
        key = dotted, importer if level else None, level
        if key not in self._files:
            self._files[key] = module_file(self.application.code, *key)
        text = self._files[key]
        return (
            self.of(text) if text is not None and (text in self._modules or len(self._files) < _MAX_MODULES) else None
        )

    @cached_property
    def django_settings(self) -> Module | None:
        """Return the module that `DJANGO_SETTINGS_MODULE` names, in the environment or else in the entry points."""
        name = self.application.environment.variables.get("DJANGO_SETTINGS_MODULE")
        if name is not None:
            return self.named(name.text)
        code = self.application.code
        texts = code.ending("wsgi.py", "asgi.py", "manage.py") if code else []
        names = []
        for text in texts:
            for _, arguments in self.of(text).calls(("environ.setdefault",)):
                # Positional arguments are keyed by their index.
                if arguments and "1" in arguments and arguments["0"].text == "DJANGO_SETTINGS_MODULE":
                    names.append(arguments["1"].text)
        return self.named(names[0]) if len(set(names)) == 1 else None


class Module(Evaluator):
    """One evaluated module. `is_open`: it may have unknown names. `attributes` has assignments such as `app.conf.x`."""

    def __init__(self, text: Text, modules: Modules) -> None:
        super().__init__(modules.application.environment, None)
        self.text = text
        self._modules = modules
        self.tree: ast.Module | None = _parse_module(text)
        self.is_open = self.tree is None
        self.attributes: dict[str, Evaluated] = {}
        self._imports: dict[str, tuple[str, int, str]] = {}

    @cached_property
    def _line_offsets(self) -> list[int]:
        starts = [0]
        for line in self.text.text.split("\n"):
            starts.append(starts[-1] + len(line) + 1)
        return starts

    def place(self, node: ast.AST) -> Origin:
        """Return the origin of a node in this module's file."""
        line_count = len(self._line_offsets) - 1
        line = min(getattr(node, "lineno", 1), line_count)
        line_start = self._line_offsets[line - 1]
        line_end = self._line_offsets[line] - 1
        start = min(line_start + getattr(node, "col_offset", 0), line_end)
        # The origin covers the name of a keyword or variable, and is empty for any other node.
        name = getattr(node, "arg", None) or getattr(node, "id", "")
        return self.text.origin(start, start + len(name))

    def named(self, name: str) -> Evaluated:
        """Return the value of a name. An imported constant is evaluated only now, when it is used."""
        if name in self._imports and name.isupper():
            dotted, level, imported_name = self._imports[name]
            module = self._modules.named(dotted, self.text, level)
            return module.names.get(imported_name, Evaluated()) if module else Evaluated()
        return super().named(name)

    def _attribute(self, node: ast.Attribute) -> Evaluated:
        """Evaluate `a.b`, including `self.b` and the fields of settings classes."""
        if isinstance(node.value, ast.Name) and node.value.id == "self":
            return self.of(assigned) if (assigned := self._instance_attributes.get(node.attr)) else Evaluated()
        owner = self._as_settings(node.value)
        return owner.fields.get(node.attr, Evaluated()) if owner else super()._attribute(node)

    @cached_property
    def _instance_attributes(self) -> dict[str, ast.expr | None]:
        """Return the expression assigned to each `self.x`: None if it is set twice or depends on a parameter."""
        nodes = list(ast.walk(self.tree or ast.Pass()))
        expressions = dict[str, ast.expr | None]()
        arguments = {node.arg for node in nodes if isinstance(node, ast.arg)}
        for node in (node for node in nodes if isinstance(node, ast.Assign)):
            owner, _, name = ast.unparse(node.targets[0]).partition(".")
            if owner == "self":
                is_fixed = arguments.isdisjoint(
                    inner.id for inner in ast.walk(node.value) if isinstance(inner, ast.Name)
                )
                expressions[name] = node.value if is_fixed and name not in expressions else None
        return expressions

    def _call(self, node: ast.Call) -> Evaluated:
        """Evaluate a call, including the creation of a settings object or of a plain `requests.Session`."""
        # A session that isn't customised behaves like the `requests` module itself.
        if self.called(node) == "requests.Session" and not _CHANGES_A_SESSION.search(self.text.code):
            return Evaluated(Name("requests"))
        settings = None if node.args or node.keywords else self._as_settings(node.func)
        return Evaluated(settings) if settings else super()._call(node)

    def _as_settings(self, node: ast.expr) -> Settings | None:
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
        absolute_import = (parent, 0, last_name)
        module_name, leading_dots, imported_name = self._imports.get(self._leftmost_name(node), absolute_import)
        if imported_name != last_name:  # `from app import config`, then `config.settings`
            module_name = f"{module_name}.{imported_name}".lstrip(".")
        module = self._modules.named(module_name, self.text, leading_dots)
        imported = module.names.get(last_name, Evaluated()).value if module else None
        return imported if isinstance(imported, Settings) else None

    def _evaluate_settings_class(self, node: ast.ClassDef) -> Evaluated:
        """Evaluate the fields of a settings class. Variables override the defaults of pydantic's `BaseSettings`."""
        bases = [self._as_settings(base) for base in node.bases]
        # Run the class body in a copy of the scope. The names that it binds are its fields.
        outer_names = self.names
        self.names = dict(self.names)
        self.run(node.body, is_certain=True)
        own_fields = {
            name: evaluated for name, evaluated in self.names.items() if evaluated is not outer_names.get(name)
        }
        self.names = outer_names
        fields = {
            name: evaluated for base in reversed(bases) if base for name, evaluated in base.fields.items()
        } | own_fields
        if any(base and base.reads_variables for base in bases):
            return Evaluated(Settings({}, reads_variables=True))  # the prefix and the fields may be inherited
        if not any(ast.unparse(base).endswith("BaseSettings") for base in node.bases):
            return Evaluated(Settings(fields))
        return Evaluated(Settings(self._pydantic_fields(node, own_fields), reads_variables=True))

    def _pydantic_fields(self, node: ast.ClassDef, defaults: Mapping[str, Evaluated]) -> dict[str, Evaluated]:
        """Return the annotated fields of a `BaseSettings` class, or none if their variables' names are unknown."""
        source = ast.unparse(node)
        prefix_match = _PREFIX.search(source)
        prefix = prefix_match[1] if prefix_match else ""
        has_unknown_prefix = not prefix and "env_prefix" in source
        if has_unknown_prefix or "customise_sources" in source:
            return {}
        names = [ast.unparse(item.target) for item in node.body if isinstance(item, ast.AnnAssign)]
        return {
            name: self._pydantic_field(f"{prefix}{name}".upper(), defaults.get(name, Evaluated()), node)
            for name in names
        }

    def _pydantic_field(self, variable: str, default: Evaluated, node: ast.AST) -> Evaluated:
        """Return the value of a `BaseSettings` field: its environment variable, or else its default."""
        evaluated = self._variable(variable, default, node)
        # Point at the field's default rather than at its class.
        if variable not in self.environment.variables and default.origin is not None:
            return Evaluated(evaluated.value, self.environment.without(variable, default.origin))
        is_small_integer = evaluated.text.isdecimal() and len(evaluated.text) < 10
        return Evaluated(int(evaluated.text), evaluated.origin) if is_small_integer else evaluated

    def member(self, owner: Name, name: str) -> Evaluated:
        """Evaluate `owner.name`, including the constants of settings modules and of Django's settings."""
        if name.isupper() and owner.dotted.endswith(("settings", "config", "constants")):
            is_django = owner.dotted == _DJANGO
            module = self._modules.django_settings if is_django else self._modules.named(owner.dotted)
            return module.names.get(name, Evaluated()) if module else Evaluated()
        return super().member(owner, name)

    def run(self, statements: list[ast.stmt], *, is_certain: bool) -> None:
        """Evaluate statements, and record the names that they set.

        Without `is_certain`, assigned values are unknown.
        """
        for statement in statements:
            if isinstance(statement, ast.Import | ast.ImportFrom):
                self._run_import(statement)
            elif isinstance(statement, ast.Assign | ast.AnnAssign | ast.AugAssign) and statement.value is not None:
                self._run_assignment(statement, statement.value, is_certain=is_certain)
            elif isinstance(statement, ast.ClassDef) and _SETTINGS_NAME.search(statement.name) and is_certain:
                self.names[statement.name] = self._evaluate_settings_class(statement)
            elif isinstance(statement, ast.FunctionDef) and _SETTINGS_NAME.search(statement.name):  # get_settings()
                self._record_settings_factory(statement)
            elif isinstance(statement, ast.If):
                branch, is_decided = self._branch_taken(statement)
                self.run(branch, is_certain=is_certain and is_decided)
            elif isinstance(statement, ast.Try | ast.With | ast.For | ast.While):
                self._run_block(statement, is_certain=is_certain)
            elif isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Call):
                self._run_dict_update(statement.value, is_certain=is_certain)

    def _run_assignment(
        self, statement: ast.Assign | ast.AnnAssign | ast.AugAssign, value: ast.expr, *, is_certain: bool
    ) -> None:
        """Record the value for each target. It is unknown after `+=`, or if the statement may not run."""
        is_known = is_certain and not isinstance(statement, ast.AugAssign)
        evaluated = self.of(value) if is_known else Evaluated()
        targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
        for target in targets:
            self._record_assignment(target, Evaluated(evaluated.value, evaluated.origin or self.place(target)))

    def _record_settings_factory(self, function: ast.FunctionDef) -> None:
        """If a function ends by returning a settings object, bind the function's name to those settings."""
        last = function.body[-1]
        if isinstance(last, ast.Return) and last.value and (settings := self._as_settings(last.value)):
            self.names[function.name] = Evaluated(settings)

    def _branch_taken(self, statement: ast.If) -> tuple[list[ast.stmt], bool]:
        """Return the statements that an `if` runs, and whether its condition is known. If not, both branches count."""
        holds = self.of(statement.test).truth
        if holds is None:
            return [*statement.body, *statement.orelse], False
        return (statement.body if holds else statement.orelse), True

    def _run_block(self, statement: ast.Try | ast.With | ast.For | ast.While, *, is_certain: bool) -> None:
        """Bind the names of `with ... as name`, and run the body. What a loop assigns is unknown."""
        if isinstance(statement, ast.With):
            for item in statement.items:
                if isinstance(item.optional_vars, ast.Name):
                    evaluated = self.of(item.context_expr) if is_certain else Evaluated()
                    self._record_assignment(item.optional_vars, evaluated)
        is_loop = isinstance(statement, ast.For | ast.While)
        self.run(statement.body, is_certain=is_certain and not is_loop)

    def _run_import(self, statement: ast.Import | ast.ImportFrom) -> None:
        """Bind an import's names. After `import *` from an unread module, any name may exist (`is_open`)."""
        for alias in statement.names:
            if isinstance(statement, ast.Import):
                top = alias.name.partition(".")[0]
                self.names[alias.asname or top] = Evaluated(Name(alias.name if alias.asname else top))
            elif alias.name != "*":
                self.names[alias.asname or alias.name] = Evaluated(Name(f"{statement.module}.{alias.name}"))
                self._imports[alias.asname or alias.name] = statement.module or "", statement.level, alias.name
            elif module := self._modules.named(statement.module or "", self.text, statement.level):
                self.names |= module.names
                self._imports |= module._imports
                self.is_open |= module.is_open
            else:
                self.is_open = True

    def _record_assignment(self, target: ast.expr, evaluated: Evaluated) -> None:
        """Record the value that is assigned to a name, an attribute or a key."""
        if isinstance(target, ast.Name):
            self.names[target.id] = evaluated
            self._imports.pop(target.id, None)
        elif isinstance(target, ast.Attribute):
            self.attributes[target.attr] = evaluated
        elif isinstance(target, ast.Subscript):
            owner = self.of(target.value).value
            key = self.of(target.slice).text
            (owner if isinstance(owner, dict) else self.attributes)[key] = evaluated

    def _run_dict_update(self, call: ast.Call, *, is_certain: bool) -> None:
        """Apply a call of `update` or `setdefault`. An update with something unknown makes the whole target unknown."""
        if not isinstance(call.func, ast.Attribute) or call.func.attr not in ("update", "setdefault"):
            return
        owner = self.of(call.func.value).value
        # Positional arguments are keyed by their index: "0", "1".
        arguments = self.arguments(call)
        if call.func.attr == "setdefault":
            if isinstance(owner, dict) and arguments and arguments.keys() == {"0", "1"}:
                owner.setdefault(arguments["0"].text, arguments["1"] if is_certain else Evaluated())
            return
        new_entries = (arguments or {}).pop("0", Evaluated({})).value
        if arguments is None or not isinstance(new_entries, dict):
            self._record_assignment(call.func.value, Evaluated())
            return
        # Updates of an object other than a known dict, such as `app.conf`, are kept as attributes.
        target = owner if isinstance(owner, dict) else self.attributes
        for key, evaluated in (arguments | new_entries).items():
            target[key] = evaluated if is_certain else Evaluated()

    def calls(self, names: tuple[str, ...]) -> Iterator[tuple[ast.Call, Mapping[str, Evaluated] | None]]:
        """Yield each call of a function whose dotted name ends with one of `names`, with its evaluated arguments."""
        endings = tuple(f".{name}" for name in names)
        short_names = {name.rpartition(".")[2] for name in names}
        short_names |= {alias for alias, (*_, imported_name) in self._imports.items() if imported_name in short_names}
        if self.tree:
            for node, enclosing_functions in _calls_in(self.tree):
                function = node.func
                short_name = function.attr if isinstance(function, ast.Attribute) else getattr(function, "id", "")
                # Rule out most calls by name alone. `self.get()` and `request.get()` aren't a library's functions.
                if short_name not in short_names or self._leftmost_name(function) in ("", "self", "request"):
                    continue
                if matching_call := self._evaluate_if_named(node, enclosing_functions, endings):
                    yield matching_call

    def _evaluate_if_named(
        self, node: ast.Call, enclosing_functions: tuple[Function, ...], endings: tuple[str, ...]
    ) -> tuple[ast.Call, Mapping[str, Evaluated] | None] | None:
        """Return a call and its evaluated arguments if its resolved name has one of the endings, or else None."""
        # Work on a copy of the module's scope, so that local names don't leak into it.
        module_scope = self.names, self._imports
        self.names = dict(self.names)
        self._imports = dict(self._imports)

        matches_globally = f".{self.called(node)}".endswith(endings)
        is_unrelated_global = not matches_globally and self._leftmost_name(node.func) in self.names
        if not is_unrelated_global:
            for function in enclosing_functions:
                self._enter_function(function)
        matches_locally = f".{self.called(node)}".endswith(endings)
        arguments = self._arguments_with_decorators(node, enclosing_functions) if matches_locally else None

        self.names, self._imports = module_scope
        return (node, arguments) if matches_locally else None

    def _arguments_with_decorators(
        self, node: ast.Call, functions: tuple[Function, ...]
    ) -> dict[str, Evaluated] | None:
        """Return a call's arguments, plus those of enclosing decorators under keys like `@tenacity.retry.stop`."""
        arguments = self.arguments(node)
        for decorator in (expression for function in functions for expression in function.decorator_list):
            if arguments is not None and isinstance(decorator, ast.Call):
                name = self.called(decorator)
                arguments |= {
                    f"@{name}.{key}": evaluated for key, evaluated in (self.arguments(decorator) or {}).items()
                }
        return arguments

    def assigned(self, name: str) -> list[Evaluated]:
        """Return the values assigned to a setting: by the module, or else in its functions and production classes."""
        if evaluated := self.names.get(name) or self.attributes.get(name):
            return [evaluated]
        code = self._modules.application.code
        # Classes only count if the code loads its configuration from an object.
        kinds = ast.ClassDef | Function if code and code.having(("from_object(",)) else Function
        values = []
        for block in ast.walk(self.tree or ast.Pass()):
            if not isinstance(block, kinds) or _NOT_DEPLOYED.search(block.name):
                continue
            for statement in block.body:
                if not isinstance(statement, ast.Assign):
                    continue
                target = ast.unparse(statement.targets[0])  # `NAME`, `config.NAME` or `config['NAME']`
                if target.rstrip("']").endswith(name):
                    values.append(self.of(statement.value))
        return values or [Evaluated()]

    def keywords(self, name: str) -> Iterator[Evaluated]:
        """Yield the value of each keyword argument of this name in the module. Inside functions, it is unknown."""
        if self.tree:
            for node, functions in _calls_in(self.tree):
                yield from (
                    Evaluated() if functions else self.of(keyword.value)
                    for keyword in node.keywords
                    if keyword.arg == name
                )

    @staticmethod
    def _leftmost_name(node: ast.AST) -> str:
        """Return `a` for the expression `a.b.c`, or "" if it does not start with a name."""
        while isinstance(node, ast.Attribute):
            node = node.value
        return getattr(node, "id", "")

    def _enter_function(self, function: Function) -> None:
        """Add a function's local names to the scope. Parameters and reassigned variables are unknown."""
        inner = list(ast.walk(function))
        self.names |= {node.arg: Evaluated() for node in inner if isinstance(node, ast.arg)}
        stored = [node.id for node in inner if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
        self.names |= dict.fromkeys(stored, Evaluated())
        self.run(function.body, is_certain=True)
        self.names |= {name: Evaluated() for name in stored if stored.count(name) > 1}
