"""Whatever the readers make of a program, cutting its cited line is noticed and reformatting it is not."""

import random
import re
from pathlib import Path

import pytest
import yaml

from tests.support.gate.cited_code import outcome
from tests.support.gate.one_call import manifest_citing
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci", one_in=6)]

FILES = sorted((Path(__file__).parents[2] / "source_code" / "edits").glob("*.yaml"))
PROGRAMS = {program["id"]: program for file in FILES for program in yaml.safe_load(file.read_text("utf-8"))}
STRING_OR_BREAK = re.compile(r"""(["'`]).*?\1|(?<=\w\()(?!\))""")
UNRELATED = {"py": "unrelated = 1", "rb": "UNRELATED = 1", "go": "var unrelated = 1", "php": "const UNRELATED = 1;"}


def start(name, line=None):
    """Commit a program whose manifest cites a line. Return the file, its lines and the cited line's index."""
    program = PROGRAMS[name]
    file, cited = program["cite"].split(":")
    field = f"timeout: {program['seconds']}s" if program["kind"] == "number" else "idempotency: {key: id}"
    commit({**program["files"], "archlint.yaml": manifest_citing(field, f"{file}:{line or cited}")})
    return file, program["files"][file].split("\n"), int(line or cited) - 1


@pytest.mark.parametrize("name", PROGRAMS)
def test_deleting_the_cited_line_is_noticed(archlint, name):
    file, lines, index = start(name)
    write({file: "\n".join(lines[:index] + lines[index + 1 :])})
    assert outcome(archlint)


@pytest.mark.parametrize("name", [name for name in PROGRAMS if PROGRAMS[name]["kind"] != "number"])
def test_a_citation_of_any_other_call_is_not_verified_against_the_wrong_code(archlint, name, request):
    program = PROGRAMS[name]
    lines = program["files"][program["cite"].split(":")[0]].split("\n")
    calls = [number for number, line in enumerate(lines, 1) if re.fullmatch(r"\s+[^#/]*\w\(.*\);?", line)]
    calls = [number for number in calls if not re.search(r"(?i)log|print|console|metrics", lines[number - 1])]
    chosen = random.Random(f"{request.config.getoption('seed')} {name}").choice(calls or [None])
    file, lines, index = start(name, chosen)
    write({file: "\n".join(lines[:index] + lines[index + 1 :])})
    assert outcome(archlint)


@pytest.mark.parametrize("name", PROGRAMS)
def test_wrapping_lines_and_adding_a_declaration_passes(archlint, name, request):
    file, lines, index = start(name)
    choices = random.Random(f"{request.config.getoption('seed')} {name}")

    def wrapped(match):
        return match[0] or choices.choice(("", "\n" + " " * 24))

    others = [choices.randrange(len(lines)) for _ in range(3)]
    for number in {index, *others}:
        if not re.search("^\\s*(#|//)|SELECT|INSERT|UPDATE", lines[number]):
            lines[number] = STRING_OR_BREAK.sub(wrapped, lines[number])
    write({file: "\n".join([*lines, UNRELATED.get(file.rpartition(".")[2], "class Unrelated {}"), ""])})
    assert outcome(archlint) == set()
