"""Finds single settings in the source of any language: `key: 10`, `key = 10`, `key(10)`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.formats.lookups import Lookup, by_key, common_value
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT
from archlint.production.programs import Value
from archlint.source_code.settings.expressions import Evaluator
from archlint.source_code.settings.holders import has_merge, may_merge
from archlint.source_code.settings.mentions import Form, Mention
from archlint.source_code.settings.overrides import Overrides
from archlint.source_code.settings.text_reader import parse_expression
from archlint.source_code.settings.values import Evaluated, Name, Seconds, is_open
from archlint.source_code.syntax.nodes import EMPTY, SyntaxNode

_SETTINGS_NAME = re.compile(r"conf|cfg|setting|env|const", re.IGNORECASE)
_GO_TAGS = r'[ \t]{1,80}[\w.]{1,40}[ \t]{1,80}`[^`\n]{0,200}env(?:config)?:"(\w{1,80})[^`\n]{0,200}`'
_TAGGED_DEFAULT = re.compile(r'[dD]efault:"([^"]{1,40})"')
_ENVIRONMENTS = ("development", "dev", "local", "test", "ci", "staging", "production")
_LOADS_MORE = re.compile(r"Unmarshal|Decode\(|[mM]erge\w{0,9}\(|Object\.assign|viper\.|flag\.|\.\.\.[\w(]|[ ,{(]\*\*\w")
"""In a configuration file that has one of these, an assigned value may be only a default."""
_LITERAL = re.compile("[:{]")
"""A sign of options, a function or an address that is written in the call itself."""
_MAX_NAMES = 20
_REMEMBERED_FILES = 64


class FileConstants(Evaluator):
    """An evaluator that knows the names which the file, or the configuration files, assign exactly once."""

    def __init__(self, use: LibraryUse, text: Text) -> None:
        super().__init__(use.application.environment, use.origin)
        self._use = use
        self._text = text

    def named(self, name: str) -> Evaluated:
        """Return the value of a name that is assigned once, or else a `Name`."""
        if name in self.names:
            return self.names[name]
        self.names[name] = Evaluated(Name(name))  # ends the recursion if the name refers to itself
        values = _assigned_to_variable(self._text, name)
        if not values and name.isupper():  # a constant may be in a configuration file instead
            values = [value for text in self._config_files_with(name) for value in _assigned_to_variable(text, name)]
        evaluated = self._evaluate_if_single(values)
        if isinstance(evaluated.value, dict):
            evaluated = self._after_changes(name, evaluated)
        # An unknown `config` stays a name, so that `config.max` can still be looked up.
        is_unknown = evaluated.value is UNKNOWN or is_open(evaluated.value)
        if values and not (is_unknown and _SETTINGS_NAME.search(name)):
            self.names[name] = evaluated
        return self.names[name]

    def _after_changes(self, name: str, mapping: Evaluated) -> Evaluated:
        """Return a variable's mapping, in which the entries that a caller or another statement may set are unknown."""
        if any(mention.is_default for mention in self._text.mentions(name)):
            return Evaluated()
        return Overrides(self, self._text).changed(mapping, name)

    def at_place(self, node: SyntaxNode, key: SyntaxNode) -> Evaluated:
        """Evaluate a node. An entry that is written in this file gets the origin of its key."""
        evaluated = self.of(node)
        is_here = node.kind == "pair" and key.name and self._text.text.startswith(key.name, key.start)
        origin = self._text.origin(key.start, key.start + len(key.name)) if is_here else self.at
        return Evaluated(evaluated.value, evaluated.origin or origin)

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
            return self.variable(name, Evaluated(None), EMPTY)

        self.names[dotted] = unresolved  # ends the recursion if the name refers to itself
        values = [value for text in self._config_files_with(name) for value in _assigned_to_key(self._use, text, name)]
        resolved = self._evaluate_if_single(values)
        del self.names[dotted]
        return resolved if isinstance(resolved.value, str | int | float | Seconds) else unresolved

    def _config_files_with(self, name: str) -> list[Text]:
        """Return the source files that mention a name and are this file or are named like configuration."""
        code = self._use.application.code
        if code is None or len(self.names) >= _MAX_NAMES:
            return []
        return [text for text in _config_files_for(self._text, code) if name in text.text]

    def _evaluate_if_single(self, values: Sequence[SyntaxNode]) -> Evaluated:
        return self.of(values[0]) if len(values) == 1 else Evaluated()


