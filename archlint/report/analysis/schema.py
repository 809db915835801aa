"""Generates schemas/answers.schema.json, which describes the answers that commands write with `--format json`."""

from __future__ import annotations

import json
from pathlib import Path

from archlint.design.result import Design
from archlint.queries.cost import Cost
from archlint.queries.graph import Graph
from archlint.queries.headroom import Headroom
from archlint.queries.impact import Impact
from archlint.queries.ranking import Ranking
from archlint.queries.slo import Objectives
from archlint.report.analysis.encoding import schema_of

KINDS: dict[str, type] = {
    "impact": Impact,
    "ranking": Ranking,
    "slo": Objectives,
    "headroom": Headroom,
    "graph": Graph,
    "cost": Cost,
    "design": Design,
}
"""The record of each `kind`."""


def write_schemas(folder: Path) -> None:
    text = json.dumps(schema_of(KINDS), indent=2, ensure_ascii=False) + "\n"
    (folder / "answers.schema.json").write_text(text, encoding="utf-8")
