"""An edit of something that archlint can't expand or evaluate never passes, and an edit next to it does."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, not_judged

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

TABLE = Path(__file__).parents[3] / "fixtures" / "gate" / "unread_parts.yaml"
SYSTEMS = yaml.safe_load(TABLE.read_text(encoding="utf-8"))


def edits(kind: str) -> list:
    return [
        pytest.param(system["files"], change, id=f"{name}: {title}")
        for name, system in SYSTEMS.items()
        for title, change in system.get(kind, {}).items()
    ]


@pytest.mark.parametrize(("files", "change"), edits("harmful"))
def test_a_harmful_edit_is_blocked_or_its_file_is_not_judged(gate, files, change):
    commit(files)
    edit(*change)
    assert gate(*FILES) or change[0] in not_judged(gate.report)


@pytest.mark.parametrize(("files", "change"), edits("harmless"))
def test_a_harmless_edit_passes(gate, files, change):
    commit(files)
    edit(*change)
    assert gate(*FILES) == []
    assert [(file["file"], file["status"]) for file in gate.report["since"]["files"]] == [(change[0], "compared")]


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(("files", "change"), edits("unrelated"))
def test_an_edit_of_an_unrelated_file_passes(gate, files, change):
    commit(files)
    edit(*change)
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


@pytest.mark.parametrize(
    ("name", "step"), [(name, step) for name, system in SYSTEMS.items() for step in system.get("steps", ())]
)
def test_following_the_advice_gives_a_verdict(gate, name, step):
    files = SYSTEMS[name]["files"]
    commit(files)
    edit(*step["change"])
    gate(*FILES)
    assert not_judged(gate.report) == [step["change"][0]]
    assert step["advice"].lower() in gate.report["since"]["files"][0]["advice"].lower()
    write(files)
    for change in step.get("edits", ()):
        edit(*change)
    commit(step.get("files", {}))
    edit(*step["change"])
    assert bool(gate(*FILES)) == step["blocks"]
    assert not_judged(gate.report) == []


@pytest.mark.parametrize(
    "name",
    [
        "terraform-maps",
        "terraform-manifests",
        "terraform-paths-in-modules",
        "terraform-paths-outside",
        "terragrunt-paths",
        "helm-helpers",
    ],
)
def test_the_cache_keeps_the_inputs(gate, name, monkeypatch, tmp_path):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    commit(SYSTEMS[name]["files"])
    change = list(SYSTEMS[name]["harmful"].values())[1]
    edit(*change)
    # Another objective misses the cached report, and still finds the cached modules and releases.
    for objective in ("99.9%", "99.5%"):
        gate(*FILES[:-1], objective)
        assert not_judged(gate.report) == [change[0]]


def test_adding_resources_with_unknown_safeguards_only_asks_for_their_instances(gate):
    files = SYSTEMS["terraform-maps"]["files"]
    commit(files | {"main.tf": files["main.tf"].partition('resource "aws_elasticache')[0]})
    write(files)
    gate(*FILES)
    (verdict,) = gate.report["since"]["files"]
    assert re.findall(r"`(\S+): ", verdict["advice"]) == ["caches.carts.nodes", "services.web.replicas"]


@pytest.mark.parametrize(("environment", "status"), [("production", "unused"), ("staging", "other-environment")])
def test_the_base_of_an_overlay_that_flux_does_not_apply(gate, environment, status):
    files = SYSTEMS["gitops"]["files"]
    flux = files["clusters/production/apps.yaml"].partition("---")[0]
    commit(
        {
            "clusters/production/apps.yaml": flux.replace("./apps", "./overlays/production"),
            "overlays/production/kustomization.yaml": "resources: [web.yaml]\n",
            "overlays/production/web.yaml": files["apps/web.yaml"],
            f"overlays/{environment}/gateway/kustomization.yaml": "resources: [../../../gateway]\n",
            "gateway/kustomization.yaml": "resources: [app.yaml]\n",
            "gateway/app.yaml": files["apps/web.yaml"].replace("web", "gateway"),
        }
    )
    edit("gateway/app.yaml", ":=3", ":=1")
    gate(*FILES)
    assert [file["status"] for file in gate.report["since"]["files"]] == [status]


@pytest.mark.parametrize(("name", "unread"), [("database.yaml", []), ("other.yaml", ["template.yaml"])])
def test_a_stack_with_an_unknown_url_prefix_is_only_listed_without_its_template(gate, name, unread):
    write(SYSTEMS["cloudformation-nested"]["files"])
    edit("template.yaml", "database.yaml", "!Sub ${Prefix}/" + name)
    commit({})
    edit("template.yaml", "Standby: true", "Standby: false")
    gate(*FILES)
    assert not_judged(gate.report) == ["template.yaml"]
    assert [entry["path"] for entry in gate.report["inventory"]["entries"] if entry["role"] == "unread"] == unread
