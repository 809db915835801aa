"""`archlint import`, as a person calls it."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from archlint.engine import exit_codes
from archlint.manifest.loading import load
from tests.support.command_line import Run
from tests.support.deployments.samples import MODEL

pytestmark = pytest.mark.tier("ci")


class TestImport:
    def test_a_draft_names_its_origins_and_asks(self, archlint: Run, folder: Path) -> None:
        result = archlint("import", "threagile", "model.yaml")
        assert (result.code, result.err) == (exit_codes.CLEAN, "")
        assert "    replicas: 1  # from model.yaml:8, not redundant\n" in result.out
        assert "# Missing information (fill this in first):\n#   " in result.out
        assert load(result.out.encode(), "draft").problems == ()

    def test_json_has_the_manifest_its_origins_and_the_questions(self, archlint: Run, folder: Path) -> None:
        report = json.loads(archlint("import", "threagile", "model.yaml", "--format", "json").out)
        assert report["manifest"]["datastores"] == {"calendar": {"technology": "postgresql"}}
        assert {"path": "services.booking.calls[calendar].to", "file": "model.yaml", "line": 10, "note": ""} in report[
            "origins"
        ]
        question = next(asked for asked in report["questions"] if asked["field"] == "timeout")
        assert question == {
            "route": "services.booking.calls[calendar].timeout",
            "field": "timeout",
            "unlocks": question["unlocks"],
            "checks": question["checks"],
            "components": ["services.booking.calls[calendar]"],
        }
        assert report["questions"][0]["unlocks"] >= report["questions"][-1]["unlocks"]
        assert report["remarks"] == []

    def test_the_name_of_the_system(self, archlint: Run, folder: Path) -> None:
        assert "system: {name: clinic}" in archlint("import", "threagile", "model.yaml").out
        assert "name: shop" in archlint("import", "threagile", "model.yaml", "--name", "shop").out

    def test_standard_input_and_auto(self, archlint: Run, folder: Path) -> None:
        assert "booking" in archlint("import", "threagile", "-", stdin=MODEL.encode()).out
        assert "booking" in archlint("import", "auto", ".").out

    def test_two_sources_make_one_draft(self, archlint: Run, folder: Path) -> None:
        (folder / "calm.json").write_text(
            json.dumps(
                {
                    "nodes": [
                        {"unique-id": "a", "node-type": "service", "name": "Booking"},
                        {"unique-id": "m", "node-type": "service", "name": "Mail"},
                    ],
                    "relationships": [
                        {"relationship-type": {"connects": {"source": {"node": "a"}, "destination": {"node": "m"}}}}
                    ],
                }
            )
        )
        out = archlint("import", "threagile", "model.yaml", "--with", "calm=calm.json").out
        assert "- {to: calendar" in out
        assert "- {to: mail}" in out

    @pytest.mark.parametrize(
        ("arguments", "code", "words"),
        [
            (("kubernets", "model.yaml"), exit_codes.USAGE, "unknown source `kubernets`"),
            (("threagile", "gone.yaml"), exit_codes.USAGE, "gone.yaml: no such file"),
            (("threagile", "model.yaml", "--with", "calm"), exit_codes.USAGE, "expected SOURCE=PATH"),
            (("threagile", "model.yaml", "--write"), exit_codes.USAGE, "--write requires --into"),
            (
                ("threagile", "model.yaml", "--into", "m", "--format", "json"),
                exit_codes.USAGE,
                "can't be used with --format",
            ),
            (
                ("threagile", "model.yaml", "--into", "m", "--output", "x"),
                exit_codes.USAGE,
                "can't be used with --format",
            ),
            (("calm", "model.yaml"), exit_codes.FINDINGS, "not recognised as a CALM architecture"),
            (("calm", "broken.json"), exit_codes.FINDINGS, "broken.json:1:"),
            (("calm", "latin.json"), exit_codes.FINDINGS, "not valid UTF-8"),
            (("calm", "empty.json"), exit_codes.FINDINGS, "the file is empty"),
        ],
    )
    def test_what_cannot_be_read(
        self, arguments: tuple[str, ...], code: int, words: str, archlint: Run, folder: Path
    ) -> None:
        (folder / "broken.json").write_text('{"nodes": [')
        (folder / "latin.json").write_bytes(b'{"name": "caf\xe9"}')
        (folder / "empty.json").write_text("# nothing\n")
        result = archlint("import", *arguments)
        assert result.code == code
        assert words in result.err
        assert "Traceback" not in result.err

    def test_json_in_a_folder_that_is_none_is_a_note(self, archlint: Run, folder: Path) -> None:
        (folder / "tsconfig.json").write_text('{\n  // for the compiler\n  "a": 1,\n}\n')
        assert "tsconfig" not in archlint("import", "auto", ".").err
        result = archlint("import", "threagile", ".")
        assert result.code == exit_codes.CLEAN
        assert "tsconfig.json:2:" in result.err
        assert "note: invalid JSON" in result.err

    @pytest.mark.parametrize("source", ["threagile", "compose", "kubernetes", "auto"])
    @pytest.mark.needs("mkfifo")
    def test_pipes_in_a_folder_are_not_waited_for(self, source: str, archlint: Run, folder: Path) -> None:
        for name in ("pipe.yaml", "compose.yaml", ".env"):
            os.mkfifo(folder / name)
        (folder / "zero.json").symlink_to("/dev/zero")
        (folder / "b.compose.yaml").write_text("services: {a: {image: redis, env_file: pipe.yaml}}\n")
        assert archlint("import", source, ".").code == exit_codes.CLEAN

    def test_into_shows_and_write_writes(self, archlint: Run, folder: Path) -> None:
        manifest = folder / "archlint.yaml"
        manifest.write_text("archlint: 1\nsystem: {name: clinic}  # ours\nservices:\n  booking:\n    replicas: 3\n")
        before = manifest.read_bytes()
        shown = archlint("import", "threagile", "model.yaml", "--into", "archlint.yaml")
        assert "+    calls:\n" in shown.out
        assert "dry run; use --write" in shown.err
        assert manifest.read_bytes() == before
        archlint("import", "threagile", "model.yaml", "--into", "archlint.yaml", "--write")
        text = manifest.read_text()
        assert "system: {name: clinic" in text
        assert "# ours" in text
        assert "    replicas: 3\n" in text
        assert "replicas: 1" not in text
        assert archlint("check", "archlint.yaml").code == exit_codes.CLEAN
        again = archlint("import", "threagile", "model.yaml", "--into", "archlint.yaml")
        assert again.out == ""

    @pytest.mark.needs("permissions", "symlinks")
    def test_into_tells_where_the_sources_say_otherwise(self, archlint: Run, folder: Path) -> None:
        manifest = folder / "archlint.yaml"
        manifest.write_bytes(
            b"\xef\xbb\xbfarchlint: 1\nsystem: {name: clinic}\ndefaults: {service: {replicas: 3}}\n"
            b"services:\n  booking: {}\n"
        )
        manifest.chmod(0o640)
        (folder / "link.yaml").symlink_to("archlint.yaml")
        result = archlint("import", "threagile", "model.yaml", "--into", "link.yaml", "--write")
        assert result.err == (
            "link.yaml:3: note: `services.booking.replicas` is 3 in the manifest but 1 in the source files "
            "(model.yaml:8); kept the manifest's value\n"
        )
        written = manifest.read_bytes()
        assert written.startswith(b"\xef\xbb\xbfarchlint: 1\n")
        assert b"replicas: 1" not in written
        assert b"technology: postgresql" in written
        assert manifest.stat().st_mode & 0o777 == 0o640
        assert (folder / "link.yaml").is_symlink()

    def test_into_a_manifest_that_is_not_valid(self, archlint: Run, folder: Path) -> None:
        (folder / "archlint.yaml").write_text("archlint: 1\n")
        result = archlint("import", "threagile", "model.yaml", "--into", "archlint.yaml")
        assert result.code == exit_codes.USAGE
        assert "is not a valid manifest" in result.err
