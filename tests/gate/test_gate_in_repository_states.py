"""In each state of a repository, the gate stops a harmful edit or names it as not judged, and a harmless one passes."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support.gate.repository import commit, git, write

pytestmark = pytest.mark.tier("ci")

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
MANIFEST = "archlint: 1\nsystem: {name: shop, slo: 99.9%}\nservices: {web: {replicas: COUNT}}\n"
MANIFEST += "flows: {buy: {entry: web, slo: 99.9%}}\n"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: 99.9%}}\n"
COMPOSE = """\
services:
  web:
    image: shop/web:1
    ports: ["80"]
    restart: always
    deploy: {replicas: COUNT}
"""
PAGE = {"docs/hours.md": "Open daily.\n"}


@dataclass(frozen=True)
class Form:
    """A way to describe the system. The `file` in the folder `deploy` has its replicas."""

    file: str
    text: str
    others: dict[str, str]

    def with_replicas(self, count: int) -> dict[str, str]:
        return {self.file: self.text.replace("COUNT", str(count))}


FORMS = {
    "plain": Form("deploy/archlint.yaml", MANIFEST, PAGE),
    "live": Form("deploy/compose.prod.yaml", COMPOSE, PAGE | {"archlint.yaml": LIVE}),
}


@pytest.fixture(scope="module")
def origins(tmp_path_factory) -> dict[str, Path]:
    """For each form a repository with two commits, and three replicas."""
    folders = {name: tmp_path_factory.mktemp(name) for name in FORMS}
    with pytest.MonkeyPatch.context() as patch:
        for name, form in FORMS.items():
            patch.chdir(folders[name])
            git("init", "--template=", "-b", "main")
            git("config", "uploadpack.allowFilter", "true")
            commit(form.with_replicas(2) | form.others)
            commit(form.with_replicas(3))
    return folders


@pytest.fixture(params=FORMS)
def form(request, origins, tmp_path, monkeypatch) -> Form:
    """Makes a copy of the form's repository the current folder."""
    for name in list(os.environ):
        if name.startswith(("PRE_COMMIT", "GIT", "CI", "TF_BUILD", "CHANGE_TARGET")):
            monkeypatch.delenv(name)
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    shutil.copytree(origins[request.param], tmp_path / "shop")
    monkeypatch.chdir(tmp_path / "shop")
    return FORMS[request.param]


def clone(*options: str) -> None:
    git("clone", *options, Path.cwd().as_uri(), "../clone")
    os.chdir("../clone")


def linked_worktree() -> None:
    git("worktree", "add", "../linked")
    os.chdir("../linked")


def worktree_below() -> None:
    git("worktree", "add", "trees/next")


def excluded_worktree_below() -> None:
    write({".git/info/exclude": "trees/\n"})
    worktree_below()


def submodule() -> None:
    shutil.move("deploy", "../inner")
    os.chdir("../inner")
    git("init", "-b", "main")
    commit({})
    os.chdir("../shop")
    git("rm", "-r", "deploy")
    git("-c", "protocol.file.allow=always", "submodule", "add", "../inner", "deploy")
    commit({})


def in_conflict(command: str) -> None:
    """Leave a merge or rebase unfinished, with its conflict resolved."""
    git("switch", "-c", "other", "HEAD")
    commit({"docs/hours.md": "Closed on Mondays.\n"})
    git("switch", "main")
    commit({"docs/hours.md": "Closed on Sundays.\n"})
    with pytest.raises(subprocess.CalledProcessError):
        git(command, "other")
    write(PAGE)
    git("add", "docs")


def with_windows_lines() -> None:
    clone("-c", "core.autocrlf=true")


STATES: dict[str, Callable[[], object]] = {
    "linked worktree": linked_worktree,
    "worktree below": worktree_below,
    "excluded worktree below": excluded_worktree_below,
    "submodule": submodule,
    "sparse": lambda: git("sparse-checkout", "set", "deploy"),
    "sparse without the root": lambda: git("sparse-checkout", "set", "--no-cone", "/deploy/"),
    "sparse and partial": lambda: (clone("--filter=blob:none", "--sparse"), git("sparse-checkout", "set", "deploy")),
    "shallow": lambda: clone("--depth=1"),
    "detached": lambda: git("switch", "--detach"),
    "during a merge": lambda: in_conflict("merge"),
    "during a rebase": lambda: in_conflict("rebase"),
    "ignored but tracked": lambda: commit({".gitignore": "deploy/\n*.yaml\n"}),
    "autocrlf": with_windows_lines,
}


