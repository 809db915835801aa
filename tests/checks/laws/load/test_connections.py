"""Idle connections and ports: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing


def test_idle_timeouts_name_the_server_that_does_not_say() -> None:
    text = "services: {a: {calls: [{to: b, connections: {reuse: true, idle_timeout: 60s}}]}, b: {}}"
    assert missing("LAW026", text) == [("services.*.idle_timeout",)]


def test_the_ports_of_an_instance_are_an_option() -> None:
    text = "services: {a: {replicas: 1, load: {peak: 100/s}, calls: [{to: b, connections: {reuse: false}}]}, b: {}}"
    assert found("LAW026", text) == []
    heavy = text.replace("100/s", "471/s")
    (finding,) = found("LAW026", heavy)
    assert finding.exposure == pytest.approx(471 * 60 / 28232)
