from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any, get_origin

import pytest

from archlint.manifest.corrections.corrector import MAX_SUGGESTIONS
from archlint.manifest.corrections.messages import describe_path
from archlint.manifest.manifest import Manifest
from archlint.manifest.models import SECTIONS, load
from archlint.manifest.shapes import Arm, arms, fields
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.reader import read
from archlint.manifest.validation import validate
from archlint.manifest.wording import plain

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def problems(body: str, head: str = HEAD) -> list[tuple[str, tuple[str | int, ...], str, int, int, str]]:
    """Code, path, on, line (of the body), column and message of each problem."""
    document = read((head + body).encode(), "archlint.yaml")
    found = validate(document)[1]
    placed = [(problem, document.spans.place_of(problem.path, problem.on)) for problem in found]
    skipped = head.count("\n")
    return [(one.code, one.path, one.on, at.line - skipped, at.column, one.message) for one, at in placed]


def only(body: str, head: str = HEAD) -> tuple[str, tuple[str | int, ...], str, int, int, str]:
    (problem,) = problems(body, head)
    return problem


def message(body: str) -> str:
    return only(body)[-1]


def manifest(body: str) -> Manifest:
    found, wrong = validate(read((HEAD + body).encode(), "archlint.yaml"))
    assert wrong == []
    assert found is not None
    return found


@pytest.mark.parametrize(
    ("one", "of"),
    [
        ("    replcas{}: 1\n", "services:\n  web:\n"),
        ("  s{}: {{tier: critical{}}}\n", "services:\n"),
        ("servces{}: {{}}\n", ""),
    ],
)
def test_only_the_first_errors_get_a_fix(one: str, of: str) -> None:
    """To look for what was meant takes a millisecond or two, and a file may have a hundred thousand words."""
    count = MAX_SUGGESTIONS + 50
    text = HEAD + of + "".join(one.format(at, at) for at in range(count))
    found = validate(read(text.encode(), "archlint.yaml"))[1]
    assert (len(found), sum(problem.hint is not None for problem in found)) == (count, MAX_SUGGESTIONS)


def test_sections_that_are_not_there_are_empty() -> None:
    found = manifest("")
    assert (found.archlint, found.system.name, found.as_of) == (1, "shop", None)
    assert (found.services, found.guards, found.topology) == ({}, [], None)


def test_the_manifest_has_every_section_and_no_other() -> None:
    assert sorted(Manifest.__struct_fields__) == sorted(SECTIONS.keys() - {"from"})


def test_quantities_are_held_in_canonical_units_and_names_keep_their_order() -> None:
    found = manifest("services:\n  b: {load: {peak: 1.2k/s}}\n  a: {queue: {timeout: 200ms}}\n")
    assert list(found.services) == ["b", "a"]
    load = found.services["b"].load
    assert load is not None
    assert load.peak == 1200


def test_defaults_are_merged_before_validation() -> None:
    found = manifest("defaults: {call: {timeout: 500ms}}\nservices: {a: {calls: [{to: b}]}}\n")
    calls = found.services["a"].calls
    assert calls is not None
    assert calls[0].timeout == 0.5


def test_an_unknown_field_names_the_one_that_was_meant() -> None:
    assert only("services:\n  checkout:\n    replcas: 12\n") == (
        "MAN002",
        ("services", "checkout", "replcas"),
        "key",
        3,
        5,
        "unknown field `replcas` in a service; did you mean `replicas`?",
    )


def test_a_text_is_not_true_or_false() -> None:
    assert only('services:\n  a:\n    calls: [{to: b, required: "no"}]\n') == (
        "MAN002",
        ("services", "a", "calls", 0, "required"),
        "value",
        3,
        31,
        '`required` must be true or false, got string "no"',
    )


def test_a_word_outside_a_vocabulary_names_the_vocabulary() -> None:
    assert only("services: {a: {tier: crit}}\n") == (
        "MAN002",
        ("services", "a", "tier"),
        "value",
        1,
        22,
        "`tier` must be `critical`, `important` or `best-effort`, got `crit`",
    )


def test_a_section_of_names_is_no_list() -> None:
    assert only("services: [checkout]\n") == (
        "MAN002",
        ("services",),
        "value",
        1,
        11,
        "`services` must be a mapping of names, got a list",
    )


def test_a_number_without_its_unit_is_man005() -> None:
    assert only("services: {a: {load: {peak: 1200}}}\n") == (
        "MAN005",
        ("services", "a", "load", "peak"),
        "value",
        1,
        29,
        "`peak`: 1200 has no unit; write a rate such as 1200/s",
    )


def test_a_missing_field_is_reported_at_what_lacks_it() -> None:
    assert only("flows:\n  buy: {peak: 3/s}\n") == (
        "MAN002",
        ("flows", "buy"),
        "key",
        2,
        3,
        "missing field `entry` in a flow",
    )


