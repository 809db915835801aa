"""Finds single settings in the source of any language: `key: 10`, `key = 10`, `key(10)`."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.expressions import Evaluated, Evaluator, Name, Seconds
from archlint.importers.sources.applications.formats.lookups import Lookup, by_key, common_value
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT
from archlint.production.programs import Value

_MARK = re.compile(r"""[(\[{)\]},;\n]|"[^"\n]{0,300}"|'[^'\n]{0,300}'|//""")
_SETS = r"""["']?[ \t]{0,40}(?:(\()|:=|=>|=(?!=)|:|,)"""
_MAX_LENGTH = 4000
_SETTINGS_NAME = re.compile(r"conf|cfg|setting|env|const", re.IGNORECASE)
_GO_TAGS = re.compile(r'[ \t]{1,80}[\w.]{1,40}[ \t]{1,80}`[^`\n]{0,200}env(?:config)?:"(\w{1,80})[^`\n]{0,200}`')
_TAGGED_DEFAULT = re.compile(r'[dD]efault:"([^"]{1,40})"')
_SECTION = re.compile(r"""\b(development|dev|local|test|ci|staging|production)["']?:\s{0,9}\{""")
_OPENS_OPTIONS = r"(?:(?:: ?[\w.]{1,60})?\s{0,4}=|\n)\s{0,40}\{"
_LOADS_MORE = re.compile(r"Unmarshal|Decode\(|[mM]erge\w{0,9}\(|Object\.assign|viper\.|flag\.|\.\.\.\w")
"""In a configuration file that has one of these, an assigned value may be only a default."""
_MAX_NAMES = 20


def expression_end(text: str, start: int, stops: str = ",;\n") -> int:
    """Return the offset at which the expression at `start` ends: at one of `stops` or its closing bracket."""
    depth = 0
    for match in _MARK.finditer(text, start, start + _MAX_LENGTH):
        mark = match[0]
        if mark in "([{":
            depth += 1
        elif mark in ")]}":
            depth -= 1
        if depth < 0 or (depth == 0 and stops and (mark in stops or mark == "//")):
            return match.start()
    return min(len(text), start + _MAX_LENGTH)


class _Constants(Evaluator):
    """An evaluator that knows the names which the file, or the configuration files, assign exactly once."""

    def __init__(self, use: LibraryUse, text: Text) -> None:
        super().__init__(use.application.environment, use.origin)
        self._use = use
        self._text = text

    def named(self, name: str) -> Evaluated:
        """Return the value of a name that is assigned once or is read from `process.env`, or else a `Name`."""
        if name not in self.names:
            # The placeholder ends the recursion if the name refers to itself.
            self.names[name] = Evaluated(Name(name))
            if destructured := _destructured_from_env(name, self._text):
                self.names[name] = self.of_other(f"os.getenv('{name}', {destructured[1] or None})")
                return self.names[name]
            assignment = rf"(?<![\w.]){re.escape(name)}(?:[ ]?[:,][ ]?\w{{1,20}})?[ \t]{{0,40}}:?=(?![=>])"
            places = [(self._text, match.end()) for match in re.finditer(assignment, self._text.code)]
            if not places and name.isupper():
                places = [
                    (text, match.end())
                    for text in self._config_files_with(name)
                    for match in re.finditer(assignment, text.code)
                ]
            value = self._evaluate_if_single([_expression_at(text, offset) for text, offset in places])
            if places and (value.value is not UNKNOWN or not _SETTINGS_NAME.search(name)):
                self.names[name] = value
        return self.names[name]

    def member(self, owner: Name, name: str) -> Evaluated:
        """Evaluate a name such as `config.pool.max` by its last part, also if a Go tag binds that to a variable."""
        plain_member = super().member(owner, name)
        if (
            not isinstance(plain_member.value, Name)
            or not _SETTINGS_NAME.search(owner.dotted)
            or plain_member.value.dotted in self.names
        ):
            return plain_member
        if name.isupper() and name in self.environment.variables:
            return self.of_other(f"os.getenv('{name}')")
        # The placeholder ends the recursion if the name refers to itself.
        self.names[plain_member.value.dotted] = plain_member
        expressions = [
            expression
            for text in self._config_files_with(name)
            for expression in _assigned_expressions(self._use, text, name)
        ]
        value = self._evaluate_if_single(
            [expression for expression in expressions if not expression.strip().endswith(f".{name}")]
        )
        del self.names[plain_member.value.dotted]
        return value if isinstance(value.value, str | int | float | Seconds) else plain_member

    def _config_files_with(self, name: str) -> list[Text]:
        """Return the source files that mention a name and are this file or are named like configuration."""
        code = self._use.application.code
        texts = code.having((name,)) if code and len(self.names) < _MAX_NAMES else []
        return [text for text in texts if text is self._text or _SETTINGS_NAME.search(text.name)]

    def _evaluate_if_single(self, expressions: list[str]) -> Evaluated:
        return self.of_other(expressions[0]) if len(expressions) == 1 else Evaluated()


def _destructured_from_env(name: str, text: Text) -> re.Match[str] | None:
    """Return the match of `const { NAME = 5 } = process.env` for a name, or None. Group 1 is the default."""
    pattern = rf"\b{re.escape(name)}\b(?: ?= ?([^,{{}}\n]{{1,80}}+))?[^{{}};]{{0,800}}\}} ?= ?process\.env\b"
    return re.search(pattern, text.code) if name.isupper() else None


def _expression_at(text: Text, start: int) -> str:
    return text.code[start : expression_end(text.code, start)]


