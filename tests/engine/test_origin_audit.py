"""An audit lists stale citations, and `--fix` adds fingerprints to the others."""

import json
import re
import shutil
import zlib
from pathlib import Path

import jsonschema
import pytest

from tests.support.gate.cited_code import KEY, MANIFEST, PAY, origin_lines_in, paste, shift, stale, start
from tests.support.gate.repository import commit, edit, git, write

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]


def manifest() -> str:
    return Path("archlint.yaml").read_text()


def test_a_shift_is_not_stale(archlint):
    start()
    shift()
    commit({})
    assert stale(archlint) == []
    assert "Stale" not in archlint("check").out


def test_stale_origins_are_counted_and_change_no_exit_code(archlint):
    start()
    before = archlint("check").code
    commit({"pay.py": PAY.replace(KEY, "").replace("retries=3", "retries=9")})
    assert stale(archlint) == [("changed", "max_deliveries"), ("removed", "idempotency")]
    result = archlint("check")
    assert result.code == before
    assert "Stale origins: 2 of 4" in result.out
    report = json.loads(archlint("check", "--format", "json").out)
    jsonschema.validate(report, json.loads(archlint("schema", "report").out))


def test_the_listed_line_ends_a_stale_origin(archlint):
    start()
    commit({"pay.py": PAY.replace("key=order.id", "key=make(o)")})
    paste(origin_lines_in(archlint("check", "--show-unknown").out))
    archlint("check", "--fix")
    assert stale(archlint) == []


def test_a_value_that_was_updated_with_its_code_is_current_until_the_next_edit(archlint):
    start()
    edit("pay.py", "timeout=5", "timeout=7")
    edit("archlint.yaml", "5s", "7s")
    assert stale(archlint) == []
    commit({})
    assert stale(archlint) == []
    edit("pay.py", "timeout=7", "timeout=9")
    assert stale(archlint) == [("changed", "timeout")]


def test_a_deleted_file(archlint):
    start()
    git("rm", "pay.py")
    commit({})
    assert {kind for kind, _ in stale(archlint)} == {"unreadable"}


def test_without_git_only_fingerprints_show_a_change(archlint):
    shutil.rmtree(".git")
    write({"pay.py": PAY, "archlint.yaml": MANIFEST})
    assert stale(archlint) == []
    archlint("check", "--fix")
    shift()
    edit("pay.py", KEY, "")
    assert stale(archlint) == [("changed", "idempotency")]


def test_fix_adds_each_fingerprint_once_and_changes_nothing_else(archlint):
    text = MANIFEST.replace("read pay.py:5", "'read pay.py:5, 3 + 1'  # checked").replace(
        "pay.py:6", "pay.py:6-8, pay.py:4"
    )
    start(manifest=text)
    commit({"pay.py": "import os\n" + PAY})
    archlint("check", "--fix")
    assert re.subn(r" \((?:code [0-9a-f]{6}|in pay)\)", "", manifest()) == (text, 5)
    shift()
    edit("pay.py", "import os\n", "")
    fingerprinted = manifest()
    archlint("check", "--fix")
    assert manifest().count("(code ") + manifest().count("(in pay)") == 5
    assert manifest().count("pay.py:11") == fingerprinted.count("pay.py:11")


def test_fix_cites_the_new_file_of_moved_code(archlint):
    start()
    git("mv", "pay.py", "charge.py")
    commit({})
    archlint("check", "--fix")
    assert "pay.py" not in manifest()
    shutil.rmtree(".git")
    assert stale(archlint) == []


def test_fingerprints_never_change(archlint):
    start(manifest=MANIFEST.replace("read pay.py", "default of Stripe, by pay.py"))  # a verified value gets a name
    archlint("check", "--fix")
    # Manifests store them. Each is the low 24 bits of the CRC-32 of the code, without layout and logging.
    cited = ["@task(max_retries=3)defpay(order):", "ifseen(order.id):return", "idempotency_key=order.id", "timeout=5"]
    assert re.findall(r"\(code (\w+)\)", manifest()) == [f"{zlib.crc32(code.encode()):08x}"[2:] for code in cited]
