"""Finds the class of a job, and the settings that it has or inherits."""

from __future__ import annotations

import re

lazy from tree_sitter import Node

from archlint.knowledge.retries import RetryLibrary
from archlint.source_code.retries.application import ApplicationCode, CodeClass, class_of
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import call_of
from archlint.source_code.syntax.lowering import field_of, text_of
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.terms import Term


def job_class(tracer: AttemptTracer, library: RetryLibrary) -> CodeClass | None:
    """Return the job class of this library that the trace runs, or None. It may inherit the traced method."""
    entry = tracer.trace.entry
    if entry.name not in library.methods or entry.owner not in entry.module.classes:
        return None
    ancestors = tracer.code.ancestors
    heirs = [found for found in map(class_of, tracer.trace.followed) if class_of(entry) in ancestors(found)]
    job = max(heirs, key=lambda found: (len(ancestors(found)), found.name))
    return None if tracer.code.parent_names(job).isdisjoint(library.marks) else job


def inherited(name: str, job: CodeClass, code: ApplicationCode) -> CodeDefinition | None:
    return next((member for ancestor in code.ancestors(job) for member in reversed(ancestor.members(name))), None)


def class_decorators(job: CodeClass, code: ApplicationCode) -> list[Term]:
    """Return the decorators or attributes of the class itself, as calls."""
    module = job.module
    raw = _declaration_of(job)
    if raw is None:
        return []
    body = field_of(raw, "body") or raw
    own = [found for found in module.lowering.decorators(raw) if found.start_byte < body.start_byte]
    near = CodeDefinition(module, raw, job.name, "")
    return [call_of(module.lowering.lower(decorator), near, code) for decorator in own]


def bare_macros(job: CodeClass) -> list[Term]:
    """Return the calls without arguments in the body of a Ruby class, which its module doesn't list."""
    raw = _declaration_of(job)
    statements = job.module.lowering.parts(field_of(raw, "body")) if raw else []
    names = (statement for statement in statements if statement.type == "identifier")
    return [Term("name", text_of(name), place=(job.module.path, name.start_point[0])) for name in names]


def _declaration_of(job: CodeClass) -> Node | None:
    line = job.declared.line
    text = job.module.text.split("\n")[line].encode(errors="replace")
    keyword = re.search(rb"\b(?:class|module|trait)\b", text)
    point = line, keyword.start() if keyword else len(text) - len(text.lstrip())
    root = next((root for root in job.module.roots if root.end_point > point), job.module.roots[-1])
    raw = root.descendant_for_point_range(point, point)
    while raw is not None and not (raw.is_named and job.module.lowering.role(raw) == "class"):
        raw = raw.parent
    return raw
