"""The gate judges each environment that a change touches, each alone, and the same one in both revisions."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from archlint.engine.live import comparable
from archlint.files.activity import Activity
from archlint.importers.expanders.helm.rendering import Rendering
from tests.support.gate.environments import APPLICATION, BASE, DISRUPTION_BUDGET, STACK, WEB
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.shop import CHART, DATABASE, LIVE, SOUND, replicas

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


OVERLAY = "resources: [../../base]\nreplicas:\n- name: web\n  count: 6\n"
ROOT = {"main.tf": 'variable "days" {}\n' + SOUND.replace("14", "var.days")}
REGIONS = {"envs/prod-eu/main.tf": SOUND, "envs/prod-us/main.tf": SOUND}
VALUES = {f"chart/values-prod-{region}.yaml": "replicaCount: 6\n" for region in ("eu", "us")}
HELMFILE = {
    "helmfile.yaml": """\
environments: {prod-eu: {}, prod-us: {}}
---
releases:
- {name: shop, chart: ./chart, values: ["values/{{ .Environment.Name }}.yaml"]}
"""
}
ARGO = {"apps.yaml": "".join(APPLICATION.replace("NAME", name) for name in ("prod-eu", "prod-us"))}
ONE_REPLICA = (": 6", ": 1", "LAW120")
NO_BACKUP = ("14", "0", "OPS010")


@pytest.mark.parametrize(
    ("shared", "pattern", "names", "text", "harm"),
    [
        ({}, "envs/{}/main.tf", "prod-eu prod-us", SOUND, NO_BACKUP),
        ({}, "live/{}/main.tf", "prod/eu-west-1 prod/us-east-1", SOUND, NO_BACKUP),
        (ROOT, "{}.tfvars", "prod prod2", "days = 14\n", NO_BACKUP),
        (ROOT, "sites/{}.tfvars", "bern oslo", "days = 14\n", NO_BACKUP),
        (CHART, "chart/values-{}.yaml", "prod-eu prod-us", "replicaCount: 6\n", ONE_REPLICA),
        (CHART, "chart/values-{}.yaml", "prod-bern prod-oslo", "replicaCount: 6\n", ONE_REPLICA),
        (BASE, "overlays/{}/kustomization.yaml", "prod-bern prod-oslo", OVERLAY, ONE_REPLICA),
        (BASE, "clusters/{}/kustomization.yaml", "prod edge", OVERLAY, ONE_REPLICA),
        (CHART | HELMFILE, "values/{}.yaml", "prod-eu prod-us", "replicaCount: 6\n", ONE_REPLICA),
        (CHART | ARGO, "chart/{}.yaml", "prod-eu prod-us", "replicaCount: 6\n", ONE_REPLICA),
        (STACK, "parameters/{}.json", "prod-eu prod-us", '{"Days": "14"}', NO_BACKUP),
        ({}, "{}/web.yaml", "bern oslo", WEB, ONE_REPLICA),
        ({}, "{}/shop-prod/web.yaml", "bern oslo", WEB, ONE_REPLICA),
    ],
    ids=lambda value: value if isinstance(value, str) and "\n" not in value else "",
)
def test_harm_in_the_second_environment_is_stopped(gate, shared, pattern, names, text, harm):
    old, new, code = harm
    second = names.split()[1]
    commit(shared | {pattern.format(name): text for name in names.split()})
    edit(pattern.format(second), old, new)
    (finding,) = gate(*FILES)
    assert finding["code"] == code
    assert finding["message"].partition(". Assumes")[0].endswith(f"{second}')")
    assert not_judged(gate.report) == []
    assert codes(gate(*FILES, "--env", second)) == [code]


@pytest.mark.parametrize("name", ["staging", "training"])
def test_another_stage_is_not_a_production_environment(gate, name):
    commit({"envs/prod/main.tf": SOUND, f"envs/{name}/main.tf": SOUND})
    write({f"envs/{name}/main.tf": DATABASE})
    assert (gate(*FILES), not_judged(gate.report)) == ([], [])


@pytest.mark.parametrize(
    ("user", "found", "status"), [("prod-us", ["LAW120"], "compared"), ("qa", [], "other-environment")]
)
def test_a_base_that_the_primary_environment_does_not_use(gate, user, found, status):
    extra = {name.replace("base", "extra"): text.replace(": web", ": cart") for name, text in BASE.items()}
    overlays = {"overlays/prod-eu/kustomization.yaml": OVERLAY}
    overlays[f"overlays/{user}/kustomization.yaml"] = "resources: [../../base, ../../extra]\n"
    commit(BASE | extra | overlays)
    edit("extra/web.yaml", ": 6", ": 1")
    assert codes(gate(*FILES)) == found
    assert [verdict["status"] for verdict in gate.report["since"]["files"]] == [status]


def siblings(layout: str, environments: str = "prod-eu prod-us") -> dict[str, str]:
    """Two folders with a workload of one name. Only the primary environment states its own number of replicas."""
    primary, *others = environments.split()
    if layout == "charts":
        files = {name.removeprefix("chart/"): text for name, text in CHART.items()}
        files[f"values-{primary}.yaml"] = "replicaCount: 4\n"
        files |= {f"values-{name}.yaml": "image: shop/web:2\n" for name in others}
    else:
        files = BASE | {f"overlays/{primary}/kustomization.yaml": OVERLAY}
        files |= {f"overlays/{name}/kustomization.yaml": "resources: [../../base]\n" for name in others}
    return {f"apps/{folder}/{name}": text for folder in ("cart", "shop") for name, text in files.items()}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("folder", ["cart", "shop"])
@pytest.mark.parametrize(
    ("layout", "file", "old", "new"),
    [
        ("charts", "values.yaml", ": 6", ": 1"),
        ("charts", "values-prod-us.yaml", "image", "replicaCount: 1\nimage"),
        ("overlays", "base/web.yaml", ": 6", ": 1"),
    ],
)
def test_siblings_with_one_workload_name_are_judged_for_each_environment(gate, folder, layout, file, old, new):
    commit(siblings(layout))
    edit(f"apps/{folder}/{file}", old, new)
    (finding,) = gate(*FILES)
    assert (finding["code"], finding["file"]) == ("LAW120", f"apps/{folder}/{file}")
    assert f"{folder}/prod-us')" in finding["message"]
    assert not_judged(gate.report) == []
    assert codes(gate(*FILES, "--env", f"{folder}/prod-us")) == ["LAW120"]


@pytest.mark.parametrize("layout", ["charts", "overlays"])
def test_a_sibling_may_get_another_name_or_go(gate, layout):
    commit(siblings(layout))
    git("mv", "apps/shop", "apps/till")
    assert gate(*FILES) == []
    shutil.rmtree("apps/till")
    assert gate(*FILES) == []


def test_a_sibling_is_judged_in_the_change_that_gives_its_workload_another_name(gate):
    commit(siblings("charts"))
    edit("apps/shop/templates/web.yaml", "{name: web}", "{name: till}")
    edit("apps/shop/values.yaml", ": 6", ": 1")
    assert "LAW120" in codes(gate(*FILES))


@pytest.mark.parametrize(("folder", "options"), [("apps/shop", ("--env", "prod-us")), ("teams/north/shop", ())])
def test_a_repeating_chart_that_no_environment_reads_is_not_judged(gate, folder, options):
    commit({name.replace("apps/shop", folder): text for name, text in siblings("charts").items()})
    edit(f"{folder}/values.yaml", ": 6", ": 1")
    assert gate(*FILES, *options) == []
    assert not_judged(gate.report) == [f"{folder}/values.yaml"]


def test_a_sibling_that_the_user_has_not_chosen_is_of_another_environment(gate):
    commit(siblings("charts"))
    edit("apps/shop/values.yaml", ": 6", ": 1")
    assert (gate(*FILES, "--env", "cart"), not_judged(gate.report)) == ([], [])


def test_a_comment_behind_a_value_of_an_unread_chart_needs_no_verdict(gate):
    dependency = "apiVersion: v2\nname: shop\ndependencies: [{name: search, repository: 'https://example.org'}]\n"
    commit(CHART | {"chart/Chart.yaml": dependency, "chart/values-prod.yaml": "search: {shards: 3}\n"})
    edit("chart/values-prod.yaml", "3}", "3}  # one for each zone")
    assert (gate(*FILES), not_judged(gate.report)) == ([], [])
    edit("chart/values-prod.yaml", "3}", "2}")
    assert (gate(*FILES), not_judged(gate.report)) == ([], ["chart/values-prod.yaml"])


def test_an_edit_that_is_equal_in_two_environments_may_harm_only_the_second(gate):
    """So the primary environment cannot be judged in place of the second."""
    files = dict(BASE)
    for name, count in (("prod-eu", "2"), ("prod-us", "4")):
        files[f"overlays/{name}/kustomization.yaml"] = "resources: [../../base, budget.yaml]\n"
        files[f"overlays/{name}/budget.yaml"] = DISRUPTION_BUDGET.replace("COUNT", count)
    commit(files)
    edit("base/web.yaml", ": 6", ": 4")
    (finding,) = gate(*FILES)
    assert finding["code"] == "LIM190"
    assert finding["message"].endswith(
        "requires 4 of 4 replicas to stay available, so none of their nodes can be drained (in 'prod-us')"
    )


def application_files(*names: str) -> dict[str, str]:
    """One file of Argo CD for each site, all in one folder, with the values inside."""
    application = APPLICATION.replace("valueFiles: [NAME.yaml]", "releaseName: shop, valuesObject: {replicaCount: 6}")
    return CHART | {f"argocd/shop-{name}.yaml": application.replace("NAME", name) for name in names}


@pytest.mark.parametrize(
    "names", [("prod-bern", "prod-oslo", "prod-rome"), ("prod-eu", "prod-us", "prod-za"), ("bern-prod", "oslo-prod")]
)
def test_each_application_in_one_folder_that_is_named_for_a_site_is_an_environment(gate, names):
    commit(application_files(*names))
    for name in names:
        edit(f"argocd/shop-{name}.yaml", ": 6", ": 1")
        (finding,) = gate(*FILES)
        assert finding["code"] == "LAW120"
        assert finding["message"].count("(in ") == finding["message"].count(f"(in '{name}')") == 1
        git("checkout", ".")


def test_an_application_that_repeats_its_neighbour_and_names_no_environment_is_not_judged(gate):
    commit(application_files("bern", "oslo"))
    edit("argocd/shop-oslo.yaml", ": 6", ": 1")
    assert not gate(*FILES)
    assert [file["status"] for file in gate.report["since"]["files"]] == ["not-judged"]


def test_a_file_of_a_chart_that_only_an_additional_environment_reads_is_judged(gate):
    sizes = {f"chart/values-prod-{region}.yaml": f"size: {size}\n" for region, size in (("eu", "a"), ("us", "b"))}
    write(CHART | sizes | {"chart/sizes/a.txt": "6", "chart/sizes/b.txt": "6"})
    edit("chart/templates/web.yaml", ".Values.replicaCount", '.Files.Get (printf "sizes/%s.txt" .Values.size)')
    commit({})
    write({"chart/sizes/b.txt": "1"})
    (finding,) = gate(*FILES)
    assert finding["code"] == "LAW120"
    assert "(in 'prod-us')" in finding["message"]


def test_a_template_that_helmignore_drops_is_gone_from_all_environments(gate):
    budget = DISRUPTION_BUDGET.replace("COUNT", "2")
    switched = {"chart/templates/budget.yaml": f"{{{{ if .Values.budget.enabled }}}}\n{budget}{{{{ end }}}}\n"}
    write(CHART | VALUES | switched | {"chart/values-prod-us.yaml": "budget: {enabled: true}\n"})
    edit("chart/values.yaml", "image", "budget: {enabled: false}\nimage")
    commit({})
    Path("chart/templates/budget.yaml").unlink()
    deleted = {finding["message"] for finding in gate(*FILES)}
    git("checkout", ".")
    write({"chart/.helmignore": "templates/budget.yaml\n"})
    assert {finding["message"] for finding in gate(*FILES)} == deleted
    assert any("(in 'prod-us')" in message for message in deleted)


def sites(applications: dict[str, str]) -> dict[str, str]:
    """A chart that installs one application in each site, and a chart that all sites run."""
    files = CHART | {"root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n", "root/values.yaml": "name: a\n"}
    for site, name in applications.items():
        application = APPLICATION.replace("chart, helm: {valueFiles: [NAME.yaml]}", "apps/NAME").replace("NAME", name)
        files[f"root/templates/{name}.yaml"] = f'{{{{ if eq .Values.name "{site}" }}}}\n{application}{{{{ end }}}}\n'
        files[f"root/values-{site}prod.yaml"] = f"name: {site}\n"
        files[f"chart/values-{site}prod.yaml"] = "replicaCount: 6\n"
        files |= {path.replace("chart/", f"apps/{name}/"): text.replace("web", name) for path, text in CHART.items()}
    return files


def test_an_additional_environment_does_not_get_the_release_of_a_third(gate):
    commit(sites({"bern": "cart", "oslo": "mail", "rome": "till"}))
    edit("apps/till/values.yaml", ": 6", ": 1")
    (finding,) = gate(*FILES)
    assert "values-romeprod')" in finding["message"]
    assert "oslo" not in finding["message"]


@pytest.mark.parametrize(
    ("files", "primary"),
    [
        ("values-prod-bern.yaml values-prod-oslo.yaml", "values-prod-bern"),
        ("values-prod.yaml values-prod-oslo.yaml", "prod"),
    ],
)
def test_the_primary_environment_is_named_like_the_others(gate, files, primary):
    commit(CHART | {f"chart/{name}": "image: shop/web:2\n" for name in files.split()})
    edit("chart/values.yaml", ": 6", ": 1")
    (finding,) = gate(*FILES)
    assert f"(in '{primary}' and 'values-prod-oslo')" in finding["message"]
    assert codes(gate(*FILES, "--env", primary)) == ["LAW120"]


@pytest.mark.parametrize("file", ["values-prod-eu.yaml", "values-mail-prod.yaml"])
def test_a_chart_without_values_for_an_additional_environment_keeps_those_that_it_has(gate, file):
    mail = {path.replace("chart/", "mail/"): text.replace("web", "mail") for path, text in CHART.items()}
    commit(CHART | VALUES | mail | {f"mail/{file}": "replicaCount: 4\n"})
    edit("mail/values.yaml", ": 6", ": 1")
    assert gate(*FILES) == []


def test_a_starter_chart_is_not_a_production_environment(archlint):
    write(CHART | {path.replace("chart/", "starters/web/"): text for path, text in CHART.items()})
    assert deployed(archlint) == ["chart"]


def test_an_equal_finding_stands_once_and_names_its_environments(gate):
    commit(CHART | dict.fromkeys(VALUES, "image: shop/web:2\n"))
    edit("chart/values.yaml", ": 6", ": 1")
    (finding,) = gate(*FILES)
    assert "(in 'prod-eu' and 'prod-us'). Assumes" in finding["message"]


def test_findings_with_one_fingerprint_are_matched_within_their_environment(gate, archlint):
    commit(CHART | VALUES | {"chart/values-prod-eu.yaml": "replicaCount: 1\n"})
    archlint("baseline", "write", *FILES)
    commit({})
    edit("chart/values-prod-us.yaml", "6", "1")
    assert codes(gate(*FILES, "--baseline", ".archlint-baseline.json")) == ["LAW120"]


def test_only_the_environments_that_a_change_touches_are_read(gate, monkeypatch):
    commit(REGIONS | {"envs/prod-ap/main.tf": SOUND, "envs/staging/main.tf": SOUND})
    write({"envs/prod-us/main.tf": DATABASE, "envs/staging/main.tf": DATABASE, "README.md": "Hello"})
    read = set()
    original = comparable.import_sources

    def noting(asked, **options):
        read.add(options["choice"].production)
        return original(asked, **options)

    monkeypatch.setattr(comparable, "import_sources", noting)
    gate(*FILES)
    assert read == {"", "prod-us"}


@pytest.mark.parametrize(("in_us", "renderings"), [("6", 2), ("5", 4)])
def test_a_release_that_is_alike_in_several_environments_is_rendered_once(gate, monkeypatch, in_us, renderings):
    other_chart = {name.replace("chart/", "mail/"): text.replace("web", "mail") for name, text in CHART.items()}
    other_chart |= {
        "mail/values-prod-eu.yaml": "replicaCount: 6\n",
        "mail/values-prod-us.yaml": f"replicaCount: {in_us}\n",
    }
    commit(CHART | VALUES | other_chart)
    edit("mail/values.yaml", "mail:1", "mail:2")
    rendered = []
    original = Rendering._rendered

    def noting(rendering):
        rendered.append(rendering._root.chart.path)
        return original(rendering)

    monkeypatch.setattr(Rendering, "_rendered", noting)
    assert gate(*FILES, "--no-cache") == []
    assert gate.report["inventory"]["environments"] == ["prod-eu", "prod-us"]
    assert rendered.count("mail") == renderings


def test_the_progress_line_counts_the_touched_environments(gate, monkeypatch):
    commit(CHART | VALUES | {"chart/values-prod-za.yaml": "replicaCount: 6\n"})
    edit("chart/values.yaml", ": 6", ": 5")
    steps = []
    original = comparable.import_sources

    def noting(asked, **options):
        steps.append(Activity.step)
        return original(asked, **options)

    monkeypatch.setattr(comparable, "import_sources", noting)
    gate(*FILES)
    assert list(dict.fromkeys(steps)) == ["", "comparing environment 2 of 3", "comparing environment 3 of 3"]
    assert Activity.step == ""


def test_a_person_says_which_environments_count(gate, archlint):
    others = ("envs/prod-us/main.tf", "envs/training/main.tf")
    commit(REGIONS | dict.fromkeys(others, SOUND) | {"archlint.toml": 'env = ["prod-eu", "training"]\n'})
    write(dict.fromkeys(others, DATABASE))
    assert [finding["file"] for finding in gate(*FILES)] == ["envs/training/main.tf"]
    assert (gate(*FILES, "--env", "prod-eu"), not_judged(gate.report)) == ([], [])
    assert archlint("check", *FILES, "--env", "prod-eu,prod-us").code == 2


def test_an_audit_names_the_environment_that_it_reads_and_the_others(archlint):
    write(REGIONS)
    text = archlint("check", *FILES).out
    assert text.startswith("Read environment 'prod-eu':")
    assert "Not checked: production environment 'prod-us'" in text


def test_the_load_of_a_manifest_is_that_of_the_primary_environment(gate):
    commit(CHART | VALUES | {"archlint.yaml": LIVE})
    edit("chart/values-prod-us.yaml", "6", "3")  # 3 x 200/s would not serve 800/s
    assert gate() == []
    assert any(note.startswith("checked 'prod-us' without load,") for note in gate.report["notes"])
    edit("chart/values-prod-us.yaml", "3", "1")
    assert codes(gate()) == ["LAW120"]
    edit("chart/values-prod-us.yaml", "1", "1 # archlint: ignore[LAW120] it has no users yet")
    assert gate("--allow-new-ignores") == []


def test_a_manifest_may_name_what_only_the_primary_environment_has(gate):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: 99.9%}}\n"
    commit(REGIONS | {"archlint.yaml": manifest, "envs/prod-eu/web.yaml": WEB})
    write({"envs/prod-us/main.tf": DATABASE})
    assert codes(gate()) == ["OPS010"]


@pytest.mark.parametrize("region", ["eu", "us"])
def test_an_environment_may_get_another_name_but_not_go_with_its_data(gate, region):
    commit(REGIONS)
    git("mv", f"envs/prod-{region}", "envs/prod-sa")
    assert gate(*FILES) == []
    shutil.rmtree("envs/prod-sa")
    assert [(finding["code"], finding["file"]) for finding in gate(*FILES)] == [
        ("CHG001", f"envs/prod-{region}/main.tf")
    ]


@pytest.mark.parametrize("region", ["ap", "sa"])
def test_a_new_environment_is_judged(gate, region):
    commit({"envs/prod-eu/main.tf": SOUND})
    write({f"envs/prod-{region}/main.tf": DATABASE})
    assert codes(gate(*FILES)) == ["OPS010"]


def test_the_comment_does_not_compare_the_costs_of_two_regions(archlint):
    commit({"envs/prod-eu/main.tf": SOUND})
    write({"envs/prod-ap/main.tf": SOUND.replace("large", "4xlarge")})
    comment = archlint("check", *FILES, "--new-since", "HEAD", "--format", "markdown").out
    (cost,) = [line for line in comment.splitlines() if "Monthly cost" in line]
    assert "prod-ap': 0.00 USD →" in cost


def test_a_system_does_not_go_with_its_manifest_and_its_data_in_silence(gate):
    manifests = {f"{name}/archlint.yaml": f"archlint: 1\nfrom: auto\nsystem: {{name: {name}}}\n" for name in "ab"}
    commit(manifests | {"a/main.tf": SOUND, "b/web.yaml": WEB})
    shutil.rmtree("a")
    assert codes(gate()) == ["CHG001"]
    write({"b/main.tf": SOUND})
    assert "CHG001" not in codes(gate())


def test_what_a_sparse_checkout_leaves_out_is_not_deleted(gate):
    commit(CHART | {"db/main.tf": SOUND})
    commit({"db/main.tf": SOUND.replace("14", "21")})
    git("sparse-checkout", "set", "chart")
    assert (gate(*FILES, "--new-since", "HEAD~1"), not_judged(gate.report)) == ([], [])
    assert [(entry["file"], entry["status"]) for entry in gate.report["since"]["files"]] == [("db/main.tf", "compared")]


def deployed(archlint) -> list[str]:
    entries = json.loads(archlint("check", *FILES, "--format", "json").out)["inventory"]["entries"]
    return [entry["path"] for entry in entries if entry["role"] == "deploys"]


@pytest.mark.parametrize("caller", ["infra-e2e", "infra-dev", "e2e", "test", "tests"])
def test_a_root_that_tests_call_is_still_production(archlint, caller):
    write(
        {"infra/main.tf": 'provider "aws" {}\n' + SOUND, f"{caller}/main.tf": 'module "all" { source = "../infra" }\n'}
    )
    assert deployed(archlint) == ["infra"]


@pytest.mark.parametrize(
    ("stack", "is_read"),
    [
        ("ShopDevStack", False),
        ("DevShopStack", False),
        ("CartStagingStack", False),
        ("ShopDev", False),
        ("DevPortalStack", True),
    ],
)
def test_a_stack_of_another_environment_is_not_a_production_environment(archlint, stack, is_read):
    template = json.dumps({"Resources": {"Jobs": {"Type": "AWS::SQS::Queue"}}})
    write({f"cdk.out/{name}.template.json": template for name in ("ShopProdStack", stack)})
    assert (f"cdk.out/{stack}.template.json" in deployed(archlint)) == is_read


def test_where_nothing_is_read_the_report_names_roles(archlint):
    write({"envs/dev/main.tf": SOUND})
    assert "`roles`" in archlint("check", *FILES).out


def test_a_link_to_secrets_that_are_not_checked_out_hides_no_other_value(archlint):
    releases = "releases:\n- {name: shop, chart: ./chart, secrets: [keys.yaml]}\n"
    write(replicas(1) | {"helmfile.yaml": releases})
    Path("keys.yaml").symlink_to("private/keys.yaml")
    assert "LAW120" in archlint("check", *FILES).out


@pytest.mark.parametrize("names", [("prod-eu", "prod-us"), ("bern", "oslo")])
@pytest.mark.parametrize("edited", [0, 1])
def test_a_named_source_judges_each_environment(gate, names, edited):
    commit({f"k8s/{name}/web.yaml": WEB for name in names})
    edit(f"k8s/{names[edited]}/web.yaml", ": 6", ": 1")
    (finding,) = gate("--from", "kubernetes", "k8s", "--objective", "99.9%")
    assert finding["code"] == "LAW120"
    assert f"(in '{names[edited]}'). Assumes" in finding["message"]
    assert [file["status"] for file in gate.report["since"]["files"]] == ["compared"]


def test_an_audit_keeps_the_waiver_of_a_second_environment(archlint):
    waiver = "waivers: [{check: OPS010, owner: ann, reason: a copy of prod-eu, until: 2026-12-01}]\n"
    manifest = f"archlint: 1\nsystem: {{name: shop}}\nfrom: auto\n{waiver}"
    write(REGIONS | {"envs/prod-us/main.tf": DATABASE, "archlint.yaml": manifest})
    audit = ("check", "--today", "2026-11-15", "--format", "concise")
    assert "MAN011" not in archlint(*audit).out
    shutil.rmtree("envs/prod-us")
    assert "MAN011" in archlint(*audit).out


def test_a_misspelt_environment_stops_its_change_and_not_its_repair(archlint):
    command = ("check", *FILES, "--new-since", "HEAD")
    commit({"envs/prod/main.tf": SOUND, "envs/dev/main.tf": SOUND})
    write({"archlint.toml": 'env = "prdo"'})
    assert archlint(*command).code == 2
    commit({})
    write({"archlint.toml": 'env = "prod"'})
    repair = archlint(*command)
    assert (repair.code, "fails to load" in repair.out + repair.err) == (0, True)


def test_an_env_that_names_no_production_deselects_none(gate):
    commit({"east/web.yaml": WEB, "west/web.yaml": WEB})
    edit("west/web.yaml", ": 6", ": 1")
    assert "LAW120" in codes(gate(*FILES, "--env", "prod-us"))
