"""The files of `archlint obligations --write DIR`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.survived_zones import survived_zones
from archlint.queries.experiments.chaos_toolkit import experiment, is_runnable
from archlint.queries.experiments.k6 import script
from archlint.queries.obligations.answer import ObligationRow, group_by_experiment
from archlint.queries.obligations.model import Obligation, State
from archlint.system.elements import Flow


def files(rows: list[ObligationRow], analyses: Analyses) -> Mapping[str, str]:
    """Return the texts by file name: each experiment that a tool can run, and a README.md that lists all."""
    groups = group_by_experiment(rows)
    texts: dict[str, str] = {}
    guide = list(_HEAD)
    for group in groups:
        claim = group[0].obligation
        measured = [row for row in group if row.obligation.limits]
        if measured and all(is_runnable(row.obligation) for row in measured):
            name = _unused_name(_file_stem(claim, analyses), "json", texts)
            texts[name] = json.dumps(experiment(measured), indent=2, ensure_ascii=False) + "\n"
            guide += _readme_entry(
                measured, f"`chaos run --journal-path {name.removesuffix('.json')}.journal.json {name}`"
            )
            by_hand = [row for row in group if not row.obligation.limits]
        elif claim.trial.name == "load":
            name = _unused_name(_slug(claim.experiment), "js", texts)
            texts[name] = script(claim.at.system, group, name, analyses)
            guide += _readme_entry(group, f"`k6 run -e TARGET=https://staging.example.com {name}`")
            by_hand = []
        else:
            by_hand = group
        if by_hand:
            paths = ", ".join(dict.fromkeys(_escape_markdown(row.path) for row in by_hand))
            guide += _readme_entry(by_hand, f"manually, then record the date in {paths}")
    return {"README.md": "\n".join(guide) + "\n", **texts}


def _file_stem(claim: Obligation, analyses: Analyses) -> str:
    """Return the name of an experiment's file, without its ending."""
    # The file of a flow's first zone has no zone in its name, because pipelines know it by that name.
    if claim.trial.name == "zone-loss" and isinstance(claim.at, Flow):
        first = survived_zones(claim.at, analyses.single_failures, "zone")[0]
        return _slug(claim.experiment.removesuffix(f"-{first}"))
    return _slug(claim.experiment)


_HEAD = (
    "# Claims to test",
    "",
    "The most important claims come first. Read each experiment before you run it. Experiments target staging unless",
    "the manifest says otherwise.",
    "",
    "- Chaos Toolkit needs kubectl and curl. Set KUBE_CONTEXT, NAMESPACE, TOXIPROXY_URL and, for a failover,",
    "  PRIMARY_POD. Set HEALTH_URL to a user-facing endpoint that depends on the component under test.",
    "- The experiments don't detect lost writes, so count those yourself.",
    "- A zone-loss experiment only stops pods. If a managed datastore has its primary in that zone, fail it over",
    "  manually at the same time.",
    "- For k6, set TARGET and put your real requests in FLOWS at the top of the script.",
    "",
    "To record a result, run `archlint obligations --record FILE` on the Chaos Toolkit journal or k6 summary.",
)


def _readme_entry(group: list[ObligationRow], run: str) -> Iterator[str]:
    """Yield the README lines of an experiment: its claims, state, method, pass condition and command."""
    claim = group[0].obligation
    yield from ("", f"## {_escape_markdown(claim.claim)}", "")
    for row in group[1:]:
        yield f"- Also tests: {_escape_markdown(row.obligation.claim)}"
    state = "never tested" if group[0].state is State.NEVER else f"{group[0].state.value} ({claim.evidence.last})"
    yield f"- Status: {state}. Effort: about {claim.trial.hours}h. Repeat every {claim.trial.days} days."
    yield f"- Test: {_escape_outside_code(claim.method)}"
    yield f"- Passes if: {_escape_markdown(claim.passes)}"
    yield f"- Run: {run}"


def _unused_name(stem: str, ending: str, taken: Mapping[str, str]) -> str:
    """Return a file name that is not taken, numbered if needed: two systems may share a component name."""
    name = f"{stem}.{ending}"
    number = 1
    while name in taken:
        number += 1
        name = f"{stem}-{number}.{ending}"
    return name


def _slug(name: str) -> str:
    """Return the name in a form that is safe as a file name on every system."""
    return re.sub(r"[^A-Za-z0-9_-]+", "-", name).strip("-").lower()


def _escape_outside_code(text: str) -> str:
    """Escape the text, except that a command in backticks at its end stays code, so that it can be copied."""
    prose, *command = re.split(r" (?=`[^`]+`$)", " ".join(text.split()))
    return " ".join((_escape_markdown(prose), *command))


def _escape_markdown(text: str) -> str:
    """Return the text on one line, with Markdown syntax escaped."""
    return re.sub(r"([\\`*_\[\]<>#])", r"\\\1", " ".join(text.split()))
