"""`check --fix` loses no comment, value, ignore or meaning of an anchor, and never picks between two readings."""

import errno
import os
import random
import re
from itertools import count
from unittest.mock import Mock

import pytest
import yaml

from archlint.cli import output
from archlint.cli.main import main
from archlint.editing.edits import Edit
from archlint.editing.reading_back import loses_nothing
from archlint.editing.typo_fixes import count_fixable_errors, without_typos
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.manifest.loading import load
from archlint.manifest.text.problems import Correction
from archlint.manifest.text.reader import read
from archlint.testing import TODAY

HEAD = "archlint: 1\nsystem: {name: shop}\n"
IGNORE = "# archlint: ignore[LAW120] accepted"


def fixed(text):
    return without_typos([Source("a.yaml", text.encode())], Request(TODAY))[0].content.decode()


def service(*lines):
    return HEAD + "services:\n  web:\n" + "".join(f"    {line}\n" for line in lines)


def topic(entry):
    return f"{HEAD}brokers: {{mq: {{topics: {{jobs: {{{entry}}}}}}}}}\n"


def consume(entry, brokers="{mq: {topics: {jobs: {}}}}"):
    return f"{service(f'consumes: [{{{entry}}}]')}brokers: {brokers}\n"


TWO_BROKERS = "{mq: {topics: {jobs: {}}}, bus: {topics: {jobs: {}}}}"
LEFT_TO_A_PERSON = {
    "a comment on a line that goes": service("min_instances: 2", "max_instances: 9  # for the sale"),
    "a comment above a line that goes": service("min_instances: 2", "# for the sale", "max_instances: 9", "owner: a"),
    "a comment in a block that goes": service("replicas: 2", "autoscaling:", "  # for the sale", "  max: 9"),
    "a comment in braces": service("capacity: {", "  service_time: 5ms, # measured", "  }", "max_in_flight: 4 # a"),
    "an ignore above a line that goes": service("max_instances: 9", IGNORE, "min_instances: 1"),
    "an ignore that would cover more": service(f"max_instances: 9  {IGNORE}", "min_instances: 1"),
    "two counts of replicas": service("replicas: 1", "min_instances: 4"),
    "two words for one field": service("instances: 3", "pods: 4"),
    "two counts of tries": service("calls: [{to: web, max_retries: 2, attempts: 2}]"),
    "none and a figure": service("calls: [{to: web, retries: none, attempts: 3}]"),
    "a guess in the same line": service("calls: [{to: web, attempts: 3, backoff: fixed}]"),
    "a time for all failures and for one": f"{HEAD}datastores: {{db: {{rto: 1h, rto_zone: 5m}}}}\n",
    "milliseconds or seconds": topic("message_retention: 86400000"),
    "a lock in milliseconds or seconds": consume("from: mq/jobs, lock_duration: 30000"),
    "a long lease without a unit": consume("from: mq/jobs, visibility_timeout: 30000"),
    "days or seconds": f"{HEAD}datastores: {{db: {{backup_retention_period: 604800}}}}\n",
    "minutes or months": service("timeout: 5M"),
    "a topic of two brokers": consume("topic: jobs", TWO_BROKERS),
    "a reference to a topic of two brokers": consume("from: jobs", TWO_BROKERS),
    "an anchor in use": service("min_instances: 2", "max_instances: &most 9") + "  api: {replicas: *most}\n",
    "a merged value": f"{HEAD}services:\n  a: &a {{replicas: 3, max_instances: 9}}\n  b: {{<<: *a, replicas: 2}}\n",
    "a merged value that a key hides": service("<<: {min_instances: 1}", "min_instances: 2", "max_instances: 9"),
    "an alias that is right": service("timeout: &wait 2 seconds", "description: *wait"),
    "an alias in a block of the user": service("timeout: &wait 2 seconds") + "x-wait: *wait\n",
    "a block of the user": service("replicas: 2", "autoscaling: {max: 9, x-ticket: 7}"),
    "an empty value": service("replicas: 2", "autoscaling: {max: 9, metric: }"),
    "a repeated key": service("timout: 1s", "timout: 2s"),
}
ONE_READING = {
    "spaces": (service("replcas:    3   # a", "timout :  2  sec"), service("replicas:    3   # a", "timeout :  2s")),
    "quotes": (service("'timout': '2s'", '"descripton": "a"'), service("'timeout': '2s'", '"description": "a"')),
    "a value on the next line": (service("timout:  # ours", "  2s"), service("timeout:  # ours", "  2s")),
    "an ignore stays on its field": (service(IGNORE, "instances: 1"), service(IGNORE, "replicas: 1")),
    "a sign of a comment in a text": (service("descripton: 'no # 1'"), service("description: 'no # 1'")),
    "values that agree": (service("replicas: 2", "min_instances: 2"), service("replicas: {min: 2}")),
    "the safe one of two": (
        service("min_instances: 2", "max_instances: 9  # sale", "timout: 1s"),
        service("min_instances: 2", "max_instances: 9  # sale", "timeout: 1s"),
    ),
    "a stated unit": (topic("message_retention: 4d"), topic("retention: 4d")),
    "seconds of SQS": (consume("from: mq/jobs, visibility_timeout: 30"), consume("from: mq/jobs, lease: 30s")),
    "the only broker": (consume("from: jobs"), consume("from: mq/jobs")),
    "a duration of Go": (service("timeout: 1m30s"), service("timeout: 90s")),
    "nines": (service("slo: 99.95"), service("slo: 99.95%")),
    "a section": (HEAD + "databases: {db: {engine: MySQL}}\n", HEAD + "datastores: {db: {technology: mysql}}\n"),
    "JSON": (
        '{"archlint": 1, "system": {"nmae" : "shop"}, "services": {"web": {"timout":"2 sec"}}}',
        '{"archlint": 1, "system": {"name" : "shop"}, "services": {"web": {"timeout":"2s"}}}',
    ),
}  # fmt: skip


