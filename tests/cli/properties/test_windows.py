"""Windows as people have it, played here: paths by `ntpath`, line ends by `core.autocrlf`, and a code page."""

from __future__ import annotations

import ntpath
import os
import shutil
import subprocess
import sys
from pathlib import Path, PureWindowsPath
from types import SimpleNamespace

import pytest

from archlint.files import boundary, checkout, gitignore, paths, revision
from archlint.files.git import Repository
from archlint.files.inventory import Contents
from archlint.gate.file_coverage import other_environments
from archlint.importers.selection import folder, links
from tests.support.gate.repository import commit, git, write
from tests.support.gate.shop import SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

BOOKSHOP = Path(__file__).resolve().parents[3] / "examples" / "bookshop"
ROOT = r"C:\src\shop"


@pytest.fixture
def windows(monkeypatch: pytest.MonkeyPatch) -> None:
    """The modules that convert paths see the `os` of Windows."""
    nt = SimpleNamespace(path=ntpath, sep="\\", curdir=".")
    for module in (other_environments, boundary, checkout, gitignore, paths, revision, folder, links):
        monkeypatch.setattr(module, "os", nt, raising=False)


def older() -> revision.Revision:
    """A revision that has not asked git."""
    older = revision.Revision.__new__(revision.Revision)
    older.repository = Repository(PureWindowsPath(ROOT))
    older.commit = "1" * 40
    return older


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        (r"C:\src\shop\k8s\web.yaml", "k8s/web.yaml"),
        (r"c:\SRC\shop\k8s", "k8s"),
        (r"C:\src\charts", "../charts"),
        (r"D:\charts\web", "D:/charts/web"),
        (r"\\server\share\web", "//server/share/web"),
    ],
)
def test_a_relative_path_has_forward_slashes_and_another_drive_stays_absolute(windows, path, expected):
    assert paths.relative_path(path, ROOT) == expected


def test_paths_of_git_and_of_the_disk_convert_both_ways(windows):
    location = checkout.Checkout(Repository(PureWindowsPath(ROOT))).location("k8s/prod/web.yaml")
    assert location == r"C:\src\shop\k8s\prod\web.yaml"
    assert older().from_root(location) == older()._relative_path_of_real(location) == "k8s/prod/web.yaml"
    assert older()._relative_path_of_real(r"D:\src\shop\web.yaml") is None


def test_a_search_does_not_hold_a_file_of_another_drive(windows):
    searched = folder.Folder.__new__(folder.Folder)
    searched.root = ROOT
    searched.folder = ""
    searched.links = links.FolderLinks(ROOT, tree=None)
    searched.links._followed["k8s"] = "k8s"  # it is no link, and there is no disk to ask
    assert searched._absolute("k8s/web.yaml") == r"C:\src\shop\k8s\web.yaml"
    inside, outside = (searched._relative(path) for path in (r"C:\src\shop\k8s\web.yaml", r"D:\values.yaml"))
    assert (inside, searched.holds(inside), searched.holds(outside)) == ("k8s/web.yaml", True, False)


def test_patterns_match_below_a_drive(windows):
    rules = gitignore.Rules(ROOT, gitignore.parse(["/k8s/old/"]))
    assert rules.matches(r"C:\src\shop\k8s\old\web.yaml")
    assert not rules.matches(r"D:\src\shop\k8s\old\web.yaml")


@pytest.mark.parametrize(("name", "is_read"), [("../staging/web.env", True), ("../staging/mail.env", False)])
def test_a_path_in_a_file_is_found_among_the_files_that_production_reads(windows, name, is_read):
    old = Contents(inputs=(r"C:\src\shop\prod\compose.yaml",))
    new = Contents(inputs=(*old.inputs, r"C:\src\shop\staging\web.env"))
    assert other_environments.OtherEnvironments(older(), old, new)._is_newly_read(name) == is_read


