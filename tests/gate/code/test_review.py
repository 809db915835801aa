"""The gate follows cited code through git situations, and blocks only a cut safeguard or a replaced number."""

import json
import os
import re
from pathlib import Path

import pytest

from archlint.gate.code import trials
from tests.support.gate.cited_code import (
    BLOCKED,
    KEY,
    MANIFEST,
    PAY,
    UNKNOWN,
    origin_lines_in,
    outcome,
    paste,
    shift,
    stale,
    start,
)
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

TEXT = ("check", "--new-since", "HEAD", "--fail-on", "warning")
CALL = f"(\n        amount=order.total,\n{KEY}        timeout=5,\n    )"
EDITS = {
    "a formatter joins the call": (CALL, "(amount=order.total, idempotency_key=order.id, timeout=5)", set()),
    "a formatter splits the guard": (
        'seen(order.id):\n        log.info("again")',
        "seen(\n        order.id,\n    ):  # twice\n        log.info('again')",
        set(),
    ),
    "another argument changes": ("order.total", "order.sum", set()),
    "the arguments are reordered": (f"{KEY}        timeout=5,\n", f"        timeout=5,\n{KEY}", set()),
    "the guard logs something else": ('log.info("again")', 'logger.debug("twice")', set()),
    "a twin changes": ("fetch(\n        timeout=5", "fetch(\n        timeout=9", set()),
    "the key is deleted": (KEY, "", {BLOCKED}),
    "the key is commented out": (KEY, "        # idempotency_key=order.id,\n", {BLOCKED}),
    "the key becomes random": ("key=order.id", "key=f(order.id, uuid4())", {BLOCKED}),
    "the key becomes None": ("key=order.id", "key=None", {BLOCKED}),
    "the call is joined and loses its key": (CALL, "(amount=order.total, timeout=5)", {BLOCKED}),
    "the guard loses its return": ("        return\n", "", {BLOCKED}),
    "the timeout goes, and its twin stays": (f"{KEY}        timeout=5,\n", KEY, {BLOCKED}),
    "the timeout exceeds that of the request": (f"{KEY}        timeout=5,", f"{KEY}        timeout=600,", {BLOCKED}),
    "the decorator stops retrying": ("retries=3", "retries=0", {BLOCKED}),
    "the decorator's number changes harmlessly": ("retries=3", "retries=4", {"replaced"}),
    "the number becomes a product": (f"{KEY}        timeout=5,", f"{KEY}        timeout=5 * 60,", {BLOCKED}),
    "the number becomes an equal product": (f"{KEY}        timeout=5,", f"{KEY}        timeout=2.5 * 2,", set()),
    "the number becomes a setting": (f"{KEY}        timeout=5,", f"{KEY}        timeout=settings.wait,", {"changed"}),
    "the key is computed otherwise": ("key=order.id", "key=make(o)", {"changed"}),
    "the whole call is removed": (f"    stripe.Charge.create{CALL}\n", "    notify(order)\n", {"removed"}),
}


@pytest.mark.parametrize("name", EDITS)
@pytest.mark.parametrize(
    "history",
    [
        "fresh",
        *(
            pytest.param(history, marks=pytest.mark.tier("ci", one_in=8))
            for history in ("shifted", "fingerprinted and shallow")
        ),
    ],
)
def test_one_edit(archlint, name, history):
    old, new, expected = EDITS[name]
    start()
    if history == "fingerprinted and shallow":
        archlint("check", "--fix")
    if history != "fresh":
        shift()
        commit({})
    if history == "fingerprinted and shallow":
        enter_shallow_clone()
    edit("pay.py", old, new)
    assert outcome(archlint) == expected


def enter_shallow_clone():
    git("clone", "--depth", "1", Path.cwd().as_uri(), "../shallow")
    os.chdir("../shallow")


def move_function():
    text = Path("pay.py").read_text()
    function = text[text.index("@task") : text.index("def other")]
    write({"pay.py": text.replace(function, ""), "billing.py": "import stripe\n" + "x = 1\n" * 40 + function})


def move_function_down():
    text = Path("pay.py").read_text()
    function = text[text.index("@task") : text.index("def other")]
    others = "".join(f"def f{number}(order):\n    return g{number}(order)\n\n\n" for number in range(20))
    write({"pay.py": text.replace(function, others) + "\n\n" + function})


