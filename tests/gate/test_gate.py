"""The gate on deployment files: it stops the change that adds a risk, and no other."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.gate.diff.line_values import assignments_on
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, GATE, change, codes, edits_of, not_judged
from tests.support.gate.shop import CHART, DATABASE, LIVE, POD, READS_KEY, SOUND, application, replicas, workload

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


# The edit


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_a_new_finding_names_the_edit_and_its_old_value(gate, end):
    commit(CHART | {"archlint.yaml": LIVE})
    Path("chart/values.yaml").write_bytes(f"image: shop/web:2{end}replicaCount: 3{end}".encode())
    (finding,) = gate()
    assert finding["edits"] == [{"file": "chart/values.yaml", "line": 2, "name": "replicaCount", "before": "6"}]


def test_a_deleted_line_is_an_edit(gate):
    count = "  count                   = local.off ? 0 : 1\n"
    commit({"main.tf": DATABASE.replace("  engine", f"{count}  engine") + "locals { off = true }\n"} | CHART)
    edit("main.tf", count, "")
    assert gate(*FILES)[0]["edits"] == [{"file": "main.tf", "line": 2, "name": "count", "before": "there"}]


def test_annotations_stand_at_the_changed_line(archlint):
    commit(CHART | {"archlint.yaml": LIVE})
    edit("archlint.yaml", "800/s", "2000/s")
    options = ("check", "--new-since", "HEAD", "--format")
    assert archlint(*options, "github").out.count("file=archlint.yaml,line=6,") == 1
    issues = json.loads(archlint(*options, "gitlab").out)
    assert {"path": "archlint.yaml", "lines": {"begin": 6, "end": 6}} in [issue["location"] for issue in issues]
    assert "changes from 800/s to 2000/s (`archlint.yaml:6`)." in archlint(*options, "markdown").out


def test_an_old_value_that_may_be_a_secret_is_not_shown(archlint):
    service = "services:\n  web:\n    image: web:1\n    ports: ['80:80']\n    environment:\n      DB_PASSWORD: {}\n"
    commit({"compose.yaml": service.format("12345678") + "    deploy: {replicas: 3}\n"})
    write({"compose.yaml": service.format("87654321") + "    deploy: {replicas: 1}\n"})
    result = archlint(*GATE, *FILES)
    assert result.code == 1
    assert "12345678" not in result.out


def test_no_difference_is_said(archlint):
    commit(replicas(1))
    result = archlint(*GATE, *FILES, "--format", "markdown")
    assert result.code == 0
    assert result.out.startswith(
        "### archlint: passed, nothing to report\n\nNo files changed. <sub>Compared with HEAD."
    )


# What is not new


def test_a_neighbour_that_renames_a_component_brings_nothing_back(gate):
    commit({"orders/main.tf": DATABASE})
    write({"billing/main.tf": SOUND})
    assert gate(*FILES) == []
    write({"billing/main.tf": DATABASE})
    assert [finding["file"] for finding in gate(*FILES)] == ["billing/main.tf"]


def test_a_named_folder_may_move(gate):
    commit(replicas(1))
    Path("deploy").mkdir()
    git("mv", "chart", "deploy/shop")
    assert gate("--from", "helm", "deploy/shop", "--objective", "99.9%") == []


def test_a_workload_may_get_another_name(gate):
    commit(replicas(1))
    edit("chart/templates/web.yaml", "metadata: {name: web}", "metadata: {name: storefront}")
    assert gate(*FILES) == []


@pytest.mark.parametrize(("base", "head"), [(1, 2), (3, 5), (3, 6)])
def test_more_replicas_pass(gate, base, head):
    commit(replicas(base) | {"archlint.yaml": LIVE})
    write(replicas(head))
    assert gate() == []


def test_a_repair_does_not_excuse_another_risk_of_the_component(gate):
    commit({"main.tf": DATABASE, "archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"})
    commit({"archlint.yaml": Path("archlint.yaml").read_text() + "datastores: {orders: {tier: critical}}\n"})
    write({"main.tf": SOUND.replace("multi_az                = true", "multi_az = false")})
    assert "LAW120" in codes(gate())


def test_a_broken_file_that_stood_there_stops_nothing(gate):
    commit(CHART | {"k8s/job.yaml": "apiVersion: batch/v1\nkind: [Job\n"})
    edit("k8s/job.yaml", "apiVersion", "# a job\napiVersion")
    assert gate(*FILES) == []


# Reading less


def test_a_part_that_no_longer_parses_is_an_error_and_fixes_nothing(gate):
    commit(replicas(1) | {"db/main.tf": SOUND})
    edit("chart/templates/web.yaml", "{{ .Values.replicaCount }}", "{{ .Values.replicaCount }")
    (finding,) = gate(*FILES)
    assert (finding["code"], finding["file"], finding["line"]) == ("CHG090", "chart/templates/web.yaml", 5)
    assert gate.report["since"]["fixed"] == []


@pytest.mark.parametrize("action", ["{{ .Values.image.tag }}", "{{ range list 1 }}{{ .Values.image }}{{ end }}"])
def test_a_key_of_a_value_without_keys_stops_helm(gate, action):
    commit(CHART)
    edit("chart/templates/web.yaml", "{{ .Values.image }}", action)
    assert [(own["code"], own["severity"]) for own in gate(*FILES)] == [("CHG090", "error")]


@pytest.mark.parametrize("template", ["web", "service"])
def test_the_repair_of_a_part_brings_no_old_finding(gate, template):
    name = f"chart/templates/{template}.yaml"
    commit(replicas(1) | {name: CHART[name] + "{{ end }}\n"})
    write({name: CHART[name]})
    assert gate(*FILES) == []
    assert gate.report["since"]["revealed"]


def test_to_remove_an_unread_module_excuses_no_edit_beside_it(gate):
    commit({"main.tf": SOUND + 'module "queue" {\n  source = "git::https://git.example/queue.git"\n}\n'})
    write({"main.tf": DATABASE})
    assert "OPS010" in codes(gate(*FILES))


@pytest.mark.parametrize(("name", "found"), [("settings", []), ("options", [("CHG090", "error")])])
def test_an_overlay_needs_the_config_map_that_it_merges(gate, name, found):
    base = "resources: [web.yaml]\nnamePrefix: shop-\nconfigMapGenerator: [{name: settings, literals: [A=1]}]\n"
    merged = "resources: [../base]\nconfigMapGenerator: [{name: settings, behavior: merge, literals: [A=2]}]\n"
    commit({"base/kustomization.yaml": base, "base/web.yaml": workload("web"), "prod/kustomization.yaml": merged})
    edit("base/kustomization.yaml", "settings, literals: [A=1]", f"{name}, literals: [B=1]")
    assert [(own["code"], own["severity"]) for own in gate(*FILES)] == found


def calls(*environments: str) -> dict[str, str]:
    call = 'module "m{}" {{\n  source      = "./modules/db"\n  environment = "{}"\n}}\n'
    module = 'variable "environment" {}\n' + SOUND
    return {"modules/db/main.tf": module, "main.tf": "".join(call.format(*own) for own in enumerate(environments))}


WIKI = {"k8s/wiki/web.yaml": workload("wiki")}
OTHERS = {"k8s/shop/web.yaml": workload("web"), "k8s/wiki-dev/web.yaml": workload("sandbox")}
TWO = 'resource "aws_ecs_service" "web_prod" {{}}\nresource "aws_ecs_service" "{0}" {{ name = "{0}" }}\n'
ROLE = {"api_dev.tf": 'resource "aws_api_gateway_stage" "a" {}\n'}
CLAIM = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n"
REGION = {"prod-us/all.yaml": "---\n".join(map(workload, ("web", "api", "search")))}
VALUES = "replicaCount: 2, image: {repository: shop/search}"


@pytest.mark.parametrize(
    ("base", "head"),
    [
        (calls("dev"), calls("dev", "prod")),
        (OTHERS, OTHERS | WIKI),
        (ROLE | calls("prod"), ROLE | calls("prod") | {"api_prod.tf": ROLE["api_dev.tf"].replace('"a"', '"b"')}),
        (WIKI | {"apps/search.yaml": application("search", VALUES)}, WIKI | {"apps/all.yaml": application("find")}),
        (WIKI | {"k8s/old.yaml": workload("old")}, WIKI | {"k8s/metrics.yaml": application("metrics")}),
        (WIKI | {"k8s/old.yaml": workload("old")}, WIKI | {"archive/old.yaml": workload("old")}),
        (
            WIKI | {"k8s/all.yaml": REGION["prod-us/all.yaml"] + "---\n" + workload("old")},
            WIKI | {f"k8s/{name}/all.yaml": REGION["prod-us/all.yaml"] + "---\n" + CLAIM for name in ("prod", "dev")},
        ),
    ],
    ids=[
        "production joins dev",
        "a twin joins dev",
        "no component",
        "it was never read",
        "an unrelated chart",
        "retired",
        "copied to each environment",
    ],
)
def test_what_takes_no_production_out_of_sight_is_no_loss(gate, base, head):
    change(base, head)
    assert "CHG090" not in codes(gate(*FILES))


@pytest.mark.parametrize(
    ("base", "head"),
    [
        (calls("prod", "prod"), calls("dev", "prod")),
        (WIKI | {"k8s/help/web.yaml": workload("docs")}, WIKI | {"k8s/wiki-dev/web.yaml": workload("docs")}),
        (WIKI | {"k8s/docs.yaml": workload("docs")}, WIKI | {"examples/docs.yaml": workload("docs")}),
        (WIKI | {"k8s/docs.yaml": workload("docs")}, WIKI | {"k8s/app.yaml": application("docs")}),
        ({"main.tf": TWO.format("carts")}, {"main.tf": TWO.format("web_dev")}),
        (WIKI | {"k8s/data.yaml": CLAIM}, WIKI | {"k8s/metrics.yaml": application("metrics")}),
    ],
    ids=["an input", "a folder for dev", "examples", "a remote chart", "a label", "a claim"],
)
def test_production_does_not_go_out_of_sight_in_silence(gate, base, head):
    change(base, head)
    assert "CHG090" in codes(gate(*FILES))
    assert gate.report["since"]["fixed"] == []


@pytest.mark.parametrize(("name", "expected"), [("login", []), ("other", ["CHG003"])])
def test_an_operator_may_make_a_secret_that_leaves_the_files(gate, name, expected):
    user = {"k8s/web.yaml": workload("web").replace("image:", "envFrom: [{secretRef: {name: login}}], image:")}
    item = f"apiVersion: onepassword.com/v1\nkind: OnePasswordItem\nmetadata: {{name: {name}}}\n"
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\n"
    change(user | {"k8s/login.yaml": secret}, user | {"k8s/login.yaml": item})
    assert codes(gate(*FILES)) == expected


def test_a_store_does_not_vanish_in_silence(gate):
    commit({"main.tf": SOUND})
    write({"main.tf": 'variable "region" {}\n'})
    assert codes(gate(*FILES)) in (["CHG001"], ["CHG090"])


def test_stores_of_one_module_are_named_by_their_addresses(gate):
    logs = {"modules/db/main.tf": 'variable "environment" {}\nresource "aws_cloudwatch_log_group" "all" {}\n'}
    change(calls("prod", "prod") | logs, {"main.tf": SOUND})
    (finding,) = gate(*FILES, "--select", "CHG001")
    assert finding["message"].endswith("Also applies to 'module.m1.aws_cloudwatch_log_group.all'")


def test_what_git_ignores_is_new_where_it_is_named(gate):
    commit({".gitignore": "out/\n"})
    write({"out/main.tf": DATABASE})
    assert codes(gate("--from", "terraform", "out")) == ["OPS010"]
    assert gate(*FILES) == []
    assert not_judged(gate.report) == ["out/main.tf"]


def test_a_change_cannot_set_its_own_files_aside(gate):
    commit({"db/main.tf": SOUND} | CHART)
    write({"db/main.tf": DATABASE, "archlint.toml": 'env = "staging"\n[roles]\n"db" = "examples"\n'})
    assert "OPS010" in codes(gate(*FILES))


def test_both_revisions_are_read_for_the_same_environment(gate):
    commit({"envs/staging/main.tf": DATABASE})
    write({"envs/production/main.tf": DATABASE})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == ["envs/production/main.tf"]
    assert any(note.startswith("comparing environment 'staging'") for note in gate.report["notes"])


def test_a_second_region_is_not_compared_with_the_first(gate):
    commit(CHART | {"chart/values-prod-us.yaml": "replicaCount: 6\n"})
    write({"chart/values-prod-eu.yaml": "replicaCount: 6\n"})
    assert gate(*FILES) == []
    edit("chart/values-prod-us.yaml", "6", "1")
    assert codes(gate(*FILES)) == ["LAW120"]


def test_a_region_stays_in_sight_after_a_new_one_comes_first(gate):
    workloads = (workload(name).replace("{template:", "{selector: {}, template:") for name in ("web", "api"))
    change(REGION, REGION | {"prod-eu/all.yaml": "---\n".join(workloads)})
    assert gate(*FILES) == []
    commit({})
    file = min(REGION)
    edit(file, "image:", "readinessProbe: {httpGet: {port: nowhere}}, image:")
    assert "KUB001" in codes(gate(*FILES))


def test_production_may_become_one_of_two_regions(gate):
    provider = 'provider "aws" { region = "%s" }\n'
    commit({"envs/production/main.tf": provider % "us-east-1" + SOUND})
    git("mv", "envs/production", "envs/prod-us")
    write({"envs/prod-eu/main.tf": provider % "eu-west-1" + SOUND})
    assert gate(*FILES) == []


def test_a_cluster_that_grows_does_not_take_the_place_of_another(gate):
    commit({"clusters/oslo/main.tf": SOUND, "clusters/oslo/a.tf": "", "clusters/bern/main.tf": DATABASE})
    write({"clusters/bern/a.tf": "", "clusters/bern/b.tf": ""})
    assert gate(*FILES) == []


def test_an_unused_object_may_move_to_another_environment(gate):
    commit(CHART | {"k8s/flags.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: flags}}\n"})
    Path("k8s/staging").mkdir()
    git("mv", "k8s/flags.yaml", "k8s/staging")
    assert gate(*FILES) == []


MODULES = {
    "main.tf": 'locals { days = 14 }\nmodule "db" {\n  source = "./db"\n  days = local.days\n}\n',
    "db/main.tf": 'variable "days" {}\n' + SOUND.replace("= 14", "= var.days"),
}


@pytest.mark.parametrize(
    ("file", "old", "new", "reason"),
    [
        ("main.tf", "= local.days", '= "${local.day}"', "`local.day` is used in main.tf but not declared"),
        ("db/main.tf", "= var.days", "= max(var.days, var.least)", "`var.least` is used in main.tf but not declared"),
        (
            "db/main.tf",
            "= var.days",
            "= var.days\n  kms_key_id = aws_kms_key.db.arn",
            "`aws_kms_key.db` is used in main.tf",
        ),
        ("db/main.tf", "{}", '{}\nvariable "size" {}', "module 'db' is missing the required input `size`"),
        ("main.tf", "  days =", "  size = 1\n  days =", "module 'db' has no input named `size`"),
        ("db/main.tf", "{}", '{}\nvariable "size" { default = null }', ""),
        ("db/main.tf", "= var.days", '= var.days # var.old\n  tags = { note = "see local.old" }', ""),
        ("db/main.tf", "= var.days", "= var.days\n  tags = { for module in [{ a = 1 }] : 1 => module.a }", ""),
        ("db/main.tf", "{}", "{}\nmoved {\n  from = aws_db_instance.old\n  to = aws_db_instance.orders\n}", ""),
    ],
)
def test_what_terraform_refuses_is_an_error(gate, file, old, new, reason):
    commit(MODULES)
    edit(file, old, new)
    found = [(own["code"], own["severity"], reason in own["message"]) for own in gate(*FILES)]
    assert found == [("CHG090", "error", True)] * bool(reason)


def test_a_call_of_an_older_commit_needs_no_new_input(gate):
    git("remote", "add", "origin", "https://example.org/acme/shop.git")
    commit(
        MODULES | {"main.tf": MODULES["main.tf"].replace("./db", "git::https://example.org/acme/shop.git//db?ref=v1")}
    )
    edit("db/main.tf", "{}", '{}\nvariable "size" {}')
    assert gate(*FILES) == []
    assert gate.report["summary"]["components"] == 1


def test_names_that_a_script_declares_stop_no_change(gate):
    commit({"main.tf": SOUND.replace("= 14", "= local.days")})
    write({"logs.tf": 'resource "aws_cloudwatch_log_group" "db" { name = local.name }\n'})
    assert gate(*FILES) == []


def test_the_placeholder_is_no_reason(gate):
    commit(CHART | {"main.tf": SOUND})
    write({"main.tf": "# archlint: ignore[CHG001] aws_db_instance.orders: REASON\n"})
    edit("chart/values.yaml", "6", "1  # archlint: ignore[LAW120] REASON")
    assert sorted(codes(gate(*FILES, "--allow-new-ignores"))) == ["CHG001", "LAW120"]


def test_an_edit_shows_the_base_namespace(gate):
    claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}}\n"
    commit(CHART | {"k8s/claim.yaml": claim, "k8s/kustomization.yaml": "namespace: shop\nresources: [claim.yaml]\n"})
    edit("k8s/kustomization.yaml", "shop", "web")
    assert [edit["before"] for finding in gate(*FILES) for edit in finding["edits"]] == ["shop"]


# The live manifest


@pytest.mark.parametrize("base", [None, "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"])
def test_telling_the_truth_is_free(gate, base):
    commit(replicas(3) | ({"archlint.yaml": base} if base else {}))
    write({"archlint.yaml": LIVE})
    assert gate() == []
    assert gate.report["since"]["revealed"]
    write(replicas(2))
    assert gate(), "an edit of the files is judged with the new facts"


def test_facts_on_a_new_component_are_not_free(gate):
    commit({"main.tf": SOUND, "archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"})
    write(replicas(3) | {"archlint.yaml": LIVE})
    assert gate()


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("    load: {peak: 800/s}\n", ""),
        ("    capacity: {per_replica: 200/s}\n", ""),
        ("  web:\n", "  web:\n    misread: [replicas]\n"),
        ("  web:\n", "  web:\n    deployed: none\n"),
        ("from: auto", "from: {terraform: db}"),
    ],
)
def test_a_manifest_that_says_less_hides_nothing_in_silence(gate, old, new):
    commit(replicas(3) | {"archlint.yaml": LIVE, "db/main.tf": SOUND})
    edit("archlint.yaml", old, new)
    assert "CHG091" in codes(gate())


def test_a_live_manifest_may_go_with_its_files_but_not_alone(gate):
    shop = {f"shop/{name}": text for name, text in (replicas(3) | {"archlint.yaml": LIVE}).items()}
    commit(shop | {"other.archlint.yaml": "archlint: 1\nsystem: {name: other}\n"})
    git("rm", "shop/archlint.yaml")
    assert codes(gate()) == ["CHG091"]
    git("rm", "-r", "shop")
    assert gate() == []


def test_a_manifest_may_say_less_where_that_hides_nothing(gate):
    commit(replicas(12) | {"archlint.yaml": LIVE})
    edit("archlint.yaml", "    load: {peak: 800/s}\n", "")
    assert gate() == []


# Accepting a risk


@pytest.mark.parametrize(
    ("comment", "counts"),
    [
        ("[OPS010] loaded again each night", True),
        ("[OPS010, LAW120] loaded again each night", True),
        ("[OPS010]", False),
        ("[OPS010, LAW120] REASON", False),
    ],
)
def test_a_new_ignore_counts_with_the_option_if_it_is_exact(gate, archlint, comment, counts):
    commit({"main.tf": SOUND})
    write({"main.tf": DATABASE.replace("  backup", f"  # archlint: ignore{comment}\n  backup")})
    assert "OPS010" in codes(gate(*FILES))
    assert ("OPS010" not in codes(gate(*FILES, "--allow-new-ignores"))) == counts
    shown = archlint(*GATE, *FILES, "--allow-new-ignores", "--format", "markdown").out
    assert ("Reason: loaded again each night" in shown) == counts


@pytest.mark.parametrize(("path", "counts"), [("datastores.orders", True), ("datastores.*", False)])
def test_a_new_waiver_names_one_subject(gate, path, counts):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
    commit({"main.tf": SOUND, "archlint.yaml": manifest})
    waiver = f"waivers: [{{check: OPS010, path: '{path}', reason: a copy, owner: data, until: 2999-01-01}}]\n"
    write({"main.tf": DATABASE, "archlint.yaml": manifest + waiver})
    assert ("OPS010" not in codes(gate("--allow-new-ignores"))) == counts


def test_the_text_that_a_finding_prints_accepts_it_for_that_change_only(gate):
    commit(replicas(3) | {"archlint.yaml": LIVE})
    edit("archlint.yaml", "    load: {peak: 800/s}\n", "")
    (finding,) = gate("--allow-new-ignores")
    comment = finding["remedy"].split("`")[-2]
    edit("chart/values.yaml", "image", comment.replace("REASON", "") + "\nimage")
    assert codes(gate("--allow-new-ignores")) == ["CHG091"], "it has no reason"
    edit("chart/values.yaml", ": \nimage", ": that was a guess\nimage")
    assert codes(gate()) == ["CHG091"]
    assert gate("--allow-new-ignores") == []
    commit({"archlint.yaml": LIVE})
    assert gate("--allow-new-ignores") == [], "it is not reported as unused"
    edit("archlint.yaml", "    load: {peak: 800/s}\n", "")
    edit("chart/values.yaml", "web:1", "web:2")
    assert codes(gate("--allow-new-ignores")) == ["CHG091"]


def test_fix_removes_the_ignore_of_a_change_once_the_default_branch_has_it(archlint):
    spent, fresh = (f"# archlint: ignore[CHG001] aws_db_instance.{name}: moved\n" for name in ("orders", "carts"))
    commit(CHART | {"archlint.yaml": spent + LIVE})
    git("switch", "-c", "next")
    commit({"archlint.yaml": spent + LIVE + fresh})
    archlint("check", "--fix")
    assert Path("archlint.yaml").read_text(encoding="utf-8") == LIVE + fresh


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_fix_removes_such_an_ignore_from_deployment_files_and_from_no_others(archlint, encoding):
    spent, values = "# archlint: ignore[CHG001] aws_db_instance.carts: moved", "image: shop/web:1\r\nreplicaCount: 6"
    write(CHART | {"archlint.yaml": LIVE, "main.tf": f"{spent}\n{SOUND}", "README.md": spent})
    Path("latin.tf").write_bytes(latin := f"{spent}\n# caf\xe9\n{SOUND.replace('orders', 'old')}".encode("latin-1"))
    Path("chart/values.yaml").write_bytes(f"{values}  {spent}\r\n".encode(encoding))
    commit({})
    assert archlint("check", "--diff").out.count("\n+++ ") == 2
    archlint("check", "--fix")
    assert Path("chart/values.yaml").read_bytes() == f"{values}\r\n".encode(encoding)
    assert [Path(name).read_text(encoding="utf-8") for name in ("main.tf", "README.md")] == [SOUND, spent]
    assert Path("latin.tf").read_bytes() == latin


@pytest.mark.parametrize(("named", "counts"), [("orders", True), ("orders2", False), ("*", False)])
def test_a_removed_store_is_accepted_by_name(gate, named, counts):
    commit({"main.tf": SOUND})
    git("rm", "main.tf")
    assert codes(gate(*FILES, "--allow-new-ignores")) == ["CHG001"]
    write({"NOTES.txt": f"# archlint: ignore[CHG001] aws_db_instance.{named}: its data has moved\n"})
    assert (gate(*FILES, "--allow-new-ignores") == []) == counts


@pytest.mark.parametrize(("module", "blocking"), [("", []), ("module.archive.", ["CHG001"])])
def test_a_removed_store_is_not_accepted_by_its_namesake_in_a_module(gate, module, blocking):
    commit({"main.tf": SOUND})
    git("rm", "main.tf")
    write({"NOTES.txt": f"# archlint: ignore[CHG001] {module}aws_db_instance.orders: its data has moved\n"})
    assert codes(gate(*FILES, "--allow-new-ignores")) == blocking


@pytest.mark.parametrize(("today", "is_accepted"), [("2027-03-01", True), ("2027-03-02", False)])
def test_a_new_waiver_accepts_a_removed_store_through_its_last_day(gate, today, is_accepted):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
    commit({"main.tf": SOUND + SOUND.replace("orders", "users"), "archlint.yaml": manifest})
    waiver = "waivers: [{check: CHG001, reason: aws_db_instance.users is empty, owner: data, until: 2027-03-01}]\n"
    write({"main.tf": SOUND, "archlint.yaml": manifest + waiver})
    assert ("CHG001" not in codes(gate("--allow-new-ignores", "--today", today))) == is_accepted


def test_a_secret_is_named_and_the_reviewer_sees_why_it_goes(gate, archlint):
    subject = "aws_secretsmanager_secret.db_1_password"
    commit({"main.tf": SOUND + 'resource "aws_secretsmanager_secret" "db_1_password" {}\n'})
    write({"main.tf": SOUND})
    assert subject in gate(*FILES)[0]["message"]
    write({"main.tf": f"# archlint: ignore[CHG001] {subject}: it is in Vault, token=hunter22\n{SOUND}"})
    shown = archlint(*GATE, *FILES, "--allow-new-ignores", "--format", "concise").out
    assert f"Reason: {subject}: it is in Vault, token=***" in shown


@pytest.mark.needs("sh")
def test_the_demo_ends_with_the_edit_and_the_arithmetic():
    script = Path(__file__).parents[2] / "tools" / "demo_gate.sh"
    shown = subprocess.check_output(["sh", script, Path(sys.executable).with_name("archlint")], text=True)
    assert "values-production.yaml:4: Blocked: `web.autoscaling.maxReplicas` changes from 20 to 12" in shown
    assert "can serve only 600/s with 12 replicas" in shown


# Baselines


def test_a_baseline_holds_in_a_checkout_of_another_name_and_beside_a_twin(archlint, monkeypatch):
    write({"orders/main.tf": DATABASE})
    assert archlint("baseline", "write", "--from", "auto", ".").code == 0
    monkeypatch.chdir(shutil.copytree(".", "../pr-88"))
    write({"billing/main.tf": SOUND})
    assert archlint("check", "--from", "auto", ".", "--baseline", ".archlint-baseline.json").code == 0


def test_a_baseline_by_names_holds_in_a_checkout_of_another_name(archlint):
    from archlint.engine.findings.fingerprint import fingerprint

    write({"main.tf": DATABASE})
    route = "datastores.orders.backup"
    entry = {"code": "OPS010", "system": "orchard", "route": route, "severity": "error", "reason": "known"}
    entry["fingerprint"] = fingerprint("OPS010", "orchard", route, "")
    write({"old.json": json.dumps({"version": 1, "findings": [entry]})})
    options = ("--from", "auto", ".", "--baseline", "old.json", "--select", "OPS010")
    assert archlint("check", *options).code == 0
    assert archlint("baseline", "check", *options).code == 0
    assert archlint("baseline", "write", *options).code == 0
    (kept,) = json.loads(Path("old.json").read_text())["findings"]
    assert (kept["fingerprint"][:3], kept["reason"]) == ("v2:", "known")


@pytest.mark.parametrize(("ref", "days", "is_compared"), [("v2", 7, True), ("v1", 0, False), ("v1", 7, False)])
def test_an_installed_module_serves_the_base_only_in_its_version(gate, ref, days, is_compared):
    call = 'module "db" {\n  source = "git::https://example.org/db.git?ref=%s"\n  days   = %d\n}\n'
    commit({".gitignore": ".terraform\n", "main.tf": call % (ref, days)})
    record = {"Key": "db", "Source": "git::https://example.org/db.git?ref=v2", "Dir": ".terraform/modules/db"}
    module = 'variable "days" {}\n' + DATABASE.replace("= 0", "= var.days")
    write({".terraform/modules/modules.json": json.dumps({"Modules": [record]}), ".terraform/modules/db/a.tf": module})
    write({"main.tf": call % ("v2", 0)})
    assert ("OPS010" in codes(gate(*FILES))) == (days == 7), "an edit of its input is new in any version"
    assert not_judged(gate.report) == ([] if is_compared else ["main.tf"])
    assert gate.report["since"]["revealed"] == []


def test_a_flow_that_loses_a_host_does_not_look_better_in_the_comment(archlint):
    service = "---\napiVersion: v1\nkind: Service\nmetadata: {name: %s}\n"
    service += "spec: {%s selector: {app: %s}, ports: [{port: 80}]}\n"
    caller = workload("front").replace("image:", "env: [{name: STOCK_URL, value: 'http://stock'}], image:")
    commit({"front.yaml": caller + service % ("front", "type: LoadBalancer,", "front")})
    commit({"stock.yaml": workload("stock") + service % ("stock", "", "stock")})
    Path("stock.yaml").unlink()
    comment = archlint("check", *FILES, "--new-since", "HEAD", "--format", "markdown").out
    assert "→ calls a removed host" in next(line for line in comment.splitlines() if line.startswith("| use-front"))


def test_a_baseline_holds_beside_a_component_that_is_named_like_a_key(archlint):
    write({"k8s/web.yaml": workload("web")})
    assert archlint("baseline", "write", "--from", "auto", ".", "--objective", "99.9%").code == 0
    write({"k8s/new.yaml": workload("memory")})
    options = ("--objective", "99.9%", "--baseline", ".archlint-baseline.json", "--format", "json")
    findings = json.loads(archlint("check", "--from", "auto", "k8s", *options).out)["findings"]
    assert {own["file"] for own in findings if own["code"] == "LIM190" and not own["suppressed"]} == {"k8s/new.yaml"}


ALARM = """\
resource "aws_cloudwatch_metric_alarm" "disk" {
  namespace           = "AWS/RDS"
  metric_name         = "FreeStorageSpace"
  statistic           = "Average"
  threshold           = 80
  comparison_operator = "LessThanThreshold"
  dimensions          = { DBInstanceIdentifier = "orders" }
}
"""


def test_a_broken_alarm_is_not_taken_for_its_namesake(gate, archlint):
    commit({"orders/main.tf": SOUND + ALARM})
    assert archlint("baseline", "write", *FILES).code == 0
    write({"billing/main.tf": SOUND + ALARM})
    check = archlint("check", *FILES, "--baseline", ".archlint-baseline.json", "--format", "json")
    for findings in (gate(*FILES), json.loads(check.out)["findings"]):
        assert [own["file"] for own in findings if own["code"] == "OPS120" and not own["suppressed"]] == [
            "billing/main.tf"
        ]


@pytest.mark.parametrize(
    ("repeat", "value"),
    [("for_each = toset(var.n)", '["a"]'), ("for_each = toset(var.n)", '["a", "b"]'), ("count = var.n", "2")],
)
def test_instances_that_only_become_known_add_and_fix_nothing(gate, archlint, repeat, value):
    commit({"main.tf": 'variable "n" {}\n' + DATABASE.replace("  engine", f"  {repeat}\n  engine")})
    write({"terraform.tfvars": f"n = {value}\n"})
    assert gate(*FILES) == []
    assert "fixed" not in archlint("check", "--new-since", "HEAD", *FILES).out
    edit("main.tf", "multi_az                = true", "multi_az = false")
    assert codes(gate(*FILES)) == ["LAW120"]


def test_a_container_may_get_another_name(archlint, gate):
    commit({"pod.yaml": POD % ("", "readinessProbe: {httpGet: {port: admin}}")})
    archlint("baseline", "write", *FILES)
    edit("pod.yaml", "name: web, image", "name: server, image")
    assert gate(*FILES) == []
    assert "KUB001" not in archlint("check", *FILES, "--baseline", ".archlint-baseline.json").out
    edit("pod.yaml", "readinessProbe", "startupProbe")
    assert codes(gate(*FILES)) == ["KUB001"]


def test_a_second_container_with_an_old_mistake_is_new(gate):
    probe = "readinessProbe: {httpGet: {port: admin}}"
    commit({"pod.yaml": POD % ("", probe)})
    edit("pod.yaml", "{name: web, image", f"{{name: proxy, image: envoy, {probe}}}, {{name: web, image")
    assert codes(gate(*FILES)) == ["KUB001"]


def test_a_merge_does_not_fix_what_its_branch_made_worse(archlint):
    commit({**CHART, "archlint.yaml": LIVE, **replicas(4)})
    git("checkout", "-b", "fewer")
    commit(replicas(1))
    git("checkout", "main")
    commit({})
    git("merge", "--no-commit", "--no-ff", "fewer")
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning")
    assert (result.code, "fixed" in result.out) == (0, False)


KEYS = 'resource "aws_kms_key" "old" {}\nresource "aws_kms_key" "other" { description = "other" }\n'
ENCRYPTED = KEYS + SOUND.replace("}", "  kms_key_id = aws_kms_key.old.arn\n}")
IN_IRELAND = 'provider "aws" {\n  region = "eu-west-1"\n}\n' + SOUND
SIMPLE_TABLE = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Carts: {Type: "AWS::Serverless::SimpleTable", Properties: {PrimaryKey: {Name: id, Type: String}}}
"""
FULL_TABLE = """\
Resources:
  Carts: {Type: "AWS::DynamoDB::Table", Properties: {KeySchema: [{AttributeName: id, KeyType: HASH}]}}
"""
IN_PROJECT = 'provider "google" { project = "shop" }\nresource "google_storage_bucket" "a" {\n  name = "a"\n}\n'
NAMED_TABLE = SIMPLE_TABLE.replace("{Primary", '{TableName: !Sub "${AWS::StackName}-carts-${AWS::Region}", Primary')
SERVERLESS = """\
service: shop
provider: {name: aws}
resources:
  Resources:
    Logs: {Type: "AWS::Logs::LogGroup"}
functions: {api: {handler: api.handle}}
"""
COMPOSE = (
    "services:\n  db:\n    image: postgres:16\n    volumes: [data:/var/lib/postgresql/data]\nvolumes: {data: {}}\n"
)
MOVED_KEY = 'moved {\n  from = aws_kms_key.old\n  to = aws_kms_key.main\n}\nresource "aws_kms_key" "main"'


