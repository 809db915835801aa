"""Traces a definition: resolves its variables and constants, and follows its calls into helpers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from msgspec import Struct

from archlint.source_code.budget import TRACE_STEPS, limited_to
from archlint.source_code.merges import merge_named
from archlint.source_code.syntax.codebase import Codebase, NameUse
from archlint.source_code.syntax.exports import ImportedName, exports_in
from archlint.source_code.syntax.members import schema_fields
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import EMPTY, YIELD, SyntaxNode, UnverifiableError
from archlint.source_code.tracing.calls import is_call_named, is_getter, is_logging, is_retry
from archlint.source_code.tracing.conditions import ALWAYS, NEVER
from archlint.source_code.tracing.control_flow import ControlFlow
from archlint.source_code.tracing.memory import CallFrame, is_initial_state
from archlint.source_code.tracing.parameters import matched_arguments, names_in_base, parameter_name
from archlint.source_code.tracing.simplifying import operands_of, simplified, template
from archlint.source_code.tracing.spreads import merge_of
from archlint.source_code.tracing.terms import NOTHING, NULL, SELF, SETUP, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named

_MAX_CALL_DEPTH = 8
_SHORT_HELPER = 12
_PER_INSTANCE = ("new", "constant", "text", "collection")
_OPTIONS = ("collection", "pair")
_COMPARISONS = ("<", "<=", ">", ">=", "==")


class Closure(Struct, frozen=True):
    node: SyntaxNode
    frame: CallFrame


def trace_of(
    entry: CodeDefinition,
    codebase: Codebase,
    visible: frozenset[str],
    base_parameters: Sequence[str] = (),
    only: frozenset[str] | None = None,
) -> CodeTrace:
    """Trace a definition into the helpers of its own file and of the `visible` ones. Raises UnverifiableError.

    A renamed parameter keeps the name that it has in `base_parameters`, so that two revisions can be compared.
    With `only`, a long helper is skipped unless it has one of those names.
    """
    try:
        return Tracer(entry, codebase, visible, only).run(base_parameters)
    except RecursionError:
        raise UnverifiableError from None


class Tracer(ControlFlow):
    def __init__(
        self, entry: CodeDefinition, codebase: Codebase, visible: frozenset[str], only: frozenset[str] | None
    ) -> None:
        super().__init__(CodeTrace(entry, codebase))
        self._codebase = codebase
        self._visible = visible
        self._only = only
        self._closures: dict[Term, Closure] = {}
        self._called: set[SyntaxNode] = set()
        self._stack: list[SyntaxNode] = []
        self._globals: dict[CodeDefinition, Term | None] = {}
        self._constructed: set[Term] = set()

    def run(self, base_parameters: Sequence[str]) -> CodeTrace:
        with limited_to(TRACE_STEPS):
            return self._follow_entry(base_parameters)

    def _follow_entry(self, base_parameters: Sequence[str]) -> CodeTrace:
        entry = self.trace.entry
        if entry.is_function:
            if not entry.is_constructor:
                self._construct(entry.module, entry.owner, SELF)
            parameters = entry.node.children[0].children
            self.trace.parameters = names_in_base(list(map(parameter_name, parameters)), base_parameters)
            result = self._invoke(Closure(entry.node, self.frame), self._inputs(parameters, self.trace.parameters))
        else:
            result = self._define(entry)
        self.memory.path = ALWAYS
        if entry.name:
            self.trace.result = self.term("pair", entry.node, Term("text", entry.name), result)
            self.memory.add_step(self.trace.result)
        # Functions that are only returned or exported, such as the methods of an object literal.
        for closure in list(self._closures.values()):
            if closure.node not in self._called and closure.frame.definition is entry:
                self.memory.path = ALWAYS
                parameters = closure.node.children[0].children
                self._invoke(closure, self._inputs(parameters, list(map(str, range(len(parameters))))))
        self.trace.indirections += len(self._closures)
        return self.trace

    def _inputs(self, parameters: Sequence[SyntaxNode], names: Sequence[str]) -> list[Term]:
        inputs = []
        for parameter, name in zip(parameters, names, strict=True):
            default = parameter.children[1:] if parameter.kind == "assign" else ()
            inputs.append(self.term("input", parameter, *map(self.visit, default), name=name))
        return inputs

    # Names

    def _use(self, receiver: Term, name: str) -> NameUse:
        definition = self.frame.definition
        is_own = receiver is self.frame.instance
        qualifier = "self" if is_own else receiver.name or receiver.kind
        return NameUse(definition.module.path, definition.owner, "" if receiver is NOTHING else qualifier, name)

    def _definitions(self, receiver: Term, name: str) -> Sequence[CodeDefinition]:
        definitions = self._codebase.resolve(self._use(receiver, name), self._visible)
        return [found for found in definitions if not found.is_rejected]

    def _imported_name(self, name: str) -> str:
        imported = self.frame.definition.module.imports.get(name)
        return imported.name if imported else name

    def _visit_name(self, node: SyntaxNode) -> Term:
        if node.name in self.frame.variables:
            return self._used(self.memory.value_of(self.frame.variables[node.name]), node)
        if is_named("self", node.name):
            return self.frame.instance
        return self._used(self._look_up(NOTHING, node.name, node), node)

    def _used(self, value: Term, node: SyntaxNode) -> Term:
        self.trace.uses[value].append(self.place(node))
        return value

    def _visit_member(self, node: SyntaxNode) -> Term:
        return self._used(self._look_up(self.visit(node.children[0]), node.name, node), node)

    def _visit_index(self, node: SyntaxNode) -> Term:
        owner, key = map(self.visit, node.children)
        if key.kind in ("text", "number"):
            return self.memory.member(owner, key.name, self.place(node))
        return self.term("index", node, owner, key)

    def _look_up(self, receiver: Term, name: str, node: SyntaxNode) -> Term:
        """Return the value of a member, or of a name that is no local variable."""
        owner = self.frame.instance if receiver is NOTHING and self.frame.has_trait("implicit-self") else receiver
        if name == "class" and receiver is self.frame.instance:
            return receiver
        if self.memory.is_stored(owner, name):
            return self.memory.member(owner, name, self.place(node))
        definitions = self._definitions(receiver, name)
        if definitions and (value := self._value_of(definitions, receiver, node)):
            return value
        if receiver is NOTHING:
            value = self.term("name", node, name=name)
        else:
            value = self.memory.member(receiver, name, self.place(node))
        if value.kind in ("name", "member"):
            self.trace.unresolved.setdefault(value, self._use(receiver, name))
        if node is self.statement and self.frame.has_trait("bare-calls") and receiver is NOTHING:
            self.memory.add_call(self.term("call", node, NOTHING, name=name), is_statement=True)
        return value

    def _value_of(self, definitions: Sequence[CodeDefinition], receiver: Term, node: SyntaxNode) -> Term | None:
        """Return the value of a constant, a field, a property or a function, or None if it isn't known."""
        definition = definitions[-1]
        if definition.is_constructor:
            return None
        if schema_fields(definition):  # `references/` compares the fields that a check uses
            return None
        if not definition.is_function:
            value = self._global(definition)
            # A record or a settings object has its own values. Its class only has their types or defaults.
            return None if value and receiver.kind == "new" and value.kind in _PER_INSTANCE else value
        closure = self._closure_of(definition, receiver)
        modifiers = closure.node.children[2].children
        is_property = any("property" in modifier.name for modifier in modifiers)
        if is_property or self.frame.has_trait("bare-calls"):
            return self._call_helper(closure, [], node) if self._can_invoke(closure) else None
        function = self.term("function", node)
        self._closures[function] = closure
        return function

    def _global(self, definition: CodeDefinition) -> Term | None:
        """Return the value of a variable outside any function, after the top-level statements that change it."""
        if definition not in self._globals:
            self._globals[definition] = None  # it may refer to itself
            with self._during_setup(CallFrame(definition)):
                value = self._define(definition)
                writes = self.frame.variables[definition.name] = [(ALWAYS, value)]
                for statement in _statements_changing(definition):
                    self.trace.followed.add(statement)
                    self.visit(statement.node)
                is_variable = is_initial_state(value) and not definition.name[:1].isupper()
                self._globals[definition] = None if is_variable else self.memory.value_of(writes)
        return self._globals[definition]

    def _define(self, definition: CodeDefinition) -> Term:
        self.trace.followed.add(definition)
        if not definition.name:
            return self.visit(definition.node)
        value = self._after_later_imports(definition, self.visit(definition.node.children[-1]))
        self.trace.variables[value].append((definition.name, self.place(definition.node)))
        return value

    def _after_later_imports(self, constant: CodeDefinition, value: Term) -> Term:
        """Return a constant's value after each `from overrides import *` below it, which may replace it."""
        module = constant.module
        if constant.owner or not constant.name.isupper() or "import *" not in module.text:
            return value
        for line, source in exports_in(module.text).whole.items():
            if line > constant.last_line:
                value = self._after_import(constant, value, source, (module.path, line))
        return value

    def _after_import(self, constant: CodeDefinition, value: Term, source: ImportedName, place: CodeLine) -> Term:
        paths = self._codebase.paths_of(constant.module, source)
        if definitions := self._codebase.imports.imported(constant.module, source._replace(name=constant.name)):
            override = self._global(definitions[-1]) or value
            is_conditional = constant.module.text.split("\n")[place[1]][:1].isspace()
            test = Term("name", source.path, place=place)
            return self.memory.choice(self.trace.truth(test) if is_conditional else ALWAYS, override, value)
        if paths and constant.name not in self._codebase.read(paths[0]):
            return value
        unknown = Term("member", constant.name, [Term("name", source.path)], place)
        if value.kind == "collection":
            return self.memory.merged([value, unknown], value.place)
        return self.memory.choice(self.trace.truth(unknown), unknown, value) if value.kind != "text" else value

    def _construct(self, module: ParsedModule, owner: str, instance: Term) -> None:
        """Follow the constructors of the class `owner`, once for each instance."""
        if not owner or instance in self._constructed:
            return
        self._constructed.add(instance)
        for constructor in (found for found in module.constructors_of(owner) if not found.is_rejected):
            closure = Closure(constructor.node, CallFrame(constructor, instance))
            # A factory creates an instance, but doesn't run on one that exists.
            if not self._can_invoke(closure) or (instance is not SELF and not constructor.owner):
                continue
            parameters = constructor.node.children[0].children
            with self._during_setup(closure.frame, (SETUP,) if instance is SELF else instance.scopes):
                inputs = instance.arguments or self._inputs(parameters, list(map(parameter_name, parameters)))
                result = self._invoke(closure, inputs)
                self.memory.adopt(instance, NOTHING if constructor.owner else result)

    @contextmanager
    def _during_setup(self, frame: CallFrame, scopes: tuple[Term, ...] = (SETUP,)) -> Iterator[None]:
        saved = self.frame, self.memory.path, self.memory.scopes
        self.frame = frame
        self.memory.path = ALWAYS if SETUP in scopes else self.memory.path
        self.memory.scopes = scopes
        yield
        self.frame, self.memory.path, self.memory.scopes = saved

    # Values and assignments

    def _visit_template(self, node: SyntaxNode) -> Term:
        return template(list(map(self.visit, node.children)), self.place(node))

    def _visit_collection(self, node: SyntaxNode) -> Term:
        return self.term("collection", node, *self.memory.items(map(self.visit, node.children)))

    def _visit_await(self, node: SyntaxNode) -> Term:
        value = self.visit(node.children[0])
        while value.kind == "pending":
            (value,) = value.parts
        self.trace.awaited.add(value)
        return value

    def _visit_operation(self, node: SyntaxNode) -> Term:
        return self._operate(node, self.visit(node.children[0]), node.children[1:])

    def _operate(self, node: SyntaxNode, first: Term, others: Sequence[SyntaxNode]) -> Term:
        if node.name in ("and", "or"):
            for other in others:
                first = self.short_circuit(node.name, first, other)
            return first
        operands = [first, *map(self.visit, others)]
        if node.name in ("|", "+") and any(map(_may_be_literal, operands)):
            # PHP's `+` keeps the entries on its left.
            return self.memory.merged(operands[:: -1 if node.name == "+" else 1], self.place(node))
        value = simplified(self.term("operation", node, *operands, name=node.name))
        if node.name in _COMPARISONS:
            self.trace.comparisons.append(Step(value, NOTHING, self.memory.path, len(self.trace.steps)))
        return value

    def _visit_assign(self, node: SyntaxNode) -> Term:
        target, source = node.children
        if node.name == "or" and target.kind == "member" and target.children[0].name in ("self", "this"):
            stored = self.memory.is_stored(self.frame.instance, target.name)
            value = self.visit(target if stored else source)  # `@client ||= ...` only memoises
            self.trace.memoised.add(value)
        elif node.name:
            value = self._operate(node, self.visit(target), [source])
        else:
            value = self.term("collection", node) if source is EMPTY else self.visit(source)
            is_bare_call = source.kind == "name" and source.name.islower() and source.name not in self.frame.variables
            if is_bare_call and value in self.trace.unresolved and self.frame.has_trait("bare-calls"):
                self.memory.elide(self.term("call", source, NOTHING, name=source.name), value, is_statement=False)
        self.bind(target, value, is_new=node.kind == "declare")
        return value

    _visit_declare = _visit_assign

    def bind(self, target: SyntaxNode, value: Term, *, is_new: bool = True) -> None:
        if target.kind == "name":
            self._bind_name(target, value, is_new=is_new)
        elif target.kind in ("member", "index", "call"):  # Ruby's members are calls
            key = self.visit(target.children[1]) if target.kind == "index" else Term("text", target.name)
            self.memory.store(self.visit(target.children[0]), key, value, self.place(target))
        elif target.kind == "collection":
            for position, item in enumerate(target.children):
                self._bind_item(item, str(position), value, is_new=is_new)
        elif target.kind in ("spread", "assign", "opaque") and target.children:
            self.bind(target.children[0], value, is_new=is_new)

    def _bind_item(self, item: SyntaxNode, position: str, owner: Term, *, is_new: bool) -> None:
        """Bind one item of a destructuring pattern."""
        target, default = item.children if item.kind == "assign" else (item, EMPTY)
        key = position
        if target.kind == "pair":
            key = target.children[0].name
            target = target.children[1]
        value = owner if target.kind == "spread" else self.memory.member(owner, key, self.place(item))
        is_literal = owner.kind == "collection" and all(part.kind == "pair" for part in owner.parts)
        if is_literal and value.receiver is owner and owner.identity not in self.trace.changes:
            value = NULL  # the literal doesn't have it
        self.bind(target, value if default is EMPTY else self.short_circuit("or", value, default), is_new=is_new)

    def _bind_name(self, target: SyntaxNode, value: Term, *, is_new: bool) -> None:
        variables = self.frame.variables
        if value is not NULL:
            self.trace.variables[value].append((target.name, self.place(target)))
        if not is_new and target.name in variables:
            variables[target.name].append((self.memory.path, value))
        elif not is_new and self.frame.has_trait("implicit-self") and self.frame.has_trait("block-scope"):
            self.memory.store(self.frame.instance, Term("text", target.name), value, self.place(target))
        else:
            variables[target.name] = [(ALWAYS if is_new else self.memory.path, value)]

    # Calls

    def _visit_function(self, node: SyntaxNode) -> Term:
        function = self.term("function", node)
        frame = CallFrame(self.frame.definition, self.frame.instance, self.frame)
        frame.exits = self.frame.exits
        self._closures[function] = Closure(node, frame)
        if node.name:
            self.frame.variables[node.name] = [(ALWAYS, function)]
        return function

    def _visit_call(self, node: SyntaxNode) -> Term:
        is_statement = node is self.statement
        receiver = self.visit(node.children[0])
        may_repeat_keys = not self.frame.has_trait("unique-keywords")
        arguments = self.memory.items(map(self.visit, node.children[1:]), may_repeat_keys=may_repeat_keys)
        closure = self._callee(node, receiver, len(arguments)) if node.kind == "call" else None
        if closure and self._can_invoke(closure):
            is_extension = closure.frame.definition.is_extension and receiver is not NOTHING
            return self._call_helper(closure, [receiver, *arguments] if is_extension else arguments, node)
        name = self._imported_name(node.name) if receiver is NOTHING else node.name
        if receiver is NOTHING and node.kind == "call" and (client := self._callable_client(node)):
            receiver = client
            name = name if has_verb("http", name) else "request"
        call = self._unknown_call(node, name, receiver, arguments)
        if merged := self._merged(call, is_statement=is_statement):
            return merged
        if receiver.kind == "collection" and name in ("get", "fetch") and [term.kind for term in arguments] == ["text"]:
            return self.memory.member(receiver, arguments[0].name, call.place)
        if (simple := simplified(call)) is not call:
            return self.memory.elide(call, simple, is_statement=True) if is_statement else simple
        has_unused_result = is_statement and not self.frame.has_trait("implicit-return")
        if is_getter(call) and not has_unused_result:
            return self.memory.elide(call, self._look_up(receiver, name, node), is_statement=is_statement)
        return self._record(call, node, is_statement=is_statement)

    _visit_new = _visit_call

    def _merged(self, call: Term, *, is_statement: bool) -> Term | None:
        """Return the mapping that a merge returns, or None if the call is none, or is made for its effect."""
        merge = merge_of(call)
        if merge is None or (merge.is_in_place and merge.is_method):
            return None
        # A last statement may be the result.
        if is_statement and not (self.frame.has_trait("implicit-return") and call.receiver.kind == "collection"):
            return None
        if merge.is_in_place and call.arguments and call.arguments[0] in self.trace.variables:
            self.memory.add_call(call, is_statement=False)
        operands = call.parts if merge.is_method and self.frame.has_trait("bare-calls") else operands_of(call)
        return self.memory.merged(operands[:: -1 if merge.first_wins else 1], call.place, is_deep=merge.is_deep)

    def _callable_client(self, node: SyntaxNode) -> Term | None:
        """Return the client that is called like a function, as one from `got.extend` or `partial` is, or None."""
        if node.name in self.frame.variables:
            value: Term | None = self.memory.value_of(self.frame.variables[node.name])
        else:
            variables = [found for found in self._definitions(NOTHING, node.name) if not found.is_function]
            value = self._global(variables[-1]) if variables else None
        return value if value and is_call_named("builds a client", value) else None

    def _call_helper(self, closure: Closure, arguments: Sequence[Term], node: SyntaxNode) -> Term:
        self.calls.append(self.place(node))
        result = self._invoke(closure, arguments)
        self.calls.pop()
        self.trace.helper_results.append((result, self.place(node)))
        return self._used(result, node)

    def _unknown_call(self, node: SyntaxNode, name: str, receiver: Term, arguments: Sequence[Term]) -> Term:
        """Return the term for a call that isn't followed. Each language's constructors have the kind `new`."""
        if name == "new" and receiver is not NOTHING:
            return self.term("new", node, NOTHING, *arguments, name=receiver.name)
        is_class = re.match("[A-Z]", name) and not self.frame.has_trait("block-scope")
        return self.term("new" if is_class else node.kind, node, receiver, *arguments, name=name)

    def _callee(self, node: SyntaxNode, receiver: Term, argument_count: int) -> Closure | None:
        """Return the function that a call means, or None if it is unknown or ambiguous."""
        variable = self.frame.variables.get(node.name, []) if receiver is NOTHING else []
        if closure := self._closures.get(self.memory.value_of(variable)):
            return closure
        if receiver in self._closures and is_named("invokes", node.name):
            return self._closures[receiver]
        if receiver.kind == "collection":
            return self._closures.get(self.memory.member(receiver, node.name, self.place(node)))
        functions = [found for found in self._definitions(receiver, node.name) if found.is_function]
        if self._only is not None and any(
            found.name not in self._only and found.text.count("\n") > _SHORT_HELPER for found in functions
        ):
            self.trace.skipped.add(node.name)
            return None
        if len(functions) > 1:
            functions = [found for found in functions if len(found.node.children[0].children) == argument_count]
        return self._closure_of(functions[0], receiver) if len(functions) == 1 else None

    def _closure_of(self, function: CodeDefinition, receiver: Term) -> Closure:
        instance = self.frame.instance if receiver is NOTHING else receiver
        if instance.kind == "new":
            self._construct(function.module, function.owner, instance)
        return Closure(function.node, CallFrame(function, instance))

    def _can_invoke(self, closure: Closure) -> bool:
        return closure.node not in self._stack and len(self._stack) < _MAX_CALL_DEPTH

    def _invoke(self, closure: Closure, arguments: Sequence[Term]) -> Term:
        """Follow a function with these arguments, and return its result."""
        parameters, body, modifiers = closure.node.children
        keywords = {modifier.name for modifier in modifiers.children if modifier.kind == "text"}
        caller = self.frame
        self.frame = CallFrame(closure.frame.definition, closure.frame.instance, closure.frame)
        results = self.frame.exits["return"]
        if "block" in keywords:  # in Ruby, `return` leaves the method around a block
            self.frame.exits = closure.frame.exits | {"continue": results, "break": results}
        self.trace.followed.add(self.frame.definition)
        self._called.add(closure.node)
        self._stack.append(closure.node)
        decorators = [self.visit(modifier) for modifier in modifiers.children if modifier.kind != "text"]
        self.trace.decorators.update(decorators)
        self._bind_parameters(parameters.children, arguments)
        with self.inside(*decorators):
            last = self.visit(body)
            self.run_deferred()
        results.append((self.memory.path, last if self.frame.has_trait("implicit-return") else NULL))
        self.memory.join(reversed(results))
        self._stack.pop()
        self.frame = caller
        result = self.memory.result_of(results)
        return Term("pending", "", [result]) if "async" in keywords else result

    def _bind_parameters(self, parameters: Sequence[SyntaxNode], arguments: Sequence[Term]) -> None:
        if arguments and arguments[-1].kind == "function" and self.frame.has_trait("bare-calls"):
            self.frame.variables[YIELD] = [(ALWAYS, arguments[-1])]
        self.trace.arguments.update(
            term
            for argument in arguments
            for term in argument.walk(lambda outer: outer.parts if outer.kind in _OPTIONS else ())
        )
        if not self.trace.overriding.isdisjoint(arguments):
            arguments = self.memory.with_overrides(arguments, list(map(parameter_name, parameters)))
        for parameter, argument in zip(parameters, matched_arguments(parameters, arguments), strict=True):
            default = parameter.children[1] if parameter.kind == "assign" else None
            self.bind(parameter, argument or (self.visit(default) if default else NULL))

    def _record(self, call: Term, node: SyntaxNode, *, is_statement: bool) -> Term:
        """Record a call into unknown code, after the functions that it is given. Return its value."""
        arguments = [self._call_back(argument, call) for argument in call.arguments]
        callbacks = [argument for argument in arguments if argument.kind == "callback"]
        if callbacks:
            call = self.term(call.kind, node, call.receiver, *arguments, name=call.name)
        elif is_logging(call):
            return self.memory.elide(call, call, is_statement=is_statement)
        self.trace.unresolved[call] = self._use(call.receiver, node.name)
        self.memory.add_call(call, is_statement=is_statement)
        for path in sorted(self._visible) if call.kind == "new" else ():
            if f"class {call.name}" in self._codebase.read(path) and (module := self._codebase.module(path)):
                self._construct(module, call.name, call)
        if callbacks and (is_retry(call) or has_word("wrapper", call.name)):
            return callbacks[0].parts[0]
        return call

    def _call_back(self, argument: Term, call: Term) -> Term:
        """Follow an argument that is a function, and return a term with its result and its parameters."""
        if argument.kind == "collection" and is_retry(call):  # hooks such as `onRetry`
            for option in argument.parts:
                self._call_back(option.parts[-1] if option.parts else NOTHING, call)
        closure = self._closures.get(argument)
        if closure is None or not self._can_invoke(closure):
            return argument
        start = self.memory.path
        runs = ALWAYS
        if call.name in ("when", "unless"):
            runs = self.trace.truth(call.arguments[0]) * (ALWAYS if call.name == "when" else NEVER)
        self.memory.path = self._conditions.both(start, runs)
        with self.inside(call), self.carrying(closure.node if is_retry(call) else EMPTY):
            count = len(closure.node.children[0].children)
            items = [self.memory.term("item", str(index or ""), [call.receiver], call.place) for index in range(count)]
            result = self._invoke(closure, items)
        if self.memory.path == NEVER or runs != ALWAYS:  # it only runs sometimes
            self.memory.path = start
        return Term("callback", "", [result, *items], call.place)


def _may_be_literal(term: Term) -> bool:
    return any(part.kind == "collection" for part in (term.parts if term.kind == "choice" else [term]))


def _statements_changing(variable: CodeDefinition) -> Iterator[CodeDefinition]:
    """Yield the top-level statements that assign to a variable or call it, except those that register handlers."""
    pattern = re.compile(rf"^\s*\$?{variable.name}\s*(?:[.\[]|->|[-+*|]?=)", re.MULTILINE)
    merging = re.compile(rf"^\s*(?:([\w$]+)\.)?(\w+)\(\s*\$?{variable.name}\s*,", re.MULTILINE)
    for statement in variable.module.by_name.get("", ()):
        is_merged_into = any(merge_named(call[2], call[1]) for call in merging.finditer(statement.text))
        is_change = statement.owner == variable.owner and (is_merged_into or pattern.search(statement.text))
        if is_change and all(node.kind != "function" for node in statement.node.walk()):
            yield statement
