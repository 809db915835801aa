"""Reads the result of an experiment from a journal of Chaos Toolkit. `load_results` reads summaries of k6."""

from __future__ import annotations

import datetime
import json
from collections.abc import Sequence
from typing import Any, NoReturn

from msgspec import Struct

from archlint.files.errors import UsageError
from archlint.queries.experiments.chaos_toolkit import find_weakening
from archlint.queries.obligations.answer import ObligationRow

RERUN_ADVICE = "regenerate the experiments in a new folder with --write DIR and rerun from there"


class ExperimentResult(Struct, frozen=True):
    """What an experiment has shown of one field, `services.web.calls[db].fallback.proven`, on a day.

    `fingerprint` is that of the claims that were tested, `rate` what a load test has held, per second.
    """

    path: str
    date: datetime.date
    works: bool
    fingerprint: str = ""
    rate: float | None = None


class ExperimentRun:
    """A Chaos Toolkit journal or k6 summary. `metadata` is what archlint embedded in the experiment."""

    def __init__(self, text: str, name: str) -> None:
        """Parse the file. Raises UsageError for any other kind of file."""
        try:
            self.data = as_dict(json.loads(text))
        except ValueError, RecursionError:
            self.data = {}
        self.name = name
        self.is_journal = "experiment" in self.data
        if not self.is_journal and not as_dict(self.data.get("metrics")):
            raise UsageError(f"{name} is not a Chaos Toolkit journal or a k6 summary")
        extensions = as_dicts(as_dict(self.data.get("experiment")).get("extensions"))
        extension = next((part for part in extensions if part.get("name") == "archlint"), self.data.get("archlint"))
        self.metadata = as_dict(extension)
        if self.is_journal and not self.metadata:
            raise UsageError(f"{name} is from an experiment that archlint didn't generate; set `proven` by hand")
        self.proves = as_dicts(self.metadata.get("proves"))
        if self.metadata and not (self.proves and all("file" in part and "path" in part for part in self.proves)):
            raise UsageError(f"{name} doesn't say which claim it tests")

    @property
    def manifest(self) -> str | None:
        """Return the file of the manifest that was tested, or None for a script that archlint did not write."""
        return str(self.proves[0]["file"]) if self.proves else None

    def date(self, ended: Any, today: datetime.date) -> datetime.date:
        """Return the date on which the run ended. Raises UsageError if it is missing or in the future."""
        try:
            date = datetime.datetime.fromisoformat(str(ended)).date()
        except ValueError as error:
            raise UsageError(f"{self.name} has no valid end time") from error
        # A future date would hide all results until then. Tomorrow is allowed, for other time zones.
        if (date - today).days > 1:
            self.reject(f"it ended on {date}, but today is {today}; check the clock of the machine that ran it")
        return date

    def reject(self, why: str) -> NoReturn:
        """Raise a UsageError that says why the run shows nothing."""
        raise UsageError(f"{self.name} is inconclusive: {why}")

    def reject_other_claims(self, rows: Sequence[ObligationRow]) -> None:
        """Raise UsageError unless the experiment was written for the claims in `rows`."""
        if not rows or self.metadata.get("fingerprint") not in (None, rows[0].obligation.fingerprint):
            raise UsageError(f"{self.name} tested a claim that has since changed in the manifest; {RERUN_ADVICE}")


def results_of_journal(
    run: ExperimentRun, rows: Sequence[ObligationRow], today: datetime.date
) -> list[ExperimentResult]:
    """Return what a Chaos Toolkit journal proves or disproves of the claims in `rows`.

    Raises UsageError for a run that shows nothing, or that tested other claims.
    """
    works = _has_passed(run)
    date = run.date(run.data.get("end"), today)
    paths = [str(part["path"]) for part in run.proves]
    if "fingerprint" not in run.metadata:
        if works:
            run.reject(f"the experiment came from an older archlint and was less strict than its claim; {RERUN_ADVICE}")
        return [ExperimentResult(path, date, works=False) for path in paths]
    tested = [
        row for row in rows if row.obligation.experiment == run.metadata.get("experiment") and row.obligation.limits
    ]
    run.reject_other_claims(tested)
    if works and (weakening := find_weakening(as_dicts(run.data["experiment"].get("method")), tested)):
        run.reject(f"{weakening}; {RERUN_ADVICE}")
    return [ExperimentResult(row.path, date, works, row.obligation.fingerprint) for row in tested if row.path in paths]


def _has_passed(run: ExperimentRun) -> bool:
    """Return whether the experiment passed. Raises UsageError if the run shows nothing."""
    # `completed` is not enough: Chaos Toolkit reports it after a dry run too, and when no command worked.
    journal = run.data
    experiment = as_dict(journal["experiment"])
    states = as_dict(journal.get("steady_states"))
    if experiment.get("dry") not in (None, False, "no-dry"):
        run.reject("it was a dry run")
    if as_dict(states.get("before")).get("steady_state_met") is False:
        run.reject("requests failed before the experiment began")

    steps = as_dicts(journal.get("run"))
    for step in steps:
        status = as_dict(step.get("output")).get("status", 0)
        status_if_limits_missed = as_dict(run.metadata.get("abort")).get("status")
        if status == status_if_limits_missed:
            return False
        # The status is a command's exit code, or an HTTP status from Toxiproxy.
        if step.get("status") == "failed" or status not in (0, 200, 201, 204):
            run.reject("a step that injects or observes the failure didn't succeed; see `run` in the journal")

    during = as_dicts(states.get("during"))
    if journal.get("deviated") is True or any(state.get("steady_state_met") is False for state in during):
        return False
    if journal.get("status") != "completed":
        run.reject(f"the experiment ended as `{journal.get('status')}`; run it again")
    if len(steps) < len(as_dicts(experiment.get("method"))):
        run.reject("some steps didn't run; run the experiment again")
    return True


def as_dict(value: Any) -> dict[str, Any]:
    """Return the value if it is a dict, else an empty dict."""
    return value if isinstance(value, dict) else {}


def as_dicts(value: Any) -> list[dict[str, Any]]:
    """Return the dicts in a list, or an empty list for any other value."""
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []
