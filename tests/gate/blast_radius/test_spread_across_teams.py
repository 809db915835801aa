"""A change that exposes a flow to an existing finding blocks its author, whichever team owns the finding or flow."""

import pytest

from archlint.engine import session
from tests.support.teams import Company

pytestmark = pytest.mark.tier("ci")

FILES = {
    "shop/archlint.yaml": """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 5/s, slo: 99.9%}
services:
  web:
    replicas: 3
    calls:
      - {to: billing/api, access: read, timeout: 3s}
""",
    "billing/archlint.yaml": """\
archlint: 1
system: {name: billing}
flows:
  report: {entry: legacy, peak: 500/s, slo: 99.9%}
services:
  api:
    replicas: 3
  legacy:
    replicas: 1
    calls: [{to: archive, access: write, timeout: 300ms}]
datastores:
  archive: {technology: postgresql, nodes: 3, failover: {automatic: true}, backup: none}
""",
}


@pytest.fixture(params=["root", "exports", "in parts"])
def company(request, tmp_path, archlint, monkeypatch):
    if request.param == "in parts":
        monkeypatch.setattr(session, "LARGE", 0)
    return Company(tmp_path, archlint, monkeypatch).set_up(request.param.replace("in parts", "root"), FILES)


def add_call(company, fields):
    return company.edit("shop/archlint.yaml", "3s}", f"3s}}\n      - {{timeout: 1s, {fields}}}")


def test_a_write_to_their_database_without_a_backup_blocks_at_the_own_edit(company):
    line = add_call(company, "to: billing/archive, access: write")
    (finding,) = (found for found in company.gate("shop") if found["code"] == "OPS010")
    assert finding["file"] in ("archlint.yaml", "shop/archlint.yaml")
    assert finding["line"] == line
    assert "'shop/buy'" in finding["message"]


@pytest.mark.parametrize("fields", ["to: billing/archive, access: read", "to: billing/legacy, required: false"])
def test_a_read_or_an_optional_call_passes(company, fields):
    add_call(company, fields)
    assert company.gate("shop") == []


def test_exposing_their_flow_to_an_own_single_point_blocks(company):
    line = company.edit("billing/archlint.yaml", "replicas: 3", "replicas: 3\n    calls: [{to: legacy, timeout: 1s}]")
    (finding,) = (found for found in company.gate("billing") if found["code"] == "LAW120")
    assert "'shop/buy'" in finding["message"]
    assert [edit["line"] for edit in finding["edits"]] == [line]
