"""What commands print of broken files, of manifests and of files that are none: never a secret."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.report import FORMATS

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

S = "zq7kx9"
MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 1}}\n"


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("compose.yaml", f"services:\n  web: {{image: a, environment: {{PASSWORD: {S}}}\n"),
        ("compose.yaml", f"services:\n  web:\n    environment:\n      PASSWORD: *{S}\n"),
        ("compose.yaml", f"services:\n  web:\n    environment:\n      PASSWORD: @{S}\n"),
        ("compose.yaml", f"services:\n  web:\n    environment:\n      PASSWORD: 'a\n      B: {S}\n"),
        ("compose.yaml", f"services:\n  web:\n    environment:\n    PASSWORD: a: {S}\n"),
        ("compose.yaml", f"services: &{S}\n  web: *{S}\n"),
        ("compose.yaml", f'services:\n  web: {{environment: {{PASSWORD: "\\q{S}"}}}}\n'),
        ("compose.yaml", f"services:\n  web: {{environment: {{PASSWORD: !{S}!a b}}}}\n"),
        ("compose.yaml", f"services:\n  web: {{environment: {{PASSWORD: \x01{S}}}}}\n"),
        ("compose.json", f'{{"services":{{"web":{{"environment":{{"PASSWORD":"{S}}}}}}}}}'),
        ("compose.json", f'{{"services":{{"web":{{"environment":{{"PASSWORD":{S}}}}}}}'),
        ("compose.json", f'{{"services":{{"web":{{"environment":{{"PASSWORD":"\\{S}"}}}}}}}}'),
    ],
)
def test_errors_of_broken_files_name_a_place_and_quote_nothing(
    archlint: Run, tmp_path: Path, name: str, text: str
) -> None:
    file = tmp_path / name
    manifest = tmp_path / "archlint.yaml"
    file.write_text(text)
    manifest.write_text(MANIFEST)
    for arguments in (
        ("import", "compose", file),
        ("import", "auto", file),
        ("check", "--from", "compose", file),
        ("drift", manifest, "--against", "compose", file),
    ):
        result = archlint(*arguments)
        assert result.code in (1, 2)
        assert S not in result.out + result.err
        assert name in result.err


def test_a_manifest_is_quoted_without_its_credentials(archlint: Run, tmp_path: Path) -> None:
    file = tmp_path / "archlint.yaml"
    file.write_text(
        "archlint: 1\nsystem: {name: shop}\ndatastores:\n"
        f"  db: {{nodes: many, settings: {{requirepass: {S}}}, x-url: 'redis://:{S}@db:6379'}}\n"
        f"  other: {{nodes: 'postgres://me:{S}@db'}}\n"
    )
    result = archlint("check", file, "--format", "full")
    assert S not in result.out + result.err
    assert "4 |   db: {nodes: many, settings: {requirepass: ******}, x-url: 'redis://*******@db:6379'}\n" in result.out
    assert "`postgres://***@db` is not a count" in result.out


def test_the_value_of_a_secret_is_not_repeated_where_it_is_wrong(archlint: Run, tmp_path: Path) -> None:
    file = tmp_path / "archlint.yaml"
    file.write_text(MANIFEST + f"x-db: {{password: *{S}}}\n")
    for format in ("text", "full", "json", "sarif", "junit", "github", "gitlab", "markdown", "concise", "grouped"):
        result = archlint("check", file, "--format", format)
        assert result.code == 1
        assert S not in result.out + result.err


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize(
    "secret",
    [
        f"postgres://me:{S}@db/x", f"password={S}", f"Server=x, Pwd={S}", f"https://x.example.com/?token={S}",
        f"the root password is {S}1!", f"https://hooks.slack.com/services/T0/B0/{S}",
        f"key={S}abcdefghijklmnopqrstuvwxyz",
        f"ghp_{S}ABCDEFabcdef0123456789",
    ],
)  # fmt: skip
def test_a_credential_is_not_repeated_as_a_name_an_owner_or_a_proposal(
    secret: str, format: str, archlint: Run, tmp_path: Path
) -> None:
    """Findings quote owners; errors have the names of unknown keys in their routes, and propose what was meant."""
    (tmp_path / "broken.archlint.yaml").write_text(
        f"archlint: 1\nsystem: {{name: broken}}\nservices: {{web: {{'{secret}': 1}}, '{secret}': {{}}}}\n"
        f"datastores: {{db: {{technology: '{secret}'}}}}\n"
    )
    (tmp_path / "shop.archlint.yaml").write_text(
        f"archlint: 1\nsystem: {{name: shop}}\nservices: {{web: {{replicas: 1, owner: '{secret}, b'}}}}\n"
    )
    changes = ("--set", f"services.web.owner={secret}, c", "--set", "services.web.replicas=2")
    for more in ((), changes):
        result = archlint("check", tmp_path, "--format", format, "--profile", "strict", *more)
        assert result.code == 1 or more
        assert S not in (result.out + result.err).lower()


@pytest.mark.parametrize("text", [f"AWS_SECRET={S}\nB=1\n", f"root:{S}:19000:0:99999:7:::\n", f"{S}\n", f"- {S}\n"])
def test_no_line_is_quoted_of_what_is_no_manifest(archlint: Run, tmp_path: Path, text: str) -> None:
    file = tmp_path / "secrets"
    file.write_text(text)
    result = archlint("check", file, "--format", "full")
    assert result.code == 1
    assert S not in result.out + result.err


def test_a_difference_is_shown_without_credentials(archlint: Run, tmp_path: Path) -> None:
    manifest = tmp_path / "archlint.yaml"
    file = tmp_path / "compose.yaml"
    manifest.write_text(f"archlint: 1\nsystem: {{name: shop}}\nservices:\n  web:\n    x-url: 'http://me:{S}@web'\n")
    file.write_text(f"services: {{web: {{image: a, scale: 3, environment: {{A: '{S}'}}}}}}\n")
    result = archlint("import", "compose", file, "--into", manifest, "--write")
    assert "+    replicas: 3" in result.out
    assert S not in result.out + result.err
    assert f"http://me:{S}@web" in manifest.read_text()
