"""Infers from its text what a finding of a plugin or a rule file assumes."""

from __future__ import annotations

import re

from archlint.manifest.text.problems import Path
from archlint.plugin import Finding


def names_default(finding: Finding) -> bool:
    """Return whether `assumes` has the prefix that stands for the trait `ASSUMED_DEFAULT`."""
    return finding.assumes.startswith("the default")


def mentions_field(finding: Finding, path: Path) -> bool:
    """Return whether the formula or message has the last word of the field: "surge" for `deploy.max_surge`."""
    words = re.findall(r"[a-z0-9]+", f"{finding.formula} {finding.message}")
    return str(path[-1]).rpartition("_")[2] in words
