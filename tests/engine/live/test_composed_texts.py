"""A finding on a templated command line is at the value that it is about, or else at the template line."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

TEMPLATE = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 7
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: example.org/web:1.0
          resources: {limits: {memory: 512Mi}}
          command: [sh, -c]
          args: ["COMMAND"]
"""
VALUES = "heap: 2g\nstart: python manage.py migrate && gunicorn site.wsgi\nthreads: 8\n"
MIGRATES = "python manage.py migrate && gunicorn site.wsgi --threads {{ .Values.threads }}"


def places(archlint, command, field, values=VALUES, template=TEMPLATE):
    template = template.replace("COMMAND", command)
    chart = "apiVersion: v2\nname: site\nversion: 1.0.0\n"
    write({"Chart.yaml": chart, "templates/web.yaml": template, "values.yaml": values})
    report = json.loads(archlint("check", "--from", "auto", ".", "--objective", "99.9%", "--format", "json").out)
    findings = (finding for finding in report["findings"] if field in finding["path"] and not finding["suppressed"])
    return {(finding["file"], finding["line"]) for finding in findings}


@pytest.mark.parametrize(
    ("command", "field", "place"),
    [
        (MIGRATES, "migrations", ("templates/web.yaml", 15)),
        ("{{ .Values.start }}", "migrations", ("values.yaml", 2)),
        ("java -Xmx{{ .Values.heap }} -Dthreads={{ .Values.threads }} -jar a.jar", "Xmx", ("values.yaml", 1)),
        ("java -Xmx2g -Dthreads={{ .Values.threads }} -jar a.jar", "Xmx", ("templates/web.yaml", 15)),
    ],
)
def test_the_place_of_a_finding(archlint, command, field, place):
    for _ in ("rendered", "cached"):
        assert places(archlint, command, field) == {place}


def test_an_ignore_at_a_value_of_the_line_still_applies(archlint):
    values = VALUES.replace("threads", "# archlint: ignore[OPS100] it takes a lock\nthreads")
    assert not places(archlint, MIGRATES, "migrations", values)


def test_an_ignore_at_the_template_line_applies(archlint):
    template = TEMPLATE.replace(
        "          args", "          # archlint: ignore[OPS100] it takes a lock\n          args"
    )
    assert not places(archlint, MIGRATES, "migrations", template=template)
