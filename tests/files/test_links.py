"""A link to a folder of the repository acts like that folder. What is not followed is not judged."""

from __future__ import annotations

import json
import os
import shutil
from pathlib import Path

import pytest

from archlint.files.tree import Tree
from archlint.importers.selection import folder
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.needs("symlinks"), pytest.mark.usefixtures("repository")]

TEMPLATE = CHART["chart/templates/web.yaml"]
SERVICE = CHART["chart/templates/service.yaml"]
WEB = TEMPLATE.replace("{{ .Values.replicaCount }}", "6").replace("{{ .Values.image }}", "web:1") + "---\n" + SERVICE
BARE_CHART = {name: text for name, text in CHART.items() if "templates" not in name}
TEMPLATES = {"shared/web/web.yaml": TEMPLATE, "shared/web/service.yaml": SERVICE}
SUBCHART = {name.replace("chart/", "shared/web/"): text for name, text in CHART.items()}
PARENT = {"chart/Chart.yaml": "{apiVersion: v2, name: all, version: 1.0.0}\n"}
PARENT["chart/values.yaml"] = "shop: {replicaCount: 6}\n"
MODULES = {
    "prod/main.tf": 'module "db" {\n  source = "./modules/db"\n  days = 14\n}\n',
    "modules/db/main.tf": 'variable "days" {}\n' + SOUND.replace("14", "var.days"),
}
OVERLAY = {
    "prod/kustomization.yaml": "resources: [base]\nreplicas: [{name: web, count: 6}]\n",
    "shared/base/kustomization.yaml": "resources: [../web]\n",
    "shared/web/kustomization.yaml": "resources: [web.yaml]\n",
    "shared/web/web.yaml": WEB,
}
VALUES = ("chart/values.yaml", "6", "1")

# The files, the link with its target, the edit, and the check that stops it.
LAYOUTS = {
    "templates": (BARE_CHART | TEMPLATES, ("chart/templates", "../shared/web"), VALUES, "LAW120"),
    "in templates": (BARE_CHART | TEMPLATES, ("chart/templates/all", "../../shared/web/"), VALUES, "LAW120"),
    "subchart": (PARENT | SUBCHART, ("chart/charts/shop", "../../shared/web"), VALUES, "LAW120"),
    "modules": (MODULES, ("prod/modules", "../modules"), ("prod/main.tf", "14", "0"), "OPS010"),
    "base": (OVERLAY, ("prod/base", "../shared/base"), ("prod/kustomization.yaml", "6", "1"), "LAW120"),
    "environment": (
        {"envs/staging/web.yaml": WEB}, ("envs/production", "staging"), ("envs/staging/web.yaml", "6", "1"), "LAW120",
    ),
}  # fmt: skip
KINDS = pytest.mark.parametrize("as_text", [False, True], ids=["link", "text"])


def link(path: str, target: str, as_text: bool) -> None:
    """Stage a link, and check it out as git does with or without `core.symlinks`."""
    git("config", "core.symlinks", "true")
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).unlink(missing_ok=True)
    Path(path).symlink_to(target)
    git("add", path)
    if as_text:
        git("config", "core.symlinks", "false")
        Path(path).unlink()
        git("checkout", "--", path)
        assert Path(path).read_text(encoding="utf-8") == target


def verdicts(gate) -> dict[str, str]:
    return {file["file"]: file["status"] for file in gate.report["since"]["files"]}


def audit(archlint, path: str = ".") -> dict:
    return json.loads(archlint("check", "--from", "auto", path, "--objective", "99.9%", "--format", "json").out)


def unread(report: dict) -> dict[str, str]:
    return {entry["path"]: entry["reason"] for entry in report["inventory"]["entries"] if entry["role"] == "unread"}


