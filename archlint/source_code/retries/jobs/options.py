"""Lists the options of a job in any library, so that those that archlint doesn't know can be reviewed."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.retries import RetryLibrary, retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass
from archlint.source_code.retries.following import call_of, terms_of, value_of
from archlint.source_code.retries.jobs.classes import bare_macros, class_decorators
from archlint.source_code.retries.rules import definitions_using
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.syntax.statements import shape_of, statements_in
from archlint.source_code.tracing.terms import CALLS, LITERALS, NOTHING, SELF, CodeLine, Term

_PRIVATE = re.compile(r"\s*+(?:private\b|(?:def )?_(?!_))")
_PRIVATE_SECTION = re.compile(r"^[ \t]*+(private|public|class|module)(?: [A-Z<].*)?$", re.MULTILINE)


class JobOption(Struct, frozen=True):
    """An option at `place`, whose value comes from `lines`. Equal options have an equal `spelling`."""

    spelling: int
    place: CodeLine
    lines: frozenset[CodeLine]
    is_known: bool
    is_limit: bool
    is_timeout: bool = False


class Job(Struct, frozen=True):
    """A job, with the `classes`, `calls` and global `settings` that configure it.

    Its code is `scope`, or else the whole trace.
    """

    name: str
    library: RetryLibrary
    classes: Sequence[CodeClass] = ()
    calls: Sequence[Term] = ()
    scope: Term | None = None
    settings: Sequence[Term] = ()


class OptionReader:
    def __init__(self, library: RetryLibrary, code: ApplicationCode) -> None:
        self._library = library
        self._code = code
        self._harmless = {*library.harmless, *library.marks, *library.delays, *library.queues, *library.timeouts}
        self._evaluated = {*library.limits, *library.errors, *library.excluded, *library.evaluated}

    def of_job(self, job: Job, entry: CodeDefinition) -> Iterator[JobOption]:
        yield from self.of_decorators(entry)
        for declared in job.classes:
            yield from self.of_class(declared)
        yield from self.in_terms(job.calls)
        yield from self.at_enqueues(job.name.rpartition(".")[2])
        yield from self._of_settings(job.settings)

    def _of_settings(self, terms: Iterable[Term]) -> Iterator[JobOption]:
        for term in terms:
            name = term.label.lower().removeprefix("celery_")
            if term.kind in ("collection", "spread"):
                yield from self._of_settings(term.parts)
            elif term.kind != "pair":
                yield from self.in_terms([term])
            elif not any(fnmatchcase(name, pattern) for pattern in self._library.settings):
                # Celery's `task_acks_late` is the default of `acks_late`.
                is_default = name.startswith("task_") or name in self._harmless
                label = name.removeprefix("task_") if is_default else term.label
                yield self._option(_setting(label, term.parts[1], term.place))

    def in_terms(self, terms: Iterable[Term], holder: str = "") -> Iterator[JobOption]:
        """Yield the options in decorators, macros or arguments. A value that can't be evaluated is one option."""
        for term in terms:
            if term.kind in ("collection", "spread", "choice", "callback"):
                yield from self.in_terms(term.parts, holder)
            elif term.label in self._library.holders and term.kind in (*CALLS, "pair"):
                yield from self.in_terms(_held_by(term, self._library.holders[term.label]), term.label)
            elif term.kind not in (*LITERALS, "nothing") and f"{holder}.{term.label}" not in self._harmless:
                yield self._option(term)
                if term.label in self._evaluated:  # such as `retry_on Timeout, attempts: 1`
                    yield from self.in_terms(part for part in term.arguments if part.kind in ("pair", "spread"))

    def _option(self, term: Term) -> JobOption:
        name = term.label
        values = term.parts[1:] if term.kind in (*CALLS, "pair") else [term]
        spelling = hash((name, *(value.spelling for value in values)))
        lines = frozenset(inner.place for value in values for inner in value.walk()) | {term.place}
        is_known = name in self._harmless or name in self._evaluated
        # A variable has the name of an option by chance.
        is_named = term.kind in (*CALLS, "pair")
        is_limit = name in self._library.limits
        return JobOption(spelling, term.place, lines, is_known and is_named, is_limit, name in self._library.timeouts)

    def of_decorators(self, function: CodeDefinition) -> Iterator[JobOption]:
        if not function.is_function or function.node.kind != "function":
            return
        modifiers = function.node.children[2].children
        decorators = [call_of(node, function, self._code) for node in modifiers if node.kind == "call"]
        for decorator in decorators:
            if not _is_known_wrapper(decorator, function):
                yield from self.in_terms([decorator])

    # Classes

    def of_class(self, job: CodeClass) -> Iterator[JobOption]:
        """Yield what a class has or inherits. Members that the application itself uses are helpers and state."""
        ancestors = self._code.ancestors(job)
        members = [found for owner in ancestors for found in owner.module.definitions if found.owner == owner.name]
        for ancestor in ancestors:
            yield from self.in_terms(class_decorators(ancestor, self._code))
            yield from self._foreign_parents(ancestor)
            yield from self.in_terms(_setting(macro.name, NOTHING, macro.place) for macro in bare_macros(ancestor))
        for member in members:
            yield from _or_whole(member, self._of_member(member, members))

    def _of_member(self, member: CodeDefinition, members: Sequence[CodeDefinition]) -> Iterator[JobOption]:
        if not member.name:
            yield from self.in_terms(_statements_of(member, self._code))
        elif member.is_constructor:
            yield from self._of_constructor(member, members)
        elif member.name in self._evaluated or not self._is_for_application(member, members):
            yield self._of_named(member)

    def _foreign_parents(self, heir: CodeClass) -> Iterator[JobOption]:
        place = heir.module.path, heir.declared.line
        for written in heir.declared.parents:
            if self._code.class_named(written, heir) is None:
                name = re.split(r"[.\\]", written)[-1].lstrip(":")
                yield self._option(_setting(name, NOTHING, place))

    def _of_named(self, member: CodeDefinition) -> JobOption:
        if not member.is_function:
            return self._option(_setting(member.name, value_of(member, self._code), member.place))
        option = self._option(_setting(member.name, NOTHING, member.place))
        lines = frozenset((member.module.path, line) for line in member.lines)
        return replace(option, spelling=hash(tuple(map(shape_of, statements_in(member.node)))), lines=lines)

    def _of_constructor(self, constructor: CodeDefinition, members: Sequence[CodeDefinition]) -> Iterator[JobOption]:
        """Yield the options that a constructor sets, as in `$this->tries = 3`. No library's module evaluates them."""
        others = [member for member in members if member is not constructor]
        for term in terms_of(constructor, self._code):
            if term.kind == "pair":
                is_data = any(inner.kind in ("input", "new") for inner in term.walk())
                is_set = not is_data and not any(_uses(member, term.label) for member in others)
            else:
                is_set = term.receiver is SELF
            is_own = term.place[0] == constructor.module.path and term.place[1] in constructor.lines
            if is_own and term.label != constructor.name and (is_set or term.label in self._library.limits):
                yield self._unevaluated(term)

    def _unevaluated(self, term: Term) -> JobOption:
        return replace(self._option(term), is_known=term.label in self._harmless)

    def _is_for_application(self, member: CodeDefinition, members: Sequence[CodeDefinition]) -> bool:
        if member.name in self._library.methods or _is_private(member):
            return True
        if any(other.name != member.name and _uses(other, member.name) for other in members):
            return True
        use = re.compile(rf"{member.owner}(?:\.|::){re.escape(member.name)}")
        return any(use.search(self._code.read(path)) for path in self._code.having(member.owner))

    # Enqueuing

    def at_enqueues(self, job: str) -> Iterator[JobOption]:
        """Yield the options in each chain of calls that enqueues a job, such as `Pay::dispatch()->onQueue("a")`."""
        library = self._library
        methods = {*library.enqueues, *library.holders}.difference(library.marks)
        for user in definitions_using(job, self._code) if library.enqueues else ():
            if any(map(user.mentions, methods)):
                yield from _or_whole(user, self._of_chains(user, job, methods))

    def _of_chains(self, user: CodeDefinition, job: str, methods: set[str]) -> Iterator[JobOption]:
        calls = [term for term in terms_of(user, self._code) if term.kind == "call"]
        enqueuing = [call for call in calls if _enqueues(call, job, methods, self._code)]
        for call in dict.fromkeys(link for last in enqueuing for link in _links_of(last, job)):
            if call.name in self._library.holders:
                yield from self.in_terms([call])
            elif call.name not in methods:
                yield self._unevaluated(call)


