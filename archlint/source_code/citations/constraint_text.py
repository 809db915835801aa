"""Reads the declarations and drops of unique constraints from models, schemas and migrations of any format.

It takes the smallest piece of text around a word such as `unique` that names a column, and knows no ORM.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from archlint.source_code.citations.migrations import DROP
from archlint.source_code.citations.source_files import CLOSING, OPENING, CodeFile
from archlint.source_code.vocabulary import is_named, plain, words_in

_UNIQUE = re.compile(
    r"(?i)(?<!find)(?<!not)unique(?!\w{0,20}(?:violation|error|exception))|primary[ _]?key|@id\b|OneToOne"
)
_REDECLARATION = re.compile(r"AlterField|AlterUniqueTogether(?=\([^{\[]{0,200}?(?:set\(\)|None))")
_OPTION = re.compile(r"""(?i)\w++["']?\s*+(?:=>|[:=])\s*+(true|false|nil|none)\b""")
_LIST = re.compile(
    r"""(?i)(?<!db_)index(?![:"]| ?=)|constraint|together|uniqueness|\bfields\b|(?:unique|key) ?\((?!\))"""
)
_CONDITION = re.compile(r"(?is)(?:(?<![a-z])|(?<=Index)|(?<=Has))(?:where|condition|filter|partial).*+")
_NAME = re.compile(
    r"""(?i)(?:\b(?:name|map|storagekey|hasdatabasename)["']?\s*+(?:=>|[:=(])\s*+:?"""
    r"|\b(?:index|constraint|key)(?: concurrently| if(?: not)? exists)*+ (?!on\b)"
    r"""|(?:_constraint|_index)\((?:op\.f\()?(?=["'])|(?:constraint|index)\(["']\w++["'], (?=["']))"""
    r"""["'`]?(?:\w++"?\."?)?(\w++)"""
)
_TABLE = re.compile(
    r"(?i)(?:table(?: if(?: not)? exists| only)?|(?:table|model)_?name_*+|entity(?=<)|schema::create|\.define"
    r"|(?:add|remove)_?(?:index|\w{0,7}constraint)|\bon(?: only)?(?= \S++ ?(?:\(|using|;))"
    r"""|(?:drop|create)_\w{0,7}constraint\([^,]{0,120},|UniqueTogether\(\s*+name)[\s(<=:"'`\[]++"""
    r"""(?:\w++"?\."?)?(\w++)(?! ?[=:])"""
)
_CLASS = re.compile(r"\b(?:class|model|type|const|func) \(?(\w++)|\b([A-Z]\w*+)\.init\(")
_DECORATORS = re.compile(r"(?:@\w++(?:\(.*\))? ?)++")
_FIELD = re.compile(r"(?:private |public |protected )?(?:\w++ \w++;|\w++[!?]?: \w++[^,\n]*+(?:\n|$))")
_ROLLBACK = re.compile(r"(?i)\b(?:down|downgrade|reverse_sql)\b")
_INDEX_TAG = re.compile(r"(?i)uniqueIndex:\w++")
_MAX_ITEM = 2000
_MAX_WIDENINGS = 4
_MAX_ITEMS = 2000


class UniqueConstraint(NamedTuple):
    """A declaration, or a statement that drops one. `words` include its columns, as `columns_in` names them.

    If it `is_list`, they are all columns. Otherwise it is an option of one field.
    """

    tables: frozenset[str]
    words: frozenset[str]
    name: str
    condition: str
    is_list: bool


class PlacedConstraint(NamedTuple):
    constraint: UniqueConstraint
    file: CodeFile
    line: int


def declarations_in(file: CodeFile) -> Iterator[PlacedConstraint]:
    for placed, item in _items_with(_UNIQUE, file):
        # `uniqueVisitors` is no declaration, and nor is a mention outside any model.
        names = re.findall(r"(?i)\b(?=\w{0,80}?unique)\w++", item)
        is_other_name = bool(names) and all(map(columns_in, names))
        is_in_model = placed.constraint.tables or placed.constraint.is_list or _OPTION.search(item)
        if not is_other_name and not DROP.search(item) and is_in_model:
            yield placed


def drops_in(file: CodeFile) -> Iterator[PlacedConstraint]:
    """Yield each statement that drops an index or a constraint, or that declares a field or its constraints anew."""
    yield from (placed for placed, _ in _items_with(DROP, file))
    for placed, item in _items_with(_REDECLARATION, file):
        fields = columns_in(" ".join(_NAME.findall(item)[:1])) if "AlterField" in item else frozenset()
        yield placed._replace(constraint=placed.constraint._replace(words=fields, name=""))


def columns_in(code: str) -> frozenset[str]:
    """Return the names that may be columns. `order`, `order_id` and `orderId` are the same."""
    names = re.findall(r"\b[A-Za-z_]\w++", code)
    columns = (name for name in names if not all(is_named("schema word", word) for word in words_in(name)))
    return frozenset(plain(name).removesuffix("id") or "id" for name in columns)


def table_name(name: str) -> str:
    """Return a name that is the same for `payments`, `Payment` and `paymentRepository`."""
    words = (word for word in words_in(name) if not is_named("no table", word) and not is_named("mapping", word))
    return re.sub(r"(?:ie|y|e)?s?$", "", "".join(words))