@pytest.mark.parametrize(
    ("name", "text", "edits", "why"),
    [
        ("main.tf", ENCRYPTED, {"old.arn": "other.arn"}, "`kms_key_id` changes"),
        ("main.tf", ENCRYPTED, {"old.arn": "main.arn", 'resource "aws_kms_key" "old"': MOVED_KEY}, None),
        ("main.tf", ENCRYPTED, {"aws_kms_key.old.arn": "var.key"}, None),
        ("main.tf", SOUND, {SOUND: ENCRYPTED}, "`kms_key_id` changes"),
        ("main.tf", KEYS + SOUND, {KEYS + SOUND: ENCRYPTED}, None),  # the state may have that key already
        ("main.tf", IN_IRELAND, {"eu-west-1": "eu-west-2"}, "from region 'eu-west-1' to 'eu-west-2'"),
        ("main.tf", IN_IRELAND, {"eu-west-1": "eu-west-2", "  engine": '  region = "eu-west-1"\n  engine'}, None),
        ("template.yaml", SIMPLE_TABLE, {"Name: id": "Name: cart"}, "`KeySchema` changes"),
        ("template.yaml", SIMPLE_TABLE, {SIMPLE_TABLE: FULL_TABLE}, None),
        ("template.yaml", FULL_TABLE, {FULL_TABLE: SIMPLE_TABLE.partition(", Properties")[0] + "}\n"}, None),
        ("template.yaml", SIMPLE_TABLE, {SIMPLE_TABLE: FULL_TABLE, "Name: id": "Name: cart"}, "`KeySchema` changes"),
        ("main.tf", IN_PROJECT, {'"shop"': '"store"'}, "`project` changes from `shop` to `store`"),
        ("main.tf", IN_PROJECT, {'"shop"': '"store"', "  name": '  project = "shop"\n  name'}, None),
        ("main.tf", IN_PROJECT, {'"shop"': "var.project"}, None),
        ("template.yaml", NAMED_TABLE, {"-carts-": "-baskets-"}, "`TableName` changes"),
        ("template.yaml", NAMED_TABLE, {"${AWS::Region}": "eu-${Zone}"}, None),
        ("serverless.yml", SERVERLESS, {"shop": "store"}, "from stack 'shop' to 'store'"),
        ("serverless.yml", SERVERLESS, {"shop": "store", "aws}": "aws, stackName: 'shop-${sls:stage}'}"}, None),
        ("compose.yaml", COMPOSE, {"[data:": "[./data:"}, "another type of mount replaces it"),
        ("compose.yaml", COMPOSE, {"db:": "orders:", "data:": "rows:"}, "`*_data` to `*_rows`"),
        ("compose.yaml", COMPOSE.replace("[data:", "[./a:"), {"./a": "./b"}, "`source` changes"),
    ],
)
def test_a_store_starts_empty_although_it_keeps_its_block(gate, name, text, edits, why):
    commit({name: text})
    for old, new in edits.items():
        edit(name, old, new)
    messages = [finding["message"] for finding in gate(*FILES) if finding["code"] == "CHG001"]
    assert [why in message for message in messages] == ([True] if why else [])