def _or_whole(definition: CodeDefinition, options: Iterator[JobOption]) -> list[JobOption]:
    """Return a definition's options. If it can't be parsed or followed, all of it is one unknown option."""
    try:
        return list(options)
    except UNVERIFIABLE:
        return [whole_option(definition)]


def whole_option(definition: CodeDefinition) -> JobOption:
    """Return all of a definition as one unknown option, which may be a limit."""
    lines = frozenset((definition.module.path, line) for line in definition.lines)
    return JobOption(hash(definition.tokens), definition.place, lines, is_known=False, is_limit=True)


def _uses(user: CodeDefinition, member: str) -> bool:
    """Return whether code uses a member of its class, and doesn't only have that word in a comment or a variable."""
    if not user.mentions(member) or user.is_rejected:
        return user.mentions(member)
    needs_no_receiver = member.isupper() or "implicit-self" in user.module.grammar.traits
    kinds = ("member", "call", "name") if needs_no_receiver else ("member", "call")
    return any(node.kind in kinds and node.name == member for node in user.node.walk())


def _setting(name: str, value: Term, place: CodeLine) -> Term:
    return Term("pair", "", [Term("text", name), value], place)


def _held_by(holder: Term, first: int) -> list[Term]:
    """Return a holder's named arguments, and the others from the position `first` on."""
    arguments = enumerate(holder.parts[1:])
    return [value for position, value in arguments if position >= first or value.kind in ("pair", "spread")]


