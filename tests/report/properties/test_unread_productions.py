"""An audit that leaves out a production environment is "Incomplete", and the runs that it prints cover production."""

import json
import re
import shlex
from pathlib import Path
from xml.etree import ElementTree

import jsonschema
import pytest

from archlint.report.findings.schema import report_schema
from tests.support.gate.environments import APPLICATION, BASE, WEB
from tests.support.gate.repository import edit, write
from tests.support.gate.shop import CHART, DATABASE, LIVE, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

AUDIT = ("check", "--from", "auto", "--objective", "99.9%", "--select", "LAW120,OPS010", "--fail-on", "warning")
SIX = "replicaCount: 6\n"
OVERLAY = "resources: [../../base]\nreplicas:\n- name: web\n  count: 6\n"
ROOT = {"main.tf": 'variable "days" {}\n' + SOUND.replace("14", "var.days")}
FLUX = """\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: flux-system}
spec: {path: ./overlays/NAME, sourceRef: {kind: GitRepository, name: flux-system}}
"""


def each(pattern, names, text):
    return {pattern.format(name): text.replace("NAME", name) for name in names.split()}


def values(names):
    return CHART | each("chart/values-{}.yaml", names, SIX)


def overlays(names):
    return BASE | each("overlays/{}/kustomization.yaml", names, OVERLAY)


def moved(files, old, new):
    return {path.replace(old, new, 1): text for path, text in files.items()}


def listed(*names):
    return {"archlint.toml": f"env = {json.dumps(names)}\n"}


REGIONS = values("prod-eu prod-us staging")
TWO_CHARTS = moved(REGIONS, "chart", "shop") | moved(REGIONS, "chart", "store")
ARGO = CHART | each("chart/{}.yaml", "prod-eu prod-us", SIX) | each("apps/{}.yaml", "prod-eu prod-us", APPLICATION)
PRODUCTION_DATABASE = moved(ROOT | {"prod.tfvars": "days = 14\n", "staging.tfvars": "days = 0\n"}, "", "db/")


def status(result):
    return re.match(r"\w+", result.out.splitlines()[-1])[0]


def printed_runs(result):
    commands = re.findall(r"`(?:archlint check )?([^`]*--env [^`]+)`", " ".join(result.out.split()))
    return [shlex.split(command) for command in commands]


def environments_to_run(result):
    return [arguments[-1] for arguments in printed_runs(result)]


@pytest.mark.parametrize(
    ("files", "file_of"),
    [
        (REGIONS, dict.fromkeys(("prod-eu", "prod-us"), "chart/values-{}.yaml")),
        (values("prod prod-us"), dict.fromkeys(("prod", "prod-us"), "chart/values-{}.yaml")),
        (values("eu-west-1 us-east-1"), dict.fromkeys(("eu-west-1", "us-east-1"), "chart/values-{}.yaml")),
        (values("prod dr"), dict.fromkeys(("prod", "dr"), "chart/values-{}.yaml")),
        (values("a1 b1") | listed("a1", "b1"), dict.fromkeys(("a1", "b1"), "chart/values-{}.yaml")),
        (
            REGIONS | listed("production", "staging"),
            dict.fromkeys(("prod-eu", "prod-us"), "chart/values-{}.yaml"),
        ),
        (ARGO, dict.fromkeys(("prod-eu", "prod-us"), "chart/{}.yaml")),
        (overlays("prod-eu prod-us dev"), dict.fromkeys(("prod-eu", "prod-us"), "overlays/{}/kustomization.yaml")),
        (
            overlays("bern oslo") | PRODUCTION_DATABASE,
            dict.fromkeys(("bern", "oslo"), "overlays/{}/kustomization.yaml"),
        ),
        (
            overlays("bern oslo") | each("clusters/{}/apps.yaml", "bern oslo", FLUX),
            dict.fromkeys(("bern", "oslo"), "overlays/{}/kustomization.yaml"),
        ),
        (each("{}/web.yaml", "bern oslo", WEB), dict.fromkeys(("bern", "oslo"), "{}/web.yaml")),
        (
            each("envs/{}/main.tf", "prod/eu prod/us", SOUND),
            dict.fromkeys(("prod/eu", "prod/us"), "envs/{}/main.tf"),
        ),
        (ROOT | each("{}.tfvars", "eu us", "days = 14\n"), dict.fromkeys(("eu", "us"), "{}.tfvars")),
        (
            TWO_CHARTS,
            {
                "shop": "shop/values-prod-eu.yaml",
                "store": "store/values-prod-eu.yaml",
                "shop/prod-us": "shop/values-prod-us.yaml",
                "store/prod-us": "store/values-prod-us.yaml",
            },
        ),
    ],
)
def test_each_printed_run_passes_and_reads_its_own_environment(archlint, files, file_of):
    write(files)
    result = archlint(*AUDIT)
    assert (result.code, status(result)) == (0, "Incomplete")
    assert environments_to_run(result) == list(file_of)
    for name, pattern in file_of.items():
        chosen = archlint(*AUDIT, "--env", name)
        assert status(chosen) == "Passed"
        assert f"'{name}'" in " ".join(chosen.out.splitlines()[-2:])

        path = Path(pattern.format(name))
        path.write_text(path.read_text().replace(": 6", ": 1").replace("14", "0"))
        assert [other for other in file_of if archlint(*AUDIT, "--env", other).code] == [name]
        write(files)


def test_a_custom_name_of_a_production_gets_the_values_of_production(archlint):
    write(overlays("bern oslo") | PRODUCTION_DATABASE)
    edit("db/prod.tfvars", "14", "0")
    assert all("OPS010" in archlint(*AUDIT, "--env", name).out for name in ("bern", "oslo"))


