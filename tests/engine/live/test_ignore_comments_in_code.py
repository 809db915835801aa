"""An ignore comment in source code has the language's own syntax, and holds in the gate and in later audits."""

import json

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import blocking_findings, codes
from tests.support.gate.suppressions import ALLOW, hints, paste

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

CODE = """\
const stripe = require("stripe")(process.env.KEY);
async function collect(id) {
  for (let attempt = 0; attempt < 3; attempt++) {
    try {
      return await stripe.charges.create({ amount: 5 }, { idempotencyKey: `${id}-${attempt}` });
    } catch (error) {
      console.log(error);
    }
  }
}
"""
CHARGE = "      return await stripe"
IGNORE = "archlint: ignore[PRM070] each customer can pay once"


def application(file: str, code: str = CODE) -> dict[str, str]:
    return {
        "archlint.yaml": "archlint: 1\nsystem: {name: shop, slo: 99.9%}\nfrom: auto\n",
        "compose.yaml": f"services:\n  worker: {{build: ., restart: always, command: node {file}}}\n",
        "package.json": '{"dependencies": {"stripe": "^14.0.0"}}\n',
        file: code,
    }


@pytest.fixture
def audit(archlint):
    """Return a function that gives the codes of the blocking findings in one file."""

    def codes_in(file: str) -> list[str]:
        findings = blocking_findings(json.loads(archlint("check", "--format", "json").out))
        return codes([finding for finding in findings if finding["file"] == file])

    return codes_in


@pytest.mark.parametrize("file", ["worker.js", "worker.mjs", "worker.ts"])
def test_the_printed_ignore_is_valid_code_and_still_holds_in_an_audit(gate, audit, file):
    commit(application(file, CODE.replace("`${id}-${attempt}`", "id")))
    write({file: CODE})
    assert audit(file) == ["PRM070"]
    stop = gate(ALLOW)
    assert [(place, comment.split()[0]) for place, _, comment in hints(stop)] == [(file, "//")]
    paste(stop)
    assert gate(ALLOW) == []
    assert gate() != []
    commit({})
    assert audit(file) == []


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (f"// {IGNORE}", []),
        (f"/* {IGNORE} */", []),
        (f'log("see // {IGNORE}");', ["PRM070"]),
        ("// another comment", ["PRM070"]),
    ],
)
def test_only_a_real_comment_counts(audit, line, expected):
    write(application("worker.js"))
    edit("worker.js", CHARGE, f"  {line}\n{CHARGE}")
    assert audit("worker.js") == expected


def test_an_ignore_for_the_gate_is_not_unused_in_an_audit(audit):
    write(application("worker.js", f"// archlint: ignore[CHG011] reviewed\n{CODE}"))
    assert audit("worker.js") == ["PRM070"]


def test_an_ignore_in_another_file_may_still_name_the_finding(gate):
    commit(application("worker.js", CODE.replace("`${id}-${attempt}`", "id")))
    write({"worker.js": CODE, "notes.md": "# archlint: ignore[PRM070] worker.js/worker: each customer can pay once\n"})
    assert gate(ALLOW) == []
