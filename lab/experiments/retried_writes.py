"""Programs that retry a write on the real libraries, compared with the gate's decision on adding them."""

from __future__ import annotations

from typing import NamedTuple

from lab.experiment import Experiment, Measured, experiment
from lab.retries.gate import blocks_duplicates
from lab.retries.programs import Program, read_programs, run_program
from lab.servers import Servers, node_package_version, program_version, python_package_version


def requests_of(subject: Program) -> str:
    """Return the name under which a program's requests are recorded. Its writes are under its ID."""
    return f"{subject.id} requests"


class RetriedWrites(NamedTuple):
    """A group of programs, with the packages and servers whose versions are recorded."""

    name: str
    setup: str
    programs: tuple[Program, ...]
    python_packages: tuple[str, ...] = ()
    node_packages: tuple[str, ...] = ()
    commands: tuple[str, ...] = ()

    def measure(self, servers: Servers) -> Measured:
        servers.versions |= {f"{name} {python_package_version(name)}" for name in self.python_packages}
        servers.versions |= {f"{name} {node_package_version(name)}" for name in self.node_packages}
        servers.versions |= {f"{name} {program_version(name, '--version')}" for name in self.commands}
        measured = {}
        for subject in self.programs:
            ledger = run_program(subject)
            measured[subject.id] = ledger.writes
            measured[requests_of(subject)] = ledger.requests
        return measured

    def as_experiment(self) -> Experiment:
        return experiment(self.name, self.setup, self.measure, *map(blocks_duplicates, self.programs))


RETRIES = (
    RetriedWrites(
        "50",
        "Python without a job queue",
        read_programs("python"),
        python_packages=("boto3", "braintree", "requests", "stripe", "tenacity", "urllib3"),
    ),
    RetriedWrites(
        "51", "Celery", read_programs("celery"), python_packages=("celery", "stripe"), commands=("redis-server",)
    ),
    RetriedWrites(
        "52", "Node", read_programs("node"), node_packages=("bullmq", "stripe"), commands=("node", "redis-server")
    ),
)
