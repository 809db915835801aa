"""The gate on each host and disk, and with a configuration that does not load."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli.comment import host_of
from archlint.files.git import repository_around
from archlint.files.hook import base_of_hook
from archlint.files.overlay import File, Overlay
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, GATE, codes
from tests.support.gate.shop import DATABASE, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.parametrize(
    ("environment", "base"),
    [
        ({"CI": "true"}, "HEAD"),
        ({"CI": "true", "GITHUB_BASE_REF": "main"}, "origin/main"),
        ({"GITHUB_BASE_REF": "", "GITHUB_EVENT_NAME": "merge_group", "GITHUB_EVENT_PATH": "event.json"}, "abc"),
        ({"TF_BUILD": "True", "SYSTEM_PULLREQUEST_TARGETBRANCH": "refs/heads/release/1"}, "origin/release/1"),
        ({"CI_MERGE_REQUEST_DIFF_BASE_SHA": "abc", "CI_MERGE_REQUEST_TARGET_BRANCH_SHA": ""}, "abc"),
        ({"CI_MERGE_REQUEST_DIFF_BASE_SHA": "abc", "CI_MERGE_REQUEST_TARGET_BRANCH_SHA": "def"}, "def"),
    ],
)
def test_the_base_of_a_request_wins_over_a_changed_file(environment, base):
    commit({"VERSION": "1"})
    write({"VERSION": "2", "event.json": '{"merge_group": {"base_sha": "abc"}}'})
    assert base_of_hook(repository_around(Path.cwd()), environment) == base


def test_the_request_of_a_fork_belongs_to_the_target_project():
    projects = {"CI_PROJECT_ID": "43", "CI_MERGE_REQUEST_PROJECT_ID": "42", "CI_MERGE_REQUEST_IID": "7"}
    host = host_of(projects | {"ARCHLINT_GITLAB_TOKEN": "t", "CI_API_V4_URL": "api"})
    assert host.comments == "api/projects/42/merge_requests/7/notes"


@pytest.mark.skipif(sys.platform != "linux", reason="a hard link plays the disk that takes both spellings")
@pytest.mark.parametrize(("listed", "asked"), [("values", "Values"), ("caf\xe9", "cafe\u0301")])
def test_another_spelling_of_a_changed_file_gives_the_base_file(listed, asked):
    nodes = {os.path.realpath(listed): File(lambda _: b"old")}
    write({listed: "new", asked: "another file"})
    assert Overlay(nodes).content(asked) == b"another file"
    os.remove(asked)
    os.link(listed, asked)
    assert Overlay(nodes).content(asked) == b"old"
    assert list(Overlay(nodes).entries(".")) == [".git", listed]


def test_a_folder_with_an_accent_under_an_ascii_locale(gate):
    commit({"läden/main.tf": SOUND})
    write({"läden/main.tf": DATABASE})
    locale = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    done = subprocess.run(
        [sys.executable, "-m", "archlint", *GATE, *FILES], env=os.environ | locale, capture_output=True
    )
    assert done.returncode == 1
    assert gate(*FILES)[0]["fingerprint"].encode() in done.stdout


def test_fix_leaves_an_ignore_in_a_heredoc(archlint):
    spent = "# archlint: ignore[CHG001] aws_db_instance.carts: moved\n"
    kept = f"{SOUND}locals {{\n  help = <<EOT\n{spent}EOT\n}}\n"
    commit({"archlint.yaml": "archlint: 1\nsystem: {name: shop}\nfrom: auto\n", "main.tf": spent + kept})
    archlint("check", "--fix")
    assert Path("main.tf").read_text(encoding="utf-8") == kept


BROKEN = ['ignore = ["OPS0100"]', "ignore = [", 'ignor = ["OPS010"]', 'baseline = "gone.json"', 'rules = "gone.yaml"']


@pytest.mark.parametrize("broken", BROKEN)
def test_a_broken_configuration_stops_its_change_and_the_repair_passes(archlint, gate, broken):
    commit({"main.tf": SOUND})
    write({"archlint.toml": broken})
    assert archlint(*GATE, *FILES).code == 2
    commit({})
    write({"archlint.toml": 'ignore = ["OPS010"]'})
    repaired = archlint(*GATE, *FILES)
    assert repaired.code == 0
    assert "fails to load" in repaired.out + repaired.err
    write({"main.tf": DATABASE})
    assert "OPS010" in codes(gate(*FILES))


@pytest.mark.parametrize("added", ['select = ["KUB"]', 'exclude = ["*.tf"]', 'severity = {OPS010 = "info"}'])
def test_a_repair_adds_no_suppression(gate, added):
    commit({"main.tf": SOUND, "archlint.toml": "broken"})
    write({"main.tf": DATABASE, "archlint.toml": added})
    assert "OPS010" in codes(gate(*FILES))


def test_a_repair_keeps_the_base_suppressions(gate):
    commit({"main.tf": SOUND, "archlint.toml": 'profile = standard\nignore = [\n  "OPS010",\n]\n'})
    write({"main.tf": DATABASE, "archlint.toml": 'profile = "standard"\nignore = ["OPS010"]\n'})
    assert "OPS010" not in codes(gate(*FILES))
