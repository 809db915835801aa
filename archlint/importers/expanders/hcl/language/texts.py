"""HCL's functions on texts: formats, regular expressions and encodings."""

from __future__ import annotations

import base64
import hashlib
import ipaddress
import json
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from urllib.parse import quote_plus

from archlint.importers.expanders.hcl.language.limits import check_size
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    EvaluationError,
    OpenMap,
    Unknown,
    Value,
    as_list,
    as_number,
    as_plain_data,
    as_text,
    from_plain_data,
    is_known,
    joined,
    links_of,
    value_of_part,
    without_gaps,
)
from archlint.importers.reading.files import ParsedFile
from archlint.importers.reading.rewritten import read_rendered
from archlint.production.parts import Origin, SourceError

_VERB = re.compile(r"(%[-+# 0]{0,5}\d{0,3}(?:\.\d{1,2})?(?:\[\d{1,3}\])?[a-zA-Z%])")
_YAML = re.compile(r"(?:\.ya?ml|values)(?:\.(?:tftpl|tpl|tmpl|template))?$")
_WORD_START = re.compile(r"\b\w")
_JSON_ESCAPES = {ord(sign): f"\\u{ord(sign):04x}" for sign in "<>&\u2028\u2029"}


def json_text(value: Value) -> str:
    """Return a value as compact JSON, escaped as Terraform does it. Unknown parts become gaps."""
    return json.dumps(as_plain_data(value), separators=(",", ":"), ensure_ascii=False).translate(_JSON_ESCAPES)


def encode(value: Value) -> Value:
    """Return a value as a JSON text, as `jsonencode` does. The text is YAML too, and remembers the value."""
    text = json_text(value)
    return Value(text if is_known(value) else Unknown(text), links=links_of([value]), encodes=value)


def is_yaml(name: str) -> bool:
    """Return whether a file name is that of a YAML file, or of a template for one."""
    return _YAML.search(name) is not None


def decode(text: Value) -> Value:
    """Return the value of a JSON or YAML text. If the text is a whole file, the values keep their origins in it."""
    # The result of `jsonencode` or `yamlencode` remembers its original value.
    if text.encodes is not None:
        return text.encodes
    source = as_text(text)
    # The text was rendered from a YAML template, so point its values at the template's lines.
    if text.origin is not None and is_yaml(text.origin.file.name) and text.origin.file.text != source:
        with suppress(SourceError, IndexError):
            value = decode_rendered(text, text.origin)[0]
            return Value(value.data, value.origin, text.links)
    if text.is_unknown:
        return Value(Unknown(), None, text.links)
    if text.origin is not None and text.origin.file.text == source:
        file = text.origin.file
        is_whole_file = True
    else:
        file = ParsedFile("", source)
        is_whole_file = False
    try:
        documents = file.documents
    except SourceError as error:
        raise EvaluationError from error
    value = value_of_part(documents[0]) if documents else Value(None)
    # Origins in a temporary file mean nothing, so drop them by converting to plain data and back.
    return value if is_whole_file else from_plain_data(as_plain_data(value))


def decode_rendered(text: Value, origin: Origin) -> list[Value]:
    """Return the YAML documents of a text that was rendered from the template at `origin`. Raises SourceError."""
    documents = map(value_of_part, read_rendered(without_gaps(as_text(text)), origin))
    inputs = NOT_KNOWN.derived("", *_unknown_pieces(text))
    return [_derived_from(document, inputs) if text.is_unknown else document for document in documents]


def _unknown_pieces(text: Value) -> Iterator[Value]:
    """Yield the unknown values that a template has inserted into a text."""
    if isinstance(text.data, Unknown):
        if not text.data.pieces:
            yield text
        for piece in text.data.pieces:
            yield from _unknown_pieces(piece)


def _derived_from(value: Value, inputs: Value) -> Value:
    """Return a decoded value in which each unknown part may come from any of the inputs."""
    data = value.data
    if isinstance(data, list):
        return value.holding([_derived_from(item, inputs) for item in data])
    if isinstance(data, dict):
        entries = type(data)((key, _derived_from(child, inputs)) for key, child in data.items())
        if isinstance(entries, OpenMap):
            entries.sources = (inputs,)
        return value.holding(entries)
    # Two unknown parts with the same inputs may still differ. The untraceable `NOT_KNOWN` keeps them from matching.
    return value.derived("decode", value, NOT_KNOWN, inputs)


