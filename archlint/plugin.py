"""The public API for writing checks. The tables of docs/reference/plugin-api.md list everything that is public.

A check is a decorated function that yields findings. The type annotation on its first parameter selects what it visits,
and its docstring is its documentation:

    @check("ACM001", "service-without-runbook", severity=WARNING)
    def service_without_runbook(service: Service, analyses: Analyses) -> Iterator[Finding]:
        '''A service has no runbook. ...'''
        if "runbook" not in service.spec.tags:
            yield Finding(at=service, field="tags", message=f"'{service.name}' has no runbook")

The decorator attaches a frozen `Check` to the function. The engine collects checks from the modules listed in the
`archlint.checks` entry point group.
"""

from __future__ import annotations

import enum
import math
import re
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass  # noqa: TID251
from typing import Any, TypeVar, get_args
lazy import annotationlib

from msgspec import Struct, field

from archlint.analysis.values import Known, Unknown
from archlint.common.records import compare_without
from archlint.fix import Fix, Remedy, edit, either, implied_edit, manual_step, quoted_edit
from archlint.manifest.absent import NotApplicable
from archlint.manifest.units import Dimension, UnitError, format_quantity, parse_quantity
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Call,
    Caller,
    Client,
    Component,
    Consume,
    Datastore,
    Dependency,
    Element,
    External,
    Flow,
    Item,
    Job,
    Lock,
    Network,
    Publish,
    Service,
    System,
    Topic,
    Transaction,
    given,
    is_stated,
    present,
    stated,
)
from archlint.system.extension import Extension
from archlint.system.suppressions import Ignore, Waiver
from archlint.system.traits import LimitKind, OpenField, Trait
from archlint.version import PLUGIN_API as API_VERSION
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.production.certainty import is_certain
lazy from archlint.production.changes import Change, Revisions
lazy from archlint.production.findings import FileFinding
lazy from archlint.production.model import Production
lazy from archlint.production.objects import Object
lazy from archlint.production.parts import Part
lazy from archlint.production.resources import Resource
lazy from archlint.production.workloads import Workload

__all__ = [
    "API_VERSION",
    "ERROR",
    "INFO",
    "NONE",
    "WARNING",
    "Analyses",
    "Broker",
    "Cache",
    "Call",
    "Caller",
    "Change",
    "Check",
    "Citation",
    "Clear",
    "Client",
    "Component",
    "Consume",
    "Datastore",
    "Dependency",
    "Element",
    "Evaluation",
    "Evidence",
    "Extension",
    "External",
    "FileFinding",
    "Finding",
    "Fix",
    "Flow",
    "Ignore",
    "Item",
    "Iterator",
    "Job",
    "Known",
    "Lock",
    "Network",
    "NotApplicable",
    "Object",
    "Options",
    "Part",
    "Production",
    "Publish",
    "Related",
    "Remedy",
    "Resource",
    "Revisions",
    "Rise",
    "Service",
    "Severity",
    "System",
    "Topic",
    "Trait",
    "Transaction",
    "Unknown",
    "Waiver",
    "Workload",
    "check",
    "edit",
    "either",
    "given",
    "implied_edit",
    "is_certain",
    "is_stated",
    "manual_step",
    "need",
    "present",
    "quantity",
    "quoted_edit",
    "show",
    "stated",
]


class Severity(enum.IntEnum):
    """How certain and serious a finding is. An error means a failure at the declared load, SLO or limit."""

    INFO = 1
    WARNING = 2
    ERROR = 3

    @property
    def label(self) -> str:
        """Return "info", "warning" or "error"."""
        return self.name.lower()


INFO = Severity.INFO
WARNING = Severity.WARNING
ERROR = Severity.ERROR


_DIMENSIONS: dict[str, Dimension] = {
    "s": "duration",
    "/s": "rate",
    "B": "bytes",
    "B/s": "throughput",
    "fraction": "fraction",
    "x": "multiple",
    "USD/month": "money",
}


