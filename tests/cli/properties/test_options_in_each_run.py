"""An option or a setting means the same in each kind of run, or the run says that it does not apply."""

import json
import subprocess
from pathlib import Path

import pytest

from archlint.files import git as git_module
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.shop import CHART, LIVE
from tests.support.manifests import PLAIN

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


REGIONS = CHART | {"chart/values-prod-eu.yaml": "replicaCount: 8\n", "chart/values-prod-us.yaml": "replicaCount: 2\n"}
OVERLOAD = ("--select", "LAW130", "--format", "concise")


@pytest.mark.parametrize("from_field", ["auto", "{env: prod-eu}"])
def test_env_chooses_what_a_live_manifest_reads_and_keeps_its_load(archlint, from_field):
    write(REGIONS | {"archlint.yaml": LIVE.replace("auto", from_field)})
    # 800/s at 200/s each need 4 replicas.
    assert "LAW130" not in archlint("check", *OVERLOAD).out
    assert "values-prod-us.yaml:1:1: error LAW130" in archlint("check", *OVERLOAD, "--env", "prod-us").out
    assert archlint("headroom", "--env", "prod-us").out != archlint("headroom", "--env", "prod-eu").out


def test_the_report_names_the_option_for_another_production(archlint):
    write(REGIONS | {"archlint.yaml": LIVE})
    text = " ".join(archlint("check", *OVERLOAD[:2]).out.split())
    assert "Not checked: production environment 'prod-us'." in text
    assert "`--env prod-eu`, `--env prod-us`" in text


@pytest.mark.parametrize(
    ("manifest", "options", "message"),
    [
        (LIVE, ("--set", "from.env=prod-us"), "`from` can't be overridden; choose an environment with --env NAME"),
        (LIVE, ("--set", "shop:from=helm"), "`from` can't be overridden"),
        (LIVE, ("--env", "a,b"), "--env takes one name"),
        (PLAIN, ("--env", "prod-us"), "--env requires --from, or a manifest that reads deployment files"),
    ],
)
def test_a_choice_that_would_have_no_effect_is_refused(archlint, manifest, options, message):
    write(REGIONS | {"archlint.yaml": manifest})
    result = archlint("check", *options)
    assert (result.code, message in result.err) == (2, True)


@pytest.mark.parametrize(
    ("setting", "same"),
    [
        ('fail-on = "warning"', 'fail-on = "warning"'),
        ('baseline = "known.json"', 'baseline = "pay/known.json"'),
        ('require-plugins = ["archlint"]', 'require-plugins = ["archlint"]'),
    ],
)
def test_a_setting_of_a_project_that_the_run_leaves_out_is_named(archlint, monkeypatch, setting, same):
    commit(
        {"pay/archlint.yaml": PLAIN, "pay/archlint.toml": setting, "pay/known.json": '{"version": 1, "findings": []}'}
    )
    note = f"this run ignores `{setting.split()[0]}` in pay/archlint.toml"
    for arguments in (("pay",), ("--new-since", "HEAD")):
        assert note in archlint("check", *arguments).err
    write({"archlint.toml": same})
    assert "this run ignores" not in archlint("check").err
    monkeypatch.chdir("pay")
    assert "this run ignores" not in archlint("check").err


def commit_of(name):
    return subprocess.run(["git", "rev-parse", name], check=True, capture_output=True, text=True).stdout.strip()


@pytest.mark.parametrize("way", ["merge", "rebase", "reset"])
@pytest.mark.parametrize(
    ("published", "code"), [("upstream/main", 0), ("origin/release", 0), (None, 1)], ids=["fork", "branch", "local"]
)
def test_a_push_is_blamed_only_for_what_no_remote_has(archlint, monkeypatch, way, published, code):
    commit({"archlint.yaml": PLAIN.replace("none", "{every: 1d}")})
    git("switch", "-c", "topic")
    commit({"notes.txt": "text"})
    git("update-ref", "refs/remotes/origin/topic", "topic")
    git("switch", "main")
    commit({"archlint.yaml": PLAIN})
    if published:
        git("update-ref", f"refs/remotes/{published}", "main")
    git("switch", "topic")
    git(*{"merge": ("merge", "--no-edit"), "rebase": ("rebase",), "reset": ("reset", "--hard")}[way], "main")

    def push():
        variables = {"": "1", "_LOCAL_BRANCH": "topic", "_FROM_REF": "origin/topic", "_TO_REF": commit_of("topic")}
        for name, value in variables.items():
            monkeypatch.setenv(f"PRE_COMMIT{name}", value)
        result = archlint("check", "--new-since", "HEAD", "--select", "OPS010", "--format", "json")
        return result.code, [own["component"] for own in json.loads(result.out)["findings"] if not own["suppressed"]]

    assert push() == (code, ["db"] * code)
    edit("archlint.yaml", "{db:", "{own: {technology: postgresql, nodes: 2, backup: none}, db:")
    commit({})
    assert "own" in push()[1]


def test_a_git_that_is_too_old_is_named(archlint, monkeypatch):
    commit({"archlint.yaml": PLAIN})
    run_git = git_module._run_git

    def old_git(folder, arguments, *rest, **named):
        if arguments == ("version",):
            return subprocess.CompletedProcess(arguments, 0, b"git version 2.17.1\n", b"")
        if "status" in arguments:
            return subprocess.CompletedProcess(arguments, 129, b"", b"")
        return run_git(folder, arguments, *rest, **named)

    monkeypatch.setattr(git_module, "_run_git", old_git)
    assert "archlint requires git 2.18 or later, found 2.17" in archlint("check", "--new-since", "HEAD").err
    assert "git 2.18" in (Path(__file__).parents[3] / "docs/gate.md").read_text("utf-8")
