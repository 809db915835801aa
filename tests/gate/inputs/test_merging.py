"""`archlint gate` where the base commit has no manifest, and the change may add one."""

from __future__ import annotations

import pytest

from tests.support.gate.one_service import IGNORE, LIVE, blocked, gate_report, manifest, objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import not_judged

pytestmark = pytest.mark.usefixtures("repository")

SINGLE = [("LAW120", "k8s/web.yaml")]
TRUSTED = "--allow-new-ignores"
WAIVER = "waivers: [{check: LAW120, path: services.web, owner: a, until: 2099-01-01, reason: a demo}]\n"
MANIFESTS = {
    "plain": manifest(3),
    "detached": "from: none\n" + manifest(3),
    "live": LIVE,
    "live without an SLO": "archlint: 1\nfrom: auto\nsystem: {name: shop}\n",
    "live with a waiver": LIVE + WAIVER,
    "live that doubts the files": LIVE + "services:\n  web: {replicas: 3, misread: [replicas]}\n",
    "live for other files": LIVE.replace("auto", "{kubernetes: k8s/api.yaml}"),
}


@pytest.fixture(autouse=True)
def base(repository):
    commit({"k8s/web.yaml": objects(3), "k8s/api.yaml": objects(1, "api")})


def test_deployment_files_are_read_and_one_line_says_so(archlint):
    write({"k8s/web.yaml": objects(1)})
    result = archlint("gate", TRUSTED)
    (line,) = result.err.splitlines()
    assert "no manifest" in line
    assert "99.9%" in line
    assert blocked(archlint) == SINGLE


def test_existing_findings_pass_without_a_comment(archlint):
    write({"README.md": "Shop\n"})
    result = archlint("gate", "--format", "markdown")
    assert result.code == 0
    assert result.out.startswith("### archlint: passed, nothing to report")
    assert "99.9%" in result.out


def test_options_for_deployment_files_apply(archlint):
    write({"k8s/web.yaml": objects(1)})
    assert "99.99%" in archlint("gate", "--objective", "99.99%").err
    assert blocked(archlint, "--from", "kubernetes") == SINGLE
    assert blocked(archlint, "--exclude", "web.yaml") == []


def test_the_workspace_is_the_whole_repository(archlint, monkeypatch):
    write({"k8s/web.yaml": objects(1), "docs/README.md": ""})
    monkeypatch.chdir("docs")
    assert [code for code, _ in blocked(archlint, "--workspace")] == ["LAW120"]


def test_copies_of_other_teams_are_no_manifest(archlint):
    commit({"archlint.toml": 'others = ["company"]', "company/pay.archlint.yaml": manifest(3, "pay")})
    write({"k8s/web.yaml": objects(1)})
    assert blocked(archlint) == SINGLE


@pytest.mark.tier("ci")
@pytest.mark.parametrize("options", [(), (TRUSTED,)])
@pytest.mark.parametrize("name", MANIFESTS)
def test_an_added_manifest_hides_nothing_and_repeats_nothing(name, options, archlint):
    write({"archlint.yaml": MANIFESTS[name], "k8s/web.yaml": objects(1)})
    assert blocked(archlint, *options) == SINGLE


@pytest.mark.parametrize("name", ["plain", "live", "detached", "live without an SLO", "live for other files"])
def test_adding_a_manifest_passes_and_says_if_less_is_checked_later(name, archlint):
    write({"archlint.yaml": MANIFESTS[name], "k8s/web.yaml": objects(4)})
    code, report = gate_report(archlint, TRUSTED)
    assert (code, not_judged(report)) == (0, [])
    assert len(report["since"]["switched_off"]) == (name in ("detached", "live for other files"))


def test_the_risks_of_a_teams_first_manifest_need_a_review(archlint):
    write({"archlint.yaml": manifest(1)})
    result = archlint("gate", TRUSTED)
    assert result.code == 0
    assert "[LAW120]" in result.out
    assert "Needs review" in result.out


@pytest.mark.parametrize("name", ["live", "live without an SLO"])
def test_an_ignore_in_a_deployment_file_counts_in_both_comparisons(name, archlint):
    write({"archlint.yaml": MANIFESTS[name], "k8s/web.yaml": objects(f"1{IGNORE}")})
    code, report = gate_report(archlint, TRUSTED)
    assert code == 0
    assert len(report["since"]["accepted"]) == 1


def test_an_added_manifest_is_checked_too(archlint):
    write({"archlint.yaml": manifest(1).replace("web", "admin"), "k8s/web.yaml": objects(1)})
    assert blocked(archlint) == [("LAW120", "archlint.yaml"), *SINGLE]
    write({"archlint.yaml": manifest("many")})
    assert blocked(archlint, TRUSTED) == [("MAN005", "archlint.yaml"), *SINGLE]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "format", ["text", "full", "concise", "grouped", "sarif", "junit", "github", "gitlab", "markdown"]
)
@pytest.mark.parametrize("service", ["web", "admin"])
def test_each_format_names_both_files(format, service, archlint):
    write({"archlint.yaml": manifest(1).replace("web", service), "k8s/web.yaml": objects(1)})
    result = archlint("gate", "--format", format)
    assert result.code == 1
    assert "k8s/web.yaml" in result.out
    assert "archlint.yaml" in result.out


def test_the_fix_keeps_its_caveat(archlint):
    write({"k8s/web.yaml": objects(1)})
    block = archlint("gate").out.partition("\n\n")[0]
    write({"archlint.yaml": MANIFESTS["plain"]})
    assert archlint("gate").out.startswith(f"{block}\n\n")


def test_an_unedited_template_does_not_replace_the_verdict(archlint):
    archlint("init")
    write({"k8s/web.yaml": objects(1)})
    assert archlint("gate", TRUSTED).out.splitlines()[-1].startswith("Failed")


@pytest.mark.parametrize("files", [{"README.md": ""}, {"Pulumi.yaml": "name: shop\nruntime: python\n"}])
def test_without_readable_files_only_a_manifest_gives_a_verdict(files, archlint):
    git("rm", "-r", "k8s")
    commit(files)
    assert archlint("gate").code == 2
    write({"archlint.yaml": manifest(3)})
    result = archlint("gate")
    assert result.code == 0
    assert result.out.startswith("Passed")
