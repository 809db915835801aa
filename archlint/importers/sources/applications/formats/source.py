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
_ASSIGNMENT_OR_CALL = r"""["']?[ \t]{0,40}(?:(\()|:=|=>|=(?!=)|:|,)"""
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
        if name in self.names:
            return self.names[name]
        self.names[name] = Evaluated(Name(name))  # ends the recursion if the name refers to itself
        if destructured := _destructured_from_env(name, self._text):
            default = destructured[1] or None
            self.names[name] = self.of_source_text(f"os.getenv('{name}', {default})")
        elif expressions := self._expressions_assigned_to(name):
            evaluated = self._evaluate_if_single(expressions)
            # An unknown `config` stays a name, so that `config.max` can still be looked up.
            if evaluated.value is not UNKNOWN or not _SETTINGS_NAME.search(name):
                self.names[name] = evaluated
        return self.names[name]

    def _expressions_assigned_to(self, name: str) -> list[str]:
        """Return what this file assigns to a name. An upper-case constant may be in a configuration file instead."""
        # Matches `name =`, `name: Type =` and Go's `name, err :=`.
        assignment = re.compile(rf"(?<![\w.]){re.escape(name)}(?:[ ]?[:,][ ]?\w{{1,20}})?[ \t]{{0,40}}:?=(?![=>])")
        texts = [self._text]
        if name.isupper() and not assignment.search(self._text.code):
            texts = self._config_files_with(name)
        return [_expression_at(text, match.end()) for text in texts for match in assignment.finditer(text.code)]

    def member(self, owner: Name, name: str) -> Evaluated:
        """Evaluate a name such as `config.pool.max` from the only place in configuration code that sets `max`."""
        unresolved = super().member(owner, name)
        if not isinstance(unresolved.value, Name):
            return unresolved
        dotted = unresolved.value.dotted
        is_being_resolved = dotted in self.names
        if not _SETTINGS_NAME.search(owner.dotted) or is_being_resolved:
            return unresolved
        if name.isupper() and name in self.environment.variables:
            return self.of_source_text(f"os.getenv('{name}')")

        self.names[dotted] = unresolved  # ends the recursion if the name refers to itself
        expressions: list[str] = []
        for text in self._config_files_with(name):
            expressions += _assigned_expressions(self._use, text, name)
        # `max: config.max` only passes the value on.
        definitions = [expression for expression in expressions if not expression.strip().endswith(f".{name}")]
        resolved = self._evaluate_if_single(definitions)
        del self.names[dotted]
        return resolved if isinstance(resolved.value, str | int | float | Seconds) else unresolved

    def _config_files_with(self, name: str) -> list[Text]:
        """Return the source files that mention a name and are this file or are named like configuration."""
        code = self._use.application.code
        texts = code.having((name,)) if code and len(self.names) < _MAX_NAMES else []
        return [text for text in texts if text is self._text or _SETTINGS_NAME.search(text.name)]

    def _evaluate_if_single(self, expressions: list[str]) -> Evaluated:
        return self.of_source_text(expressions[0]) if len(expressions) == 1 else Evaluated()


def _destructured_from_env(name: str, text: Text) -> re.Match[str] | None:
    """Return the match of `const { NAME = 5 } = process.env` for a name, or None. Group 1 is the default."""
    pattern = rf"\b{re.escape(name)}\b(?: ?= ?([^,{{}}\n]{{1,80}}+))?[^{{}};]{{0,800}}\}} ?= ?process\.env\b"
    return re.search(pattern, text.code) if name.isupper() else None


def _expression_at(text: Text, start: int) -> str:
    return text.code[start : expression_end(text.code, start)]


def _assigned_expressions(use: LibraryUse, text: Text, name: str) -> Iterator[str]:
    """Yield the source of each expression that sets the key or field `name` in a file."""
    for match in re.finditer(rf"""(?<![\w$]){re.escape(name)}\b(["']?[ \t]{{0,40}}[:=](?![=>]))?""", text.code):
        is_assigned = bool(match[1])  # a `:` or `=` follows the name
        if tags := _GO_TAGS.match(text.code, match.end()):
            # A Go field with the tags `env:"SIZE" default:"5"` becomes `env('SIZE', '5')`.
            all_tags, variable = tags.group(0, 1)
            default = _TAGGED_DEFAULT.search(all_tags)
            yield f"env('{variable}', '{default[1] if default else UNKNOWN_TEXT}')"
        elif is_assigned and _applies_to_environment(use, text, match.start()):
            # If the file loads more configuration, the value may only be a default. An empty expression is unknown.
            expression = "" if _LOADS_MORE.search(text.code) else _expression_at(text, match.end())
            if expression.strip() not in ("number", "string"):  # TypeScript types
                yield expression


def _applies_to_environment(use: LibraryUse, text: Text, offset: int) -> bool:
    """Return whether an offset is outside all sections for other environments, such as those of a knexfile."""
    node_env = use.application.environment.variables.get("NODE_ENV")
    environment = node_env.text if node_env is not None and node_env.is_known else "production"
    sections = _SECTION.finditer(text.code, max(0, offset - _MAX_LENGTH), offset)
    for section in sections:
        section_name = section[1]
        if section_name != environment and offset <= expression_end(text.code, section.end(), stops=""):
            return False
    return True


def evaluate_in_file(use: LibraryUse, text: Text, expression: str) -> Evaluated:
    """Evaluate an expression with the constants of a source file."""
    return _Constants(use, text).of_source_text(expression)


