"""Rebuilds what plug-ins of the first version use, from what replaced it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability import element_availability
from archlint.analysis.limits import accounts, figures, technology_limits
from archlint.analysis.limits.counters import CounterRange
from archlint.analysis.limits.figures import Figure, Found, MeasureFunction, Relation, Subject, Term
from archlint.checks.limits.counters import Times, finding_of
from archlint.checks.limits.sentences import SENTENCES, sentence
from archlint.plugin import Datastore, Finding
from archlint.system.elements import Component, Element


def _class_with_old_keyword(today: type, old: str, new: str) -> type:
    """Return an alias of a class that also accepts one parameter by its old name, and makes instances of that class."""

    class Alias(type):
        def __call__(cls, *args: Any, **values: Any) -> Any:
            return today(*args, **{new if name == old else name: value for name, value in values.items()})

        def __instancecheck__(cls, instance: object) -> bool:
            return isinstance(instance, today)

    return Alias(today.__name__, (today,), {"__slots__": ()})


AvailabilityFigure = _class_with_old_keyword(element_availability.Figure, "lacks", "missing")
MeasuredSubject = _class_with_old_keyword(Subject, "analyses", "others")
Rules = _class_with_old_keyword(technology_limits.Rules, "measurer", "function")


class End(CounterRange):
    """A counter of a store whose last value the plug-in computes."""

    store: Datastore
    index: int  # type: ignore[assignment]  # a tuple has a method of that name
    counter: Any

    def __new__(cls, store: Datastore, index: int, counter: Any, last: float) -> End:
        rate = None if counter.rate is None else float(counter.rate)
        end = super().__new__(cls, counter.name, float(counter.now), last, rate)
        end.store = store
        end.index = index
        end.counter = counter
        return end

    def finding(self, analyses: Analyses, options: Times) -> Iterator[Finding]:
        """Yield the finding for this counter, if there is one."""
        yield from finding_of(self.store, self.index, self, analyses, options)


def says(figure: Figure) -> str:
    """Return the sentence of a `Figure`, with `{}` in place of its value."""
    return sentence(figure, "{}") if figure.means in SENTENCES else figure.means


figure_says = property(says)
subject_analyses = property(lambda subject: getattr(subject.others, "inputs", subject.others))


class Accounts(accounts.Accounts):
    """Today's `Accounts` with the old constructor, which takes all analyses of a run."""

    def __init__(self, analyses: Analyses, subject_of: Callable[[Component], Subject | None]) -> None:
        super().__init__(analyses.systems, analyses.geography, subject_of)


class _AnyFigure(type):
    def __instancecheck__(cls, instance: object) -> bool:
        return isinstance(instance, Figure)


class Measured(Figure, metaclass=_AnyFigure):
    """A `Figure` with a plugin's own sentence. `isinstance` accepts any `Figure`."""

    def __new__(
        cls,
        value: float,
        at: Element,
        field: str | None,
        says: str,
        terms: tuple[Term, ...] = (),
        formula: str = "",
        missing: tuple[str, ...] = (),
        certain: bool = True,
        knob: Relation | None = None,
        owners: tuple[Element, ...] = (),
        most: float | None = None,
    ) -> Measured:
        return super().__new__(cls, value, at, field, says, (), terms, formula, missing, certain, knob, owners, most)


def of_field(field: str, says: str, unit: str = "", *, needed: bool = False) -> MeasureFunction:
    """Return a measure that reads a field. `says` is the sentence that follows the component's label."""
    return lambda subject: figures.of_field(field, f"{subject.component.label} {says}", unit, needed=needed)(subject)


def ratio(
    measurer: MeasureFunction, over: str, noun: str, says: str, *, unit: str = "", whole: bool = False
) -> MeasureFunction:
    """Return a measure divided by the component's field `over`, or by its `nodes` if `over` is "".

    `says` is a sentence with `{label}` for the component.
    """

    def measure(subject: Subject) -> Found:
        text = says.replace("{label}", subject.component.label)
        return figures.ratio(measurer, over, noun, text, unit=unit, whole=whole)(subject)

    return measure
