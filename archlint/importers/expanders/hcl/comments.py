"""Comments for archlint in HCL, after `#` or `//`, or in a `/* */` that ends its line."""

from __future__ import annotations

import re

from archlint.manifest.text.comments import Comment, directives_in
from archlint.production.parts import SourceFile

ENDINGS = (".tf", ".tofu", ".tfvars", ".hcl")
_SLASHES_BEFORE_MARK = re.compile(r"(?<!\S)//(?=[ \t]*archlint)")
_BLOCK = re.compile(r"/\*([^\r\n*]*)\*/(?=[ \t]*(?:[\r\n]|\Z))")


def comments_of(file: SourceFile) -> list[Comment]:
    """Return the comments for archlint in an HCL file."""
    if "archlint" not in file.text.lower():
        return []
    from archlint.importers.expanders.hcl.language.parsing import comment_starts

    starts = set(comment_starts(file.text))
    # Rewrite `//` and `/* */` comments as `#` comments of the same length, so that positions stay valid.
    characters = list(_SLASHES_BEFORE_MARK.sub("# ", file.text))  # also after another comment
    for start in starts:
        if file.text.startswith("//", start):
            characters[start : start + 2] = "# "
        elif block_comment := _BLOCK.match(file.text, start):
            content = block_comment[1].strip()
            end = block_comment.end()
            characters[start:end] = "#" + content.rjust(end - start - 1)
    return directives_in("".join(characters), file.lines, lambda index: index not in starts)
