"""Decides which workloads run the same image, by its value or else by what it is computed from."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence, Set
from functools import cache, cached_property

from archlint.importers.drafting.technologies import is_from_vendor, is_known_tool
from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT, SourceFile
from archlint.production.programs import ImageExpression, Program, image_name, image_path, normal_image, seems_in_house
lazy from archlint.importers.sources.applications.image_inputs import ImageInputs, inputs_of

ImageIdentity = tuple[str, str, frozenset[str]]
"""An image, and the scope and inputs of its unknown parts."""


class SharedImages:
    """An index of programs by their image. `helpers` are the files with the named templates of Helm charts."""

    def __init__(self, programs: Sequence[Program], helpers: Sequence[SourceFile]) -> None:
        self._helpers = helpers
        self._images = {program.image for program in programs}
        self._inputs = cache(self._trace)
        self._programs: dict[ImageIdentity, list[Program]] = {}
        places = Counter(program.image_expression.place for program in programs)
        for program in programs:
            place = program.image_expression.place
            # A template that is rendered for several workloads may get another image each time.
            is_ambiguous = not image_name(program.image) and place is not None and places[place] > 1
            for identity in [] if is_ambiguous else self.identities(program):
                self._programs.setdefault(identity, []).append(program)

    def _trace(self, expression: ImageExpression) -> ImageInputs:
        return inputs_of(expression, self._helpers)

    def programs_with(self, identity: ImageIdentity) -> list[Program]:
        return self._programs.get(identity, [])

    def identities(self, program: Program) -> list[ImageIdentity]:
        """Return a key that is equal for equal images, and then one that is equal for all their tags and digests.

        A key is missing if its inputs can't be traced. A stock image has no key, since it has none of the team's code.
        """
        name = image_name(program.image)
        if name in word_set("stock image"):
            return []
        image = normal_image(program.image)
        any_version = "/".join(image_path(program.image)) + ":*"
        expression = program.image_expression
        identities: list[ImageIdentity] = []
        if name and UNKNOWN_TEXT not in image:
            identities.append((image, "", frozenset()))
        elif expression.text and (inputs := self._inputs(expression).all):
            identities.append((image, expression.text, inputs))
        if self.has_its_own_tag(program):
            return identities
        if name:
            identities.append((any_version, "", frozenset()))
        elif expression.text and (inputs := self._inputs(expression).of_name):
            identities.append((any_version, expression.text if expression.place else "", inputs))
        return identities

    def has_its_own_tag(self, program: Program) -> bool:
        """Return whether the program's image differs from another one by a tag prefix that matches its name.

        For example, 'shop-docs' runs `shop:docs-1.2`, which is a different build from `shop:1.2`.
        """
        path, _, tag = program.image.rpartition(":")
        for sibling in self._images:
            sibling_path, _, sibling_tag = sibling.rpartition(":")
            if sibling_path != path or sibling_tag == tag:
                continue
            prefix = tag.removesuffix(sibling_tag).strip("-")
            if prefix and prefix != tag and program.component.endswith(prefix):
                return True
        return False

    def is_third_party(self, image: str) -> bool:
        """Return whether an image looks like a proxy, a tool or a vendor's, next to one that may be the team's."""
        # `acme/acme` is named like a vendor's image, but `acme/docs` shows that the account is the team's.
        is_foreign = _has_vendor_name(image) and _account(image) not in self._own_accounts
        return bool(self._own_accounts) and (is_foreign or _is_tool(image))

    @cached_property
    def _own_accounts(self) -> set[str]:
        return {
            _account(image)
            for image in self._images
            if not (image_name(image) in word_set("stock image") or _is_tool(image) or _has_vendor_name(image))
        }

    def are_versions_of_one(self, first: Program, second: Program) -> bool:
        """Return whether nothing but a tag or digest is known to tell two programs' images apart."""
        if not _may_be_equal(image_path(first.image), image_path(second.image)):
            return False
        if image_name(first.image):
            return True
        inputs = self._inputs(first.image_expression).of_name
        other_inputs = self._inputs(second.image_expression).of_name
        return inputs == other_inputs or _are_among(inputs, other_inputs) or _are_among(other_inputs, inputs)


def _is_tool(image: str) -> bool:
    path = "/".join(image_path(image))
    return path.endswith("proxy") or is_known_tool("", path)


def _has_vendor_name(image: str) -> bool:
    path = "/".join(image_path(image))
    return not seems_in_house(path) and is_from_vendor(path)


def _account(image: str) -> str:
    return "".join(image_path(image)[-2:-1])


def may_share_publisher(image: str, own_image: str) -> bool:
    """Return whether an image seems in-house whatever its tag, or is in the same account as one of the team's."""
    return seems_in_house("/".join(image_path(image))) or _account(image) == _account(own_image)


def _may_be_equal(path: Sequence[str], other: Sequence[str]) -> bool:
    """Return whether two paths end alike. An unknown step may hold a registry and any number of folders."""
    if path[-1] != other[-1]:
        return False
    for step, other_step in zip(reversed(path), reversed(other), strict=False):
        if UNKNOWN_TEXT in step + other_step:
            return True
        if step != other_step:
            return False
    return len(path) == len(other)


def _are_among(inputs: Set[str], others: Set[str]) -> bool:
    """Return whether there are inputs, and each is one of the others, a part of one, or holds one."""
    return bool(inputs) and all(
        any(f"{name}.".startswith(f"{other}.") or other.startswith(f"{name}.") for other in others) for name in inputs
    )
