"""A file that only a guess keeps out of production is read or named, and the printed steps end that."""

from __future__ import annotations

import re

import pytest

from archlint.importers.selection.rules import BY_NAME, GUESSES
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.shop import CHART, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

COMPOSE = "services:\n  quiz:\n    image: acme/quiz:7\n    ports: ['80']\n    deploy:\n      replicas: 3\n"
SWARM = COMPOSE + "      placement: {constraints: [node.role == worker]}\n      update_config: {order: start-first}\n"
MAIL = "  mail: {image: axllent/mailpit}\n"
WEB = "services:\n  web: {image: 'acme/web:7', restart: always}\n"
ROOT = 'provider "aws" {}\n' + SOUND.replace("14", "3")
FLY = 'app = "%s"\n[http_service]\ninternal_port = 80\nmin_machines_running = 3\n'
FLUX = """\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec: {path: ./%s, sourceRef: {kind: GitRepository, name: flux-system}}
---
"""


def deployment(name):
    template = CHART["chart/templates/web.yaml"].replace("{{ .Values.replicaCount }}", "3")
    return template.replace("{{ .Values.image }}", "acme/web:7").replace("web", name)


def overlay(folder, name):
    return {f"{folder}/kustomization.yaml": "resources: [app.yaml]\n", f"{folder}/app.yaml": deployment(name)}


APPLIED = {"cluster/apps.yaml": FLUX % ("a", "apps/a") + FLUX % ("b", "apps/b")}
APPLIED |= overlay("apps/a", "a") | overlay("apps/b", "b")
# The last file of each repository is the skipped one.
SKIPPED = {
    "uncalled-module": {"infra/main.tf": ROOT, "modules/prod-db/main.tf": SOUND.replace("14", "3")},
    "left-by-flux": APPLIED | {"cluster/sync.yaml": FLUX % ("flux-system", "cluster")} | overlay("apps/c", "c"),
    "no-application": APPLIED | overlay("apps/c", "c"),
    "base-of-unused": APPLIED | {"apps/c/kustomization.yaml": "resources: [../../lib/c]\n"} | overlay("lib/c", "c"),
    "lone-base": overlay("web", "web") | overlay("quiz/base", "quiz"),
    "not-in-kustomization": overlay("k8s", "web") | {"k8s/quiz.yaml": deployment("quiz")},
    "deployed-otherwise": CHART | {"quiz/compose.yml": COMPOSE},
    "development-sign": {"web/compose.yml": WEB, "quiz/compose.yml": COMPOSE + MAIL},
    "compose-override": {"compose.prod.yml": WEB, "compose.override.yml": COMPOSE},
    "other-project": {"compose.yml": WEB, "quiz/compose.yml": COMPOSE},
    "other-cluster": overlay("overlays/prod", "web") | overlay("overlays/bern", "web"),
    "overlay-of-stage": overlay("app/prod", "web")
    | overlay("app/dev", "web")
    | overlay("app/purple", "quiz")
    | {"app/purple/kustomization.yaml": "resources: [../dev, app.yaml]\n"},
    "other-alternative": {
        "infra/main.tf": ROOT + 'variable "replicas" {}\n',
        "infra/prod.tfvars": "replicas = 4\n",
        "infra/bern.tfvars": "replicas = 3\n",
    },
    "copied-root": {"infra/prod/main.tf": ROOT, "infra/bern/main.tf": ROOT},
    "same-workloads": {"k8s/prod/web.yaml": deployment("web"), "k8s/zug/web.yaml": deployment("web")},
    "same-application": {"fly.production.toml": FLY % "web", "fly.toml": FLY % "quiz"},
    "built-already": overlay("k8s", "web") | {"manual/web.yaml": deployment("web")},
}


def lower_last_file(files):
    commit(files)
    path = list(files)[-1]
    edit(path, " 3\n", " 1\n")
    return path


def verdicts(gate, *options):
    gate(*(options or FILES))
    return {verdict["file"]: verdict for verdict in gate.report["since"]["files"]}


def configuration_in(step):
    spans = re.findall("`(.*?)`", step)
    return "\n".join(sorted(spans, key=lambda span: not span.startswith("["))) + "\n"


