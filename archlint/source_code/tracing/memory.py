"""The state of a trace in progress: variables, the members of objects, and the condition of the current path."""

from __future__ import annotations

from collections import ChainMap
from collections.abc import Iterable, Iterator, Sequence

from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.tracing.calls import is_call_named
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.simplifying import entry_of, simplified, without_overridden
from archlint.source_code.tracing.spreads import entries_in, merge_of, merged_by
from archlint.source_code.tracing.terms import LITERALS, NOTHING, NULL, SELF, CodeLine, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace, Step, is_error
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, words_in

Writes = list[tuple[Condition, Term]]
"""The values that a variable is given, each with the condition under which that happens."""
_MAX_SPREAD_ITEMS = 200
_FEW_EXITS = 5
_ERROR = Term("new", "error", [NOTHING])


class CallFrame:
    """One call of a function in `definition`, as a method of `instance`. `exits` has how its paths have ended."""

    def __init__(self, definition: CodeDefinition, instance: Term = SELF, outer: CallFrame | None = None) -> None:
        self.definition = definition
        self.instance = instance
        self.variables: ChainMap[str, Writes] = outer.variables.new_child() if outer else ChainMap()
        self.exits: dict[str, Writes] = {"return": [], "break": [], "continue": [], "retry": []}
        self.deferred: list[tuple[SyntaxNode, Condition, ChainMap[str, Writes]]] = []
        """The statements that run when the function ends, each with its path and its variables."""

    def has_trait(self, trait: str) -> bool:
        return trait in self.definition.module.grammar.traits