def _values_of_key(use: LibraryUse, text: Text, key: str, start: int, end: int) -> Iterator[Value]:
    """Yield the value of each mention of a key in a span of source. It is unknown where none is set: `{ max }`."""
    code = text.code
    for match in re.compile(rf"(?<![\w-]){re.escape(key)}(?![\w.-])(?:{_ASSIGNMENT_OR_CALL})?").finditer(
        code, start, end
    ):
        evaluator = _Constants(use, text)
        origin = text.origin(match.start(), match.start() + len(key))
        evaluator.at = origin
        is_set = len(match.group()) > len(key)
        opening_bracket = match[1]
        expression = _value_expression(code, match.end(), is_call=bool(opening_bracket)) if is_set else ""
        value = evaluator.of_source_text(expression) if expression.strip() else Evaluated()
        # An unresolved name is normally unknown, but one such as `exponentialDelay` is itself the value.
        is_backoff_name = isinstance(value.value, Name) and value.value.dotted.lower().endswith(
            ("delay", "exponential")
        )
        yield Value(value.value.dotted if is_backoff_name else value.text, value.origin or origin)


def _value_expression(code: str, start: int, *, is_call: bool) -> str:
    """Return the source of the value at `start`, in `key: value` or in the call `key(value)`."""
    if not is_call:
        return code[start : expression_end(code, start)]
    arguments = code[start : expression_end(code, start, stops="")]
    if "=>" in arguments and "," in arguments:  # keep only the count in `Retry(3, attempt => delay)`
        return arguments[: expression_end(arguments, 0, stops=",")]
    return arguments


def _constructor_argument_spans(use: LibraryUse, texts: list[Text]) -> Iterator[tuple[Text, int, int]]:
    """Yield the file, start and end of the arguments of each call of the library's constructors."""
    for text in texts:
        for name in use.library.constructors:
            for match in re.finditer(rf"{re.escape(name)}(?![\w.])\s{{0,4}}([({{])?", text.code):
                # Only a Ruby call such as `request :retry, max: 2` may omit the bracket.
                has_bracket = bool(match[1])
                if (has_bracket or name.endswith("retry")) and _applies_to_environment(use, text, match.start()):
                    yield text, match.end(), _arguments_end(text.code, match.end(), has_bracket=has_bracket)


def _arguments_end(code: str, start: int, *, has_bracket: bool) -> int:
    """Return where a call's arguments end: at the closing bracket, or else on the first line without a final comma."""
    if has_bracket:
        return expression_end(code, start, stops="")
    end = expression_end(code, start, stops="\n")
    while end < len(code) and code[start:end].rstrip().endswith(","):
        end = expression_end(code, end + 1, stops="\n")
    return end


def source(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in source code: around the library's constructors, or anywhere if it has none."""
    if use.library.constructors:
        return by_key(use, lambda key: _value_near_constructors(use, key))
    return by_key(use, lambda key: _value_anywhere(use, key))


def _client_files_with(use: LibraryUse, words: tuple[str, ...]) -> list[Text]:
    """Return the source files that contain one of the words, limited to the client's own files if those are known."""
    code = use.application.code
    texts = code.having(words) if code else []
    return [text for text in texts if use.sources is None or text in use.sources]


def _value_anywhere(use: LibraryUse, key: str) -> Value | None:
    """Return the value that the client's files agree on for a key, or None if no source file mentions the key."""
    code = use.application.code
    texts = _client_files_with(use, (key,))
    common = common_value(value for text in texts for value in _values_of_key(use, text, key, 0, len(text.text)))
    if common is not None or code is None:
        return common
    # If only other files mention the key, they may still set it for this client.
    mentions = code.having((key,))
    return Value(UNKNOWN_TEXT, mentions[0].origin()) if mentions else None


def _value_near_constructors(use: LibraryUse, key: str) -> Value | None:
    """Return a key's value from assignments such as `pool.maxSize = 5`, or else from the constructors' arguments."""
    assignment = re.compile(rf"\.({re.escape(key)})[ \t]{{0,40}}=(?!=)")
    texts = _client_files_with(use, use.library.constructors)
    assigned: list[Value] = []
    is_generic_word = key.isalpha() and key.islower()  # any object may have a `max`
    if not is_generic_word:
        for text in texts:
            for match in assignment.finditer(text.code):
                assigned += _values_of_key(use, text, key, match.start(1), match.end())
    return common_value(assigned) or common_value(
        _value_in_arguments(use, key, text, start, end) for text, start, end in _constructor_argument_spans(use, texts)
    )


def _value_in_arguments(use: LibraryUse, key: str, text: Text, start: int, end: int) -> Value | None:
    """Return a key's value in a constructor's arguments, or in the options object that they name, or None."""
    value = common_value(_values_of_key(use, text, key, start, end))
    arguments = text.code[start:end]
    is_spread = "..." in arguments or "**" in arguments
    is_variable = bool(arguments.strip()) and ":" not in arguments and "{" not in arguments
    has_options_elsewhere = is_spread or is_variable
    passes_only_client = use.library.calls == "named" and "," not in arguments  # axiosRetry(client)
    if value is None and has_options_elsewhere and not passes_only_client:
        variable = arguments.strip(", ")
        options = re.search(rf"\b{re.escape(variable)}\b{_OPENS_OPTIONS}", text.code)  # `variable = {`
        if options is None:
            return Value(UNKNOWN_TEXT, text.origin(start))
        return _value_in_arguments(use, key, text, options.end() - 1, expression_end(text.code, options.end(), ""))
    return value