def move_to_folder():
    Path("svc").mkdir()
    git("mv", "pay.py", "archlint.yaml", "svc")


HARMLESS = {
    "shift": (shift, "pay.py"),
    "CRLF": (lambda: Path("pay.py").write_bytes(PAY.replace("\n", "\r\n").encode()), "pay.py"),
    "tabs and a BOM": (lambda: write({"pay.py": "\ufeff" + PAY.replace("    ", "\t")}), "pay.py"),
    "rename": (lambda: git("mv", "pay.py", "b.py"), "b.py"),
    "move to another file": (move_function, "billing.py"),
    "move in the file": (move_function_down, "pay.py"),
    "manifest and code move to a folder": (move_to_folder, "svc/pay.py"),
    "manifest renamed": (lambda: git("mv", "archlint.yaml", "shop.archlint.yaml"), "pay.py"),
    "component renamed": (lambda: edit("archlint.yaml", "till", "cashier"), "pay.py"),
    "target renamed": (lambda: edit("archlint.yaml", "cards", "bank"), "pay.py"),
}


@pytest.mark.parametrize("name", HARMLESS)
@pytest.mark.parametrize("has_fingerprints", [False, pytest.param(True, marks=pytest.mark.tier("ci", one_in=8))])
def test_a_citation_survives(archlint, name, has_fingerprints):
    change, file = HARMLESS[name]
    start()
    if has_fingerprints:
        archlint("check", "--fix")
    commit({"pay.py": "# Payments.\n" + PAY})
    change()
    assert outcome(archlint) == set()
    commit({})
    assert stale(archlint) == []
    Path(file).write_bytes(re.sub(rb".*idempotency_key.*\n", b"", Path(file).read_bytes()))
    (finding,) = (finding for finding in report_of(archlint)["findings"] if not finding["suppressed"])
    assert (finding["code"], finding["file"]) == ("CHG010", file)


@pytest.mark.parametrize(
    "name", ["rename", "move to another file", "move in the file", "component renamed", "target renamed"]
)
def test_a_move_does_not_hide_a_cut(archlint, name):
    change, file = HARMLESS[name]
    start()
    change()
    edit(file, KEY, "")
    assert outcome(archlint) == {BLOCKED}


def test_a_block_says_where_what_and_the_stake(archlint):
    start()
    edit("pay.py", KEY, "")
    (finding,) = (finding for finding in report_of(archlint)["findings"] if not finding["suppressed"])
    assert (finding["file"], finding["line"], finding["severity"]) == ("pay.py", 11, "warning")
    assert finding["path"] == "services.till.calls[cards].idempotency"
    assert "A retry may apply the write twice" in finding["message"]
    assert "PRM070" in finding["message"]
    assert "`idempotency: none`" in finding["remedy"]
    assert "archlint: ignore" not in archlint(*TEXT, "--allow-new-ignores").out


def test_only_a_payment_provider_may_charge_twice(archlint):
    start(manifest=MANIFEST.replace("duplicates: harmful", "technology: stripe"))
    edit("pay.py", KEY, "")
    assert "A retry may charge twice" in " ".join(archlint(*TEXT).out.split())


def test_a_cut_without_harm_is_only_named(archlint):
    start(manifest=MANIFEST.replace("access: write, timeout: 5s", "access: read, timeout: 5s"))
    edit("pay.py", KEY, "")
    assert outcome(archlint) == {"removed"}


def test_an_existing_finding_is_not_at_stake(archlint):
    start(manifest=MANIFEST.replace("timeout: 5s", "timeout: 600s"), code=PAY.replace("timeout=5", "timeout=600"))
    edit("pay.py", "timeout=600", "timeout=601")
    assert outcome(archlint) == {"replaced"}


def test_a_trial_that_cannot_finish_needs_a_review(archlint, monkeypatch):
    monkeypatch.setattr(trials, "FOR_CITED_CODE", 0)
    start()
    edit("pay.py", KEY, "")
    result = archlint(*TEXT)
    assert result.code == 0
    assert result.out.splitlines()[-1].startswith("Needs review")


def test_a_number_that_changed_before_is_still_followed(archlint):
    start()
    commit({"pay.py": PAY.replace("timeout=5", "timeout=6", 1)})
    edit("pay.py", "timeout=6", "timeout=600")
    assert outcome(archlint) == {BLOCKED}
    write({"pay.py": PAY})
    assert outcome(archlint) == set()