def test_what_every_manifest_needs() -> None:
    assert problems("services: {}\n", head="") == [
        ("MAN002", (), "key", 1, 1, "missing field `archlint` in the manifest"),
        ("MAN002", (), "key", 1, 1, "missing field `system` in the manifest"),
    ]


def test_a_version_of_the_language_that_is_not_known() -> None:
    assert only("archlint: 2\nsystem: {name: shop}\n", head="") == (
        "MAN002",
        ("archlint",),
        "value",
        1,
        11,
        "unsupported manifest format version; `archlint` must be 1, got 2",
    )


def test_a_bad_name_is_reported_at_the_name() -> None:
    words = "names start with a letter or digit and contain only letters, digits, `.`, `_` and `-`"
    assert only("services:\n  check out: {}\n") == (
        "MAN002",
        ("services", "check out"),
        "key",
        2,
        3,
        f"invalid name `check out`; {words}",
    )
    assert only("brokers:\n  events:\n    topics:\n      a b: {}\n")[1:5] == (
        ("brokers", "events", "topics", "a b"),
        "key",
        4,
        7,
    )


def test_a_model_that_refuses_a_mapping_as_a_whole_is_reported_at_its_name() -> None:
    assert only("services:\n  a:\n    calls:\n      - {to: a, any_of: [b]}\n") == (
        "MAN002",
        ("services", "a", "calls", 0),
        "key",
        4,
        14,
        "a call needs exactly one of `to` and `any_of`",
    )


@pytest.mark.parametrize(
    ("body", "said"),
    [
        ("servces: {}\n", "unknown section `servces`; did you mean `services`?"),
        ("zzz: {}\n", "unknown section `zzz`"),
        ("topology: [a]\n", "`topology` must be a mapping, got a list"),
        ("guards: {action: drop}\n", "`guards` must be a list, got a mapping"),
        ("services: {a: 3}\n", "a service must be a mapping, got 3"),
        ("services: {a: {calls: [3]}}\n", "a call must be a component name or a mapping, got 3"),
        ("services: {a: {peak: 3/s}}\n", "unknown field `peak` in a service"),
        ("services: {a: {load: {zzz: 3}}}\n", "unknown field `zzz` in `load`"),
        ("brokers: {bus: {topics: {a: {replicas: 3}}}}\n", "unknown field `replicas` in a topic"),
        (
            "services: {a: {technology: Postgres 15}}\n",
            '`technology` must be a lower-case name with an optional `@version`, got string "Postgres 15"',
        ),
        ("services: {a: {owner: 3}}\n", "`owner` must be a non-empty string, got 3"),
        ("services: {a: {cells: [1]}}\n", "`cells` must be a count, `none` or a mapping, got a list"),
        (
            "services: {a: {calls: [{to: b, retries: {on: [conect]}}]}}\n",
            "each item in `on` must be `connect`, `timeout`, `5xx`, `429`, `reset`, `conflict` or `any`, got `conect`",
        ),
        ("services: {a: {calls: [{to: b, share: 130%}]}}\n", "`share`: expected at most 100%, got `130%`"),
        ("services: {a: {load: {peak: -5/s}}}\n", "`peak`: expected zero or more, got -5/s"),
        ("services: {a: {calls: [{to: b, retries: {attempts: 0}}]}}\n", "`attempts`: expected at least 1, got 0"),
        ("as_of: 2026-13-01\n", "`as_of`: `2026-13-01` is not a valid date"),
        ("as_of: soon\n", '`as_of` must be a date (YYYY-MM-DD), got string "soon"'),
        ("topology: {links: [{between: [a]}]}\n", "`between` must be a list of 2, got a list of 1"),
        ("services: {a: {patterns: outbox}}\n", '`patterns` must be a list, got string "outbox"'),
        ("brokers: {e: {topics: [orders]}}\n", "`topics` must be a mapping of names, got a list"),
    ],
)
def test_what_is_wrong_is_said_in_the_words_of_a_person(body: str, said: str) -> None:
    assert message(body) == said


def test_all_problems_come_at_once_in_the_order_of_the_file() -> None:
    body = "flows: {buy: {peak: 3}}\nservices:\n  a: {tier: crit, replcas: 3}\n  b: {load: {peak: 3}}\nzzz: 1\n"
    assert [(line, column) for *_, line, column, _ in problems(body)] == [
        (1, 9),
        (1, 21),
        (3, 13),
        (3, 19),
        (4, 20),
        (5, 1),
    ]


def test_a_null_is_reported_by_the_reader_alone() -> None:
    assert problems("services: {a: {calls: [{to: }]}}\nflows: {buy: {entry: }}\n") == []
    assert problems("system: {name: }\n", head="archlint: 1\n") == []
    assert problems("system:\n", head="archlint: 1\n") == []


