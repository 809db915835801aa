"""`check --fix` removes copied values from a live manifest, and keeps those that a person read from the code."""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

FILES = {
    "compose.yaml": "services:\n  web: {build: ., restart: always, command: gunicorn app}\n",
    "Dockerfile": "FROM python:3.13-slim\nCOPY . .\n",
    "requirements.txt": "gunicorn==23.0.0\n",
    "gunicorn.conf.py": "workers = 3\n",
    "app.py": "TIMEOUT = 30\nWORKERS = 3\n",
}
FINGERPRINT = re.compile(r" \((?:code|in) \w+\)")
MANIFEST = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nservices:\n  web:\n    tier: critical\n    %s\n"


@pytest.mark.parametrize(
    ("value", "is_kept"),
    [
        ("timeout: 30s\n    origins: {timeout: read app.py:1}", True),
        ("timeout: 30s\n    origins: {timeout: read gunicorn.conf.py:1-2}", True),
        ("timeout: 30s\n    origins: {timeout: read app.py:1 (code 1beb35)}", True),
        ("timeout: 30s  # from app.py:1", True),
        ("processes: 3\n    origins: {processes: read app.py:2}", True),
        ("processes: 3  # from app.py:2, 2 + 1", True),
        ("timeout: 30s\n    origins: {timeout: default of gunicorn}", False),
        ("processes: 3\n    origins: {processes: read gunicorn.conf.py:1}", False),
        ("processes: 3  # from gunicorn.conf.py:1", False),
    ],
)
def test_only_what_the_importer_reads_too_is_removed(archlint, tmp_path, monkeypatch, value, is_kept):
    monkeypatch.chdir(tmp_path)
    for name, text in (FILES | {"archlint.yaml": MANIFEST % value}).items():
        Path(name).write_text(text)
    archlint("check", "--fix")
    without_value = MANIFEST.replace("    %s\n", "")
    fixed = FINGERPRINT.sub("", Path("archlint.yaml").read_text())
    assert fixed == FINGERPRINT.sub("", MANIFEST % value if is_kept else without_value)
