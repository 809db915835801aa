"""Applies the spreads and merges of a file to one of its settings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import islice

from archlint.source_code.settings.code_text import CodeText
from archlint.source_code.settings.expressions import Evaluator
from archlint.source_code.settings.mentions import Form, Mention
from archlint.source_code.settings.values import Evaluated, either, entries_of, entry_at, merged

_RECEIVER = re.compile(r"""(?<![\w.])(\w{1,80})\.\w{1,20}\(\s{0,80}["']?(?:\w{1,80}\.)?\Z""")
_MAX_USES = 20
_MAX_COPIES = 2
"""Through how many further variables a mapping is followed."""


class Overrides:
    """The overrides in a file. `clients` are the texts that create a library's client, such as `new Pool(`."""

    def __init__(self, evaluator: Evaluator, text: CodeText, clients: Sequence[str] = ()) -> None:
        self._evaluator = evaluator
        self._text = text
        self._clients = {word for client in clients for word in re.findall(r"\w+", client)[-1:]}

    def applied_to(self, mention: Mention, key: str, value: Evaluated, *, follows_copies: bool) -> Evaluated:
        """Return what is left of the value that a mention gives to a key."""
        result: Evaluated | None = value
        if mention.form is Form.KEY:
            result = self._entry(mention.start, (), value, _MAX_COPIES if follows_copies else 0)
        elif mention.form is Form.FOLLOWED:  # `options.put("size", 5)`, and later `options.putAll(extra)`
            receiver = _RECEIVER.search(self._text.code, max(mention.start - 200, 0), mention.start)
            if receiver:
                result = entry_at(self.changed(Evaluated({key: value}), receiver[1], mention.start), (key,))
        return result or Evaluated()

    def may_add(self, mapping: Mention, key: str) -> bool:
        """Return whether a mapping without a key may get it, as `pool` does in `{pool: {min: 1}, ...extra}`."""
        return self._entry(mapping.start, (key,), None, _MAX_COPIES if mapping.form is Form.KEY else 0) is not None

    def changed(self, mapping: Evaluated, variable: str, start: int = 0) -> Evaluated:
        """Return a variable's mapping, in which the entries that a statement after `start` may set are unknown."""
        changes = filter(None, (self._text.statement_at(use).change_at(use) for use in self._uses(variable, start)))
        possible = [entries_of(either(self._evaluator.of(change), Evaluated(None))) for change in changes]
        return Evaluated(merged([entries_of(mapping), *possible]), mapping.origin) if possible else mapping

    def _entry(self, offset: int, inner: tuple[str, ...], value: Evaluated | None, copies: int) -> Evaluated | None:
        """Return what becomes of the `value` under the keys `inner` of the key or variable at an offset.

        None stands for an absent key. If the mapping is assigned to a variable, and a copy of that has another value,
        the result is unknown.
        """
        holder = self._text.statement_at(offset).holder_at(offset)
        path = (*holder.path, *inner)
        if holder.merged_for in self._clients and not holder.is_merged:
            return Evaluated()
        if holder.is_merged:
            value = entry_at(self._evaluator.of(holder.mapping), path)
        if not holder.variable or not path:
            return value
        if entry_at(self.changed(Evaluated({}), holder.variable, offset), path[:1]):
            return Evaluated()
        copied = (self._entry(use, path, value, copies - 1) for use in self._uses(holder.variable, offset) if copies)
        return value if all(_text_of(copy) == _text_of(value) for copy in copied) else Evaluated()

    def _uses(self, variable: str, start: int) -> list[int]:
        """Return the offsets of a variable after `start`."""
        pattern = re.compile(rf"{re.escape(variable)}(?<![\w$].{{{len(variable)}}})(?![\w$])")
        code = self._text.code
        offsets = (match.start() for match in islice(pattern.finditer(code, start + 1), _MAX_USES))
        return [at for at in offsets if code.endswith("...", 0, at) or not code.endswith(".", 0, at)]


def _text_of(value: Evaluated | None) -> str | None:
    return value.text if value else None