def test_the_hook_sees_a_deletion_whose_file_stays_on_the_disk(gate, monkeypatch):
    commit({"main.tf": IN_IRELAND.replace(SOUND, KEYS), "db.tf": SOUND})
    git("rm", "--cached", "db.tf")
    write({".gitignore": "db.tf\n"})
    monkeypatch.setenv("PRE_COMMIT", "1")
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    assert codes(gate(*FILES)) == ["CHG001"]


def test_a_plan_that_only_forgets_passes(archlint):
    change = {"type": "aws_kms_key", "name": "old", "change": {"actions": ["forget"]}}
    write({"plan.json": json.dumps({"format_version": "1.2", "planned_values": {}, "resource_changes": [change]})})
    assert archlint("check", "--from", "terraform", "plan.json", "--fail-on", "warning").code == 0


SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData:\n  user: hunter2\n"
INGRESS = (
    "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: in, %s}, spec: {tls: [{secretName: login}]}}"
)


@pytest.mark.parametrize(
    ("user", "head", "stops"),
    [
        (READS_KEY, SECRET.replace("user", "name"), True),
        (READS_KEY, SECRET.replace("hunter2", ""), False),
        (POD % ("imagePullSecrets: [{name: login}],", ""), "", True),
        (f"{POD % ('', '')}---\n{INGRESS % ''}", "", True),
        (f"{POD % ('', '')}---\n{INGRESS % 'annotations: {cert-manager.io/issuer: acme}'}", "", False),
    ],
)
def test_a_secret_or_its_key_goes_while_it_is_in_use(gate, user, head, stops):
    commit({"deploy/login.yaml": SECRET, "deploy/web.yaml": user})
    write({"deploy/login.yaml": head})
    assert codes(gate(*FILES, questions=True)) == ["CHG003"] * stops
    assert "hunter2" not in json.dumps(gate.report)


