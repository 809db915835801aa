"""The GitLab templates and recipes in the pipelines of a team, as gitlab-ci-local evaluates them.

It resolves includes, stages, defaults and rules. `pipeline` and `deciding_jobs` add the three rules that it lacks.
Sources: GitLab's `Ci::Pipeline::Chain::Populate`, `Ci::Config::Entry::Processable`, and its docs on auto-merge.
"""

import os
import re
import shutil
import subprocess

import pytest
import yaml

from tests.support.gate.repository import commit, git
from tests.support.packaging.recipes import RECIPES
from tests.support.paths import ROOT

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

MERGE_REQUEST = {"CI_PIPELINE_SOURCE": "merge_request_event", "CI_COMMIT_BRANCH": ""}
PUSH = {"CI_PIPELINE_SOURCE": "push", "CI_COMMIT_BRANCH": "topic", "CI_COMMIT_REF_PROTECTED": "false"}
ON_MAIN = {"CI_COMMIT_BRANCH": "main", "CI_COMMIT_REF_PROTECTED": "true"}

GATE = RECIPES["gitlab with a comment"]
SETUPS = {
    "gate": GATE,
    "code quality": RECIPES["gitlab"],
    "check": "include: [{local: templates/gitlab.yml}]\n",
    "comment": "include: [{local: templates/gitlab-comment.yml}]\n",
}
WITHOUT_RULES = "unit: {script: [npm test]}\n"
FOR_MERGE_REQUESTS = """unit: {script: [npm test], rules: [{if: '$CI_PIPELINE_SOURCE == "merge_request_event"'}]}\n"""
FOR_BRANCHES = "unit: {script: [npm test], rules: [{if: $CI_COMMIT_BRANCH}]}\n"
WITH_DEFAULTS = """\
stages: [lint, verify]
default:
  image: node:26
  before_script: [npm ci]
  after_script: [npm run report]
  services: [postgres:18]
  cache: {paths: [node_modules]}
  tags: [docker]
unit: {stage: verify, script: [npm test]}
"""


@pytest.fixture
def evaluate(program, tmp_path):
    """Return a function that saves a `.gitlab-ci.yml`, and returns what gitlab-ci-local prints with an option."""
    command = [program("gitlab-ci-local"), "--home", str(tmp_path)]
    shutil.copytree(ROOT / "templates", "templates")
    git("remote", "add", "origin", "https://gitlab.example.com/shop/web.git")  # only its name is read

    def run(text, option, variables):
        # The templates are in the checkout, so nothing is fetched.
        local = re.sub(r"project: OWNER/archlint\s+ref: \S+\s+file:", "local:", text)
        commit({".gitlab-ci.yml": local})
        settings = [f"--variable={name}={value}" for name, value in ({"CI_DEFAULT_BRANCH": "main"} | variables).items()]
        environment = os.environ | {"GCL_IGNORE_PREDEFINED_VARS": ",".join(("CI_DEFAULT_BRANCH", *variables))}
        result = subprocess.run([*command, option, *settings], env=environment, capture_output=True, text=True)
        assert result.returncode == 0, result.stdout + result.stderr
        return yaml.safe_load(result.stdout)

    return run


def pipeline(evaluate, text, variables):
    """Return the names of the jobs in the pipeline of an event. It is empty if GitLab starts none."""
    jobs = [job for job in evaluate(text, "--list-json", variables) if job["when"] != "never"]
    if variables is MERGE_REQUEST:
        jobs = [job for job in jobs if "rules" in job]  # without `workflow`, the default is `only: [branches, tags]`
    is_started = any(job["stage"] not in (".pre", ".post") for job in jobs)
    return {job["name"].removesuffix("-comment") for job in jobs} if is_started else set()


def deciding_jobs(evaluate, text):
    """Return the jobs that "Pipelines must succeed" looks at. A merge request pipeline wins over a branch pipeline."""
    return pipeline(evaluate, text, MERGE_REQUEST) or pipeline(evaluate, text, PUSH)


@pytest.mark.parametrize(
    ("setup", "team"),
    [*((setup, WITHOUT_RULES) for setup in SETUPS), ("gate", FOR_MERGE_REQUESTS), ("gate", FOR_BRANCHES)],
    ids=[*SETUPS, "jobs for merge requests", "jobs for branches"],
)
def test_a_merge_needs_both_the_teams_tests_and_archlint(setup, team, evaluate):
    assert deciding_jobs(evaluate, SETUPS[setup] + team) == {"unit", "archlint"}


def test_a_push_starts_no_pipeline_that_could_pass_before_the_merge_requests_own(evaluate):
    assert pipeline(evaluate, GATE + FOR_MERGE_REQUESTS, PUSH) == set()


@pytest.mark.parametrize("setup", SETUPS)
def test_the_job_needs_no_stage_and_inherits_only_the_runner(setup, evaluate):
    jobs = evaluate(SETUPS[setup] + WITH_DEFAULTS, "--preview", PUSH)
    job = jobs.get("archlint") or jobs["archlint-comment"]
    assert (job["image"], job["tags"]) == ({"name": "python:3.15"}, ["docker"])
    assert not {"before_script", "services", "cache"} & set(job)
    assert "npm run report" not in job.get("after_script", [])
    assert jobs["unit"]["before_script"] == ["npm ci"]
    assert "workflow" not in jobs


@pytest.mark.parametrize(
    ("variables", "has_gate"),
    [
        (PUSH | ON_MAIN, True),
        (PUSH | {"CI_PIPELINE_SOURCE": "web"}, True),  # it becomes the merge request's latest pipeline
        (ON_MAIN | {"CI_PIPELINE_SOURCE": "web", "CI_COMMIT_BRANCH": "next", "CI_OPEN_MERGE_REQUESTS": "a!7"}, True),
        (PUSH | ON_MAIN | {"CI_PIPELINE_SOURCE": "schedule"}, False),
        (PUSH | {"CI_COMMIT_BRANCH": "", "CI_COMMIT_TAG": "v1"}, False),
    ],
    ids=["default branch", "manual run", "manual run of a protected source", "schedule", "tag"],
)
def test_the_gate_runs_where_there_is_a_change(variables, has_gate, evaluate):
    assert ("archlint" in pipeline(evaluate, GATE + WITHOUT_RULES, variables)) == has_gate


def test_a_project_without_other_jobs_has_its_own_recipe(evaluate):
    assert deciding_jobs(evaluate, RECIPES["gitlab without other jobs"]) == {"archlint"}