@pytest.mark.parametrize(
    ("code", "manifest", "expected"),
    [
        ((KEY, ""), ("      calls[cards].idempotency: read pay.py:11\n", ""), {BLOCKED}),
        ((KEY, ""), ("{key: id}", "{key: other}"), {BLOCKED}),
        ((KEY, ""), ("{key: id}", "none"), set()),
        (("key=order.id", "key=order.number"), ("{key: id}", "{key: number}"), set()),
        (("timeout=5", "timeout=7"), ("5s", "7s"), set()),
        (("timeout=5", "timeout=600"), ("5s", "7s"), {BLOCKED}),
        (("amount", "sum"), ("      calls[cards].idempotency: read pay.py:11\n", ""), {"dropped"}),
        (("amount", "sum"), ("pay.py:12", "pay.py:14"), {"no-code"}),
        (("amount", "sum"), ("pay.py:12", "pay.py:10"), {"no-number"}),
        (("amount", "sum"), ("pay.py:12", "pay.py:10, 2 + 3"), set()),
        (("amount", "sum"), ("pay.py:12", "gone.py:12"), {"unreadable"}),
    ],
)
def test_code_and_manifest_change_together(archlint, code, manifest, expected):
    start()
    edit("pay.py", *code)
    edit("archlint.yaml", *manifest)
    assert outcome(archlint) == expected


def test_renumbering_by_one_line_keeps_each_citation(archlint):
    start()
    renumbered = re.sub(r"pay.py:(\d+)", lambda match: f"pay.py:{int(match[1]) + 1}", MANIFEST)
    commit({"pay.py": "import os\n" + PAY, "archlint.yaml": renumbered})
    edit("pay.py", KEY, "")
    (finding,) = (finding for finding in report_of(archlint)["findings"] if not finding["suppressed"])
    assert finding["path"].endswith(".idempotency")


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("form", ["text", "markdown", "github"])
@pytest.mark.parametrize("new", ["key=make(o)", "key=f(order.id, uuid4())"])
def test_the_printed_line_confirms_one_edit(archlint, monkeypatch, form, new):
    monkeypatch.setenv("COLUMNS", "60")
    start()
    edit("pay.py", "key=order.id", new)
    paste(origin_lines_in(archlint(*TEXT, "--format", form).out))
    result = archlint(*TEXT, "--fix")
    assert result.code == 0
    assert result.out.splitlines()[-1].startswith("Passed")
    assert outcome(archlint) == {"confirmed"}
    assert stale(archlint) == []
    edit("pay.py", new, "key=None")
    assert BLOCKED in outcome(archlint)


def test_one_line_confirms_all_edited_places_of_an_origin(archlint):
    start(manifest=MANIFEST.replace("read pay.py:11", "read pay.py:10 and pay.py:11"))
    edit("pay.py", "order.total", "order.sum")
    edit("pay.py", "key=order.id", "key=make(o)")
    shift()
    lines = origin_lines_in(archlint(*TEXT).out)
    assert len(lines) == 1
    paste(lines)
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


def test_a_confirmation_holds_in_later_commits_of_the_branch(archlint):
    start()
    git("checkout", "-b", "work")
    edit("pay.py", "key=order.id", "key=make(o)")
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    commit({})
    shift()
    commit({})
    assert outcome(archlint, "--new-since", "main") == {"confirmed"}


def test_citing_the_new_place_clears_a_block(archlint):
    start()
    write({"pay.py": PAY.replace(KEY, ""), "client.py": "stripe.default_key = lambda order: order.id\n"})
    paste([line.replace("FILE:LINE", "client.py:1") for line in origin_lines_in(archlint(*TEXT).out)])
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


@pytest.mark.parametrize("is_committed", [False, True])
@pytest.mark.parametrize("fixes_first", [False, True])
def test_fix_never_confirms_a_change(archlint, is_committed, fixes_first):
    start()
    git("checkout", "-b", "work")
    if fixes_first:
        archlint("check", "--fix")
    edit("pay.py", f"{KEY}        timeout=5,\n", KEY)
    if is_committed:
        commit({})
    archlint("check", "--fix")
    assert outcome(archlint, "--new-since", "main") == {BLOCKED}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("has_fingerprints", [False, True])