def test_the_edit_is_the_one_that_the_finding_names(gate):
    commit({"main.tf": 'module "db" {\n  source = "./db"\n}\n', "db/main.tf": SOUND})
    edit("main.tf", 'module "db"', 'module "orders"')
    edit("db/main.tf", "= 14", "= 21")
    assert edits_of(gate(*FILES)) == [("main.tf", 1, "orders", "db")]


def test_among_many_edits_it_is_the_one_in_the_block_of_the_finding(gate):
    guarded = SOUND.replace("}", "  lifecycle {\n    prevent_destroy = true\n  }\n}")
    commit({"main.tf": guarded + "locals {\n  a = 1\n  b = 1\n  c = 1\n  d = 1\n}\n"})
    edit("main.tf", "prevent_destroy = true", "prevent_destroy = false")
    edit("main.tf", "= 1\n", "= 2\n")
    assert edits_of(gate(*FILES)) == [("main.tf", 8, "prevent_destroy", "true")]


def test_a_deleted_file_is_the_edit_and_a_moved_one_is_none(gate):
    other = workload("stock")
    commit({"deploy/login.yaml": SECRET, "deploy/web.yaml": READS_KEY, "deploy/stock.yaml": other})
    git("rm", "deploy/login.yaml")
    git("mv", "deploy/stock.yaml", "deploy/all.yaml")
    write({"deploy/web.yaml": f"{READS_KEY}---\n{workload('cart')}"})
    assert edits_of(gate(*FILES, "--select", "CHG003")) == [("deploy/login.yaml", 1, "the file", "there")]


