"""The gate ends at once for a change that it cannot read, and runs in full for each of its inputs."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.gate.run import run_gate

pytestmark = pytest.mark.tier("ci")

HOOK = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
PASSED = "Passed: no new findings since HEAD.\n"
MANIFEST = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 3
    calls: [{to: ledger, access: write, timeout: 1s, idempotency: none, retries: {attempts: 3}}]
datastores: {ledger: {nodes: 1}}
"""
WAIVER = "waivers: [{check: PRM070, owner: me, reason: known, until: %s}]\n"
EXPORT = "archlint: 1\nsystem: {name: billing}\n"
RULES = """\
rules:
  - code: ACM101
    name: owner
    select: Service
    condition: has(service.owner)
    message: it has no owner
    remedy: State one.
"""
# No name of these files says that archlint reads them.
INPUTS = {
    "archlint.toml": 'extend = "policy/base.cfg"\n',
    "policy/base.cfg": (
        'rules = ["rules.txt"]\nprices = ["prices.txt"]\ntechnologies = ["tech"]\n'
        'baseline = "known.txt"\nothers = ["billing.txt"]\n'
    ),
    "policy/rules.txt": RULES,
    "policy/prices.txt": "prices: [{provider: aws, pays: instance, item: m8g.large, usd: 0.05, per: hour}]\n",
    "policy/tech/redis.yaml": "slug: redis\nname: Redis\nkinds: [cache]\nextends: true\n",
    "policy/tech/kafka.yaml": "slug: kafka\nname: Kafka\nkinds: [broker]\nextends: true\n",
    "policy/known.txt": '{"version": 1, "findings": []}\n',
    "policy/billing.txt": EXPORT,
    "teams/search.archlint.yaml": EXPORT.replace("billing", "search"),
    ".gitignore": "build/\n",
    ".gitattributes": "*.png binary\n",
    "pyproject.toml": "[project]\n",
}


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("ARCHLINT_CONFIG", "ARCHLINT_FORMAT", "PRE_COMMIT"):
        monkeypatch.delenv(name, raising=False)
    for name in ("GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, os.devnull)
    git("init")


@pytest.fixture
def whole_runs(monkeypatch):
    """The requests for which the checks run."""
    requests = []
    monkeypatch.setattr("archlint.cli.check.run_gate", lambda request: requests.append(request) or run_gate(request))
    return requests


def git(*arguments):
    identity = ("-c", "user.name=nobody", "-c", "user.email=nobody@example.org")
    subprocess.run(["git", *identity, *arguments], check=True, capture_output=True)


def write(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def commit_and_edit_readme(files=None):
    write({"archlint.yaml": MANIFEST, "README.md": "# Notes\n", **(files or {})})
    git("add", "--all")
    git("commit", "--message", "Start")
    write({"README.md": "# More notes\n"})


def test_a_readme_imports_no_check():
    commit_and_edit_readme()
    script = f"import sys; from archlint.cli.main import main; main({HOOK!r}); print(*sys.modules, file=sys.stderr)"
    run = subprocess.run([sys.executable, "-P", "-c", script], capture_output=True, text=True)
    assert run.stdout == PASSED
    assert [name for name in run.stderr.split() if name.startswith("archlint.checks")] == []


@pytest.mark.parametrize("files", [{}, INPUTS, {"archlint.yaml": MANIFEST + WAIVER % "2026-12-29"}], ids=len)
def test_an_unrelated_change_passes_with_the_words_of_a_whole_run(files, whole_runs, capsys, monkeypatch):
    commit_and_edit_readme(files)
    write({"src/app.py": "", "policy/notes.txt": "", "package.json": "{}"})
    assert (main(HOOK), whole_runs, capsys.readouterr()) == (0, [], (PASSED, ""))
    monkeypatch.setattr("archlint.cli.check.report_of_unrelated_change", lambda request: None)
    code = main(HOOK)
    assert capsys.readouterr() == (PASSED, "")
    assert (code, len(whole_runs)) == (0, 1)


@pytest.mark.parametrize("name", ["archlint.yaml", *(name for name in INPUTS if "/tech/" not in name)])
def test_an_edit_of_an_input_gets_a_whole_run(name, whole_runs):
    commit_and_edit_readme(INPUTS)
    write({name: Path(name).read_text() + "\n"})
    main(HOOK)
    assert whole_runs


@pytest.mark.parametrize("name", ["teams/search.archlint.yaml", "policy/billing.txt"])
def test_a_deleted_input_gets_a_whole_run(name, whole_runs):
    commit_and_edit_readme(INPUTS)
    os.remove(name)
    main(HOOK)
    assert whole_runs


@pytest.mark.parametrize("edit", [os.remove, lambda name: write({name: Path(name).read_text() + "\n"})])
def test_an_edited_technology_passes_with_the_words_of_a_whole_run(edit, capsys, monkeypatch):
    commit_and_edit_readme(INPUTS)
    edit("policy/tech/redis.yaml")
    result = main(HOOK), capsys.readouterr()
    monkeypatch.setattr("archlint.cli.check.report_of_unrelated_change", lambda request: None)
    assert (main(HOOK), capsys.readouterr()) == result
    assert "policy/tech" in "".join(result[1])


@pytest.mark.parametrize("name", ["archlint.toml", "policy/tech/redis.yaml", "policy/known.txt"])
def test_an_input_that_git_ignores_gets_a_whole_run(name, whole_runs):
    commit_and_edit_readme(INPUTS | {".gitignore": f"{name}\n"})
    main(HOOK)
    assert whole_runs


@pytest.mark.parametrize("path", ["build", "build/archlint.yaml"])
def test_a_named_manifest_that_git_ignores_is_new(path, capsys):
    generated = MANIFEST.replace("shop", "generated")
    commit_and_edit_readme({".gitignore": "build/\n", "build/archlint.yaml": generated})
    assert main([*HOOK, ".", path]) == 1
    assert "build/archlint.yaml:6" in capsys.readouterr().out


@pytest.mark.parametrize("is_linked", [False, pytest.param(True, marks=pytest.mark.needs("symlinks"))])
def test_a_manifest_under_another_name_is_compared(is_linked, capsys):
    if is_linked:
        os.symlink("system.yaml", "linked.archlint.yaml")
    commit_and_edit_readme({"system.yaml": MANIFEST.replace("shop", "other").replace("none", "natural")})
    write({"system.yaml": MANIFEST.replace("shop", "other")})
    assert main(HOOK if is_linked else [*HOOK, "system.yaml"]) == 1
    assert "PRM070" in capsys.readouterr().out


def test_a_deployment_may_mount_any_file(whole_runs):
    compose = "services: {web: {image: 'nginx:1.27', volumes: ['./README.md:/etc/nginx/nginx.conf']}}\n"
    commit_and_edit_readme(
        {"archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop}\n", "compose.yaml": compose}
    )
    main(HOOK)
    main([*HOOK, "--from", "auto"])
    assert len(whole_runs) == 2


def test_an_ended_waiver_is_still_named(capsys):
    commit_and_edit_readme({"archlint.yaml": MANIFEST + WAIVER % "2026-12-28"})
    main(HOOK)
    assert "2026-12-28" in capsys.readouterr().out


def test_a_valid_waiver_does_not_hide_an_ended_one(capsys):
    waivers = """\
waivers:
  - {check: PRM070, owner: me, reason: known, until: 2026-12-28}
  - {check: LAW120, owner: me, reason: known, until: 2027-06-01}
"""
    commit_and_edit_readme({"archlint.yaml": MANIFEST + waivers})
    main(HOOK)
    report = capsys.readouterr().out
    assert "2026-12-28" in report
    assert "2027-06-01" not in report


def test_a_machine_format_still_has_the_base_findings(capsys):
    commit_and_edit_readme()
    main([*HOOK, "--output", "json=report.json"])
    assert "PRM070" in [finding["code"] for finding in json.loads(Path("report.json").read_text())["findings"]]


@pytest.mark.parametrize(
    "options", ["--format sarif", "--format full", "--statistics", "--show-unknown", "--scale-load 2x"]
)
def test_other_output_and_assumptions_get_a_whole_run(options, whole_runs):
    commit_and_edit_readme()
    main([*HOOK, *options.split()])
    assert whole_runs


@pytest.mark.parametrize(
    ("configuration", "options", "cause"),
    [
        ("", "--select NOPE1", "NOPE1"),
        ('ignore = ["NOPE1"]\n', "", "NOPE1"),
        ('require-plugins = ["archlint-nope"]\n', "", "archlint-nope"),
        ("", "--baseline gone.json", "gone.json"),
        ('exclude = ["archlint.yaml"]\n', "", "no manifest"),
    ],
)
def test_wrong_settings_are_still_refused(configuration, options, cause, capsys):
    commit_and_edit_readme({"archlint.toml": configuration} if configuration else {})
    assert main([*HOOK, *options.split()]) == 2
    assert cause in capsys.readouterr().err
