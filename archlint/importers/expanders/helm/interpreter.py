"""Runs templates: the definitions that they share, `include`, `tpl`, and the functions that read YAML."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from functools import cache, cached_property
from importlib.resources import files
from typing import Any

from msgspec.structs import replace

from archlint.importers.expanders.helm import functions
from archlint.importers.expanders.helm.budget import MAX_NESTING, Budget, LimitError
from archlint.importers.expanders.helm.compiler import Compiler, Frame, Statement, TemplateLines
from archlint.importers.expanders.helm.conditions import either
from archlint.importers.expanders.helm.gotpl_library import Fault, nodes, parse
from archlint.importers.expanders.helm.includes import CHANGING, MAX_CONTEXT_ENTRIES, NAME_OF_TEMPLATE, IncludeCache
from archlint.importers.expanders.helm.output import Output
from archlint.importers.expanders.helm.signatures import signatures
from archlint.importers.expanders.helm.stops import Cause, HelmStop
from archlint.importers.expanders.helm.traced import (
    MISSING,
    Table,
    Text,
    is_unknown,
    joined,
    place_of,
    text_at,
    traced,
    with_zero,
    without_gaps,
)
from archlint.importers.reading.expanded import placed
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceFile

_READING_KEYS = frozenset({"index", "get", "dig", "hasKey", "pluck", "keys"})
_BARE_NAME = re.compile(r"\{\{ ?[A-Za-z_][\w.]{0,99} ?\}\}")
"""Matches a placeholder such as `{{ HOST }}`, which another tool may fill in before Helm runs."""


class Body:
    """A template or one of its definitions, compiled when it is first run."""

    def __init__(self, tree: nodes.ListNode, lines: TemplateLines | None) -> None:
        self._tree = tree
        self._lines = lines
        self.is_stand_in = False

    @cached_property
    def run(self) -> Statement:
        """Return the compiled statement that prints this body."""
        return Compiler(self._lines).block(self._tree)


class Template:
    """A parsed template.

    If the text is invalid, `body` is None and `fault` says why. Without `file` it has no origins.
    """

    def __init__(self, text: str, file: SourceFile | None = None) -> None:
        parsed = parse(text, _function_names(of_other_tools=False))
        self.fault_in_chart = parsed if isinstance(parsed, Fault) else None
        """Why it is invalid for Helm, which lacks functions such as `env`."""
        if self.fault_in_chart:
            parsed = parse(text, _function_names(of_other_tools=True))
        self.reads_name = NAME_OF_TEMPLATE.search(text) is not None
        self.fault = parsed if isinstance(parsed, Fault) else None
        tree = None if isinstance(parsed, Fault) else parsed
        lines = TemplateLines(file) if file else None
        self.body = Body(tree.root, lines) if tree else None
        self.definitions = {node.name: Body(node.body, lines) for node in tree.definitions} if tree else {}


@cache
def _function_names(*, of_other_tools: bool) -> frozenset[str]:
    return frozenset(signatures()).union(functions.OTHER_TOOLS_NAMES if of_other_tools else ())


class Templates:
    """Parses each text once for all releases of a repository, and counts their work."""

    def __init__(self) -> None:
        self.budget = Budget()
        self._templates: dict[SourceFile | str, Template] = {}

    @cached_property
    def stand_ins(self) -> Mapping[str, Body]:
        """Return archlint's own versions of the helpers of Bitnami's `common`, for charts that do not have them."""
        text = files("archlint.importers.expanders.helm").joinpath("common.tpl").read_text("utf-8")
        definitions = self.parsed(text).definitions
        for body in definitions.values():
            body.is_stand_in = True
        return definitions

    def parsed(self, text: str, file: SourceFile | None = None) -> Template:
        """Return the cached template of a text. Raises LimitError."""
        self.budget.spend_on_parsing(text)
        if (key := file or text) not in self._templates:
            self._templates[key] = Template(text, file)
        return self._templates[key]

    def documents(self, file: SourceFile, data: Part) -> tuple[Part, ...] | None:
        """Render a template outside any chart, such as a helmfile, and return its YAML documents.

        The result is None if it gives no YAML or exceeds a limit.
        """
        start = placed(None, Origin(file, 0, 0))
        try:
            text = self._render_without_chart(file.text, file, data, start)
            output = None if text is None else Output(text, start, self.budget)
        except LimitError:
            return None
        return None if output is None or output.fault else tuple(output.documents)

    def text(self, template: Part, data: Part) -> str:
        """Render a template in a YAML value and return its text, or the unknown marker if it cannot be rendered."""
        try:
            text = self._render_without_chart(template.text() or "", None, data, template)
        except LimitError:
            text = None
        return UNKNOWN_TEXT if text is None else str(text)

    def _render_without_chart(self, text: str, file: SourceFile | None, data: Part, fallback: Part) -> str | None:
        """Return the output of a template text for this data, or None if it is invalid. Raises LimitError."""
        self.budget.next_template()
        self.budget.spend_on(data.value)
        template = self.parsed(text, file)
        interpreter = Interpreter(self, template.definitions, fallback)
        return None if template.body is None else interpreter.render(template.body, traced(data, has_integers=True))


class Interpreter:
    """Runs the templates of one release. `fallback` is the origin of values that have no other.

    With `has_all_values`, a value that is missing here is also missing for Helm. With `lacks_charts`, Helm has
    dependencies that archlint hasn't, with their helpers and defaults.
    """

    def __init__(
        self,
        templates: Templates,
        definitions: Mapping[str, Body],
        fallback: Part,
        includes: IncludeCache | None = None,
        *,
        has_all_values: bool = False,
        lacks_charts: bool = False,
    ) -> None:
        self.budget = templates.budget
        self.misses_helper = False
        self.guesses = 0
        self.guessed: list[str] = []
        self.hidden: list[Part] = []
        self.stops: dict[HelmStop, None] = {}
        self.unseen_defaults = 0
        self.has_run_stand_in = False
        self._lacks_charts = lacks_charts
        self._stand_in_depth = 0
        self._templates = templates
        self._fallback = fallback
        self._has_all_values = has_all_values
        self._includes = includes or IncludeCache({})
        self._definitions = [definitions]
        self._depth = 0

    def render(self, body: Body, dot: object) -> str:
        """Return the output of a template for the context `dot`. Raises LimitError."""
        self.misses_helper = False
        try:
            return without_gaps(self._run(body, dot))
        except RecursionError:
            raise LimitError("it is nested too deeply") from None
        except ValueError, ArithmeticError:
            raise LimitError("it has a number that is too large") from None

    def parsed_output(self, text: str) -> Output:
        """Return the documents of a text that a template printed. Raises LimitError."""
        return Output(without_gaps(text), self._fallback, self.budget, has_all_values=self._has_all_values)

    def call(self, name: str, arguments: list[Any]) -> object:
        """Return the result of a template function, including `include`, `tpl` and `fromYaml`."""
        if name in ("include", "tpl") and len(arguments) == 2:
            return self._include(*arguments) if name == "include" else self._tpl(*arguments)
        if name in ("fromYaml", "fromYamlArray") and len(arguments) == 1:
            return self._from_yaml(arguments[0], dict if name == "fromYaml" else list)
        if self._lacks_charts and name in _READING_KEYS:
            self.unseen_defaults += _may_reach_unseen_default(arguments)
        # Under an undecided condition, the key may get the new value or keep its old one.
        if name == "set" and self.guesses and len(arguments) == 3 and isinstance(arguments[0], dict):
            arguments[2] = either(arguments[2], arguments[0].get(str(arguments[1])))
        if name in CHANGING:
            self._includes.before(name, arguments)
        return functions.call(name, arguments, self.budget)

    def stop(self, stop: HelmStop | None) -> None:
        """Record a reason for which Helm would stop, unless it may only follow from what archlint doesn't know."""
        if stop is None or self._stand_in_depth:
            return
        if stop.cause is Cause.MISSING_VALUE and self._lacks_charts and self.unseen_defaults:
            return
        if not self.guesses:
            self.stops[stop] = None
        elif stop.cause in (Cause.TEMPLATE, Cause.MISSING_HELPER):
            self.stops[replace(stop, is_guess=True)] = None

    def _run(self, body: Body, dot: object) -> Text:
        """Run a template body in a new frame and return its output. Raises LimitError if it is nested too deeply."""
        if self._depth >= MAX_NESTING:
            raise LimitError(f"it includes templates more than {MAX_NESTING} levels deep")
        frame = Frame(self, dot)
        self._depth += 1
        try:
            body.run(frame, dot)
        finally:
            self._depth -= 1
        text = joined(frame.output)
        # One line of output is a single value, such as a name, so it gets a single origin.
        if "\n" not in text.strip():
            text.place = _last_place(frame.output)
        return text

    def _include(self, name: object, dot: object) -> str:
        """Return the output of `include`, from the cache if the chart's context has not changed."""
        includes = self._includes
        has_small_root_context = dot is includes.context and len(includes.context) < MAX_CONTEXT_ENTRIES
        is_inside_tpl = len(self._definitions) != 1  # `tpl` may redefine helpers
        is_in_undecided_branch = bool(self.guesses)
        if not has_small_root_context or is_inside_tpl or is_in_undecided_branch or not isinstance(name, str):
            return self._included(name, dot)
        texts = includes.texts
        state = includes.state
        if (cached := texts.get((name, state))) is not None:
            text, steps = cached
            self.budget.spend(steps)
            return text
        steps_before = self.budget.left
        counts = len(self.guessed), self.unseen_defaults
        text = self._included(name, dot)
        # A cache hit only replays the text, so a helper that did anything else isn't cached.
        has_counted = counts != (len(self.guessed), self.unseen_defaults)
        has_effects = self.stops or self.misses_helper or has_counted or includes.state != state
        if not has_effects:
            texts[name, state] = text, steps_before - self.budget.left
        return text

    def _included(self, name: object, dot: object) -> str:
        """Run the named definition and return its output. If it is missing, record that and return unknown text."""
        for definitions in reversed(self._definitions):
            if isinstance(name, str) and name in definitions:
                body = definitions[name]
                return self._run_stand_in(name, body, dot) if body.is_stand_in else self._run(body, dot)
        self.misses_helper = True
        if isinstance(name, str) and not is_unknown(name):
            self.stop(_undefined_helper(name))
        return UNKNOWN_TEXT

    def _run_stand_in(self, name: str, body: Body, dot: object) -> Text:
        """Return the output of archlint's version of a helper. Its errors say nothing about the real one."""
        if not self._lacks_charts:
            self.stop(_undefined_helper(name))
        self.has_run_stand_in = True
        self._stand_in_depth += 1
        try:
            return self._run(body, dot)
        finally:
            self._stand_in_depth -= 1

    def _tpl(self, text: object, dot: object) -> object:
        """Return a text rendered as a template, as `tpl` does, with the origins of that text."""
        if not isinstance(text, str):
            return MISSING
        self.budget.spend_on(text)
        if "{{" not in text:
            return text
        template = self._templates.parsed(str(text))
        if template.fault_in_chart and template.fault_in_chart.is_rejected:
            self.stop(_stop_for_invalid_text(text))
        if template.body is None:
            return UNKNOWN_TEXT
        # `.Template` differs between a chart's files, so output that may use it can't be cached.
        if template.reads_name:
            self._includes.forget()
        self._definitions.append(template.definitions)
        try:
            result = self._run(template.body, dot)
        finally:
            self._definitions.pop()
        # If the line count is unchanged, each output line keeps the origin of its input line.
        if isinstance(text, Text) and text.pieces and result.count("\n") == text.count("\n"):
            result.pieces = (text,)
            return without_gaps(result)
        return without_gaps(result if place_of(text) is None else text_at(result, place_of(text)))

    def _from_yaml(self, text: object, kind: type) -> object:
        """Return the data of a YAML text if it is of this kind, else an empty or unknown value."""
        if not isinstance(text, str):
            return kind()
        self.budget.spend_on(text)
        output = self.parsed_output(text)
        documents = output.documents
        if output.has_definition and not documents and kind is dict:
            return with_zero({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}, MISSING)
        if documents and isinstance(documents[0].value, kind):
            return traced(documents[0])
        return MISSING if is_unknown(text) else kind()


def _undefined_helper(name: str) -> HelmStop:
    return HelmStop("uses an undefined helper template", Cause.MISSING_HELPER, str(name))


def _stop_for_invalid_text(text: str) -> HelmStop | None:
    """Return the stop for a text that `tpl` can't parse, or None if Helm may get another text."""
    # archlint's `toYaml` escapes quotes in some texts that Helm's writes as blocks.
    if is_unknown(text) or "${{" in text or '\\"' in text:
        return None
    is_guess = _BARE_NAME.search(text) is not None
    return HelmStop("passes `tpl` a text with invalid template syntax", Cause.WRONG_VALUE, is_guess=is_guess)


def _may_reach_unseen_default(arguments: list[Any]) -> bool:
    """Return whether a function such as `index` gets the values of a missing dependency, or a key that leads there."""
    tables = [argument for argument in arguments if isinstance(argument, Table)]
    sections = (table.get(key) for table in tables for key in arguments if isinstance(key, str))
    return any(isinstance(value, Table) and value.lacks_defaults for value in (*tables, *sections))


def _last_place(pieces: Iterable[str]) -> Part | None:
    """Return the origin of the last piece that has one, or None."""
    return next((place for piece in reversed(list(pieces)) if (place := place_of(piece)) is not None), None)
