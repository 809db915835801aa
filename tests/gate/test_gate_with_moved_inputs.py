"""A change can't hide files by moving their manifest, or by calling them another team's."""

from __future__ import annotations

import os

import pytest

from tests.support.gate.one_service import LIVE, blocked, manifest, objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import codes

pytestmark = pytest.mark.usefixtures("repository")


@pytest.mark.parametrize("from_field", ["auto", "kubernetes", "{auto: .}", "{env: production}"])
def test_a_live_manifest_that_moves_away_from_its_files_hides_no_risk(from_field, gate):
    live = LIVE.replace("auto", from_field)
    commit({"archlint.yaml": live, "web.yaml": objects(3), "other/api.yaml": objects(3, "api")})
    git("mv", "archlint.yaml", "other")
    write({"web.yaml": objects(1)})
    assert codes(gate()) == ["CHG091"]


@pytest.mark.parametrize("from_field", ["auto", "{kubernetes: k8s}"])
def test_a_live_manifest_may_move_with_its_files(from_field, gate):
    commit({"archlint.yaml": LIVE.replace("auto", from_field), "k8s/web.yaml": objects(1)})
    os.mkdir("shop")
    git("mv", "archlint.yaml", "k8s", "shop")
    assert gate() == []


def test_a_live_manifest_may_move_if_it_still_names_its_files(gate):
    commit({"archlint.yaml": LIVE, "k8s/web.yaml": objects(1)})
    git("rm", "archlint.yaml")
    write({"docs/archlint.yaml": LIVE.replace("auto", "{auto: ..}")})
    assert gate() == []


@pytest.mark.parametrize(("replicas", "expected"), [(1, ["CHG090"]), (3, [])])
def test_an_edit_of_a_file_that_from_no_longer_reaches_does_not_pass(replicas, expected, gate):
    live = LIVE.replace("auto", "{auto: k8s}")
    commit({"archlint.yaml": live.replace(", slo: 99.9%", ""), "k8s/web.yaml": objects(3)})
    moved = live.replace(", slo: 99.9%", "").replace("k8s", "copy")
    write({"archlint.yaml": moved, "copy/web.yaml": objects(3), "k8s/web.yaml": objects(replicas)})
    assert codes(gate("--allow-new-ignores")) == expected


def test_a_new_path_in_others_hides_no_existing_manifest(gate):
    commit({"archlint.yaml": manifest(3), "pay/archlint.yaml": manifest(3, "pay")})
    write({"archlint.toml": 'others = ["pay"]', "pay/archlint.yaml": manifest(1, "pay")})
    assert codes(gate("--allow-new-ignores")) == ["LAW120"]


def test_copies_that_come_with_their_path_in_others_are_not_checked(gate):
    commit({"archlint.yaml": manifest(3)})
    write({"archlint.toml": 'others = ["company"]', "company/pay.archlint.yaml": manifest(1, "pay")})
    assert gate() == []


@pytest.mark.parametrize("edited", ["shop", "blog"])
def test_paths_under_auto_leave_other_applications_in_the_gate(edited, archlint):
    files = {f"apps/{name}/web.yaml": objects(3, name) for name in ("shop", "blog")}
    commit({"archlint.yaml": LIVE.replace("auto", "{auto: apps/shop}"), **files})
    write({f"apps/{edited}/web.yaml": objects(1, edited)})
    assert blocked(archlint, "HEAD").count(("LAW120", f"apps/{edited}/web.yaml")) == 1
