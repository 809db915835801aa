"""Creates virtual environments for tests of an installed archlint."""

import os
import subprocess
import sys
import sysconfig
from pathlib import Path


def create_environment(folder: Path, *requirements: str | Path, bytecode: bool = False) -> Path:
    """Create an environment that holds only the requirements and their dependencies, and return its Python."""
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder], check=True)
    python = Path(sysconfig.get_path("scripts", "venv", {"base": str(folder)})) / "python"

    uv = [sys.executable, "-m", "uv", "pip", "install", "--quiet", "--system-certs", "--link-mode=copy"]
    for constraints in os.environ.get("PIP_CONSTRAINT", "").split():
        uv += ["--constraint", constraints, "--build-constraint", constraints]
    if bytecode:
        uv.append("--compile-bytecode")
    if subprocess.run([*uv, "--python", python, *requirements]).returncode != 0:
        # uv doesn't read pip's configuration, so it may not know the only reachable index.
        pip = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", "--python", python]
        subprocess.run([*pip, "install", *requirements], check=True)
    return python