def test_archlint_expands_the_patterns_that_no_shell_has(archlint):
    manifest = "archlint: 1\nsystem: {name: shop}\n"
    pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: 'web:1'}]}}"
    write({"shop.archlint.yaml": manifest, "web.yaml": pod})
    assert archlint("check", "--show-files", "*.yaml").out == "shop.archlint.yaml\n"
    assert archlint("catalog", "patterns", "--recognised", "*.yaml").code == 0
    assert "web:" in archlint("import", "kubernetes", "*.yaml").out
    assert "web" in archlint("check", "*.yaml", "--from", "kubernetes", "--format", "json").out


def test_line_ends_of_the_checkout_are_no_change(archlint):
    shutil.copytree(BOOKSHOP, ".", dirs_exist_ok=True)
    write({"archlint.toml": 'baseline = ".archlint-baseline.json"\n'})
    assert archlint("baseline", "write").code == archlint("runbook", "-o", "runbooks").code == 0
    commit({})
    git("clone", "-c", "core.autocrlf=true", ".", "../windows")
    os.chdir("../windows")
    values = Path("chart/values-production.yaml")
    text = values.read_bytes()
    assert b"\r\n" in text
    values.write_bytes(text + b"# checked\r\n")
    passed = archlint("check", "--new-since", "HEAD", "--fail-on", "warning")
    assert (passed.out, passed.err) == ("Passed: no new findings since HEAD; 1 file compared.\n", "")
    assert archlint("runbook", "-o", "runbooks").code == 0, "it still knows the files as its own"
    values.write_bytes(text.replace(b"maxReplicas: 20", b"maxReplicas: 12"))
    assert "maxReplicas` changes from 20 to 12" in archlint("check", "--new-since", "HEAD", "--fail-on", "warning").out


def test_nothing_depends_on_the_code_page():
    """Python warns of each file that is opened without an encoding. A pipe of Windows takes only its code page."""
    manifest = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: COUNT}}  # 東京\n"
    manifest += "flows: {buy: {entry: web, slo: 99.9%}}\n"
    commit({"東京/archlint.yaml": manifest.replace("COUNT", "3"), "archlint.toml": "# é\n", "main.tf": SOUND})
    write({"東京/archlint.yaml": manifest.replace("COUNT", "1")})
    commands = (
        "check --new-since HEAD --fail-on warning -o markdown=out.md",
        "check --from auto . --exit-zero",
        "baseline write",
        "explain LAW120",
    )
    script = f"from archlint.cli.main import main\nprint([main(command.split()) for command in {commands!r}])"
    options = ("-X", "warn_default_encoding", "-W", "error::EncodingWarning")
    environment = os.environ | {"PYTHONIOENCODING": "cp1252", "PYTHONUTF8": "0"}
    run = subprocess.run([sys.executable, *options, "-c", script], env=environment, capture_output=True)
    assert run.stdout.splitlines()[-1] == b"[1, 0, 0, 0]", run.stderr
    assert "東京" in Path("out.md").read_text(encoding="utf-8")


LIVE = "archlint: 1\nsystem: {name: shop}\nfrom: {terraform: infra\\live, var_files: [.\\infra\\a.tfvars]}\n"


def test_a_backslash_in_a_manifest_and_in_a_baseline_separates_folders(archlint):
    database = 'variable "days" {}\n' + SOUND.replace("14", "var.days")
    commit({"a/b/archlint.yaml": LIVE, "a/b/infra/live/main.tf": database, "a/b/infra/a.tfvars": "days = 14\n"})
    write({"a/b/infra/a.tfvars": "days = 0\n"})
    assert "OPS010" in archlint("check", "--new-since", "HEAD").out
    write({"archlint.toml": "baseline = 'ci\\baseline.json'\n"})
    archlint("baseline", "write")
    baseline = Path("ci/baseline.json").read_text(encoding="utf-8")
    write({"ci/baseline.json": baseline.replace("/", "\\\\")})
    assert archlint("check").code == 0
    assert "nothing changed" in archlint("baseline", "prune").out