@pytest.mark.parametrize(
    "how", [("merge", "pr"), ("merge", "--squash", "pr"), ("cherry-pick", "--keep-redundant-commits", "main..pr")]
)
def test_a_manifest_that_lands_after_its_lines_have_shifted(archlint, how, has_fingerprints):
    commit({"pay.py": PAY})
    git("checkout", "-b", "pr")
    commit({"archlint.yaml": MANIFEST})
    if has_fingerprints:
        archlint("check", "--fix")
        commit({})
    git("checkout", "main")
    shift()
    commit({})
    git(*how)
    commit({})
    edit("pay.py", KEY, "")
    assert outcome(archlint) == {BLOCKED}


def test_a_merge_does_not_name_what_the_other_branch_has(archlint):
    start()
    git("checkout", "-b", "work")
    commit({"README.md": "A shop.\n"})
    git("checkout", "main")
    commit({"pay.py": PAY.replace(KEY, "").replace("retries=3", "retries=4")})
    git("checkout", "work")
    git("merge", "--no-commit", "main")
    assert outcome(archlint) == set()


def test_a_shallow_clone_without_fingerprints_is_incomplete_only_if_an_unverified_file_changes(archlint):
    start(manifest=MANIFEST.replace("pay.py", "pay.ex"), file="pay.ex")
    shift("pay.ex")
    commit({"other.ex": "x = 1\n"})
    enter_shallow_clone()
    write({"other.ex": "x = 2\n"})
    assert outcome(archlint) == set()
    assert archlint("check", "--diff").code == 0  # nobody knows which code they mean
    edit("pay.ex", KEY, "")
    assert outcome(archlint) == {UNKNOWN}
    assert archlint(*TEXT).out.splitlines()[-1].startswith("Incomplete")
    assert archlint(*TEXT, "--fail-on-not-judged").code == 1


@pytest.mark.parametrize("name", ["rename", "move to another file"])
def test_a_fingerprint_finds_moved_code_in_a_shallow_clone(archlint, name):
    change, file = HARMLESS[name]
    start()
    archlint("check", "--fix")
    change()
    commit({})
    enter_shallow_clone()
    edit(file, KEY, "")
    assert [finding["code"] for finding in report_of(archlint)["findings"] if not finding["suppressed"]] == ["CHG010"]


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("file", ["auth/token.py", "secrets/api_key.py", "app/[id]/(shop)/pay.py", "caisse/reçu.py"])
def test_the_printed_line_works_for_any_file_name(archlint, file):
    start(manifest=MANIFEST.replace("pay.py", file), file=file)
    shift(file)
    commit({})
    edit(file, "key=order.id", "key=uuid4()")
    assert outcome(archlint) == {BLOCKED}
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


def test_an_origin_that_an_alias_repeats_is_followed(archlint):
    manifest = MANIFEST.replace("idempotency: read pay.py:11", "idempotency: &key read pay.py:11")
    start(manifest=manifest.replace("brokers:", "      calls[ledger].access: *key\nbrokers:"))
    shift()
    commit({})
    archlint("check", "--fix")
    commit({})
    edit("pay.py", KEY, "")
    assert outcome(archlint) == {BLOCKED, "removed"}


@pytest.mark.needs("symlinks")
def test_a_citation_through_a_link_in_the_repository(archlint):
    Path("link.py").symlink_to("pay.py")
    start(manifest=MANIFEST.replace("pay.py", "link.py"))
    edit("pay.py", KEY, "")
    assert outcome(archlint) == {BLOCKED}


@pytest.mark.parametrize("encoding", ["utf-16", "latin-1"])
def test_code_in_another_encoding(archlint, encoding):
    code = PAY.replace("import stripe", "import stripe  # café")
    Path("pay.py").write_bytes(code.encode(encoding))
    commit({"archlint.yaml": MANIFEST})
    Path("pay.py").write_bytes(code.replace(KEY, "").encode(encoding))
    assert outcome(archlint) == {BLOCKED}


def test_a_file_that_was_committed_after_its_citation_is_incomplete_until_it_is_confirmed(archlint):
    commit({"archlint.yaml": MANIFEST.replace("pay.py", "pay.ex")})  # a language that is only compared as text
    commit({"pay.ex": PAY})
    edit("pay.ex", "amount", "sum")
    assert outcome(archlint) == {UNKNOWN}
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