def stage(form: Form, count: int) -> None:
    """Change the replicas, keep the line ends, and stage that. In a submodule it takes a commit there."""
    file = Path(form.file)
    newline = "\r\n" if b"\r" in file.read_bytes() else "\n"
    file.write_text(form.with_replicas(count)[form.file], newline=newline)
    if Path("deploy/.git").exists():
        git("-C", "deploy", "commit", "--all", "-m", "change")
    git("add", "--update")


def verdict(archlint, *options: str) -> tuple[int, list[str], list[str]]:
    """The exit code, the codes of the new warnings and errors, and the files that are not judged."""
    result = archlint(*GATE, *options, "--format", "json")
    assert result.out, result.err
    report = json.loads(result.out)
    new = [found for found in report["findings"] if not found.get("suppressed") and found["severity"] != "info"]
    not_judged = [entry["file"] for entry in report["since"]["files"] if entry["status"] == "not-judged"]
    return result.code, [found["code"] for found in new], not_judged


PASSED = (0, [], [])
STOPPED = (1, ["LAW120"], [])


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("state", STATES)
def test_a_harmful_edit_stops_and_a_harmless_one_passes(archlint, form, state, monkeypatch):
    STATES[state]()
    stage(form, 4)
    assert verdict(archlint) == PASSED
    monkeypatch.setenv("PRE_COMMIT", "1")
    assert verdict(archlint) == PASSED
    stage(form, 1)
    assert verdict(archlint) == STOPPED


def test_the_risk_of_a_first_commit_is_not_judged(archlint, form, monkeypatch):
    git("checkout", "--orphan", "fresh")
    monkeypatch.setenv("PRE_COMMIT", "1")
    assert form.file not in verdict(archlint, "--select", "LAW120")[2]
    stage(form, 1)
    assert verdict(archlint, "--select", "LAW120") == (0, [], [form.file])
    assert "Passed" not in archlint(*GATE).out


@pytest.mark.parametrize("is_partial", [False, True])
def test_a_writer_who_checks_out_only_the_pages_can_commit(archlint, form, is_partial, monkeypatch):
    if is_partial:
        clone("--filter=blob:none", "--sparse")
    git("sparse-checkout", "set", "docs")
    write({"docs/hours.md": "Closed.\n"})
    git("add", "docs")
    monkeypatch.setenv("PRE_COMMIT", "1")
    assert verdict(archlint) == PASSED
    result = archlint(*GATE)
    assert result.out.endswith("Passed: no new findings since HEAD.\n")
    assert "is no longer checked" not in result.err
    assert form.text is MANIFEST or verdict(archlint, "--from", "auto") == PASSED


def test_a_pushed_branch_without_any_deployment_passes(archlint, form, monkeypatch):
    git("switch", "--orphan", "pages")
    commit(PAGE)
    commit({"index.html": "Shop\n"})
    git("switch", "main")
    for name, value in {"": "1", "_FROM_REF": "pages^", "_TO_REF": "pages", "_LOCAL_BRANCH": "pages"}.items():
        monkeypatch.setenv(f"PRE_COMMIT{name}", value)
    assert verdict(archlint) == PASSED


@pytest.mark.needs("sh")
@pytest.mark.parametrize("form", ["live"], indirect=True)
def test_a_pushed_change_under_a_filter_is_not_judged(archlint, form, monkeypatch):
    for key in ("clean", "smudge"):
        git("config", f"filter.secret.{key}", "tr a-z n-za-m")
    commit(form.with_replicas(4) | {".gitattributes": "deploy/* filter=secret\n"})
    git("switch", "-c", "other")
    commit(form.with_replicas(1))
    git("switch", "main")
    for name, value in {"": "1", "_FROM_REF": "main", "_TO_REF": "other"}.items():
        monkeypatch.setenv(f"PRE_COMMIT{name}", value)
    assert verdict(archlint) == (0, [], [form.file])


def test_a_change_of_what_is_not_checked_out_is_compared(archlint, form):
    commit(form.with_replicas(1))
    git("sparse-checkout", "set", "docs")
    assert verdict(archlint, "--new-since", "HEAD^") == STOPPED


@pytest.mark.parametrize("form", ["live"], indirect=True)
def test_a_partial_clone_does_not_judge_a_file_whose_users_it_lacks(archlint, form):
    commit({"modules/db/main.tf": 'variable "days" { default = 7 }\n'})
    clone("--filter=blob:none", "--sparse")
    git("sparse-checkout", "set", "modules")
    write({"modules/db/main.tf": 'variable "days" { default = 0 }\n'})
    assert verdict(archlint) == (0, [], ["modules/db/main.tf"])


