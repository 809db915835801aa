"""What archlint says of a manifest, read from the JSON of its commands, and how each statement is judged."""

from __future__ import annotations

import contextlib
import io
import json
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from archlint.cli.main import main
from archlint.manifest.units import parse_rate
from archlint.plugin import show
from lab.servers import LabError
from lab.verdicts import Range, Verdict, of_caution, of_figure, of_share, of_warning

TODAY = "2026-12-26"
DATABASE_PATH = "datastores.db."
THEN = " > "
"""Separates the instructions in a value of `FixThenFailover`."""
COMPARE = "find the most up-to-date standby"
_FAILOVER_COMMANDS = ("compare", "promote")


class Prediction(NamedTuple):
    text: str
    judge: Callable[[float], Verdict]


class Claim(NamedTuple):
    """`name` is that of the measured figure. `unit` is as in `archlint.plugin.show`."""

    name: str
    unit: str
    predict: Callable[[Path], Prediction]


def shown(value: float, unit: str) -> str:
    return show(float(f"{value:.3g}"), unit)


def read_report(command: str, manifest: Path) -> Any:
    """Run an archlint command, and return its JSON."""
    written = io.BytesIO()
    with contextlib.redirect_stdout(io.TextIOWrapper(written, "utf-8", write_through=True)):
        code = main([*command.split(), "--format", "json", "--today", TODAY, str(manifest)])
        text = written.getvalue()
    answer = json.loads(text) if code in (0, 1) and text else None
    if answer is None or any(finding["code"].startswith("MAN00") for finding in answer.get("findings", ())):
        raise LabError(f"`archlint {command}` does not read {manifest.name}")
    return answer


@cache
def _ask(manifest: Path, command: str) -> Any:
    return read_report(command, manifest)


def _findings(manifest: Path, codes: str, options: str) -> list[Any]:
    found = _ask(manifest, f"check --select {codes} {options}")["findings"]
    return [finding for finding in found if finding["severity"] != "info"]


def _evidence(manifest: Path, codes: str, options: str = "") -> dict[str, float]:
    return {row["name"]: row["value"] for found in _findings(manifest, codes, options) for row in found["evidence"]}


def _figure(value: float | None, unit: str, *, more_is_worse: bool = True) -> Prediction:
    text = "nothing" if value is None else shown(value, unit)
    return Prediction(text, lambda measured: of_figure(value, measured, more_is_worse=more_is_worse))


def _share(good: Range) -> Prediction:
    text = " to ".join(dict.fromkeys(shown(end, "fraction") for end in good))
    return Prediction(text, lambda measured: of_share(good, measured))


def wall(peak: float) -> Claim:
    """The rate at which `headroom` has the first resource full; `peak` is that of the manifest."""

    def predict(manifest: Path) -> Prediction:
        walls = [found["at"] * peak for found in _ask(manifest, "headroom")["walls"]]
        return _figure(min(walls, default=None), "/s", more_is_worse=False)

    return Claim("served", "/s", predict)


def printed(*arguments: str) -> str:
    """The notes of a command that must succeed."""
    notes = io.TextIOWrapper(io.BytesIO(), "utf-8")
    with contextlib.redirect_stdout(io.TextIOWrapper(io.BytesIO(), "utf-8")), contextlib.redirect_stderr(notes):
        code = main(list(arguments))
    notes.seek(0)
    if code:
        raise LabError(f"`archlint {arguments[0]}` fails: {notes.read()}")
    return notes.read()


def imported_wall(manifest: Path, url: str) -> float:
    """The rate of the first wall, after the last minute of a Prometheus was imported into the manifest."""
    printed("import", "prometheus", url, "--window", "1m", "--into", str(manifest), "--write")
    peak = parse_rate(yaml.safe_load(manifest.read_text())["flows"]["work"]["peak"])
    return float(min(found["at"] for found in _ask(manifest, "headroom")["walls"]) * peak)


def within(name: str, tolerance: float) -> Claim:
    """Of a prediction that needs the servers: `name` is its ratio to the measured rate."""

    def judge(ratio: float) -> Verdict:
        if abs(ratio - 1) <= tolerance:
            return Verdict.RIGHT
        return Verdict.FALSE_ALL_CLEAR if ratio > 1 else Verdict.WRONG

    return Claim(name, "fraction", lambda _: Prediction(f"within {shown(tolerance, 'fraction')}", judge))


def at_least(name: str, share: float) -> Claim:
    text = f"at least {shown(share, 'fraction')}"
    prediction = Prediction(text, lambda found: Verdict.RIGHT if found >= share else Verdict.WRONG)
    return Claim(name, "fraction", lambda _: prediction)


