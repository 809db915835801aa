"""A ceiling is reported in the unit that it was written in."""

import pytest

from archlint.testing import reports


@pytest.mark.parametrize(
    ("most", "use", "said"),
    [
        ("2GiB", "1GiB", "2GiB, and usage reaches 3GiB"),
        ("500/s", "100..200/s", "500/s, and usage reaches 600/s"),
        ("500", "200", "500, and usage reaches 600"),
    ],
)
def test_three_times_the_load_uses_three_times_as_much(most, use, said):
    ceiling = f"{{name: buffers, max: {most}, use: {use}, at: 100/s, grows_with: load}}"
    (found,) = reports("LIM007", f"services: {{api: {{load: {{peak: 300/s}}, ceilings: [{ceiling}]}}}}")
    assert f"The 'buffers' limit on 'api' is {said} " in found.message
    assert "cap the load" in found.remedy
