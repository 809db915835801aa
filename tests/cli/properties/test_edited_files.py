"""Every command that edits a user's file keeps its encoding, its line ends, its permissions and links to it."""

import json
import os
import re
import stat
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

MANIFEST = "archlint.yaml"
BASELINE = "baseline.json"
HEAD = "# Gebühr 🙂\narchlint: 1\nsystem: {name: shop}\n"
LIVE = HEAD + "from: auto\n"
SHOP = f"""\
{HEAD}services:
  web:
    replicas: 1
    calls: [db]
datastores:
  db:
    technology: postgresql@16
    nodes: 2
    failover:
      automatic: true
      time: 25s
flows:
  buy: {{entry: web, peak: 5/s, slo: 99.9%}}
"""
COMPOSE = """\
# Gebühr 🙂
services:
  web:
    image: shop/web:1
    deploy: {replicas: 2, resources: {limits: {memory: 512M}}}
  db: {image: postgres:16}
"""
TODAY = ("--today", "2026-11-15")


@dataclass(frozen=True)
class Editor:
    """A command line that edits `file`, and one that only shows the diff."""

    file: str
    command: tuple[str, ...]
    dry_run: tuple[str, ...] = ()


def write(name, text):
    Path(name).write_bytes(text.encode())


def fixing(file=MANIFEST):
    return Editor(file, ("check", "--fix"), ("check", "--diff"))


def fix_typo(archlint):
    write(MANIFEST, SHOP.replace("replicas", "replcas"))
    return fixing()


def fix_pasted_answer(archlint):
    write(MANIFEST, SHOP.replace("flows:", "datastores.db.rpo: 5s\nflows:"))
    return fixing()


def fix_unused_ignore(archlint):
    write(MANIFEST, SHOP.replace("flows:", "# archlint: ignore[MAN032] long gone\nflows:"))
    return fixing()


def fix_citation(archlint):
    write("deploy.py", "REPLICAS = 1\n")
    write(MANIFEST, SHOP.replace("    calls:", "    origins: {replicas: 'read deploy.py:1'}\n    calls:"))
    return fixing()


def fix_deployment_file(archlint):
    write(MANIFEST, LIVE)
    write("compose.yaml", COMPOSE.replace("  db:", "  # archlint: ignore[CHG001] agreed\n  db:"))
    identity = ("-c", "user.name=Ann", "-c", "user.email=ann@example.com")
    for arguments in (("init", "-b", "main"), ("add", "."), (*identity, "commit", "-m", "Add the shop")):
        subprocess.run(["git", *arguments], check=True, capture_output=True)
    return fixing("compose.yaml")


def import_into(archlint):
    write(MANIFEST, SHOP)
    write("compose.yaml", COMPOSE + "  cache: {image: redis:7}\n")
    command = ("import", "compose", "compose.yaml", "--into", MANIFEST)
    return Editor(MANIFEST, (*command, "--write"), command)


def go_live(archlint):
    write(MANIFEST, SHOP.replace("replicas: 1", "replicas: 2"))
    write("compose.yaml", COMPOSE.replace("  web:", "  shop-web:"))
    return Editor(MANIFEST, ("init", "--live"))


def record_result(archlint):
    write(MANIFEST, SHOP)
    archlint("obligations", "--write", "proofs", *TODAY)
    experiment = json.loads(Path("proofs/failover-db.json").read_bytes())
    steps = [{"status": "succeeded", "output": {"status": 0}}] * len(experiment["method"])
    journal = {"experiment": experiment, "run": steps, "status": "completed", "deviated": False, "end": "2026-11-14"}
    write("journal.json", json.dumps(journal))
    command = ("obligations", "--record", "journal.json", *TODAY)
    return Editor(MANIFEST, (*command, "--apply"), command)


def update_baseline(archlint, action, old_manifest, new_manifest):
    write(MANIFEST, old_manifest)
    archlint("baseline", "write", "--baseline", BASELINE, "--reason", "Gebühr → 🙂")
    write(MANIFEST, new_manifest)
    return Editor(BASELINE, ("baseline", action, "--baseline", BASELINE))


def write_baseline(archlint):
    return update_baseline(archlint, "write", SHOP.replace("replicas: 1", "replicas: 3"), SHOP)


def prune_baseline(archlint):
    return update_baseline(archlint, "prune", SHOP, SHOP.replace("replicas: 1", "replicas: 3"))


EDITORS = [
    fix_typo,
    fix_pasted_answer,
    fix_unused_ignore,
    fix_citation,
    fix_deployment_file,
    import_into,
    go_live,
    record_result,
    write_baseline,
    prune_baseline,
]
FORMS = {
    "UTF-8 with BOM": lambda text: text.encode("utf-8-sig"),
    "UTF-16 LE, CRLF": lambda text: ("\ufeff" + text.replace("\n", "\r\n")).encode("utf-16-le"),
    "UTF-16 BE": lambda text: ("\ufeff" + text).encode("utf-16-be"),
    "UTF-32 LE": lambda text: ("\ufeff" + text).encode("utf-32-le"),
    "UTF-32 BE, CR": lambda text: ("\ufeff" + text.replace("\n", "\r")).encode("utf-32-be"),
    "CRLF, no final newline": lambda text: text.removesuffix("\n").replace("\n", "\r\n").encode(),
}


