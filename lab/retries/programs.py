"""The programs of `programs.yaml`, and how each one runs on the real libraries."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import yaml

from lab.retries.mock import Ledger, serving
from lab.servers import HOST, NODE_MODULES, Servers, free_port, program, running, wait_until

FOLDER = Path(__file__).parent
_CELERY_WORKER = ("celery", "--app", "tasks", "worker", "--concurrency", "1", "--without-mingle")


class Program(NamedTuple):
    """`programs.yaml` describes the fields."""

    id: str
    what: str
    files: Mapping[str, str]
    rate_limited: str | None = None
    behind_gateway: bool = False
    review_only: bool = False


def read_programs(group: str) -> tuple[Program, ...]:
    programs = []
    for row in yaml.safe_load((FOLDER / "programs.yaml").read_text("utf-8"))[group]:
        files = {name: "\n".join(parts) for name, parts in row.pop("files").items()}
        programs.append(Program(files=files, **row))
    return tuple(programs)


def write_files(folder: Path, files: Mapping[str, str]) -> None:
    for name, text in files.items():
        (folder / name).write_text(text, "utf-8")


def run_program(subject: Program) -> Ledger:
    """Run a program for one order until its retries end, and return what the mock received."""
    ledger = Ledger(subject.rate_limited, behind_gateway=subject.behind_gateway)
    with serving(ledger) as mock_port, running() as servers:
        write_files(servers.folder, subject.files)
        redis_port = free_port()
        if subject.files.keys() & {"tasks.py", "worker.js"}:
            servers.redis("--bind", HOST, "--port", str(redis_port))
        isolated = _isolated(servers, mock_port, redis_port)
        if "tasks.py" in subject.files:
            servers.start([*isolated, sys.executable, "-m", *_CELERY_WORKER])
        client = servers.start([*isolated, *_client_command(subject)]).process
        wait_until(lambda: client.poll() is not None, f"the program '{subject.id}'")
        # A broken program would otherwise count as one that doesn't duplicate.
        if not ledger.writes or bool(client.returncode) != ledger.last_request_failed:
            raise servers.failure(f"the program '{subject.id}' is broken")
    return ledger


def _isolated(servers: Servers, mock_port: int, redis_port: int) -> list[str]:
    """Return a command prefix that hides the user's credentials, proxies and settings from a program."""
    variables = {
        "HOME": servers.folder,
        "NODE_PATH": NODE_MODULES,
        "MOCK_PORT": mock_port,
        "MOCK_URL": f"http://{HOST}:{mock_port}",
        "REDIS_PORT": redis_port,
        "REDIS_URL": f"redis://{HOST}:{redis_port}",
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    return [program("env"), "-i", *(f"{name}={value}" for name, value in variables.items())]


def _client_command(subject: Program) -> list[str]:
    if "billing.js" in subject.files:
        return [program("node"), str(FOLDER / "collect.js")]
    if "tasks.py" in subject.files:
        return [sys.executable, "-c", "import tasks; tasks.collect.delay('order-1').get()"]
    return [sys.executable, "-c", "import billing; billing.collect('order-1')"]
