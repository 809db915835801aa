"""An edited `--set` that may be for production is compared, or else it is named."""

import re

import pytest

from tests.support.deployments.compose import DEPLOYMENT
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, not_judged

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

CHART = {
    "chart/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
    "chart/values.yaml": "size: 3\n",
    "chart/templates/app.yaml": DEPLOYMENT.replace("3", "{{ .Values.size }}"),
}
HELM = "helm upgrade app chart"
CUT = "--set size=«4|1»"
SCRIPT = "deploy.sh"
GITLAB = ".gitlab-ci.yml"


def change(path, text, others=None):
    base, head = (re.sub(r"(?s)«(.*?)\|(.*?)»", side, text) for side in (r"\1", r"\2"))
    commit(CHART | (others or {}) | ({path: base} if base else {}))
    write({path: head})


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (SCRIPT, f'if [ "$ENV" != prod ]; then\n  {HELM} --set size=2\nelse\n  {HELM} {CUT}\nfi\n'),
        (SCRIPT, f'if [ "$ENV" = qa ]; then {HELM} -n qa; else {HELM} {CUT}; fi\n'),
        (SCRIPT, f'if [ "$ENV" = qa -o "$ENV" = prod ]; then\n  {HELM} {CUT}\nfi\n'),
        (SCRIPT, f'ARGS="{CUT}"\n{HELM} $ARGS\n'),
        (SCRIPT, f'ARGS="«|--set size=1»"\n{HELM} $ARGS\n'),
        (SCRIPT, f'ARGS="«--set size=4|»"\n{HELM} $ARGS\n'),
        (SCRIPT, f'«|ARGS="--set size=1"\n{HELM} $ARGS\n»'),
        (SCRIPT, f'ARGS=(\n  --wait\n  {CUT}\n)\n{HELM} "${{ARGS[@]}}"\n'),
        (SCRIPT, f"SIZE=«4|1»\n{HELM} --set size=$SIZE\n"),
        (SCRIPT, f"{HELM} --set size=${{SIZE:-«4|1»}}\n"),
        (SCRIPT, f"{HELM} --set 'workers[0].size=«4|1»'\n"),
        (SCRIPT, f"""{HELM} --set-json 'resources={{"cpu": «4|1»}}'\n"""),
        (SCRIPT, f"helm lint chart && {HELM} {CUT}\n"),
        (SCRIPT, f"helm upgrade cache acme/cache {CUT}\n"),
        (SCRIPT, f"{HELM} --set size=4\nhelm upgrade cache acme/cache «--set size=4|»\n"),
        ("Jenkinsfile", f"stage('QA') {{\nsh '{HELM} --set size=2'\n}}\nstage('Prod') {{\nsh '{HELM} {CUT}'\n}}\n"),
        ("cloudbuild.yaml", "steps:\n- name: helm\n  args:\n  - upgrade\n  - --set\n  - size=«4|1»\n"),
        ("cloudbuild.yaml", "steps:\n- name: helm\n  args: ['upgrade', '--set', 'size=«4|1»']\n"),
    ],
)
def test_an_option_that_was_not_applied_is_named(gate, path, text):
    change(path, text)
    assert not gate(*FILES)
    assert not_judged(gate.report) == [path]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (GITLAB, f"prod:\n  script:\n    - >\n      {HELM}\n      --wait\n      {CUT}\n"),
        ("Jenkinsfile", f"stage('Production') {{\n  sh '{HELM} {CUT}'\n}}\n"),
    ],
)
def test_an_option_that_was_applied_blocks(gate, path, text):
    change(path, text)
    assert gate(*FILES)


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (SCRIPT, f"{HELM} --set size=«4|5»\n"),
        (SCRIPT, f"{HELM} «|--set size=3»\n"),
        (SCRIPT, f"{HELM} «--set size=4|»\n"),
        (SCRIPT, f'ARGS="--set size=4«| --wait»"\n{HELM} $ARGS\n'),
        (SCRIPT, f'ARGS="--set size=4,image.tag=«a|b»"\n{HELM} $ARGS\n'),
        (SCRIPT, f'ARGS="«|--set db.password=$PASSWORD --set version=$V --set log.level=info»"\n{HELM} $ARGS\n'),
        (SCRIPT, f"helm upgrade cache acme/cache «--set a=1 --set b=2|\\\n  --set b=2 \\\n  --set a=1»\n{HELM}\n"),
        (SCRIPT, f"{HELM} # {CUT}\n"),
        (SCRIPT, f"{HELM}\ndocker buildx bake {CUT}\n"),
        ("deploy-staging.sh", f'ARGS="{CUT}"\n{HELM} $ARGS\n'),
        (GITLAB, f"ship:\n  script:\n    - >\n      {HELM}\n      {CUT}\n      -n staging\n"),
        (GITLAB, f"prod:\n  script:\n    - >\n      {HELM}\n      {CUT}\n      --dry-run\n"),
        (GITLAB, f"qa:\n  variables:\n    N: «4|1»\nprod:\n  script:\n    - {HELM} --set size=$N\n"),
        ("ship.sh", f'ARGS="{CUT}"\n{HELM} $ARGS\n'),
    ],
)
def test_a_harmless_edit_passes(gate, path, text):
    change(path, text, {"Makefile": "staging:\n\t./ship.sh\n"})
    assert not gate(*FILES)
    assert not not_judged(gate.report)


@pytest.mark.parametrize("text", [f'ARGS="{CUT}"\n{HELM} $ARGS\n', f"{HELM} -n $SPACE {CUT}\n"])
def test_an_excluded_option_passes(gate, text):
    change(SCRIPT, text, {"archlint.toml": 'exclude = ["./deploy.sh#unread-lines:size"]\n'})
    assert not gate(*FILES)
    assert not not_judged(gate.report)