def test_the_hook_reads_only_what_is_tracked(archlint, monkeypatch):
    monkeypatch.setenv("PRE_COMMIT", "1")
    monkeypatch.delenv("CI", raising=False)
    start()
    edit("pay.py", KEY, "")
    git("add", "pay.py")
    write({"copy.py": PAY})
    assert outcome(archlint) == {BLOCKED}


@pytest.mark.parametrize("folder", [".", "svc", "svc/deep"])
def test_paths_start_beside_the_manifest_or_at_the_root(archlint, monkeypatch, folder):
    manifest = MANIFEST.replace("pay.py:11", "svc/deep/my pay.py:11").replace("pay.py:12", "deep/my pay.py:12")
    commit({"svc/deep/my pay.py": PAY, "svc/archlint.yaml": manifest})
    edit("svc/deep/my pay.py", f"{KEY}        timeout=5,\n", "")
    monkeypatch.chdir(folder)
    findings = report_of(archlint, os.path.relpath(Path.cwd() / os.path.relpath("svc", folder)))["findings"]
    (finding,) = (finding for finding in findings if finding["code"] == "CHG010")
    assert Path(finding["file"]).is_file()
    assert "`idempotency`" in finding["message"]
    assert "`timeout`" in finding["message"]


def test_a_comment_cites_code_but_no_deployment_file(archlint):
    manifest = re.sub(r"    origins:\n(?:      .*\n)+", "", MANIFEST).replace(
        "{key: id}}", "{key: id}}  # from pay.py:11"
    )
    commit({"compose.yaml": "x: 2\n"})
    start(manifest=manifest.replace("replicas: 2", "replicas: 2  # from compose.yaml:1"))
    archlint("check", "--fix")
    assert len(re.findall(r"# from pay.py:11 \(code \w{6}\)\n", Path("archlint.yaml").read_text())) == 1
    commit({})
    write({"compose.yaml": "x: 1\n"})
    assert outcome(archlint) == set()
    edit("pay.py", "key=order.id", "key=None")
    assert outcome(archlint) == {BLOCKED}
    paste(origin_lines_in(archlint(*TEXT).out))
    archlint("check", "--fix")
    assert outcome(archlint) == {"confirmed"}


@pytest.mark.parametrize("origin", ["default of Stripe, by pay.py:11", "read pay.py:11"])
def test_none_and_defaults_never_block(archlint, origin):
    manifest = MANIFEST.replace("read pay.py:11", origin)
    start(manifest=manifest.replace("{key: id}", "none") if origin.startswith("read") else manifest)
    edit("pay.py", KEY, "")
    assert outcome(archlint) == {"removed"}


def test_a_live_manifest_is_checked_also_from_the_cache(archlint, monkeypatch, tmp_path):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    commit({"compose.yaml": "services: {web: {image: 'web:1'}, till: {image: 'till:1'}}\n"})
    start(manifest=MANIFEST.replace("    replicas: 2\n", "") + "from: auto\n")
    for _ in range(2):
        edit("pay.py", KEY, "        canary_argument=1,\n")
        assert outcome(archlint) == {BLOCKED}
        write({"pay.py": "# Payments.\n" + PAY})
        assert outcome(archlint) == set()
    cached = [file.read_bytes() for file in (tmp_path / "cache").rglob("*") if file.is_file()]
    assert cached
    assert not any(b"canary" in content or (b"CHG010" in content and b"pay.py" in content) for content in cached)


def test_deselecting_the_check_also_drops_its_notes(archlint):
    start()
    edit("pay.py", "key=order.id", "key=make(o)")
    assert outcome(archlint, "--ignore", "CHG010") == set()


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        (("--select", "CORE"), {BLOCKED}),
        (("--select", "PRM070"), {"removed"}),
        (("--select", "OPS010"), set()),
        (("--select", "PRM070", "--ignore", "CHG010"), set()),
    ],
)
def test_a_cut_key_needs_a_review_if_only_the_check_at_stake_is_selected(archlint, options, expected):
    start()
    edit("pay.py", KEY, "")
    assert outcome(archlint, *options) == expected