def test_a_line_of_json_names_the_figure_that_differs(gate):
    properties = {"Engine": "postgres", "MultiAZ": True, "BackupRetentionPeriod": 7}
    commit({"db.json": json.dumps({"Resources": {"Db": {"Type": "AWS::RDS::DBInstance", "Properties": properties}}})})
    edit("db.json", ": 7", ": 0")
    assert edits_of(gate(*FILES)) == [("db.json", 1, "BackupRetentionPeriod", "7")]


@pytest.mark.parametrize(
    ("lines", "stated"),
    [
        (["""- Pattern: '{"name": {"S": ["a"]}, "b": 1}'"""], {"Pattern": '{"name": {"S": ["a"]}, "b": 1}'}),
        (["Name: !Sub '${Stack}-jobs'"], {"Name": "!Sub '${Stack}-jobs"}),
        (["  c2VjcmV0IGtleQ=="], {}),
        (["Nodes:", "  Type: Number", "  Default: 2"], {"Nodes": "2"}),
        (['{"ParameterKey": "Nodes",', ' "ParameterValue": "2"}'], {"Nodes": "2"}),
    ],
)
def test_a_value_has_the_name_that_people_know(lines, stated):
    assert assignments_on(lines, len(lines)) == stated


def test_a_queue_that_is_moved_keeps_its_findings(gate):
    queue = 'resource "aws_sqs_queue" "%s" {\n  name = "jobs"\n}\n'
    commit({"main.tf": queue % "jobs"})
    write({"main.tf": queue % "work" + "moved {\n  from = aws_sqs_queue.jobs\n  to = aws_sqs_queue.work\n}\n"})
    assert gate(*FILES) == []
    assert {finding["suppressed"]["by"] for finding in gate.report["findings"]} == {"new-since"}


