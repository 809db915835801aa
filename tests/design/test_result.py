"""Which findings reject a design."""

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from archlint.design.result import _rules_out_design
from archlint.plugin import WARNING
from archlint.testing import lint, whole

SLOW_CONSUMER = """
services: {{mailer: {{consumes: [{{from: work/letters, batch: 1, processing: {{mean: 45s}}, {lease}}}]}}}}
brokers: {{work: {{technology: sqs, topics: {{letters: {{}}}}}}}}
"""


@pytest.mark.parametrize("assumes", ["a standard lease", "a default lease"])
@pytest.mark.parametrize(("lease", "is_rejected"), [("", True), ("lease: 30s", False)])
def test_a_warning_on_an_exceeded_default_rejects_in_any_words(assumes, lease, is_rejected):
    (finding,) = lint(whole(SLOW_CONSUMER.format(lease=lease)), select=("PRM074",)).findings
    reworded = replace(finding, assumes=assumes, severity=WARNING)
    assert _rules_out_design(reworded, SimpleNamespace(cells=1)) is is_rejected
