"""Converts tree-sitter's nodes to the shared tree, by their roles in `syntax_roles.tsv`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

lazy from tree_sitter import Node

from archlint.source_code.syntax.nodes import EMPTY, YIELD, SyntaxNode
from archlint.source_code.vocabulary import is_named

_OPERATORS = {
    "&&": "and",
    "||": "or",
    "??": "or",
    "!": "not",
    "===": "==",
    "is": "==",
    "!==": "!=",
    "is not": "!=",
    ".": "+",
}
_EXITS = ("return", "throw", "break", "continue", "retry")
_CONTAINERS = ("collection", "spread", "await", "deferred", "detached")
WITH_STATEMENTS = ("block", "case", "try")


def text_of(raw: Node | None) -> str:
    return (raw.text or b"").decode(errors="replace") if raw else ""


def field_of(raw: Node, *names: str) -> Node | None:
    """Return the first of these fields that the node has. Grammars have different names for one thing."""
    for name in names:
        if child := raw.child_by_field_name(name):
            return child
    return None


def last_name(raw: Node | None) -> str:
    """Return a name without its qualifiers and type arguments."""
    names = re.findall(r"\w+[?!]?", re.split(r"[<\[]", text_of(raw))[0])
    return str(names[-1]) if names else ""


def error_lines(raw: Node) -> list[int]:
    """Return the line of each place in a node that the grammar rejects."""
    lines = []
    pending = [raw] if raw.has_error else []
    while pending:
        node = pending.pop()
        inner = [child for child in node.children if child.has_error]
        pending += inner
        if node.is_error or not inner:
            lines.append(node.start_point[0])
    return sorted(lines)


def unparsed(raw: Node) -> SyntaxNode:
    text = text_of(raw)
    lines = enumerate(text.split("\n"), raw.start_point[0])
    words = (SyntaxNode("name", word, (), number) for number, line in lines for word in re.findall(r"\w+", line))
    line = min(error_lines(raw), default=raw.start_point[0])
    return SyntaxNode("unparsed", "".join(text.split()), tuple(words), line, raw.start_byte)


def _node(kind: str, raw: Node, children: Iterable[SyntaxNode] = (), name: str = "") -> SyntaxNode:
    return SyntaxNode(kind, name, tuple(children), raw.start_point[0], raw.start_byte)


def _tokens(raw: Node) -> list[str]:
    return [child.type for child in raw.children if not child.is_named]


class Lowering:
    def __init__(self, roles: dict[str, str]) -> None:
        self._roles = roles

    def role(self, raw: Node) -> str:
        return self._roles.get(raw.type, "group")

    def parts(self, raw: Node | None) -> list[Node]:
        """Return a node's children, without punctuation, comments and types."""
        return [child for child in raw.named_children if self._roles.get(child.type) != "skip"] if raw else []

    def is_rejected(self, raw: Node) -> bool:
        """Return whether a node has a syntax error of its own, and not only in a type or in a statement inside it."""
        if not raw.has_error or self.role(raw) in ("skip", "class"):
            return False
        inner = [child for child in raw.children if child.has_error]
        if raw.is_error or not inner or any(child.is_missing for child in inner):
            return True
        return self.role(raw) not in WITH_STATEMENTS and any(map(self.is_rejected, inner))

    def lower(self, raw: Node | None) -> SyntaxNode:
        role = self.role(raw) if raw else "skip"
        if raw is None or role in ("skip", "import", "class"):
            return EMPTY
        # The build decides which code a directive such as `#if` keeps.
        if role == "directive" or (raw.has_error and self.is_rejected(raw)):
            return _node("exit", raw, [unparsed(raw)], role) if role in _EXITS else unparsed(raw)
        if role in _EXITS:
            return _node("exit", raw, self._children(raw)[:1] or [EMPTY], role)
        if role in _CONTAINERS:
            return _node(role, raw, self._children(raw))
        lowered: SyntaxNode = getattr(self, f"_lower_{role}", self._lower_group)(raw)
        return lowered

    def _children(self, raw: Node | None) -> list[SyntaxNode]:
        return [self.lower(child) for child in self.parts(raw)]

    def _field(self, raw: Node, *names: str) -> SyntaxNode:
        return self.lower(field_of(raw, *names))

    def _statements(self, raw: Node, statements: Iterable[Node | None]) -> SyntaxNode:
        return _node("block", raw, (self.lower(statement) for statement in statements if statement))

    # Values

    def _lower_group(self, raw: Node) -> SyntaxNode:
        children = self._children(raw)
        if len(children) == 1:
            return children[0]
        if children:
            return _node("opaque", raw, children, "".join(_tokens(raw)))
        name = text_of(raw)
        if name == "raise":
            return _node("exit", raw, [EMPTY], "throw")
        if name.startswith("@"):
            return _node("member", raw, [_node("name", raw, name="self")], name.lstrip("@"))
        return _node("name", raw, name=name)

    def _lower_first(self, raw: Node) -> SyntaxNode:
        return self.lower(self.parts(raw)[0])

    def _lower_last(self, raw: Node) -> SyntaxNode:
        return self.lower(self.parts(raw)[-1])

    def _lower_list(self, raw: Node) -> SyntaxNode:
        children = self._children(raw)
        return children[0] if len(children) == 1 else _node("collection", raw, children)

    def _lower_number(self, raw: Node) -> SyntaxNode:
        return _node("number", raw, name=text_of(raw))

    def _lower_constant(self, raw: Node) -> SyntaxNode:
        name = text_of(raw).lower()
        return _node("constant", raw, name=name if name in ("true", "false") else "null")

    def _lower_fragment(self, raw: Node) -> SyntaxNode:
        return _node("text", raw, name=text_of(raw))

    def _lower_string(self, raw: Node) -> SyntaxNode:
        if raw.named_child_count:
            return _node("template", raw, self._children(raw))
        return _node("text", raw, name=text_of(raw).lstrip(":@").strip("\"'`"))

    def _lower_heredoc(self, raw: Node) -> SyntaxNode:
        # Its body is a later sibling of the marker, or of a node around the marker.
        outer: Node | None = raw
        while outer is not None:
            bodies = (child for child in outer.children if child.type == "heredoc_body")
            if body := next((body for body in bodies if body.start_byte > raw.start_byte), None):
                return self._lower_string(body)
            outer = outer.parent
        return EMPTY

    def _lower_member(self, raw: Node) -> SyntaxNode:
        *owner, member = self.parts(raw)
        # C#'s `this` is a token, not a node.
        receiver = self.lower(owner[0]) if owner else _node("name", raw, name="self")
        return SyntaxNode("member", last_name(member), (receiver,), member.start_point[0], raw.start_byte)

    def _lower_dotted(self, raw: Node) -> SyntaxNode:
        """Lower `State.PAID` in a pattern of Python."""
        node, *members = self._children(raw)
        for member in members:
            node = _node("member", raw, [node], member.name)
        return node

    def _lower_optional(self, raw: Node) -> SyntaxNode:
        """Lower C#'s `a?.b()`, whose grammar separates the receiver from the chain."""
        receiver, *_, chain = self._children(raw)

        def with_receiver(step: SyntaxNode) -> SyntaxNode:
            if not step.children:
                return receiver
            return SyntaxNode(step.kind, step.name, (with_receiver(step.children[0]), *step.children[1:]), step.line)

        return with_receiver(chain)

    def _lower_index(self, raw: Node) -> SyntaxNode:
        owner, *keys = self._children(raw)
        return _node("index", raw, [owner, keys[0] if keys else EMPTY])

    def _lower_pair(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        if not parts:
            return EMPTY
        is_label = self.role(parts[0]) == "label" or parts[0] == field_of(raw, "name")
        if len(parts) == 1:
            return self._lower_shorthand(parts[0]) if is_label else self.lower(parts[0])
        key = self._lower_fragment(parts[0]) if is_label else self.lower(parts[0])
        return _node("pair", raw, [key, self.lower(parts[-1])])

    def _lower_shorthand(self, raw: Node) -> SyntaxNode:
        return _node("pair", raw, [self._lower_fragment(raw), _node("name", raw, name=text_of(raw))])

    def _lower_initializer(self, raw: Node) -> SyntaxNode:
        items = []
        for part in self.parts(raw):
            item = self.lower(part)
            if item.kind == "assign" and not text_of(part).startswith("["):
                item = _with_label(item)
            elif item.kind in ("assign", "collection") and len(item.children) == 2:
                item = _node("pair", part, item.children)
            items.append(item)
        return _node("collection", raw, items)

    def _lower_operation(self, raw: Node) -> SyntaxNode:
        operator = " ".join(_tokens(raw))
        operands = self._children(raw)
        if operator in ("++", "--"):
            return _node("assign", raw, [operands[0], _node("number", raw, name="1")], operator[0])
        if operator == "delete":
            return self._lower_delete(raw)
        # Pointers, and C#'s `value!`, don't change a value.
        if len(operands) == 1 and (operator in ("&", "*") or (operator == "!" and raw.children[0].is_named)):
            return operands[0]
        if operator in ("==", "!="):  # Ruby's `:paid` and `"paid"` name the same option, but aren't equal
            pairs = zip(self.parts(raw), operands, strict=True)
            operands = [self._lower_fragment(part) if part.type == "simple_symbol" else node for part, node in pairs]
        if operator == "is" and len(operands) == 2:
            return _matching(operands[0], operands[1])
        return _node("operation", raw, operands, _OPERATORS.get(operator, operator))

    # Calls and functions

    def _arguments(self, raw: Node) -> list[SyntaxNode]:
        lists = (part for part in self.parts(raw) if part.type.endswith(("arguments", "argument_list")))
        if listed := next(lists, None):
            return self._children(listed)
        only_argument = field_of(raw, "arguments")  # a generator or a tagged template
        return [self.lower(only_argument)] if only_argument else []

    def _lower_call(self, raw: Node) -> SyntaxNode:
        callee = self._field(raw, "function", "method", "name")
        arguments = self._arguments(raw)
        if block := field_of(raw, "block"):
            arguments.append(self.lower(block))
        # TypeScript's grammar reads `await f<T>()` as `(await f)<T>()`.
        is_awaited = callee.kind == "await"
        callee = callee.children[0] if is_awaited else callee
        receiver = callee.children[0] if callee.kind == "member" else self._field(raw, "receiver", "object", "scope")
        if receiver is EMPTY and (callee.kind == "exit" or is_named("throws", callee.name)):
            return _node("exit", raw, arguments[:1] or [EMPTY], "throw")
        if callee.kind not in ("name", "member"):
            return _node("call", raw, [receiver if callee is EMPTY else callee, *arguments], "call")
        call = SyntaxNode("call", callee.name, (receiver, *arguments), callee.line, raw.start_byte)
        return _node("await", raw, [call]) if is_awaited else call

    def _lower_yield(self, raw: Node) -> SyntaxNode:
        return _node("call", raw, [EMPTY, *self._arguments(raw)], YIELD)

    def _lower_new(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        named: Node | None = parts[0]
        if text_of(named).startswith("(") and raw.parent:  # C#'s `T x = new()` has the type of its variable
            named = field_of(raw.parent, "type") or field_of(raw.parent.parent or raw, "type")
        name = last_name(named)
        arguments = self._arguments(raw)
        if self.role(parts[-1]) in ("collection", "initializer"):
            fields = self.lower(parts[-1]).children
            is_struct = self.role(parts[-1]) == "collection" and name != "map"
            arguments += map(_with_label, fields) if is_struct else fields
        return _node("new", raw, [EMPTY, *arguments], name)

    def _lower_decorator(self, raw: Node) -> SyntaxNode:
        first = self.parts(raw)[0]
        if self.role(first) == "call":
            return self.lower(first)
        return _node("call", raw, [EMPTY, *self._arguments(raw)], last_name(first))

    def decorators(self, raw: Node) -> list[Node]:
        """Return the decorators, annotations and attributes of a function."""
        found = []
        above = raw.prev_named_sibling
        while above is not None and self.role(above) in ("decorator", "skip"):
            found.append(above)
            above = above.prev_named_sibling
        pending = self.parts(raw)
        while pending:
            found.append(pending.pop())
            if self._roles.get(found[-1].type) == "group":
                pending += self.parts(found[-1])
        return [part for part in reversed(found) if self.role(part) == "decorator"]

    def _lower_function(self, raw: Node) -> SyntaxNode:
        raw_body = field_of(raw, "body")
        if raw_body and self.role(raw_body) == "callback":
            raw_body = field_of(raw_body, "body")
        body = self.lower(raw_body)
        if raw_body and body.kind not in ("block", "try"):
            body = _node("exit", raw_body, [body], "return")
        for receiver in self._parameters(field_of(raw, "receiver")):  # Go names its `self`
            alias = _node("declare", raw, [receiver, _node("name", raw, name="self")])
            body = _node("block", raw, [alias, body])
        modifiers = [self.lower(decorator) for decorator in self.decorators(raw)]
        if any(child.byte_range[1] - child.byte_range[0] == 5 and child.text == b"async" for child in raw.children):
            modifiers.append(_node("text", raw, name="async"))
        if "get" in _tokens(raw):
            modifiers.append(_node("text", raw, name="property"))
        if self.role(raw) == "callback":
            modifiers.append(_node("text", raw, name="block"))
        parameters = _node("collection", raw, self._parameters(field_of(raw, "parameters", "parameter")))
        name = last_name(field_of(raw, "name"))
        return _node("function", raw, [parameters, body, _node("collection", raw, modifiers)], name)

    _lower_callback = _lower_function

    def _lower_computed(self, raw: Node) -> SyntaxNode:
        """Lower C#'s `=> value`. On a property, it is a function that runs at each use."""
        value = self._lower_last(raw)
        if raw.parent is None or self.role(raw.parent) != "declare":
            return value
        modifiers = _node("collection", raw, [_node("text", raw, name="property")])
        return _node("function", raw, [_node("collection", raw), _node("exit", raw, [value], "return"), modifiers])

    def _parameters(self, listed: Node | None) -> Iterator[SyntaxNode]:
        """Yield each parameter as a name, a pattern or a spread, or as the assignment of its default."""
        if listed and not listed.child_count:
            yield self.lower(listed)
        for parameter in self.parts(listed):
            names = parameter.children_by_field_name("name") or parameter.children_by_field_name("pattern")
            if not names or self.role(parameter) == "spread":
                yield from (node for node in [self.lower(parameter)] if node.name not in ("self", "cls"))
            elif "=" in _tokens(parameter) or field_of(parameter, "value"):
                yield _node("assign", parameter, [self.lower(names[0]), self._lower_last(parameter)])
            else:
                yield from map(self.lower, names)

    # Statements

    def _lower_block(self, raw: Node) -> SyntaxNode:
        resources = (part for part in self.parts(raw) if part.child_count and "using" in _tokens(part))
        declared = [self.lower(part) for part in resources if self.role(part) == "group"]
        return _node("block", raw, [*self._children(raw), *_disposals(declared)])

    def _lower_assign(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        target = self.lower(field_of(raw, "left", "name", "property") or parts[0])
        operator = next((token for token in _tokens(raw) if token.endswith("=")), "")
        value = self.lower(parts[-1]) if operator else self._field(raw, "value")
        operator = operator.rstrip(":=")
        return _node(self.role(raw), raw, [target, value], _OPERATORS.get(operator, operator))

    _lower_declare = _lower_assign

    def _lower_alias(self, raw: Node) -> SyntaxNode:
        return _node("assign", raw, [self._lower_last(raw), self._lower_first(raw)])

    def _lower_delete(self, raw: Node) -> SyntaxNode:
        return _node("assign", raw, [self._lower_first(raw), _node("constant", raw, name="null")])

    def _lower_if(self, raw: Node, later: Sequence[Node] = ()) -> SyntaxNode:
        """Lower a branch. `later` are the `elif` and `else` clauses that follow this one."""
        alternatives = [part for part in raw.children_by_field_name("alternative") if part.is_named] or later
        otherwise = EMPTY
        if alternatives:
            first, *rest = alternatives
            otherwise = self._lower_if(first, rest) if rest else self.lower(first)
        condition = self._field(raw, "condition")
        then = self._field(raw, "consequence", "body")
        if then is EMPTY and "?" in _tokens(raw):  # PHP's `a ?: b`
            return _node("operation", raw, [condition, otherwise], "or")
        branches = (otherwise, then) if self.role(raw) == "unless" else (then, otherwise)
        return self._after_initializer(raw, _node("if", raw, [condition, *branches]))

    _lower_unless = _lower_if

    def _after_initializer(self, raw: Node, statement: SyntaxNode) -> SyntaxNode:
        initializer = self._field(raw, "initializer", "init", "initialize")
        return statement if initializer is EMPTY else _node("block", raw, [initializer, statement])

    def _lower_value_first_if(self, raw: Node) -> SyntaxNode:
        then, condition, otherwise = self._children(raw)
        return _node("if", raw, [condition, then, otherwise])

    def _lower_switch(self, raw: Node) -> SyntaxNode:
        """Lower a switch to a chain of branches."""
        value = self._field(raw, "value", "condition", "subject")
        if value is EMPTY and raw.children[0].is_named:  # C#'s `value switch { ... }`
            value = self._lower_first(raw)
        subject = _node("name", raw, name=f"switch {raw.start_byte}")
        branches = []
        tests: list[SyntaxNode] = []
        chain = EMPTY
        for case in self.parts(field_of(raw, "body") or raw):
            if self.role(case) == "block":
                chain = self.lower(case)
            elif self.role(case) == "case":
                labels, body = self._split_case(case)
                tests += labels if value is EMPTY else (_matching(subject, label) for label in labels)
                if not labels:
                    chain = body
                elif body.children or field_of(raw, "body") is None:  # in braces, an empty case falls through
                    branches.append((case, _node("operation", case, tests, "or"), body))
                    tests = []
        for case, test, body in reversed(branches):
            chain = _node("if", case, [test, body, chain])
        return self._after_initializer(raw, _node("switch", raw, [_node("declare", raw, [subject, value]), chain]))

    def _split_case(self, case: Node) -> tuple[list[SyntaxNode], SyntaxNode]:
        """Return a case's labels and its body. A default has no labels."""
        separators = [child.start_byte for child in case.children if child.type in (":", "->", "=>", "then")]
        body_start = max(separators, default=case.end_byte)
        labels: list[SyntaxNode] = []
        for part in self.parts(case):
            if part.start_byte < body_start and text_of(part) not in ("default", "_"):
                label = self.lower(part)
                labels += label.children if label.kind in ("collection", "opaque") else [label]
        return labels, self._statements(case, (part for part in self.parts(case) if part.start_byte >= body_start))

    def _lower_loop(self, raw: Node) -> SyntaxNode:
        body = field_of(raw, "body")
        header = next((part for part in self.parts(raw) if self.role(part) == "header"), raw)
        if field_of(header, "right"):
            return _node("each", raw, [self._field(header, "left"), self._field(header, "right"), self.lower(body)])
        others = [part for part in self.parts(raw) if part not in (body, header)]
        condition = field_of(header, "condition") or next(iter(others), None)
        steps = self._statements(raw, [body])
        if update := field_of(header, "update", "increment"):
            steps = _node("block", raw, [_node("round", raw, [steps]), self._statements(raw, [update])])
        return self._after_initializer(header, _node("loop", raw, [self.lower(condition), steps]))

    def _lower_until(self, raw: Node) -> SyntaxNode:
        test, body = self._lower_loop(raw).children
        return _node("loop", raw, [_node("operation", raw, [test], "not"), body])

    def _lower_each(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        target = field_of(raw, "left", "name", "pattern") or parts[1]
        items = field_of(raw, "right", "value") or parts[0]
        return _node("each", raw, [self.lower(target), self.lower(items), self._field(raw, "body")])

    def _lower_with(self, raw: Node) -> SyntaxNode:
        return _node("with", raw, [self._lower_first(raw), self._lower_last(raw)], raw.children[0].type)

    def _lower_try(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        body = self._statements(raw, (part for part in parts if self.role(part) not in ("catch", "finally")))
        if resources := field_of(raw, "resources"):
            body = _node("block", raw, [*body.children, *_disposals(self._children(resources))])
        catches = [self.lower(part) for part in parts if self.role(part) == "catch"]
        cleanup = self._statements(raw, (part for part in parts if self.role(part) == "finally"))
        return _node("try", raw, [body, cleanup, *catches]) if catches or cleanup.children else body

    def _lower_catch(self, raw: Node) -> SyntaxNode:
        parts = self.parts(raw)
        body = parts.pop() if parts and self.role(parts[-1]) == "block" else None
        filters = [self.lower(part) for part in parts if self.role(part) == "filter"]
        # Types start with a capital, unlike the variable, whose name doesn't matter. PHP's namespaces are no types.
        types = re.findall(r"\b[A-Z0-9]\w*+(?!\\)", " ".join(map(text_of, parts)))
        return _node("catch", raw, [self.lower(body), *filters], " ".join(types))

    def _lower_rescued(self, raw: Node) -> SyntaxNode:
        """Lower Ruby's `charge rescue nil`."""
        return _node("try", raw, [self._lower_first(raw), EMPTY, _node("catch", raw, [self._lower_last(raw)])])


def _disposals(resources: Sequence[SyntaxNode]) -> Iterator[SyntaxNode]:
    """Yield the call that ends a block for each resource of C#'s `using var`, or of Java's `try (...)`."""
    for resource in reversed(resources):
        if declaration := next((node for node in resource.walk() if node.kind == "declare"), None):
            yield SyntaxNode("call", "dispose", declaration.children[:1], declaration.line, declaration.start)


def _with_label(item: SyntaxNode) -> SyntaxNode:
    """Return the field of an object literal as a pair whose key is a text, and not a variable."""
    if item.kind not in ("pair", "assign") or item.children[0].kind != "name":
        return item
    key, value = item.children
    return SyntaxNode("pair", "", (SyntaxNode("text", key.name, (), key.line), value), item.line)


def _matching(subject: SyntaxNode, pattern: SyntaxNode) -> SyntaxNode:
    """Return the comparison that a pattern such as `not null` or `A or B` stands for."""
    if pattern.kind == "operation" and pattern.name in ("not", "or"):
        tests = tuple(_matching(subject, inner) for inner in pattern.children)
        return SyntaxNode("operation", pattern.name, tests, pattern.line)
    return SyntaxNode("operation", "==", (subject, pattern), pattern.line)