def _assigned_expressions(use: LibraryUse, text: Text, name: str) -> Iterator[str]:
    """Yield the source of each expression that sets the key or field `name` in a file."""
    for match in re.finditer(rf"""(?<![\w$]){re.escape(name)}\b(["']?[ \t]{{0,40}}[:=](?![=>]))?""", text.code):
        if tags := _GO_TAGS.match(text.code, match.end()):
            default = _TAGGED_DEFAULT.search(tags[0])
            yield f"env('{tags[1]}', '{default[1] if default else UNKNOWN_TEXT}')"
        elif match[1] and _applies_to_environment(use, text, match.start()):
            # If the file loads more configuration, the value may only be a default. An empty expression is unknown.
            expression = "" if _LOADS_MORE.search(text.code) else _expression_at(text, match.end())
            if expression.strip() not in ("number", "string"):  # TypeScript types
                yield expression


def _applies_to_environment(use: LibraryUse, text: Text, offset: int) -> bool:
    """Return whether an offset is outside all sections for other environments, such as those of a knexfile."""
    node_env = use.application.environment.variables.get("NODE_ENV")
    environment = node_env.text if node_env is not None and node_env.is_known else "production"
    sections = _SECTION.finditer(text.code, max(0, offset - _MAX_LENGTH), offset)
    return all(
        section[1] == environment or expression_end(text.code, section.end(), "") < offset for section in sections
    )


def evaluate_in_file(use: LibraryUse, text: Text, expression: str) -> Evaluated:
    """Evaluate an expression with the constants of a source file."""
    return _Constants(use, text).of_other(expression)


def _values_of_key(use: LibraryUse, text: Text, key: str, start: int, end: int) -> Iterator[Value]:
    """Yield the value of each mention of a key in a span of source. It is unknown where none is set: `{ max }`."""
    code = text.code
    for match in re.compile(rf"(?<![\w-]){re.escape(key)}(?![\w.-])(?:{_SETS})?").finditer(code, start, end):
        evaluator = _Constants(use, text)
        evaluator.at = origin = text.origin(match.start(), match.start() + len(key))
        is_set = len(match[0]) > len(key)
        is_call = bool(match[1])
        stops = "" if is_call else ",;\n"
        expression = code[match.end() : expression_end(code, match.end(), stops)] if is_set else ""
        if is_call and "=>" in expression and "," in expression:  # a count, and a function for the waits
            expression = expression[: expression_end(expression, 0, ",")]
        value = evaluator.of_other(expression) if expression.strip() else Evaluated()
        is_backoff_name = isinstance(value.value, Name) and value.value.dotted.lower().endswith(
            ("delay", "exponential")
        )
        yield Value(value.value.dotted if is_backoff_name else value.text, value.origin or origin)


def _constructor_argument_spans(use: LibraryUse, texts: list[Text]) -> Iterator[tuple[Text, int, int]]:
    """Yield the file, start and end of the arguments of each call of the library's constructors."""
    for text in texts:
        for name in use.library.constructors:
            for match in re.finditer(rf"{re.escape(name)}(?![\w.])\s{{0,4}}([({{])?", text.code):
                # Group 1 is the opening bracket. Only a `retry` call may omit it.
                if (match[1] or name.endswith("retry")) and _applies_to_environment(use, text, match.start()):
                    end = expression_end(text.code, match.end(), "" if match[1] else "\n")
                    while not match[1] and end < len(text.code) and text.code[match.end() : end].rstrip().endswith(","):
                        end = expression_end(text.code, end + 1, "\n")  # in Ruby, a comma continues the line
                    yield text, match.end(), end


def source(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in source code: in later assignments, or in the constructors' arguments."""
    code = use.application.code
    constructors = use.library.constructors

    def sources_with(words: tuple[str, ...]) -> list[Text]:
        return [text for text in (code.having(words) if code else []) if use.sources is None or text in use.sources]

    def value_of_key(key: str) -> Value | None:
        if not constructors:
            common = common_value(
                value for text in sources_with((key,)) for value in _values_of_key(use, text, key, 0, len(text.text))
            )
            if common is not None or code is None:
                return common
            # If only other files mention the key, they may still set it for this client.
            mentions = code.having((key,))
            return Value(UNKNOWN_TEXT, mentions[0].origin()) if mentions else None
        assignment = re.compile(rf"\.({re.escape(key)})[ \t]{{0,40}}=(?!=)")
        texts = sources_with(constructors)
        assigned = (
            value
            for text in (() if key.isalpha() and key.islower() else texts)  # any object may have a `max`
            for match in assignment.finditer(text.code)
            for value in _values_of_key(use, text, key, match.start(1), match.end())
        )
        return common_value(assigned) or common_value(
            _value_in_arguments(use, key, *span) for span in _constructor_argument_spans(use, texts)
        )

    return by_key(use, value_of_key)


def _value_in_arguments(use: LibraryUse, key: str, text: Text, start: int, end: int) -> Value | None:
    """Return a key's value in a constructor's arguments, or in the options object that they name, or None."""
    value = common_value(_values_of_key(use, text, key, start, end))
    arguments = text.code[start:end]
    # The options are spread from another object, or passed as a variable.
    has_options_elsewhere = (
        "..." in arguments or "**" in arguments or (arguments.strip() and not {":", "{"} & set(arguments))
    )
    passes_only_client = use.library.calls == "named" and "," not in arguments  # axiosRetry(client)
    if value is None and has_options_elsewhere and not passes_only_client:
        options = re.search(rf"\b{re.escape(arguments.strip(', '))}\b{_OPENS_OPTIONS}", text.code)
        if options is None:
            return Value(UNKNOWN_TEXT, text.origin(start))
        return _value_in_arguments(use, key, text, options.end() - 1, expression_end(text.code, options.end(), ""))
    return value
