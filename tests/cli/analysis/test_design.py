"""`archlint design`: what it writes, where, and with which exit code."""

from __future__ import annotations

import json
from pathlib import Path

import jsonschema
import pytest
import yaml
from click.testing import CliRunner, Result

from archlint.cli.main import group

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[3]
ANSWERS = json.loads((ROOT / "schemas" / "answers.schema.json").read_text(encoding="utf-8"))
REQUIREMENTS = json.loads((ROOT / "schemas" / "requirements.schema.json").read_text(encoding="utf-8"))
FIVE = "peak: 50/s\ndata: 20GB\ngrowth: 5%/month\nobjective: 99.9%\nbudget: 800 USD/month\n"


def ask(*arguments: str) -> Result:
    return CliRunner().invoke(group, ["design", *arguments, "--today", "2026-12-01"], standalone_mode=False)


@pytest.fixture
def five(tmp_path: Path) -> str:
    file = tmp_path / "requirements.yaml"
    file.write_text(FIVE, encoding="utf-8")
    return str(file)


def test_the_manifest_stands_alone_below_its_reasons(five: str) -> None:
    found = ask(five)
    assert found.return_value == 0
    assert yaml.safe_load(found.stdout)["archlint"] == 1
    assert "# Rejected options" in found.stdout


def test_a_file_gets_the_manifest_and_the_terminal_the_reasons(five: str, tmp_path: Path) -> None:
    target = tmp_path / "archlint.yaml"
    found = ask(five, "-o", str(target))
    # 20ms of the store, 1ms to its standby, 3ms of its own
    assert "only meet their SLAs), p99 24ms" in " ".join(found.stdout.split())
    assert max(map(len, found.stdout.splitlines()[:-1])) <= 80
    assert f"next: archlint check {target}" in found.stdout
    check = CliRunner().invoke(group, ["check", str(target), "--isolated"], standalone_mode=False)
    assert check.return_value == 0


def test_json_is_what_the_schema_says(five: str) -> None:
    found = json.loads(ask(five, "--format", "json", "--alternatives", "2").stdout)
    jsonschema.Draft202012Validator(ANSWERS).validate(found)
    assert found["outcome"] == "designed"
    assert {one["verdict"] for one in found["validation"]} == {"met"}
    assert all(one["source"] for one in found["assumptions"])


def test_what_is_impossible_exits_with_1(tmp_path: Path) -> None:
    file = ROOT / "fixtures" / "requirements" / "impossible" / "continents.yaml"
    target = tmp_path / "none.yaml"
    found = ask(str(file), "-o", str(target))
    assert found.return_value == 1
    assert found.stdout.startswith("No design found. None of the designs archlint tried")
    assert "`home_regions: true`" in found.stdout
    assert not target.exists()


def test_mistakes_are_named_with_their_places(tmp_path: Path) -> None:
    file = tmp_path / "r.yaml"
    file.write_text("peak: 50\nbudgt: 3\n", encoding="utf-8")
    with pytest.raises(Exception, match=r"r\.yaml:1:7: 50 has no unit[\s\S]*r\.yaml:2:1: unknown key `budgt`"):
        raise ask(str(file)).exception or AssertionError


def test_prices_of_ones_own_change_the_design(five: str, tmp_path: Path) -> None:
    """A managed database that costs 50 times as much."""
    names = [f"db.{family}.{size}" for family in ("m8g", "r8g") for size in ("large", "xlarge", "2xlarge", "4xlarge")]
    names += ["db.t4g.small", "db.t4g.medium"]
    row = "{{provider: aws, technology: rds, engine: mysql, pays: instance, item: {}, usd: 9, per: hour}}"
    rows = map(row.format, names)
    prices = tmp_path / "prices.yaml"
    prices.write_text("prices:\n" + "".join(f"  - {row}\n" for row in rows), encoding="utf-8")
    dear = json.loads(ask(five, "--format", "json", "--prices", str(prices)).stdout)
    assert "Amazon RDS for PostgreSQL" not in [part["option"] for part in (dear["proposal"] or {"parts": []})["parts"]]


def test_the_fixtures_are_what_the_schema_of_requirements_says() -> None:
    for file in sorted((ROOT / "fixtures" / "requirements").rglob("*.yaml")):
        jsonschema.Draft202012Validator(REQUIREMENTS).validate(yaml.safe_load(file.read_text(encoding="utf-8")))


@pytest.mark.parametrize("text", ["", "# later\n", "- 50/s\n"])
def test_a_file_without_keys_is_asked_for_its_peak(text: str, five: str) -> None:
    Path(five).write_text(text, encoding="utf-8")
    assert "start with your peak request rate, such as `peak: 50/s`" in str(ask(five).exception)


def test_an_external_may_be_named_like_an_extension(five: str) -> None:
    Path(five).write_text("peak: 5/s\nexternals: [{name: x-ray}]\n", encoding="utf-8")
    assert list(yaml.safe_load(ask(five).stdout)["externals"]) == ["external-x-ray"]