def show(value: float, unit: str = "") -> str:
    """Format a value for a message: `show(0.45, "s")` is "450ms", and `show(1200, "workers")` is "1,200 workers".

    `unit` is a canonical unit ("s", "/s", "B", "B/s", "fraction", "x", "USD/month"), a plural noun for a count, or
    empty. A count of 1 uses the singular, as in "1 worker".
    """
    if value != value or value in (math.inf, -math.inf):
        return "unbounded" if value > 0 else "unknown"
    dimension = _DIMENSIONS.get(unit)
    if dimension is not None:
        return format_quantity(value, dimension)
    number = f"{value:,.0f}" if value == int(value) or abs(value) >= 1000 else f"{value:,.3g}"
    if not unit:
        return number
    return f"{number} {_singular(unit) if number == '1' else unit}"


def _singular(noun: str) -> str:
    if noun.endswith("ies"):
        return noun[:-3] + "y"
    if noun.endswith(("sses", "ches", "shes", "xes")):
        return noun[:-2]
    return noun[:-1] if noun.endswith("s") and not noun.endswith("ss") else noun


def quantity(text: object) -> float:
    """Parse a manifest quantity into its canonical unit: `quantity("450ms")` is 0.45.

    Use it for custom fields. A range returns its upper end. Raises ValueError if the text isn't a quantity.
    """
    # Only bare numbers are parsed as "amount". It accepts any noun (`50k users`), so it would hide a misspelt unit.
    is_count = not isinstance(text, str) or _COUNT.fullmatch(text)
    for dimension in ("amount",) if is_count else _DIMENSIONS_WITH_UNIT:
        try:
            return parse_quantity(text, dimension)
        except UnitError:
            continue
    raise ValueError(f"expected a quantity such as 450ms, 1.2k/s, 4KiB, 99.9% or 300 USD/month, got {text!r}")


_DIMENSIONS_WITH_UNIT: tuple[Dimension, ...] = (
    "duration",
    "rate",
    "bytes",
    "throughput",
    "fraction",
    "multiple",
    "money",
)
_COUNT = re.compile(r"[0-9.]+[kMGT]?")


class Evidence(Struct, frozen=True):
    """A named value in a finding's calculation, in one of the units that `show` accepts."""

    name: str
    value: float | str
    unit: str = ""

    @property
    def text(self) -> str:
        """Return the value and its unit, formatted for a message."""
        return self.value if isinstance(self.value, str) else show(self.value, self.unit)


class Citation(Struct, frozen=True):
    """The source document for a limit. `limit` is the limit's ID in the catalogue, if it has one.

    `verified` is False if the value wasn't confirmed in that document. The finding is then at most a warning.
    """

    title: str
    year: int
    limit: str = ""
    verified: bool = True

    @property
    def text(self) -> str:
        """Return the citation as "title (year)" or "title (unverified)"."""
        return f"{self.title} ({self.year if self.verified else 'unverified'})"


class Related(Struct, frozen=True):
    """A location related to a finding: an element, one of its fields, and a message explaining the connection."""

    at: Element
    message: str
    field: str = ""


class Clear(Struct, frozen=True):
    """A value that is enough on its own to clear the finding, or to lower it below `severity`.

    `field` is the field to change on `at`, or on the finding's element if `at` is None. `value` is in the canonical
    unit, and `text` is how you would write it in the manifest.
    """

    field: str
    value: float | str
    text: str
    severity: Severity
    at: Element | None = None


