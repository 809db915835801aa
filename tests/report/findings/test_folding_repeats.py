"""Findings with one cause get a line each, unless one fix resolves them all."""

import re

import pytest

from archlint.report import RenderOptions, render
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"
CHARGES = """\
jobs: {dues: {every: 1d, replicas: 3, calls: [{to: stripe, access: write}]}}
externals: {stripe: {technology: stripe}}
flows: {join: {entry: site, retries: 1, slo: 99%}}
services:
  site: {calls: [{to: stripe, access: write}]}
"""
both_formats = pytest.mark.parametrize("format", ["text", "markdown"])


def shown(body, code, format):
    return render(lint(HEAD + body, select=(code,), name="a.yaml"), format, RenderOptions(columns=200))


@both_formats
@pytest.mark.parametrize("defaults", ["", "defaults: {call: {idempotency: none}}\n"])
def test_a_repeat_with_another_fix_has_its_own_line(format, defaults):
    text = shown(CHARGES + defaults, "PRM070", format)
    assert re.search(r"Also PRM070 (\(warning\) )?at `?a.yaml:\d.*(instances of 'dues'|'dues' instances)", text)
    assert "Also applies to" not in text


@pytest.mark.parametrize("format", ["full", "markdown"])
def test_longer_formats_have_its_fix(format):
    assert "`replicas: 1`" in shown(CHARGES, "PRM070", format)


@both_formats
def test_findings_from_one_default_share_a_line(format):
    body = "defaults: {service: {replicas: 1}}\nservices: {a: {calls: [b]}, b: {}}\n"
    text = shown(body + "flows: {buy: {entry: a, slo: 99.9%}}", "LAW120", format)
    assert re.findall(r"Also.*", text) == ["Also applies to 'a'."]


def test_a_finding_that_is_not_whole_lists_its_repeats(make_finding, make_report):
    merged = [make_finding(at=(line, 1, 2), causes=(("db",),)) for line in (2, 3)]
    text = render(make_report(make_finding(at=(1, 1, 2)), *merged), "text", RenderOptions())
    assert re.findall(r"yaml:(\d+)", text) == ["1", "2", "3"]


def test_repeats_that_read_alike_share_a_line(make_finding, make_report):
    repeats = [
        make_finding(code="ABC002", at=(line, 1, 2), message=f"{line}x", summary="is sent twice", causes=(("db",),))
        for line in (2, 3, 4)
    ]
    report = make_report(make_finding(at=(1, 1, 2), causes=(("db",),), priority=20), *repeats)
    (line,) = re.findall(r"Also .*", render(report, "text", RenderOptions()))
    assert ":2, 3, 4: is sent twice" in line
    assert render(report, "full", RenderOptions()).count("Also ") == 3


def test_a_shortened_list_keeps_the_repeat_with_another_fix(make_finding, make_report):
    similar = [
        make_finding(at=(line, 1, 2), message=f"is sent {line} times", causes=(("db",),), hint="Add a key.")
        for line in range(1, 21)
    ]
    other = make_finding(at=(21, 1, 2), causes=(("db",),), hint="Add a lock.")
    text = render(make_report(*similar, other), "text", RenderOptions())
    assert re.findall(r"yaml:(\d+)", text) == ["1", "21", *"23456789"]
    assert "Also 11 more" in text
