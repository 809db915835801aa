"""Writes fixtures/shapes/accepted.tsv: which mistakes in the sample files the real programs accept.

    python -m tools.shape_trials http://127.0.0.1:8001

It needs `kustomize` and `docker-compose`, and the address of `kubectl proxy` for a scratch API server. Objects are only
sent as dry runs. A test checks that archlint reports none of the accepted mistakes.
"""

from __future__ import annotations

import copy
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import yaml

FOLDER = Path(__file__).parents[1] / "fixtures" / "shapes"
SAMPLES = ("kubernetes.yaml", "compose.yaml", "kustomization.yaml")
DELETED = "deleted"
MISTAKES: dict[str, object] = {
    DELETED: None, "null": None, "text": "text", "number": 7, "flag": True, "list": ["text"], "mapping": {},
}  # fmt: skip
_COMMANDS = {"compose.yaml": ("docker-compose", "config", "--quiet"), "kustomization.yaml": ("kustomize", "build")}
_CLUSTER_WIDE = ("PersistentVolume", "StorageClass", "CSIDriver", "ValidatingWebhookConfiguration")

Steps = tuple[str | int, ...]


def places_in(value: object, steps: Steps = ()) -> Iterator[Steps]:
    """Yield the path of each value below this one."""
    children: Any = value.items() if isinstance(value, dict) else ()
    for key, child in enumerate(value) if isinstance(value, list) else children:
        yield (*steps, key)
        yield from places_in(child, (*steps, key))


def with_mistake(document: dict[str, Any], steps: Steps, mistake: str) -> dict[str, Any]:
    changed = copy.deepcopy(document)
    holder: Any = changed
    for step in steps[:-1]:
        holder = holder[step]
    if mistake == DELETED:
        del holder[steps[-1]]
    else:
        holder[steps[-1]] = MISTAKES[mistake]
    return changed


def trials() -> Iterator[tuple[str, str, dict[str, Any], Steps]]:
    """Yield the file, label, document and path of each value in the samples."""
    for name in SAMPLES:
        for document in yaml.safe_load_all((FOLDER / name).read_text("utf-8")):
            for steps in places_in(document):
                yield name, ".".join(map(str, (document.get("kind", "compose"), *steps))), document, steps


def _server_accepts(server: str, original: dict[str, Any], document: dict[str, Any]) -> bool:
    version = original["apiVersion"]
    kind = original["kind"]
    plural = kind.lower().replace("policy", "policie") + ("es" if kind.endswith("s") else "s")
    scope = "" if kind in _CLUSTER_WIDE else "namespaces/default/"
    url = f"{server}/{'apis' if '/' in version else 'api'}/{version}/{scope}{plural}?dryRun=All"
    try:
        urlopen(Request(url, json.dumps(document).encode(), {"Content-Type": "application/json"})).close()
    except HTTPError as error:
        if error.code not in (400, 422):
            raise
        return False
    return True


def _program_accepts(name: str, document: dict[str, Any]) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(FOLDER / "kubernetes.yaml", folder)
        Path(folder, name).write_text(yaml.safe_dump(document), "utf-8")
        return subprocess.run(_COMMANDS[name], cwd=folder, capture_output=True, check=False).returncode == 0


def main(server: str) -> None:
    rows = ["# The mistakes that the real programs accept. Made by tools/shape_trials.py: do not edit.\n"]
    for name, label, document, steps in trials():
        accepted = []
        for mistake in MISTAKES:
            changed = with_mistake(document, steps, mistake)
            if _program_accepts(name, changed) if name in _COMMANDS else _server_accepts(server, document, changed):
                accepted.append(mistake)
        rows.append(f"{label}\t{' '.join(accepted) or '-'}\n")
    (FOLDER / "accepted.tsv").write_text("".join(rows), "utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
