"""A copied value that its file no longer sets is drift. A value that a person read by hand is not."""

import json
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

FILES = {
    "compose.yaml": """services:
  worker:
    build: .
    restart: always
    stop_grace_period: 45s
    environment:
      SMS_TIMEOUT: 7000
      DATABASE_URL: postgres://db/loans
    command: celery -A loans worker
    mem_limit: 1g
  db: {image: "postgres:16", restart: always}
""",
    "Dockerfile": 'FROM python:3.13-slim\nENV SMS_WAIT=7\nCOPY . .\nENTRYPOINT ["./start.sh"]\n',
    "start.sh": '#!/bin/sh\npython manage.py migrate\nexec "$@"\n',
    "requirements.txt": "celery==5.4.0\nrequests==2.32.3\n",
    "loans/tasks.py": """import requests
from celery import Celery

app = Celery("loans")
app.conf.task_time_limit = 40

@app.task
def remind(url):
    requests.post(url, timeout=LIMIT)
""",
}
LIVE = """archlint: 1
from: auto
system: {name: library}
externals: {sms: {}}
services:
  worker:%s
"""
IMPORTED = "  # from compose.yaml:2"


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in FILES.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(text)


@pytest.fixture
def removed(archlint):
    def find(manifest=None):
        if manifest is not None:
            Path("archlint.yaml").write_text(manifest)
        result = archlint("drift", "archlint.yaml", "--format", "json", "--against", "auto", ".")
        return [row["path"] for row in json.loads(result.out)["drift"] if row["kind"] == "only-in-manifest"]

    return find


def delete_line(file, text):
    lines = Path(file).read_text().splitlines(keepends=True)
    Path(file).write_text("".join(line for line in lines if text not in line))


@pytest.mark.parametrize("comment", ["", IMPORTED])
@pytest.mark.parametrize("target", ["sms", "db"])
@pytest.mark.parametrize(
    "place",
    [
        "loans/tasks.py:9",
        "loans/tasks.py:7-9",
        "loans/tasks.py:8, 5s + 2s",
        "loans/tasks.py:8 (code 1beb35)",
        "loans/unread.py:3",
        "Dockerfile:3",
        "compose.yaml:7",
        "compose.yaml:3-4",
    ],
)
def test_a_read_origin_in_an_unchanged_file_is_no_drift(removed, comment, target, place):
    call = f"\n    calls: [{{to: {target}, timeout: 7s, idempotency: none}}]"
    origins = f'\n    origins:\n      calls[{target}].timeout: "read {place}"'
    origins += f'\n      calls[{target}].idempotency: "read {place}"'
    assert removed(LIVE % (comment + call + origins)) == []


@pytest.mark.parametrize("comment", ["", IMPORTED])
@pytest.mark.parametrize(
    "call",
    [
        "{to: sms, timeout: 7s}  # from loans/tasks.py:9",
        "to: sms\n        timeout: 7s  # from loans/tasks.py:8",
        "to: db\n        timeout: 7s  # from loans/tasks.py:9",
        "to: db\n        idempotency: none  # from loans/tasks.py:8, no key",
        "to: db\n        timeout: 7s  # from unread.py:8",
        "to: sms\n        timeout: 7s  # from Dockerfile:2",
        "to: sms\n        timeout: 7s  # from compose.yaml:7",
    ],
)
def test_a_comment_written_by_hand_is_no_drift(removed, comment, call):
    assert removed(LIVE % f"{comment}\n    calls:\n      - {call}") == []


@pytest.mark.parametrize(
    ("file", "text", "field"),
    [
        ("compose.yaml", "mem_limit", "memory"),
        ("start.sh", "migrate", "deploy.migrations"),
        ("loans/tasks.py", "task_time_limit", "deploy.shutdown"),
    ],
)
def test_an_imported_value_that_was_removed_is_drift(archlint, removed, file, text, field):
    archlint("init")
    assert removed() == []
    delete_line(file, text)
    assert f"services.worker.{field}" in removed()


@pytest.mark.parametrize(
    "citation",
    ["  # from compose.yaml:5", "\n    origins: {deploy.drain: read compose.yaml:5}"],
    ids=["comment", "read"],
)
def test_a_number_that_left_a_deployment_file_is_drift(removed, citation):
    manifest = LIVE % f"\n    deploy:\n      drain: 45s{citation}"
    assert removed(manifest) == []
    delete_line("compose.yaml", "stop_grace_period")
    delete_line("loans/tasks.py", "task_time_limit")
    assert removed(manifest) == ["services.worker.deploy.drain"]
