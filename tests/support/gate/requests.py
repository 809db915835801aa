"""Runs an audit or the gate from the fields of a request, without the command line."""

from msgspec.structs import replace

from archlint.engine import session
from archlint.engine.findings.results import Report
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request, Side
from archlint.files.revision import revision_of
from archlint.gate.request import GateRequest
from archlint.gate.run import run_gate


def report_for(*, registry: Registry | None = None, new_since: str | None = None, **fields) -> Report:
    request = Request(**fields)
    if new_since is None:
        return session.run(request, registry)
    revision = revision_of(new_since, request.places)
    configurations = request.configurations.at(revision) if request.configurations else None
    return run_gate(GateRequest(replace(request, side=Side(revision), configurations=configurations)), registry)
