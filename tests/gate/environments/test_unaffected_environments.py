"""The gate drafts only the environments whose objects may differ, and finds the same as if it drafted all."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest

from tests.support.gate.environments import HOOK
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.shop import CHART, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


APPLICATION = """\
{{- if has "NAME" .Values.applications }}
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME}
spec:
  destination: {namespace: NAME}
  source: {path: apps/NAME, helm: {valueFiles: ["values-{{ .Values.site }}.yaml"]}}
{{- end }}
"""
VALUES = "image: shop/NAME:1\nreplicaCount: 6\nbanner: |\n  Welcome\n"
DEPLOYED = {"prod-ap": "web", "prod-eu": "web, mail", "prod-us": "web, jobs"}


def chart(name: str) -> dict[str, str]:
    files = {
        path.replace("chart/", f"apps/{name}/"): text.replace(": web", f": {name}") for path, text in CHART.items()
    }
    files[f"apps/{name}/Chart.yaml"] = f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n"
    files[f"apps/{name}/values.yaml"] = VALUES.replace("NAME", name)
    files |= {f"apps/{name}/values-{site}.yaml": "replicaCount: 4\n" for site in ("prod-ap", "summit", "dev")}
    return files | {f"apps/{name}/values-{site}.yaml": "banner: Hello\n" for site in ("prod-eu", "prod-us")}


STANDALONE = chart("web") | chart("mail") | chart("jobs")
WITH_ARGO = STANDALONE | {
    "root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n",
    "root/values.yaml": "applications: []\n",
    **{f"root/templates/{name}.yaml": APPLICATION.replace("NAME", name) for name in ("web", "mail", "jobs")},
    **{f"root/values-{site}.yaml": f"site: {site}\napplications: [{names}]\n" for site, names in DEPLOYED.items()},
}


BOTH = ["prod-eu", "prod-us"]


@pytest.mark.parametrize(
    ("file", "old", "new", "code", "drafted"),
    [
        ("web/values.yaml", "image", "# The shop.\n\nimage", 0, []),
        ("web/values.yaml", ": 6", ": 6  # for the peak", 0, []),
        ("web/values.yaml", "  Welcome", "  # Welcome\n  Welcome", 0, BOTH),
        ("web/values.yaml", ": 6", ": 6  # {{ .Values.note }}", 0, BOTH),
        ("web/values.yaml", ": 6", ": 1", 1, BOTH),
        ("mail/values.yaml", ": 6", ": 1", 1, ["prod-eu"]),
        ("jobs/templates/web.yaml", "{{ .Values.replicaCount }}", "1", 1, ["prod-us"]),
        ("web/values-summit.yaml", ": 4", ": 1", 0, []),
    ],
)
def test_an_environment_is_drafted_if_a_release_of_it_reads_an_edit(hook, file, old, new, code, drafted):
    commit(WITH_ARGO)
    edit(f"apps/{file}", old, new)
    assert hook() == (code, drafted)


def overriding(*sites: str) -> dict[str, str]:
    return STANDALONE | {f"apps/web/values-{site}.yaml": "replicaCount: 4\n" for site in sites}


@pytest.mark.parametrize(("sites", "code", "drafted"), [(BOTH, 0, []), (["prod-eu"], 1, ["prod-us"])])
def test_an_environment_that_overrides_an_edited_default_is_not_drafted(hook, sites, code, drafted):
    commit(overriding(*sites))
    edit("apps/web/values.yaml", ": 6", ": 1")
    assert hook() == (code, drafted)


@pytest.mark.parametrize(("banner", "code", "drafted"), [("Bye", 0, []), ("Hello", 1, BOTH)])
def test_an_edit_of_a_template_counts_where_it_is_printed(hook, banner, code, drafted):
    count = "{{ if eq .Values.banner BANNER }}COUNT{{ else }}{{ .Values.replicaCount }}{{ end }}"
    write(WITH_ARGO)
    edit("apps/web/templates/web.yaml", "{{ .Values.replicaCount }}", count.replace("BANNER", f'"{banner}"'))
    edit("apps/web/templates/web.yaml", "COUNT", "5")
    commit({})
    edit("apps/web/templates/web.yaml", "}}5{{", "}}1{{")
    assert hook() == (code, drafted)


def test_an_overridden_default_counts_where_terraform_may_read_it(hook):
    commit(overriding(*BOTH) | {f"envs/{site}/main.tf": SOUND for site in ("prod-ap", "prod-us")})
    edit("apps/web/values.yaml", ": 6", ": 1")
    assert hook() == (0, ["prod-us"])


def test_an_environment_whose_objects_stay_the_same_is_listed_as_read(archlint):
    commit(overriding(*BOTH))
    edit("apps/web/values.yaml", ": 6", ": 1")
    assert "Environment: prod-ap, prod-eu, prod-us." in archlint(*HOOK, "--format", "concise").out


def test_a_deleted_ignore_is_more_than_a_comment(hook):
    ignore = "  # archlint: ignore[LAW120] it has no users yet"
    commit(WITH_ARGO)
    edit("apps/web/values.yaml", ": 6", f": 1{ignore}")
    commit({})
    edit("apps/web/values.yaml", ignore, "")
    assert hook()[1] == BOTH


@pytest.mark.parametrize(
    "user",
    [
        {
            "apps/jobs/Chart.yaml": "apiVersion: v2\nname: jobs\ndependencies: [{name: mail, repository: file://../mail}]\n"
        },
        {"root/values-prod-us.yaml": "site: prod-us/../../mail/values\napplications: [web]\n"},
    ],
    ids=["as a dependency", "as values of another chart"],
)
def test_an_environment_reads_a_chart_that_it_does_not_install(hook, user):
    commit(WITH_ARGO | user)
    edit("apps/mail/values.yaml", ": 6", ": 1")
    assert hook() == (1, BOTH)


def test_an_edit_reaches_a_release_through_the_state_of_a_helmfile(hook):
    helmfile = """\