def none_of(name: str) -> Claim:
    """A count of what users would not notice."""
    prediction = Prediction("0", lambda count: Verdict.FALSE_ALL_CLEAR if count else Verdict.RIGHT)
    return Claim(name, "", lambda _: prediction)


def survives(loss: str, flow: str = "work") -> Claim:
    """The good answers of a flow, by `impact`. A flow that is at risk or not known may have any share."""

    def predict(manifest: Path) -> Prediction:
        found = next(row for row in _ask(manifest, f"impact {loss}")["flows"] if row["flow"] == flow)
        most = 1.0 if found["state"] in ("at risk", "not known") else found["at_most"]
        return _share(Range(1 - most, 1 - found["failing"]))

    return Claim("ok" if flow == "work" else f"{flow} ok", "fraction", predict)


def availability() -> Claim:
    return Claim("ok", "fraction", lambda manifest: _share(Range(*_ask(manifest, "slo")["flows"][0]["expected"])))


def warns(codes: str, name: str = "ok", options: str = "") -> Claim:
    """A warning or an error of these checks means that requests fail, and none that they do not."""

    def predict(manifest: Path) -> Prediction:
        found = sorted({finding["code"] for finding in _findings(manifest, codes, options)})
        text = f"warns ({', '.join(found)})" if found else "no warning"
        return Prediction(text, lambda measured: of_warning(bool(found), measured))

    return Claim(name, "fraction", predict)


def figure(name: str, unit: str, codes: str, evidence: str, options: str = "") -> Claim:
    """A figure in the evidence of a warning or an error; more is worse."""
    return Claim(name, unit, lambda manifest: _figure(_evidence(manifest, codes, options).get(evidence), unit))


def p99(service_time: float) -> Claim:
    """The wait that LAW130 or LAW131 reports, and the mean time of the work."""

    def predict(manifest: Path) -> Prediction:
        found = _evidence(manifest, "LAW130,LAW131")
        wait = found.get("wait with one queue per replica", found.get("p99 wait"))
        return _figure(None if wait is None else wait + service_time, "s")

    return Claim("p99", "s", predict)


Values = Mapping[str, str]
"""A fix's values by field, such as `nodes` or `settings.w`; or a runbook step's `command`."""


class PrintedAdvice(NamedTuple):
    text: str
    values: Values


class Advice(NamedTuple):
    """Identifies a fix by its check and the path of one field that it edits. Without a path, it is the first."""

    code: str
    path: str | None = None

    def _finding_and_fix(self, manifest: Path) -> tuple[Any, Any]:
        for finding in _findings(manifest, self.code, ""):
            for fix in finding["fixes"]:
                if self.path is None or any(edit["path"] == self.path for edit in fix["edits"]):
                    return finding, fix
        raise LabError(f"{self.code} doesn't advise editing {self.path} in {manifest.name}")

    def precautions(self, manifest: Path) -> list[dict[str, str]]:
        """Return the precautions that archlint prints with this fix."""
        finding, fix = self._finding_and_fix(manifest)
        return [found for found in fix["precautions"] if found["text"] in finding["remedy"]]

    def read(self, manifest: Path) -> PrintedAdvice:
        _, fix = self._finding_and_fix(manifest)
        values = {edit["path"].removeprefix(DATABASE_PATH): edit["value"] for edit in fix["edits"]}
        return PrintedAdvice(fix["text"], values)


class RunbookStep(NamedTuple):
    """Identifies a step on the runbook page of `db`. Its text includes the first steps that follow it."""

    kind: str

    def read(self, manifest: Path, options: str = "") -> PrintedAdvice:
        [page] = _ask(manifest, f"runbook --of db {options}")["pages"]
        for index, step in enumerate(page["steps"]):
            if step["kind"] == self.kind and step["command"]:
                later = [later for later in page["steps"][index + 1 :] if later["is_first"]]
                return PrintedAdvice(_text_of([step, *later]), {"command": step["command"]})
        raise LabError(f"the runbook of {manifest.name} has no {self.kind} command")


def _text_of(steps: Sequence[Any]) -> str:
    return " ".join(f"{step['do']}. {step['target']}. {step['afterwards']}." for step in steps)


def _overrides(values: Values) -> str:
    return " ".join(f"--set {DATABASE_PATH}{field}={value}" for field, value in values.items())


class FixThenStep(NamedTuple):
    """Identifies a fix, and a step in the runbook that archlint writes once the manifest has the fix's values."""

    fix: Advice
    step: RunbookStep

    def read(self, manifest: Path) -> PrintedAdvice:
        fix = self.fix.read(manifest)
        step = self.step.read(manifest, _overrides(fix.values))
        return PrintedAdvice(f"{fix.text} {step.text}", {**fix.values, **step.values})