@lru_cache(_REMEMBERED_FILES)
def _config_files_for(user: Text, code: Code) -> list[Text]:
    return [text for text in code.sources or () if text is user or _SETTINGS_NAME.search(text.name)]


@lru_cache(_REMEMBERED_FILES)
def _loads_more(code: str) -> bool:
    return _LOADS_MORE.search(code) is not None


def _first_value(mention: Mention) -> SyntaxNode:
    return mention.values[0] if mention.values else EMPTY


def _is_member(text: Text, mention: Mention) -> bool:
    return text.code.endswith(".", 0, mention.start)


def _assigned_to_variable(text: Text, name: str) -> list[SyntaxNode]:
    assignments = (mention for mention in text.mentions(name) if mention.form is Form.ASSIGNED)
    return [_first_value(mention) for mention in assignments if not _is_member(text, mention)]


def _assigned_to_key(use: LibraryUse, text: Text, name: str) -> Iterator[SyntaxNode]:
    """Yield each expression that sets the key or field `name` in a file."""
    has_tags = 'env:"' in text.code or 'envconfig:"' in text.code
    for field in re.finditer(rf"\b{re.escape(name)}{_GO_TAGS}", text.code) if has_tags else ():
        # A Go field with the tags `env:"SIZE" default:"5"` becomes `env('SIZE', '5')`.
        default = _TAGGED_DEFAULT.search(field[0])
        yield parse_expression(f"env('{field[1]}', '{default[1] if default else UNKNOWN_TEXT}')")
    for mention in text.mentions(name):
        value = _first_value(mention)
        is_passed_on = value.kind in ("name", "member") and value.name == name  # `max: config.max`
        is_set = mention.form in (Form.ASSIGNED, Form.KEY) and not is_passed_on
        if is_set and _applies_to_environment(use, text, mention.start):
            # If the file loads more configuration, the value may only be a default.
            yield EMPTY if _loads_more(text.code) else value


def _applies_to_environment(use: LibraryUse, text: Text, offset: int) -> bool:
    """Return whether an offset is outside all sections for other environments, such as those of a knexfile."""
    node_env = use.application.environment.variables.get("NODE_ENV")
    environment = node_env.text if node_env is not None and node_env.is_known else "production"
    others = (mention for name in _ENVIRONMENTS if name != environment for mention in text.mentions(name))
    return not any(other.form is Form.KEY and _is_object(other) and offset in range(*other.span) for other in others)


def _is_object(mention: Mention) -> bool:
    return _first_value(mention).name == "{"


def _value_of(use: LibraryUse, text: Text, key: str, mention: Mention, *, is_passed: bool = False) -> Value:
    """Return the value that a mention gives to a key. It is unknown where the key is only used.

    If its mapping `is_passed` to a constructor as it is, the copies of that mapping don't matter.
    """
    evaluator = FileConstants(use, text)
    origin = text.origin(mention.start, mention.start + len(key))
    evaluator.at = origin
    # Of `Retry(3, attempt => delay)`, only the count is a value.
    has_several = mention.form is Form.CALLED and len(mention.values) > 1
    is_list = has_several and not any(node.kind == "function" for value in mention.values for node in value.walk())
    value = evaluator.of_all(mention.values) if is_list else evaluator.of(_first_value(mention))
    overrides = Overrides(evaluator, text, (*use.library.used, *use.library.constructors))
    value = overrides.applied_to(mention, key, value, follows_copies=not is_passed)
    # An unresolved name is normally unknown, but one such as `exponentialDelay` is itself the value.
    name = value.value.dotted if isinstance(value.value, Name) else ""
    is_backoff_name = name != key and name.lower().endswith(("delay", "exponential"))
    return Value(name if is_backoff_name else value.text, value.origin or origin)


def _constructor_calls(use: LibraryUse, text: Text) -> Iterator[Mention]:
    """Yield each call of the library's constructors, and each object under a key such as `pool:`."""
    for constructor in use.library.constructors:
        is_key = constructor.endswith(":")
        is_symbol = ":" in constructor and not is_key  # Ruby's `request :retry, max: 2`
        for mention in text.mentions(constructor.removesuffix(":").strip('"')):
            has_options = mention.form is Form.KEY and _is_object(mention) if is_key else mention.form is Form.CALLED
            if (has_options or is_symbol) and _applies_to_environment(use, text, mention.start):
                yield mention