def _statements_of(macro: CodeDefinition, code: ApplicationCode) -> list[Term]:
    """Return the calls and assignments of a statement in a class, without those that only compute an argument."""
    terms = terms_of(macro, code)
    if macro.node.kind == "call" and macro.node.name != "included":
        # The application may define the macro, and then the trace only has what that does.
        return [term for term in terms if term.name == macro.node.name][-1:] or terms
    inner = {part for term in terms if term.name != "included" for part in term.walk() if part is not term}
    return [term for term in terms if term not in inner]


def _is_known_wrapper(decorator: Term, function: CodeDefinition) -> bool:
    wrappers = (wrapper for wrapper in retry_facts().wrappers if decorator.name in wrapper.marks)
    return any(text in function.module.text for wrapper in wrappers for text in wrapper.used)


def _is_private(member: CodeDefinition) -> bool:
    lines = member.module.text.split("\n")
    sections = _PRIVATE_SECTION.findall("\n".join(lines[: member.lines.start]))
    return sections[-1:] == ["private"] or _PRIVATE.match(lines[member.lines.start]) is not None


def _enqueues(call: Term, job: str, methods: set[str], code: ApplicationCode) -> bool:
    """Return whether a chain of calls has one of the methods, and starts at the job or is given the job."""
    links = list(call.chain())
    enqueues = [link for link in links if link.kind == "call" and link.name in methods]
    if not enqueues:
        return False
    if links[-1].kind == "function":  # a function of the same file has no name in the trace
        return re.search(rf"\b{re.escape(job)}\b", code.line_at(links[-1].place)) is not None
    given = (term for link in enqueues for argument in link.arguments for term in argument.walk())
    return any(term.name == job for term in (*links, *given))


def _links_of(call: Term, job: str) -> Iterator[Term]:
    """Yield the calls of a chain, and those on a new job that it is given: `dispatch((new Pay)->delay(5))`."""
    for link in call.chain():
        if link.kind == "call":
            yield link
        for argument in link.arguments:
            if any(inner.kind == "new" and inner.name == job for inner in argument.chain()):
                yield from _links_of(argument, job)