def test_queues_are_named_once_and_without_routes(archlint):
    events = {name: {"Type": "SQS", "Properties": {"Queue": {"Fn::GetAtt": [name, "Arn"]}}} for name in ("Mail", "Sms")}
    function = {"Events": events, "Policies": [{"DynamoDBWritePolicy": {"TableName": {"Ref": "Sent"}}}]}
    resources = {name: {"Type": "AWS::SQS::Queue"} for name in events} | {"Sent": {"Type": "AWS::DynamoDB::Table"}}
    function["Environment"] = {"Variables": {"TABLE": {"Ref": "Sent"}}}
    resources["Send"] = {"Type": "AWS::Serverless::Function", "Properties": function}
    write({"template.json": json.dumps({"Transform": "AWS::Serverless-2016-10-31", "Resources": resources})})
    text = archlint("check", *FILES, "--select", "PRM072,OPS082", "--format", "concise").out
    assert "Assumes Lambda's default for `batch`" in text
    assert "consumes[" not in text
    assert "'Send' sometimes receives duplicate messages from 'Mail'" in text
    assert "Also applies to its messages from 'Sms'\n" in text


def test_an_objective_that_goes_turns_no_warning_into_information(gate):
    flow = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nflows:\n  buy: {entry: web, slo: 99.9%}\n"
    commit(replicas(1) | {"archlint.yaml": flow})
    edit("archlint.yaml", ", slo: 99.9%", "")
    assert codes(gate()) == ["CHG091"]


