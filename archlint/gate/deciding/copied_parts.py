"""Decides whether added files are the copy of a base, chart or module that was remote, and so not read."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Sequence

lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.files.inventory import Entry
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.changes import Revisions
lazy from archlint.production.identity import Address

_ARCHIVE_ENDING = re.compile(r"-v?\d+\.\d+\.\d.*")
_PATH = re.compile(r"[\w./-]+")


def is_copied_in(
    finding: ReportedFinding, pair: SystemPair, unread: Sequence[Entry], file: Callable[[str], ChangedFile]
) -> bool:
    """Return whether the finding is in a new local copy of a remote base, chart or module.

    `unread` are the parts that only the base revision could not read.
    """
    address = pair.address_of(finding)
    if pair.revisions is None or address is None:
        return False
    # A patch or chart values for an object show that it was already deployed, and so was the rest of its file.
    if _was_partly_known(address, pair.revisions):
        return True
    in_same_file = (item.address for item in pair.revisions.after.objects if item.file.name == finding.file)
    if any(_was_partly_known(other, pair.revisions) for other in in_same_file):
        return True
    remote = (entry for entry in unread if not entry.is_rejected)
    return any(_takes_place_of(entry, file(entry.path), finding.file, address.name) for entry in remote)


def _was_partly_known(address: Address, revisions: Revisions) -> bool:
    """Return whether the base revision knew the address partly: by a patch, chart values or a module call."""
    workload = revisions.before.workload_at(address)
    return revisions.before.hides(address) or (workload is not None and workload.is_partial)


def _takes_place_of(unread: Entry, source: ChangedFile, copy: str, name: str) -> bool:
    """Return whether the added file `copy` replaces the remote part that the file `source` referred to.

    It does if it is a declared subchart, if a path deleted from `source` contains the object's `name`, or if a
    rewritten line now points at the copy.
    """
    if _is_declared_subchart(unread, source, copy):
        return True
    deleted_paths = (path for line in source.deleted for path in _PATH.findall(source.base[line - 1]))
    if any(name in re.split(r"[./]", path) for path in deleted_paths):
        return True
    rewritten_lines = (source.head[line - 1] for line, base_lines in source.replaced.items() if base_lines)
    for path in (path for line in rewritten_lines for path in _PATH.findall(line)):
        # Kustomize and Terraform start at the file, Argo CD and Flux at the root.
        targets = (posixpath.join(posixpath.dirname(unread.path), path), path)
        if any(f"{copy}/".startswith(f"{posixpath.normpath(target)}/") for target in targets):
            return True
    return False


def _is_declared_subchart(unread: Entry, source: ChangedFile, copy: str) -> bool:
    """Return whether the copy is in `charts/`, and the chart had already declared it as a dependency."""
    # Helm looks for a dependency in `charts/`, as a folder or an archive, so no line has to change.
    folder = posixpath.join(posixpath.dirname(unread.path), "charts", "")
    if not copy.startswith(folder):
        return False
    name = _ARCHIVE_ENDING.sub("", copy.removeprefix(folder).partition("/")[0])
    return any(name in _PATH.findall(line) for line in source.base)
