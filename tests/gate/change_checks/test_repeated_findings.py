"""A lowered limit counts as part of a repair only in the files of the fixed finding."""

import pytest

from tests.support.gate.reasons import fixed
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES, codes
from tests.support.gate.shop import DATABASE, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FUNCTION = 'resource "aws_lambda_function" "export" { timeout = 600 }\n'


@pytest.mark.parametrize(("file", "reported"), [("main.tf", []), ("export.tf", ["CHG008"])])
def test_a_repair_in_another_file_does_not_hide_a_cut(gate, file, reported):
    files = {"main.tf": DATABASE, "export.tf": ""}
    files[file] += FUNCTION
    commit(files)
    edit("main.tf", DATABASE, SOUND)
    edit(file, "600", "30")
    assert gate(*FILES, "--select", "OPS010,CHG008") == []
    assert fixed(gate) == ["OPS010"]
    assert codes(gate.report["findings"]) == reported
