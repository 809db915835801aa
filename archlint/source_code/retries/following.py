"""Traces a definition, and loads the other files that its keys, arguments and retries come from."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.tracing.terms import NOTHING, Term

_MAX_ROUNDS = 3
_MAX_FILES = 12


def follow_definition(
    entry: CodeDefinition,
    code: ApplicationCode,
    needed: Callable[[AttemptTracer], Iterable[Term]],
    files: frozenset[str] = frozenset(),
    names: frozenset[str] = frozenset(),
) -> AttemptTracer:
    """Trace through these files and helpers, and through those behind the `needed` terms. Raises UNVERIFIABLE."""
    files |= {entry.module.path}
    for _ in range(_MAX_ROUNDS):
        tracer = AttemptTracer(entry, code, files, names)
        unresolved = tracer.run(()).unresolved
        uses = dict.fromkeys(unresolved[term] for term in needed(tracer) if term in unresolved)
        helpers = [found for use in uses for found in code.resolve(use, None)]
        more_files = files.union(found.module.path for found in helpers)
        more_names = names.union(found.name for found in helpers if found.is_function)
        if (more_files, more_names) == (files, names) or len(more_files) > _MAX_FILES:
            break
        files = more_files
        names = more_names
    return tracer


def terms_of(setting: CodeDefinition, code: ApplicationCode) -> list[Term]:
    """Return the calls and assignments of a definition, with imported constants. Its own value is the last one."""

    def constants(tracer: AttemptTracer) -> Iterable[Term]:
        return (term for term in tracer.trace.unresolved if term.kind in ("name", "member"))

    return [step.term for step in follow_definition(setting, code, constants).trace.steps]


def value_of(setting: CodeDefinition, code: ApplicationCode) -> Term:
    """Return the value of a named constant, or the result of a method."""
    pairs = (term for term in reversed(terms_of(setting, code)) if term.kind == "pair")
    return next(pair.parts[1] for pair in pairs if pair.label == setting.name)


def call_of(call: SyntaxNode, near: CodeDefinition, code: ApplicationCode) -> Term:
    """Return a decorator or another call, without following it. Its arguments mean what they do in `near`."""
    module = near.module
    names = {node.name for node in call.walk() if node.kind == "name"}
    files = frozenset(path for name in names for path in code.paths_for(module, name))
    tracer = AttemptTracer(near, code, files | {module.path}, frozenset())
    arguments = [tracer.visit(argument) for argument in call.children[1:]]
    imported = module.imports.get(call.name)
    return Term("call", imported.name if imported else call.name, [NOTHING, *arguments], (module.path, call.line))
