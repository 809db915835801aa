"""The CI recipes of the manual, executed: each on a system with findings, on one without, and without a manifest.

Only what belongs to a CI service is played here: the order of steps, `if`, and the expressions of action.yml.
The packages are installed, and the commands run, for real.

Every checkout is hostile: its modules are named like those of Python and of archlint's packages and leave a mark when
they are imported, and its reports are named like those that the recipes write.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import pytest
import yaml
from junitparser import JUnitXml

from archlint.version import VERSION
from tests.support.gate.pipelines import github_pull_request, gitlab_merge_request, gitlab_push
from tests.support.packaging.pre_commit import CORE_RISK
from tests.support.packaging.recipes import (
    ACTION,
    BASH,
    GUIDE,
    PAGES,
    RECIPES,
    RELEASED,
    RISKY,
    SAFE,
    SH,
    TEMPLATES,
    Result,
    checkout,
    gitlab_job,
)
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")


CLOSE = RISKY.replace("replicas: 2", "replicas: 12")  # a warning
IGNORED_RISK = CORE_RISK.rstrip() + "  # archlint: ignore[PRM070] a trial\n"
STATES: dict[str, str | None] = {"risky": RISKY, "safe": SAFE, "no manifest": None}
EXIT_CODES = {"risky": 1, "safe": 0, "no manifest": 2}


@dataclass(frozen=True, slots=True)
class Machine:
    """Where jobs run: a Python with pip and what the first recipe installs, and a variable that names the wheel."""

    environment: dict[str, str]
    action: Path

    @property
    def temporary(self) -> Path:
        return Path(self.environment["RUNNER_TEMP"])

    def run(self, shell: tuple[str, ...], script: str, folder: Path, more: Mapping[str, str] | None = None) -> Result:
        """Output and errors together, as a job's log shows them."""
        environment = self.environment | dict(more or {})
        streams: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.run([*shell, script], cwd=folder, env=environment, timeout=300, **streams)