@pytest.mark.tier("ci")
@pytest.mark.parametrize("text", LEFT_TO_A_PERSON.values(), ids=LEFT_TO_A_PERSON)
def test_an_error_stays_if_its_correction_would_lose_or_guess(text, tmp_path, capsys):
    (manifest := tmp_path / "archlint.yaml").write_text(text)
    assert main(["check", "--fix", "--select", "MAN010", str(manifest)]) == 1
    assert re.search("MAN00[2-5]", capsys.readouterr().out)
    assert manifest.read_text() == text


@pytest.mark.parametrize(("before", "after"), ONE_READING.values(), ids=ONE_READING)
def test_an_error_with_one_reading_is_corrected(before, after):
    assert fixed(before) == after


def test_reading_back_refuses_a_correction_that_drops_a_value():
    document = read(service("replicas: 1", "min_instances: 4").encode(), "a.yaml")
    edit = Edit("a.yaml", document.text.index("replicas"), len(document.text), "replicas: {min: 4}\n")
    web = ("services", "web")
    correction = Correction((*web, "replicas"), "entry", "replicas: {min: 4}", True, ((*web, "min_instances"),))
    assert not loses_nothing(document, [edit], [correction])


# A seeded property. Each figure of a manifest is unique, so that it can be followed through any edit.

FIELDS = (
    # What is right, then ways to mistype it. Each `#` is a figure.
    (["replicas: {min: #, max: #}"], ["min_instances: #", "max_instances: #"], ["replicas: #", "maxReplicas: #"]),
    (["timeout: #s"], ["timout: #s"], ["timeout: # seconds"], ["request_timeout:   # sec"], ["timeout_s: #"]),
    (["capacity: {concurrency: #}"], ["max_in_flight: #"], ["capacty: {concurency: #}"]),
    (["load: {peak: #/s}"], ["load: {peak: # rps}"], ["load_peak: #/s"]),
    (["memory: {limit: #MiB}"], ["memory: {limit: #Mi}"], ["memory_limit: #MiB"]),
    (
        ["calls: [{to: ledger, pool: {size: #}, retries: {attempts: #}}]"],
        ["calls: [{to: legder, pool_size: #, max_attempts: #}]"],
        ["call: [{target: ledger, connection_pool: {max: #}, retry: {tries: #}}]"],
    ),
)
DOUBTFUL = ("pods: #", "min_instances: #", "timeout_ms: #", "startup: #", "threads: #", "x-ticket: #")
FIGURE = re.compile(r"\b[1-9][0-9]{3}")


