"""Data that stays on its volume, but that a server can no longer read or find with its new image or mount."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import differs, edit_of, quoted_values
from archlint.checks.changes.losses import describe_dependants
from archlint.plugin import Trait, either
from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.findings import FileFinding
from archlint.production.parts import Part
from archlint.production.servers import Server, ServerChange, may_never_have_started
from archlint.production.store_versions import is_unreadable


def stranded_data_findings(change: ServerChange, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if the server rejects its data, keeps it off its volume, or mounts another folder of that."""
    old = change.old
    new = change.new
    if old.storage.place is None:
        return
    if old.storage.place == new.storage.place and is_unreadable(old.version, new.version):
        yield _unreadable_finding(change, revisions)
    elif new.storage.is_certain and new.storage.place is None and _is_moved_by_image(change):
        yield _moved_path_finding(change, revisions)
    elif _mounts_other_folder(change):
        yield _sub_path_finding(change, revisions)


def _is_moved_by_image(change: ServerChange) -> bool:
    """Return whether the data's mount stays, but the new image has another data directory."""
    old = change.old
    new = change.new
    is_moved = old.version != new.version and old.storage.path != new.storage.path
    return is_moved and old.storage.target in new.storage.mounts


def edited_sub_paths(change: ServerChange) -> Iterator[tuple[str, Part, Part]]:
    """Yield the path and both `subPath` values of each mount that now shows another folder of the same volume."""
    for target, old in change.old.storage.mounts.items():
        new = change.new.storage.mounts.get(target)
        if new is not None and new.volume == old.volume and new.sub_path.value != old.sub_path.value:
            yield target, old.sub_path, new.sub_path


def _mounts_other_folder(change: ServerChange) -> bool:
    """Return whether another `subPath` certainly hides the data that the server had."""
    old = change.old.storage
    new = change.new.storage
    if old.place is None or new.place in (None, old.place) or may_never_have_started(change.old):
        return False
    return any(
        target == old.target and is_certain(before) and is_certain(after) and differs(before, after)
        for target, before, after in edited_sub_paths(change)
    )


def _unreadable_finding(change: ServerChange, revisions: Revisions) -> FileFinding:
    name = change.address.name
    key = change.new.keys[-1]
    before = _as_quotable(change.old)
    after = _as_quotable(change.new)
    return FileFinding(
        at=change.new.written.origin,
        key="data format",
        summary=f"'{name}' can't read its data with the new `{key}`",
        message=f"'{name}' switches from {before} to {after}, which can't read the data on its volume, so it will "
        f"fail to start{describe_dependants(change.address, revisions)}",
        quoted=(change.old.version.image.tag, change.new.version.image.tag),
        remedy=either(f"Revert `{key}`", "Start a second server on an empty volume, and migrate the data"),
    )


def _as_quotable(server: Server) -> str:
    image = server.version.image
    return f"`{':'.join(filter(None, (image.name, image.tag)))}`"


def _moved_path_finding(change: ServerChange, revisions: Revisions) -> FileFinding:
    name = change.address.name
    path = str(change.new.storage.path).partition("/$")[0]  # without the folder of a node
    return FileFinding(
        at=change.new.written.origin,
        key="data path",
        traits=(Trait.LOST_VOLUME,),
        summary=f"'{name}' will start empty, off its volume",
        message=f"The new image of '{name}' keeps its data in `{path}`, but the volume is mounted at "
        f"`{change.old.storage.target}`. It will start empty and lose its data when the container is replaced"
        f"{describe_dependants(change.address, revisions)}",
        quoted=(change.new.version.image.name, change.new.version.image.tag),
        remedy=either("Revert `image`", f"Migrate the data, and mount the volume so that it holds `{path}`"),
    )


def _sub_path_finding(change: ServerChange, revisions: Revisions) -> FileFinding:
    name = change.address.name
    target = change.old.storage.target or ""
    before = change.old.storage.mounts[target].sub_path
    after = change.new.storage.mounts[target].sub_path
    return FileFinding(
        at=after.origin,
        key="subPath",
        summary=f"'{name}' will start with an empty folder",
        message=f"'{name}' mounts another folder of its volume at `{target}`, because "
        f"{edit_of('subPath', before, after)}. The data stays in the old folder"
        f"{describe_dependants(change.address, revisions)}",
        quoted=quoted_values("subPath", before, after),
        remedy=either("Revert `subPath`", "Move the data to the new folder first"),
    )
