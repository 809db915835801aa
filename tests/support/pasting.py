"""Pastes the answer lines that `archlint check` prints in the current folder."""

import re
from pathlib import Path

from msgspec.structs import replace

from archlint.cli.editing.requests import request_of_check
from archlint.editing.pasting import record_answers
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import settings_finder
from archlint.files.discovery import Source
from archlint.manifest.models import SECTIONS

MANIFEST = "archlint.yaml"
_ANSWER = re.compile(rf"(?m)^    ((?:{'|'.join(SECTIONS)})(?:[.\[]\S+)?: .+)$")


def printed_lines(screen):
    return list(dict.fromkeys(_ANSWER.findall(screen)))


def pasted(text, lines):
    return text + "\n" + "".join(f"    {line}\n" for line in lines)


def paste_failures(*screens):
    """Return why lines of these screens can't be recorded: each one alone, and those of each screen together."""
    request = replace(request_of_check((MANIFEST,)), select=("MAN",), tries_fixes=False, cache=False)
    registry = load_registry(deferred=True)
    settings_of = settings_finder(request, registry)
    text = Path(MANIFEST).read_text("utf-8")
    together = [tuple(printed_lines(screen)) for screen in screens]
    alone = [(line,) for lines in together for line in lines]
    failures = []
    for lines in filter(None, dict.fromkeys([*alone, *together])):
        source = Source(MANIFEST, pasted(text, lines).encode())
        where = lines[0] if len(lines) == 1 else "all lines"
        recording = record_answers([source], request).get(source)
        if recording is None:
            failures.append(f"{where}: not recognised")
        elif recording.rejected:
            failures += [f"{where}: {line.text}: {why.reason}" for line, why in recording.rejected.items()]
        else:
            findings = check_sources([recording.result], request, settings_of, registry).findings
            failures += [f"{where}: {found.message}" for found in findings if found.code in MANIFEST_ERRORS]
    return failures
