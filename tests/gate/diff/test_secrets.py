"""The gate names the edit of a finding, and never what a secret holds."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import READS_KEY, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PIN = "77110701"
HEAD = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\n"
FROZEN = HEAD + "immutable: true\n"
AS_JSON = {
    "apiVersion": "v1",
    "kind": "Secret",
    "metadata": {"name": "login"},
    "immutable": True,
    "data": {"user": PIN},
}
CHART = {"c/Chart.yaml": "{apiVersion: v2, name: c, version: 1.0.0}\n", "c/templates/web.yaml": READS_KEY}
GENERATOR = f"resources: [web.yaml]\nsecretGenerator:\n- name: login\n  literals:\n  - user={PIN}\n"
PARAMETER = f'resource "aws_secretsmanager_secret" "a" {{\n  name = "a"\n  tags = {{ pin = {PIN} }}\n}}\n'


def beside_its_user(text: str, name: str = "login.yaml") -> dict[str, str]:
    return {"k8s/web.yaml": READS_KEY, f"k8s/{name}": text}


CASES = {
    "a key goes": (beside_its_user(f"{HEAD}stringData:\n  a: b\n  user: '{PIN}'\n"), f"  user: '{PIN}'\n", ""),
    "a key gets another name": (beside_its_user(f"{HEAD}data:\n  user: '{PIN}'\n"), "  user:", "  name:"),
    "kind comes last": (beside_its_user(f"data:\n  user: '{PIN}'\n{FROZEN}"), PIN, "1234"),
    "one line": (beside_its_user(f"{FROZEN}data: {{user: '{PIN}'}}\n"), PIN, "1234"),
    "a place": (beside_its_user(f"{FROZEN}stringData:\n  region: a{PIN}\n"), PIN, "1234"),
    "a file in it": (beside_its_user(f"{FROZEN}stringData:\n  user: |\n    a{PIN}: admin\n"), "admin", "guest"),
    "json": (beside_its_user(json.dumps(AS_JSON, indent=2), "login.json"), PIN, "1234"),
    "a line of json": (beside_its_user(json.dumps(AS_JSON), "login.json"), PIN, "1234"),
    "a generator": (beside_its_user(GENERATOR, "kustomization.yaml"), f"login\n  literals:\n  - user={PIN}", "other"),
    "a value of a chart": (
        CHART
        | {"c/templates/a.yaml": FROZEN + "data:\n  user: {{ .Values.pin | b64enc }}\n"}
        | {"c/values.yaml": f"pin: '{PIN}'\n"},
        PIN,
        "1234",
    ),
    "terraform": ({"main.tf": SOUND + PARAMETER}, f'"a"\n  tags = {{ pin = {PIN} }}', '"b"'),
}


@pytest.mark.parametrize(("files", "old", "new"), CASES.values(), ids=CASES)
def test_no_edit_quotes_a_secret(archlint, files, old, new):
    commit(files)
    write({name: text.replace(old, new) for name, text in files.items()})
    for form in ("json", "markdown"):
        result = archlint("check", *FILES, "--new-since", "HEAD", "--fail-on", "warning", "--format", form)
        assert result.code == 1
        assert PIN not in result.out + result.err
