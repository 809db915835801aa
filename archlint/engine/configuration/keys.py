"""The keys of a configuration and their types. Validation, schema and documentation all use this table."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, Literal

from msgspec import Struct

from archlint.common.phrases import did_you_mean
from archlint.engine.configuration.file import Mistake
from archlint.engine.running.profiles import PROFILES
from archlint.manifest.text.problems import Path

Schema = dict[str, Any]

FORMATS = ("text", "full", "concise", "grouped", "json", "sarif", "junit", "github", "gitlab", "markdown")
FAIL_LEVELS = ("error", "warning", "info", "never")
SEVERITIES = ("error", "warning", "info")


class Text(Struct, frozen=True):
    """The type of a string. It must be one of `choices`, or match `pattern` as `example` does, if these are set."""

    choices: tuple[str, ...] = ()
    pattern: str = ""
    example: str = ""

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield a mistake if the value is no string, is empty, is no allowed choice or does not match the pattern."""
        if not isinstance(value, str):
            yield Mistake(path, f"{_describe_path(path)} must be a string, got {kind_of(value)}")
        elif not value:
            yield Mistake(path, f"{_describe_path(path)} is empty; remove it")
        elif self.choices and value not in self.choices:
            yield Mistake(path, f"invalid value `{value}` for {_describe_path(path)}{suggestion(value, self.choices)}")
        elif self.pattern and not re.fullmatch(self.pattern, value):
            yield Mistake(
                path, f"invalid value `{value}` for {_describe_path(path)}; expected something like '{self.example}'"
            )

    def schema(self) -> Schema:
        """Return the JSON Schema of this type."""
        return {"enum": list(self.choices)} if self.choices else {"type": "string", "minLength": 1}


class Matchers(Struct, frozen=True):
    """The type of PromQL label matchers. One bad regular expression makes Prometheus reject the whole rule file."""

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield mistakes if the value is no list of PromQL label matchers, or has an invalid regular expression."""
        text = Text(pattern=f"{_MATCHER}(?>(,{_MATCHER})*)", example='app="$name", namespace=~"prod.*"')
        if mistakes := list(text.mistakes(value, path)):
            yield from mistakes
            return
        for operator, pattern in re.findall(_MATCHER, str(value)):
            if "~" in operator and (reason := _re2_problem(re.sub(r"\\(.)", r"\1", pattern))):
                yield Mistake(path, f"invalid Prometheus regex `{pattern}` in {_describe_path(path)}: {reason}")

    def schema(self) -> Schema:
        """Return the JSON Schema of this type."""
        return Text().schema()


def _re2_problem(pattern: str) -> str | None:
    """Return why the pattern is no valid RE2 expression, or None if it looks valid."""
    # Python checks only the structure. Escapes, named classes and flags differ in RE2, and are left to promtool.
    simplified = re.sub(r"\\.|\[:\^?[a-z]++:\]|\(\?[imsU-]++\)", "x", pattern)
    if re.search(r"\(\?<?[=!]", simplified):
        return "lookahead and lookbehind aren't supported; use !~ to exclude matches"
    try:
        re.compile(simplified.replace("(?<", "(?P<"))
    except (re.error, OverflowError, RecursionError) as error:
        return getattr(error, "msg", "the pattern is too large")
    return None


class Texts(Struct, frozen=True):
    """The type of a list of strings. With `or_one`, a single string is allowed too."""

    or_one: bool = False

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield mistakes if the value is no list of non-empty strings, and no allowed single string."""
        if isinstance(value, list):
            for index, item in enumerate(value):
                yield from Text().mistakes(item, (*path, index))
        elif self.or_one:
            if not isinstance(value, str):
                yield Mistake(
                    path, f"{_describe_path(path)} must be a string or a list of strings, got {kind_of(value)}"
                )
            else:
                yield from Text().mistakes(value, path)
        else:
            hint = f'; write ["{value}"]' if isinstance(value, str) else ""
            yield Mistake(path, f"{_describe_path(path)} must be a list of strings, got {kind_of(value)}{hint}")

    def schema(self) -> Schema:
        """Return the JSON Schema of this type."""
        list_schema = {"type": "array", "items": Text().schema()}
        return {"anyOf": [Text().schema(), list_schema]} if self.or_one else list_schema