def test_a_change_may_disable_the_checks_of_code(archlint):
    start()
    write({"archlint.toml": 'ignore = ["CHG010", "CHG011"]\n'})
    report = report_of(archlint)
    assert [finding["code"] for finding in report["findings"] if finding["file"] == "archlint.toml"] == []
    assert report["since"]["switched_off"]


@pytest.mark.parametrize("form", ["text", "concise", "full", "markdown"])
def test_needs_review_is_a_verdict_that_passes(archlint, form):
    start()
    edit("pay.py", "key=order.id", "key=make(o)")
    result = archlint(*TEXT, "--fail-on-not-judged", "--format", form)
    assert result.code == 0
    assert "pay.py:11" in result.out.partition("<details")[0]
    lines = result.out.splitlines()
    assert (
        lines[0].startswith("### archlint: needs review")
        if form == "markdown"
        else lines[-1].startswith("Needs review")
    )


@pytest.mark.parametrize("form", ["json", "sarif", "github", "gitlab", "junit"])
def test_machine_formats_name_the_code(archlint, form):
    start()
    edit("pay.py", "key=order.id", "key=make(o)")
    result = archlint(*TEXT, "--format", form)
    assert "pay.py:11" in (result.err if form == "junit" else result.out)
    if form == "json":
        import jsonschema

        jsonschema.validate(json.loads(result.out), json.loads(archlint("schema", "report").out))


def test_the_order_of_verdicts(archlint):
    def verdict(*options):
        return archlint("check", "--new-since", "HEAD", *options).out.splitlines()[-1].partition(":")[0]

    start()
    edit("pay.py", KEY, "")
    assert verdict() == "Needs review"  # the warning is below the fail level
    write({"main.tf": 'resource "aws_sqs_queue" "pay" {}\n'})
    assert verdict() == "Incomplete"
    assert verdict("--fail-on", "warning") == "Failed"


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("form", ["text", "full", "concise", "markdown", "json", "sarif", "github", "gitlab", "junit"])
def test_code_is_never_quoted(archlint, form):
    code = PAY.replace("key=order.id", 'key="canary" + order.id').replace(
        "  timeout=5,\n    )\n\n", "  timeout_password=5,\n    )\n\n"
    )
    start(code + "open('ran', 'w')\n")
    edit("pay.py", '"canary" + order.id', '"canary" + uuid4()')
    edit("pay.py", "timeout_password=5", "timeout_password=987654")
    write({"jobs/fees.py": "import stripe\n@task\ndef fee():\n    stripe.Charge.create(canary=1)\n"})
    for command in (TEXT, ("check", "--show-unknown")):
        result = archlint(*command, "--format", form)
        assert not re.search("canary|987,?654", result.out + result.err)
    assert archlint(*TEXT).code == 1
    assert not Path("ran").exists()


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("name", ["", " (in refund)", " (in pay)"])
@pytest.mark.parametrize("path", ["../outside.py", "ABSOLUTE", "link.py", ".git/config"])
@pytest.mark.needs("symlinks")
def test_a_citation_cannot_leave_the_repository(archlint, path, name, monkeypatch):
    outside = Path("../outside.py").resolve()
    outside.write_text("timeout = 5\n")
    Path("link.py").symlink_to(outside)
    start()
    edit("archlint.yaml", "pay.py:12", f"{outside if path == 'ABSOLUTE' else path}:1{name}")
    (note,) = report_of(archlint)["since"]["code"]
    assert "is outside the repository" in note["message"]
    commit({})
    assert stale(archlint) == [("unreadable", "timeout")]
    archlint("check", "--fix")
    assert len(re.findall(r":\d+ \((?:in|code) ", Path("archlint.yaml").read_text())) == 3 + bool(name)


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"\0\1\2\3" * 9, "is not a text file"),
        (PAY.encode() + b"\n" * 2**20, "is larger than 1 MiB"),
        (None, "is missing"),
    ],
    ids=["binary", "huge", "missing"],
)
def test_an_unreadable_file_gets_a_note(archlint, content, expected):
    start()
    Path("pay.py").unlink() if content is None else Path("pay.py").write_bytes(content)
    result = archlint(*TEXT)
    assert result.code == 0
    assert f"pay.py {expected}" in " ".join(result.out.split())
    commit({})
    assert f"pay.py {expected}" in " ".join(archlint("check").out.split())
