"""Builds the system and the analyses of a small manifest."""

from __future__ import annotations

import datetime

from archlint.analysis.analyses import Analyses
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.elements import System
from archlint.system.workspace import link

TODAY = datetime.date(2026, 11, 15)


def analyses_of(text: str, catalogue: Catalogue | None = None) -> Analyses:
    loaded = load(f"archlint: 1\nsystem: {{name: shop}}\n{text}".encode(), "shop.archlint.yaml")
    assert [problem.message for problem in loaded.problems] == []
    return Analyses(link([loaded]).systems, catalogue or Catalogue(), TODAY)


def system_of(text: str) -> System:
    loaded = load(f"archlint: 1\nsystem: {{name: shop}}\n{text}".encode(), "shop.archlint.yaml")
    assert [problem.message for problem in loaded.problems] == []
    workspace = link([loaded])
    return next(iter(workspace.systems.values()))