class Finding(Struct, frozen=True, kw_only=True):
    """A risk that a check reports on the element `at`.

    Location and text:

    - `field` is the field that the first fix changes, relative to `at`. It doesn't have to be set.
    - `summary` is a short form of `message` for lists, in lower case with no full stop.
    - `remedy` is a string, or a `Fix` whose edits are tested and offered in the editor
      (`archlint/fix.py`).
    - `lost` has the labels of the components or failure domains whose outage the finding describes.
    - `quoted` works as in `FileFinding`.

    Severity and order:

    - `severity` defaults to the check's.
    - `exposure` is demand divided by the limit, so higher is worse. `limit` is that divisor. Set it if any of the
      check's findings have the `DEMAND_IS_MAXIMUM` trait.
    - `when` overrides the check's value for a less urgent finding. Use 0 for a date that is months away.
    - `harm` overrides the check's value, for checks whose findings cause different kinds of damage.
    - `mistake` means that two declared facts contradict each other. Mistakes sort before design choices of the same
      severity.
    - `loses_store` means that all of a datastore's data is at risk, which sorts before losing the latest writes.
    - `traits` are added to the check's traits.

    SLO verdicts, if the check has a trait that `archlint slo` reads:

    - `affects` lists the elements whose requests or messages are harmed. It defaults to the call, publish or consumer
      that the check visits, and otherwise to `at`. If it is empty, the finding changes no verdict.
    - `delay` is the longest that work waits, in seconds. It then decides on a `completion` target, instead of an
      exposure above 1.

    Missing information and assumptions:

    - `unstated` names the unset safeguard that the finding is about. Never use it for an explicit `none`. The profile
      decides how such findings are reported.
    - `question` means that the declared facts show no risk yet, so the standard profile asks about the safeguard.
    - `needs_objective` is False if the missing safeguard is harmful regardless of the SLO. The finding then stays a
      warning.
    - `assumes` names the default or estimate that the finding depends on ("the default Redis eviction policy"), which
      makes it at most a warning. It drops to info if it has the `ASSUMED_DEFAULT` trait and another of its values is an
      estimate.
    - `also_assumes` lists assumptions that don't affect the severity ("keys are evenly distributed").
    - Reports print assumptions after "Assumes:" and `source` after "Source:", so leave them out of `message`.

    Identity:

    - `key` distinguishes a check's findings on the same field, and is part of the fingerprint.
    - `former_key` is the `key` from an earlier release, so existing baselines still suppress the finding.
    - `rule` is one of the check's `rules`.

    Merging:

    - `concerns` lists the elements whose findings a subsuming check replaces, and defaults to `at`.
    - `explains` lists the keys of the findings to replace, and defaults to all. A finding with no key is always
      replaced.
    - `cause` groups findings about the same missing thing, which text reports collapse.
    - `caused_by` is another element's field that causes the finding. Reports merge all findings caused by one field,
      and all findings on one field.
    - `covers` means that this fix also clears the other findings there, so this finding is the one shown.
    - `shares` names something that one change would fix, such as "outbox of db". A team's findings that share a name
      are merged.
    - `stands_in` means that the field is only the nearest line, so the finding shares no cause with others there.
    """

    at: Element
    message: str
    field: str = ""
    severity: Severity | None = None
    exposure: float | None = None
    evidence: tuple[Evidence, ...] = ()
    formula: str = ""
    clears: tuple[Clear, ...] = ()
    remedy: Remedy = ""
    related: tuple[Related, ...] = ()
    unstated: str = ""
    concerns: tuple[Element, ...] = ()
    explains: tuple[str, ...] = ()
    key: str = ""
    replaces: tuple[str, ...] = ()
    cause: str = ""
    summary: str = ""
    question: bool = False
    when: int | None = None
    harm: int | None = None
    mistake: bool = False
    needs_objective: bool = True
    assumes: str = ""
    caused_by: Related | None = None
    covers: bool = False
    stands_in: bool = False
    loses_store: bool = False
    shares: tuple[str, ...] = ()
    rule: str = ""
    also_assumes: tuple[str, ...] = ()
    source: Citation | None = None
    lost: tuple[str, ...] = ()
    traits: tuple[Trait, ...] = ()
    limit: float | None = None
    former_key: str = ""
    quoted: tuple[str, ...] = ()
    affects: tuple[Element, ...] | None = None
    delay: float | None = None

    def __post_init__(self) -> None:
        if not isinstance(self.at, Element):
            raise TypeError(f"a finding's `at` must be an element, got {type(self.at).__name__}")
        if isinstance(self.shares, str):  # each of its letters would join findings
            raise TypeError("`shares` must be a tuple of strings, not a string")
        if isinstance(self.also_assumes, str):
            raise TypeError("`also_assumes` must be a tuple of strings, not a string")
        if self.traits != () and not _are_traits(self.traits):
            raise TypeError("`traits` must be a tuple of `Trait` members")


