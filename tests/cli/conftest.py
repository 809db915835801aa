"""Fixtures that the tests of several commands share."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.engine.registry.registry import Registry
from archlint.plugin import WARNING, Check, Finding, Iterator, Options, Service, check
from tests.support.deployments.samples import MODEL


def docstring() -> str:
    return """A service states no owner.

    What it finds: services without `owner`.
      Even small ones.

    Why it matters: nobody is called.

    At 3 AM: call everybody.

    Risky:
        services:
          checkout: {replicas: 2}
    """


@pytest.fixture
def known(monkeypatch: pytest.MonkeyPatch) -> Check:
    """One check alone in the registry."""

    def no_owner(service: Service, analyses: object, options: Options) -> Iterator[Finding]:
        raise NotImplementedError

    no_owner.__doc__ = docstring()
    attached = check("ABC001", "no-owner", severity=WARNING, needs=("owner",), subsumes=("ABC002",), since="0.2")(
        no_owner
    )
    made: Check = attached.check  # type: ignore[attr-defined]
    registry = Registry((made,), (), (), {"ABC001": made, "no-owner": made})
    monkeypatch.setattr("archlint.cli.checks.load_registry", lambda **_: registry)
    return made


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "model.yaml").write_text(MODEL)
    return tmp_path
