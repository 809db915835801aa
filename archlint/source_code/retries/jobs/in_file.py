"""Finds the options of the jobs at some lines of a file, without searching the whole application."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from msgspec.structs import replace

from archlint.knowledge.retries import RetryLibrary, retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.jobs.options import Job, JobOption, OptionReader, whole_option
from archlint.source_code.retries.rules import definitions_using, values_of
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule

_JOINED = ("marks", "methods", "errors", "excluded", "attempts", "retries", "delays", "enqueues", "harmless")


def names_at(lines: range, module: ParsedModule) -> list[str]:
    """Return the classes and definitions that have these lines, or that use a definition there."""
    homes = list(module.definitions_at(lines))
    users = [user for home in homes if home.name for user in module.mentioning(home.name)]
    names = [found.name for found in (*homes, *users)]
    names += (found.owner for found in (*homes, *users) if found.owner)
    if not homes:  # a decorator of the next class
        names += [name for name, declared in module.classes.items() if declared.line >= lines.start][:1]
    return list(dict.fromkeys(names))


def options_of(name: str, path: str, code: ApplicationCode) -> list[JobOption] | None:
    """Return the options of the job or the producer with this name in a file, or None if it has none."""
    module = code.module(path)
    library = _any_library(module.grammar.name) if module else None
    if module is None or library is None:
        return None
    reader = OptionReader(library, code)
    if name in module.classes:
        declared = CodeClass(module, name)
        entries = [entry for method in library.methods for entry in declared.members(method)]
        if entries:
            return list(reader.of_job(Job(name, library, [declared]), entries[0]))
        return None if code.parent_names(declared).isdisjoint(library.marks) else list(reader.of_class(declared))
    definitions = module.by_name.get(name, [])
    for definition in definitions:
        if _has_mark(definition, library):
            return list(reader.of_job(Job(name, library), definition))
    return [option for found in definitions for option in _beside_limits(found, library, code)] or None


def unread_options(name: str, path: str, code: ApplicationCode) -> Iterator[JobOption]:
    """Yield all that may configure or enqueue a job as unknown options. Unlike reading them, this traces nothing."""
    module = code.module(path)
    library = _any_library(module.grammar.name) if module else None
    if module is None or library is None:
        return
    for ancestor in code.ancestors(CodeClass(module, name)):
        members = (found for found in ancestor.module.definitions if found.owner == ancestor.name)
        configuring = [found for found in members if found.name not in library.methods]
        yield from map(whole_option, configuring)
        # One more option stands for the class, so that removing a member also shows.
        place = ancestor.module.path, ancestor.declared.line
        spelling = hash((*ancestor.head.split(), len(configuring)))
        yield JobOption(spelling, place, frozenset([place]), is_known=False, is_limit=True)
    functions = [found for found in module.by_name.get(name, ()) if not found.owner]
    for function in functions:
        decorators = function.source.partition(f"def {name}(")[0]  # or all of it, outside Python
        yield replace(whole_option(function), spelling=hash(tuple(decorators.split())))
    if library.enqueues:
        methods = {*library.enqueues, *library.holders}.difference(library.marks)
        users = [user for user in definitions_using(name, code) if any(map(user.mentions, methods))]
    else:  # only the name of a queue leads to the job
        users = list(code.definitions_with(*(f"{holder}(" for holder in library.holders)))
    yield from (whole_option(user) for user in users if user not in functions)


def _has_mark(definition: CodeDefinition, library: RetryLibrary) -> bool:
    if not definition.is_function or definition.node.kind != "function":
        return False
    return any(modifier.name in library.marks for modifier in definition.node.children[2].children)


def _beside_limits(producer: CodeDefinition, library: RetryLibrary, code: ApplicationCode) -> Iterator[JobOption]:
    """Yield the options of each call that enqueues a job with a limit, such as `queue.add(name, data, {attempts})`."""
    if not any(map(producer.mentions, library.holders)):
        return
    for call in terms_of(producer, code):
        has_limit = values_of(library.limits, call.arguments) or any(
            argument.name in library.limits for argument in call.arguments
        )
        if call.name in library.holders and has_limit:
            yield from OptionReader(library, code).in_terms([call])


@cache
def _any_library(language: str) -> RetryLibrary | None:
    """Return a language's job libraries as one, because the parent class that tells them apart may not be read."""
    libraries = [library for library in retry_facts().jobs.values() if language in library.languages]
    if not libraries:
        return None
    lists = {name: tuple(item for library in libraries for item in getattr(library, name)) for name in _JOINED}
    holders = {name: first for library in libraries for name, first in library.holders.items()}
    # Nothing evaluates an option here.
    return replace(libraries[0], holders=holders, evaluated=(), **lists)
