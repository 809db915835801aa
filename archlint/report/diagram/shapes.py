"""Defines the shape of each kind of component, the colours, and the width of text."""

from __future__ import annotations

import re
from collections.abc import Mapping

HEIGHT, FLAT = 46.0, 30.0
"""The height of a component with two rows of text, and with only its name."""
LID = 4.0
"""Pixels that a store is higher, for its lid."""

LIGHT = {"paper": "#fff", "tint": "#f4f4f2", "soft": "#595e63", "ink": "#15181a", "bad": "#b63200", "warn": "#7a5400"}
DARK = {"paper": "#121416", "tint": "#1b1e21", "soft": "#a3a9af", "ink": "#eceeef", "bad": "#ff8d61", "warn": "#e0b04c"}

RULES = """\
text{font:12px Inter,system-ui,sans-serif;fill:var(--soft)}.bg,.shape{fill:var(--paper)}.band{fill:var(--tint)}
.name{font-size:13px;font-weight:600;fill:var(--ink)}.head{font-size:16px;font-weight:600;fill:var(--ink)}
.shape{stroke:var(--ink);stroke-width:1.25}.member{fill:var(--ink)}.glyph{fill:var(--paper);stroke:var(--soft)}
.edge{fill:none;stroke:var(--soft);stroke-width:1.25}.message{stroke-dasharray:6 4}
.fallback{stroke-dasharray:1.5 3.5;stroke-width:1.75}.needs{stroke-width:.75}.tip{fill:var(--soft);fill:context-stroke}
.optional{stroke-dasharray:9 2.5 2 2.5}.async{stroke-dasharray:12 4}.rule{stroke:var(--paper);stroke-width:2}
.tip.sample{fill:var(--soft)}.hollow{fill:var(--paper);stroke:var(--soft)}
.use{stroke:var(--soft);stroke-width:3}.over{stroke:var(--bad)}.error{fill:var(--bad)}.warning{fill:var(--warn)}
.idle{opacity:.4}.hit{stroke:var(--bad);stroke-width:2.25}.quiet .shape{stroke:var(--soft)}.quiet .name{font-weight:400}
.down .shape{fill:var(--bad);stroke:var(--bad)}.down text{fill:var(--paper)}
.failing .shape{stroke:var(--bad);stroke-width:2.5}.failing .said,.late .said{fill:var(--bad)}
.late .shape{stroke:var(--bad);stroke-width:2;stroke-dasharray:5 3}"""
"""How the classes of a picture look, by variables that the page defines around it."""


def _css_with_colours(colours: Mapping[str, str]) -> str:
    """Return the CSS rules with colours in place of variables, which not every SVG viewer supports."""
    return re.sub(r"var\(--(\w+)\)", lambda match: colours[match[1]], RULES)


STYLE = f"{_css_with_colours(LIGHT)}\n@media(prefers-color-scheme:dark){{{_css_with_colours(DARK)}}}"

NARROW = frozenset("ijlftr.,:;|'!()[]/ I-")
WIDE = frozenset("mwMW@%…")


def text_width(text: str, size: float = 13) -> float:
    """Estimate the width in pixels of bold sans text: a little more than in Inter, as much as in DejaVu Sans."""
    return size * sum(map(_char_width_in_em, text))


def _char_width_in_em(char: str) -> float:
    if char in NARROW:
        return 0.42
    # The CJK blocks, whose characters are full-width, start at U+2E80.
    if char in WIDE or char >= "\u2e80":
        return 1.05
    return 0.8 if char.isupper() else 0.68


def lid_height(kind: str) -> float:
    """Return the extra height in pixels of a store's lid, which moves its texts down. Other kinds have 0."""
    return LID if kind == "datastore" else 0.0


def outline(kind: str, width: float, height: float = HEIGHT) -> str:
    """Return the SVG path data for the shape of a kind of component, with its corner at (0, 0)."""
    w, h = width, height
    # An upright cylinder. Only a datastore gets a lid.
    if kind in ("datastore", "cache"):
        half = w / 2
        arc = f"a{half:g} 4 0 0"
        closed = f"M0 4{arc} 1 {w:g} 0v{h - 8:g}{arc} 1 {-w:g} 0z"
        return closed + (f"M0 4{arc} 0 {w:g} 0" if kind == "datastore" else "")
    # A cylinder on its side.
    if kind == "broker":
        end = f"a4 {h / 2:g} 0 0"
        return f"M4 0h{w - 8:g}{end} 1 0 {h:g}h{8 - w:g}{end} 1 0 {-h:g}zM{w - 4:g} 0{end} 0 0 {h:g}"
    # A rectangle with cut corners.
    if kind == "external":
        return f"M8 0H{w - 8:g}L{w:g} 8V{h - 8:g}L{w - 8:g} {h:g}H8L0 {h - 8:g}V8z"
    # A rounded rectangle, which is a pill for a client.
    r = h / 2 if kind == "client" else 4
    return (
        f"M{r:g} 0H{w - r:g}a{r:g} {r:g} 0 0 1 {r:g} {r:g}V{h - r:g}a{r:g} {r:g} 0 0 1 {-r:g} {r:g}"
        f"H{r:g}a{r:g} {r:g} 0 0 1 {-r:g} {-r:g}V{r:g}a{r:g} {r:g} 0 0 1 {r:g} {-r:g}z"
    )


GLYPHS = {
    "datastore": "M0 1.5a5.5 1.5 0 0 1 11 0v6a5.5 1.5 0 0 1-11 0zM0 1.5a5.5 1.5 0 0 0 11 0",
    "cache": "M0 1.5a5.5 1.5 0 0 1 11 0v6a5.5 1.5 0 0 1-11 0z",
    "broker": "M1.5 0h8a1.5 4.5 0 0 1 0 9h-8a1.5 4.5 0 0 1 0-9zM8.5 0a1.5 4.5 0 0 0 0 9",
    "external": "M3 0h5l3 3v3l-3 3H3L0 6V3z",
    "client": "M4.5 0h2a4.5 4.5 0 0 1 0 9h-2a4.5 4.5 0 0 1 0-9z",
}
"""Small versions of the shapes, 11 pixels wide and 9 high. Other kinds are drawn as services."""


def glyph(kind: str, x: float, y: float) -> str:
    """Return the SVG of the small icon for a kind of component."""
    return f'<path class="glyph" transform="translate({x:.1f} {y:.1f})" d="{GLYPHS.get(kind, "M0 0h11v9H0z")}"/>'


def sign(severity: str, x: float, y: float) -> str:
    """Return the SVG of a square for errors or a triangle for warnings, so that colour is not the only signal."""
    return f'<path class="{severity}" d="M{x:.1f} {y:.1f}{"h8v8h-8z" if severity == "error" else "m4 -1l5 9h-10z"}"/>'
