"""The compiled plans allow the same paths as the models."""

from __future__ import annotations

from typing import get_origin

import pytest

from archlint.manifest import shapes
from archlint.manifest.fast_path.plans import has_fields, plan_at
from archlint.manifest.models import SECTIONS


def paths_from(path):
    """Yield the path, each allowed path below it, and an index and a made-up key below each of those."""
    yield path
    if arms := shapes.at(path):
        keys = [key for arm in arms if arm.model for key in shapes.fields(arm.model) if path.count(key) < 2]
        for step in (*keys, 0, "made-up"):
            yield from paths_from((*path, step))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("section", [*SECTIONS, "made-up"])
def test_plans_agree_with_the_models_at_every_path(section):
    for path in paths_from((section,)):
        arms = shapes.at(path)
        has_free_keys = any(get_origin(arm.type) is dict and not arm.names_components for arm in arms)
        assert bool(plan_at(path)) == bool(arms), path
        assert has_fields(plan_at(path)) == bool(shapes.model_at(path) or has_free_keys), path
