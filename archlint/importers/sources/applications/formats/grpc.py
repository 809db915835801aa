"""The service config of gRPC, as a JSON file or as a text in source."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.sources.applications.formats.source import ending
from archlint.importers.sources.applications.texts import Text
from archlint.production.programs import Value

_LIST = re.compile(r"""methodConfig["']?\s{0,9}:\s{0,9}\[""")
_PAIR = re.compile(r"""(\w{1,40})["']?\s{0,9}:\s{0,9}["']?([\w.]{1,200}|\[[^\[\]{}]{0,400}\])""")


def method_configs(text: Text) -> Iterator[tuple[int, list[str], dict[str, Value]]]:
    """Each with its index, the services that it names, and its settings by their innermost keys."""
    code = text.code.replace('\\"', "  ")  # of the same length, so that places hold
    for found in _LIST.finditer(code):
        end = ending(code, found.end(), "")
        at = code.find("{", found.end(), end)
        while at >= 0:
            last = ending(code, at + 1, "")
            pairs = list(_PAIR.finditer(code, at, last))
            stated = {own[1]: Value(re.sub(r"[^\w.]+", " ", own[2]), text.origin(*own.span(1))) for own in pairs}
            if "hedgingPolicy" in code[at:last]:
                stated.pop("maxAttempts", None)
            yield at, [own[2] for own in pairs if own[1] == "service"], stated
            at = code.find("{", last, end)
