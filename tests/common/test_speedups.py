"""Each trick of `archlint.common.speedups` gives what the plain way gives."""

from __future__ import annotations

import copy
import dataclasses
import gc
import inspect
import subprocess
import sys
from collections.abc import Callable
from itertools import product
from pathlib import Path
from typing import Any

import pytest

from archlint.common import records
from archlint.common.speedups.process import without_garbage_collection

MANIFEST = Path(__file__).parents[2] / "fixtures" / "systems" / "payments-risky.archlint.yaml"
CHECK = ["check", str(MANIFEST), "--format", "json", "--today", "2026-11-20"]


def outcome(use: Callable[[], object]) -> object:
    """Return the text of the result, or the class of the error."""
    try:
        return repr(use())
    except (TypeError, AttributeError) as error:
        return type(error)


def python(script: str, *arguments: str) -> tuple[int, str, str]:
    run = subprocess.run([sys.executable, "-c", script, *arguments], capture_output=True, text=True)
    return run.returncode, run.stdout, run.stderr


def uses_of_a_dataclass(library: Any, options: dict[str, bool]) -> list[object]:
    @library.dataclass(slots=True, **options)
    class Pool:
        size: int
        name: str = "main"
        users: tuple[str, ...] = library.field(default_factory=tuple)
        note: str = library.field(default="", compare=False)

    pool = Pool(size=2)
    uses = [
        lambda: pool,
        lambda: Pool(2, "spare", ("web",)),
        lambda: Pool(),
        lambda: Pool(size=2, other=1),
        lambda: pool == Pool(size=2, note="other"),
        lambda: pool == Pool(size=3),
        lambda: pool < Pool(size=3),
        lambda: hash(pool),
        lambda: library.replace(pool, name="spare"),
        lambda: library.replace(pool, note="new", size=3),
        lambda: library.replace(pool, other=1),
        lambda: copy.deepcopy(pool),
        lambda: dataclasses.asdict(pool),
        lambda: Pool.__match_args__,
        lambda: [(name, found.kind) for name, found in inspect.signature(Pool).parameters.items()],
        lambda: setattr(pool, "size", 3),
    ]
    return [outcome(use) for use in uses]


@pytest.mark.parametrize(("frozen", "kw_only", "order"), list(product((False, True), repeat=3)))
def test_a_record_acts_like_a_dataclass(frozen: bool, kw_only: bool, order: bool) -> None:
    options = {"frozen": frozen, "kw_only": kw_only, "order": order}
    assert uses_of_a_dataclass(records, options) == uses_of_a_dataclass(dataclasses, options)


@pytest.mark.parametrize("library", [records, dataclasses])
def test_a_field_may_be_named_self(library: Any) -> None:
    @library.dataclass(frozen=True)
    class Links:
        self: str

    assert Links("/orders").self == "/orders"


USES_OF_YAML = r"""
import re
assert isinstance(re.compile("a"), re.Pattern)
data = yaml.safe_load("[1, 0x1f, 1.5, yes, ~, 2026-11-20, 2026-11-20T10:00:00Z, '1', text]")
print(data, yaml.safe_dump(data))
try:
    yaml.safe_load("a: \x01")
except yaml.YAMLError as error:
    print(error)
"""


def test_pyyaml_reads_and_writes_the_same_with_late_patterns() -> None:
    plain = python(f"import yaml{USES_OF_YAML}")
    assert "unacceptable character" in plain[1]
    assert python(f"from archlint.common.speedups.yaml_import import yaml{USES_OF_YAML}") == plain


@pytest.mark.tier("ci")
def test_a_run_imports_pyyaml_with_late_patterns() -> None:
    """A plain `import yaml` that comes first would take the saving away."""
    script = (
        "import sys; from archlint.cli.main import main; main(sys.argv[1:])\n"
        "print(type(sys.modules['yaml'].reader.Reader.NON_PRINTABLE).__name__, file=sys.stderr)"
    )
    assert python(script, *CHECK)[2] == "_LazyPattern\n"


@pytest.mark.tier("ci")
def test_a_process_that_frees_nothing_gives_the_same_output_and_exit_code() -> None:
    arguments = [*CHECK, "--fail-on", "info"]
    plain = python("import sys; from archlint.cli.main import main; sys.exit(main(sys.argv[1:]))", *arguments)
    assert (plain[0], plain[2]) == (1, "")
    assert python("from archlint.cli.main import run; run()", *arguments) == plain


def test_the_collector_is_left_as_it_was() -> None:
    assert gc.isenabled()
    with without_garbage_collection():
        with without_garbage_collection():
            assert not gc.isenabled()
        assert not gc.isenabled()
    assert gc.isenabled()