@pytest.fixture(params=EDITORS)
def editor(request, archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return request.param(archlint)


def edit_plain_file(archlint, editor):
    """Run the command on the file in UTF-8 with LF, and return its text before and after."""
    file = Path(editor.file)
    before = file.read_bytes().decode()
    archlint(*editor.command)
    after = file.read_bytes().decode()
    assert after != before
    return before, after


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("form", FORMS)
def test_the_encoding_and_the_line_ends_stay(archlint, editor, form):
    before, after = map(FORMS[form], edit_plain_file(archlint, editor))
    Path(editor.file).write_bytes(before)
    archlint(*editor.command)
    assert Path(editor.file).read_bytes() == after


@pytest.mark.parametrize(("first", "rest"), [("\r\n", "\n"), ("\n", "\r\n")])
def test_untouched_lines_keep_mixed_line_ends(archlint, editor, first, rest):
    before, after = edit_plain_file(archlint, editor)
    mixed = before.replace("\n", rest).replace(rest, first, 1)
    write(editor.file, mixed)
    archlint(*editor.command)
    edited = Path(editor.file).read_bytes().decode()
    assert edited.splitlines() == after.splitlines()
    untouched = [line for line in mixed.splitlines(keepends=True) if line.rstrip() in after.splitlines()]
    assert set(untouched) <= set(edited.splitlines(keepends=True))


@pytest.mark.parametrize("encoding", ["cp1252", "utf-16-le"])
def test_a_file_in_an_unknown_encoding_is_not_edited(archlint, editor, encoding):
    file = Path(editor.file)
    content = file.read_bytes().decode().encode(encoding, "replace")
    file.write_bytes(content)
    assert archlint(*editor.command).code != 0
    assert file.read_bytes() == content


@pytest.mark.needs("permissions", "symlinks")
def test_a_link_and_the_permissions_stay(archlint, editor):
    before, after = edit_plain_file(archlint, editor)
    link = Path(editor.file)
    target = link.rename(f"target{link.suffix}")
    link.symlink_to(target)
    write(target, before)
    target.chmod(0o640)
    archlint(*editor.command)
    assert link.is_symlink()
    assert stat.S_IMODE(target.stat().st_mode) == 0o640
    # `--fix` doesn't edit a deployment file through a link.
    assert target.read_bytes().decode() == (before if editor.file == "compose.yaml" else after)


def test_a_read_only_file_is_not_edited(archlint, editor, monkeypatch):
    file = Path(editor.file)
    content = file.read_bytes()
    file.chmod(0o444)
    if os.access(file, os.W_OK):  # root may write any file, so answer as for another user
        access = os.access
        monkeypatch.setattr(os, "access", lambda path, mode: access(path, mode) and os.stat(path).st_mode & 0o200)
    result = archlint(*editor.command)
    assert result.code == 2
    assert f"cannot write {editor.file}: it is read-only" in result.err
    assert file.read_bytes() == content


@pytest.mark.parametrize("editor", [fix_typo, import_into, record_result], indirect=True)
def test_a_dry_run_prints_a_patch_for_the_same_edit(archlint, editor):
    file = Path(editor.file)
    # Only Python takes U+2028 for a line end. Without the flow, the edits are close to the unterminated last line.
    text = file.read_bytes().decode().replace("🙂", "\u2028#")
    flows = text[text.index("flows:") :]
    text = text.removesuffix(flows).replace("services:", flows + "services:")
    content = FORMS["CRLF, no final newline"](text)
    file.write_bytes(content)
    patch = archlint(*editor.dry_run).out
    assert file.read_bytes() == content
    archlint(*editor.command)
    edited = file.read_bytes()
    assert edited != content
    file.write_bytes(content)
    subprocess.run(["git", "-c", "core.autocrlf=false", "apply", "-p0"], input=patch.encode(), check=True)
    assert file.read_bytes() == edited


def test_a_baseline_keeps_a_reason_that_is_not_valid_unicode(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write(MANIFEST, SHOP)
    assert archlint("baseline", "write", "--baseline", BASELINE, "--reason", "caf\udce9 →").code == 0
    assert {entry["reason"] for entry in json.loads(Path(BASELINE).read_bytes())["findings"]} == {"caf\udce9 →"}


MAY_WRITE = {
    "cli/output.py": "replaces files for all commands",
    "cli/editing/writing.py": "saves edits",
    "cli/editing/lsp.py": "standard output",
    "cli/check.py": "a findings report",
    "cli/overwrite_guard/own_files.py": "generated files",
    "cli/init.py": "new files",
    "files/disk_cache.py": "the cache",
    "engine/caching/workers.py": "a pipe",
    "gate/configuration/base_settings.py": "temporary copies",
    "knowledge/compiling.py": "archlint's own generated files",
    "knowledge/incidents.py": "archlint's own generated files",
    "knowledge/tables.py": "archlint's own generated files",
    "manifest/fast_path/compiling.py": "archlint's own generated files",
    "manifest/schema.py": "archlint's own generated files",
    "report/analysis/schema.py": "archlint's own generated files",
    "report/findings/schema.py": "archlint's own generated files",
}
WRITING_CALL = re.compile(r"\b(?:to_files?|write_text|write_bytes|os\.replace|os\.rename|shutil\.(?:copy\w*|move))\(")
WRITING_MODE = re.compile(r"""\b(?:fd)?open\((?:.*, )?(?:mode=)?"(?:[wax][bt+]*|r[bt]?\+b?)"[,)]""")


def test_only_listed_modules_write_files():
    """A command that edits a user's file must call `save_edits`, and one with `--output` must call `put`."""
    package = ROOT / "archlint"
    sources = {file.relative_to(package).as_posix(): file.read_text(encoding="utf-8") for file in package.rglob("*.py")}
    writers = {name for name, source in sources.items() if WRITING_CALL.search(source) or WRITING_MODE.search(source)}
    assert writers == MAY_WRITE.keys()