class TraceMemory:
    def __init__(self, trace: CodeTrace) -> None:
        self.trace = trace
        self.path: Condition = ALWAYS
        self.scopes: tuple[Term, ...] = ()
        self._conditions = trace.conditions
        self._members: dict[tuple[object, str], Writes] = {}

    def term(self, kind: str, name: str, parts: Iterable[Term], place: CodeLine) -> Term:
        return Term(kind, name, parts, place, self.scopes)

    def join(self, ended: Iterable[tuple[Condition, Term]]) -> None:
        """Continue these paths together with the current one."""
        for condition, _ in ended:
            self.path = self._conditions.either(self.path, condition)

    def value_of(self, writes: Writes, unset: Term = NULL) -> Term:
        """Return the last value that is written on the current path, which is a choice if that depends on a test."""
        remaining = self.path
        choices = []
        value = unset
        for condition, written in reversed(writes):
            if self._conditions.implies(remaining, condition):
                value = written
                break
            if not self._conditions.implies(remaining, -condition):
                choices.append((self._conditions.given(condition, remaining), written))
                remaining = self._conditions.both(remaining, -condition)
        for condition, written in reversed(choices):
            value = self.choice(condition, written, value)
        return self._decided(value)

    def result_of(self, returns: Writes) -> Term:
        """Return a function's result. If it has many exits, those that only return an error count as one."""
        merged: dict[object, tuple[Condition, Term]] = {}
        for condition, value in reversed(returns):
            result = self._without_error_details(value, condition) if len(returns) > _FEW_EXITS else value
            key = tuple(part.identity for part in result.parts) if _ERROR in result.parts else result.identity
            merged[key] = self._conditions.either(merged.get(key, (NEVER,))[0], condition), result
        return self.value_of(list(reversed(merged.values())))

    def _without_error_details(self, value: Term, condition: Condition) -> Term:
        *others, last = value.parts if value.kind == "collection" and value.parts else [value]
        is_new_error = last.kind == "call" and any(has_word("error", term.name) for term in last.chain())
        is_variable = is_error(last, self.trace)
        if is_new_error or (is_variable and self._conditions.implies(condition, self.trace.truth(last))):
            return Term("collection", parts=[*others, _ERROR]) if others else _ERROR
        return value

    def _decided(self, value: Term) -> Term:
        """Return a choice without the alternatives that the current path rules out."""
        while value.kind == "choice":
            if self._conditions.implies(self.path, value.condition):
                value = value.parts[0]
            elif self._conditions.implies(self.path, -value.condition):
                value = value.parts[1]
            else:
                break
        return value

    def choice(self, condition: Condition, if_true: Term, if_false: Term) -> Term:
        if condition == ALWAYS or if_true.identity == if_false.identity:
            return if_true
        if condition == NEVER:
            return if_false
        return Term("choice", "", (if_true, if_false), if_true.place, self.scopes, condition)

    def is_stored(self, owner: Term, name: str) -> bool:
        return (owner.identity, property_name(name)) in self._members

    def member(self, owner: Term, name: str, place: CodeLine) -> Term:
        """Return what was assigned to a member, or else a term that stands for it."""
        if owner.kind == "choice" and any(part.kind in ("collection", "new") for part in owner.parts):
            initial = self.choice(owner.condition, *(self.member(part, name, place) for part in owner.parts))
        elif owner is SELF:
            initial = self.term("name", name, (), place)
        elif self._is_merged(owner) and entry_of(owner, name):
            return self._merged_member(owner, name, place)
        else:
            initial = entry_of(owner, name) or simplified(self.term("member", name, (owner,), place))
        return self.value_of(self._members.get((owner.identity, property_name(name)), []), initial)

    def _is_merged(self, owner: Term) -> bool:
        if owner.kind != "collection":
            return False
        changes = self.trace.changes.get(owner.identity, ())
        return any(part.kind == "spread" for part in owner.parts) or any(map(merged_by, changes))

    def _merged_member(self, owner: Term, name: str, place: CodeLine) -> Term:
        """Return a mapping's last entry of a name. `{size: 5, ...extra}.size` is the same as `extra.size or 5`."""
        writes: Writes = []
        for condition, entry in entries_in(owner, self.trace):
            if entry.kind == "pair" and plain(entry.label) == plain(name):
                writes.append((condition, entry.parts[1]))
            elif entry.kind != "pair" and writes:
                override = self.member(entry, name, place)
                writes.append((self._conditions.both(condition, self.trace.truth(override)), override))
        return self.value_of(writes, entry_of(owner, name) or NULL)

    def with_overrides(self, arguments: Sequence[Term], names: Sequence[str]) -> list[Term]:
        """Return a call's arguments, of which those with these names have what the later spreads may give them."""
        mapping = Term("collection", parts=(term for term in arguments if term.kind in ("pair", "spread")))
        return [
            self.term("pair", "", (term.parts[0], self.member(mapping, term.label, term.place)), term.place)
            if term.kind == "pair" and term.label in names
            else term
            for term in arguments
        ]

    def store(self, owner: Term, key: Term, value: Term, place: CodeLine) -> None:
        if key.kind == "text":
            self._members.setdefault((owner.identity, property_name(key.name)), []).append((self.path, value))
        self._add_change(self.add_step(self.term("pair", "", (key, value), place), owner))

    def adopt(self, instance: Term, built: Term) -> None:
        """Finish a constructor. The instance gets the fields of what a factory has `built`, as Go's constructors do."""
        results = built.walk(lambda term: term.parts if term.kind in ("choice", "collection") else ())
        for field in (field for result in results if result.kind == "new" for field in result.arguments):
            if field.kind == "pair":
                self._members[instance.identity, property_name(field.label)] = [(ALWAYS, field.parts[1])]
        for (identity, name), writes in list(self._members.items()):
            if identity == instance.identity:
                value = self.value_of(writes)
                self._members[identity, name] = [(ALWAYS, value)]
                # Any method may have changed a flag since. An injected field is known by its own name.
                if is_initial_state(value) or (instance is SELF and value.kind == "input" and not value.parts):
                    del self._members[identity, name]

    def items(self, terms: Iterable[Term], *, may_repeat_keys: bool = True) -> list[Term]:
        """Return the items of a literal or a call, with each spread of an unchanged literal replaced by its items."""
        items: list[Term] = []
        for term in terms:
            source = term.parts[0] if term.kind == "spread" and term.parts else NOTHING
            is_literal = source.kind == "collection" and source.identity not in self.trace.changes
            items += source.parts if is_literal and len(source.parts) < _MAX_SPREAD_ITEMS else [term]
        if may_repeat_keys:
            self.trace.overriding.update(item for item in items if item.kind == "spread")
        return without_overridden(items)

    def merged(self, operands: Sequence[Term], place: CodeLine, *, is_deep: bool = False) -> Term:
        """Return one mapping with the entries of all operands. The last one wins."""
        items: list[Term] = []
        for term in operands:
            added = self.items([term if term.kind in ("pair", "spread") else Term("spread", "", [term])])
            items += [self._with_nested(items, item) for item in added] if is_deep else added
        return self.term("collection", "", without_overridden(items), place)

    def _with_nested(self, earlier: Sequence[Term], item: Term) -> Term:
        """Return an entry of a recursive merge, which keeps what an earlier mapping under its key has."""
        if item.kind != "pair" or item.parts[1].kind in LITERALS:
            return item
        old = entry_of(Term("collection", parts=reversed(earlier)), item.label)
        if old is None or old.kind != "collection":
            return item
        nested = self.merged([old, item.parts[1]], item.place, is_deep=True)
        return self.term("pair", "", (item.parts[0], nested), old.place)

    def add_step(self, term: Term, owner: Term = NOTHING, *, is_statement: bool = False) -> Step:
        step = Step(term, owner, self.path, len(self.trace.steps), is_statement)
        self.trace.steps.append(step)
        return step

    def elide(self, call: Term, value: Term, *, is_statement: bool) -> Term:
        """Record a call that the trace replaces with a value, and return that value."""
        self.trace.elided[Step(call, call.receiver, self.path, len(self.trace.steps), is_statement)] = value
        return value

    def add_call(self, call: Term, *, is_statement: bool) -> None:
        """Record a call into unknown code, and the object that it may change."""
        merge = merge_of(call)
        is_merged_into = merge is not None and merge.is_in_place and not merge.is_method
        if call.arguments and (is_merged_into or is_call_named("sets first argument", call)):
            self._add_change(self.add_step(call, call.arguments[0]))
            return
        step = self.add_step(call, call.receiver, is_statement=is_statement)
        # If the result of `withTimeout(...)` is used, it is probably a copy.
        if may_change_receiver(call) and (is_statement or words_in(call.name)[0] != "with"):
            self._add_change(step)

    def _add_change(self, step: Step) -> None:
        for owner in changed_objects(step):
            self.trace.changes[owner.identity].append(step)


def is_initial_state(value: Term) -> bool:
    return value.kind == "constant" or (value.kind in ("number", "text") and value.name in ("0", ""))


def may_change_receiver(call: Term) -> bool:
    is_class = call.receiver.kind == "name" and call.receiver.name[:1].isupper()
    if call.kind != "call" or is_class or (is_named("copies", call.name) and not call.name.endswith("!")):
        return False
    if call.name.endswith("!") and is_named("merges", call.name):
        return True
    if is_named("sets a deadline", call.name) or (is_named("key setter", call.name) and call.arguments):
        return True
    if has_verb("writes", call.name) and call.receiver.kind not in ("collection", "new"):
        return has_word("options", call.receiver.name)  # `headers.put` sets a header, and `client.put` sends
    return has_verb("sets", call.name) or has_verb("unsets", call.name)


def changed_objects(step: Step) -> Iterator[Term]:
    """Yield the object that a step changes, and then those that it is a part of."""
    for owner in step.owner.chain():
        if owner is SELF:
            return
        yield owner
        if owner.kind == "new" or (owner.kind == "call" and not may_change_receiver(owner)):
            return
