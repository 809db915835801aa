"""An unknown value reaches a template as unknown, whichever variable it comes from."""

import pytest

from archlint.importers.expanders.helm.traced import traced
from archlint.importers.reading.files import ParsedFile
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Unknown


@pytest.mark.parametrize("unknown", [UNKNOWN, Unknown(), Unknown(("size",))])
def test_every_unknown_value_is_rendered_as_the_marker(unknown):
    (values,) = ParsedFile("values.yaml", "replicas: 3").documents
    assert traced(values["replicas"].with_value(unknown)) == UNKNOWN_TEXT