@KINDS
@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_gate_stops_a_risk_behind_a_link(gate, layout, as_text):
    files, (path, target), change, code = LAYOUTS[layout]
    link(path, target, as_text)
    commit(files)
    edit(*change)
    [finding] = [finding for finding in gate(*FILES) if finding["code"] == code]
    assert finding["file"] in files
    assert verdicts(gate) == {change[0]: "compared"}
    assert unread(gate.report) == {}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    ("layout", "target", "as_text"),
    [
        ("templates", "../../outside", False),
        ("templates", "../../outside", True),
        ("templates", "../.git", True),
        ("templates", "templates", False),
        ("templates", "templates", True),
        ("in templates", "..", False),
        ("in templates", "..", True),
        ("subchart", "../../missing", False),
        ("modules", "../../outside", True),
        ("modules", "../missing", False),
        ("base", "../missing", True),
        ("base", "../../outside", False),
    ],
)
def test_what_is_not_followed_is_not_judged(gate, layout, target, as_text):
    files, (path, _), change, _ = LAYOUTS[layout]
    write({"../outside/web.yaml": TEMPLATE, "../outside/db/main.tf": SOUND})
    link(path, target, as_text)
    commit({name: text for name, text in files.items() if name.startswith(("chart/", "prod/"))} | {"db/main.tf": SOUND})
    edit(*change[:2], "20")
    assert gate(*FILES) == []
    assert verdicts(gate) == {change[0]: "not-judged"}


@KINDS
def test_a_link_that_gets_another_target_is_compared_with_the_older_one(gate, as_text):
    small = TEMPLATE.replace("{{ .Values.replicaCount }}", "1")
    link("chart/templates", "../vendor/large", as_text)
    commit(BARE_CHART | {"vendor/large/web.yaml": TEMPLATE, "vendor/small/web.yaml": small})
    link("chart/templates", "../vendor/small", as_text)
    assert ("LAW120", "vendor/small/web.yaml") in [(finding["code"], finding["file"]) for finding in gate(*FILES)]
    assert verdicts(gate) == {"chart/templates": "compared"}


@KINDS
def test_a_folder_that_becomes_a_link_to_the_outside_is_not_read(gate, monkeypatch, as_text):
    write({"../outside/web.yaml": WEB.replace("6", "5")})
    commit({"k8s/web.yaml": WEB, "db/main.tf": SOUND})
    shutil.rmtree("k8s")
    link("k8s", "../outside", as_text)
    opened = []
    content = Tree.content
    monkeypatch.setattr(Tree, "content", lambda tree, path, *rest: opened.append(path) or content(tree, path, *rest))
    gate(*FILES)
    assert verdicts(gate)["k8s"] == "not-judged"
    assert opened
    assert not any("outside" in Path(os.path.realpath(path)).parts for path in opened)


@KINDS
def test_a_search_finds_each_folder_once(archlint, as_text):
    write({"stacks/orders/main.tf": SOUND.replace("14", "0"), "project/README.md": ""})
    link("project/db", "../stacks/orders", as_text)
    link("project/again", "..", as_text)
    for path in (".", "project", "project/db"):
        report = audit(archlint, path)
        assert [finding["code"] for finding in report["findings"] if finding["severity"] == "error"] == ["OPS010"]
        assert unread(report) == {}


@KINDS
def test_a_cached_result_does_not_hide_a_new_link(archlint, as_text):
    write({"stacks/orders/main.tf": SOUND.replace("14", "0"), "project/main.tf": SOUND.replace("orders", "carts")})
    write({"project/archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"})
    assert archlint("check", "project").code == 0
    link("project/db", "../stacks/orders", as_text)
    assert archlint("check", "project").code == 1


def test_links_that_double_at_each_level_end(archlint, monkeypatch):
    monkeypatch.setattr(folder, "_MAX_LINKED_FOLDERS", 20)
    write(CHART | {"levels/30/README": ""})
    Path("chart/templates/more").symlink_to("../../levels/0")
    for level in range(30):
        Path(f"levels/{level}").mkdir()
        for name in "ab":
            Path(f"levels/{level}/{name}").symlink_to(f"../{level + 1}")
    assert set(unread(audit(archlint)).values()) == {"the repository has too many symlinked folders"}