def test_a_manifest_and_its_system_get_other_names_at_once(gate):
    commit(replicas(2) | {"archlint.yaml": LIVE})
    git("mv", "archlint.yaml", "store.archlint.yaml")
    edit("store.archlint.yaml", "name: shop", "name: store")
    assert gate() == []


@pytest.mark.parametrize(
    ("name", "old", "new", "said"),
    [
        ("archlint.yaml", "    load:", "    deployed: none\n    load:", "CHG091"),
        ("chart/values.yaml", "Count: 2", "Count: ${COUNT}", "LAW130 is no longer checked"),
    ],
)
def test_what_is_hidden_is_told_and_not_fixed(archlint, name, old, new, said):
    commit(replicas(2) | {"archlint.yaml": LIVE, "other.yaml": workload("stock")})
    edit(name, old, new)
    text = archlint("check", "--new-since", "HEAD", "--format", "markdown").out
    assert said in text
    assert "fixed" not in text.splitlines()[0]


@pytest.mark.parametrize(("growth", "is_new"), [("", False), ("  max_allocated_storage = 500\n", True)])
def test_a_third_alarm_does_not_make_a_missing_one_new(gate, growth, is_new):
    alarm = 'resource "aws_cloudwatch_metric_alarm" "%s" {\n  namespace = "Shop"\n  metric_name = "Errors"\n}\n'
    fixed = SOUND.replace("}", "  allocated_storage = 50\n}")
    commit({"main.tf": fixed.replace("}", growth + "}"), "alarms.tf": alarm % "a" + alarm % "b"})
    write({"main.tf": fixed, "more.tf": alarm % "c"})
    assert ("OPS040" in codes(gate(*FILES))) == is_new
    assert "OPS040" in codes(gate.report["findings"])