class Flag(Struct, frozen=True):
    """The type of a boolean."""

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield a mistake if the value is no boolean."""
        if not isinstance(value, bool):
            yield Mistake(path, f"{_describe_path(path)} must be true or false, got {kind_of(value)}")

    def schema(self) -> Schema:
        return {"type": "boolean"}


class Table(Struct, frozen=True):
    """The type of a table whose names the user chooses. All values have the type `of`."""

    of: Kind

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield a mistake if the value is no table, else the mistakes of its values."""
        if not isinstance(value, dict):
            yield Mistake(path, f"{_describe_path(path)} must be a table, got {kind_of(value)}")
            return
        for name, item in value.items():
            yield from self.of.mistakes(item, (*path, name))

    def schema(self) -> Schema:
        return {"type": "object", "additionalProperties": self.of.schema()}


class Fields(Struct, frozen=True):
    """The type of a table with fixed names, each with its type."""

    kinds: Mapping[str, Kind]

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        """Yield a mistake if the value is no table, else one for each unknown key and the mistakes of its values."""
        if not isinstance(value, dict):
            yield Mistake(path, f"{_describe_path(path)} must be a table, got {kind_of(value)}")
            return
        for name, item in value.items():
            if name in self.kinds:
                yield from self.kinds[name].mistakes(item, (*path, name))
            else:
                yield Mistake((*path, name), f"unknown key `{name}`{suggestion(name, tuple(self.kinds))}", "key")

    def schema(self) -> Schema:
        properties = {name: kind.schema() for name, kind in self.kinds.items()}
        return {"type": "object", "additionalProperties": False, "properties": properties}


class Anything(Struct, frozen=True):
    """The type of a check's option. Any value passes here; it is validated against the check later."""

    def mistakes(self, value: object, path: Path) -> Iterator[Mistake]:
        yield from ()

    def schema(self) -> Schema:
        return {}


type Kind = Text | Matchers | Texts | Flag | Table | Fields | Anything
"""The type of a key."""

_MATCHER = r""" *+[A-Za-z_][A-Za-z0-9_]*+ *+(=~|!~|!=|=) *+"((?>(?:[^"\\\n]|\\[\\"])*))" *+"""
_METRIC = Text(pattern="[A-Za-z_:][A-Za-z0-9_:]*", example="http_requests_total")
_SERIES: Mapping[str, Kind] = {
    "convention": Text(),
    "requests": _METRIC,
    "histogram": _METRIC,
    "unit": Text(("s", "ms", "us")),
    **dict.fromkeys(("failed", "service", "target", "exporter", "address", "labels"), Matchers()),
}
_METRICS = Fields(
    {
        **_SERIES,
        "components": Table(Fields({**_SERIES, "name": Text()})),
        "flows": Table(Matchers()),
        "rename": Table(_METRIC),
    }
)


class Key(Struct, frozen=True):
    """A key of the configuration, with its type and its documentation.

    `of` is what the key applies to: each manifest that the configuration is nearest to, the run, or the file itself.
    `default` describes in words what holds if no configuration sets the key. `names` says what the strings in the
    value, or the names in a table, are: a path, a report as FILE or FORMAT=FILE, a pattern of paths, or none of these.
    """

    name: str
    kind: Kind
    of: Literal["file", "manifest", "run"]
    description: str
    default: str = ""
    names: Literal["path", "report", "pattern"] | None = None


