"""Chooses the YAML parser."""

from __future__ import annotations

from typing import Any

import yaml

LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
"""libyaml's parser. If pip built PyYAML without libyaml, PyYAML's own parser reads the same, more slowly."""
