"""`archlint drift`, as a person calls it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from archlint.engine import exit_codes
from tests.support.command_line import Run
from tests.support.deployments.samples import MODEL

pytestmark = pytest.mark.tier("ci")


class TestDrift:
    def manifest(self, folder: Path, text: str) -> None:
        (folder / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: clinic}}\n{text}")

    def drift(self, archlint: Run, *options: str) -> Any:
        return archlint("drift", "archlint.yaml", "--against", "threagile", "model.yaml", *options)

    def test_no_drift(self, archlint: Run, folder: Path) -> None:
        (folder / "archlint.yaml").write_text(archlint("import", "threagile", "model.yaml").out)
        result = self.drift(archlint)
        assert (result.code, result.out) == (
            exit_codes.CLEAN,
            "no drift: archlint.yaml and the sources agree on everything they both define\n",
        )

    def test_every_kind_with_both_places(self, archlint: Run, folder: Path) -> None:
        self.manifest(
            folder,
            "services:\n  booking: {replicas: 3}\n  old: {calls: [{to: booking}]}\n"
            "datastores:\n  calendar: {technology: mysql}\n",
        )
        result = self.drift(archlint, "--format", "json")
        assert result.code == exit_codes.FINDINGS
        rows = json.loads(result.out)["drift"]
        told = [(row["kind"], row["path"], row["stated"], row["found"]) for row in rows]
        assert told == [
            ("only-in-source", "services.booking", None, None),
            ("differs", "services.booking.replicas", "3", "1"),
            ("only-in-manifest", "services.old", None, None),
            ("differs", "datastores.calendar.technology", "mysql", "postgresql"),
        ]
        assert rows[0]["message"] == "'booking' depends on 'calendar' in the source files but not in the manifest"
        assert rows[0]["source"] == {"file": "model.yaml", "line": 10, "column": 7}
        assert rows[1]["manifest"] == {"file": "archlint.yaml", "line": 4, "column": 13}
        assert rows[1]["source"] == {"file": "model.yaml", "line": 8, "column": 5}
        text = self.drift(archlint).out
        assert "  --> archlint.yaml:4:13 services.booking.replicas\n  --> model.yaml:8:5 not redundant\n" in text
        assert text.endswith("drift: 2 mismatched, 1 only in the manifest, 1 only in the source\n")

    @pytest.mark.parametrize(
        ("stated", "drifts"),
        [
            ("replicas: 1", False),
            ("replicas: {min: 1, max: 1}", False),
            ("replicas: {min: 1, max: 4}", True),
            ("description: x", False),
        ],
    )
    def test_counts(self, stated: str, drifts: bool, archlint: Run, folder: Path) -> None:
        self.manifest(
            folder,
            f"services: {{booking: {{{stated}, calls: [{{to: calendar}}]}}}}\ndatastores: {{calendar: {{}}}}\n",
        )
        assert self.drift(archlint).code == (exit_codes.FINDINGS if drifts else exit_codes.CLEAN)

    @pytest.mark.parametrize(
        ("technology", "drifts"),
        [("postgresql@16", False), ("postgres", False), ("pg", False), ("mysql", True), ("own-store", True)],
    )
    def test_a_version_that_one_side_leaves_out_is_no_drift(
        self, technology: str, drifts: bool, archlint: Run, folder: Path
    ) -> None:
        self.manifest(
            folder,
            "services: {booking: {calls: [{to: calendar}]}}\n"
            f"datastores: {{calendar: {{technology: {technology}}}}}\n",
        )
        assert self.drift(archlint).code == (exit_codes.FINDINGS if drifts else exit_codes.CLEAN)

    def test_a_dependency_of_the_manifest_alone(self, archlint: Run, folder: Path) -> None:
        (folder / "model.yaml").write_text(MODEL + "  Mail: {id: mail, type: process}\n")
        self.manifest(
            folder,
            "services:\n  booking: {replicas: 1, calls: [{to: calendar}, {to: mail}]}\n  mail: {}\n"
            "datastores: {calendar: {}}\n",
        )
        result = self.drift(archlint)
        assert result.out.startswith(
            "drift [only-in-manifest] 'booking' depends on 'mail' in the manifest but not in the source files\n"
            "  --> archlint.yaml:4:55 services.booking.calls[mail]\n"
        )

    def test_names_and_routes_can_be_told(self, archlint: Run, folder: Path) -> None:
        self.manifest(folder, "services: {desk: {replicas: 2, calls: [{to: Calendar}]}}\ndatastores: {Calendar: {}}\n")
        assert self.drift(archlint, "--map", "desk=booking").code == exit_codes.FINDINGS
        result = self.drift(archlint, "--map", "desk=booking", "--ignore", "services.*.replicas")
        assert (result.code, result.err) == (exit_codes.CLEAN, "")
        assert self.drift(archlint, "--exit-zero").code == exit_codes.CLEAN

    def test_a_route_with_brackets_is_ignored_as_it_is_told(self, archlint: Run, folder: Path) -> None:
        (folder / "model.yaml").write_text(MODEL + "  Mail: {id: mail, type: process}\n")
        self.manifest(
            folder,
            "services:\n  booking: {calls: [{to: calendar}, {to: mail}]}\n  mail: {}\ndatastores: {calendar: {}}\n",
        )
        assert "services.booking.calls[mail]\n" in self.drift(archlint).out
        assert self.drift(archlint, "--ignore", "services.booking.calls[mail]").code == exit_codes.CLEAN
        assert self.drift(archlint, "--ignore", "services.*.calls[m*]").code == exit_codes.CLEAN
        assert self.drift(archlint, "--ignore", "services.*.calls[x]").code == exit_codes.FINDINGS

    def test_what_sources_say_does_not_steer_the_terminal(self, archlint: Run, folder: Path) -> None:
        (folder / "a.yaml").write_text('services: {"a\\x1b[1m": {extends: {service: "\\x1b[31m"}, image: redis}}\n')
        (folder / "archlint.yaml").write_text("archlint: 1\nsystem: {name: s}\n")
        for arguments in (
            ("drift", "archlint.yaml", "--against", "compose", "a.yaml"),
            ("import", "compose", "a.yaml"),
            ("check", "--from", "compose", "a.yaml", "--allow-empty"),
        ):
            result = archlint(*arguments)
            assert "\x1b" not in result.out + result.err

    @pytest.mark.parametrize(
        ("options", "words"),
        [
            (("--map", "x"), "expected NAME=OTHER"),
            (("--map", "gone=booking"), "no component 'gone'"),
        ],
    )
    def test_wrong_usage(self, options: tuple[str, ...], words: str, archlint: Run, folder: Path) -> None:
        self.manifest(folder, "services: {booking: {}}\n")
        result = self.drift(archlint, *options)
        assert result.code == exit_codes.USAGE
        assert words in result.err

    def test_a_manifest_that_is_not_valid_is_told_with_its_place(self, archlint: Run, folder: Path) -> None:
        self.manifest(folder, "services: {booking: {replcas: 2}}\n")
        result = self.drift(archlint)
        assert result.code == exit_codes.FINDINGS
        assert "archlint.yaml:3:" in result.err
        assert "replicas" in result.err