@pytest.mark.parametrize("form", ["plain"], indirect=True)
def test_a_baseline_keeps_the_entries_of_what_is_not_checked_out(archlint, form):
    commit(form.with_replicas(1) | {"archlint.yaml": "archlint: 1\nsystem: {name: depot}\n"})
    assert archlint("baseline", "write").code == 0
    git("sparse-checkout", "set", "docs")
    assert archlint("baseline", "prune").code == 0
    assert "LAW120" in Path(".archlint-baseline.json").read_text()


def test_in_a_hook_a_submodule_counts_at_the_commit_that_is_staged(archlint, form, monkeypatch):
    submodule()
    write(form.with_replicas(1))
    assert verdict(archlint) == STOPPED
    monkeypatch.setenv("PRE_COMMIT", "1")
    assert verdict(archlint) == PASSED
    stage(form, 1)
    git("-C", "deploy", "switch", "--detach", "HEAD^")
    assert verdict(archlint) == STOPPED


@pytest.mark.parametrize("form", ["plain"], indirect=True)
def test_an_old_risk_in_a_submodule_is_not_new_and_an_absent_submodule_is_named(archlint, form):
    submodule()
    stage(form, 1)
    commit({"archlint.yaml": "archlint: 1\nsystem: {name: depot}\n"})
    assert verdict(archlint) == PASSED
    git("submodule", "deinit", "deploy")
    assert verdict(archlint, "--new-since", "HEAD^") == (0, [], ["deploy"])
    assert verdict(archlint, "--new-since", "HEAD^", "--exclude", "deploy") == PASSED


@pytest.mark.parametrize("form", ["plain"], indirect=True)
@pytest.mark.parametrize("ignore_file", [".gitignore", ".git/info/exclude", "../ignored-everywhere"])
def test_each_list_of_git_leaves_out_untracked_files_only(archlint, form, ignore_file):
    git("config", "core.excludesFile", str(Path("../ignored-everywhere").resolve()))
    drafts = ("deploy/old.archlint.yaml", "out/deep/archlint.yaml", "new/old.archlint.yaml", "new/archlint.yaml")
    write(dict.fromkeys(drafts, "") | {ignore_file: "deploy/\nout/\nold.*\n"})
    assert archlint("check", "--show-files").out.split() == ["deploy/archlint.yaml", "new/archlint.yaml"]
    assert archlint("check", "--show-files", "new").out.split() == ["new/archlint.yaml"]
    assert archlint("check", "--show-files", "out/deep").out.split() == ["out/deep/archlint.yaml"]
    assert archlint("check", "--show-files", "--force-exclude", form.file, *drafts[:3]).out.split() == [form.file]


@pytest.mark.parametrize("form", ["plain"], indirect=True)
def test_without_git_the_gitignore_files_decide(archlint, form, monkeypatch):
    write({".gitignore": "out/\n", "out/archlint.yaml": ""})
    monkeypatch.setenv("PATH", "")
    assert archlint("check", "--show-files").out.split() == [form.file]


@pytest.mark.parametrize("form", ["plain"], indirect=True)
def test_a_checkout_of_another_owner_gets_the_advice_of_git(archlint, form, monkeypatch):
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    refused = archlint(*GATE)
    assert refused.code == 2
    assert "git config --global --add safe.directory " in refused.err
    assert archlint("check", "--show-files").out.split() == [form.file]


@pytest.mark.needs("sh")
@pytest.mark.parametrize("form", ["live"], indirect=True)
def test_no_program_of_the_configuration_runs(archlint, form, tmp_path, monkeypatch):
    git("switch", "-c", "other")
    commit({".gitattributes": "*.md filter=secret diff=secret\n", "docs/hours.md": "Closed.\n"})
    git("switch", "main")
    git("sparse-checkout", "set", "docs")
    program = tmp_path / "hooks" / "post-index-change"
    write({str(program): f"#!/bin/sh\ntouch '{tmp_path}/started'\n", ".gitattributes": "* filter=secret diff=secret\n"})
    program.chmod(0o755)
    for key in ("core.fsmonitor", "filter.secret.clean", "filter.secret.smudge", "diff.secret.textconv"):
        git("config", key, str(program))
    git("config", "core.hooksPath", str(program.parent))
    for name, value in {"": "1", "_FROM_REF": "main", "_TO_REF": "other"}.items():
        monkeypatch.setenv(f"PRE_COMMIT{name}", value)
    assert [archlint(*command).code for command in (GATE, ("check", "--exit-zero"))] == [0, 0]
    assert not (tmp_path / "started").exists()
