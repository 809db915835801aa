"""An audit of part of a repository names the linked manifests that it skips."""

from __future__ import annotations

import pytest

from tests.support.gate.one_service import manifest
from tests.support.gate.repository import write

CALLER = manifest(3) + "    calls: [{to: pay/web}]\n"


@pytest.fixture(autouse=True)
def monorepo(repository):
    write(
        {
            "shop/archlint.yaml": CALLER,
            "pay/archlint.yaml": manifest(3, "pay"),
            "mail/archlint.yaml": manifest(3, "mail"),
        }
    )


def skipped(archlint, *arguments: str) -> list[str]:
    """Return the systems for which the report names `--workspace`."""
    result = archlint("check", *arguments, "--format", "concise")
    assert result.code == 0
    return [line.split()[2] for line in result.out.splitlines() if "--workspace" in line]


@pytest.mark.parametrize(("folder", "expected"), [("shop", ["pay"]), ("pay", ["shop"]), ("mail", [])])
def test_links_in_both_directions_are_named(folder, expected, archlint, monkeypatch):
    assert skipped(archlint, folder) == expected
    monkeypatch.chdir(folder)
    assert skipped(archlint) == expected
    assert skipped(archlint, "--workspace") == []


@pytest.mark.parametrize("arguments", [(), ("shop", "pay"), ("shop", "--others", "pay"), ("pay", "--exclude", "shop")])
def test_a_manifest_that_is_read_or_excluded_is_not_named(arguments, archlint):
    assert skipped(archlint, *arguments) == []


def test_a_named_file_gets_the_hint_for_what_it_uses(archlint):
    assert skipped(archlint, "shop/archlint.yaml") == ["pay"]


def test_a_system_outside_the_repository_keeps_its_advice(archlint):
    write({"shop/archlint.yaml": CALLER.replace("pay/", "tax/")})
    assert skipped(archlint, "shop") == []
    assert "--others" in archlint("check", "shop").out


def test_a_broken_sibling_changes_no_verdict(archlint):
    write({"mail/archlint.yaml": "calls: [{to: pay/web"})
    assert skipped(archlint, "shop") == ["pay"]
