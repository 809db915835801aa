"""A file that only a guess keeps out of production is read or named, and the printed steps end that."""

from __future__ import annotations

import re

import pytest

from archlint.importers.selection.rules import BY_NAME, GUESSES
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, blocking_findings, not_judged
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


def declared(name):
    """Return a Deployment in the namespace `production`."""
    return deployment(name).replace(f"{{name: {name}}}", f"{{name: {name}, namespace: production}}", 1)


WEB_ONLY = {"k8s/web.yaml": deployment("web")}
TAGGED = ROOT.replace("  multi_az", '  tags = { environment = "production" }\n  multi_az')
# The same for the rules that go by a name, where the content says production.
MISNAMED = {
    "tests-name": WEB_ONLY | {"smoke-tests/quiz.yaml": declared("quiz")},
    "examples-name": WEB_ONLY | {"samples/quiz.yaml": declared("quiz")},
    "tools-name": WEB_ONLY | {"hack/quiz.yaml": declared("quiz")},
    "vendored-name": WEB_ONLY | {"third_party/db/main.tf": TAGGED},
    "retired-name": WEB_ONLY | {"attic/quiz.yaml": declared("quiz")},
    "environment-name": {"prod/web.yaml": deployment("web"), "staging/quiz.yaml": declared("quiz")},
    "stage-twin": {"game-prod/web.yaml": deployment("web"), "game-beta/quiz.yaml": declared("quiz")},
    "among-environments": {
        "production/web.yaml": deployment("web"),
        "staging/web.yaml": deployment("web"),
        "dev-portal/quiz.yaml": declared("quiz"),
    },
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


def test_a_rule_is_a_guess_unless_it_is_listed_as_proven():
    assert {*SKIPPED, *MISNAMED} <= GUESSES <= set(BY_NAME)
    assert GUESSES.isdisjoint(("configured", "applied-elsewhere", "wanted-environment"))


@pytest.mark.parametrize("rule", MISNAMED)
def test_a_weakening_is_incomplete_if_the_content_contradicts_the_name(gate, archlint, rule):
    path = lower_last_file(MISNAMED[rule])
    assert f"by {rule}" in archlint("check", *FILES, "--format", "full").out
    assert gate(*FILES) == []
    assert not_judged(gate.report) == [path]


@pytest.mark.parametrize(
    ("files", "is_named"),
    [
        ({"docs/quiz.yaml": deployment("quiz")}, True),
        ({"archive/infra/main.tf": ROOT}, True),
        (overlay("contrib/k8s", "quiz"), False),
        (
            {
                "contrib/k8s/kustomization.yaml": "{namespace: prod, resources: [app.yaml]}\n",
                "contrib/k8s/app.yaml": deployment("quiz"),
            },
            True,
        ),
        ({"contrib/web.yaml": declared("site"), "contrib/quiz.yaml": deployment("quiz")}, True),
        ({"docs/examples/quiz.yaml": deployment("quiz")}, False),
        ({"docs/staging/quiz.yaml": deployment("quiz")}, False),
        ({"docs/quiz.yaml": declared("quiz").replace("production", "qa")}, False),
        (
            {
                "examples/web.yaml": declared("site"),
                "examples/quiz.yaml": declared("quiz").replace("production", "dev"),
            },
            False,
        ),
    ],
)
def test_the_files_skipped_with_it_and_a_name_that_a_service_may_have_are_signs(gate, files, is_named):
    path = lower_last_file(WEB_ONLY | files)
    assert gate(*FILES) == []
    assert not_judged(gate.report) == [path] * is_named


@pytest.mark.parametrize(
    ("old", "new"),
    [("replicas: 3", "replicas: 5"), ("quiz:7", "quiz:8"), ("kind: Deployment", "kind: Deployment # public")],
)
def test_an_edit_that_weakens_nothing_passes(gate, old, new):
    commit(MISNAMED["examples-name"])
    edit("samples/quiz.yaml", old, new)
    assert verdicts(gate)["samples/quiz.yaml"]["status"] == "other-environment"


def test_a_new_example_passes_and_a_deleted_one_is_named(gate):
    commit(WEB_ONLY)
    write(MISNAMED["examples-name"])
    gate(*FILES)
    assert not_judged(gate.report) == []
    commit({})
    git("rm", "samples/quiz.yaml")
    gate(*FILES)
    assert not_judged(gate.report) == ["samples/quiz.yaml"]


@pytest.mark.parametrize(("role", "blocks"), [("examples", False), ("deploys", True)])
def test_a_role_settles_a_misnamed_file(gate, role, blocks):
    configuration = {"archlint.toml": f'[roles]\n"samples/quiz.yaml" = "{role}"\n'}
    lower_last_file(configuration | MISNAMED["examples-name"])
    assert bool(gate(*FILES)) == blocks
    assert not_judged(gate.report) == []


def chart(name, *other_files):
    files = {path.replace("chart/", f"charts/{name}/"): text.replace("web", name) for path, text in CHART.items()}
    values = {f"charts/{name}/{file}": "replicaCount: 4\n" for file in other_files}
    return files | values | {f"charts/{name}/values.yaml": f"image: shop/{name}:1\nreplicaCount: 3\n"}


# Each has the file to weaken, and the other files.
UNCERTAIN = {
    "ytt-template": (
        "k8s/quiz.yaml",
        WEB_ONLY | {"k8s/quiz.yaml": '#@ load("@ytt:data", "data")\n' + deployment("quiz")},
    ),
    "stage-folder": ("kafka-dev/quiz.yaml", WEB_ONLY | {"kafka-dev/quiz.yaml": deployment("quiz")}),
    "stage-namespace": ("quiz/app.yaml", WEB_ONLY | {"quiz/app.yaml": declared("quiz").replace("production", "dev")}),
    "no-production-values": (
        "charts/quiz/values.yaml",
        chart("web", "values-prod.yaml") | chart("quiz", "values-qa.yaml"),
    ),
    "chart-left-over": (
        "charts/quiz/values.yaml",
        chart("web") | chart("quiz") | {"deploy.sh": "helm upgrade --install web charts/web\n"},
    ),
    "deprecated": ("db/main.tf", WEB_ONLY | {"db/README.md": "# Deprecated\n", "db/main.tf": ROOT}),
}


@pytest.mark.parametrize("rule", UNCERTAIN)
def test_a_weakening_of_an_uncertain_file_is_incomplete_until_a_role_settles_it(gate, archlint, rule):
    path, files = UNCERTAIN[rule]
    weaker = " 0\n" if path.endswith(".tf") else " 1\n"
    commit(files)
    assert f"by {rule}" in archlint("check", *FILES, "--format", "full").out
    edit(path, " 3\n", " 4\n")
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []
    edit(path, " 4\n", weaker)
    advice = verdicts(gate)[path]["advice"]
    assert blocking_findings(gate.report) == []
    assert not_judged(gate.report) == [path]
    commit(files | {"archlint.toml": configuration_in(advice.split("Otherwise")[0])})
    edit(path, " 3\n", weaker)
    assert gate(*FILES)


def test_deleting_the_database_of_an_uncertain_root_is_incomplete(gate):
    path, files = UNCERTAIN["deprecated"]
    commit(files | {"infra/main.tf": ROOT.replace("orders", "users")})
    write({path: 'provider "aws" {}\n'})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == [path]


def test_a_readme_in_the_same_change_does_not_excuse_a_weakening(gate):
    commit(WEB_ONLY | {"db/main.tf": ROOT})
    write({"db/README.md": "# Deprecated\n"})
    edit("db/main.tf", " 3\n", " 0\n")
    assert gate(*FILES) or not_judged(gate.report) == ["db/main.tf"]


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


TWINS = ROOT.replace("orders", "prod_db").replace(" 3\n", " 7\n")
CLOUDFORMATION = """\
Resources:
  Orders:
    Type: AWS::RDS::DBInstance
    Properties:
      Engine: postgres
      BackupRetentionPeriod: 3
"""
TAG = "      Tags:\n        - Key: Environment\n          Value: production\n"
PARAMETER = "Parameters:\n  Environment:\n    Type: String\n    Default: production\n"
STATE = 'terraform {\n  backend "s3" {\n    key = "%s/terraform.tfstate"\n  }\n}\n'
VARIABLE = 'variable "environment" {\n  type = string\n  default = "production"\n}\n'


@pytest.mark.parametrize(
    ("path", "text", "is_named"),
    [
        ("samples/db.yaml", CLOUDFORMATION + TAG, True),
        ("samples/db.yaml", PARAMETER + CLOUDFORMATION, True),
        ("samples/db.yaml", CLOUDFORMATION, False),
        ("samples/main.tf", ROOT + STATE % "production", True),
        ("samples/main.tf", ROOT + STATE % "sandbox", False),
        ("samples/main.tf", ROOT + VARIABLE, True),
        ("main.tf", TWINS + TAGGED.partition("\n")[2].replace("orders", "staging_db"), True),
        ("main.tf", TWINS + ROOT.partition("\n")[2].replace("orders", "staging_db"), False),
        ("k8s/all.yaml", declared("quiz").replace(" 3\n", " 2\n") + "---\n" + declared("quiz-dev"), True),
        ("k8s/all.yaml", deployment("quiz").replace(" 3\n", " 2\n") + "---\n" + deployment("quiz-dev"), False),
    ],
)
def test_each_way_to_name_production_counts_also_for_a_part_of_a_file(gate, path, text, is_named):
    lower_last_file(WEB_ONLY | {path: text})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == [path] * is_named


@pytest.mark.parametrize(("text", "is_named"), [(declared("quiz"), True), (deployment("quiz"), False)])
def test_the_content_also_counts_for_a_file_that_from_leaves_out(gate, text, is_named):
    manifest = {"archlint.yaml": "archlint: 1\nfrom: {kubernetes: k8s}\nsystem: {name: shop}\n"}
    path = lower_last_file(manifest | WEB_ONLY | {"samples/quiz.yaml": text})
    assert gate() == []
    assert not_judged(gate.report) == [path] * is_named


@pytest.mark.parametrize(
    ("job", "command", "is_named"),
    [
        ("deploy-production", "kubectl apply -f examples/quiz.yaml", True),
        ("deploy", "kubectl --context prod apply -f ./examples/", True),
        ("e2e", "kubectl apply -f examples/quiz.yaml", False),
        ("deploy-staging", "kubectl apply -f examples", False),
        ("deploy-production", "kubectl apply -f k8s # not examples", False),
        ("deploy-production", "echo see examples", False),
    ],
)
def test_a_pipeline_that_deploys_an_example_to_production_is_a_sign(gate, job, command, is_named):
    workflow = {".github/workflows/main.yml": f"jobs:\n  {job}:\n    steps:\n      - run: {command}\n"}
    path = lower_last_file(workflow | WEB_ONLY | {"examples/quiz.yaml": deployment("quiz")})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == [path] * is_named


@pytest.mark.parametrize(("name", "is_read"), [("sandbox", True), ("demo", True), ("staging", False)])
def test_production_s_cluster_may_apply_a_product_with_the_name_of_a_stage(gate, name, is_read):
    root = {"clusters/production/apps.yaml": FLUX % ("a", "apps/production") + FLUX % ("b", f"apps/{name}")}
    lower_last_file(root | overlay("apps/production", "web") | overlay(f"apps/{name}", "quiz"))
    assert bool(gate(*FILES) or not_judged(gate.report)) == is_read
