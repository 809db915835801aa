"""The modules that `terraform init` has put below `.terraform/modules` of a root module."""

from __future__ import annotations

import operator
import posixpath
import re
from collections.abc import Sequence

from archlint.importers.expanders.hcl.disk import path_from
from archlint.importers.selection.repository import Repository
from archlint.production.parts import Part

INSTALLED = ".terraform/modules"
_OPTIONAL_SOURCE_PARTS = re.compile(r"^\w+::|\b\w++://|git@|\.git\b|registry\.(?:terraform\.io|opentofu\.org)/")
"""What Terraform adds to a source, or leaves out, when it records it."""
_CONSTRAINT = re.compile(r"(~>|[<>!]?=?) {0,9}v?(\d{1,9}(?:\.\d{1,9}){0,2})")
_COMPARISONS = {"": operator.eq, "=": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le,
                ">": operator.gt, ">=": operator.ge, "~>": operator.ge}  # fmt: skip


class InstalledModules:
    """The modules that `terraform init` has recorded in `modules.json` of one root module."""

    def __init__(self, repository: Repository, root: str) -> None:
        self._repository = repository
        self._root = root
        path = posixpath.join(root, INSTALLED, "modules.json")
        documents = repository.documents(path) if repository.is_file(path) else ()
        self._records = {
            record["Key"].text(): record for document in documents for record in document["Modules"].each()
        }

    def folder(self, calls: Sequence[str], source: str, version: str) -> str | None:
        """Return the folder of the module that these call labels lead to, if its source and version fit, else None."""
        record = self._records.get(".".join(calls))
        if record is None or not _matches_call(record, source, version):
            return None
        folder = path_from(self._repository, self._root, record["Dir"].text() or "")
        return folder if folder and is_installed(folder) else None

    def has_other(self, calls: Sequence[str], source: str, version: str) -> bool:
        """Return whether a remote module is installed for these calls, but from another source or version."""
        record = self._records.get(".".join(calls))
        return record is not None and not source.startswith((".", "/")) and not _matches_call(record, source, version)


def is_installed(path: str) -> bool:
    """Return whether a path lies below `.terraform/modules`."""
    return f"/{INSTALLED}/" in f"/{path}"


def _matches_call(record: Part, source: str, version: str) -> bool:
    """Return whether an installed module has this source, and a version that meets the constraints."""
    if _normalized_source(record["Source"].text() or "") != _normalized_source(source):
        return False
    installed_version = _version_numbers(record["Version"].text() or "")
    return all(
        _meets_constraint(installed_version, sign, _version_numbers(bound))
        for sign, bound in _CONSTRAINT.findall(version)
    )


def _normalized_source(source: str) -> str:
    return _OPTIONAL_SOURCE_PARTS.sub("", source).replace(":", "/").lower()


def _version_numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d{1,9}", version)[:3]]


def _meets_constraint(version: list[int], sign: str, bound: list[int]) -> bool:
    """Return whether a version meets one constraint, such as `>= 1.2`. `~>` lets only the last number grow."""
    pinned_length = max(len(bound) - 1, 1) if sign == "~>" else 0
    compare = _COMPARISONS.get(sign, operator.ne)
    if version[:pinned_length] != bound[:pinned_length]:
        return False
    three_part_bound = [*bound, 0, 0][:3]
    return bool(compare(version, three_part_bound))
