"""Which files `archlint gate` compares beside the manifests, and what narrows that."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.gate.one_service import IGNORE, LIVE, blocked, gate_report, manifest, objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import not_judged

pytestmark = pytest.mark.usefixtures("repository")

TRUSTED = "--allow-new-ignores"
SINGLE = [("LAW120", "shop/k8s/web.yaml")]
DETACHED = "from: none\n" + manifest(3)
WAIVER = "waivers: [{check: LAW120, path: services.ledger, owner: a, until: 2099-01-01, reason: a demo}]\n"
PAY = {"pay/k8s/ledger.yaml": objects(3, "ledger")}
OTHER_TEAMS = {
    "plain": manifest(3, "pay"),
    "detached": "from: none\n" + manifest(3, "pay"),
    "live": LIVE.replace("shop", "pay"),
    "live for one folder": LIVE.replace("shop", "pay").replace("auto", "{kubernetes: k8s}"),
}


def cut_replicas(base: dict[str, str]) -> None:
    commit({"shop/k8s/web.yaml": objects(3), **base})
    write({"shop/k8s/web.yaml": objects(1)})


@pytest.mark.parametrize("folder", [".", "shop", "docs"])
def test_a_manifest_without_from_narrows_nothing(folder, archlint):
    cut_replicas({f"{folder}/archlint.yaml": manifest(3)})
    assert blocked(archlint) == SINGLE
    assert archlint("gate").code == 1  # the `text` format has a shortcut


def test_a_harmless_edit_beside_a_plain_manifest_is_compared(archlint):
    commit({"archlint.yaml": manifest(3), "k8s/web.yaml": objects(3)})
    write({"k8s/web.yaml": objects(4)})
    code, report = gate_report(archlint)
    assert code == 0
    assert [(verdict["file"], verdict["status"]) for verdict in report["since"]["files"]] == [
        ("k8s/web.yaml", "compared")
    ]


@pytest.mark.parametrize("name", OTHER_TEAMS)
def test_one_teams_manifest_leaves_the_other_folders_checked(name, archlint):
    cut_replicas({"pay/archlint.yaml": OTHER_TEAMS[name], **PAY})
    assert blocked(archlint) == SINGLE


@pytest.mark.parametrize(
    "base",
    [
        {"archlint.yaml": DETACHED},
        {"shop/archlint.yaml": DETACHED},
        {"archlint.yaml": manifest(3), "archlint.toml": 'exclude = ["shop/k8s"]'},
    ],
)
def test_the_base_can_leave_files_out(base, archlint):
    cut_replicas(base | PAY)
    write({"pay/k8s/ledger.yaml": objects(4, "ledger")})
    code, report = gate_report(archlint)
    assert (code, not_judged(report)) == (0, [])


def test_a_nearer_manifest_overrides_from_none(archlint):
    cut_replicas({"archlint.yaml": DETACHED, "shop/archlint.yaml": manifest(3, "store"), **PAY})
    write({"pay/k8s/ledger.yaml": objects(1, "ledger")})
    assert blocked(archlint) == SINGLE


def test_a_file_that_from_leaves_out_is_not_passed(archlint):
    cut_replicas({"archlint.yaml": LIVE.replace("auto", "{kubernetes: pay/k8s}"), **PAY})
    code, report = gate_report(archlint)
    assert (code, not_judged(report)) == (0, ["shop/k8s/web.yaml"])


@pytest.mark.parametrize("options", [(), (TRUSTED,)])
@pytest.mark.parametrize(
    "files",
    [
        {"archlint.yaml": DETACHED},
        {"archlint.toml": 'exclude = ["shop"]'},
        {"shop/archlint.yaml": DETACHED.replace("shop", "store")},
    ],
)
def test_the_change_cannot_leave_files_out(files, options, archlint):
    cut_replicas({"archlint.yaml": manifest(3)})
    write(files)
    assert blocked(archlint, *options) == SINGLE


@pytest.mark.parametrize("base", [manifest(3), LIVE])
def test_deleting_the_last_manifest_hides_nothing(base, archlint):
    cut_replicas({"archlint.yaml": base})
    git("rm", "archlint.yaml")
    assert SINGLE[0] in blocked(archlint, TRUSTED)


def test_a_live_manifest_decides_for_its_folder_even_if_a_root_elsewhere_applies_it(archlint):
    overlays = {
        "pay/k8s/kustomization.yaml": "resources: [ledger.yaml]\n",
        "shop/k8s/kustomization.yaml": "resources: [web.yaml]\n",
        "production/kustomization.yaml": "resources: [../pay/k8s, ../shop/k8s]\n",
    }
    cut_replicas({"pay/archlint.yaml": OTHER_TEAMS["live"], **PAY, **overlays})
    write({"pay/archlint.yaml": OTHER_TEAMS["live"] + WAIVER, "pay/k8s/ledger.yaml": objects(1, "ledger")})
    assert blocked(archlint, "--allow-new-ignores") == SINGLE


def test_a_live_manifest_decides_for_the_paths_in_its_from(archlint):
    live = LIVE.replace("auto", "{kubernetes: ../pay}").replace("99.9%", "90%")
    cut_replicas({"docs/archlint.yaml": live, **PAY})
    write({"pay/k8s/refunds.yaml": objects(1, "refunds")})
    assert blocked(archlint, "--select", "LAW120") == SINGLE


def test_a_live_manifest_without_files_is_still_an_error(archlint):
    commit({"docs/archlint.yaml": LIVE, **PAY})
    write({"docs/archlint.yaml": LIVE.replace("99.9%", "99.95%")})
    assert archlint("gate").code == 2


def test_check_reads_only_what_its_options_say(archlint):
    cut_replicas({"archlint.yaml": manifest(3)})
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning")
    assert result.code == 0
    assert result.out.splitlines()[-1].startswith("Incomplete")


def test_paths_narrow_the_gate_and_it_names_the_rest(archlint):
    cut_replicas({"archlint.yaml": manifest(3), "pay/archlint.yaml": manifest(3, "pay"), **PAY})
    result = archlint("gate", "HEAD", "pay")
    assert result.code == 0
    assert "shop/k8s/web.yaml" in result.err
    assert blocked(archlint, "HEAD", "shop") == SINGLE


@pytest.mark.parametrize("folder", ["pay", "shop", "shop/k8s"])
@pytest.mark.parametrize("base", [{}, {"archlint.yaml": manifest(3)}, {"shop/archlint.yaml": LIVE}], ids=len)
def test_a_subfolder_gets_the_result_of_the_root(base, folder, archlint, monkeypatch):
    cut_replicas({**base, **PAY})
    file = Path("shop/k8s/web.yaml").absolute()
    monkeypatch.chdir(folder)
    ((code, name),) = blocked(archlint)
    assert (code, Path(name).resolve()) == ("LAW120", file.resolve())
    file.write_text(objects("1  # archlint: ignore[LAW120] this edit: it is only a demo"))
    assert blocked(archlint, TRUSTED) == []


def test_a_dot_keeps_the_gate_in_its_folder(archlint, monkeypatch):
    cut_replicas(PAY)
    monkeypatch.chdir("pay")
    assert blocked(archlint, ".") == []
    write({"k8s/ledger.yaml": objects(1, "ledger")})
    assert blocked(archlint, ".") == [("LAW120", "k8s/ledger.yaml")]


def test_a_repository_with_only_code_gets_a_verdict(archlint):
    commit({"shop/views.py": "PAGE_SIZE = 10\n"})
    write({"shop/views.py": "PAGE_SIZE = 20\n"})
    result = archlint("gate")
    assert (result.code, result.out.partition(":")[0]) == (0, "Passed")


def test_an_unreadable_format_beside_code_is_not_passed(archlint):
    program = "import pulumi_aws as aws\naws.rds.Instance('orders', multi_az=True)\n"
    commit({"infra/Pulumi.yaml": "name: shop\nruntime: python\n", "infra/__main__.py": program})
    write({"infra/__main__.py": program.replace("True", "False")})
    code, report = gate_report(archlint)
    assert (code, not_judged(report)) == (0, ["infra/__main__.py"])


def test_an_ignore_beside_a_plain_manifest_counts(archlint):
    cut_replicas({"archlint.yaml": manifest(3)})
    write({"shop/k8s/web.yaml": objects(f"1{IGNORE}")})
    assert blocked(archlint, TRUSTED) == []
    assert blocked(archlint) == SINGLE


DATABASE = """\
resource "aws_db_instance" "orders" {
  identifier              = "orders"
  engine                  = "postgres"
  multi_az                = false
  backup_retention_period = 7
}
"""


@pytest.mark.parametrize("name", ["live", "detached"])
@pytest.mark.parametrize(("old", "new"), [("infra", "pay/infra"), ("pay/infra", "infra")])
def test_a_file_that_moves_across_a_manifests_folder_is_compared_with_itself(old, new, name, archlint):
    commit({"pay/archlint.yaml": OTHER_TEAMS[name], **PAY, f"{old}/main.tf": DATABASE})
    git("mv", old, new)
    assert blocked(archlint) == []
    write({f"{new}/main.tf": DATABASE.replace("= 7", "= 1")})
    assert blocked(archlint) == [("CHG007", f"{new}/main.tf")]


def test_a_subfolders_environment_is_not_that_of_the_repository(archlint, monkeypatch):
    cut_replicas({"pay/archlint.toml": 'env = "staging"', "pay/staging/ledger.yaml": objects(1, "ledger")})
    monkeypatch.chdir("pay")
    assert blocked(archlint) == [("LAW120", "../shop/k8s/web.yaml")]