environments: {prod-eu: {values: [{replicaCount: 6}]}, prod-us: {values: [apps/mail/values-summit.yaml]}}
---
releases:
- {name: mail, chart: ./apps/mail}
- name: web
  chart: ./apps/web
  values:
  - replicaCount: {{ .Values.replicaCount }}
"""
    commit(chart("web") | chart("mail") | {"helmfile.yaml": helmfile})
    edit("apps/mail/values-summit.yaml", ": 4", ": 1")
    assert hook() == (1, ["prod-us"])


@pytest.mark.parametrize("name", ["json", "sarif", "junit"])
def test_a_format_that_lists_files_has_those_of_all_environments(hook, name):
    commit(WITH_ARGO)
    edit("apps/web/values.yaml", "image", "# The shop.\nimage")
    assert hook("--format", name) == (0, BOTH)


EDITS = [
    *(("values*.yaml", "\n", ending) for ending in ("\n# A note.\n", "  # a note\n", "\nunused: true\n", "\n: [\n")),
    ("values*.yaml", "\n", "  # archlint: ignore[LAW120] it has no users yet\n"),
    ("values*.yaml", "replicaCount: ", "replicaCount: 1 # was "),
    ("values*.yaml", "banner: Hello", "replicaCount: 1"),
    ("values*.yaml", "replicaCount", "replicas"),
    ("values.yaml", ": 6", ": 1"),
    ("values.yaml", "image", "# The image.\nimage"),
    ("values.yaml", "replicaCount: 6\n", ""),
    ("web.yaml", "spec:\n", "spec:\n{{- if .Values.isDebug }}\n  paused: true\n{{- end }}\n"),
    ("Chart.yaml", "1.0.0", "1.0.1"),
    ("Chart.yaml", "version", "type: library\nversion"),
    ("web.yaml", "{{ .Values.replicaCount }}", "1"),
    ("service.yaml", "port: 80", "port: 81"),
    ("values-prod*.yaml", "[web", "[mail"),
]


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("seed", range(2))
def test_random_edits_give_the_same_verdict_as_drafting_all(archlint, monkeypatch, seed):
    def outcome(*, drafts_all: bool) -> tuple[object, ...]:
        monkeypatch.setattr("archlint.cli.check._WITH_ALL_PRODUCTIONS", frozenset({"json"} if drafts_all else ()))
        result = archlint(*HOOK, "--fail-on-not-judged", "--format", "json")
        if not result.out:  # the edits have left nothing to read
            return result.code, result.err
        report = json.loads(result.out)
        return result.code, report["findings"], report["since"]

    chance = random.Random(seed)
    commit(WITH_ARGO if seed % 2 else STANDALONE)
    for _ in range(5):
        for pattern, old, new in chance.sample(EDITS, chance.choice([1, 1, 2])):
            fitting = [path for path in sorted(Path().rglob(pattern)) if old in path.read_text()]
            for path in chance.sample(fitting, min(len(fitting), 1)):
                write({str(path): path.read_text().replace(old, new, 1)})
        assert outcome(drafts_all=False) == outcome(drafts_all=True)
        if chance.random() < 0.3:
            commit({})
        git("checkout", ".")