class MismatchFinding(Finding, frozen=True, kw_only=True):
    """A difference between a live manifest and its deployment files. It isn't part of the plugin API."""

    answer_line: str = ""
    """The line that resolves it, when it is pasted at the end of the manifest."""
    hint: str = ""
    """What else the user may write. It is the same for all findings of a check, so that a report prints it once."""


def _are_traits(traits: object) -> bool:
    return isinstance(traits, tuple) and all(isinstance(trait, Trait) for trait in traits)


class Evaluation(Element):
    """How much of a system the other checks could evaluate. Checks that visit it run last.

    `share` is the fraction of applicable (check, subject) pairs that were evaluated. `missing` lists the unset fields,
    each with the number of pairs it would help evaluate, highest first.
    """

    __slots__ = ("missing", "share")
    kind = "evaluation"

    def __init__(self, system: System, share: float, missing: tuple[tuple[str, int], ...]) -> None:
        super().__init__(system, system.name, ("system",), system.spec)
        self.share = share
        self.missing = missing


@dataclass(frozen=True, slots=True)
class Options:
    """The base class for a check's options. Subclass it as a frozen dataclass whose fields have types and defaults."""


class Rise(Struct, frozen=True):
    """A severity increase: in `release`, some of a check's findings rose from `before` to at most `most`.

    A baseline from an earlier release still suppresses them. Releases are numbered as in a baseline's `"severities"`.
    """

    release: int
    before: Severity
    most: Severity


NOMINAL_EXPOSURE = "exposure at nominal capacity"
"""The name of the evidence that baselines from before release 9 are compared with, because they recorded that value."""

CheckFunction = Callable[..., Iterable[Finding]]
F = TypeVar("F", bound=Callable[..., Iterable[Any]])


@compare_without("module", "rules", "definition")
class Check(Struct, frozen=True):
    """A registered check: its function and the arguments of its `@check` decorator."""

    code: str
    name: str
    severity: Severity
    subject: str
    function: CheckFunction
    needs: tuple[str, ...] = ()
    states: tuple[str, ...] = ()
    applies: Callable[[Any], bool] | None = None
    subsumes: tuple[str, ...] = ()
    options: type[Options] = Options
    status: str = "stable"
    since: str = "0.1"
    default: bool = True
    absence: bool = False
    module: str = ""
    harm: int = 3
    when: int = 2
    mentions: tuple[str, ...] = ()
    causes: tuple[str, ...] = ()
    rules: Mapping[str, str] = field(default_factory=dict)
    hides: tuple[str, ...] = ()
    traits: tuple[Trait, ...] = ()
    limit_kind: LimitKind | None = None
    asks: OpenField | None = None
    purpose: str = ""
    rises: tuple[Rise, ...] = ()
    definition: str = ""
    """For a custom rule, the text that determines its findings. The gate reports a rule whose definition changes."""
    core: bool | tuple[str, ...] = False
    """Whether the selector `CORE` includes the check, or the names of the `rules` that it includes."""

    def is_core(self, rule: str = "") -> bool:
        """Return whether the selector `CORE` includes the whole check, or this rule of it."""
        return self.core if isinstance(self.core, bool) else rule in self.core

    @property
    def documentation(self) -> str:
        """Return the check function's docstring, which is its documentation page."""
        return self.function.__doc__ or ""

    @property
    def summary(self) -> str:
        """Return the first paragraph of the documentation, on one line."""
        return self.documentation.strip().split("\n\n", 1)[0].replace("\n    ", " ")


DECLARED_CHECKS = "__archlint_checks__"
"""The module attribute that has each declared check by code, so that a run can name those it didn't register."""

_CODE = re.compile(r"[A-Z]{3}[0-9]{3}\Z")
_CAUSE = re.compile(r"(component|call|target|publisher|broker|system)\.[a-z-]+\Z")
_NAME = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*\Z")


