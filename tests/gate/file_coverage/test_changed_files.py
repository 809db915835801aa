"""The gate says "Passed" only where each changed deployment file was compared with its base state."""

from __future__ import annotations

import io
import json
import os
import shutil
import tarfile
from pathlib import Path

import pytest

from archlint.engine.live import comparable
from archlint.report import FORMATS
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART, DATABASE, SOUND, workload

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", *FILES)
RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: search}
spec:
  chart:
    spec: {chart: finder, version: 1.2.0, sourceRef: {kind: HelmRepository, name: acme}}
  values:
    # by the vendor's advice
    shards: 12
    codec: fast
---
apiVersion: v1
kind: ConfigMap
metadata: {name: words}
data: {greeting: hello}
"""
HELMFILE = """\
releases:
- name: shop
  chart: ./chart
  namespace: front
- name: search
  chart: acme/finder
  version: 1.2.0
  values: [search.yaml]
"""
MODULE = """\
provider "aws" {}
variable "shards" {}
variable "owner" {}
module "search" {
  source = "acme/finder/aws"
  shards = var.shards
  codec  = "fast"
}
"""
WRAPPER = """\
apiVersion: v2
name: shop
version: 1.0.0
dependencies:
  - name: finder
    version: 1.2.0
    repository: https://charts.example.org