def _items_with(pattern: re.Pattern[str], file: CodeFile) -> Iterator[tuple[PlacedConstraint, str]]:
    """Yield each statement, field or argument that has the pattern, with its text, unless it is for a rollback."""
    if not pattern.search(file.text) or _ROLLBACK.search(file.path):
        return
    rollback = re.search(r"(?i)--[ +]*+(?:goose|migrate)[ :]down", file.text)
    text = "\n".join(file.lines[: file.text.count("\n", 0, rollback.start())] if rollback else file.lines)
    for match in list(pattern.finditer(text))[:_MAX_ITEMS]:
        option = _OPTION.match(text, match.start())
        line = text.count("\n", 0, match.start())
        is_disabled = option is not None and option[1].lower() != "true"
        if is_disabled or any(_ROLLBACK.search(file.lines[head]) for head in (line, *file.parents(line))):
            continue
        span = _item_around(text, match.start(), file.language.name)
        constraint = _constraint_in(text[span], _tables_of(file, line, text, span), file)
        yield PlacedConstraint(constraint, file, line), text[span]


def _constraint_in(item: str, tables: frozenset[str], file: CodeFile) -> UniqueConstraint:
    if tag := _INDEX_TAG.search(item):  # gorm puts all fields with one tag into one index
        fields = (code.split()[0] for code in file.lines if tag[0] in _INDEX_TAG.findall(code))
        return UniqueConstraint(tables, columns_in(" ".join(fields)), "", _condition_in(item), is_list=True)
    if not _LIST.search(item) and not DROP.search(item):
        return UniqueConstraint(tables, columns_in(item), "", "", is_list=False)
    head = _CONDITION.sub("", item)
    names = _NAME.findall(item)
    known = {*names, *_TABLE.findall(item)}
    words = columns_in(" ".join(word for word in re.findall(r"\w+", head) if word not in known))
    return UniqueConstraint(tables, words, "".join(names[-1:]), _condition_in(item), is_list=True)


def _condition_in(item: str) -> str:
    return re.sub(r"""[\s'"`(),;]""", "", "".join(_CONDITION.findall(item))).lower()


def _tables_of(file: CodeFile, line: int, text: str, span: slice) -> frozenset[str]:
    """Return the table that an item or its SQL statement names, or else those of the blocks and classes around it."""
    start = text.rfind(";", 0, span.start) + 1 if file.language.name == "sql" else span.start
    names = _TABLE.findall(text[span]) or _TABLE.findall(text[start : span.stop])
    if not names:
        heads = [*file.parents(line)][::-1] or [line]
        around = "\n".join(file.lines[head] for head in (*heads, line))
        # A decorator of a class is outside its block.
        below = re.match(r"(?s)[^;]{0,400}?\bclass (\w++)", text[span.start :])
        decorated = [below[1]] if below and file.lines[heads[0]].startswith(("@", "[", "#[")) else []
        body = "\n".join(file.lines[inner] for inner in file.block(heads[0]))
        declared = re.findall(r"""(?i)(?:table_?name_*+|db_table) ?[=:] ?["'](\w++)""", body)
        classes = [*map("".join, _CLASS.findall(around)), *decorated, *declared]
        names = [*_TABLE.findall(around), *classes]
    return frozenset(map(table_name, names)) - {""}


def _item_around(text: str, position: int, language: str) -> slice:
    """Return the smallest argument or statement around a position that names a column.

    Example: the whole assignment for `unique` in `order_id = CharField(max_length=40, unique=True)`.
    """
    is_option = _OPTION.match(text, position) is not None
    is_sql = language == "sql"
    start = stop = position
    for _ in range(_MAX_WIDENINGS):
        separators = ";" if is_option or language == "ruby" else ",;"  # Ruby's arguments need no brackets
        start = _boundary(text, start, -1, separators, is_sql=is_sql)
        stop = _boundary(text, stop, 1, separators, is_sql=is_sql)
        item = text[start:stop]
        before = text[start - 1 : start]
        # An option's siblings only name a column if they are those of an index.
        names_column = columns_in(item) and (not is_option or _LIST.search(item))
        if names_column or before not in (*OPENING, ","):
            break
        is_option = before == ","
        if not is_option:
            start -= 1
            stop += 1
    return slice(start, stop)


def _boundary(text: str, position: int, step: int, separators: str, *, is_sql: bool) -> int:
    """Return the nearest offset in one direction at which an item ends, at the same depth of brackets."""
    inwards, outwards = (OPENING, CLOSING) if step > 0 else (CLOSING, OPENING)
    depth = 0
    index = position - (step < 0)
    while 0 <= index < len(text) and abs(index - position) < _MAX_ITEM:
        character = text[index]
        depth += (character in inwards) - (character in outwards)
        is_in_tag = not is_sql and character == ";" and text[index + 1 : index + 2].isalpha()  # `size:40;unique`
        is_line_end = character == "\n" and not is_sql and not _continues(text, index)
        if depth < 0 or (depth == 0 and (is_line_end or (character in separators and not is_in_tag))):
            break
        index += step
    return index + (step < 0)


def _continues(text: str, line_break: int) -> bool:
    """Return whether the line after a line break belongs to the same item, as a field does to its decorator."""
    above = text[text.rfind("\n", 0, line_break) + 1 : line_break].strip()
    below = text[line_break : line_break + _MAX_ITEM].lstrip()
    if _DECORATORS.fullmatch(above):
        return re.match(r"(?:\w++ ){0,2}?class ", below) is None
    if above in (")", "})"):
        return below.startswith(("@", ".")) or _FIELD.match(below) is not None
    return above.endswith((",", ".", *OPENING)) or below.startswith((".", "->", ")", "]", "ON ", "WHERE "))