def check(
    code: str,
    name: str,
    *,
    severity: Severity,
    needs: tuple[str, ...] = (),
    states: tuple[str, ...] = (),
    applies: Callable[[Any], bool] | None = None,
    subsumes: tuple[str, ...] = (),
    hides: tuple[str, ...] = (),
    options: type[Options] = Options,
    status: str = "stable",
    since: str = "0.1",
    default: bool = True,
    harm: int = 3,
    when: int = 2,
    mentions: tuple[str, ...] = (),
    causes: tuple[str, ...] = (),
    rules: Mapping[str, str] | None = None,
    traits: tuple[Trait, ...] = (),
    limit_kind: LimitKind | None = None,
    asks: OpenField | None = None,
    purpose: str = "",
    rises: tuple[Rise, ...] = (),
    core: bool | tuple[str, ...] = False,
) -> Callable[[F], F]:
    """Return a decorator that declares a function as a check.

    When the check runs:

    - `needs` lists the subject's fields that the check can't work without. The runner tests them before calling it.
    - `states` lists fields of the subject, at least one of which must be set. `applies` is a cheap test of whether the
      subject is relevant. If either fails, the outcome is "not applicable".
    - `needs` and `states` take dotted paths (`backup.retention`). If no manifest can satisfy them, the run fails.
    - `mentions` lists manifest keys (`usl`, `capacity.measured`), technology slugs and behaviour names. If a run has
      none of them, a built-in check isn't even imported. A plugin's check runs regardless.
    - With a `purpose`, the check also runs when archlint tests a fix. If it finds a new risk, the fix gains a sentence
      that starts with the purpose, such as "To stay within the budget". `{summary}` expands to the new finding's
      summary.

    Severity and order:

    - `severity` is the highest severity that the check reports. A finding may set a lower one.
    - `rises` records the severity increases in past releases.
    - `harm` and `when` order findings of the same severity, worst and soonest first.
    - `harm` is 5 if data or most requests are permanently lost or processing is duplicated, 4 if there is no automatic
      recovery, 3 if a flow goes down, 2 for a slowdown, delay or longer recovery, 1 if something is untidy, and 0 if
      only the manifest is wrong.
    - `when` is 4 at the declared load or by a date, 3 on a deploy, crash or timeout, 2 on a single failure, and 1 when
      a zone, a network or everything fails.

    Overlap with other checks:

    - `subsumes` lists the codes whose findings on the same element this check replaces.
    - `hides` does the same for findings about different risks, which reappear if an ignore comment or waiver suppresses
      this one.
    - `causes` lists weaknesses that other checks also report on other fields. Reports show one finding per cause. A
      cause has the form `scope.name`, such as `component.capacity`. The scope is the finding's `component`, its `call`,
      that call's `target`, its `publisher`, its topic's `broker`, or its `system`. The last two only merge findings
      within a team.

    Classification:

    - `rules` maps names to descriptions, for a check that finds several risks. A team can then select or ignore each
      one as `CODE/name`.
    - `core=True` adds the check to the selector `CORE`, which is for duplicate writes, single points of failure,
      overloaded partitions, data loss, weakened safeguards and certain outages. A tuple of names adds only those
      `rules`.
    - `traits` tell the gate, the questions and the testing of fixes how to treat the check.
    - `limit_kind` is for a check on limits, whose findings name the limit in their `key`.
    - `asks` is a field that the report asks for on this check's behalf.

    Raises ValueError for a malformed code, name or function, so a plugin bug surfaces at import time.
    """
    if not _CODE.match(code):
        raise ValueError(f"invalid code {code!r}; expected three capital letters and three digits, such as ACM001")
    if harm not in range(6) or when not in range(5):
        raise ValueError(f"{code}: `harm` must be 0 to 5, and `when` must be 0 to 4")
    if not all(map(_CAUSE.match, causes)):
        raise ValueError(
            f"{code}: a cause must be KIND.NAME, where KIND is component, call, target, publisher, broker or system"
        )
    _reject_unknown_traits(code, traits, limit_kind, asks)
    if not isinstance(core, bool) and not (isinstance(core, tuple) and set(core) <= set(rules or ())):
        raise ValueError(f"{code}: `core` must be True, False or a tuple of names from `rules`")
    if malformed := [text for text in (name, *(rules or ())) if not _NAME.match(text)]:
        raise ValueError(f"invalid check name {malformed[0]!r}; expected lower-case words joined by hyphens")

    def attach(function: F) -> F:
        """Store the `Check` as the attribute `check` of the function, and return the function."""
        subject = _subject_of(function)
        if not (function.__doc__ or "").strip():
            raise ValueError(f"{code} needs a docstring, which becomes its documentation page")
        declared = Check(
            code=code,
            name=name,
            severity=severity,
            subject=subject,
            function=function,
            needs=_as_tuple(needs),
            states=_as_tuple(states),
            applies=applies,
            subsumes=(*subsumes, *hides),
            hides=hides,
            options=options,
            status=status,
            since=since,
            default=default,
            module=function.__module__,
            harm=harm,
            when=when,
            mentions=mentions,
            causes=causes,
            rules=dict(rules or {}),
            traits=traits,
            limit_kind=limit_kind,
            asks=asks,
            purpose=purpose,
            rises=rises,
            core=core,
        )
        function.check = declared  # type: ignore[attr-defined]
        if module := sys.modules.get(function.__module__):
            vars(module).setdefault(DECLARED_CHECKS, {})[code] = declared
        return function

    return attach