def source(use: LibraryUse) -> Lookup:
    """Return a lookup of settings in source code: around the library's constructors, or anywhere if it has none."""
    value_of_key = _value_near_constructors if use.library.constructors else _value_anywhere
    written = by_key(use, lambda key: value_of_key(use, key))
    in_open_options = cache(lambda: _value_in_open_options(use))
    return lambda setting: written(setting) or (in_open_options() if setting.keys else None)


def _client_files_with(use: LibraryUse, words: tuple[str, ...]) -> list[Text]:
    """Return the source files that contain one of the words, limited to the client's own files if those are known."""
    code = use.application.code
    texts = code.having(words) if code else []
    return [text for text in texts if use.sources is None or text in use.sources]


def _value_anywhere(use: LibraryUse, key: str) -> Value | None:
    """Return the value that the client's files agree on for a key, or None if no source file mentions the key."""
    code = use.application.code
    texts = _client_files_with(use, (key,))
    common = common_value(_value_of(use, text, key, mention) for text in texts for mention in text.mentions(key))
    if common is not None or code is None:
        return common
    # If only other files mention the key, they may still set it for this client.
    mentions = code.having((key,))
    return Value(UNKNOWN_TEXT, mentions[0].origin()) if mentions else None


def _value_in_open_options(use: LibraryUse) -> Value | None:
    """Return an unknown value if a client is created with options that spread something unknown, or else None."""
    for word in use.library.used:
        for text in _client_files_with(use, (word,)):
            calls = (mention for mention in text.mentions(word.rstrip("(")) if mention.form is Form.CALLED)
            for call in calls:
                if any(_is_open_argument(FileConstants(use, text), argument) for argument in call.values):
                    return Value(UNKNOWN_TEXT, text.origin(call.start))
    return None


def _is_open_argument(evaluator: FileConstants, argument: SyntaxNode) -> bool:
    value = evaluator.of(argument).value
    is_only_spreads = value is UNKNOWN and (argument.name == "{" or may_merge(argument))
    return is_open(value) or (is_only_spreads and has_merge(argument))


def _value_near_constructors(use: LibraryUse, key: str) -> Value | None:
    """Return a key's value from assignments such as `pool.maxSize = 5`, or else from the constructors' arguments."""
    texts = _client_files_with(use, use.library.constructors)
    is_generic_word = key.isalpha() and key.islower()  # any object may have a `max`
    assigned = (
        _value_of(use, text, key, mention)
        for text in (() if is_generic_word else texts)
        for mention in text.mentions(key)
        if mention.form is Form.ASSIGNED and _is_member(text, mention)
    )
    return common_value(assigned) or common_value(
        _value_in_arguments(use, key, text, call) for text in texts for call in _constructor_calls(use, text)
    )


def _value_in_arguments(use: LibraryUse, key: str, text: Text, call: Mention) -> Value | None:
    """Return a key's value in a constructor's arguments, or in the options object that they name, or None."""
    is_passed = call.form is not Form.KEY
    mentions = text.mentions(key, call.span)
    value = common_value(_value_of(use, text, key, mention, is_passed=is_passed) for mention in mentions)
    if value is not None:
        return value
    start, end = call.span
    start += text.code.startswith(("(", "{"), start)
    is_spread = any(map(has_merge, call.values))
    if not is_spread and call.form in (Form.KEY, Form.ASSIGNED):  # `{pool: {min: 1}, ...extra}`
        is_spread = Overrides(FileConstants(use, text), text).may_add(call, key)
    is_variable = bool(call.values) and not _LITERAL.search(text.code, call.span[0], end)
    passes_only_client = use.library.calls == "named" and call.form is Form.CALLED and len(call.values) == 1
    if not is_spread and (not is_variable or passes_only_client):  # axiosRetry(client)
        return None
    variables = text.mentions(call.values[0].name) if [node.kind for node in call.values] == ["name"] else ()
    options = next((mention for mention in variables if mention.form is Form.ASSIGNED and _is_object(mention)), None)
    return _value_in_arguments(use, key, text, options) if options else Value(UNKNOWN_TEXT, text.origin(start))
