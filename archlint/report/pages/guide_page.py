"""The page of a guide or a recipe."""

from __future__ import annotations

from archlint.knowledge.guides.reading import Guide
from archlint.report.pages.explanation import Explanation


def explanation_of_guide(guide: Guide) -> Explanation:
    item = {"id": guide.topic, "title": guide.title, "text": guide.text}
    return Explanation(
        "guide", guide.title, summary="", properties={}, sections={}, examples={}, item=item, source=guide.text
    )
