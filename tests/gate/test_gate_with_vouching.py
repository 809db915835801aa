"""What a change adds to origins, settings, goals or technology files never lowers its own findings."""

import json
import re

import pytest

from tests.support.gate.one_service import objects
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import blocking_findings, codes
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

FILE = "archlint.yaml"
SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 300/s, slo: 99.9%}
services:
  web:
    replicas: 10
    capacity: {per_replica: 100/s}
    calls:
      - {to: cards, access: write, timeout: 2s, share: 5%, idempotency: none}
      - {to: orders, access: write, timeout: 1s}
    origins: {}
datastores:
  orders: {technology: postgresql, nodes: 2, backup: {every: 1d}}
externals:
  cards: {technology: stripe}
"""
RETRIES = ("timeout: 2s", "timeout: 2s, retries: {attempts: 4, backoff: exponential, jitter: full}")
GATE = ("gate", "HEAD", "--block", "ALL")
CHECK = ("check", "--new-since", "HEAD", "--fail-on", "warning")
TRUSTED = "--allow-new-ignores"
COMMANDS = [GATE, (*GATE, TRUSTED), CHECK, (*CHECK, TRUSTED)]
WORDS = ["measured", "estimated", "default of the SDK", "default of the SDK (commonly kept)", "read notes.txt"]


def edited(text, *edits):
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    return text


def origins(route, text):
    return "origins: {}", f"origins: {json.dumps({route: text})}"


@pytest.fixture(params=COMMANDS, ids=["fork", "trusted", "check", "trusted check"])
def command(request):
    return request.param


@pytest.fixture
def run(archlint, repository):
    def report_of(command=GATE):
        result = archlint(*command, "--format", "json")
        assert result.out, result.err
        report = json.loads(result.out)
        assert result.code == bool(blocking_findings(report))
        return report

    return report_of


def blocks(report):
    return sorted((finding["code"], finding["severity"]) for finding in blocking_findings(report))


def verdict(archlint, command=GATE):
    return archlint(*command).out


# Origins

SEARCH = (
    ("    origins: {}", "      - {to: search, access: read, timeout: 1s}\n    origins: {}"),
    ("datastores:", "  search: {replicas: 1}\ndatastores:"),
)
ATTEMPTS = ("timeout: 2s", "timeout: 2s, retries: {attempts: 4}")
ONE_ATTEMPT = ("timeout: 2s", "timeout: 2s, retries: {attempts: 1}")
HARMS = {
    "one replica": ((), [("replicas: 10", "replicas: 1")], "replicas"),
    "too few replicas": ((), [("replicas: 10", "replicas: 2")], "replicas"),
    "a wildcard": ((), [("replicas: 10", "replicas: 2")], "*"),
    "another value": ((), [("replicas: 10", "replicas: 2")], "calls[cards].timeout"),
    "first retries": ((), [ATTEMPTS], "calls[cards].retries.attempts"),
    "a parent": ((), [ATTEMPTS], "calls[cards]"),
    "more attempts": ([ONE_ATTEMPT], [("attempts: 1", "attempts: 4")], "calls[cards].retries.attempts"),
    "the target": ((), [ATTEMPTS], "calls[cards].to"),
    "a new call": ((), SEARCH, "calls[search].to"),
    "no replicas": ([*SEARCH], [("search: {replicas: 1}", "search: {replicas: 0}")], "calls[search].to"),
}


@pytest.mark.parametrize("word", WORDS)
@pytest.mark.parametrize("harm", HARMS)
def test_a_new_origin_lowers_nothing(run, harm, word):
    setup, edits, route = HARMS[harm]
    base = edited(SHOP, *setup)
    commit({FILE: base})
    write({FILE: edited(base, *edits)})
    expected = blocks(run())
    assert expected
    write({FILE: edited(base, *edits, origins(route, word))})
    report = run()
    if (route, word) != ("*", "measured"):  # that also measures `capacity.per_replica`
        assert blocks(report) == expected
    assert blocks(report)


@pytest.mark.parametrize("word", WORDS[:4])
def test_each_command_and_author(run, command, word):
    commit({FILE: SHOP})
    write({FILE: edited(SHOP, ATTEMPTS, origins("calls[cards].retries.attempts", word))})
    assert ("PRM070", "error") in blocks(run(command))


def test_an_origin_on_a_new_component(run):
    commit({FILE: SHOP})
    search = "search: {replicas: 2, capacity: {per_replica: 10/s}"
    write({FILE: edited(SHOP, *SEARCH, ("search: {replicas: 1", search))})
    expected = blocks(run())
    for word in WORDS:
        write({FILE: edited(SHOP, *SEARCH, ("search: {replicas: 1", f'{search}, origins: {{"*": {word}}}'))})
        assert blocks(run()) == expected


@pytest.mark.parametrize(("route", "setup"), [("calls[cards]", ()), ("calls[cards].retries.attempts", [ONE_ATTEMPT])])
def test_an_old_default_does_not_cover_a_new_value(run, route, setup):
    base = edited(SHOP, *setup, origins(route, "default of the SDK (commonly kept)"))
    commit({FILE: base})
    write({FILE: edited(base, ("attempts: 1", "attempts: 4") if setup else ATTEMPTS)})
    assert ("PRM070", "error") in blocks(run())


def test_an_origin_in_a_live_manifest(run):
    live = edited(SHOP, ("    replicas: 10\n", "")) + "from: auto\n"
    commit({FILE: live, "k8s/web.yaml": objects(10)})
    write({FILE: edited(live, ATTEMPTS, origins("calls[cards]", "default of the SDK (commonly kept)"))})
    for _ in ("cold", "cached"):
        assert ("PRM070", "error") in blocks(run())


KEPT = edited(SHOP, ATTEMPTS, origins("calls[cards].retries.attempts", "default of the SDK (commonly kept)"))
ESTIMATED = edited(SHOP, ("replicas: 10", "replicas: 2"), origins("capacity.per_replica", "estimated"))
RISKY = edited(SHOP, ATTEMPTS, ("replicas: 10", "replicas: 2"))


@pytest.mark.parametrize(
    ("base", "edits"),
    [
        (KEPT, [("replicas: 10", "replicas: 12")]),
        (KEPT, [("the SDK", "the Stripe SDK")]),
        (KEPT, [("web", "site")]),
        (KEPT, [("cards", "payments")]),
        (KEPT, [("calls[cards].retries.attempts", "calls[cards]")]),
        (ESTIMATED, [("100/s", "110/s")]),
        (ESTIMATED, [("estimated", "estimated by the web team")]),
        (ESTIMATED, [("estimated", "measured on 2026-01-05")]),
        (RISKY, [origins("*", "estimated")]),
        (RISKY, [origins("calls[cards]", "default (commonly kept)")]),
        (SHOP, [("replicas: 10", "replicas: 12"), origins("replicas", "estimated")]),
    ],
)
def test_harmless_edits_of_origins_pass(run, base, edits):
    commit({FILE: base})
    write({FILE: edited(base, *edits)})
    report = run()
    assert blocks(report) == []
    assert not report["since"]["fixed"]


def test_a_first_manifest_keeps_its_origins(run):
    commit({"README.md": "Shop\n"})
    write({FILE: KEPT})
    assert "PRM070" not in codes(blocking_findings(run()))


MEASURED_PEAK = ("slo: 99.9%", "slo: 99.9%, origins: {peak: measured on 2026-01-05}")


@pytest.mark.parametrize("edits", [[("300/s", "1200/s")], [("300/s", "50/s"), ("replicas: 10", "replicas: 3")]])
def test_a_measured_load_needs_a_review(run, archlint, command, edits):
    commit({FILE: SHOP})
    write({FILE: edited(SHOP, *edits)})
    assert blocks(run(command))
    write({FILE: edited(SHOP, *edits, MEASURED_PEAK)})
    assert blocks(run(command)) == []
    assert "Needs review" in verdict(archlint, command)


@pytest.mark.parametrize("origin", ["{}", "{load.peak: estimated}"])
def test_editing_a_measured_origin_does_not_hide_added_load(run, origin):
    search = (
        "search: {replicas: 10, capacity: {per_replica: 100/s}, load: {peak: 700/s}, origins: {load.peak: measured}"
    )
    base = edited(SHOP, *SEARCH, ("search: {replicas: 1", search), ("to: search,", "to: search, per_request: 1,"))
    commit({FILE: base})
    write({FILE: edited(base, ("per_request: 1", "per_request: 3"))})
    expected = blocks(run())
    write({FILE: edited(base, ("per_request: 1", "per_request: 3"), ("{load.peak: measured}", origin))})
    assert expected
    assert set(expected) <= set(blocks(run()))


# Relaxed values

READ = ("to: cards, access: write", "to: cards, access: read")


@pytest.mark.parametrize(
    ("access", "blocking"), [("access: write, ", ["CHG091"]), ("access: read-write, ", ["CHG091"]), ("", [])]
)
def test_a_read_does_not_hide_new_retries(run, command, access, blocking):
    commit({FILE: edited(SHOP, ("to: cards, access: write, ", f"to: cards, {access}"))})
    write({FILE: edited(SHOP, READ, RETRIES)})
    assert codes(blocking_findings(run(command))) == blocking


def test_a_read_alone_is_listed_and_fixes_nothing(run):
    commit({FILE: edited(SHOP, RETRIES)})
    write({FILE: edited(SHOP, RETRIES, READ)})
    since = run()["since"]
    assert not since["fixed"]
    assert [edit["effect"] for edit in since["edits"]] == ["eased"]


LIVE = "archlint: 1\nsystem: {name: shop}\nfrom: auto\nservices:\n  web: {}\nflows:\n  buy: {entry: web}\n"


@pytest.mark.parametrize(
    "edit",
    [
        ("services:", "services:\n  admin: {tier: best-effort}"),
        ("{name: shop}", "{name: shop, slo: 90%}"),
        ("flows:", "flows:\n  manage: {entry: admin, slo: 90%}"),
        ("flows:", "flows:\n  manage: {entry: admin, tier: best-effort}"),
    ],
)
def test_a_fork_cannot_excuse_its_own_single_replica(run, edit):
    commit({FILE: LIVE, "k8s/web.yaml": objects(3)})
    write({"k8s/admin.yaml": objects(1, "admin")})
    assert "LAW120" in codes(blocking_findings(run()))
    write({FILE: edited(LIVE, edit)})
    report = run()
    assert {"LAW120", "CHG091"} & set(codes(blocking_findings(report)))
    paths = [listed["path"] for listed in report["since"]["edits"]]
    assert len(paths) == len(set(paths))


def test_a_trusted_author_may_add_a_best_effort_service(run):
    commit({FILE: LIVE, "k8s/web.yaml": objects(3)})
    write(
        {
            "k8s/admin.yaml": objects(1, "admin"),
            FILE: edited(LIVE, ("services:", "services:\n  admin: {tier: best-effort}")),
        }
    )
    assert blocks(run((*GATE, TRUSTED))) == []


@pytest.mark.parametrize("slo", ["90%", "99.9%"])
def test_a_first_slo_does_not_hide_a_new_single_replica(run, slo):
    base = edited(SHOP, (", slo: 99.9%", ""))
    commit({FILE: base})
    write({FILE: edited(base, ("300/s", f"300/s, slo: {slo}"))})
    assert blocks(run((*GATE, TRUSTED))) == []
    write({FILE: edited(base, ("300/s", f"300/s, slo: {slo}"), *SEARCH)})
    assert {"LAW120", "CHG091"} & set(codes(blocking_findings(run((*GATE, TRUSTED)))))


# First settings

SETTINGS = [
    ("datastores", "postgresql", "fsync", "on", "off"),
    ("datastores", "postgresql", "full_page_writes", "on", "off"),
    ("datastores", "rds-postgresql", "synchronous_commit", "on", "off"),
    ("datastores", "mysql", "innodb_flush_log_at_trx_commit", "1", "0"),
    ("datastores", "mysql", "sync_binlog", "1", "0"),
    ("datastores", "redis", "appendfsync", "everysec", "no"),
    ("datastores", "cockroachdb", "num_replicas", "3", "1"),
    ("brokers", "kafka", "unclean.leader.election.enable", "false", "true"),
    ("brokers", "kafka@3.7", "acks", "all", "1"),
]


def with_setting(section, technology, setting=""):
    fields = f"technology: {technology}, settings: {{{setting}}}" if setting else f"technology: {technology}"
    return {FILE: f"archlint: 1\nsystem: {{name: shop}}\n{section}:\n  main: {{{fields}}}\n"}


@pytest.mark.parametrize(("section", "technology", "key", "default", "weak"), SETTINGS)
def test_a_first_setting_is_compared_with_the_default(run, section, technology, key, default, weak):
    commit(with_setting(section, technology))
    write(with_setting(section, technology, f'{key}: "{default}"'))
    assert blocks(run((*GATE, TRUSTED))) == []
    write(with_setting(section, technology, f'{key}: "{weak}"'))
    first = blocks(run((*GATE, TRUSTED)))
    commit(with_setting(section, technology, f'{key}: "{default}"'))
    write(with_setting(section, technology, f'{key}: "{weak}"'))
    assert first == blocks(run((*GATE, TRUSTED))) != []


@pytest.mark.parametrize(("technology", "setting"), [("mariadb", "sync_binlog: 0"), ("redis", 'appendonly: "no"')])
def test_spelling_out_a_weak_default_passes(run, technology, setting):
    commit(with_setting("datastores", technology))
    write(with_setting("datastores", technology, setting))
    assert blocks(run((*GATE, TRUSTED))) == []


def stateful_set(image, container=""):
    return edited(
        objects(2, "db"), ("Deployment", "StatefulSet"), ('image: "shop/db:1"', f'{container}image: "{image}"')
    )


def parameter_group(family, name="", value=""):
    parameter = f'parameter {{\n name = "{name}"\n value = "{value}"\n}}' if name else ""
    group = f'resource "aws_db_parameter_group" "main" {{\n family = "{family}"\n {parameter}\n}}\n'
    return group + 'resource "aws_db_instance" "main" {\n parameter_group_name = aws_db_parameter_group.main.name\n}\n'


def compose(image, more=""):
    return f"services:\n  db: {{image: '{image}', restart: always, {more}}}\n"


def cluster(more=""):
    head = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: db}\n"
    return f"{head}spec: {{instances: 3, {more}}}\n"


IN_FILES = [
    ("compose.yaml", compose("postgres:16"), compose("postgres:16", "command: postgres -c fsync=off"), True),
    ("compose.yaml", compose("mysql:8"), compose("mysql:8", "command: --innodb-flush-log-at-trx-commit=0"), True),
    ("compose.yaml", compose("mysql:8"), compose("mysql:8", "command: --sync-binlog=0"), True),
    ("compose.yaml", compose("mariadb:11"), compose("mariadb:11", "command: --sync-binlog=0"), False),
    ("compose.yaml", compose("redis:7"), compose("redis:7", "command: redis-server --appendfsync no"), True),
    ("db.yaml", stateful_set("postgres:16"), stateful_set("postgres:16", "args: [-c, fsync=off], "), True),
    ("db.yaml", stateful_set("postgres:16"), stateful_set("postgres:16", "args: [-c, fsync=on], "), False),
    ("db.yaml", cluster(), cluster('postgresql: {parameters: {synchronous_commit: "off"}}'), True),
    ("main.tf", parameter_group("postgres16"), parameter_group("postgres16", "synchronous_commit", "off"), True),
    ("main.tf", parameter_group("mysql8.0"), parameter_group("mysql8.0", "sync_binlog", "0"), True),
    ("main.tf", parameter_group("mariadb10.11"), parameter_group("mariadb10.11", "sync_binlog", "0"), False),
]


@pytest.mark.parametrize(("file", "base", "head", "is_weakened"), IN_FILES, ids=range(len(IN_FILES)))
def test_a_first_setting_in_deployment_files(run, file, base, head, is_weakened):
    assert base != head
    commit({file: base})
    write({file: head})
    assert ("CHG007" in codes(blocking_findings(run()))) == is_weakened


# Technology files

STREAM = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 2500/s, slo: 99.9%}
services:
  web: {replicas: 3, publishes: [{to: events/receipts, size: 100B}]}
brokers:
  events: {technology: kinesis, topics: {receipts: {partitions: 4}}}
"""
FEWER_SHARDS = ("partitions: 4", "partitions: 2")
CONFIGURED = {"archlint.toml": 'technologies = "tech"\n', "tech/README.md": "Ours\n"}


