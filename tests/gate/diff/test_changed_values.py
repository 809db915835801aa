"""Only a block that takes the place of another block is a rename."""

from __future__ import annotations

import pytest

from archlint.files.revision import revision_of
from archlint.gate.diff.changed_values import values_by_line
from archlint.gate.diff.lines import ChangedFile
from tests.support.gate.repository import commit, write

pytestmark = pytest.mark.usefixtures("repository")


@pytest.mark.parametrize(
    ("name", "base", "head", "expected"),
    [
        ("a.yaml", "from: auto\n", "from:\n  kubernetes: k8s\n", ("from", "auto", "")),
        ("a.yaml", "from: auto\n", "from: {kubernetes: k8s}\n", ("from", "auto", "")),
        ("a.yaml", "from: auto\n", "from:\n  - k8s\n", ("from", "auto", "")),
        ("a.yaml", "from:\n  kubernetes: k8s\n", "from: auto\n", ("from", "", "auto")),
        ("a.tfvars", "backup = false\n", "backup = {\n  days = 7\n}\n", ("backup", "false", "")),
        ("a.yaml", "web:\n  count: 1\n", "front:\n  count: 1\n", ("", "web", "front")),
    ],
)
def test_a_value_that_becomes_a_block_keeps_its_key(name, base, head, expected):
    commit({name: base})
    write({name: head})
    value = values_by_line(ChangedFile(name, revision_of("HEAD", ["."])))[1][0]
    assert (value.key, value.base, value.head) == expected
