"""Measure `check --from auto` on 4,000 files against reading their YAML: `python -m benchmarks.repository`.

It has 100 releases of one chart, 100 applications with overlays and 100 root modules, each for three environments.
"""

from __future__ import annotations

import datetime
import tempfile
from collections.abc import Iterator
from pathlib import Path

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.queries.drafted import check_from
from benchmarks.importing import objects, read, seconds

FILES = 4_000
_EACH = 100
_ENVIRONMENTS = {"production": 4, "staging": 2, "dev": 1}
_BOOKSHOP = Path(__file__).resolve().parent.parent / "examples" / "bookshop"
_RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {{name: shop-{number}, namespace: shop-{number}}}
spec:
  chart: {{spec: {{chart: ./chart, sourceRef: {{kind: GitRepository, name: shops}}}}}}
  values: {{host: shop-{number}.example, web: {{replicaCount: {count}}}}}
"""
# Real charts spend their time in helpers, loops and `toYaml`. The small chart of the example has none of these.
_HELPERS = """\
{{- define "name" }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 63 | trimSuffix "-" }}{{ end }}
{{- define "labels" -}}
app.kubernetes.io/name: {{ include "name" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}
"""
_SETTINGS = """\
{{- range $part := list "web" "worker" "mail" "search" "report" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "name" $ }}-{{ $part }}
  labels: {{- include "labels" $ | nindent 4 }}
data:
  {{- range $number := until 20 }}
  SETTING_{{ $number }}: {{ tpl "{{ .Release.Name }}" $ | default $part | quote }}
  {{- end }}
  web.yaml: | {{- toYaml $.Values.web | nindent 4 }}
{{- end }}
"""


def chart_files() -> Iterator[tuple[str, str]]:
    yield "templates/_helpers.tpl", _HELPERS
    yield "templates/settings.yaml", _SETTINGS
    for name in ("Chart.yaml", "values.yaml", "templates/web.yaml"):
        yield name, (_BOOKSHOP / "chart" / name).read_text(encoding="utf-8")


def deployment_files() -> Iterator[tuple[str, str]]:
    yield from ((f"chart/{name}", text) for name, text in chart_files())
    module = (_BOOKSHOP / "terraform" / "main.tf").read_text(encoding="utf-8")
    plain = objects(_EACH * 5)
    for number in range(_EACH):
        names = [f"object-{at}.yaml" for at in range(5)]
        yield from ((f"apps/app{number}/base/{name}", plain[number * 5 + at]) for at, name in enumerate(names))
        yield f"apps/app{number}/base/kustomization.yaml", f"resources: {names}\n"
        yield f"terraform/db{number}/main.tf", module.replace("orders", f"orders{number}")
        for environment, count in _ENVIRONMENTS.items():
            overlay = f"resources: [../base]\nreplicas: [{{name: service-{number}, count: {count}}}]\n"
            yield f"apps/app{number}/{environment}/kustomization.yaml", overlay
            yield f"releases/{environment}/shop{number}.yaml", _RELEASE.format(number=number, count=count)
            yield f"terraform/db{number}/{environment}.tfvars", f'size = "db.m7g.large"\nbackup_days = {count}\n'


def write_repository(folder: Path) -> None:
    files = dict(deployment_files())
    files |= {f"src/part{number % 50}/module{number}.py": "pass\n" for number in range(FILES - len(files))}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        write_repository(Path(name))
        data = [path for path in Path(name).rglob("*.yaml") if path.parent.name != "templates"]
        request = Request(today=datetime.date(2026, 11, 15), paths=(name,))
        reports = []
        checking = seconds(
            lambda: reports.append(check_from([SourceRequest("auto", (name,))], request, None, "99.9%")[0])
        )
        reading = seconds(lambda: read(data))
    print(f"{FILES:,} files, {reports[0].summary.components} components: {checking:.1f} s of the processor")
    print(f"{checking / reading:.0f} times yaml.load of its {len(data):,} files of YAML")


if __name__ == "__main__":
    main()