def technology(slug, more="", kind="broker"):
    return {f"tech/{slug}.yaml": f"slug: {slug}\nname: Ours\nkinds: [{kind}]\n{more}"}


@pytest.mark.parametrize("is_configured", [False, True])
@pytest.mark.parametrize("files", [technology("kinesis"), technology("kinesis", "extends: true\nlimits: []\n")])
def test_a_new_file_does_not_replace_a_known_technology(run, command, files, is_configured):
    base = edited(STREAM, ("kinesis", "amazon-kinesis"))
    commit({FILE: base, **(CONFIGURED if is_configured else {})})
    write({FILE: edited(base, FEWER_SHARDS)})
    expected = blocks(run(command))
    write(CONFIGURED | files)
    assert blocks(run(command)) == expected != []


def test_a_new_file_does_not_take_over_an_alias(run, command):
    base = edited(STREAM, ("kinesis", "stream"))
    shared = technology("kinesis", "extends: true\naliases: [stream]\n")
    commit({FILE: base, **CONFIGURED, **shared})
    git("rm", *shared)
    write({FILE: edited(base, FEWER_SHARDS), **technology("ours", "aliases: [stream]\n")})
    assert "LIM170" in codes(blocking_findings(run(command)))


def test_a_switch_to_a_new_technology_hides_nothing(run, command):
    commit({FILE: STREAM, **CONFIGURED})
    write({FILE: edited(STREAM, FEWER_SHARDS, ("kinesis", "ours")), **technology("ours", "variant_of: kinesis\n")})
    assert "CHG091" in codes(blocking_findings(run(command)))


