"""`archlint gate`: its base, its defaults, and whose ignores count."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.gate import pipelines as ci
from tests.support.gate.one_service import IGNORE, LIVE, blocked, gate_report, manifest, objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import blocking_findings

SINGLE = [("LAW120", "archlint.yaml")]
OVERLOADED = manifest(3) + "    load: {peak: 900/s}\n    capacity: {per_replica: 100/s}\n"


def commit_id(revision: str = "HEAD") -> str:
    return subprocess.run(["git", "rev-parse", revision], check=True, capture_output=True, text=True).stdout.strip()


@pytest.fixture(autouse=True)
def base(repository, monkeypatch) -> str:
    """The ID of a healthy commit on `main`. The run has no terminal, even under `pytest -s`."""
    monkeypatch.setattr(os, "isatty", lambda descriptor: False)
    commit({"archlint.yaml": manifest(3)})
    return commit_id()


@pytest.fixture
def enter(monkeypatch):
    def set_variables(variables: dict[str, str]) -> None:
        for name, value in variables.items():
            monkeypatch.setenv(name, value)

    return set_variables


def on_branch(files: dict[str, str]) -> None:
    """Commit the files on a new branch, with a harmless commit after them. `origin/main` is the base."""
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    git("switch", "--create", "change")
    commit(files)
    commit({"README.md": "Shop\n"})


# The base, and new ignores

AZURE = {"TF_BUILD": "True", "SYSTEM_PULLREQUEST_TARGETBRANCH": "refs/heads/main"}
PLACES = {
    "GitHub branch": (lambda at, base: ci.github_pull_request(at), "origin/main", True),
    "GitHub fork": (lambda at, base: ci.github_pull_request(at, is_fork=True), "origin/main", False),
    "GitHub deleted fork": (
        lambda at, base: ci.github(at, "pull_request", {"pull_request": {"head": {"repo": None}}}, "main"),
        "origin/main",
        False,
    ),
    "GitHub without its event": (
        lambda at, base: ci.github_pull_request(at) | {"GITHUB_EVENT_PATH": str(at / "missing")},
        "origin/main",
        False,
    ),
    "GitHub fork with CI=false, in a hook": (
        lambda at, base: ci.github_pull_request(at, is_fork=True) | {"CI": "false", "GIT_PREFIX": ""},
        "origin/main",
        False,
    ),
    "GitHub merge queue": (ci.github_merge_queue, None, True),
    "GitHub push to the default branch": (ci.github_push, None, True),
    "GitHub push to another branch": (lambda at, base: ci.github_push(at, "HEAD~1", "change"), "origin/main", False),
    "GitHub tag named like the default branch": (
        lambda at, base: ci.github(at, "push", {"ref": "refs/tags/main", "before": "HEAD~1"}),
        "origin/main",
        False,
    ),
    "GitHub manual run": (
        lambda at, base: ci.github(at, "workflow_dispatch", {"ref": "refs/heads/main"}),
        "origin/main",
        False,
    ),
    "GitLab branch": (lambda at, base: ci.gitlab_merge_request(base), None, True),
    "GitLab fork": (lambda at, base: ci.gitlab_merge_request(base, is_fork=True), None, False),
    "GitLab merge train": (lambda at, base: ci.gitlab_merge_train(base), None, True),
    "GitLab push to the default branch": (lambda at, base: ci.gitlab_push(base), None, True),
    "GitLab push to another branch": (lambda at, base: ci.gitlab_push("HEAD~1", "change"), "origin/main", True),
    "GitLab push to a fork": (
        lambda at, base: ci.gitlab_push("HEAD~1", "change") | {"CI_OPEN_MERGE_REQUESTS": "upstream/web!7"},
        "origin/main",
        False,
    ),
    "Azure branch": (lambda at, base: AZURE | {"SYSTEM_PULLREQUEST_ISFORK": "False"}, "origin/main", True),
    "Azure fork": (lambda at, base: AZURE | {"SYSTEM_PULLREQUEST_ISFORK": "True"}, "origin/main", False),
    "Azure without a pull request": (
        lambda at, base: {"TF_BUILD": "True", "SYSTEM_PULLREQUEST_ISFORK": "False"},
        "origin/main",
        False,
    ),
    "Jenkins": (lambda at, base: {"JENKINS_URL": "jenkins", "CHANGE_TARGET": "main"}, "origin/main", False),
    "a hook in TeamCity": (lambda at, base: {"TEAMCITY_VERSION": "2026.1", "GIT_PREFIX": ""}, "origin/main", False),
    "another CI": (lambda at, base: {"CI": "woodpecker"}, "origin/main", False),
    "a git hook": (lambda at, base: {"GIT_PREFIX": ""}, "origin/main", True),
    "a container without variables": (lambda at, base: {}, "origin/main", False),
}
"""The variables of each place, its base (None for the commit's ID), and whether new ignores count."""


@pytest.mark.tier("ci")
@pytest.mark.parametrize("place", PLACES)
def test_each_place_has_its_base_and_its_rule_for_ignores(place, archlint, base, enter, tmp_path):
    variables, name, allows_ignores = PLACES[place]
    enter(variables(tmp_path, base))
    on_branch({"archlint.yaml": manifest(1)})
    result = archlint("gate")
    assert result.code == 1
    assert f"since {name or base}" in " ".join(result.out.split())
    assert ("--allow-new-ignores" in result.err) != allows_ignores

    commit({"archlint.yaml": manifest(f"1{IGNORE}")})
    assert blocked(archlint) == ([] if allows_ignores else SINGLE)
    assert blocked(archlint, "--allow-new-ignores") == []


@pytest.mark.tier("ci")
@pytest.mark.needs("sh")
@pytest.mark.parametrize(("variables", "code"), [({}, 0), ({"CI": "true"}, 1)])
def test_a_real_terminal_allows_an_ignore_outside_ci(variables, code):
    on_branch({"archlint.yaml": manifest(f"1{IGNORE}")})
    keyboard, terminal = os.openpty()
    command = [sys.executable, "-m", "archlint", "gate"]
    result = subprocess.run(command, stdin=terminal, capture_output=True, env=os.environ | variables)
    os.close(terminal)
    os.close(keyboard)
    assert result.returncode == code


def test_findings_that_the_base_branch_has_gained_since_are_not_the_pull_requests(archlint, enter, tmp_path):
    on_branch({"notes.md": "Harmless\n"})
    git("switch", "--create", "release", "main")
    commit({"archlint.yaml": manifest(1)})
    git("update-ref", "refs/remotes/origin/release", "HEAD")
    git("switch", "--detach")
    git("merge", "--no-edit", "change")
    enter(ci.github_pull_request(tmp_path, base="release"))
    assert blocked(archlint) == []
    assert blocked(archlint, "origin/main") == SINGLE


@pytest.mark.parametrize(
    ("setup", "name"),
    [
        ([], "main"),
        (["branch -m main master"], "master"),
        (["branch -m main trunk", "config init.defaultBranch trunk"], "trunk"),
        (["update-ref refs/remotes/origin/master HEAD"], "origin/master"),
        (["remote add company .", "update-ref refs/remotes/company/main HEAD"], "company/main"),
        (
            [
                "update-ref refs/remotes/origin/main HEAD",
                "update-ref refs/remotes/origin/develop HEAD",
                "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop",
            ],
            "origin/develop",
        ),
    ],
)
def test_the_default_branch_is_found(setup, name, archlint):
    for command in setup:
        git(*command.split())
    write({"archlint.yaml": manifest(1)})
    code, report = gate_report(archlint)
    assert (code, report["since"]["revision"]) == (1, name)


def assert_asks_for_a_base(result, *words: str) -> None:
    assert (result.code, result.out) == (2, "")
    assert [word for word in ("`archlint gate ", *words) if word not in result.err] == []


def test_without_a_default_branch_it_asks_for_a_base(archlint):
    git("branch", "-m", "main", "work")
    assert_asks_for_a_base(archlint("gate"))
    assert archlint("gate", "work").code == 0


@pytest.mark.parametrize(
    "variables",
    [
        lambda at, base: ci.github_pull_request(at),
        ci.github_merge_queue,
        ci.github_push,
        lambda at, base: ci.gitlab_merge_request(base),
        lambda at, base: ci.gitlab_push(base),
        lambda at, base: {"CI": "true"},
    ],
)
def test_a_shallow_clone_is_told_to_fetch_its_history(variables, archlint, base, enter, monkeypatch, tmp_path):
    on_branch({"archlint.yaml": manifest(1)})
    git("switch", "main")
    git("clone", "--depth=1", "--branch=change", Path.cwd().as_uri(), str(tmp_path / "shallow"))
    monkeypatch.chdir(tmp_path / "shallow")
    enter(variables(tmp_path, base))
    assert_asks_for_a_base(archlint("gate"), "fetch-depth: 0")


@pytest.mark.parametrize(
    ("variables", "arguments"),
    [
        (lambda at: {"CI": "true"}, ()),
        (lambda at: {"CI": "true"}, ("main",)),
        (lambda at: ci.github_push(at, ci.NO_COMMIT), ()),
        (lambda at: ci.github_push(at, "f" * 40), ()),  # a forced push
        (lambda at: ci.github(at, "merge_group", {}), ()),
        (lambda at: ci.github(at, "schedule", {}), ()),
        (lambda at: ci.gitlab_push(ci.NO_COMMIT, source="schedule"), ()),
    ],
)
def test_ci_never_compares_a_commit_with_itself(variables, arguments, archlint, enter, tmp_path):
    commit({"archlint.yaml": manifest(1), "lock.txt": "1"})
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    write({"lock.txt": "a build step has edited this"})
    enter(variables(tmp_path))
    assert_asks_for_a_base(archlint("gate", *arguments))
    assert blocked(archlint, "HEAD~1") == SINGLE


def test_a_job_can_check_its_own_edits(archlint, enter):
    enter({"CI": "true"})
    write({"untracked.txt": ""})
    assert_asks_for_a_base(archlint("gate", "HEAD"))
    write({"archlint.yaml": manifest(1)})
    assert blocked(archlint, "HEAD") == SINGLE


def test_pull_request_target_needs_the_pull_requests_commit(archlint, enter, tmp_path):
    git("update-ref", "refs/remotes/origin/release", "HEAD")
    on_branch({"archlint.yaml": manifest(1)})
    enter(ci.github(tmp_path, "pull_request_target", {"pull_request": {"head": {"sha": commit_id()}}}, "release"))
    assert blocked(archlint) == SINGLE
    git("switch", "main")
    commit({})
    assert archlint("gate").code == 2


def test_paths_follow_the_base(archlint):
    commit({"pay/archlint.yaml": manifest(3, "pay")})
    write({"archlint.yaml": manifest(1)})
    assert blocked(archlint, "main", "pay") == blocked(archlint, "--new-since", "main", "pay") == []
    assert blocked(archlint, "main", ".") == SINGLE
    assert_asks_for_a_base(archlint("gate", "pay"))


@pytest.mark.parametrize("folder", ["k8s", "src/app"])
def test_a_folder_without_a_manifest_gets_the_one_above_it(folder, archlint, monkeypatch):
    commit({"archlint.yaml": LIVE, "k8s/web.yaml": objects(3), "src/app/README.md": ""})
    write({"k8s/web.yaml": objects(1)})
    monkeypatch.chdir(folder)
    _, report = gate_report(archlint, "--allow-new-ignores")
    assert [finding["code"] for finding in blocking_findings(report)] == ["LAW120"]
    assert not report.get("notes")


# The defaults


@pytest.mark.parametrize(
    ("configuration", "options", "head", "code"),
    [
        ("", (), manifest(1), 1),
        ("", (), OVERLOADED, 1),
        ("", ("--block", "CORE"), OVERLOADED, 0),
        ('block = ["CORE"]', (), OVERLOADED, 0),
        ("", ("--fail-on", "error"), manifest(1), 0),
        ('block = ["LAW130"]', (), OVERLOADED, 1),
        ('block = ["LAW130"]', (), manifest(1), 0),
        ('block = ["LAW130"]', ("--block", "CORE"), manifest(1), 1),
        ('fail-on = "error"', (), manifest(1), 0),
        ('fail-on = "error"', ("--fail-on", "warning"), manifest(1), 1),
    ],
)
def test_options_override_the_configuration_which_overrides_the_defaults(configuration, options, head, code, archlint):
    commit({"archlint.toml": configuration})
    write({"archlint.yaml": head})
    assert archlint("gate", *options).code == code


def test_check_keeps_its_own_defaults(archlint):
    write({"archlint.yaml": manifest(1)})
    assert archlint("gate").code == 1
    assert archlint("check", "--new-since", "main").code == 0
    write({"archlint.yaml": OVERLOADED})
    assert archlint("check", "--new-since", "main").code == 1


def test_the_settings_show_the_defaults(archlint):
    rows = json.loads(archlint("gate", "--show-settings", "--format", "json").out)["run"]
    assert {"key": "block", "value": ["ALL"], "origin": "default"} in rows
    assert {"key": "fail-on", "value": "warning", "origin": "default"} in rows


@pytest.mark.parametrize(
    ("configuration", "is_relaxed"),
    [('fail-on = "error"', True), ('block = ["CORE", "LIM"]', True), ('block = ["ALL"]', False)],
)
def test_a_new_configuration_is_compared_with_the_defaults(configuration, is_relaxed, archlint):
    write({"archlint.toml": configuration})
    assert bool(gate_report(archlint)[1]["since"]["switched_off"]) == is_relaxed


def test_a_misspelt_selector_in_the_base_blocks_every_check(archlint):
    commit({"archlint.toml": 'block = ["LAW13O"]'})
    write({"archlint.toml": 'block = ["LIM"]', "archlint.yaml": OVERLOADED})
    assert blocked(archlint) == [("LAW130", "archlint.yaml")]


def test_the_help_has_the_gates_own_defaults(archlint):
    assert "[default: ALL]" in " ".join(archlint("gate", "--help").out.split())


# What a fork can't do

KINESIS = """\
archlint: 1
system: {name: shop}
services:
  web: {replicas: 3, publishes: [{to: events/orders, rate: 20/s, size: 100kB}]}
brokers:
  events: {technology: kinesis, topics: {orders: {partitions: 8}}}
"""
WITHOUT_LIMITS = "slug: kinesis\nname: Kinesis\nkinds: [broker]\n"
WITH_LIMITS = WITHOUT_LIMITS + "extends: true\n"
WAIVER = "waivers: [{check: LAW120, path: services.web, owner: a, until: 2099-01-01, reason: a demo}]\n"
LOOSER_CONFIGURATIONS = [
    'ignore = ["LAW120"]',
    'fail-on = "never"',
    'block = ["DEC"]',
    'exclude = ["team/"]',
    'others = ["team"]',
    'severity = {LAW120 = "info"}',
    'roles = {"team/" = "examples"}',
]
SETUPS = {
    "manifest": lambda replicas: {"team/archlint.yaml": manifest(replicas, "team")},
    "live manifest": lambda replicas: {
        "team/archlint.yaml": LIVE.replace("shop", "team"),
        "team/web.yaml": objects(replicas),
    },
    "no manifest": lambda replicas: {"team/web.yaml": objects(replicas)},
}


@pytest.fixture
def fork(enter, tmp_path):
    enter(ci.github_pull_request(tmp_path, is_fork=True))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("setup", SETUPS)
@pytest.mark.parametrize(
    "files",
    [
        *({"archlint.toml": text} for text in LOOSER_CONFIGURATIONS),
        {"team/archlint.toml": 'ignore = ["LAW120"]'},
        {"pyproject.toml": '[tool.archlint]\nignore = ["LAW120"]'},
        {".gitignore": "team/\n"},
    ],
    ids=str,
)
def test_a_fork_cannot_loosen_the_configuration(setup, files, archlint, fork):
    if setup == "no manifest":
        git("rm", "archlint.yaml")
    commit(SETUPS[setup](3))
    on_branch(SETUPS[setup](1) | files)
    assert [code for code, _ in blocked(archlint)] == ["LAW120"]


def test_a_fork_cannot_waive_a_finding(archlint, fork):
    on_branch({"archlint.yaml": manifest(1) + WAIVER})
    assert blocked(archlint) == SINGLE
    assert blocked(archlint, "--allow-new-ignores") == []


@pytest.mark.parametrize(
    "in_base",
    [
        {},
        {"archlint.toml": 'technologies = "own"', "own/README.md": ""},
        {"archlint.toml": 'technologies = "own"', "own/kinesis.yaml": WITH_LIMITS},
    ],
)
def test_a_change_cannot_remove_a_limit(in_base, archlint, fork):
    commit({"archlint.yaml": KINESIS, **in_base})
    harmful = KINESIS.replace("partitions: 8", "partitions: 1")
    on_branch({"archlint.yaml": harmful, "archlint.toml": 'technologies = "own"', "own/kinesis.yaml": WITHOUT_LIMITS})
    assert ("LIM170", "archlint.yaml") in blocked(archlint)
    assert ("LIM170", "archlint.yaml") in blocked(archlint, "--allow-new-ignores")


def test_a_fork_is_checked_with_the_technologies_of_the_base(archlint, fork):
    commit({"archlint.yaml": KINESIS, "archlint.toml": 'technologies = "own"', "own/kinesis.yaml": WITHOUT_LIMITS})
    on_branch({"archlint.yaml": KINESIS.replace("100kB", "900kB"), "own/kinesis.yaml": WITH_LIMITS})
    assert blocked(archlint) == []


def test_a_fork_cannot_replace_another_teams_system(archlint, fork, tmp_path):
    ledger = "archlint: 1\nsystem: {name: billing}\nservices:\n  ledger: {replicas: 3}\n"
    write({str(tmp_path / "company/billing.archlint.yaml"): ledger})
    commit({"archlint.toml": 'others = ["../company"]'})
    caller = manifest(3) + "    calls: [{to: billing/refunds}]\n"
    fake = {
        "archlint.toml": 'others = [".copies", "../company"]',
        ".copies/billing.archlint.yaml": ledger.replace("ledger", "refunds"),
    }
    on_branch({"archlint.yaml": caller, **fake})
    assert blocked(archlint) == [("MAN004", "archlint.yaml")]


@pytest.mark.parametrize("command", ["rm -r team", "mv team .team", "mv team/archlint.yaml team/old.yaml"])
def test_a_fork_cannot_remove_a_manifest(command, archlint, fork):
    commit({"team/archlint.yaml": manifest(3, "team")})
    on_branch({})
    git(*command.split())
    assert blocked(archlint) == [("CHG090", "team/archlint.yaml")]
    assert blocked(archlint, "--allow-new-ignores") == []


@pytest.mark.needs("symlinks")
def test_a_fork_cannot_replace_a_manifest_with_a_link(archlint, fork):
    commit({"team/archlint.yaml": manifest(3, "team")})
    on_branch({})
    git("mv", "team/archlint.yaml", "team/old.txt")
    os.symlink("old.txt", "team/archlint.yaml")
    assert blocked(archlint) == [("CHG090", "team/archlint.yaml")]


def test_a_removed_manifest_does_not_block_another_teams_gate(archlint, fork):
    commit({"team/archlint.yaml": manifest(3, "team")})
    on_branch({})
    git("rm", "archlint.yaml")
    assert blocked(archlint, "origin/main", "team") == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("from_field", ["none", "{kubernetes: other}", "{auto: other}", None])
def test_a_fork_cannot_redirect_a_manifest_even_without_an_slo(from_field, archlint, fork):
    live = "archlint: 1\nfrom: {kubernetes: k8s}\nsystem: {name: team}\n"
    commit({"team/archlint.yaml": live, "team/k8s/web.yaml": objects(3), "team/other/web.yaml": objects(3)})
    on_branch({"team/k8s/web.yaml": objects(1)})
    if from_field:
        write({"team/archlint.yaml": live.replace("{kubernetes: k8s}", from_field) + "services: {web: {}}\n"})
    else:
        git("rm", "team/archlint.yaml")
    assert {"CHG090", "CHG091"} & {code for code, _ in blocked(archlint)}


def test_a_fork_can_move_deployment_files(archlint, fork):
    commit({"archlint.yaml": LIVE.replace("auto", "{kubernetes: k8s}"), "k8s/web.yaml": objects(3)})
    on_branch({"archlint.yaml": LIVE.replace("auto", "{kubernetes: deploy}")})
    git("mv", "k8s", "deploy")
    assert blocked(archlint) == []


def test_a_fork_can_move_a_manifest(archlint, fork):
    on_branch({})
    git("mv", "archlint.yaml", "shop.archlint.yaml")
    assert blocked(archlint) == []