def test_each_guess_has_a_case():
    assert set(SKIPPED) == set(GUESSES) <= set(BY_NAME)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("rule", SKIPPED)
def test_the_file_is_named_and_both_steps_end_that_without_dropping_other_files(gate, archlint, rule):
    files = SKIPPED[rule]
    path = lower_last_file(files)
    assert f"by {rule}" in archlint("check", *FILES, "--format", "full").out

    def change_all(configuration):
        lower_last_file({"archlint.toml": configuration} | files)
        for name in list(files)[:-1]:
            edit(name, "\n", "\n\n")
        return verdicts(gate)

    before = change_all("")
    assert not_judged(gate.report) == [path]
    compared = {name for name, verdict in before.items() if verdict["status"] == "compared"}
    to_read, to_skip = re.sub(r"^Review the edits to .*?\. ", "", before[path]["advice"]).split("Otherwise")
    steps = {to_skip: compared}
    if "--from" in to_read:
        assert verdicts(gate, *configuration_in(to_read).split())[path]["status"] == "compared"
    else:
        steps[to_read] = {*compared, path}
    for step, expected in steps.items():
        after = change_all(configuration_in(step))
        assert not_judged(gate.report) == [], step
        assert expected <= {name for name, verdict in after.items() if verdict["status"] == "compared"}, step


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("compose.yml", WEB + "  db:\n    image: postgres\n    cpus: 3\n"),
        ("compose.dev.yml", SWARM),
        ("examples/prod/stack.yml", SWARM),
        ("swarm/staging/quiz.yml", SWARM),
        ("swarm/quiz.yml", SWARM + "    environment: [NODE_ENV=production, ENVIRONMENT=staging]\n"),
        ("swarm/quiz.yml", SWARM.replace("node.role == worker", "node.labels.env == qa")),
        (".archive/quiz.yaml", deployment("quiz")),
        ("_retired/quiz.yaml", deployment("quiz")),
    ],
)
def test_a_file_without_a_sign_or_marked_otherwise_passes(gate, path, text):
    lower_last_file(CHART | {path: text})
    assert verdicts(gate)[path]["status"] in ("other-environment", "unused")


@pytest.mark.parametrize(("restart", "status"), [("always", "not-judged"), ("'no'", "unused")])
def test_a_restarted_database_with_a_host_folder_is_a_sign(gate, restart, status):
    database = f"services:\n  db:\n    image: mongo:7\n    restart: {restart}\n    volumes:\n      - ./rows:/data/db\n"
    commit({"docker-compose.yml": WEB, "extra.yml": database})
    edit("extra.yml", ":/data/db", ":/data")
    assert verdicts(gate)["extra.yml"]["status"] == status


def test_a_module_that_only_tests_for_production_passes(gate):
    module = SOUND.replace("14", 'var.env == "prod" ? 14 : 3')
    path = lower_last_file({"infra/main.tf": ROOT, "modules/db/main.tf": module})
    assert verdicts(gate)[path]["status"] == "unused"


@pytest.mark.parametrize("new", ["quiz:8", "quiz:7 # pinned"])
def test_a_new_image_tag_or_comment_passes(gate, new):
    commit(SKIPPED["deployed-otherwise"])
    edit("quiz/compose.yml", "quiz:7", new)
    assert verdicts(gate)["quiz/compose.yml"]["status"] == "other-environment"


@pytest.mark.parametrize(
    "files",
    [
        CHART | {"docker-compose.yml": SWARM},
        CHART | {"quiz/quiz.yml": SWARM + MAIL},
        CHART | {"compose.yml": WEB + MAIL, "quiz.yml": SWARM},
        CHART | {"swarm/exam.yml": SWARM.replace("quiz", "exam"), "swarm/quiz.yml": SWARM},
        CHART | {"quiz/compose.prod.yml": SWARM},
        {"exam.yml": SWARM.replace("quiz", "exam"), "docker-compose.yml": SWARM},
        {"compose.prod.yml": WEB, "stacks/quiz/stack.yml": SWARM},
    ],
)
def test_a_swarm_stack_is_production(gate, files):
    path = lower_last_file(files)
    assert {finding["file"] for finding in gate(*FILES)} == {path}