def _as_tuple(fields: Iterable[str] | None) -> tuple[str, ...]:
    """Return the fields as a tuple. A string is one field, because `("backup")` is a common typo for `("backup",)`."""
    if not fields:
        return ()
    return (fields,) if isinstance(fields, str) else tuple(fields)


def _reject_unknown_traits(code: str, traits: object, limit_kind: object, asks: object) -> None:
    if not _are_traits(traits):
        raise ValueError(f"{code}: `traits` must be a tuple of `Trait` members")
    if limit_kind is not None and limit_kind not in get_args(LimitKind):
        raise ValueError(f"{code}: `limit_kind` must be one of {', '.join(get_args(LimitKind))}")
    if asks is not None and asks not in get_args(OpenField):
        raise ValueError(f"{code}: `asks` must be one of {', '.join(get_args(OpenField))}")


def _annotations_of(function: CheckFunction) -> dict[str, Any]:
    try:
        return function.__annotations__
    except NameError:  # Python evaluates them only now, and a name may be imported for types alone
        return dict(annotationlib.get_annotations(function, format=annotationlib.Format.STRING))


def _subject_of(function: CheckFunction) -> str:
    """Return the kinds of element that a check visits, from its first annotation: "Service", "Call | Publish"."""
    for parameter, annotation in _annotations_of(function).items():
        if parameter != "return":
            return _kinds_in(annotation)
    raise ValueError(f"{function.__name__} needs a type annotation for the element it checks")


def _kinds_in(annotation: object) -> str:
    """Return the class names in an annotation, joined by " | ", without modules, quotes and `Union`.

    `Change` keeps its type arguments, which default to `Object | Resource`. `EditedField` is never one of them, so it
    stays outside the brackets: "Change[Object] | EditedField".
    """
    text = annotation.__name__ if isinstance(annotation, type) else str(annotation)
    names = [name.rpartition(".")[2] for name in re.findall(r"[\w.]+", text)]
    names = [name for name in dict.fromkeys(names) if name not in ("Union", "ForwardRef")]
    if names[:1] == ["Change"]:
        outside_brackets = [name for name in names if name == "EditedField"]
        type_arguments = sorted(set(names[1:]).difference(outside_brackets))
        return " | ".join([f"Change[{' | '.join(type_arguments) or 'Object | Resource'}]", *outside_brackets])
    return " | ".join(names)


def need(subject: Element, *inputs: str | Known[Any] | Unknown) -> Any:
    """Return the values of `inputs`, or raise one `Unknown` that lists all the missing fields.

    An input is a field of the subject ("capacity.concurrency") or a derived value. One input returns its value, and
    several return a tuple. An explicit `none` counts as set, and is returned as the string "none".
    """
    values: list[Any] = []
    missing: list[str] = []
    for source in inputs:
        if isinstance(source, Known):
            values.append(source.value)
        elif isinstance(source, Unknown):
            missing.extend(source.fields)
        else:
            value = stated(subject.spec, source)
            values.append(value)
            if value is None:
                missing.append(source)
    if missing:
        raise Unknown(*missing)
    return values[0] if len(values) == 1 else tuple(values)
