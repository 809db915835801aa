"""HTML as nested tags. All text is escaped, so that no name or comment of a manifest becomes a tag."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.report.style import escape_html


class Html(str):
    """Text that is HTML already."""

    __slots__ = ()


type Inside = str | Iterable[Inside]

EMPTY = frozenset({"br", "wbr", "input", "meta"})
"""Elements that have no end tag."""


def tag(name: str, /, *inside: Inside, **attributes: str | bool | None) -> Html:
    """Return an HTML element with its content escaped.

    `data_name` becomes `data-name` and `class_` becomes `class`. None and False leave an attribute out.
    """
    head = "".join(_attributes(attributes))
    if name in EMPTY:
        return Html(f"<{name}{head}>")
    return Html(f"<{name}{head}>{join_html(*inside)}</{name}>")


def join_html(*parts: Inside) -> Html:
    """Concatenate the parts, and escape those that are plain text."""
    return Html("".join(_flatten_and_escape(parts)))


def _flatten_and_escape(parts: Iterable[Inside]) -> Iterator[str]:
    for part in parts:
        if isinstance(part, Html):
            yield part
        elif isinstance(part, str):
            yield escape_html(part)
        else:
            yield from _flatten_and_escape(part)


def _attributes(attributes: dict[str, str | bool | None]) -> Iterator[str]:
    """Yield the HTML text of the attributes. None and False are left out; True gives only the name."""
    for name, value in attributes.items():
        if value is None or value is False:
            continue
        yield f" {name.rstrip('_').replace('_', '-')}"
        if value is not True:
            yield f'="{escape_html(value)}"'
