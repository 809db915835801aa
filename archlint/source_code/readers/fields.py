"""Tells a field from an action in Go, Java and Ruby, where both are calls without arguments."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.source_code.budget import spend
from archlint.source_code.syntax.codebase import folders_above
from archlint.source_code.tracing.terms import Term
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.vocabulary import is_logger, is_named, words_in

_FIELD = (
    r"\brecord \w++\([^{{;]{{0,2000}}?\b{name}\s*+[,)]"  # a component of a Java record
    r"|\b{name}\(\)[^{{;\n]{{0,80}}+\{{\s*+return [\w.]++;?\s*+\}}"  # a plain getter
    r"|\bt\.\w++ ['\":]{name}\b"  # a column in Rails' schema
    r"|\b(?:attr_reader|attr_accessor|attribute|belongs_to|has_one|has_many|validates) [\w:, ]{{0,400}}?:{name}\b"
)


def is_known_field(call: Term, trace: CodeTrace) -> bool:
    """Return whether the code declares a field of the call's name, or each of its words is a typical one."""
    name = re.escape(call.name)
    texts = [text for text in map(trace.codebase.read, dict.fromkeys(_paths_for(call, trace))) if call.name in text]
    spend(len(texts))
    if any(re.search(rf"\bdef {name}\b", text) for text in texts):
        return False
    if any(re.search(_FIELD.format(name=name), text) for text in texts):
        return True
    return is_logger(call.name) or all(is_named("field word", word) for word in words_in(call.name))


def _paths_for(call: Term, trace: CodeTrace) -> Iterator[str]:
    """Yield the files that may declare the class of a call's receiver."""
    module = trace.entry.module
    yield module.path
    classes = ("".join(map(str.capitalize, words_in(owner.name))) for owner in call.receiver.chain())
    for name in sorted({*classes, *trace.entry.words}):
        yield from trace.codebase.paths_for(module, name)
    if "shared-folder" in module.grammar.traits:
        yield from trace.codebase.sources_in(posixpath.dirname(module.path), module)
    if "bare-calls" in module.grammar.traits:
        yield from (posixpath.join(folder, "db/schema.rb") for folder in folders_above(module.path))