def test_a_required_section_without_a_value_makes_no_manifest() -> None:
    assert validate(read(b"archlint: 1\nsystem:\n", "archlint.yaml")) == (None, [])


def test_a_problem_of_defaults_is_reported_once_and_at_defaults() -> None:
    body = "defaults: {call: {timeout: 5}}\nservices: {a: {calls: [{to: b}, {to: c}]}}\n"
    assert only(body)[:5] == ("MAN005", ("defaults", "call", "timeout"), "value", 1, 28)


def test_values_are_named_as_a_person_would() -> None:
    values: list[object] = [True, None, 3, 1.5, float("nan"), "x", {}, []]
    words = ["true", "nothing", "3", "1.5", ".nan", 'string "x"', "a mapping", "a list"]
    assert [plain(value) for value in values] == words
    assert plain("a" * 100) == f'string "{"a" * 57}..."'


# -- every error that the models can raise, in words

BAD_VALUES: tuple[object, ...] = ("zz zz", "", 1.5, -1, True, [], [[]], {"zz": 1}, [{"zz": 1}])
JARGON = re.compile(
    r"Input should|valid (string|integer|boolean|number|dictionary|list)|extra_forbidden|dictionary|instance of|"
    r"[a-z]Spec\b|Literal|pydantic|discriminator|\btag\b|union|Value error|Extra inputs|Field required|None"
)

Path = tuple[str | int, ...]


def routes(arm: Arm, path: Path, seen: set[type]) -> Iterator[Path]:
    """A path to every field of every model, each model once."""
    if arm.model and arm.model not in seen:
        seen.add(arm.model)
        yield (*path, "zz")
        for key, info in fields(arm.model).items():
            yield (*path, key)
            for part in arms(info.annotation, tuple(info.metadata)):
                yield from routes(part, (*path, key), seen)
    elif arm.items:
        step: str | int = "aa" if get_origin(arm.type) is dict else 0
        yield (*path, step)
        for part in arms(arm.items):
            yield from routes(part, (*path, step), seen)


def all_routes() -> list[Path]:
    seen: set[type] = set()
    return [path for key in SECTIONS for arm in arms(load(key)) for path in [(key,), *routes(arm, (key,), seen)]]


def nested(path: Path, value: Any) -> Any:
    for step in reversed(path):
        value = {step: value} if isinstance(step, str) else [value]
    return value


def refused(path: Path) -> Iterator[Problem]:
    for value in BAD_VALUES:
        data = {"archlint": 1, "system": {"name": "shop"}, **nested(path, value)}
        yield from validate(read(json.dumps(data).encode(), "archlint.yaml"))[1]


SLICES = 8


@pytest.mark.tier("ci", one_in=SLICES)
@pytest.mark.parametrize("start", range(SLICES))
def test_no_message_has_the_words_of_a_library(start: int) -> None:
    said = set()
    for path in all_routes()[start::SLICES]:
        problems = list(refused(path))
        field = path[:-1] if path[-1] == 0 else path  # a list of the wrong length is refused as a whole
        assert any(problem.path[: len(field)] == field for problem in problems), f"no bad value is reported at {path}"
        said |= {problem.message for problem in problems}
    assert said
    assert [one for one in sorted(said) if JARGON.search(one)] == []
    assert [one for one in sorted(said) if "cannot be nothing" in one or one.endswith(".")] == []


def test_things_are_called_by_their_kind() -> None:
    seen: set[type] = set()
    items: dict[str, None] = {}
    for path in (path for key in SECTIONS for arm in arms(load(key)) for path in routes(arm, (key,), seen)):
        if path[-1] == "zz" and path[-2] in ("aa", 0):
            items[describe_path(path[:-1])] = None
    words = (
        "a `no_effect` entry, a broker, a cache, a call, a ceiling, a certificate, a change type, a client,"
        " a consumer, a counter,"
        " a dependency, a fallback, a filter, a flow, a guard, a job, a key, a layer, a link, a lock, a measurement,"
        " a member, a network, a producer, a projection, a region, a reservation, a shadow,"
        " a snapshot, a step, a team, a temporary flag, a topic, a transaction, a waiver, a zone, an alarm,"
        " an experiment, an external service, an invariant, an operation"
    )
    assert ", ".join(sorted(items)) == words
    assert describe_path(("services", "checkout")) == "a service"
    assert describe_path(("datastores", "ledger")) == "a datastore"


def test_a_good_manifest_costs_no_words() -> None:
    script = (
        "import sys; from archlint.manifest.loading import load;"
        "assert load(b'archlint: 1\\nsystem: {name: shop}\\nservices: {a: {}}\\n', 'x').manifest;"
        "print([name for name in ('archlint.manifest.diagnosis', 'archlint.manifest.shapes',"
        " 'archlint.manifest.overrides', 'archlint.manifest.models.components.datastores') if name in sys.modules])"
    )
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    assert run.stdout == "[]\n"
