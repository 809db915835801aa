"""The findings that `archlint.testing.reports` returns keep their members."""

from archlint.common.records import replace
from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.testing import reports


def test_waiver_advice_has_a_sentence_for_each_waiver():
    (finding,) = reports("LAW132", "services: {checkout: {queue: unbounded}}")
    assert finding.waiver_advice == ()
    waiver = NeededIgnore(("LAW132",), "archlint.yaml", waiver="{check: LAW132}")
    (sentence,) = replace(finding, needed_ignores=(NeededIgnore(("LAW120",)), waiver)).waiver_advice
    assert "{check: LAW132}" in sentence
