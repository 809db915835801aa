"""Which files without an extension are read as scripts."""

import pytest

from tests.support.deployments.compose import DEPLOYMENT, FOR_DEVELOPERS, WHOLE, replicas

CHART = {
    "charts/app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
    "charts/app/values.yaml": "replicas: 2\n",
    "charts/app/templates/app.yaml": DEPLOYMENT.replace("3", "{{ .Values.replicas }}"),
}
COMMAND = "helm upgrade app charts/app --set replicas=5\n"
SCRIPT = "#!/usr/bin/env bash\n" + COMMAND


def running(command):
    return {".github/workflows/ship.yml": f"jobs:\n  ship:\n    steps:\n      - run: {command}\n"}


@pytest.mark.parametrize(
    ("command", "files", "is_read"),
    [
        ("make", {"bin/deploy": SCRIPT}, True),
        ("./ops/ship now", {"ops/ship": SCRIPT}, True),
        ("cd ops && ./ship", {"ops/ship": SCRIPT}, True),
        ("${{ github.workspace }}/.github/ship", {".github/ship": SCRIPT}, True),
        ("bash -e ship", {"ship": COMMAND}, True),
        ("make", {"Makefile": "all:\n\t$(ROOT)/ops/ship\n", "ops/ship": SCRIPT}, True),
        ("ops/all", {"ops/all": '#!/bin/sh\n"$HERE/ship"\nops/all\n', "ops/ship": SCRIPT}, True),
        ("echo ship", {"ops/ship": SCRIPT}, False),
        ("bin/ship", {"ops/ship": SCRIPT}, False),
        ("tests/deploy", {"tests/deploy": SCRIPT}, False),
        ("make", {"hack/deploy": SCRIPT}, False),
        ("cat deploy/NOTES", {"deploy/NOTES": COMMAND}, False),
        ("bin/deploy", {"bin/deploy": SCRIPT + "\0"}, False),
        ("bin/deploy", {"bin/deploy": SCRIPT + "#" * 300_000}, False),
    ],
)
def test_a_script_is_read_if_it_is_run_or_named_to_deploy(searched, command, files, is_read):
    assert replicas(searched(CHART | running(command) | files)) == {"app": 5 if is_read else 2}


def test_a_script_names_the_layers_of_compose(searched):
    script = "#!/bin/sh\ndocker compose -f compose.yml -f compose.prod.yml up\n"
    files = {"compose.yml": FOR_DEVELOPERS, "compose.prod.yml": WHOLE, "ops/ship": script}
    assert replicas(searched(files | running("ops/ship"))) == {"app": 3, "tool": 1}