"""
CUSTOM = "apiVersion: acme.io/v1\nkind: Finder\nmetadata: {name: search}\nspec:\n  image: finder:1\n  shards: 12\n"
TWIN = CHART["chart/templates/service.yaml"].replace("name: web", "name: door")
REPOSITORIES = {
    "flux": {"search.yaml": RELEASE},
    "helmfile": {"helmfile.yaml": HELMFILE, "search.yaml": "shards: 12\n"},
    "dependency": {"chart/Chart.yaml": WRAPPER, "chart/values-prod.yaml": "replicaCount: 12\nfinder:\n  codec: fast\n"},
    "terraform": {
        "infra/main.tf": MODULE + SOUND,
        "infra/prod.tfvars": 'shards = 12\nowner = "ann"\n',
        "infra/staging.tfvars": "shards = 12\n",
        "modules/spare/main.tf": SOUND,
    },
    "computed": {
        "infra/main.tf": MODULE.replace("var.shards", 'var.shards == 12 ? "many" : "few"'),
        "infra/prod.tfvars": "shards = 12\n",
    },
    "terragrunt": {
        "live/finder.hcl": 'terraform {\n  source = "tfr:///a/finder/aws?version=1.2.0"\n}\ninputs = { shards = 12 }\n',
        "live/prod/search/terragrunt.hcl": 'include {\n  path = find_in_parent_folders("finder.hcl")\n}\n',
    },
    "twin": {"k8s/a.yaml": TWIN, "k8s/b.yaml": TWIN},
    "custom": {"search.yaml": CUSTOM},
    "remote base": {
        "k8s/kustomization.yaml": "resources:\n- https://example.org/finder?ref=1.2.0\npatches:\n- path: size.yaml\n",
        "k8s/size.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: finder}\ndata: {shards: '12'}\n",
    },
    "bicep": dict.fromkeys(
        ("azure/main.bicep", "azure/main.prod.bicepparam", "azure/main.dev.bicepparam", "azure/README.md"),
        "param shards = 12\n",
    ),
    "cdk": {
        "cdk.json": '{"app": "node bin/app.js"}',
        "src/db/table.ts": "import { Stack } from 'aws-cdk-lib'\nconst shards = 12\n",
        "lib/sizes.ts": "export const shards = 12\n",
        "src/cart/total.ts": "const months = 12\n",
    },
    "loose": {"sites/production/search.yaml": "shards: 12\n", ".github/workflows/production.yaml": "timeout: 12\n"},
}


def statuses(archlint, *options: str) -> dict[str, str]:
    report = json.loads(archlint(*GATE, "--format", "json", *options).out)
    return {verdict["file"]: verdict["status"] for verdict in report["since"]["files"]}


@pytest.mark.parametrize(
    ("name", "file", "old", "new", "status"),
    [
        ("flux", "search.yaml", "12", "13", "not-judged"),
        ("flux", "search.yaml", "1.2.0", "2.0.0", "not-judged"),
        ("flux", "search.yaml", "    codec: fast\n", "", "not-judged"),
        ("flux", "search.yaml", "hello", "hi", "compared"),
        ("flux", "search.yaml", "vendor", "maker", "compared"),
        ("helmfile", "helmfile.yaml", "1.2.0", "2.0.0", "not-judged"),
        ("helmfile", "helmfile.yaml", "front", "back", "compared"),
        ("helmfile", "search.yaml", "12", "13", "not-judged"),
        ("dependency", "chart/values-prod.yaml", "fast", "small", "not-judged"),
        ("dependency", "chart/values-prod.yaml", "12", "13", "compared"),
        ("dependency", "chart/Chart.yaml", "1.2.0", "2.0.0", "not-judged"),
        ("dependency", "chart/Chart.yaml", "1.0.0", "1.0.1", "compared"),
        ("terraform", "infra/main.tf", "fast", "small", "not-judged"),
        ("terraform", "infra/main.tf", "14", "21", "compared"),
        ("terraform", "infra/prod.tfvars", "12", "13", "not-judged"),
        ("terraform", "infra/prod.tfvars", "ann", "bob", "compared"),
        ("terraform", "infra/staging.tfvars", "12", "13", "other-environment"),
        ("terraform", "modules/spare/main.tf", "14", "21", "unused"),
        ("computed", "infra/prod.tfvars", "12", "13", "not-judged"),
        ("terragrunt", "live/finder.hcl", "12", "13", "not-judged"),
        ("terragrunt", "live/finder.hcl", "1.2.0", "2.0.0", "not-judged"),
        ("twin", "k8s/b.yaml", "80", "81", "not-judged"),
        ("custom", "search.yaml", "12", "13", "not-judged"),
        ("remote base", "k8s/kustomization.yaml", "1.2.0", "2.0.0", "not-judged"),
        ("remote base", "k8s/size.yaml", "12", "13", "not-judged"),
        ("bicep", "azure/main.bicep", "12", "13", "not-judged"),
        ("bicep", "azure/main.prod.bicepparam", "12", "13", "not-judged"),
        ("bicep", "azure/main.dev.bicepparam", "12", "13", "other-environment"),
        ("bicep", "azure/README.md", "12", "13", None),
        ("cdk", "src/db/table.ts", "12", "13", "not-judged"),
        ("cdk", "lib/sizes.ts", "12", "13", "not-judged"),
        ("cdk", "src/cart/total.ts", "12", "13", None),
        ("loose", "sites/production/search.yaml", "12", "13", "not-judged"),
        ("loose", ".github/workflows/production.yaml", "12", "13", None),
    ],
)
def test_each_changed_file_has_its_verdict(archlint, name, file, old, new, status):
    commit(CHART | REPOSITORIES[name])
    edit(file, old, new)
    assert statuses(archlint) == ({file: status} if status else {})


def test_lines_are_found_in_a_file_with_a_byte_order_mark_and_crlf(archlint):
    saved = RELEASE.replace("\n", "\r\n").encode("utf-8-sig")
    Path("search.yaml").write_bytes(saved)
    commit(CHART)
    Path("search.yaml").write_bytes(saved.replace(b"fast", b"small"))
    assert statuses(archlint) == {"search.yaml": "not-judged"}


def test_an_unread_part_does_not_leave_production_in_silence(archlint):
    listing = "resources:\n- search.yaml\n- service.yaml\n"
    service = CHART["chart/templates/service.yaml"]
    commit(
        {"main.tf": SOUND, "k8s/kustomization.yaml": listing, "k8s/search.yaml": RELEASE, "k8s/service.yaml": service}
    )
    edit("k8s/kustomization.yaml", "- search.yaml\n", "")
    assert statuses(archlint) == {"k8s/kustomization.yaml": "compared", "k8s/search.yaml": "not-judged"}


def test_a_stated_role_settles_values_that_nothing_takes(archlint):
    commit(CHART | REPOSITORIES["loose"] | {"archlint.toml": 'roles = {sites = "unused"}\n'})
    edit("sites/production/search.yaml", "12", "13")
    assert statuses(archlint) == {"sites/production/search.yaml": "unused"}


def test_a_named_source_names_the_twin_that_it_drops(archlint):
    commit(dict.fromkeys(("eu/web.yaml", "eu/www.yaml"), workload("web")))
    edit("eu/www.yaml", "image:", "workingDir: /, image:")
    assert statuses(archlint, "--from", "kubernetes") == {"eu/www.yaml": "not-judged"}


@pytest.fixture
def unread_change(repository):
    commit(CHART | REPOSITORIES["bicep"])
    edit("azure/main.bicep", "12", "13")


@pytest.mark.usefixtures("unread_change")
def test_every_format_names_the_file_and_none_says_passed(archlint):
    outputs = [word for format in FORMATS for word in ("-o", f"{format}=../{format}.out")]
    assert archlint(*GATE, *outputs).code == 0
    for format in FORMATS:
        text = Path(f"../{format}.out").read_text(encoding="utf-8")
        assert "azure/main.bicep" in text, format
        assert "Passed" not in text, format
    comment = Path("../markdown.out").read_text(encoding="utf-8")
    assert comment.startswith("### archlint: incomplete, 1 file not checked")


@pytest.mark.usefixtures("unread_change")
def test_a_team_may_fail_on_it_and_a_change_cannot_take_that_back(archlint):
    assert archlint(*GATE, "--fail-on-not-judged").code == 1
    assert archlint(*GATE, "--fail-on-not-judged", "--exit-zero").code == 0
    assert archlint(*GATE, "--fail-on-not-judged", "--exclude", "main.bicep").code == 0
    commit({"archlint.toml": "fail-on-not-judged = true\n"})
    assert archlint(*GATE).code == 0
    write({"archlint.toml": "", "azure/main.bicep": ""})
    assert archlint(*GATE).code == 1


@pytest.mark.usefixtures("unread_change")
def test_a_kept_report_gets_its_account_without_a_draft(archlint, monkeypatch, tmp_path):
    monkeypatch.delenv("ARCHLINT_NO_CACHE", raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    statuses(archlint)
    monkeypatch.setattr(comparable, "import_sources", None)
    assert statuses(archlint) == {"azure/main.bicep": "not-judged"}


def test_a_pass_is_one_line_whatever_else_is_unread(archlint):
    commit(CHART | REPOSITORIES["bicep"] | REPOSITORIES["custom"] | {"main.tf": DATABASE})
    edit("chart/values.yaml", "web:1", "web:2")
    result = archlint(*GATE)
    assert (result.out, result.err) == ("Passed: no new findings since HEAD; 1 file compared.\n", "")


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    "change",
    [{}, {"README.md": "Hello"}, {"azure/main.bicep": ""}, {"modules/spare/main.tf": DATABASE}, {"db/main.tf": SOUND}],
)
def test_a_configured_report_of_each_verdict_is_replaced_by_the_next_run(archlint, change):
    configuration = f"output = {json.dumps([f'{format}=reports/{format}.out' for format in FORMATS])}\n"
    files = {"archlint.toml": configuration, ".gitignore": "reports\n", "reports/.keep": "", "db/main.tf": DATABASE}
    commit(REPOSITORIES["bicep"] | REPOSITORIES["terraform"] | files)
    write(change)
    for options in (["--fail-on-not-judged"], [], []):
        result = archlint(*GATE, *options)
        assert result.code in (0, 1), result.err


# The base revision


def test_ignored_output_is_neither_old_nor_new(archlint):
    commit({".gitignore": "out\n", "generate.sh": "days=14", "out/main.tf": SOUND})
    write({"README.md": "Hello"})
    assert statuses(archlint) == {}
    write({"generate.sh": "days=0", "out/main.tf": DATABASE})
    assert statuses(archlint) == {"out/main.tf": "not-judged"}
    findings = json.loads(archlint(*GATE, "--format", "json").out)["findings"]
    assert {finding["suppressed"]["reason"].partition(":")[0] for finding in findings} == {"not checked"}


def test_a_fetched_chart_does_not_stand_in_for_its_older_version(archlint):
    commit(CHART | {"chart/Chart.yaml": WRAPPER, ".gitignore": "*.tgz\n", "chart/charts/.keep": ""})
    edit("chart/Chart.yaml", "1.2.0", "2.0.0")
    content = b"{apiVersion: v2, name: finder, version: 2.0.0}"
    member = tarfile.TarInfo("finder/Chart.yaml")
    member.size = len(content)
    with tarfile.open("chart/charts/finder-2.0.0.tgz", "w:gz") as archive:
        archive.addfile(member, io.BytesIO(content))
    assert statuses(archlint) == {"chart/Chart.yaml": "not-judged"}


@pytest.mark.skipif(not shutil.which("tr"), reason="the filter is `tr`")
def test_a_file_under_a_filter_is_not_compared(archlint):
    git("config", "filter.turn.clean", "tr a-z n-za-m")
    commit(CHART | {".gitattributes": "main.tf filter=turn\n", "main.tf": SOUND})
    write({"main.tf": DATABASE})
    result = archlint(*GATE)
    assert result.out.startswith("Not checked: main.tf (git stores it through the 'turn' filter")
    assert (result.code, "Not new" in result.out) == (0, False)


@pytest.mark.skipif(not shutil.which("tr"), reason="the filter is `tr`")
def test_no_filter_runs_and_an_untouched_file_is_unchanged(archlint):
    git("config", "filter.turn.clean", "tr a-z n-za-m")
    commit({".gitattributes": "*.tf filter=turn\n", "main.tf": SOUND, "other.tf": "locals { a = 1 }"})
    git("config", "filter.turn.clean", "tee ran")
    git("config", "filter.turn.required", "true")
    write({"other.tf": "locals { a = 2 }"})
    os.utime(".git/index", (1, 1))  # git now doubts the times of all files
    assert statuses(archlint) == {"other.tf": "not-judged"}
    assert not os.path.exists("ran")


def test_a_change_cannot_hide_behind_a_filter_that_it_names(archlint):
    git("config", "filter.same.smudge", "cat")
    commit({"main.tf": SOUND})
    write({".gitattributes": "main.tf filter=same\n", "main.tf": DATABASE})
    assert archlint(*GATE).code == 1


def test_a_submodule_that_moves_and_is_not_checked_out(archlint):
    commit(CHART)
    Path("platform").mkdir()
    git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},platform")
    git("commit", "-m", "add")
    assert statuses(archlint) == {}
    git("update-index", "--cacheinfo", f"160000,{'2' * 40},platform")
    assert statuses(archlint) == {"platform": "not-judged"}


def test_a_first_stated_attribute_without_a_known_default_is_not_judged(archlint):
    commit({"main.tf": SOUND})
    edit("main.tf", "  engine", '  kms_key_id = "arn:aws:kms:eu-west-1:1:key/a"\n  engine')
    assert statuses(archlint) == {"main.tf": "not-judged"}
