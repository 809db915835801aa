"""Comments for archlint in HCL, after `#` or `//`, or in a `/* */` that ends its line."""

from __future__ import annotations

from archlint.importers.reading.comments import comments_starting_at
from archlint.manifest.text.comments import Comment
from archlint.production.parts import SourceFile
lazy from archlint.importers.expanders.hcl.language.parsing import comment_starts

ENDINGS = (".tf", ".tofu", ".tfvars", ".hcl")


def comments_of(file: SourceFile) -> list[Comment]:
    """Return the comments for archlint in an HCL file."""
    return comments_starting_at(file, set(comment_starts(file.text)))