def drawn_services(draw):
    """Return the entries of three services as they are typed, and as they are meant; None if that is not known."""
    figures = count(1000)
    typed, meant = {}, {}
    for name in ("web", "api", "admin"):
        typed[name] = []
        meant[name] = []
        for forms in draw.sample(FIELDS, draw.randint(1, 4)):
            values = [next(figures) for _ in range(forms[0][0].count("#"))]
            typed[name] += ("\n".join(draw.choice(forms)).replace("#", "%d") % tuple(values)).split("\n")
            meant[name].append(forms[0][0].replace("#", "%d") % tuple(values))
        draw.shuffle(typed[name])
    if draw.random() < 0.3:
        typed[draw.choice(list(typed))].append(draw.choice(DOUBTFUL).replace("#", str(next(figures))))
        return typed, None
    return typed, meant


def written(services, draw, noise):
    """Return a manifest of the services, in block and flow style. `noise` is the share of lines with a comment."""
    notes = count()

    def comment():
        return draw.choice(("# note", IGNORE)) + f" n{next(notes)}"

    lines = ["datastores: {ledger: {}}", "services:"]
    for name, entries in services.items():
        style = draw.choice(("block", "block", "one line", "braces"))
        anchor = "&usual " if name == "web" else ""
        if name == "admin" and draw.random() < noise * 2:
            entries = ["<<: *usual", *entries]
        if style == "one line":
            lines.append(f"  {name}: {anchor}{{{', '.join(entries)}}}" + f"  {comment()}" * (draw.random() < noise))
            continue
        lines.append(f"  {name}: {anchor}{'{' * (style == 'braces')}".rstrip())
        for entry in entries:
            lines += [f"    {comment()}"] * (draw.random() < noise)
            lines.append(f"    {entry}{',' * (style == 'braces')}" + f"  {comment()}" * (draw.random() < noise))
        lines += ["    }"] * (style == "braces")
    return HEAD + "\n".join(lines) + "\n"


def figures_by_service(text):
    """Return the figures of each service after merging, as another reader of YAML sees them."""
    return {name: set(FIGURE.findall(str(fields))) for name, fields in yaml.safe_load(text)["services"].items()}


def comments_with_figures(text):
    """Return each comment with the figures on the line that it speaks of."""
    lines = text.splitlines()
    comments = {}
    for number, line in enumerate(lines):
        if "#" in line:
            code = next(other for other in lines[number:] if not other.lstrip().startswith("#"))
            comments[line[line.index("#") :]] = set(FIGURE.findall(code))
    return comments


def assert_nothing_is_lost(seed):
    """Correct one drawn manifest, and return whether it has become the one that was meant."""
    draw = random.Random(seed)
    typed, meant = drawn_services(draw)
    noise = draw.choice((0, 0.15, 0.4))
    before = written(typed, draw, noise)
    after = fixed(before)
    assert fixed(after) == after, before
    assert figures_by_service(after) == figures_by_service(before), before
    old_comments = comments_with_figures(before)
    new_comments = comments_with_figures(after)
    assert list(new_comments) == list(old_comments), before
    for comment, figures in old_comments.items():
        assert new_comments[comment] == figures if IGNORE in comment else new_comments[comment] >= figures, before
    manifest = load(after.encode(), "a.yaml").manifest
    if meant is None or "<<" in before or (manifest is None and noise):
        return False
    assert manifest == load(written(meant, draw, 0).encode(), "a.yaml").manifest, before
    return True


@pytest.mark.tier("ci")
@pytest.mark.parametrize("seeds", [range(100), pytest.param(range(100, 1000), marks=pytest.mark.tier("all"))], ids=len)
def test_nothing_is_lost_and_a_second_run_changes_nothing(seeds):
    assert sum(map(assert_nothing_is_lost, seeds)) > len(seeds) / 3


# The file, and the last line of a run.