ROLES = ("deploys", "other-environment", "development", "tests", "examples", "generated", "vendored", "unused")
KEYS = (
    Key("extend", Text(), "file", "Configuration to inherit from: a path relative to this file, or `plugin:NAME`",
        "none", names="path"),
    Key("required-version", Text(), "file", "Required archlint version range, such as `>=0.1, <2`", "any"),
    Key("select", Texts(), "manifest", "Run only these checks, given as codes, names, code prefixes, CORE or ALL",
        "the checks that are on by default"),
    Key("extend-select", Texts(), "manifest", "Checks to run in addition to `select`", "none"),
    Key("ignore", Texts(), "manifest", "Checks to disable", "none"),
    Key("per-file-ignores", Table(Texts()), "manifest",
        "Checks to disable for manifests that match a `.gitignore`-style pattern",
        "none", names="pattern"),
    Key("profile", Text(PROFILES), "manifest", "How strictly to treat fields that a manifest doesn't set", "standard"),
    Key("severity", Table(Text(SEVERITIES)), "manifest",
        "Severity overrides for all findings of the selected checks. The longest matching selector wins",
        "no overrides"),
    Key("checks", Table(Table(Anything())), "manifest", "Check options, by check code or name", "built-in values"),
    Key("format", Text(FORMATS), "run", "Report format", "text"),
    Key("output", Texts(or_one=True), "run",
        "Files to write, as FILE or FORMAT=FILE", "standard output", names="report"),
    Key("fail-on", Text(FAIL_LEVELS), "run", "Exit with code 1 for findings of this severity or higher", "error"),
    Key("block", Texts(), "run",
        "Checks whose findings count for `fail-on`, such as CORE. The others are shown as advice", "all checks"),
    Key("fail-on-not-judged", Flag(), "run",
        "With `--new-since`, exit with code 1 if a changed deployment file isn't checked", "false"),
    Key("baseline", Text(), "run",
        "File of suppressed findings, maintained by `archlint baseline`", "none", names="path"),
    Key("exclude", Texts(), "run",
        "Files and folders to exclude, as `.gitignore`-style patterns", "none", names="pattern"),
    Key("others", Texts(or_one=True), "run",
        "Files or folders with other teams' systems, to read but not check. They can be outside the repository",
        "none"),
    Key("env", Texts(or_one=True), "run",
        "Environment to read from the deployment files. Given a list, the gate checks each one", "production"),
    Key("roles", Table(Text(ROLES)), "run",
        "Roles for files and folders that match a pattern, overriding the selection rules",
        "no overrides", names="pattern"),
    Key("applications", Table(Text()), "run",
        "Source folder of each component, if the deployment files don't show it", "none"),
    Key("technologies", Texts(or_one=True), "run",
        "Folders of custom technologies, which override the built-in ones", "none", names="path"),
    Key("prices", Texts(or_one=True), "run",
        "Files with custom prices and capacities, which override the built-in ones", "none", names="path"),
    Key("rules", Texts(or_one=True), "run", "Custom rule files, which run as checks", "none", names="path"),
    Key("metrics", _METRICS, "run",
        "Your metric and label names, for Prometheus queries and rules", "the OpenTelemetry names"),
    Key("manual", Text(), "run",
        "URL where you host the documentation (`make docs`), for links in findings", "no links"),
    Key("require-plugins", Texts(), "run",
        "Plugin packages that must be installed, such as `acme-checks>=1.2`", "none"),
)  # fmt: skip
BY_NAME: Mapping[str, Key] = {key.name: key for key in KEYS}

UNAVAILABLE_KEYS: Mapping[str, str] = {
    "jobs": "manifests are checked in one process",
    "horizon": "only LIM005 forecasts growth, so set its `months` option under `checks`",
}
"""Keys of the configuration language that this version does not support. They are rejected, never skipped."""


def mistakes(data: Mapping[str, Any]) -> Iterator[Mistake]:
    """Yield a mistake for each unknown key and each value of a wrong type in a parsed configuration."""
    for name, value in data.items():
        if name in BY_NAME:
            yield from BY_NAME[name].kind.mistakes(value, (name,))
        elif name in UNAVAILABLE_KEYS:
            yield Mistake((name,), f"`{name}` is not available in this version: {UNAVAILABLE_KEYS[name]}", "key")
        else:
            yield Mistake((name,), f"unknown key `{name}`{suggestion(name, tuple(BY_NAME))}", "key")


def suggestion(word: str, known: tuple[str, ...]) -> str:
    """Return the end of a message about an unknown word: "; did you mean ...?", or else the list of choices."""
    if hint := did_you_mean(word, known) or did_you_mean(word.lower().replace("_", "-"), known):
        return hint
    return f"; expected one of {', '.join(known)}" if known else ""


def kind_of(value: object) -> str:
    """Return the TOML name of a value's type, such as "a table"."""
    names = {bool: "a boolean", str: "a string", int: "an integer", float: "a float", list: "a list", dict: "a table"}
    return names.get(type(value), "a date or time")


def _describe_path(path: Path) -> str:
    """Return a path for a message: the dotted key in backticks, or "item 2 of" and the key."""
    if isinstance(path[-1], int):
        return f"item {path[-1] + 1} of {_describe_path(path[:-1])}"
    return f"`{'.'.join(map(str, path))}`"
