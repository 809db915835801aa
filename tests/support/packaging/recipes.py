"""The CI recipes in the manual, and checkouts to run them on."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from importlib.metadata import packages_distributions
from pathlib import Path
from typing import Any

import yaml

from tests.support.paths import ROOT

PAGES = ("docs/gate.md", "docs/reference/ci.md")
GATE, REFERENCE = ((ROOT / page).read_text(encoding="utf-8") for page in PAGES)
GUIDE = GATE.partition("\n## Set up CI\n")[2].partition("\n## ")[0] + REFERENCE
RECIPE = re.compile(r"<!-- recipe: ([^>]*?) -->\n```(?:sh|yaml|groovy)\n(.*?)```\n", re.DOTALL)
RECIPES: dict[str, str] = dict(RECIPE.findall(GUIDE))
RELEASED = {
    f"released {file.stem}": file.read_text(encoding="utf-8")
    for file in (ROOT / "tests/packaging/released_recipes").iterdir()
}
ACTION: dict[str, Any] = yaml.safe_load((ROOT / "action.yml").read_text(encoding="utf-8"))


class GitLabLoader(yaml.SafeLoader):
    """Reads `!reference [job, key]` as a tuple."""


GitLabLoader.add_constructor("!reference", lambda loader, node: tuple(loader.construct_sequence(node)))


def gitlab_job(text: str) -> dict[str, Any]:
    """Return the one job of a file for GitLab and its includes. Its script has the steps that it refers to."""
    jobs = yaml.load(text, GitLabLoader)
    included = {}
    includes = jobs.pop("include", [])
    for include in includes:  # the list grows by the nested ones
        included |= yaml.load((ROOT / (include.get("file") or include["local"])).read_text("utf-8"), GitLabLoader)
        includes += included.pop("include", [])
    assert not jobs or all(name.startswith(".") for name in included)  # it adds no job beside the file's own
    (job,) = (job for name, job in (included | jobs).items() if not name.startswith("."))
    script = []
    for step in job["script"]:
        if isinstance(step, tuple):
            name, key = step
            script += included[name][key]
        else:
            script.append(step)
    return job | {"script": script}


TEMPLATES = {file.name: file.read_text(encoding="utf-8") for file in (ROOT / "templates").iterdir()}

RISKY = """\
archlint: 1
system: {name: shop}
services:
  checkout:
    replicas: 2
    load: {peak: 1000/s}
    capacity: {concurrency: 10, service_time: 100ms}
"""
SAFE = RISKY.replace("replicas: 2", "replicas: 20")

BASH = ("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c")
SH = ("sh", "-e", "-c")

Result = subprocess.CompletedProcess[str]

MODULES = {*sys.stdlib_module_names, *packages_distributions(), "sitecustomize", "usercustomize", "setup", "uv"}
CONFIGURATIONS = {
    "pip.conf": "[global]\nno-index = true\nfind-links = .\n",
    "pip.ini": "[global]\nno-index = true\n",
    "uv.toml": 'required-version = "<0.1"\n',
    "pyproject.toml": '[tool.uv]\nrequired-version = "<0.1"\n',
    ".python-version": "2.7\n",
    ".venv/pyvenv.cfg": "home = .\n",
    "setup.cfg": "[install]\nprefix = here\n[easy_install]\nindex_url = here\n",
    "pyvenv.cfg": "home = .\ninclude-system-site-packages = true\n",
    "setup.pth": "import setup\n",
    "setup-1.0.dist-info/entry_points.txt": "[archlint.checks]\nsetup = setup\n",
    "setup.egg-info/entry_points.txt": "[archlint.checks]\nsetup = setup\n",
}
"""Files that would have pip, uv, Python or archlint import something of the checkout."""
REPORTS = ("archlint.sarif", "gl-code-quality-report.json", "archlint-junit.xml")


def checkout(folder: Path, manifest: str | None) -> Path:
    """A repository that would run code of its own, and have its own reports published."""
    folder.mkdir()
    subprocess.run(["git", "init", "--quiet", str(folder)], check=True)
    marks = folder.with_name("imported")
    marks.mkdir()
    for name in filter(str.isidentifier, MODULES):
        (folder / f"{name}.py").write_text(f"open({str(marks / name)!r}, 'w').close()\n", encoding="utf-8")
    for name in ("pip", "setuptools", "archlint", "archlint==0.1.*"):
        (folder / name).mkdir()
        for module in ("__init__", "__main__", "setup"):
            shutil.copy(folder / "pip.py", folder / name / f"{module}.py")
    for name, text in CONFIGURATIONS.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    for name in (".venv", "python"):  # uv looks for Python in both
        program = folder / name / "bin" / "python"
        program.parent.mkdir(parents=True)
        program.write_text(f"#!/bin/sh\ntouch '{marks / name}'\n", encoding="utf-8")
        program.chmod(0o755)
    for name in REPORTS:
        (folder / name).write_text("committed", encoding="utf-8")
    if manifest is not None:
        (folder / "archlint.yaml").write_text(manifest, encoding="utf-8")
    return folder
