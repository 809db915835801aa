"""An ignore of a check of changes counts only for the change that adds it, whatever other ignores say."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

RETIRED = " # archlint: ignore[CHG006] being retired"
KEPT = "true"
DROPPED = "false"


def databases(separate_files: bool, **protection: str) -> dict[str, str]:
    """Return a database for each name, with that text as its deletion protection."""
    texts = {
        f"{name}.tf": SOUND.replace("orders", name).replace("protection     = true", f"protection     = {value}")
        for name, value in protection.items()
    }
    return texts if separate_files else {"main.tf": "\n".join(texts.values())}


CASES = {
    "a second copy": ((DROPPED + RETIRED, KEPT), (DROPPED + RETIRED, DROPPED + RETIRED), []),
    "the start of an existing reason": (
        (DROPPED + RETIRED + " in May", KEPT),
        (DROPPED + RETIRED + " in May", DROPPED + RETIRED),
        [],
    ),
    "two copies at once": ((KEPT, KEPT), (DROPPED + RETIRED, DROPPED + RETIRED), []),
    "no new copy": ((DROPPED + RETIRED, KEPT), (DROPPED + RETIRED, DROPPED), ["fines"]),
    "a moved ignore": ((DROPPED + RETIRED, KEPT), (DROPPED, DROPPED + RETIRED), ["fines"]),
    "a spent ignore": ((KEPT + RETIRED, KEPT), (DROPPED + RETIRED, KEPT), ["loans"]),
    "a spent ignore with other spacing": (
        (KEPT + RETIRED, KEPT),
        (DROPPED + RETIRED.replace("] ", "]  "), KEPT),
        ["loans"],
    ),
    "a spent ignore and a new copy": ((KEPT + RETIRED, KEPT), (DROPPED + RETIRED, DROPPED + RETIRED), ["loans"]),
}


@pytest.mark.parametrize("separate_files", [False, True], ids=["one file", "two files"])
@pytest.mark.parametrize(("base", "head", "blocked"), CASES.values(), ids=CASES)
def test_only_an_added_ignore_counts(gate, separate_files, base, head, blocked):
    commit(databases(separate_files, loans=base[0], fines=base[1]))
    write(databases(separate_files, loans=head[0], fines=head[1]))
    found = gate(*FILES, "--allow-new-ignores")
    assert [(finding["code"], finding["component"]) for finding in found] == [("CHG006", name) for name in blocked]