def format_text(pattern: Value, *arguments: Value) -> Value:
    """Return the text that HCL's `format` makes from a pattern and its arguments."""
    if pattern.is_unknown:
        return Value(Unknown(), None, links_of(arguments))
    parts = []
    argument_number = 0
    for index, piece in enumerate(_VERB.split(as_text(pattern))):
        # The pieces alternate between literal text and verbs such as `%s`.
        if index % 2 == 0 or piece == "%%":
            parts.append(Value("%" if index % 2 else piece))
            continue
        verb = piece[-1]
        # `%[2]s` names its argument, counted from 1. Other verbs take the next one.
        flags, _, position = piece[:-1].partition("[")
        argument_number = int(position.removesuffix("]")) if position else argument_number + 1
        parts.append(_format_verb(flags, verb, arguments[argument_number - 1]))
    return joined(parts)


def _format_verb(flags: str, verb: str, value: Value) -> Value:
    """Return one value formatted by a verb such as `d` or `s`, with its flags."""
    if value.is_unknown:
        return value
    if verb in "dxXoeEfgG":
        return Value((flags + verb) % as_number(value))
    if verb == "q" or isinstance(value.data, list | dict) or value.data is None:
        return encode(value)
    return value.holding(f"{flags}s" % as_text(value))


def format_list(pattern: Value, *arguments: Value) -> Value:
    """Return the list that HCL's `formatlist` makes: one formatted text for each item of the list arguments."""
    # A wholly unknown argument may be a list of any length.
    if any(argument.is_unknown and not argument.is_filled for argument in arguments):
        return Value(Unknown(), None, links_of(arguments))
    list_lengths = [len(argument.data) for argument in arguments if isinstance(argument.data, list)]
    length = max(list_lengths, default=1)
    row_size = pattern.size + sum(argument.size for argument in arguments if argument.text)
    check_size(length * row_size)
    columns = []
    for argument in arguments:
        if isinstance(argument.data, list):
            columns.append(as_list(argument))
        else:  # a scalar is repeated in every row
            columns.append([argument] * length)
    return Value([format_text(pattern, *row) for row in zip(*columns, strict=True)])


def replace(text: str, old: str, new: str) -> str:
    """Return the text with `old` replaced by `new`. Raises LimitError if the result would be too large."""
    # For the size limit, 16 characters count as one item.
    check_size(text.count(old) * len(new) / 16)
    return text.replace(old, new)


def _substring(text: str, offset: str, length: str) -> str:
    """Return `length` characters from `offset`, or all the rest for a negative length, as HCL's `substr` does."""
    rest = text[int(offset) :]
    return rest if int(length) < 0 else rest[: int(length)]


def _indent(spaces: str, text: str) -> str:
    """Return the text with every line but the first indented by this many spaces."""
    check_size(int(spaces))
    return replace(text, "\n", "\n" + " " * int(spaces))


def _cidrsubnet(prefix: str, bits: str, number: str) -> str:
    """Return the subnet with this number, in a prefix that is extended by `bits`."""
    network = ipaddress.ip_network(prefix, strict=False)
    length = network.prefixlen + int(bits)
    if not network.prefixlen <= length <= network.max_prefixlen:
        raise EvaluationError
    return f"{network[int(number) << (network.max_prefixlen - length)]}/{length}"


def _hash_function(name: str) -> Callable[[str], str]:
    """Return a function that gives the hex digest of a text with the named algorithm."""
    return lambda text: hashlib.new(name, text.encode(), usedforsecurity=False).hexdigest()


TEXT_FUNCTIONS: Mapping[str, Callable[..., object]] = {
    "lower": str.lower,
    "upper": str.upper,
    "title": lambda text: _WORD_START.sub(lambda match: match[0].upper(), text),
    "trim": str.strip,
    "trimspace": str.strip,
    "trimprefix": str.removeprefix,
    "trimsuffix": str.removesuffix,
    "chomp": lambda text: text.rstrip("\r\n"),
    "startswith": str.startswith,
    "endswith": str.endswith,
    "strcontains": lambda text, part: part in text,
    "strrev": lambda text: text[::-1],
    "split": lambda separator, text: text.split(separator) if separator else list(text),
    "substr": _substring,
    "indent": _indent,
    "parseint": lambda text, base: float(int(text, int(base))),
    "basename": lambda path: path.rstrip("/").rpartition("/")[2] or "/",
    "dirname": lambda path: path.rpartition("/")[0] or ("/" if path.startswith("/") else "."),
    "base64encode": lambda text: base64.b64encode(text.encode()).decode(),
    "base64decode": lambda text: base64.b64decode(text).decode(),
    "urlencode": quote_plus,
    "cidrsubnet": _cidrsubnet,
    "cidrhost": lambda prefix, number: str(ipaddress.ip_network(prefix, strict=False)[int(number)]),
    **{name: _hash_function(name) for name in ("md5", "sha1", "sha256", "sha512")},
}
"""Functions whose arguments are all known texts."""
