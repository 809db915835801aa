"""`explain` names the module of each check, so that nobody searches for the code behind a finding."""

from importlib import import_module

import pytest

from archlint.engine.registration import load_registry
from archlint.report.pages.explanation import explanation_of, render_explanation


@pytest.mark.tier("ci")
@pytest.mark.parametrize("check", load_registry().checks, ids=lambda check: check.code)
def test_explain_names_the_module_of_a_check(check):
    text = render_explanation(explanation_of(check), "text")
    (line,) = (line for line in text.splitlines() if line.startswith("module "))
    module = import_module(line.split()[1])
    assert getattr(module, check.function.__name__).check is check
