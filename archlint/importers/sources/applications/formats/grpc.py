"""Reads the service config of gRPC, from a JSON file or from a string in source code."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.sources.applications.texts import Text
from archlint.production.programs import Value
from archlint.source_code.settings.text_reader import expression_end

_METHOD_CONFIG_START = re.compile(r"""methodConfig["']?\s{0,9}:\s{0,9}\[""")
_PAIR = re.compile(r"""(\w{1,40})["']?\s{0,9}:\s{0,9}["']?([\w.]{1,200}|\[[^\[\]{}]{0,400}\])""")


def method_configs(text: Text) -> Iterator[tuple[int, list[str], dict[str, Value]]]:
    """Yield the offset, the service names and the settings (by innermost key) of each `methodConfig` entry."""
    code = text.code.replace('\\"', "  ")  # same length, so offsets stay valid
    for match in _METHOD_CONFIG_START.finditer(code):
        end = expression_end(code, match.end(), "")
        start = code.find("{", match.end(), end)
        while start >= 0:
            entry_end = expression_end(code, start + 1, "")
            settings: dict[str, Value] = {}
            services: list[str] = []
            for pair in _PAIR.finditer(code, start, entry_end):
                key, written_value = pair.groups()
                without_punctuation = re.sub(r"[^\w.]+", " ", written_value)
                settings[key] = Value(without_punctuation, text.origin(*pair.span(1)))
                if key == "service":
                    services.append(written_value)
            # Here `maxAttempts` counts hedged requests, not retries.
            if "hedgingPolicy" in code[start:entry_end]:
                settings.pop("maxAttempts", None)
            yield start, services, settings
            start = code.find("{", entry_end, end)
