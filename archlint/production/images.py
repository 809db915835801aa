"""Takes an image reference apart, and tells a mirror of an image from another image."""

from __future__ import annotations

from msgspec import Struct

from archlint.knowledge.generated.known_signs import IMAGES
from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import image_path, normal_image

UPSTREAM = "library"
"""The publisher of an official image, and of one from the product's own makers."""
_SHORTEST_PRODUCT_NAME = 4


class Image(Struct, frozen=True):
    """An image, whatever its registry. `publisher` is None in a private registry, whose folders may mean anything."""

    publisher: str | None = UPSTREAM
    name: str = ""
    tag: str = ""
    digest: str = ""

    @property
    def is_from_vendor(self) -> bool:
        """Return whether its makers or a well-known publisher built it, so that its tag and paths are theirs."""
        return self.publisher is not None and _is_vendor(self.publisher, self.name)

    def is_copy_of(self, other: Image) -> bool:
        """Return whether both are versions of one image, possibly in different registries."""
        if self.name != other.name:
            return False
        publishers = {self.publisher, other.publisher}
        if len(publishers) == 1 or publishers == {None, UPSTREAM}:
            return True
        # A mirror may drop the publisher's folder.
        return None in publishers and self.tag == other.tag


def image_of(reference: str) -> Image:
    """Return the parts of a reference such as `docker.io/bitnami/redis:7.2@sha256:...`."""
    *folders, name = image_path(reference)
    path, _, digest = normal_image(reference).lower().partition("@")
    tag = path.rpartition("/")[2].partition(":")[2]
    return Image(_publisher(folders, name), name, "" if tag == "latest" else tag, digest)


def _publisher(folders: list[str], name: str) -> str | None:
    if not folders:
        return UPSTREAM
    owner = folders[-1].removesuffix("legacy")  # Bitnami moved its images to `bitnamilegacy`
    is_makers = owner.startswith(name) or (len(owner) >= _SHORTEST_PRODUCT_NAME and name.startswith(owner))
    if is_makers:
        return UPSTREAM
    registry = folders[0]
    is_host = any(mark in registry for mark in (".", ":", UNKNOWN_TEXT, "localhost"))
    is_private = is_host and registry not in word_set("public registry")
    return None if is_private and not _is_vendor(owner, name) else owner


def _is_vendor(owner: str, name: str) -> bool:
    return owner == UPSTREAM or owner in word_set("publisher of products") or f"{owner}/{name}" in IMAGES
