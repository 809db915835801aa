"""A pipeline that gives production another environment's files doesn't pass."""

import re

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.shop import SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WORKFLOW = ".github/workflows/ship.yml"
APPLY = "terraform apply -var-file="


def job(name, command, keys=""):
    return f"  {name}:\n    {keys}\n    steps:\n      - run: {command}\n"


def jobs(*texts):
    return "jobs:\n" + "".join(texts)


STAGING = job("staging", f"{APPLY}staging.tfvars")
PRODUCTION = job("production", f"{APPLY}prod.tfvars")


@pytest.mark.parametrize(
    ("path", "text", "is_named"),
    [
        (WORKFLOW, jobs(job("ship", f"{APPLY}«prod|staging».tfvars")), True),
        (WORKFLOW, jobs(STAGING, job("production", f"{APPLY}«prod|staging».tfvars")), True),
        (WORKFLOW, jobs(job("ship", f"{APPLY}prod.tfvars«| -var-file=dev.tfvars»", "environment: prod")), True),
        (WORKFLOW, jobs(job("prod", f"{APPLY}$STAGE.tfvars", "env:\n      STAGE: «prod|staging»")), True),
        (WORKFLOW, jobs(job("prod", "terraform workspace select «prod|qa»")), True),
        (WORKFLOW, jobs(job("ship", "kubectl apply -k overlays/«production|staging»")), True),
        (".gitlab-ci.yml", "prod:\n  script:\n    - helm upgrade a . -f values-«prod|dev».yaml\n", True),
        ("bin/deploy", "helm upgrade a . -n prod \\\n  -f values-«prod|dev».yaml\n", True),
        ("deploy-prod.sh", "helm upgrade a .«| -f env/staging.yaml»\n", True),
        ("Makefile", f"prod:\n\t{APPLY}«main|staging».tfvars\n", True),
        (WORKFLOW, jobs(job("staging", f"{APPLY}«prod|staging».tfvars")), False),
        (WORKFLOW, jobs(PRODUCTION, f"«|{STAGING}»"), False),
        (WORKFLOW, jobs(f"«{STAGING}{PRODUCTION}|{PRODUCTION}{STAGING}»"), False),
        (WORKFLOW, jobs(job("prod", f"{APPLY}«prod|production».tfvars")), False),
        (WORKFLOW, jobs(job("prod", f"{APPLY}staging.tfvars«| -no-color»")), False),
        (WORKFLOW, jobs(job("prod", "«true|curl https://staging.example.org/up»", "needs: «build|staging»")), False),
        (WORKFLOW, jobs(job("prod", "helm lint .«| -f values-staging.yaml»")), False),
        (WORKFLOW, jobs(job("prod", f"{APPLY}prod.tfvars«| # not staging.tfvars»")), False),
        ("deploy-staging.sh", f"{APPLY}«prod|staging».tfvars\n", False),
        ("examples/deploy.md", f"{APPLY}«prod|staging».tfvars\n", False),
    ],
)
def test_an_edit_of_a_pipeline(gate, path, text, is_named):
    base, head = (re.sub(r"(?s)«(.*?)\|(.*?)»", side, text) for side in (r"\1", r"\2"))
    commit({"main.tf": SOUND, path: base})
    write({path: head})
    assert not gate(*FILES)
    assert not_judged(gate.report) == ([path] if is_named else [])