@pytest.mark.parametrize(
    "files",
    [
        values("prod staging dev"),
        values("prod-eu staging-eu staging-us"),
        values("prod-eu eu"),
        values("prod cluster ca 2"),
        values("prod staging") | listed("prod", "staging"),
        overlays("prod training"),
        overlays("bern bern-test") | PRODUCTION_DATABASE,
        REGIONS | {"archlint.toml": 'env = "prod-eu"\n'},
        REGIONS | {"archlint.toml": '[roles]\n"chart/values-prod-us.yaml" = "unused"\n'},
        values("prod us-east-1") | {"archlint.toml": '[roles]\n"chart/values-us-east-1.yaml" = "unused"\n'},
    ],
)
def test_stages_layers_and_deselected_environments_do_not_count(archlint, files):
    write(files)
    assert status(archlint(*AUDIT)) == "Passed"


@pytest.mark.parametrize(
    ("files", "name", "runs"),
    [
        (REGIONS, "production", ["prod-eu", "prod-us"]),
        (REGIONS, "prod-typo", ["prod-eu", "prod-us"]),
        (overlays("prod-eu-1 prod-eu-2"), "prod-eu", ["prod-eu-1", "prod-eu-2"]),
        (TWO_CHARTS, "prod-us", ["shop/prod-us", "store/prod-us"]),
        (TWO_CHARTS, "prod-eu", ["shop/prod-eu", "store/prod-eu"]),
    ],
)
def test_a_name_that_fits_several_environments_or_none_chooses_nothing(archlint, files, name, runs):
    write(files)
    result = archlint(*AUDIT, "--env", name)
    assert (status(result), environments_to_run(result)) == ("Incomplete", runs)
    assert {status(archlint(*AUDIT, "--env", run)) for run in runs} == {"Passed"}


@pytest.mark.parametrize(
    ("files", "arguments"),
    [
        (REGIONS, (*AUDIT, "--values", "chart/values-prod-us.yaml")),
        (overlays("prod-eu prod-us"), (*AUDIT, "overlays/prod-us")),
        (REGIONS | {"archlint.yaml": LIVE.replace("auto", "{env: prod-us}")}, ("check",)),
        (REGIONS | {"archlint.yaml": LIVE.replace("auto", "{values: chart/values-prod-us.yaml}")}, ("check",)),
    ],
)
def test_the_pass_of_a_chosen_environment_names_it(archlint, files, arguments):
    write(files)
    result = archlint(*arguments)
    assert status(result) == "Passed"
    assert "'prod-us'" in " ".join(result.out.splitlines()[-2:])


@pytest.mark.parametrize(("names", "count"), [("prod-eu prod-us", 2), ("bern oslo", 4), ("prod", 2)])
def test_the_printed_runs_work_with_several_live_manifests(archlint, names, count):
    write(moved(overlays("prod-eu prod-us") | {"archlint.yaml": LIVE}, "", "shop/"))
    write(moved(overlays(names) | {"archlint.yaml": LIVE.replace("shop", "blog")}, "", "blog/"))
    result = archlint("check")
    assert (status(result), len(printed_runs(result))) == ("Incomplete", count)
    assert {status(archlint("check", *arguments)) for arguments in printed_runs(result)} == {"Passed"}


@pytest.mark.parametrize("format", ["text", "full", "concise", "grouped", "markdown", "github", "sarif", "junit"])
@pytest.mark.parametrize("database", [SOUND, DATABASE], ids=["sound", "failing"])
def test_each_format_prints_the_step_once_and_no_pass(archlint, format, database):
    write({"envs/prod-eu/main.tf": database, "envs/prod-us/main.tf": SOUND})
    result = archlint(*AUDIT, "--format", format)
    assert result.code == int(database == DATABASE)
    assert environments_to_run(result) == ["prod-eu", "prod-us"]
    assert "passed" not in result.out.lower()


def test_json_junit_and_the_page_list_the_unread_environment(archlint):
    write(REGIONS | {"archlint.yaml": LIVE})
    report = json.loads(archlint("check", "--format", "json").out)
    jsonschema.validate(report, report_schema())
    assert report["inventory"]["unread_productions"] == ["prod-us"]
    assert len(ElementTree.fromstring(archlint("check", "--format", "junit").out).findall(".//skipped")) == 1
    archlint("report", "-o", "page.html")
    page = Path("page.html").read_text(encoding="utf-8")
    assert "Incomplete" in page
    assert "--env prod-us" in page


def test_a_second_run_from_the_cache_is_incomplete_too(archlint):
    write(values("prod us-east-1") | {"archlint.yaml": LIVE})
    assert [status(archlint("check")) for _ in range(2)] == ["Incomplete", "Incomplete"]
    edit("archlint.yaml", "800/s", "700/s")
    assert status(archlint("check")) == "Incomplete"


def test_a_chart_that_repeats_another_is_incomplete_until_it_has_a_role(archlint):
    write(moved(CHART, "chart", "store") | moved(CHART, "chart", "teams/retail/shop"))
    result = archlint(*AUDIT)
    assert status(result) == "Incomplete"
    (path,) = re.findall(r"--from auto ([^`]+)`", " ".join(result.out.split()))
    assert status(archlint(*AUDIT, path)) == "Passed"
    write({"archlint.toml": f'[roles]\n"{path}" = "other-environment"\n'})
    assert status(archlint(*AUDIT)) == "Passed"


def test_an_overlay_that_repeats_a_chart_is_no_second_production(archlint):
    write(CHART | moved(BASE, "base", "install/kustomize"))
    assert status(archlint(*AUDIT)) == "Passed"
