"""Finds the fields that a Fix quotes in backticks, so that they can be replaced by the keys of a deployment file."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct
from msgspec.structs import replace


class Quote(Struct, frozen=True):
    """A `field` or `field: value` in backticks, with the plain text before and after it."""

    before: str
    field: str
    value: str
    after: str

    @property
    def text(self) -> str:
        return f"`{self.field}: {self.value}`" if self.value else f"`{self.field}`"

    @property
    def only_names_the_field(self) -> bool:
        """Return whether it is a field without a value, alone in brackets."""
        return not self.value and self.before.endswith(" (") and self.after.startswith(")")

    def written_as(self, text: str) -> str:
        return self.before + text + self.after

    def left_out(self) -> str:
        """Return the text around the quote, without the quote and its brackets."""
        return self.before.removesuffix(" (") + self.after.removeprefix(")")

    def without_gloss(self) -> Quote:
        """Return the quote without a bracket that explains the field, as in "`lease` (the visibility timeout)"."""
        is_glossed = not self.value and self.after.startswith(" (the ") and ")" in self.after
        return replace(self, after=self.after.partition(")")[2]) if is_glossed else self

    def with_value_replaced(self, old: str, new: str) -> Quote:
        """Return the quote with the first whole word `old` in the text after it replaced by `new`."""
        words = self.after.split(" ")
        for index, word in enumerate(words):
            if word.rstrip(".,;") == old:
                words[index] = word.replace(old, new)
                break
        return replace(self, after=" ".join(words))


def rewrite_quotes(text: str, rewrite: Callable[[Quote], str]) -> str:
    """Return the text with each quoted field rewritten. `rewrite` returns the new text from `before` to `after`."""
    rewritten, *rest = text.split("`")
    if len(rest) % 2:  # a backtick is not closed
        return text
    # The pieces alternate between quoted code and the plain text after it.
    for code, after in zip(rest[::2], rest[1::2], strict=True):
        field, _, value = code.partition(": ")
        is_field = field.replace(".", "").replace("_", "").isalnum()
        rewritten = rewrite(Quote(rewritten, field, value, after)) if is_field else f"{rewritten}`{code}`{after}"
    return rewritten
