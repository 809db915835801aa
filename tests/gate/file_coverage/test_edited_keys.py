"""An "Incomplete" file comes with the keys to review."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES
from tests.support.gate.steps import SINCE, WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop}
spec:
  chart: {spec: {chart: shop, version: 1.0.0, sourceRef: {kind: HelmRepository, name: acme}}}
  values:
"""


def change_values(before: str, after: str) -> None:
    commit({"k8s/web.yaml": WEB, "k8s/shop.yaml": f"{RELEASE}    {before}\n"})
    write({"k8s/shop.yaml": f"{RELEASE}    {after}\n"})


def advice(gate) -> str:
    gate(*FILES)
    (file,) = gate.report["since"]["files"]
    assert file["status"] == "not-judged"
    return file["advice"]


def test_the_three_riskiest_keys_come_first_and_exclude_comes_last(gate):
    values = "{colour: @, weight: @, env: {LOG_LEVEL: v@}, zone: z@, timeout: @, backupPlan: p@}"
    change_values(values.replace("@", "1"), values.replace("@", "2"))
    spans = re.findall("`(.*?)`", advice(gate))
    assert [span.rpartition(".")[2] for span in spans[:3]] == ["backupPlan", "zone", "timeout"]
    assert spans[-1].startswith("exclude")
    assert not any("colour" in span or "LOG_LEVEL" in span for span in spans)
    assert "and 2 more" in advice(gate)


@pytest.mark.parametrize(
    "values",
    [
        "auth: {password: pin@}",
        "apiKeys: [{key: pin@, role: admin}]",
        "routes: {'https://anna:pin@@db.example.org': 1}",
        "extra:\n      - kind: Secret\n        stringData:\n          pin@: admin",
    ],
)
@pytest.mark.parametrize("format", ["text", "json", "markdown", "sarif"])
def test_no_secret_is_named(archlint, values, format):
    change_values(values.replace("pin@", "pin7711"), values.replace("pin@", "pin7712"))
    result = archlint("check", *SINCE, *FILES, "--format", format)
    assert "Review the edits to" in " ".join(result.out.split())
    assert "pin771" not in result.out + result.err
