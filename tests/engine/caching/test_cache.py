"""What is kept, where, and what makes it a miss."""

import datetime
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.engine import session
from archlint.engine.caching import run
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files import disk_cache, keys
from archlint.files.discovery import Source
from archlint.report import RenderOptions, render
from tests.support.gate.requests import report_for

pytestmark = pytest.mark.tier("ci")

TODAY = datetime.date(2026, 11, 15)
ALL = ["a", "b", "p", "x"]
PLATFORM = "archlint: 1\nsystem: {name: %s}\nservices:\n  api: {replicas: 3, capacity: {per_replica: 100/s}}\n"
CALLER = (
    "archlint: 1\nsystem: {name: %s}\nservices:\n  web: {replicas: 1, calls: [{to: p/api, timeout: 1s}]}\n"
    "flows:\n  use: {entry: web, peak: 50/s, slo: 99.9%%}\n"
)
RULE = """rules:
  - {code: ACM101, name: few, severity: error, select: Service, condition: "service.replicas > %d", message: few,
     remedy: Add some., summary: Too few replicas.}
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch) -> Path:
    """Of the cache. The current folder has two callers of a platform, and a stranger."""
    (tmp_path / "company").mkdir()
    monkeypatch.chdir(tmp_path / "company")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setattr(session, "LARGE", 0)
    for name in ALL:
        Path(f"{name}.archlint.yaml").write_text((CALLER if name < "p" else PLATFORM) % name)
    return tmp_path / "cache" / "archlint"


@pytest.fixture
def judged(monkeypatch):
    """Runs with the cache, compares with a run without it, and gives the systems that were judged."""
    names = []
    parts_of = run.parts_of
    monkeypatch.setattr(run, "parts_of", lambda *given: names.extend(given[-1]) or parts_of(*given))

    def check(**options):
        names.clear()
        reports = [report_for(**{"today": TODAY, **options}, cache=cache) for cache in (True, False)]
        assert reports[0].findings == reports[1].findings
        assert render(reports[0], "json", RenderOptions()) == render(reports[1], "json", RenderOptions())
        return sorted(name.partition(".")[0] for name in names)

    return check


def edit(name: str, old: str, new: str) -> None:
    file = Path(f"{name}.archlint.yaml")
    file.write_text(file.read_text().replace(old, new))


def test_only_what_a_change_reaches_is_judged_again(judged):
    assert judged() == ALL
    assert judged() == []
    edit("a", "50/s", "900/s")
    assert judged() == ["a", "p"]
    edit("b", "p/api", "x/api")
    assert judged() == ["b", "p", "x"]


def test_the_text_of_an_editor_counts(judged):
    judged()
    assert judged(
        paths=(".",), unsaved=(Source("a.archlint.yaml", (CALLER % "a").replace("50/s", "900/s").encode()),)
    ) == ["a", "p"]


@pytest.mark.parametrize(
    "option",
    [{"today": datetime.date(2026, 11, 16)}, {"profile": "strict"}, {"ignore": ("LAW120",)}, {"check_timeout": 9}],
)
def test_an_option_is_part_of_the_key(judged, option):
    judged()
    assert judged(**option) == ALL


def test_rules_and_technologies_are_part_of_the_key(judged):
    Path("own").mkdir()
    options = {"rules": ("rules.yaml",), "technologies": (Path("own"),)}
    for least, kind in ((1, "cache"), (5, "cache"), (5, "datastore")):
        Path("rules.yaml").write_text(RULE % least)
        Path("own/tidepool.yaml").write_text(f"slug: tidepool\nname: Tidepool\nkinds: [{kind}]\n")
        assert (judged(**options), judged(**options)) == (ALL, [])


def test_the_program_is_part_of_the_key(judged, tmp_path, monkeypatch):
    (tmp_path / "source").mkdir()
    monkeypatch.setattr(keys, "archlint", type("Package", (), {"__path__": [str(tmp_path / "source")]}))
    monkeypatch.setattr(keys, "STARTED", float("inf"))
    judged()
    (tmp_path / "source" / "check.py").write_text("changed")
    assert (judged(), judged()) == (ALL, [])


def test_a_wheel_is_known_by_its_contents_wherever_it_is_installed(tmp_path, monkeypatch):
    def key_of(site, content):
        record = tmp_path / site / f"archlint-{keys.VERSION}.dist-info" / "RECORD"
        record.parent.mkdir(parents=True)
        record.write_text(f"../../bin/archlint,sha256={site},9\narchlint/plugin.py,sha256={content},9\n")
        monkeypatch.setattr(keys, "archlint", type("Package", (), {"__path__": [str(tmp_path / site / "archlint")]}))
        return keys.program_key()

    monkeypatch.setattr(keys, "STARTED", float("inf"))
    assert key_of("first", "same") == key_of("second", "same") != key_of("third", "other")


def test_a_process_that_is_older_than_the_program_keeps_nothing(judged, folder, monkeypatch):
    monkeypatch.setattr(keys, "STARTED", 0.0)
    judged()
    assert not folder.exists()


@pytest.mark.parametrize("option", [{"overrides": ("services.web.replicas=2",)}, {"scale_load": "9x"}])
def test_assumptions_neither_use_nor_fill_it(judged, folder, option):
    judged(**option)
    assert not folder.exists()


def test_plugins_turn_it_off(site, folder):
    site.module("acme", '@check("ACM001", "no", severity=ERROR)\ndef no(system: System, analyses):\n "No."\n yield')
    site.distribution("acme", "1.0", "[archlint.checks]\nacme = acme\n")
    assert load_registry().find("ACM001")
    session.run(Request(today=TODAY, cache=True))
    assert not folder.exists()


def test_a_run_with_a_fault_is_not_kept(judged, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr("archlint.analysis.uses.Uses.of", lambda *_: [][0])
        assert session.run(Request(today=TODAY, cache=True)).faults
    assert judged() == ALL


def test_an_ignore_that_the_change_adds_does_not_count_from_the_cache_either(judged):
    for arguments in (
        ["init", "-q"],
        ["add", "."],
        ["-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "-qm", "t"],
    ):
        subprocess.run(["git", *arguments], check=True)
    edit("p", "replicas: 3, capacity: {per_replica: 100/s}}", "replicas: 1}  # archlint: ignore[LAW120] planned")
    for _ in range(2):
        judged()
        judged(new_since="HEAD")
    assert "LAW120" in {finding.code for finding in report_for(today=TODAY, new_since="HEAD", cache=True).unsuppressed}


def test_a_baseline_knows_what_was_not_judged(judged):
    assert main(["baseline", "write", "--today", str(TODAY)]) == 0
    judged()
    edit("a", "replicas: 1, ", "")
    judged(baseline=".archlint-baseline.json")
    kept, fresh = (session.run(Request(today=TODAY, cache=cache)).scope for cache in (True, False))
    assert sorted(kept.undecided(kept.codes)) == sorted(fresh.undecided(fresh.codes)) != []
    assert (kept.systems, kept.named, kept.codes_of) == (fresh.systems, fresh.named, fresh.codes_of)


@pytest.mark.parametrize(
    "damage", [lambda _: b"", lambda old: old[:-9], lambda old: old.replace(b"web", b"wab"), lambda _: b"\xff\n["]
)
def test_a_damaged_entry_is_a_miss(judged, folder, damage):
    judged()
    for entry in folder.iterdir():
        entry.write_bytes(damage(entry.read_bytes()))
    assert {"a", "b"} <= set(judged())
    assert judged() == []


@pytest.mark.needs("permissions")
def test_only_its_owner_can_read_it(judged, folder):
    judged()
    assert {path.stat().st_mode & 0o077 for path in (folder, *folder.iterdir())} == {0}


@pytest.mark.needs("permissions")
def test_a_folder_that_others_can_write_is_not_used(judged, folder):
    folder.mkdir(parents=True)
    folder.chmod(0o777)
    judged()
    assert not list(folder.iterdir())


def test_a_folder_that_cannot_be_made_is_no_error(judged, folder):
    folder.parent.write_text("a file")
    judged()


def test_a_folder_in_the_checkout_is_not_used(judged, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", os.path.abspath(".cache"))
    judged()
    assert not Path(".cache").exists()


def test_a_relative_place_does_not_count(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", ".cache")
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(sys, "platform", "darwin")
    assert disk_cache.cache_folder() == tmp_path / "Library" / "Caches" / "archlint"


def test_it_is_bounded_and_removes_only_its_own_files(judged, folder, monkeypatch):
    judged()
    (folder / "notes.txt").write_text("mine")
    (unfinished := folder / f"{'0' * 64}.{'0' * 16}").write_text("of a run that was killed")
    os.utime(unfinished, (0, 0))
    monkeypatch.setattr(disk_cache, "MOST_BYTES", 30_000)
    judged(profile="strict")
    assert 0 < sum(entry.stat().st_size for entry in folder.iterdir()) <= 30_000
    assert (folder / "notes.txt").exists()
    assert not unfinished.exists()


def test_the_command_keeps_results_unless_told_not_to(folder):
    main(["check", "--no-cache"])
    assert not folder.exists()
    main(["check"])
    assert list(folder.iterdir())


def test_a_small_run_keeps_nothing(folder, monkeypatch):
    monkeypatch.setattr(session, "LARGE", 50_000)
    main(["check"])
    assert not folder.exists()


@pytest.mark.filterwarnings("ignore:.*fork")
@pytest.mark.needs("fork")
def test_several_cores_give_the_same_bytes_as_one(monkeypatch):
    monkeypatch.setattr(run, "WORTH_A_WORKER", 1)
    edit("p", "replicas: 3,", "replicas: 3, latency: {p50: 2s, p99: 3s},")
    one, three = (render(session.run(Request(today=TODAY, cores=cores)), "json", RenderOptions()) for cores in (1, 3))
    assert one == three


def screens(**options) -> list[str]:
    """Return the screen without the cache, with an empty cache, and with a full one."""
    reports = (report_for(today=TODAY, **options, cache=cache) for cache in (False, True, True))
    return ["".join(render(report, form, RenderOptions()) for form in ("text", "full", "json")) for report in reports]


def commit() -> None:
    for command in ("init -q", "add .", "-c user.name=test -c user.email=test@example.org commit -qm first"):
        subprocess.run(["git", *command.split()], check=True)


def test_a_stop_names_the_same_missing_facts():
    commit()
    edit("p", "replicas: 3", "replicas: 1")
    plain, *cached = screens(new_since="HEAD")
    assert re.search(r"Not checked: [a-z ]+ \(", plain)
    assert cached == [plain, plain]


def test_what_other_teams_have_is_not_counted():
    Path("../others").mkdir()
    store = "datastores:\n  index: {technology: solr}\n"
    Path("../others/p.archlint.yaml").write_text(PLATFORM % "p" + store)
    Path("p.archlint.yaml").unlink()
    commit()
    edit("a", "replicas: 1", "replicas: 2")
    plain, *cached = screens(new_since="HEAD", other_paths=("../others",))
    assert '"components": 3' in plain
    assert cached == [plain, plain]