@pytest.fixture
def manifest(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (path := tmp_path / "archlint.yaml").write_text(service("replcas: 3"))
    return path


def test_a_read_only_file_is_refused_and_no_other_is_changed(manifest, capsys, monkeypatch):
    (other := manifest.with_name("a.archlint.yaml")).write_text(text := manifest.read_text().replace("shop", "blog"))
    manifest.chmod(0o444)
    if os.access(manifest, os.W_OK):  # root may write any file; ask as another user would
        access = os.access
        monkeypatch.setattr(os, "access", lambda path, mode: access(path, mode) and os.stat(path).st_mode & 0o200)
    assert main(["check", "--fix"]) == 2
    assert "cannot write archlint.yaml: it is read-only" in capsys.readouterr().err
    assert (manifest.read_text(), other.read_text()) == (service("replcas: 3"), text)


@pytest.mark.skipif(os.name != "posix" or os.geteuid() != 0, reason="only root can give a file to another user")
@pytest.mark.parametrize("may_give_away", [True, False])
def test_the_owner_and_the_permissions_stay(manifest, monkeypatch, may_give_away):
    def refuse(*arguments):
        raise PermissionError

    os.chown(manifest, 1500, 1501)
    manifest.chmod(0o660)
    if not may_give_away:
        monkeypatch.setattr(os, "chown", refuse)
    main(["check", "--fix"])
    status = manifest.stat()
    assert (status.st_uid, status.st_gid, status.st_mode & 0o777) == (1500, 1501, 0o660)
    assert manifest.read_text() == service("replicas: 3")
    assert os.listdir() == ["archlint.yaml"]


@pytest.fixture
def other_owner(monkeypatch):
    """Makes each file look like another user's, so it is overwritten in place."""
    monkeypatch.setattr(output, "_has_other_owner", lambda target, draft: True)


@pytest.mark.needs("permissions")
@pytest.mark.parametrize("new", ["", "short", "old text", "a text that is longer"])
def test_a_file_with_another_owner_is_overwritten_in_place(manifest, other_owner, new):
    manifest.write_text("OLD TEXT")
    inode = manifest.stat().st_ino
    output.to_file("archlint.yaml", new)
    assert (manifest.read_text(), manifest.stat().st_ino) == (new, inode)
    assert os.listdir() == ["archlint.yaml"]


@pytest.mark.needs("permissions", "signals")
def test_a_manifest_that_cannot_grow_stays_whole_and_its_draft_is_named(manifest, other_owner, monkeypatch, capsys):
    import resource

    old = service("replcas: 3", "startp: 30s")
    manifest.write_text(old)
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    overwrite = output._overwrite

    def overwrite_with_room_for_one_byte(path, content):
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(old) + 1, limits[1]))
        try:
            overwrite(path, content)
        finally:
            resource.setrlimit(resource.RLIMIT_FSIZE, limits)

    monkeypatch.setattr(output, "_overwrite", overwrite_with_room_for_one_byte)
    assert main(["check", "--fix"]) == 2
    (draft,) = manifest.parent.glob(".archlint-*.tmp")
    assert manifest.read_text() == old
    assert draft.read_text() == service("replicas: 3", "startup: 30s")
    assert draft.name in capsys.readouterr().err


@pytest.mark.needs("permissions")
@pytest.mark.parametrize(("failure", "exit_code"), [(OSError(errno.ENOSPC, "Disk full"), 2), (KeyboardInterrupt, 130)])
def test_a_copy_that_does_not_finish_keeps_only_its_draft(
    manifest, other_owner, capsys, monkeypatch, failure, exit_code
):
    (later := manifest.with_name("z.archlint.yaml")).write_text(text := manifest.read_text().replace("shop", "blog"))
    monkeypatch.setattr(os, "fsync", Mock(side_effect=failure))
    assert main(["check", "--fix"]) == exit_code
    (draft,) = manifest.parent.glob(".archlint-*.tmp")
    assert draft.read_text() == service("replicas: 3")
    assert draft.name in capsys.readouterr().err
    assert later.read_text() == text


@pytest.mark.parametrize(
    ("format", "before", "after"),
    [
        ("text", "Failed: 4 errors.", "Failed: 2 errors."),
        ("concise", "Failed.", "Failed."),
        ("full", "Failed.", "Failed."),
    ],
)
def test_the_last_line_counts_the_errors_that_fix_corrects(manifest, capsys, format, before, after):
    manifest.write_text(service("replcas: 3", "timeout: 2 sec", "startup: 30", "calls: [wbe1]"))
    assert main(["check", "--format", format]) == 1
    assert capsys.readouterr().out.endswith(f"{before} `archlint check --fix` can fix 2 errors.\n")
    main(["check", "--fix"])
    capsys.readouterr()
    assert main(["check", "--format", format]) == 1
    assert capsys.readouterr().out.endswith(f"{after}\n")


@pytest.mark.parametrize("text", LEFT_TO_A_PERSON.values(), ids=LEFT_TO_A_PERSON)
def test_an_error_that_stays_is_not_counted(text):
    assert count_fixable_errors([Source("a.yaml", text.encode())], Request(TODAY)) == 0
