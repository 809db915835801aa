"""The sample metrics in docs/monitoring.md, up to the first bottleneck; and the weekly job on the result."""

import os
import re
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.tutorial import MONITORING, ROOT, assert_output_is_shown, script

pytestmark = pytest.mark.tier("ci")


def weekly_job():
    """Its last step, with stand-ins for the host and for the time."""
    page = (ROOT / "docs/reference/ci.md").read_text()
    recipe = re.search(r"recipe: weekly -->\n```yaml\n(.*?)```", page, re.DOTALL)[1]
    return f"""
git init --quiet --bare ../origin && git remote add origin ../origin
git add --all && git commit --quiet --message one
gh() {{ echo "gh $*"; }}
archlint() {{ command archlint "$@" --window 6m --until $UNTIL; }}
job() {{ (set -e\n{yaml.safe_load(recipe)["jobs"]["measure"]["steps"][-1]["run"]}); }}
PROMETHEUS=http://127.0.0.1:9090 GITHUB_RUN_ID=1 UNTIL=1798251810
job; echo "the same time: $?, $(git branch --remotes | wc -l) pushed"
UNTIL=1798251990
job; echo "after the peak: $?, $(git branch --remotes | wc -l) pushed"
"""


def test_from_a_repository_to_a_first_wall(program, tmp_path):
    folders = [Path(path).parent for path in (sys.executable, *map(program, ("prometheus", "promtool", "curl")))]
    (tmp_path / "archlint").symlink_to(ROOT)
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    (tmp_path / "shop").mkdir()
    steps = "cd shop && git init --quiet\n" + "".join(script(MONITORING))
    steps = "trap 'kill $! 2>/dev/null' EXIT\n" + steps.replace("kill $!", "true") + weekly_job()
    environment = {
        "ARCHLINT_TODAY": os.environ["ARCHLINT_TODAY"],
        "HERE": str(tmp_path),
        "HOME": str(tmp_path),
        "PATH": os.pathsep.join([*map(str, folders), os.defpath]),
    }
    environment |= {f"GIT_{role}_{what}": "reader" for role in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
    result = subprocess.run(
        ["bash", "-c", steps.replace(":9090", f":{port}")], cwd=tmp_path, env=environment, timeout=300,
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
    )  # fmt: skip
    assert "the same time: 0, 0 pushed" in result.stdout, result.stdout[-4000:]
    assert re.search(r"gh pr create.*\nafter the peak: 0, 1 pushed", result.stdout), result.stdout[-4000:]
    assert_output_is_shown(MONITORING, tmp_path)
