"""What rests on what, from both ends."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.analysis.requests.graph import RequestGraph
from archlint.manifest.loading import load
from archlint.system.workspace import link

SYSTEMS = sorted((Path(__file__).resolve().parents[3] / "fixtures" / "systems").glob("*.archlint.yaml"))


@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_who_needs_a_component_is_who_has_it_among_what_it_needs(file: Path) -> None:
    system = next(iter(link([load(file.read_bytes(), file.name)]).systems.values()))
    components = list(system.components.values())
    closures = {one: RequestGraph().needed_by([one]) for one in components}
    assert any(len(closure) > 2 for closure in closures.values())
    for needed in components:
        assert set(RequestGraph().dependants([needed])) == {one for one in components if needed in closures[one]}


@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_a_second_walk_yields_what_the_first_has_left_in_the_same_order(file: Path) -> None:
    system = next(iter(link([load(file.read_bytes(), file.name)]).systems.values()))
    first, second, *_ = system.services.values()
    known = RequestGraph().needed_by([first])
    assert list(RequestGraph().needed_by([second], besides=known)) == [
        one for one in RequestGraph().needed_by([second]) if one not in known
    ]
