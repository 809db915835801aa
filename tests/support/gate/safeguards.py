"""Builds deployment files in which `<old|new>` marks an edit to a safeguard."""

from __future__ import annotations

import re

from tests.support.gate.repository import commit, write

EDIT = re.compile(r"<([^<>|]*)\|([^<>|]*)>")


def change(files: dict[str, str]) -> None:
    commit({name: EDIT.sub(r"\1", text) for name, text in files.items()})
    write({name: EDIT.sub(r"\2", text) for name, text in files.items()})


def item(kind: str, spec: str, version: str = "v1") -> str:
    return f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: mail}}\nspec:\n  {spec}\n"


def worker(count: str = "replicas: 3", pod: str = "", container: str = "") -> str:
    containers = f"containers: [{{name: mail, image: 'mail:1', {container}}}]"
    template = f"template: {{metadata: {{labels: {{app: mail}}}}, spec: {{{containers}, {pod}}}}}"
    return item("Deployment", f"{count}\n  {SELECTOR}\n  {template}", "apps/v1")


def scaler(least: str) -> str:
    spec = f"scaleTargetRef: {{kind: Deployment, name: mail}}\n  maxReplicas: 9\n  {least}"
    return item("HorizontalPodAutoscaler", spec, "autoscaling/v2")


def objects(*documents: str) -> dict[str, str]:
    return {"k8s/mail.yaml": "".join(documents)}


def compose(setting: str, image: str = "postgres:16") -> dict[str, str]:
    return {"compose.prod.yaml": f"services:\n  db:\n    image: {image}\n    {setting}\n"}


def fly(sections: str) -> dict[str, str]:
    return {"fly.toml": f'app = "mail"\n{sections}\n'}


def terraform(*blocks: str) -> dict[str, str]:
    return {"main.tf": "\n".join(('resource "aws_sqs_queue" "other" {}', *blocks))}


def resource(type: str, *lines: str, label: str = "it") -> str:
    return "\n".join((f'resource "{type}" "{label}" {{', *lines, "}\n"))


SELECTOR = "selector: {matchLabels: {app: mail}}"
REMOTE = 'source = "git::https://example.org/things.git"'