@pytest.fixture(scope="session")
def machine(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Machine:
    base = tmp_path_factory.mktemp("machine")
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", str(base / "python")], check=True)
    scripts = sysconfig.get_path("scripts", "venv", {"base": str(base / "python")})
    pip = [sys.executable, "-m", "pip", "--quiet", "--python", f"{scripts}/python"]
    subprocess.run([*pip, "install", "--no-compile", "pip"], check=True)
    foreign = re.compile("GIT_|GITHUB_|ARCHLINT_(?!TODAY)|FORCE_COLOR$|VIRTUAL_ENV|PYTHONPATH$")
    kept = {name: value for name, value in os.environ.items() if not foreign.match(name)}
    (base / "temporary").mkdir()
    shutil.copytree(wheel.parent / "sources", base / "action", symlinks=True, ignore=shutil.ignore_patterns("fixtures"))
    ours = {
        "PATH": f"{scripts}:{kept['PATH']}",
        "ARCHLINT_SOURCE": str(wheel),
        "PIP_COMPILE": "0",  # most of an installation is never imported
        "RUNNER_TEMP": str(base / "temporary"),
        "GITHUB_ACTION_PATH": str(base / "action"),
        "WORKSPACE_TMP": str(base / "workspace@tmp"),
    }
    machine = Machine(kept | ours, base / "action")
    installed = machine.run(SH, RECIPES["shell"].splitlines()[0], checkout(base / "checkout", None))
    assert installed.returncode == 0, installed.stdout
    assert os.listdir(base / "imported") == []
    return machine


@pytest.fixture(autouse=True)
def imported(tmp_path: Path) -> Iterator[Path]:
    """Where the modules of the checkout leave their marks; no test may find one at its end."""
    yield tmp_path / "imported"
    assert not (tmp_path / "imported").exists() or os.listdir(tmp_path / "imported") == []


@pytest.fixture(params=STATES)
def state(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture
def folder(state: str, tmp_path: Path) -> Path:
    return checkout(tmp_path / "checkout", STATES[state])


def results(sarif: Path) -> list[str]:
    (run,) = json.loads(sarif.read_text(encoding="utf-8"))["runs"]
    return [result["ruleId"] for result in run["results"]]


# Plain shell


@pytest.mark.tier("ci", one_in=3)
def test_the_shell_ends_with_the_exit_code_of_archlint(state: str, folder: Path, machine: Machine) -> None:
    result = machine.run(SH, RECIPES["shell"], folder)
    assert result.returncode == EXIT_CODES[state], result.stdout
    assert ("LAW020" in result.stdout) == (state == "risky")


def test_the_shell_tells_findings_from_what_was_not_judged(state: str, folder: Path, machine: Machine) -> None:
    result = machine.run(SH, RECIPES["shell by exit code"], folder)
    assert result.returncode == EXIT_CODES[state], result.stdout
    assert ("LAW020" in result.stdout) == (state == "risky")
    said = {
        "risky": "findings, see archlint.md",
        "safe": "no finding",
        "no manifest": "not checked: archlint exited with 2",
    }
    assert said[state] in result.stdout
    assert (folder / "archlint.md").exists() == (state != "no manifest")


def test_what_never_blocks_still_fails_where_nothing_was_judged(state: str, folder: Path, machine: Machine) -> None:
    result = machine.run(SH, RECIPES["shell that never blocks"], folder)
    assert result.returncode == {"risky": 0, "safe": 0, "no manifest": 2}[state], result.stdout
    if state != "no manifest":
        report = json.loads((folder / "archlint.json").read_text(encoding="utf-8"))
        assert [finding["code"] for finding in report["findings"]] == ["LAW020"] * (state == "risky")


# GitHub


@dataclass(slots=True)
class Job:
    """What a job on GitHub left behind; it fails with the first step that fails."""

    exit_code: int = 0
    log: str = ""
    summary: str = ""
    uploaded: list[Path] = field(default_factory=list)


def valued(text: str, values: Mapping[str, str]) -> str:
    """Text with each `${{ name }}` replaced; a name that is not among the values is an error."""
    return re.sub(r"\$\{\{ *(\S+) *\}\}", lambda found: values[found[1]], text)


def steps_of_action(given: Mapping[str, str]) -> Iterator[dict[str, Any]]:
    """The steps of action.yml that run a script, with the inputs in place."""
    inputs = {name: given.get(name, about["default"]) for name, about in ACTION["inputs"].items()}
    assert set(given) <= set(inputs)
    values = {f"inputs.{name}": value for name, value in inputs.items()}
    values |= {"steps.python.outputs.python-path": sys.executable, "github.token": "token"}
    for step in ACTION["runs"]["steps"]:
        wanted = re.search(r"inputs\.(\w+) == '(\w+)'", step.get("if", ""))
        if "run" in step and (wanted is None or inputs[wanted[1]] == wanted[2]):
            assert step["shell"] == "bash"
            assert "${{" not in step["run"]  # an input that became part of a script could run anything
            yield step | {"values": values}


def _of_own_pull_request(text: str) -> str:
    own = r"\$\{\{ github.event.pull_request.head.repo.full_name == github.repository && '(.*?)' \|\| '' \}\}"
    text = re.sub(r"\$\{\{ github.event_name == 'merge_group' && .*? \}\}", "", text)
    text = text.replace(
        "${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref) }}", "origin/main"
    )
    return valued(re.sub(own, r"\1", text), {})


def flattened(steps: list[dict[str, Any]], inputs: Mapping[str, str] | None) -> Iterator[dict[str, Any]]:
    for step in steps:
        if step.get("uses", "").startswith("OWNER/archlint@"):
            given = {name: _of_own_pull_request(text) for name, text in step.get("with", {}).items()}
            yield from steps_of_action(inputs or given)
        elif not step.get("uses", "").startswith(("actions/checkout@", "actions/setup-python@")):
            yield step


def due(step: dict[str, Any], failed: bool, folder: Path) -> bool:
    condition = step.get("if", "")
    if failed and "always()" not in condition:
        return False
    return all((folder / name).exists() for name in re.findall(r"hashFiles\('(.*?)'\) != ''", condition))


def run_job(recipe: str, folder: Path, machine: Machine, inputs: Mapping[str, str] | None = None) -> Job:
    workflow = yaml.safe_load((RECIPES | RELEASED)[recipe])
    (workflow_job,) = workflow["jobs"].values() if "jobs" in workflow else [workflow]
    job = Job()
    summary = machine.temporary / "summary"
    for step in flattened(workflow_job["steps"], inputs):
        if not due(step, job.exit_code != 0, folder):
            continue
        if "run" not in step:
            assert step["uses"].startswith("github/codeql-action/upload-sarif@")
            job.uploaded.append(folder / step["with"]["sarif_file"])
        elif step.get("name") != "Install archlint" or not (machine.temporary / "archlint").exists():
            summary.write_text("")
            values = step.get("values", {}) | {"runner.temp": str(machine.temporary)}
            variables = {"GITHUB_WORKSPACE": str(folder), "GITHUB_STEP_SUMMARY": str(summary)}
            if "values" in step:  # the action has to do without the job's path
                variables["PYTHONPATH"] = str(folder)
            variables |= {name: valued(text, values) for name, text in step.get("env", {}).items()}
            where = folder / valued(step.get("working-directory", "."), values)
            result = machine.run(BASH, step["run"], where, variables)
            job.exit_code = job.exit_code or result.returncode
            job.log += result.stdout
            job.summary += summary.read_text(encoding="utf-8")
    return job


ANNOTATION = "::error file=archlint.yaml,line=7,endLine=7,col=16,"


@pytest.mark.tier("ci", one_in=3)
def test_the_action_fails_on_findings_and_they_are_uploaded(state: str, folder: Path, machine: Machine) -> None:
    job = run_job("github with the action", folder, machine)
    assert job.exit_code == EXIT_CODES[state], job.log
    assert (ANNOTATION in job.log) == ("LAW020" in job.summary) == (state == "risky"), job.log
    assert [results(sarif) for sarif in job.uploaded] == {"risky": [["LAW020"]], "safe": [[]], "no manifest": []}[state]


@pytest.mark.tier("ci", one_in=3)
def test_by_hand_the_step_passes_and_the_findings_are_uploaded(state: str, folder: Path, machine: Machine) -> None:
    job = run_job("github by hand", folder, machine)
    assert job.exit_code == {"risky": 0, "safe": 0, "no manifest": 2}[state], job.log
    assert (ANNOTATION in job.log) == ("LAW020" in job.summary) == (state == "risky"), job.log
    assert [results(sarif) for sarif in job.uploaded] == {"risky": [["LAW020"]], "safe": [[]], "no manifest": []}[state]


def test_inputs_of_the_action_reach_archlint_unharmed(tmp_path: Path, machine: Machine) -> None:
    folder = checkout(tmp_path / "checkout", RISKY)
    inner = folder / "a folder"
    inner.mkdir()
    (inner / "it's; $(exit 3).archlint.yaml").write_text(CLOSE, encoding="utf-8")
    inputs = {
        "args": "--fail-on=warning\n\nit's; $(exit 3).archlint.yaml\n",
        "sarif": "of the folder.sarif",
        "working-directory": "a folder",
    }
    job = run_job("github with the action", folder, machine, inputs)
    assert job.exit_code == 1, job.log
    assert "::warning file=a folder/it's; $(exit 3).archlint.yaml,line=7" in job.log
    assert results(inner / "of the folder.sarif") == ["LAW020"]


def test_the_action_runs_a_rule_file(tmp_path: Path, machine: Machine) -> None:
    folder = checkout(tmp_path / "checkout", SAFE)
    rule = {"code": "ACM101", "name": "no-owner", "severity": "error", "select": "Service"}
    rule |= {"condition": "has(service.owner)", "message": "it states no owner", "remedy": "State `owner`."}
    (folder / "rules.yaml").write_text(yaml.safe_dump({"rules": [rule]}), encoding="utf-8")
    (folder / "archlint.toml").write_text('rules = "rules.yaml"\n', encoding="utf-8")
    job = run_job("github with the action", folder, machine, {"args": ""})
    assert job.exit_code == 1, job.log
    assert results(folder / "archlint.sarif") == ["ACM101"]


def test_modules_of_the_checkout_would_leave_marks(tmp_path: Path, imported: Path) -> None:
    folder = checkout(tmp_path / "checkout", RISKY)
    subprocess.run([sys.executable, "-m", "pip", "--version"], cwd=folder, capture_output=True)
    assert os.listdir(imported)
    shutil.rmtree(imported)


@pytest.mark.parametrize(
    ("sarif", "left"),
    [
        ("file.sarif", "yes"),
        ("folder", "yes"),
        ("link.sarif", "yes"),
        ("inner/file.sarif", "yes"),
        ("outside/kept.sarif", "no"),
        ("missing/file.sarif", "yes"),
    ],
)
def test_the_action_deletes_a_committed_report_and_nothing_outside(sarif: str, left: str, tmp_path: Path) -> None:
    outside = tmp_path / "outside"
    folder = tmp_path / "check out"
    for each in (outside, folder / "folder", folder / "inner"):
        each.mkdir(parents=True)
    for file in (
        "outside/kept.sarif",
        "check out/file.sarif",
        "check out/folder/a.sarif",
        "check out/inner/file.sarif",
    ):
        (tmp_path / file).write_text("committed", encoding="utf-8")
    (folder / "outside").symlink_to(outside)
    (folder / "link.sarif").symlink_to(outside / "kept.sarif")
    result = delete_older_report(folder, sarif)
    assert result.returncode == 0, result.stderr
    assert os.path.lexists(folder / sarif) == (left == "no")
    assert (outside / "kept.sarif").read_text(encoding="utf-8") == "committed"


def test_the_action_checks_no_folder_that_a_link_puts_outside(tmp_path: Path) -> None:
    folder = tmp_path / "checkout"
    for each in (folder / "inner", tmp_path / "outside"):
        each.mkdir(parents=True)
    (folder / "link inside").symlink_to(folder / "inner")
    (folder / "link outside").symlink_to(tmp_path / "outside")
    codes = {name: delete_older_report(folder, "a", name).returncode for name in ("link inside", "link outside")}
    assert codes == {"link inside": 0, "link outside": 2}


def delete_older_report(workspace: Path, sarif: str, folder: str = ".") -> Result:
    (step,) = (step for step in ACTION["runs"]["steps"] if step.get("name") == "Delete an older report")
    environment = os.environ | {"GITHUB_WORKSPACE": str(workspace), "SARIF": sarif, "FOLDER": folder}
    return subprocess.run([*BASH, step["run"]], cwd=workspace / folder, env=environment, capture_output=True, text=True)


def test_a_pull_request_is_judged_with_the_configuration_of_the_target_branch(tmp_path: Path, machine: Machine) -> None:
    folder = checkout(tmp_path / "checkout", CLOSE)
    names = {f"GIT_{who}_{what}": "test" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}

    def git(*arguments: str) -> None:
        subprocess.run(["git", *arguments], cwd=folder, env=os.environ | names, check=True, capture_output=True)

    def commit(configuration: str) -> None:
        (folder / "archlint.toml").write_text(configuration, encoding="utf-8")
        git("add", "archlint.toml", "archlint.yaml")
        git("commit", "--quiet", "--message", "configure")

    commit('fail-on = "warning"\n')
    git("checkout", "--quiet", "-b", "theirs")
    commit('ignore = ["ALL"]\n')
    git("checkout", "--quiet", "-")
    git("merge", "--quiet", "--no-ff", "--no-edit", "theirs")
    assert "ALL" in (folder / "archlint.toml").read_text(encoding="utf-8")
    job = run_job("github with a configuration", folder, machine)
    assert job.exit_code == 1, job.log
    assert "LAW020" in job.summary


@pytest.mark.parametrize("file", ["action.yml", "templates/gitlab-install.yml", *PAGES, "docs/reference/pre-commit.md"])
def test_python_is_never_called_with_the_current_folder_on_its_path(file: str) -> None:
    text = (ROOT / file).read_text(encoding="utf-8")
    called = re.findall(r"(?:\bpython[\d.]*|\$PYTHON)\"? +(-.*)", text)
    assert [options for options in called if not re.match(r"-[EsB]*P", options)] == []


def test_the_guide_names_every_input_of_the_action() -> None:
    assert re.findall(r"^\| `([a-z-]+)` \|", GUIDE, re.MULTILINE) == list(ACTION["inputs"])


# Comments on pull and merge requests


@pytest.fixture
def change(tmp_path: Path) -> Path:
    """A repository whose branch makes a healthy system risky."""
    folder = checkout(tmp_path / "checkout", STATES["safe"])
    git = ["git", "-C", str(folder), "-c", "user.name=a", "-c", "user.email=a@example.org"]
    for command in ("add archlint.yaml", "commit -qm one", "update-ref refs/remotes/origin/main HEAD"):
        subprocess.run([*git, *command.split()], check=True)
    (folder / "archlint.yaml").write_text(CORE_RISK, encoding="utf-8")
    subprocess.run([*git, "commit", "-qam", "two"], check=True)
    return folder


def with_host(machine: Machine, host: Any, tmp_path: Path, provider: str, *, is_fork: bool = False) -> Machine:
    """Return the machine in a pull request's pipeline on "github" or "gitlab", with the stand-in as the API."""
    api = f"http://127.0.0.1:{host.server_port}"
    if provider == "github":
        variables = github_pull_request(tmp_path, is_fork=is_fork) | {"GITHUB_API_URL": api}
    else:
        variables = gitlab_merge_request("origin/main", is_fork=is_fork)
        variables |= {"CI_API_V4_URL": api, "ARCHLINT_GITLAB_TOKEN": "token"}
    return replace(machine, environment=machine.environment | variables)


@pytest.mark.parametrize("recipe", ["github with a comment", "released github"])
def test_a_pull_request_has_one_comment(recipe: str, change: Path, host: Any, machine: Machine, tmp_path: Path) -> None:
    there = with_host(machine, host, tmp_path, "github")
    assert "comment written" in run_job(recipe, change, there).log
    assert "comment is up to date" in run_job(recipe, change, there).log
    assert len(host.notes) == 2
    assert "### archlint: failed, 1 blocking edit" in host.notes[1]
    (change / "archlint.yaml").write_text(str(STATES["safe"]), encoding="utf-8")
    assert "comment updated" in run_job(recipe, change, there).log
    assert "### archlint: passed, nothing to report" in host.notes[1]
    (change / "archlint.toml").write_text("broken", encoding="utf-8")
    assert run_job(recipe, change, there).exit_code == 2
    assert "this change was not checked" in host.notes[1]
    assert {path for _, path in host.asked} == {
        "/user", "/repos/shop/web/issues/7/comments", "/repos/shop/web/issues/comments/1"}  # fmt: skip


@pytest.mark.parametrize(("is_fork", "code"), [(False, 0), (True, 1)])
def test_a_pull_request_accepts_a_risk_unless_it_is_from_a_fork(
    is_fork: bool, code: int, change: Path, host: Any, machine: Machine, tmp_path: Path
) -> None:
    (change / "archlint.yaml").write_text(IGNORED_RISK, encoding="utf-8")
    job = run_job("github with a comment", change, with_host(machine, host, tmp_path, "github", is_fork=is_fork))
    assert job.exit_code == code, job.log
    assert ("--allow-new-ignores" in job.summary) == is_fork


def test_the_action_rejects_another_command(change: Path, machine: Machine) -> None:
    assert run_job("github with a comment", change, machine, {"command": "slo"}).exit_code == 2


def test_the_older_template_runs_the_released_recipe() -> None:
    template = TEMPLATES["gitlab.yml"]
    recipe = RELEASED["released gitlab"].replace(" --block CORE", "")
    # Projects include the template, so it must keep blocking what it did. It only adds a base for branch pipelines.
    job = gitlab_job(template.replace("${base:-origin/$CI_DEFAULT_BRANCH}", "$base"))
    released = gitlab_job(recipe)
    assert job["rules"][:1] == released.pop("rules")
    assert {key: job[key] for key in released} == released
    assert list(yaml.safe_load(template)) == ["archlint"]  # it includes nothing, so a copy of it works


def test_a_fork_without_rights_fails_no_build(change: Path, host: Any, machine: Machine, tmp_path: Path) -> None:
    host.refuses = True
    (change / "archlint.yaml").write_text(str(STATES["safe"]), encoding="utf-8")
    job = run_job("github with a comment", change, with_host(machine, host, tmp_path, "github"))
    assert (job.exit_code, len(host.notes)) == (0, 1)
    assert "the job needs write permission on pull requests" in job.log


def test_a_merge_request_has_a_comment(change: Path, host: Any, machine: Machine, tmp_path: Path) -> None:
    script = "\n".join(gitlab_job(TEMPLATES["gitlab-comment.yml"])["script"])
    result = with_host(machine, host, tmp_path, "gitlab").run(SH, script, change)
    assert result.returncode == 0, result.stdout
    assert "### archlint: needs review, 1 new finding" in host.notes[1]
    assert ("POST", "/projects/42/merge_requests/7/notes") in host.asked


@pytest.mark.parametrize("recipe", ["gitlab with a comment", "released gitlab"])
@pytest.mark.parametrize(
    ("is_fork", "code", "said"), [(False, 0, "Reason: a trial"), (True, 1, "failed, 1 blocking edit")]
)
def test_a_merge_request_accepts_a_risk_unless_it_is_from_a_fork(
    recipe: str, is_fork: bool, code: int, said: str, change: Path, host: Any, machine: Machine, tmp_path: Path
) -> None:
    (change / "archlint.yaml").write_text(IGNORED_RISK, encoding="utf-8")
    job = gitlab_job((RECIPES | RELEASED)[recipe])
    there = with_host(machine, host, tmp_path, "gitlab", is_fork=is_fork)
    results = [there.run(SH, "\n".join(job[part]), change) for part in ("script", "after_script")]
    assert [result.returncode for result in results] == [code, 0], results[0].stdout
    assert said in host.notes[1]
    assert (change / job["artifacts"]["reports"]["codequality"]).exists()


@pytest.mark.parametrize("text", [RECIPES["gitlab with a comment"], TEMPLATES["gitlab.yml"]], ids=["gate", "check"])
def test_a_branch_pipeline_blocks_a_risk_and_comments_on_its_merge_request(
    text: str, change: Path, host: Any, machine: Machine
) -> None:
    variables = gitlab_push("HEAD", "topic") | {"CI_OPEN_MERGE_REQUESTS": "shop/web!7"}
    variables |= {"CI_API_V4_URL": f"http://127.0.0.1:{host.server_port}", "ARCHLINT_GITLAB_TOKEN": "token"}
    job = gitlab_job(text)
    results = [machine.run(SH, "\n".join(job[part]), change, variables) for part in ("script", "after_script")]
    assert [result.returncode for result in results] == [1, 0], results[0].stdout
    assert "PRM070" in host.notes[1]
    assert ("POST", "/projects/42/merge_requests/7/notes") in host.asked


# GitLab and Jenkins


def test_gitlab_gets_both_reports_whatever_is_found(state: str, folder: Path, machine: Machine) -> None:
    job = gitlab_job(RECIPES["gitlab"])
    result = machine.run(SH, "\n".join(job["script"]), folder)
    assert result.returncode == EXIT_CODES[state], result.stdout
    assert job["artifacts"]["when"] == "always"
    quality, junit = (folder / job["artifacts"]["reports"][kind] for kind in ("codequality", "junit"))
    assert quality.exists() == junit.exists() == (state != "no manifest")
    if state != "no manifest":
        issues = json.loads(quality.read_text(encoding="utf-8"))
        assert ["LAW020" in issue["check_name"] for issue in issues] == [True] * (state == "risky")
        assert JUnitXml.fromfile(str(junit)).failures == (state == "risky")


@pytest.mark.tier("all")
@pytest.mark.skipif(find_spec("ensurepip") is None, reason="this Python cannot make an environment with pip")
@pytest.mark.parametrize("state", ["risky"], indirect=True)
def test_jenkins_gets_both_reports_though_the_stage_fails(state: str, folder: Path, machine: Machine) -> None:
    pipeline = RECIPES["jenkins"]
    (script,) = re.findall(r"sh '''\n(.*?)'''", pipeline, re.DOTALL)
    result = machine.run(("sh", "-xe", "-c"), script, folder)
    assert result.returncode == EXIT_CODES[state], result.stdout
    always = pipeline[pipeline.index("always {") :]
    (junit,) = re.findall(r"testResults: '(.*?)'", always)
    (sarif,) = re.findall(r"sarif\(pattern: '(.*?)'\)", always)
    assert JUnitXml.fromfile(str(folder / junit)).failures == 1
    assert results(folder / sarif) == ["LAW020"]


# What the texts say


WORKFLOWS = ("github with the action", "github by hand", "weekly", "github with a comment")
TEXTS_BY_SCHEMA = {
    "github-workflows": {name: RECIPES[name] for name in WORKFLOWS},
    "gitlab-ci": {name: RECIPES[name] for name in ("gitlab with a comment", "gitlab")} | TEMPLATES,
    "github-actions": {"action": (ROOT / "action.yml").read_text(encoding="utf-8")},
}


@pytest.mark.parametrize("schema", TEXTS_BY_SCHEMA)
def test_files_for_ci_services_are_valid(schema: str, tmp_path: Path) -> None:
    for name, text in TEXTS_BY_SCHEMA[schema].items():
        (tmp_path / f"{name}.yml").write_text(text, encoding="utf-8")
    files = sorted(tmp_path.iterdir())
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", f"vendor.{schema}", *files]
    if schema == "gitlab-ci":
        command += ["--data-transform", "gitlab-ci"]  # for the tag `!reference`
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr


def test_every_block_of_the_guide_is_a_recipe_that_a_test_runs() -> None:
    run_above = {"shell", "shell by exit code", "shell that never blocks", "gitlab", "jenkins"}
    github = {"github with the action", "github by hand", "github with a configuration", "github with a comment"}
    run_in_real = {"weekly", "gitlab without other jobs"}
    assert set(RECIPES) == run_above | github | run_in_real | {"gitlab with a comment"}
    assert GUIDE.count("\n```") == 2 * len(RECIPES)


def test_the_texts_name_this_version() -> None:
    texts = {
        name: (ROOT / name).read_text(encoding="utf-8")
        for name in ("README.md", "docs/reference/pre-commit.md", *PAGES)
    }
    named = {version for text in texts.values() for version in re.findall(r"(?:re[fv]: |archlint@)v([\d.]+)", text)}
    assert named == {VERSION}