class FixThenFailover(NamedTuple):
    """Identifies a fix, and the first steps of the runbook that archlint writes once the manifest has its values.

    `phrases` are the instructions that the lab can carry out. The values `fix` and `failover` list those that are
    printed, in their printed order. `compare` and `promote` are the runbook's commands.
    """

    fix: Advice
    phrases: tuple[str, ...]

    def read(self, manifest: Path) -> PrintedAdvice:
        fix = self.fix.read(manifest)
        precautions = " ".join(precaution["text"] for precaution in self.fix.precautions(manifest))
        [page] = _ask(manifest, f"runbook --of db {_overrides(fix.values)}")["pages"]
        steps = [step for step in page["steps"] if step["is_first"]]
        runbook = _text_of(steps)
        commands = [step["command"] for step in steps if COMPARE in step["do"] or step["kind"] == "failover"]
        if len(commands) != len(_FAILOVER_COMMANDS) or not all(commands):
            raise LabError(f"the runbook of {manifest.name} lacks a command to compare or to promote the standbys")
        instructions = {"fix": self._printed_in(precautions), "failover": self._printed_in(runbook)}
        values = {**fix.values, **instructions, **dict(zip(_FAILOVER_COMMANDS, commands, strict=True))}
        return PrintedAdvice(f"{fix.text} {runbook}", values)

    def _printed_in(self, text: str) -> str:
        plain = text.replace("`", "")
        return THEN.join(sorted((phrase for phrase in self.phrases if phrase in plain), key=plain.index))


AnyAdvice = Advice | RunbookStep | FixThenStep | FixThenFailover


class UnsafeState(NamedTuple):
    """The check that must report a state, and the `FIELD=VALUE` overrides of `db` that describe it.

    The message must contain `cause`, because the same check may also report other problems.
    """

    code: str
    cause: str
    overrides: tuple[str, ...] = ()

    def is_reported(self, manifest: Path) -> bool:
        options = " ".join(f"--set {DATABASE_PATH}{override}" for override in self.overrides)
        return any(self.cause in finding["message"] for finding in _findings(manifest, self.code, options))


def reports(name: str, state: UnsafeState | None, tolerated: int) -> Claim:
    """Claim that the measurement `name` shows damage, and that archlint warns if a manifest describes that state."""

    def predict(manifest: Path) -> Prediction:
        if state is None:
            return Prediction("not visible in a manifest", lambda damage: of_caution(True, damage - tolerated))
        is_reported = state.is_reported(manifest)
        text = f"warns ({state.code})" if is_reported else "no warning"
        return Prediction(text, lambda damage: of_caution(is_reported, damage - tolerated))

    return Claim(name, "", predict)


def advises(name: str, advice: AnyAdvice, applied: Values | None, steps: Sequence[str], tolerated: int) -> Claim:
    """Claim that archlint still advises the applied values and these steps, and that `name` shows no damage."""

    def predict(manifest: Path) -> Prediction:
        text, values = advice.read(manifest)
        listed = ", ".join(f"`{field}: {value}`" for field, value in values.items())
        if applied is not None and applied != values:
            return Prediction(f"now advises {listed}, so record it again", lambda _: Verdict.WRONG)
        prediction = _names_steps(text, steps, tolerated)
        parts = [f"advises {listed}"] if values else []
        if steps:
            parts.append(prediction.text)
        return prediction._replace(text="; ".join(parts))

    return Claim(name, "", predict)


def cautions(name: str, advice: Advice, harm: str) -> Claim:
    """Claim that the fix has a precaution against this harm if the measurement `name` shows damage."""

    def predict(manifest: Path) -> Prediction:
        harms = sorted({precaution["harm"] for precaution in advice.precautions(manifest)})
        text = f"{advice.code} cautions: {', '.join(harms) or 'nothing'}"
        return Prediction(text, lambda damage: of_caution(harm in harms, damage))

    return Claim(name, "", predict)


def prevents(name: str, advice: Advice, steps: Sequence[str]) -> Claim:
    """Claim that the fix's precautions name these steps, and that the measurement `name` shows no damage."""

    def predict(manifest: Path) -> Prediction:
        text = " ".join(precaution["text"] for precaution in advice.precautions(manifest))
        return _names_steps(text, steps)

    return Claim(name, "", predict)


def _names_steps(text: str, steps: Sequence[str], tolerated: int = 0) -> Prediction:
    if missing := [step for step in steps if step.lower() not in text.lower()]:
        return Prediction(f"omits {_quoted(missing)}", lambda _: Verdict.WRONG)
    return Prediction(f"says {_quoted(steps)}", lambda damage: of_caution(False, damage - tolerated))


def _quoted(phrases: Sequence[str]) -> str:
    return ", ".join(f'"{phrase}"' for phrase in phrases)