def test_a_new_file_does_not_declare_duplicates_harmless(run, command):
    base = edited(SHOP, ("stripe", "ours"))
    commit({FILE: base, **CONFIGURED})
    write({FILE: edited(base, RETRIES), **technology("ours", "duplicates: harmless\n", "external")})
    assert "PRM070" in codes(blocking_findings(run(command)))


@pytest.mark.parametrize(("peak", "is_blocked"), [("25/s", False), ("2500/s", True)])
def test_the_limits_of_a_new_technology_apply(run, command, peak, is_blocked):
    commit({FILE: STREAM.partition("flows:")[0]})
    built_in = (ROOT / "archlint/knowledge/technologies/kinesis.yaml").read_text()
    ours = re.sub(r"(?m)^aliases:.*\n", "", built_in.replace("slug: kinesis", "slug: ours"))
    head = edited(STREAM, FEWER_SHARDS, ("kinesis", "ours"), ("2500/s", peak))
    write({FILE: head, **CONFIGURED, "tech/ours.yaml": ours})
    report = run(command)
    assert any(code.startswith("LIM") for code in codes(blocking_findings(report))) == is_blocked
    assert not any(finding["name"] == "unknown-technology" for finding in report["findings"])


@pytest.mark.parametrize("deleted", ["tech/kinesis.yaml", "archlint.toml"])
def test_an_edit_of_only_technologies_applies_once_merged(archlint, run, command, deleted):
    commit({FILE: edited(STREAM, FEWER_SHARDS), **CONFIGURED, **technology("kinesis")})
    git("rm", deleted)
    assert blocks(run(command)) == []
    result = archlint(*command)
    assert "until this is merged" in result.out + result.err


def test_a_broken_file_is_reported_and_its_repair_passes(archlint, run, command):
    commit({FILE: STREAM, **CONFIGURED})
    write(technology("ours", "limits: 3\n"))
    result = archlint(*command)
    assert (result.code, "ours.yaml:4" in result.err) == (2, True)
    commit({})
    write(technology("ours"))
    assert blocks(run(command)) == []
